// Generates the log lines for make_pods. Each service has one format and its own set of messages.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "bench/line_template.h"
#include "oklog/base/hash.h"

namespace oklog::bench {

inline constexpr const char* things[] = {"booking", "seat",   "ticket", "route", "driver", "parcel",
                                         "depot",   "tariff", "wallet", "trip",  "permit"};
inline constexpr const char* deeds[] = {"stored", "fetched",  "locked",   "released", "merged",
                                        "priced", "assigned", "archived", "replayed"};
inline constexpr const char* failures[] = {"rpc error: deadline exceeded",
                                           "broken pipe",
                                           "read tcp 10.8.1.4:6379: timeout",
                                           "Gateway Timeout",
                                           "duplicate key",
                                           "permission denied"};

// The value is part of a line_template.
struct pod_field {
  std::string_view name;
  std::string value;
  bool text = true;
};
inline const pod_field spare_fields[] = {
    {"retry", "#", false},   {"size", "####", false},        {"fare", "##.##", false},
    {"zone", "west-#"},      {"remote", "10.8.#.##:4####"},  {"span", "%%%%%%%%%%%%%%%%"},
    {"shard", "1#", false},  {"position", "#######", false}, {"stale", "false", false},
    {"tenant", "tenant-##"}, {"job", "job_17####_00##"}};

// Draws random numbers below a limit, where the probability of n is proportional to 1 / (n + 2).
class skewed_choice {
 public:
  explicit skewed_choice(std::size_t limit) : sums_(limit) {
    std::uint64_t sum = 0;
    for (std::size_t n = 0; n < limit; ++n) sums_[n] = sum += 1'000'000 / (n + 2);
  }
  std::size_t draw(pod_random& random) const {
    const auto at = std::ranges::upper_bound(sums_, random.below(sums_.back()));
    return static_cast<std::size_t>(at - sums_.begin());
  }

 private:
  std::vector<std::uint64_t> sums_;
};

inline constexpr std::string_view levels[] = {"info", "debug", "warn", "error", ""};
enum level_number : std::uint8_t { level_info, level_debug, level_warn, level_error, level_none };

inline const std::vector<std::string> request_paths = [] {
  std::vector<std::string> all;
  for (const char* const thing : things) {
    for (std::size_t i = 0; i < 3; ++i) all.push_back(std::string("/v2/") + thing + "/" + deeds[i]);
  }
  return all;
}();

// A line and the field values that a parser should find in it.
struct pod_line {
  std::string_view escaped;  // The contents of a JSON string, valid until the service's next line.
  std::size_t bytes = 0;     // The length without escaping.
  level_number level = level_none;
  std::string_view failure;
  // The remaining fields are set only if the line describes a request.
  std::string_view status;
  std::size_t path = 0;        // An index into `request_paths`.
  std::uint32_t duration = 0;  // In hundredths of a millisecond.
};

class pod_service {
 public:
  pod_service(std::size_t number, bool stack_traces, bool ids_in_text, pod_random& random)
      : random_(random),
        form_(forms[number % std::size(forms)]),
        stack_traces_(stack_traces && form_ == form::plain),
        messages_(10 + random.below(20)),
        choice_(messages_.size()) {
    name = std::string(things[number % std::size(things)]) + "-" +
           deeds[number / std::size(things) % std::size(deeds)] + "-v" +
           std::to_string(1 + number / (std::size(things) * std::size(deeds)));
    for (std::size_t i = 0; i < messages_.size(); ++i) {
      messages_[i] = draw_message(i);
      messages_[i].line = line_template(template_of(messages_[i], ids_in_text && has_trace_ids()));
    }
  }

  bool has_trace_ids() const { return form_ != form::plain; }

  // `time` has the form 2025-11-13T02:13:20.123456Z.
  pod_line write(std::string_view time, std::string_view trace_id) {
    const message& m = messages_[form_ == form::access ? 0 : choice_.draw(random_)];
    pod_line line;
    line.level = m.level;
    template_values values{time, time.substr(0, 10), time.substr(11, 8), time.substr(20, 3),
                           trace_id};
    if (m.fields.empty()) draw_request(line, values);
    const bool has_stack = stack_traces_ && random_.chance(1, 500);
    if (m.level == level_error || has_stack)
      values[failure_value] = line.failure = failures[random_.below(std::size(failures))];
    static const line_template stack(stack_template());
    char* end = m.line.render(buffer_.data(), values, random_);
    if (has_stack) end = stack.render(end, values, random_);
    line.escaped = {buffer_.data(), end};
    line.bytes = line.escaped.size() - m.line.escapes() - (has_stack ? stack.escapes() : 0);
    return line;
  }

  std::string name;

 private:
  enum class form : std::uint8_t { json, nested, logfmt, access, plain };
  static constexpr form forms[] = {form::json,   form::access, form::plain,  form::logfmt,
                                   form::nested, form::json,   form::plain,  form::json,
                                   form::json,   form::nested, form::logfmt, form::plain};
  enum value_number : std::uint8_t {
    time_value,
    date_value,
    clock_value,
    milliseconds_value,
    trace_value,
    failure_value,
    method_value,
    path_value,
    status_value,
    duration_value,
    user_value
  };
  struct message {
    level_number level;
    std::string text, caller;
    std::vector<pod_field> fields;  // Empty if the message describes a request.
    line_template line{};
  };

  template <std::size_t N>
  std::string any(const char* const (&choices)[N]) {
    return choices[random_.below(N)];
  }
  template <class... Parts>
  static void put(std::string& out, const Parts&... parts) {
    (out.append(parts), ...);
  }

