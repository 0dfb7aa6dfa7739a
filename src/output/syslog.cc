// Sends RFC 5424 syslog messages over TCP ("syslog://HOST[:514]") or TLS
// ("syslog+tls://HOST[:6514]"). Each message is prefixed with its length or, with framing=newline,
// followed by a line feed (RFC 6587).
//
// Syslog has no acknowledgements, but a receiver closes a connection once it has read all the data.
// Each batch therefore gets its own connection, and counts as accepted when the receiver closes it.
#include <algorithm>
#include <span>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/env/address.h"
#include "oklog/env/task_group.h"
#include "oklog/query/fields.h"
#include "oklog/query/grouping.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"
#include "output/external_client.h"
#include "output/kinds.h"

namespace oklog::output {
namespace {

constexpr std::uint16_t syslog_port = 514;
constexpr std::uint16_t syslog_tls_port = 6514;
constexpr unsigned user_facility = 1;
constexpr std::size_t syslog_host_max = 255;
constexpr std::size_t syslog_app_max = 48;
// RFC 5424 recommends that every receiver accept messages of this size.
constexpr std::size_t syslog_safe_bytes = 2048;
// Some receivers never close the connection, so after this time a batch counts as accepted once TCP
// has acknowledged it.
constexpr duration close_wait = std::chrono::seconds(10);

unsigned severity_of(line_level level) {
  switch (level) {
    case line_level::fatal:
      return 2;
    case line_level::error:
      return 3;
    case line_level::warn:
      return 4;
    case line_level::debug:
    case line_level::trace:
      return 7;
    default:
      return 6;
  }
}

// Formats one header field, or returns "-" if the field is empty.
std::string syslog_word(std::string_view text, std::size_t most) {
  std::string out(text.substr(0, most));
  std::replace_if(
      out.begin(), out.end(), [](char c) { return c <= ' ' || c > '~'; }, '_');
  return out.empty() ? "-" : out;
}

// Returns a parameter name that depends only on the label's name, and that no other label gets.
// Label names cannot contain "~", or any character that RFC 5424 forbids here.
std::string parameter_name(const std::string& label_name) {
  constexpr std::size_t name_max = 32;
  constexpr std::size_t hash_digits = 8;
  constexpr std::size_t kept = (name_max - hash_digits - 2) / 2;
  if (label_name == "ulid" || label_name == "topic") return "label~" + label_name;
  if (label_name.size() <= name_max) return label_name;
  return label_name.substr(0, kept) + "~" + to_hex(xxh3_128(label_name)).substr(0, hash_digits) +
         "~" + label_name.substr(label_name.size() - kept);
}

void append_parameter(std::string& out, std::string_view name, std::string_view value) {
  out.append(" ").append(name).append("=\"");
  for (const char c : value) {
    if (c == '"' || c == '\\' || c == ']') out += '\\';
    out += c;
  }
  out += '"';
}

// Returns the level that `-where level=...` finds, which may come from a label. If that value is
// not the name of a level, the text determines the result.
line_level level_for_syslog(field_reader& fields, const record_view& r) {
  static const field_name level("level");
  const field_values found = fields.find(level, origin_of(r), r.text);
  if (found.values.empty()) return line_level::none;
  const line_level known = level_of_word(found.values.front());
  return known != line_level::none ? known : fields.level(r.text);
}

std::string syslog_message(field_reader& fields, const record_view& r) {
  std::string host;
  std::string app(r.topic);
  std::string data;
  append_parameter(data, "ulid", format(r.id));
  append_parameter(data, "topic", r.topic);
  if (r.labels != nullptr && *r.labels) {
    for (const label& l : (*r.labels)->all()) {
      if (l.name == host_label) host = l.value;
      if (l.name == "app") app = l.value;
      if (l.name == host_label || l.name == "app") continue;
      append_parameter(data, parameter_name(l.name), l.value);
    }
  }
  const unsigned priority = 8 * user_facility + severity_of(level_for_syslog(fields, r));
  std::string out = "<" + std::to_string(priority) + ">1 ";
  out.append(format_ulid_time(r.id)).append(" ").append(syslog_word(host, syslog_host_max));
  // The enterprise number 32473 is reserved for examples, so anyone may use it.
  out.append(" ").append(syslog_word(app, syslog_app_max)).append(" - - [oklog@32473");
  return out.append(data).append("] ").append(r.text);
}

std::vector<std::string> syslog_messages(const batch& records, bool newline) {
  field_reader fields;
  std::vector<std::string> all;
  records.for_each([&](const record_view& r) {
    std::string& message = all.emplace_back(syslog_message(fields, r));
    if (!newline || !message.contains('\n')) return;
    // A line feed would end the message, so it is escaped in the way that rsyslog does it.
    const std::string raw = std::exchange(message, {});
    for (const char c : raw) {
      if (c == '\n') {
        message += "#012";
      } else {
        message += c;
      }
    }
  });
  return all;
}

std::string syslog_stream(std::span<const std::string> messages, bool newline) {
  std::string out;
  for (const std::string& message : messages) {
    if (newline) {
      out.append(message).append("\n");
    } else {
      out.append(std::to_string(message.size())).append(" ").append(message);
    }
  }
  return out;
}

result<env::address> syslog_address(const std::string& address, const settings& how) {
  TRY(check_names(how, {"ca.file", "framing"}));
  const std::string framing = setting(how, "framing");
  if (how.contains("framing") && framing != "octet-counting" && framing != "newline") {
    return fail(errc::invalid,
                "framing must be octet-counting or newline, not " + excerpt(framing));
  }
  const bool tls = address.starts_with("syslog+tls:");
  const std::string_view rest = std::string_view(address).substr(address.find(':') + 1);
  const bool bare = rest.starts_with("//") && rest.find_first_of("/?#@", 2) == rest.npos;
  if (!bare || rest.size() == 2) {
    return fail(errc::invalid, excerpt(shown(address)) +
                                   ": expected syslog://HOST:514, or syslog+tls://HOST:6514");
  }
  return env::parse_address((tls ? "tls:" : "tcp:") + std::string(rest),
                            tls ? syslog_tls_port : syslog_port);
}

class syslog_output final : public output {
 public:
  syslog_output(env::environment env, env::address to, const settings& how, std::string shown)
      : env_(env),
        to_(std::move(to)),
        shown_(std::move(shown)),
        newline_(setting(how, "framing") == "newline"),
        server_(env, how) {}

