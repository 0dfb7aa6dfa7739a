#include "features/standing/alert_rule.h"

#include <algorithm>

#include "features/standing/alert_controls.h"
#include "features/standing/rule_reader.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"
#include "oklog/env/time_zones.h"
#include "oklog/query/calculation.h"
#include "oklog/query/fields.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/pattern_list.h"
#include "oklog/query/terminal.h"

namespace oklog::standing {
namespace {

constexpr duration over_min = std::chrono::seconds(1);
constexpr duration over_max = std::chrono::hours(24 * 30);
constexpr duration calc_over_max = std::chrono::hours(24);  // Limits the cost of each query.
constexpr duration delay_max = std::chrono::hours(1);
constexpr duration lasting_max = std::chrono::hours(24 * 7);
constexpr duration new_min = std::chrono::hours(1);
constexpr std::size_t template_bytes_max = std::size_t{16} * 1024;
// api::read_question() skips this parameter, but versions up to 0.6.0 reject it (rule K30).
constexpr std::string_view shares_and_hours_marker = "window=upgraded-nodes-only-2";

std::string without_hours_marker(std::string_view question) {
  std::vector<std::string_view> parts = split(question, '&');
  if (std::erase(parts, shares_and_hours_marker) == 0) return std::string(question);
  return join_with(parts, "&");
}

std::string stored_alert_question(const alert_rule& rule) {
  if (!rule.needs_shares_or_hours()) return rule.question;
  return rule.question + (rule.question.empty() ? "" : "&") + std::string(shares_and_hours_marker);
}

std::vector<std::string> period_texts(const alert_rule& rule) {
  std::vector<std::string> texts(rule.periods.size());
  std::ranges::transform(rule.periods, texts.begin(), format_weekly_period);
  return texts;
}

result<> read_working_hours(const ordered_json& document, alert_rule& rule) {
  std::vector<std::string> texts;
  rule_reader read(document);
  read.texts("during", texts, weekly_periods_max);
  read.text("zone", rule.zone);
  if (read.wrong()) return *read.wrong();
  for (const std::string& text : texts) {
    const result<weekly_period> period = parse_saved_period(text);
    if (!period) return invalid_key("during", period.error().what);
    rule.periods.push_back(*period);
  }
  if (rule.zone.empty()) return {};
  if (texts.empty()) return invalid_key("zone", "this option has no effect without during");
  if (rule.zone.starts_with("local") || !env::check_zone_name(rule.zone)) {
    return invalid_key(
        "zone",
        "expected a time zone that is the same on every node, such as Europe/Berlin, "
        "UTC or +02:00");
  }
  return {};
}

result<> check_window_fits_hours(const alert_rule& rule) {
  if (!rule.of_silence()) return {};
  const duration needed = rule.over + rule.delay + rule.lasting;
  const duration longest = working_hours(rule.periods).longest_opening();
  if (needed < longest) return {};
  return invalid_key("during", "the alert could never fire, because its hours last at most " +
                                   short_duration(longest) + " at a time, but it needs more than " +
                                   short_duration(needed) +
                                   " to detect missing lines (-over plus -delay and -for). Shorten "
                                   "the window or extend the hours");
}

result<> check_calc_rule(const alert_rule& rule) {
  if (!rule.list.empty()) return invalid_key("calc", "this option cannot be combined with a list");
  if (rule.of_calc() && (rule.more_than || rule.fewer_than)) {
    return invalid_key(rule.more_than ? "more_than" : "fewer_than",
                       "this option applies only to line counts. With calc, use above or below");
  }
  TRY(check_limit(rule.calc));
  if (rule.over > calc_over_max)
    return invalid_key("over", "the window of a rule with calc must not exceed 24h");
  return {};
}

result<> check_threshold(const alert_rule& rule) {
  if (rule.of_calc() || !(rule.calc.above + rule.calc.below).empty()) return check_calc_rule(rule);
  if (rule.more_than && rule.fewer_than) {
    return invalid_key(
        "fewer_than",
        "a rule cannot have both an upper and a lower limit. Create a separate rule for each");
  }
  if (!rule.more_than && !rule.fewer_than) {
    return invalid_key(
        "more_than",
        "a threshold is required. Set a maximum number of lines, or set a minimum with fewer_than");
  }
  // Reject a rule for which one "by" value could need too many IDs in memory (see alert_window.h).
  const auto spans = static_cast<std::uint64_t>(rule.delay / rule.over) + 4;
  if (4 * rule.decisive() * spans > alert_ids_max) {
    return invalid_key(
        rule.of_silence() ? "fewer_than" : "more_than",
        "with such a long delay and such a short window, the threshold must not exceed " +
            std::to_string(alert_ids_max / 4 / spans - 1) + " lines");
  }
  return {};
}

result<> check_counts_nothing(const ordered_json& from) {
  for (const char* name : {"over", "more_than", "fewer_than", "by", "for", "delay", "expect",
                           "calc", "above", "below", "repeat"}) {
    if (member_in(from, name).is_null()) continue;
    return invalid_key(name,
                       "this option has no effect in a rule for new patterns, because such a rule "
                       "does not count lines");
  }
  return {};
}

// Formats whole days as "7d", for example, where short_duration() would return "168h".
std::string in_days_if_whole(duration d) {
  constexpr duration day = std::chrono::hours(24);
  return d % day == duration::zero() ? std::to_string(d / day) + "d" : short_duration(d);
}

result<> read_list_threshold(const ordered_json& from, alert_rule& rule) {
  constexpr std::size_t sha256_digits = 64;
  if (rule.list.empty()) {
    if (member_in(from, "each_more_than").is_null()) return {};
    return invalid_key("each_more_than",
                       "this option requires a list. For a rule without a list, use more_than");
  }
  if (rule.list.size() != sha256_digits ||
      rule.list.find_first_not_of("0123456789abcdef") != std::string::npos) {
    return invalid_key("list", "expected the SHA-256 hash of a list");
  }
  if (rule.fewer_than)
    return invalid_key("fewer_than", "this option cannot be combined with a list");
  if (rule.of_shapes()) return invalid_key("new", "this option cannot be combined with a list");
  rule_reader read(from);
  const bool plain = rule.more_than.has_value();
  read.number("each_more_than", rule.more_than, 0);
  if (read.wrong()) return *read.wrong();
  if (!plain && rule.more_than) return {};
  return invalid_key("list",
                     "a rule with a list uses each_more_than instead of more_than. To change the "
                     "rule, use oklog alert add -replace");
}

result<> read_controls(const json& from, alert_rule& rule) {
  json_field_reader read(from);
  if (rule.paused) read.optional("paused_until", rule.paused_until);
  if (!read.valid()) return invalid_key("paused_until", "expected an RFC 3339 time");
  if (!member_in(from, "mutes").is_null()) read("mutes", rule.mutes, alert_mute_json);
  if (!read.valid())
    return invalid_key("mutes", "expected a list of objects with the keys 'until' and 'only'");
  if (rule.mutes.size() > alert_mutes_max) {
    return invalid_key("mutes", "a rule can have at most " + std::to_string(alert_mutes_max));
  }
  const auto has_value = [](const alert_mute& m) { return !m.only.empty(); };
  if (rule.by.empty() && rule.list.empty() && std::ranges::any_of(rule.mutes, has_value)) {
    return invalid_key("only", "this rule has no -by or -list, so it can only be muted as a whole");
  }
  return {};
}

result<> check_rule(const alert_rule& rule) {
  TRY(api::parse_saved_query(rule.question));
  TRY(check_window_fits_hours(rule));
  if (rule.calc.min_lines && !rule.of_calc())
    return invalid_key("min_lines", "this option requires calc, such as percent(status>=500)");
  if (rule.by.size() > field_name_bytes_max) return invalid_key("by", "the field name is too long");
  if (combined_fields(rule.by).size() > combined_fields_max) {
    return invalid_key(
        "by", "at most " + std::to_string(combined_fields_max) + " fields can be combined");
  }
  if (!rule.expect.empty() && (rule.by.empty() || !rule.of_silence())) {
    return invalid_key(
        "expect", "this option lists values that must appear, so it requires by and fewer_than");
  }
  if (rule.body_template.size() > template_bytes_max) {
    return invalid_key("template", "the template is larger than 16 KiB");
  }
  return {};
}

}  // namespace

std::string short_duration(duration d) {
  std::string text = format_duration(d);
  const auto drop = [&text](std::string_view end, std::string_view by) {
    if (text.size() > end.size() && text.ends_with(end)) {
      text.replace(text.size() - end.size(), end.size(), by);
    }
  };
  drop("m0s", "m");
  drop("h0m", "h");
  return text;
}

std::string alert_rule::condition(const std::string& amount) const {
  if (of_shapes()) return "patterns not seen in " + in_days_if_whole(new_within);
  const std::string within = " in " + short_duration(over);
  if (of_calc()) {
    const std::string limit = calc.below.empty() ? " above " + calc.above : " below " + calc.below;
    return printable(calc.function + (amount.empty() ? "" : " is " + amount + ",") + limit) +
           within;
  }
  if (fewer_than == 1) return "none" + within;
  if (fewer_than) return "fewer than " + std::to_string(*fewer_than) + within;
  const char* const each = list.empty() ? "" : " for an entry of its list";
  return "more than " + std::to_string(more_than.value_or(0)) + within + each;
}

std::string alert_rule::hours_text() const {
  return join_with(period_texts(*this), " and ") + " (" + (zone.empty() ? "UTC" : zone) + ")";
}

bool alert_rule::needs_shares_or_hours() const {
  return !periods.empty() || calc.min_lines || !calc.condition().empty();
}

bool alert_rule::is_muted(std::string_view key, std::int64_t at) const {
  return std::ranges::any_of(mutes, [&](const alert_mute& m) {
    if (unix_ms(m.until) <= at) return false;
    if (m.only.empty() || !key.starts_with('=')) return m.only.empty();
    const auto names_value = [&](std::string_view value) {
      return m.only == value || m.only == by + "=" + std::string(value);
    };
    if (list.empty()) return names_value(key.substr(1));
    const listed_value seen = decode_listed(key.substr(1));
    return m.only == seen.entry || names_value(seen.value) ||
           m.only == seen.entry + ", " + seen.value;
  });
}

result<alert_rule> parse_alert(std::string_view text) {
  const ordered_json from = parse_ordered_json(text);
  if (!from.is_object()) return fail(errc::invalid, "an alert must be a JSON object");
  alert_rule rule;
  rule_reader read(from);
  read.text("question", rule.question);
  rule.question = without_hours_marker(rule.question);
  read.text("list", rule.list);
  read.time("over", rule.over, over_min, over_max);
  read.number("more_than", rule.more_than, 0);
  read.number("fewer_than", rule.fewer_than, 1);
  read.time("new", rule.new_within, new_min, over_max, "7d");
  read.text("calc", rule.calc.function);
  read.text("above", rule.calc.above);
  read.text("below", rule.calc.below);
  read.number("min_lines", rule.calc.min_lines, 1);
  read.text("by", rule.by);
  read.time("for", rule.lasting, duration(), lasting_max);
  read.time("delay", rule.delay, duration(), delay_max);
  read.texts("expect", rule.expect, alert_expected_max);
  read.texts("notify", rule.notify, alert_targets_max);
  read.settings("settings", rule.settings);
  read.text("template", rule.body_template);
  read.yes_or_no("paused", rule.paused);
  read.yes_or_no("changes", rule.changes);
  read.time("repeat", rule.repeat, over_min, over_max, "4h");
  if (read.wrong()) return *read.wrong();
  TRY(read_controls(parse_json(text), rule));
  TRY(read_working_hours(from, rule));
  TRY(read_list_threshold(from, rule));
  TRY(rule.of_shapes() ? check_counts_nothing(from) : check_threshold(rule));
  TRY(check_rule(rule));
  return rule;
}

std::string to_json(const alert_rule& rule) {
  ordered_json j;
  j["question"] = stored_alert_question(rule);
  if (!rule.list.empty()) j["list"] = rule.list;
  if (rule.of_shapes()) {
    j["new"] = in_days_if_whole(rule.new_within);
  } else {
    j["over"] = short_duration(rule.over);
    j[rule.list.empty() ? "more_than" : "each_more_than"] =
        rule.more_than ? ordered_json(*rule.more_than) : ordered_json();
    j["fewer_than"] = rule.fewer_than ? ordered_json(*rule.fewer_than) : ordered_json();
    if (rule.of_calc()) j["calc"] = rule.calc.function;
    if (!rule.calc.above.empty()) j["above"] = rule.calc.above;
    if (!rule.calc.below.empty()) j["below"] = rule.calc.below;
    j["by"] = rule.by;
    j["for"] = short_duration(rule.lasting);
    j["delay"] = short_duration(rule.delay);
    j["expect"] = rule.expect;
  }
  if (rule.calc.min_lines) j["min_lines"] = *rule.calc.min_lines;
  if (!rule.periods.empty()) j["during"] = period_texts(rule);
  if (!rule.zone.empty()) j["zone"] = rule.zone;
  j["notify"] = rule.notify;
  j["settings"] = rule.settings;
  j["template"] = rule.body_template;
  if (rule.changes) j["changes"] = true;
  if (rule.repeat > duration::zero()) j["repeat"] = short_duration(rule.repeat);
  j["paused"] = rule.paused;
  if (rule.paused_until) j["paused_until"] = format_rfc3339(*rule.paused_until);
  for (const alert_mute& m : rule.mutes) j["mutes"].push_back(alert_mute_json.write(m));
  return json_text(j);
}

std::string normalized_alert(std::string_view text, const alert_rule& rule) {
  const ordered_json given = parse_ordered_json(text);
  ordered_json normalized = given;
  const bool marked = text_in(given, "question") != rule.question;
  if (marked != rule.needs_shares_or_hours()) normalized["question"] = stored_alert_question(rule);
  if (!rule.periods.empty()) normalized["during"] = period_texts(rule);
  return normalized == given ? std::string(text) : json_text(normalized);
}

bool needs_shares_or_hours(std::string_view text) {
  const json document = parse_json(text);
  const calc_limit limit{text_in(document, "calc"), "", ""};
  return !list_in(document, "during").empty() || count_in(document, "min_lines") > 0 ||
         !limit.condition().empty();
}

std::string list_of_job(std::string_view text) {
  if (!text.contains("\"list\"")) return "";  // Avoids parsing most documents.
  return text_in(parse_json(text), "list");
}

// A newline is a safe separator, because list entries cannot contain one.
std::string encode_listed(std::string_view entry, std::string_view value) {
  return value.empty() ? std::string(entry) : std::string(entry).append("\n").append(value);
}

listed_value decode_listed(std::string_view encoded) {
  const std::string_view entry = take_until(encoded, '\n');
  return {std::string(entry), std::string(encoded)};
}

namespace {

// Adds parameters that open the function's chart, if the web UI has a chart for that function.
void add_chart(parameters& link, const std::string& function) {
  const auto calc = calculation::parse(function);
  for (const char* stat : {"avg", "p50", "p95", "p99", "max", "sum"}) {
    if (!calc || !function.starts_with(std::string(stat) + "(")) continue;
    link.emplace_back("tab", "numbers");
    link.emplace_back("stat", stat);
    link.emplace_back("field", calc->fields().front().name);
  }
}

// Returns the condition with the opposite operator, such as status>=500 for status<500.
std::string opposite_condition(std::string condition) {
  static constexpr std::pair<std::string_view, std::string_view> opposites[] = {
      {"!<<", "<<"}, {"<<", "!<<"}, {"!=", "="}, {"!~", "~"}, {"<=", ">"},
      {">=", "<"},   {"<", ">="},   {">", "<="}, {"=", "!="}, {"~", "!~"}};
  const std::size_t name_end = condition.starts_with('"') ? condition.find('"', 1) : 0;
  const std::size_t at = condition.find_first_of("!=~<>", name_end);
  for (const auto& [op, opposite] : opposites) {
    if (at != std::string::npos && condition.compare(at, op.size(), op) == 0)
      return condition.replace(at, op.size(), opposite);
  }
  return "";
}

// Returns the condition that selects the failing lines of a rule with "calc", or "" if there is
// none. If a share is too low, the failing lines are those that it does not count.
std::string failing_condition(const calc_limit& calc) {
  if (calc.below.empty()) return calc.condition();
  return calc.is_share() ? opposite_condition(calc.condition()) : "";
}

// The web UI has only one search box, so search terms joined by OR become one regular expression.
parameters for_page(parameters asked) {
  std::erase_if(asked, [](const auto& p) { return p.first == "audit" || is_label_rules_mark(p); });
  for (auto& p : asked) {
    if (p.first == "pattern1") p.first = "where";
  }
  const auto is_word = [](const auto& p) { return p.first == "q"; };
  if (std::count_if(asked.begin(), asked.end(), is_word) < 2) return asked;
  const bool regex =
      std::any_of(asked.begin(), asked.end(), [](const auto& p) { return p.first == "regex"; });
  parameters out{{"q", ""}, {"regex", "true"}};
  for (auto& [name, value] : asked) {
    const bool pattern = name == "q" || name == "and" || name == "not";
    if (pattern && !regex) value = escape_regex(value);
    if (name == "q") {
      std::string& all = out.front().second;
      all += (all.empty() ? "" : "|") + value;
    } else if (name != "regex") {
      out.emplace_back(name, value);
    }
  }
  return out;
}

}  // namespace

std::vector<std::string> value_conditions(const std::string& by, const std::string& value) {
  std::vector<std::string> all;
  for (const combined_part& part : split_combined(by, value)) {
    const bool plain = std::ranges::all_of(
        part.field, [](char c) { return is_alphanumeric(c) || c == '_' || c == '.' || c == '-'; });
    const std::string name = plain ? part.field : "\"" + part.field + "\"";
    all.push_back(part.value ? name + "=" + *part.value : "!" + name);
  }
  return all;
}

std::string page_link(const std::string& page, const alert_rule& rule, const std::string& value,
                      std::int64_t from, std::int64_t to) {
  if (page.empty()) return "";
  auto asked = api::read_question(rule.question);
  if (!asked) return "";
  parameters p = for_page(std::move(*asked));
  if (!rule.by.empty() && !value.empty()) {
    for (const std::string& one : value_conditions(rule.by, value)) p.emplace_back("where", one);
  }
  if (rule.of_shapes()) p.emplace_back("tab", "patterns");
  if (rule.of_calc()) add_chart(p, rule.calc.function);
  if (const std::string failing = failing_condition(rule.calc); !failing.empty())
    p.emplace_back("where", failing);
  p.emplace_back("from", format_rfc3339(from_unix_ms(from)));
  p.emplace_back("to", format_rfc3339(from_unix_ms(to)));
  std::string link = page + (page.ends_with('/') ? "ui/?" : "/ui/?");
  if (std::none_of(p.begin(), p.end(), [](const auto& one) { return one.first == "q"; })) {
    p.insert(p.begin(), {"q", ""});
  }
  for (const auto& [name, text] : p) {
    if (!link.ends_with('?')) link += '&';
    link += name + "=" + percent_encode(text, ":");
  }
  return link;
}

// The web UI does not support lists, so the link searches for the entry as a phrase, ignoring case.
std::string page_link(const std::string& page, const alert_rule& rule, const listed_value& seen,
                      std::int64_t from, std::int64_t to) {
  std::string phrase = "\"";
  for (const char c : seen.entry) phrase.append(c == '"' || c == '\\' ? "\\" : "") += c;
  alert_rule one = rule;
  one.question += "&search=" + percent_encode(phrase + '"');
  return page_link(page, one, seen.value, from, to);
}

}  // namespace oklog::standing
