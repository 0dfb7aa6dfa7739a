#include "cmd/oklog/query/found_nothing.h"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "cmd/oklog/labels/costs.h"
#include "cmd/oklog/pattern_flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/file_grep.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::cmd {
namespace {

// Nobody waits longer for a hint.
constexpr duration hint_wait = std::chrono::seconds(3);

constexpr const char* case_matters = "; there are matches if you ignore case (-i)";

// Few lines hold these, and most expressions do.
bool looks_like_regex(const std::string& pattern) {
  return pattern.find('|') != pattern.npos || pattern.find(".*") != pattern.npos ||
         pattern.find('\\') != pattern.npos || pattern.starts_with('^') || pattern.ends_with('$');
}

// Somebody has given us something to read, which a question to a store leaves alone.
bool input_waits() {
  struct stat input {};
  if (::fstat(STDIN_FILENO, &input) != 0) return false;
  if (S_ISREG(input.st_mode)) return ::lseek(STDIN_FILENO, 0, SEEK_CUR) < input.st_size;
  pollfd asked{STDIN_FILENO, POLLIN, 0};
  return S_ISFIFO(input.st_mode) && ::poll(&asked, 1, 0) > 0 && (asked.revents & POLLIN) != 0;
}

// A file that was given in the wrong place.
std::string misplaced(const query_options& o) {
  if (o.pattern.patterns.empty() || o.pattern.searched) return "";
  const std::string word = excerpt(o.pattern.patterns.front());
  std::error_code none;
  if (std::filesystem::is_regular_file(o.pattern.patterns.front(), none)) {
    return "; " + word + " is a file; to search it, name the word first: oklog query WORD " + word;
  }
  if (o.files.empty() && input_waits()) {
    return "; standard input was not searched; to search it: oklog query " + word + " -";
  }
  return "";
}

env::awaitable<result<bool>> counts_some(http::client& client, std::string url) {
  CO_TRY_LET(auto answer, co_await client.get(std::move(url)));
  if (answer.status() != 200) co_return false;
  CO_TRY_LET(const auto number, co_await answer.next());
  co_return number && !number->empty() && number->front() >= '1' && number->front() <= '9';
}

// Whether there is a match for these patterns and topics; nothing where nobody says so in time.
env::awaitable<std::optional<bool>> asks_for_some(query_session& s, pattern_flags p) {
  p.output = "text";
  p.disks_only = s.options.pattern.disks_only;
  std::vector<http::parameter> asked{{"from", s.options.from}, {"to", s.options.to}};
  p.append_to(asked);
  asked.push_back({"count", "1"});
  asked.push_back({"limit", "1"});
  std::string url = s.base + "/store/query?" + http::format_query(asked);
  auto asking = counts_some(s.client, std::move(url));
  const auto some = co_await env::with_timeout(s.env.loop, hint_wait, "a hint", std::move(asking));
  if (!some) co_return std::nullopt;
  co_return *some;
}

env::awaitable<bool> would_find(query_session& s, pattern_flags p) {
  const auto some = co_await asks_for_some(s, std::move(p));
  co_return some.value_or(false);
}

// The label that has it as a value, of those by which people call where lines come from; or empty.
env::awaitable<std::string> label_with(query_session& s, std::string value) {
  static const std::vector<std::string> names{"host", "pod", "container"};
  for (const std::string& name : names) {
    pattern_flags there;
    there.where.push_back(name);
    there.where.back().append("=").append(value);
    const bool some = co_await would_find(s, std::move(there));
    if (some) co_return name;
  }
  co_return "";
}

// What is typed out of habit, and asks for a value that begins with the second sign.
std::string about_sign(const std::string& condition) {
  const std::size_t at = condition.find('=');
  if (at == condition.npos || at + 1 == condition.size()) return "";
  switch (condition[at + 1]) {
    case '~':
      return "for a regular expression use ~ alone, as in host~^web";
    case '=':
      return "to compare a value use a single =, as in status=502";
    case '>':
      return "for \"at least\" use >=, as in 'status>=500'";
    case '<':
      return "for \"at most\" use <=, as in 'status<=499'";
    default:
      return "";
  }
}

// A name as a condition takes it.
std::string quoted_name(const std::string& name) {
  return name.find_first_of(" =!~<>\"") == name.npos ? name : "\"" + name + "\"";
}

// Wants no more after the first match.
class any_match final : public grep_sink {
 public:
  void print(std::size_t, searched_piece&) const override {}
  bool take(std::size_t, const searched_piece& found) override {
    found_ = found_ || found.matches > 0;
    return !found_;
  }
  bool begin_file(std::size_t) override { return true; }
  bool end_file(std::size_t) override { return true; }
  void trouble(std::size_t, const std::string&) override {}  // was said
  bool found() const { return found_; }