  message draw_message(std::size_t rank) {
    if (rank == 0 && form_ != form::plain)
      return {level_info, "request served", "web/mux.go:88", {}};
    constexpr level_number by_rank[] = {level_info, level_info, level_debug, level_info,
                                        level_info, level_warn, level_info,  level_error};
    const std::string thing = any(things);
    message m{by_rank[rank % std::size(by_rank)],
              thing + " " + any(deeds),
              name + "/" + thing + ".go:" + std::to_string(100 + random_.below(900)),
              {}};
    if (rank % 3 == 1) m.text += " as number ###### within ##ms";
    const std::size_t first = random_.below(std::size(spare_fields));
    const std::size_t step = 1 + random_.below(3);
    for (std::size_t n = 1 + random_.below(4); n > 0; --n) {
      m.fields.push_back(spare_fields[(first + n * step) % std::size(spare_fields)]);
    }
    return m;
  }

  void draw_request(pod_line& line, template_values& values) {
    const std::uint64_t luck = random_.below(5000);
    line.status = luck == 0 ? "502" : luck < 25 ? "500" : luck < 400 ? "404" : "200";
    if (form_ == form::access) line.level = line.status[0] == '5' ? level_error : level_none;
    line.path = random_.below(request_paths.size());
    const std::uint64_t ms = random_.below(1 + random_.below(200));
    const std::uint64_t tenths = 1 + random_.below(9);
    const std::uint64_t hundredths = 10 * tenths + 1 + random_.below(9);
    line.duration = static_cast<std::uint32_t>(100 * ms + hundredths);
    duration_ = std::to_string(ms) + "." + std::to_string(hundredths);
    prng user(random_.below(20'000));
    if (form_ != form::access) user_ = to_hex(hash128{user.next(), user.next()});
    values[method_value] = random_.chance(1, 5) ? "POST" : "GET";
    values[path_value] = request_paths[line.path];
    values[status_value] = line.status;
    values[duration_value] = duration_;
    values[user_value] = user_;
  }

  std::string template_of(const message& m, bool with_trace_id) const {
    if (form_ == form::access) return access_template(with_trace_id);
    std::vector<pod_field> fields = m.fields;
    if (fields.empty()) {
      fields = {{"method", placeholder(method_value)},
                {"path", placeholder(path_value)},
                {"status", placeholder(status_value), false},
                {"duration_ms", placeholder(duration_value), false},
                {"user", placeholder(user_value)}};
    }
    if (m.level == level_error) fields.push_back({"error", placeholder(failure_value)});
    if (with_trace_id) fields.push_back({"trace_id", placeholder(trace_value)});
    if (form_ == form::plain) return plain_template(m, fields);
    return form_ == form::logfmt ? logfmt_template(m, fields) : json_template(m, fields);
  }

  std::string json_template(const message& m, const std::vector<pod_field>& fields) const {
    const bool nested = form_ == form::nested;
    const bool inner = nested && !m.fields.empty();
    std::string out;
    put(out, R"({"time":")", placeholder(time_value), R"(","level":")", levels[m.level]);
    if (nested) {
      put(out, R"(","origin":{"thread":"pool-#","file":")", m.caller, "\"}");
    } else {
      put(out, R"(","caller":")", m.caller, "\"");
    }
    put(out, R"(,"msg":")", m.text, inner ? R"(","ctx":{)" : "\",");
    for (const pod_field& f : fields) {
      put(out, "\"", f.name, f.text ? "\":\"" : "\":", f.value, f.text ? "\"," : ",");
    }
    out.back() = '}';
    if (inner) out += '}';
    return out;
  }

  static std::string logfmt_template(const message& m, const std::vector<pod_field>& fields) {
    std::string out;
    put(out, "time=", placeholder(time_value), " level=", levels[m.level], " caller=", m.caller,
        " msg=\"", m.text, "\"");
    for (const pod_field& f : fields) {
      const char* const quote = f.name == "error" ? "\"" : "";
      put(out, " ", f.name, "=", quote, f.value, quote);
    }
    return out;
  }

  static std::string access_template(bool with_trace_id) {
    std::string out;
    put(out, "198.51.##.1## - - [13/Nov/2025:", placeholder(clock_value), " +0000] \"GET ",
        placeholder(path_value), " HTTP/1.1\" ", placeholder(status_value),
        R"x( #### "-" "Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/13#.0")x",
        " ### 0.0## [front-80] [] 10.8.#.##:8080 ", with_trace_id ? placeholder(trace_value) : "-");
    return out;
  }

  static std::string plain_template(const message& m, const std::vector<pod_field>& fields) {
    std::string out;
    put(out, placeholder(date_value), " ", placeholder(clock_value), ".",
        placeholder(milliseconds_value), " ");
    for (const char c : levels[m.level]) out += static_cast<char>(c - 'a' + 'A');
    put(out, " [executor-#] ", m.caller, " - The ", m.text);
    for (const pod_field& f : fields) put(out, ", with ", f.name, " ", f.value);
    return out;
  }

  static std::string stack_template() {
    std::string out = "\njava.io.IOException: " + placeholder(failure_value);
    for (const char* const thing : things) {
      put(out, "\n\tat com.example.", thing, ".Handler.run(Handler.java:1#)");
    }
    return out;
  }

  pod_random& random_;
  form form_;
  bool stack_traces_;
  std::vector<message> messages_;
  skewed_choice choice_;
  std::string duration_, user_;
  std::array<char, 2048> buffer_{};  // This is twice as long as a line with a stack trace.
};

}  // namespace oklog::bench
