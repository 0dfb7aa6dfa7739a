#include "access/access_line.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "oklog/access/digest.h"
#include "oklog/access/rules.h"
#include "oklog/access/signing_keys.h"
#include "oklog/access/token.h"
#include "oklog/base/ascii.h"
#include "oklog/base/byte_count.h"
#include "oklog/base/bytes.h"
#include "oklog/base/date_text.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/line_ends.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/record/topic.h"

namespace oklog::access {

// Returns the hashes of example tokens, placeholders and common passwords. Each word is also hashed
// with the trailing newline that `echo WORD | sha256sum` adds.
const std::set<bytes32>& weak_hashes();
// Returns true if `hash` is the SHA-256 of `word`, with or without a trailing newline.
bool is_hash_of(const bytes32& hash, std::string_view word);

namespace {

constexpr std::size_t name_bytes_max = 64;
constexpr std::string_view no_break_space = "\xc2\xa0";  // Found in text copied from web pages.

error expected(std::string_view what) {
  return fail(errc::invalid, "expected " + std::string(what));
}

constexpr wall_time first_moment = std::chrono::sys_days(std::chrono::year(2000) / 1 / 1);
constexpr wall_time last_moment = std::chrono::sys_days(std::chrono::year(2201) / 1 / 1);

error no_date(std::string_view why) {
  return fail(errc::invalid, "expected a date such as 2027-06-30" + std::string(why));
}

std::size_t blank_at(std::string_view text) {
  if (text.starts_with(no_break_space)) return no_break_space.size();
  return std::string_view(" \t\r\v\f").find(text.front()) == text.npos ? 0 : 1;
}

// Splits a line into words. A # at the start of a word begins a comment.
std::vector<std::string_view> words_of(std::string_view line) {
  std::vector<std::string_view> words;
  while (true) {
    while (!line.empty() && blank_at(line) > 0) line.remove_prefix(blank_at(line));
    if (line.empty() || line.front() == '#') return words;
    std::size_t size = 0;
    while (size < line.size() && blank_at(line.substr(size)) == 0) ++size;
    words.push_back(line.substr(0, size));
    line.remove_prefix(size);
  }
}

// Removes `prefix`, ignoring case.
bool take_prefix(std::string_view& word, std::string_view prefix) {
  if (fold_ascii(word.substr(0, prefix.size())) != prefix) return false;
  word.remove_prefix(prefix.size());
  return true;
}

result<role> read_role(std::string_view word) {
  const std::string folded = fold_ascii(word);
  for (const role r : line_roles) {
    if (folded == name(r)) return r;
  }
  if (folded == name(role::node)) {
    return expected(
        "a permission other than node. Nodes authenticate with -cluster.keyring and need no line "
        "in this file");
  }
  return expected("watch, read, alert, write or admin in the second column");
}

// Parses one line of the access file, word by word.
class line_reader {
 public:
  explicit line_reader(std::vector<std::string_view> words) : words_(std::move(words)) {}

  result<access_line> read() {
    for (const std::string_view word : words_) {
      if (is_token(word.substr(std::min(word.find(token_prefix), word.size())))) {
        return expected(
            "the hash of a token, but found the token itself. Anyone who could read this file may "
            "now know it, so create a new one with \"oklog token\"");
      }
    }
    if (words_.size() < 4) {
      return expected(
          "four columns: a name, a permission, topics, and an authentication method (sha256:, "
          "from:, cert:, group: or open)");
    }
    if (!valid_name(words_[0])) {
      return expected("a name of up to 64 letters, digits and . _ - @ + in the first column");
    }
    who_.name = words_[0];
    TRY_LET(who_.role, read_role(words_[1]));
    at_ = 2;
    TRY(read_topics());
    while (at_ < words_.size()) {
      TRY(read_term(words_[at_++]));
    }
    if (who_.by == auth_method::none)
      return expected("an authentication method (sha256:, from:, cert:, group: or open)");
    if (who_.by == auth_method::sign_on && who_.bytes_per_second > 0) {
      return expected(
          "a group: line without limit=. To limit a sender's rate, give it its own token");
    }
    return finish();
  }

 private:
  // Parses the list of topics. Spaces around commas and a trailing comma are allowed.
  result<> read_topics() {
    std::vector<std::string> names;
    const std::string_view first = words_[at_];
    bool more = true;
    while (more && at_ < words_.size()) {
      std::string_view word = words_[at_++];
      const std::string_view next = at_ < words_.size() ? words_[at_] : "";
      more =
          (word.ends_with(',') || next.starts_with(',')) && next.find_first_of(":=") == next.npos;
      while (!word.empty()) {
        const std::string_view topic = take_until(word, ',');
        if (!topic.empty()) names.emplace_back(topic);
      }
    }
    const bool every = first == "*";
    const bool none = first == "-";
    if (who_.role == role::watch) {
      if (!every && !none)
        return expected(
            "- in the topics column, because the watch permission gives no access to topics");
      who_.topics = topic_limit();
      return {};
    }
    if (every && names.size() == 1) {
      who_.topics = topic_limit::all();
      return {};
    }
    if (who_.role == role::admin)
      return expected("* in the topics column, because an admin has access to all topics");
    if (names.empty() || !std::all_of(names.begin(), names.end(), valid_topic)) {
      return expected("topics in the third column: * for all, or names such as web,db");
    }
    who_.topics = topic_limit(std::move(names));
    return {};
  }