 private:
  bool found_ = false;
};

}  // namespace

std::string found_nothing(const query_options& o, wall_time now) {
  const auto from = parse_from(o.from, now);
  const auto to = parse_to(o.to, now);
  std::string text = "nothing was found";
  if (o.files.empty() && from && to && from->ms() > 0) {
    text += " from " + format_local(from->ms()) + " to " + format_local(to->ms());
  }
  if (o.pattern.searched) return text;
  const auto& patterns = o.pattern.patterns;
  if (!o.pattern.regex && std::any_of(patterns.begin(), patterns.end(), looks_like_regex)) {
    return text + "; patterns are literal text: use -regex for a regular expression";
  }
  return text + meant_by(o.pattern);
}

env::awaitable<std::string> why_nothing(query_session& s) {
  const query_options& o = s.options;
  std::string why = found_nothing(o, s.env.clock.now());
  const std::string file = misplaced(o);
  if (!file.empty() || o.pattern.patterns.empty() || o.pattern.searched) co_return why + file;
  if (!o.pattern.ignore_case) {
    pattern_flags folded = o.pattern;
    folded.ignore_case = true;
    const bool some = co_await would_find(s, std::move(folded));
    if (some) co_return why + case_matters;
  }
  const std::string word = o.pattern.patterns.front();
  if (valid_topic(word)) {
    const std::string name = co_await label_with(s, word);
    if (!name.empty()) {
      co_return why + "; " + word + " is a " + name + ": oklog query -where " + name + "=" + word;
    }
  }
  if (valid_topic(word) && o.pattern.topics.empty()) {
    pattern_flags topic;
    topic.topics = {word};
    const bool some = co_await would_find(s, std::move(topic));
    if (some) co_return why + "; " + word + " is a topic: oklog query -topic " + word;
  }
  co_return why;
}

env::awaitable<std::string> why_no_label(query_session& s) {
  const pattern_flags& p = s.options.pattern;
  for (const std::string& condition : p.where) {
    const std::string meant = about_sign(condition);
    if (!meant.empty()) co_return excerpt(condition) + ": " + meant;
  }
  const auto where = where_clause::make(p.where, p.ignore_case, p.extracted());
  if (!where) co_return "";
  for (const std::string& name : where->label_names()) {
    pattern_flags there;
    there.where = {quoted_name(name)};
    const auto some = co_await asks_for_some(s, std::move(there));
    if (some.value_or(true)) continue;
    std::string why = "no line in that time range has a field or label \"" + excerpt(name) + "\"";
    const std::vector<std::string> one{name};
    const std::string known = co_await about_unknown_label(s.env, s.base, one);
    const std::size_t list = known.find(": ");
    if (list != known.npos) why += "; labels are" + known.substr(list);
    co_return why;
  }
  co_return "";
}

env::awaitable<int> say_why_files_have_nothing(env::environment e, query_options o) {
  std::string why = found_nothing(o, e.clock.now()) + misplaced(o);
  std::vector<std::string> names = o.files;
  names.insert(names.end(), o.more_files.begin(), o.more_files.end());
  auto files = find_files(names);
  match_options matching = o.pattern.matching();
  const bool folds = std::exchange(matching.ignore_case, true);
  auto match = matcher::make(o.pattern.patterns, matching);
  auto where = where_clause::make(o.pattern.where, true, o.pattern.extracted());
  if (files && match && where && !folds && !o.pattern.searched) {
    std::erase_if(*files, [](const named_file& f) { return f.is != named_file::kind::plain; });
    grep_task task{std::move(*files), std::make_shared<const matcher>(std::move(*match)),
                   piece_wants::count, std::move(*where)};
    any_match any;
    co_await grep_files(e, task, any);
    if (any.found()) why += case_matters;
  }
  co_return say("query", why, exit_failed);
}

}  // namespace oklog::cmd
