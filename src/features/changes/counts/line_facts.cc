#include "features/changes/counts/line_facts.h"

#include <algorithm>
#include <array>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/formats/log_format.h"
#include "oklog/query/shape.h"
#include "oklog/record/pushed_labels.h"
#include "query/fields/failed_request.h"
#include "query/fields/quantity.h"

namespace oklog::changes {
namespace {

constexpr std::size_t fact_bytes_max = 160;
constexpr std::size_t line_facts_max = 64;
constexpr std::size_t known_roles_max = 4096;

// find_prose_time() and find_closing_time() must match the same text as these expressions.
constexpr std::string_view prose_time = "time_in_text";
constexpr std::string_view prose_time_extract =
    R"([ (](?P<time_in_text>\d[\d.]* ?([mnuµ]?s|secs?|(milli)?seconds))\b)";
constexpr std::string_view closing_time = "logged_seconds";
constexpr std::string_view closing_time_extract = R"( (?P<logged_seconds>\d+\.\d{3})( |$))";

// Returns the offset of the next digit that follows a space or a parenthesis, or else the text's
// size. REQUIRES: at > 0.
std::size_t find_prose_number(std::string_view text, std::size_t at) {
  const auto begins_number = [text](std::size_t i) {
    const int after_gap = (text[i - 1] == ' ' ? 1 : 0) | (text[i - 1] == '(' ? 1 : 0);
    return static_cast<std::uint8_t>(after_gap & (is_digit(text[i]) ? 1 : 0));
  };
  constexpr std::size_t step = 16;  // The compiler vectorizes the inner loop.
  for (; at + step <= text.size(); at += step) {
    std::uint8_t found = 0;
    for (std::size_t i = 0; i < step; ++i) found |= begins_number(at + i);
    if (found != 0) break;
  }
  while (at < text.size() && begins_number(at) == 0) ++at;
  return at;
}

std::string_view find_prose_time(std::string_view text) {
  constexpr std::array<std::string_view, 9> units{"ms",  "s",    "us",      "µs",          "ns",
                                                  "sec", "secs", "seconds", "milliseconds"};
  for (auto at = find_prose_number(text, 1); at < text.size();
       at = find_prose_number(text, at + 1)) {
    std::size_t unit = at;
    while (unit < text.size() && (is_digit(text[unit]) || text[unit] == '.')) ++unit;
    if (text.substr(unit).starts_with(' ')) ++unit;
    std::size_t end = unit + (text.substr(unit).starts_with("µ") ? 2 : 0);
    while (end < text.size() && (is_alphanumeric(text[end]) || text[end] == '_')) ++end;
    if (std::ranges::count(units, text.substr(unit, end - unit)) > 0)
      return text.substr(at, end - at);
  }
  return {};
}

// Finds a trailing duration, because nginx is often configured to append $request_time to lines.
std::string_view find_closing_time(std::string_view text) {
  take_until(text, ' ');
  while (!text.empty()) {
    const std::string_view word = take_until(text, ' ');
    std::string_view fraction = word;
    if (all_digits(take_until(fraction, '.')) && fraction.size() == 3 && all_digits(fraction))
      return word;
  }
  return {};
}

// Splits a field name into words: "http.responseTimeMs" becomes http, response, time and ms.
std::vector<std::string> words_of_field(std::string_view name) {
  std::vector<std::string> words;
  char before = ' ';
  for (const char c : name) {
    const bool hump = fold_ascii(c) != c && fold_ascii(before) == before;
    if (is_letter(c) && (hump || !is_letter(before))) words.emplace_back();
    if (is_letter(c)) words.back() += fold_ascii(c);
    before = c;
  }
  return words;
}

// Each word in `list` must be surrounded by spaces.
bool is_listed_word(const std::string& word, std::string_view list) {
  return list.find(" " + word + " ") != list.npos;
}

// Returns false if the number is so large that it must be a timestamp rather than a duration.
bool is_plausible_time(double amount, fact_kind kind, std::string_view name) {
  constexpr double seconds_max = 1e7;
  if (amount < seconds_max || kind == fact_kind::duration)
    return amount >= 0 && amount < seconds_max;
  const double unit = unit_of_name(name);
  if (unit > 0) return amount * unit < seconds_max;
  return amount < 1e12 && !fold_ascii(name).ends_with("time");  // Go logs nanoseconds.
}

// Returns true for names such as ts_usec, tv_nsec, created_at_ms and startTime.nanos.
bool names_timestamp_part(std::string_view name, const std::vector<std::string>& words) {
  const std::string& unit = words.back();
  if (words.size() == 1 || name.ends_with("." + unit)) {
    if (is_listed_word(unit, " nanos nsec usec ")) return true;
  }
  if (words.size() == 1 || (unit != "nsec" && unit_of_name(name) == 0)) return false;
  return is_listed_word(
      words[words.size() - 2],
      " ts timestamp stamp tv timeval timespec epoch unix date datetime instant at"
      " now realtime monotonic atime ctime mtime ");
}

// If the field holds a Unix time in whole seconds, returns its name without the unit. For example,
// the result for `start_sec` is "start_".
std::optional<std::string_view> timestamp_prefix(const text_field& field) {
  constexpr std::size_t unix_time_digits = 10;
  if (field.value.size() != unix_time_digits || !all_digits(field.value)) return std::nullopt;
  const std::string name = fold_ascii(field.name);
  for (const std::string_view unit : {"sec", "secs", "seconds"}) {
    if (name.ends_with(unit)) return field.name.substr(0, name.size() - unit.size());
  }
  return std::nullopt;
}

// Removes the fraction of a second that accompanies a Unix time, such as `start_usec`.
void drop_fractions(std::string_view prefix, std::vector<line_fact>& facts) {
  std::erase_if(facts, [prefix](const line_fact& fact) {
    return fact.name.starts_with(prefix) &&
           is_listed_word(fold_ascii(fact.name.substr(prefix.size())),
                          " ms msec millis milliseconds us usec micros microseconds ns nsec nanos"
                          " nanoseconds ");
  });
}

}  // namespace

std::string_view extract_for(std::string_view name) {
  if (name == prose_time) return prose_time_extract;
  return name == closing_time ? closing_time_extract : "";
}

double unit_of_name(std::string_view name) {
  const std::vector<std::string> words = words_of_field(name);
  if (words.empty() || std::ranges::count(words, "per") > 0) return 0;
  const std::string& last = words.back();
  if (is_listed_word(last, " ms msec msecs millis milliseconds ")) return 1e-3;
  if (is_listed_word(last, " us usec micros microseconds ")) return 1e-6;
  if (is_listed_word(last, " ns nanos nanoseconds ")) return 1e-9;
  if (is_listed_word(last, " sec secs seconds ") || (last == "s" && words.size() > 1)) return 1;
  if (name == "responseTime") return 1e-3;  // pino
  return name == "request_time" || name == "upstream_response_time" ? 1 : 0;
}

std::vector<line_fact> facts_of_labels(const label_set* labels) {
  constexpr auto ignored = std::to_array<std::string_view>(
      {service_name_label, "level", "severity", "detected_level", columns_label, sent_names_label,
       yielding_names_label, scope_attributes_label, inferred_service_label, format_label});
  std::vector<line_fact> facts;
  if (labels == nullptr) return facts;
  for (const label& l : labels->all()) {
    if (l.value.size() > fact_bytes_max || std::ranges::count(ignored, l.name) > 0) continue;
    if (l.name == inferred_service_label) continue;  // It repeats the service's name.
    facts.push_back({fact_kind::label, l.name, l.value});
  }
  return facts;
}

fact_reader::role fact_reader::role_of(std::string_view name) {
  const std::vector<std::string> words = words_of_field(name);
  const bool is_reserved = name == service_name_label || name == "topic" || name == pattern_field ||
                           (name.starts_with('@') && name.size() <= 3);  // Serilog's
  const bool can_be_asked = name.find_first_of("=~<>! ") == name.npos;
  if (words.empty() || is_reserved || !can_be_asked || names_message(name)) return role::ignored;
  const auto has = [&](std::string_view list) {
    return std::ranges::any_of(words, [list](const auto& w) { return is_listed_word(w, list); });
  };
  const auto ends = [&](std::string_view list) { return is_listed_word(words.back(), list); };
  if (ends(" id ") && has(" trace span request req correlation ")) return role::ignored;
  if (ends(" level lvl severity levelname loglevel traceid spanid stack stacktrace "))
    return role::ignored;
  if (ends(" bytes size length offset position rows count ")) return role::ignored;
  if (ends(" ts timestamp date datetime asctime at ") || name == "time") return role::time;
  if (has(" timeout ttl interval limit max uptime expires ")) return role::value;
  if (has(" duration latency elapsed took dur rt rtt ttfb responsetime ")) return role::duration;
  if (names_timestamp_part(name, words)) return role::time;
  if (ends(" delay wait lag time taken ") || unit_of_name(name) > 0) return role::duration;
  if (ends(" method verb ")) return role::method;
  return names_http_status(name) ? role::status : role::value;
}

std::span<const line_fact> fact_reader::read(std::string_view text, const label_set* labels,
                                             const format_choice& formats) {
  facts_.clear();
  has_method_ = has_status_ = false;
  if (roles_.size() > known_roles_max) {
    names_ = {};
    roles_.clear();
  }
  const std::span<const label> all = labels != nullptr ? labels->all() : std::span<const label>();
  const std::span<const text_field> fields = fields_.all(text, labels, formats);
  for (const text_field& field : fields) {
    if (facts_.size() == line_facts_max) break;
    const bool hidden =
        std::ranges::any_of(all, [&](const label& l) { return l.name == field.name; });
    if (!hidden && !field.value.empty() && field.value.size() <= fact_bytes_max) add(field);
  }
  for (const text_field& field : fields) {
    if (const auto prefix = timestamp_prefix(field)) drop_fractions(*prefix, facts_);
  }
  if (std::ranges::none_of(facts_, is_duration, &line_fact::kind)) add_unnamed_durations(text);
  return facts_;
}

void fact_reader::add(const text_field& field) {
  constexpr std::size_t duration_bytes_max = 22;
  const std::uint32_t number = names_.add(field.name);
  if (number == roles_.size()) roles_.push_back(role_of(field.name));
  const role is = roles_[number];
  const std::string_view value = field.value;
  if (is == role::ignored) return;
  has_method_ = has_method_ || is == role::method;
  has_status_ = has_status_ || (is == role::status && value.size() == 3);
  const bool may_have_unit = is_digit(value.front()) && value.back() == 's';
  if (value.size() <= duration_bytes_max && (is == role::duration || may_have_unit)) {
    const std::optional<quantity> q = quantity_of(value);
    if (q && (q->kind == quantity_kind::duration || q->kind == quantity_kind::number)) {
      const auto kind =
          q->kind == quantity_kind::number ? fact_kind::bare_duration : fact_kind::duration;
      if (!is_plausible_time(q->amount, kind, field.name)) return;
      return facts_.push_back({kind, field.name, value, static_cast<float>(q->amount)});
    }
  }
  if (is != role::time && is != role::duration)
    facts_.push_back({fact_kind::value, field.name, value});
}

void fact_reader::add_unnamed_durations(std::string_view text) {
  line_fact fact{fact_kind::duration, prose_time, find_prose_time(text)};
  if (fact.value.empty() && is_request()) {
    fact = {fact_kind::bare_duration, closing_time, find_closing_time(text)};
  }
  const std::optional<quantity> q = fact.value.empty() ? std::nullopt : quantity_of(fact.value);
  if (!q || !is_plausible_time(q->amount, fact.kind, fact.name)) return;
  fact.amount = static_cast<float>(q->amount);
  facts_.push_back(fact);
}

}  // namespace oklog::changes