  result<> read_term(std::string_view word) {
    if (take_prefix(word, "until=")) {
      TRY_LET(line_.until, parse_until(word));
      return {};
    }
    if (take_prefix(word, "limit=")) {
      if (who_.role != role::write && who_.role != role::admin) {
        return expected("the write or admin permission on a line that has limit=");
      }
      TRY_LET(who_.bytes_per_second, parse_rate(word));
      return {};
    }
    if (who_.by != auth_method::none) {
      return expected(
          "only one authentication method (sha256:, from:, cert:, group: or open), optionally "
          "followed by limit= or until=. Put a second credential on its own line");
    }
    return read_proof(word);
  }

  result<> read_proof(std::string_view word) {
    if (take_prefix(word, "sha256:")) {
      who_.by = auth_method::token;
      return read_hash(word);
    }
    if (take_prefix(word, "from:")) {
      who_.by = auth_method::address;
      const auto from = parse_network(word);
      if (!from) return expected("a network after from:, such as 10.1.0.0/16 or fd00::/8");
      if (from->bits == 0 || (from->bits == 96 && from->contains(*parse_ip("0.0.0.0")))) {
        return expected("\"open\" instead of a network that includes every address");
      }
      line_.from = *from;
      return {};
    }
    if (take_prefix(word, "cert:")) {
      who_.by = auth_method::certificate;
      if (word.empty()) return expected("a certificate's name after cert:");
      line_.certificate = fold_ascii(word);
      return {};
    }
    if (take_prefix(word, "group:")) {
      who_.by = auth_method::sign_on;
      auto group = percent_decode(word);
      if (!group || word.empty() || word.starts_with('"')) {
        return expected("a name after group:, without quotes, with %20 for a space and %25 for %");
      }
      line_.group = std::move(*group);
      return {};
    }
    if (fold_ascii(word) != "open")
      return expected("an authentication method (sha256:, from:, cert:, group: or open)");
    who_.by = auth_method::open_line;
    return {};
  }

  result<> read_hash(std::string_view digits) {
    const auto hash = from_hex(digits);
    if (!hash)
      return expected("64 hexadecimal digits after sha256:, as printed by \"oklog token\"");
    if (weak_hashes().contains(*hash) || is_hash_of(*hash, who_.name)) {
      return expected(
          "the hash of a token created by \"oklog token\", but found the hash of an example or a "
          "common word");
    }
    line_.token = *hash;
    return {};
  }

  // Returns a hash that identifies the line by its name, permissions and credential.
  std::uint64_t mark() const {
    std::string text = who_.name;
    text += '\n';
    text += name(who_.role);
    text += who_.topics.every() ? " *" : " ";
    for (const std::string& topic : who_.topics.names()) text += topic + ",";
    text += '\n';
    text += name(who_.by);
    text += to_hex(line_.token) + line_.certificate + line_.group + '\n';
    text.append(line_.from.ip.begin(), line_.from.ip.end());
    text += std::to_string(line_.from.bits);
    const bytes32 hash = sha256(text);
    const auto* begin = reinterpret_cast<const char*>(hash.data());
    return std::max<std::uint64_t>(get_int<std::uint64_t>(begin), 1);  // Platform-independent.
  }

  access_line finish() {
    who_.line = mark();
    line_.who = std::make_shared<const principal>(std::move(who_));
    return std::move(line_);
  }

  std::vector<std::string_view> words_;
  std::size_t at_ = 0;
  principal who_;
  access_line line_;
};

// Collects parsed lines and rejects any line that conflicts with an earlier line.
class line_list {
 public:
  result<> add(access_line line) {
    const principal& who = *line.who;
    if (lines.size() == rules::lines_max) {
      return expected("at most " + std::to_string(rules::lines_max) + " lines");
    }
    const auto before = by_name_.emplace(who.name, line.who).first->second;
    if (before->role != who.role || before->topics != who.topics ||
        before->bytes_per_second != who.bytes_per_second) {
      return expected(
          "the same permission and topics as on the earlier line with this name, because lines "
          "that share a name are credentials of one client. Make the lines match, or use a "
          "different name");
    }
    if (who.by == auth_method::token && !tokens_.insert(line.token).second) {
      return expected("a new token, but this one already appears on an earlier line");
    }
    lines.push_back(std::move(line));
    return {};
  }