  terms wants() const override {
    terms t;
    t.wait_max = std::chrono::seconds(1);  // Each batch needs a new connection.
    return t;
  }

  // Some receivers reset the connection when a message exceeds their limit. If a connection with
  // long messages fails, the batch is repeatedly halved to find the offending message.
  env::awaitable<result<std::vector<refused_record>>> give(const batch& records) override {
    const auto write = [&] { return syslog_messages(records, newline_); };
    const std::vector<std::string> all = co_await env::offload(env_.loop, write);
    const auto is_long = [](const std::string& m) { return m.size() > syslog_safe_bytes; };
    std::vector<refused_record> refused;
    std::vector<messages> parts(1, all);  // A stack: the last element is sent next.
    while (!parts.empty()) {
      const messages part = parts.back();
      parts.pop_back();
      const result<> sent = co_await deliver(part);
      if (sent) continue;
      if (!was_reset_ || std::ranges::none_of(part, is_long)) co_return sent.error();
      if (part.size() > 1) {
        parts.push_back(part.subspan(part.size() / 2));
        parts.push_back(part.first(part.size() / 2));
        continue;
      }
      // The message is too large if a prefix of it is accepted but the full message still fails.
      const std::string beginning(cut_value(part.front(), syslog_safe_bytes));
      const messages probe(&beginning, 1);
      CO_TRY(co_await deliver(probe));
      const result<> again = co_await deliver(part);
      if (again) continue;
      if (!was_reset_) co_return again.error();
      refused.push_back(
          {static_cast<std::uint32_t>(part.data() - all.data()),
           "the message is too large for the receiver, so only its beginning was delivered"});
    }
    co_return refused;
  }

 private:
  using messages = std::span<const std::string>;

  env::awaitable<result<>> deliver(messages part) {
    was_reset_ = false;
    const auto write = [&] { return syslog_stream(part, newline_); };
    const std::string text = co_await env::offload(env_.loop, write);
    auto to = co_await server_.connect(to_);
    if (!to) co_return with_context(shown_, to.error());
    const result<> sent = co_await send(**to, text);
    (*to)->close();
    if (sent) co_return sent;
    was_reset_ = sent.error().code != errc::timeout && sent.error().code != errc::cancelled;
    if (!was_reset_) co_return with_context(shown_, sent.error());
    const std::string other_framing = newline_ ? "octet-counting" : "newline";
    co_return fail(sent.error().code,
                   shown_ + ": the server dropped the connection (" + sent.error().what +
                       "). If this keeps happening, check whether the server requires TLS or "
                       "framing=" +
                       other_framing);
  }

  env::awaitable<result<>> send(env::stream& to, const std::string& text) {
    CO_TRY(co_await to.write(text));
    CO_TRY(to.shutdown_send());
    const result<> closed = co_await env::with_timeout(
        env_.loop, close_wait, "waiting for the receiver to close the connection", read_end(to));
    if (closed || closed.error().code != errc::timeout) co_return closed;
    CO_TRY_LET(const bool arrived, to.delivered());
    if (arrived) co_return result<>();
    co_return closed;
  }

  static env::awaitable<result<>> read_end(env::stream& from) {
    char said[256];
    while (true) {
      CO_TRY_LET(const std::size_t n, co_await from.read_some(said, sizeof said));
      if (n == 0) co_return result<>();
    }
  }

  env::environment env_;
  const env::address to_;
  const std::string shown_;
  const bool newline_;
  external_client server_;
  bool was_reset_ = false;  // True if the receiver reset the last deliver()'s connection.
};

}  // namespace

result<> check_syslog(const std::string& address, const settings& how) {
  TRY(syslog_address(address, how));
  return {};
}

result<std::unique_ptr<output>> open_syslog(env::environment env, const std::string& address,
                                            const settings& how) {
  TRY_LET(env::address to, syslog_address(address, how));
  return std::unique_ptr<output>(
      std::make_unique<syslog_output>(env, std::move(to), how, shown(address)));
}

}  // namespace oklog::output