  std::vector<access_line> lines;

 private:
  std::map<std::string, principal_ptr, std::less<>> by_name_;
  std::set<bytes32> tokens_;
};

}  // namespace

result<wall_time> parse_until(std::string_view text) {
  const auto read = read_whole_date(text);
  if (!read) return no_date("");
  if (read->slashes == date_text::order::unclear)
    return no_date(", but the day and month in this one are ambiguous");
  if (!read->zone && !read->zone_name.empty())
    return no_date(", but the time zone in this one is ambiguous. Use an offset such as +01:00");
  const auto ns = unix_ns(*read);
  if (!ns) return no_date(read->year == 0 ? "" : ", but this day does not exist");
  const wall_time at{std::chrono::nanoseconds(*ns)};
  if (at < first_moment || at >= last_moment) return no_date("");
  return read->finest == date_text::part::day ? at + std::chrono::days(1) : at;
}

result<std::uint64_t> parse_rate(std::string_view text) {
  if (text.ends_with("/s")) text.remove_suffix(2);
  // Units such as "Mb" are rejected because they usually mean bits, not bytes.
  const bool bits = text.ends_with("Kb") || text.ends_with("Mb") || text.ends_with("Gb");
  const bool unit = !text.empty() && !is_digit(text.back()) && !bits;
  const auto bytes = parse_bytes(text);
  if (unit && bytes && *bytes > 0) return *bytes;
  return fail(errc::invalid, "expected a rate in bytes per second, such as 50MB/s");
}

bool valid_name(std::string_view word) {
  return !word.empty() && word.size() <= name_bytes_max && is_alphanumeric(word.front()) &&
         std::all_of(word.begin(), word.end(), [](char c) {
           return is_alphanumeric(c) || std::string_view("._-@+").find(c) != std::string_view::npos;
         });
}

result<std::vector<access_line>> read_access_lines(std::string_view text) {
  if (text.size() > rules::bytes_max) return expected("a file of at most 1 MiB");
  if (text.find('\0') != text.npos)
    return expected("plain text in UTF-8, but the file may be in UTF-16");
  text = without_mark(text);
  const auto wrong_line_ends = [] {
    return expected(
        "lines that end in LF or CRLF, but found a carriage return (CR) without a line feed. "
        "Convert the file with tr '\\r' '\\n'");
  };
  if (has_cr_lines(text)) return wrong_line_ends();
  const bool has_lone_cr = find_lone_cr(text) != text.npos;
  line_list list;
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view written = take_until(text, '\n');
    auto words = words_of(written);
    if (words.empty()) continue;
    auto line = line_reader(std::move(words)).read();
    if (!line && find_lone_cr(written) != written.npos) return at_line(number, wrong_line_ends());
    if (!line) return at_line(number, std::move(line).error());
    if (auto added = list.add(std::move(*line)); !added) {
      return at_line(number, std::move(added).error());
    }
  }
  if (list.lines.empty()) {
    if (has_lone_cr) return wrong_line_ends();
    return expected("at least one line that grants access, such as: everyone admin * open");
  }
  return std::move(list.lines);
}

namespace {

constexpr std::array<std::string_view, 44> words{
    "",           "0",        "1",         "1234",     "12345",   "123456", "12345678", "123456789",
    "1234567890", "111111",   "abc",       "abc123",   "access",  "admin",  "admin123", "agent",
    "agents",     "bar",      "changeit",  "changeme", "default", "demo",   "example",  "foo",
    "guest",      "hello",    "letmein",   "log",      "logs",    "oklog",  "oklog_",   "ops",
    "pass",       "password", "password1", "qwerty",   "root",    "s3cr3t", "secret",   "test",
    "test123",    "token",    "user",      "welcome"};

std::set<bytes32> make_weak_hashes() {
  std::set<bytes32> out;
  for (const std::string_view word : words) {
    out.insert(sha256(word));
    out.insert(sha256(std::string(word) + "\n"));
  }
  out.insert(sha256(make_token({})));
  for (unsigned digit = 0; digit < 16; ++digit) {  // 0000..., ffff...
    bytes32 all{};
    all.fill(static_cast<std::uint8_t>(digit * 0x11));
    out.insert(all);
  }
  bytes32 counted{};  // 0123456789abcdef0123...
  for (std::size_t i = 0; i < counted.size(); ++i) {
    counted[i] = static_cast<std::uint8_t>(i % 8 * 0x22 + 1);
  }
  out.insert(counted);
  return out;
}

}  // namespace

const std::set<bytes32>& weak_hashes() {
  static const std::set<bytes32> hashes = make_weak_hashes();
  return hashes;
}

bool is_hash_of(const bytes32& hash, std::string_view word) {
  return hash == sha256(word) || hash == sha256(std::string(word) + "\n");
}

}  // namespace oklog::access
