// `oklog alert` manages alert rules, which are stored in the cluster. Any node accepts changes, and
// each rule is evaluated by one node.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/credentials.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/list_flags.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/machine_zones.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/standing/mutes.h"
#include "cmd/oklog/standing/receivers.h"
#include "cmd/oklog/standing/rule_json.h"
#include "cmd/oklog/standing/standing_flags.h"
#include "cmd/oklog/verbs.h"
#include "features/standing/alert_api.h"
#include "features/standing/alert_rule.h"
#include "features/standing/own_lines.h"
#include "features/standing/replaced_alerts.h"
#include "features/standing/standing_api.h"
#include "oklog/api/document_api.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/base/ulid.h"
#include "oklog/env/env.h"
#include "oklog/env/real.h"
#include "oklog/erasure/erasure_question.h"
#include "oklog/http/client.h"
#include "oklog/output/notify.h"
#include "oklog/query/calculation.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/terminal.h"
#include "oklog/query/warnings.h"

namespace oklog::cmd {
namespace {

struct alert_options {
  std::string store = "localhost:7650";
  credentials who;
  standing_flags asked;
  std::string over = "5m";
  std::optional<std::uint64_t> more_than;
  std::optional<std::uint64_t> fewer_than;
  std::string new_within;
  standing::calc_limit calc;
  std::string by;
  std::string lasting = "0s";
  std::string delay = "15s";
  std::string repeat = "0s";
  std::string only;
  std::vector<std::string> periods;
  std::string zone;
  std::vector<std::string> expect;
  std::vector<std::string> notify;
  std::string body_template;  // The path of the template file.
  bool changes = false;
  bool replace = false;
  bool json = false;
  std::vector<std::string> words;  // The subcommand and the alert's name.
};

inline int say_alert(const std::string& why, int code) {
  return say("alert", why, code);
}

constexpr std::uint64_t template_file_max = std::uint64_t{16} * 1024;

// Reports an invalid rule. Most keys of a rule's document have a flag with the same name.
int say_wrong_rule(const flags& f, const error& e) {
  std::string flag = error_position_of(e).key;
  std::ranges::replace(flag, '_', '-');
  if (flag.empty() || !f.has(flag)) return say_alert(e.what, exit_usage);
  return f.wrong(flag, message_without_key(e));
}

std::string lines_word(std::uint64_t n) {
  return std::to_string(n) + (n == 1 ? " line" : " lines");
}

// Describes a list entry that exceeds the threshold since `from`, or returns "" if none does.
env::awaitable<std::string> listed_already(http::client by, std::string node,
                                           standing::alert_rule rule, std::int64_t from) {
  if (!rule.by.empty() && rule.more_than != 0) co_return "";  // The count is not per group.
  const std::string url = node + "/store/sightings?list=" + rule.list +
                          "&from=" + format(ulid::lowest(static_cast<std::uint64_t>(from))) + "&" +
                          rule.question;
  const auto said = co_await get_json(by.environment(), url);
  if (!said) co_return "";
  for (const auto& row : list_in(said->json, "rows")) {
    const std::uint64_t lines = count_in(row, "lines");
    if (lines > rule.more_than)
      co_return lines_word(lines) + " with " + excerpt(text_in(row, "entry"), 60);
  }
  co_return "";
}

// Describes the stored lines that already meet the alert's condition, or returns "" if none do.
env::awaitable<std::string> what_is_true(http::client by, std::string node,
                                         standing::alert_rule rule) {
  const std::int64_t delay =
      std::chrono::duration_cast<std::chrono::milliseconds>(rule.delay).count();
  const std::int64_t over =
      std::chrono::duration_cast<std::chrono::milliseconds>(rule.over).count();
  const std::int64_t to = unix_ms(by.environment().clock.now());
  // A window of silence ends before the grace period, but a newer line also ends the silence.
  const std::int64_t from = to - over + 1 - (rule.of_silence() ? delay : 0);
  if (!rule.list.empty()) co_return co_await listed_already(by, node, rule, from);
  const std::string target = rule.by.empty()
                                 ? "/store/histogram?buckets=1"
                                 : "/store/fields?limit=1000&name=" + http::percent_encode(rule.by);
  const std::string url =
      node + target + "&from=" + format(ulid::lowest(static_cast<std::uint64_t>(from))) +
      "&to=" + format(ulid::highest(static_cast<std::uint64_t>(to))) + "&" + rule.question;
  const auto said = co_await get_json(by.environment(), url);
  if (!said) co_return "";
  const auto holds = [&rule](std::uint64_t lines) {
    return rule.of_silence() ? lines < *rule.fewer_than : lines > *rule.more_than;
  };
  if (rule.by.empty()) {
    const std::uint64_t lines = count_in(said->json, "total");
    co_return holds(lines) ? lines_word(lines) : std::string();
  }
  for (const auto& one : list_in(said->json, "values")) {
    const std::uint64_t lines = count_in(one, "lines");
    if (!holds(lines) || !member_in(one, "value").is_string()) continue;
    co_return lines_word(lines) + " of " + rule.by + " " + excerpt(text_in(one, "value"), 60);
  }
  co_return "";
}

std::string whom_of(const standing::alert_rule& rule) {
  if (rule.notify.empty()) {
    return "without -notify, the alert appears only in `oklog alert list`, the web UI and /metrics";
  }
  std::string all;
  for (const std::string& address : rule.notify) {
    all += (all.empty() ? "" : ", ") + output::shown(address);
  }
  return "notifies " + all;
}

// Sets the rule's firing condition from the flags. On error, prints it and returns the exit code.
std::optional<int> read_condition(const flags& f, const alert_options& o,
                                  standing::alert_rule& rule) {
  const bool listed = o.asked.pattern.list_file.given();
  for (const char* name : {"fewer-than", "new", "expect", "calc"}) {
    if (listed && f.given(name)) return f.wrong(name, "cannot be combined with -list");
  }
  const bool calculates = f.given("calc") || f.given("above") || f.given("below");
  if (!calculates && !o.more_than && !o.fewer_than && o.new_within.empty() && !listed) {
    return f.wrong(
        "more-than",
        "the alert needs a condition. Use -more-than N for too many lines (0 fires on any line), "
        "-fewer-than N for too few (1 fires on silence), -new 7d for new patterns, or "
        "-calc 'percent(status>=500)' -above 5% for an error rate");
  }
  rule.more_than = listed ? o.more_than.value_or(0) : o.more_than;
  rule.fewer_than = o.fewer_than;
  rule.calc = o.calc;
  if (const std::string counted = o.calc.condition(); !counted.empty()) {
    say_warnings("alert", {{"where", counted}});
    if (o.calc.is_share() && std::ranges::count(o.asked.pattern.where, counted) > 0) {
      return f.wrong("where",
                     "selects only the lines that -calc counts, so the share would always be 100%. "
                     "Remove this condition");
    }
  }
  rule.by = o.by;
  rule.expect = o.expect;
  for (const auto& [name, text, into] :
       {std::tuple("over", &o.over, &rule.over), std::tuple("for", &o.lasting, &rule.lasting),
        std::tuple("delay", &o.delay, &rule.delay),
        std::tuple("repeat", &o.repeat, &rule.repeat)}) {
    const auto read = parse_long_duration(*text);
    if (!read) return f.wrong(name, read.error().what);
    *into = *read;
  }
  if (o.new_within.empty()) return std::nullopt;
  for (const char* name : {"over", "more-than", "fewer-than", "by", "for", "delay", "expect",
                           "calc", "above", "below", "repeat"}) {
    if (f.given(name)) return f.wrong(name, "has no effect with -new, which does not count lines");
  }
  const auto within = parse_long_duration(o.new_within);
  if (!within) return f.wrong("new", within.error().what);
  if (*within <= duration::zero()) return f.wrong("new", "expected a duration such as 7d");
  rule.new_within = *within;
  return std::nullopt;
}

// The parser would only ask for a whole number, and the user would then drop the percent sign.
std::optional<int> refuse_percentage_of_lines(const flags& f,
                                              const std::vector<std::string>& args) {
  for (std::size_t i = 1; i < args.size(); ++i) {
    if (!args[i].ends_with('%') || !args[i - 1].starts_with('-')) continue;
    const std::string name(trim_left(args[i - 1], "-"));
    if (name != "more-than" && name != "fewer-than") continue;
    return f.wrong(name, "counts lines. For a share of the lines, use -calc 'percent(CONDITION)' " +
                             std::string(name == "more-than" ? "-above " : "-below ") +
                             excerpt(args[i]));
  }
  return std::nullopt;
}

std::optional<int> read_alert_hours(const flags& f, const alert_options& o,
                                    standing::alert_rule& rule) {
  for (const std::string& text : o.periods) {
    const auto period = standing::parse_weekly_period(text);
    if (!period) return f.wrong("during", period.error().what);
    rule.periods.push_back(*period);
  }
  if (!o.periods.empty()) rule.zone = o.zone;
  if (o.periods.empty() && f.typed("zone")) return f.wrong("zone", "has no effect without -during");
  return std::nullopt;
}

// Describes the settings that restrict when the rule fires. Returns "" if it has none.
std::string restrictions_text(const standing::alert_rule& rule) {
  std::string text;
  if (rule.calc.min_lines) text += ", with at least " + lines_word(*rule.calc.min_lines);
  if (!rule.periods.empty()) text += ", during " + rule.hours_text();
  return text;
}

// Formats a time in the rule's time zone, or in UTC if this machine does not have that zone.
std::string time_in_rule_zone(env::environment env, const standing::alert_rule& rule,
                              wall_time time) {
  const auto zone = machine_zones(env)->named(rule.zone);
  if (!zone) return hour_text(time);
  const std::chrono::seconds offset((*zone)->offset_at(unix_ms(time) / 1000));
  const std::string text = hour_text(time + offset);
  return text.substr(0, text.rfind(' ') + 1) + rule.zone;
}

// Lists the reasons why the rule may not notify its receivers at the moment.
std::vector<std::string> alert_notes(env::environment env, const standing::alert_rule& rule,
                                     const api::standing_status& status) {
  std::vector<std::string> notes = mutes_and_pause(status);
  if (status.hours_begin) {
    notes.push_back("outside its hours until " + time_in_rule_zone(env, rule, *status.hours_begin));
  } else if (status.too_few_lines) {
    notes.emplace_back("too few lines to evaluate (-min-lines)");
  }
  return notes;
}

// Explains how the hours affect a new rule. Returns true if the rule is able to fire right now.
bool explain_alert_hours(env::environment env, const standing::alert_rule& rule) {
  if (rule.periods.empty()) return true;
  if (rule.zone.empty()) {
    (void)say_alert("the hours are in UTC. For local time, add a flag such as -zone Europe/Berlin",
                    exit_done);
  }
  const auto zone = machine_zones(env)->named(rule.zone.empty() ? "UTC" : rule.zone);
  if (!zone) return false;
  const wall_time now = env.clock.now();
  const auto period = standing::working_hours(rule.periods, **zone).stretch_at(unix_ms(now));
  if (period.open)
    return !rule.of_silence() || period.begin <= unix_ms(now - rule.over - rule.delay);
  (void)say_alert("the rule is outside its hours until " +
                      time_in_rule_zone(env, rule, from_unix_ms(period.end)),
                  exit_done);
  return false;
}

std::optional<int> check_alert_extract(const flags& f, const alert_options& o,
                                       const std::string& body_template) {
  std::vector<std::string> used = combined_fields(o.by);
  const extraction extracted = o.asked.pattern.extracted();
  const auto is_extracted = [&](const std::string& name) {
    return extracted.find(name) != nullptr;
  };
  if (const auto calc = calculation::parse(o.calc.function); calc && !o.calc.function.empty()) {
    for (const std::string& name : calc->field_names()) used.push_back(name);
  } else if (std::ranges::any_of(used, is_extracted)) {
    return f.wrong(
        "by",
        "can use a field from -extract only together with -calc, as in `-calc count -above 10`");
  }
  for (const std::string& name : output::template_fields(body_template)) used.push_back(name);
  return check_extract(f, o.asked.pattern, std::move(used));
}

// Builds the rule from the flags. On error, prints a message and returns the exit code.
std::variant<standing::alert_rule, int> rule_of(const flags& f, alert_options& o,
                                                env::filesystem& fs) {
  if (auto code = check(f, o.asked)) return *code;
  standing::alert_rule rule;
  if (auto code = read_condition(f, o, rule)) return *code;
  if (auto code = read_alert_hours(f, o, rule)) return *code;
  rule.question = api::format_saved_query(question_of(o.asked));
  if (auto code = read_list(f, o.asked.pattern, fs)) return *code;
  if (o.asked.pattern.list) rule.list = o.asked.pattern.list->name();
  rule.notify = o.notify;
  rule.changes = o.changes;
  if (o.changes && o.notify.empty()) return f.wrong("changes", "has no effect without -notify");
  if (rule.repeat < duration::zero()) return f.wrong("repeat", "expected a duration such as 4h");
  if (rule.repeat > duration::zero() && o.notify.empty()) {
    return f.wrong("repeat", "has no effect without -notify");
  }
  rule.settings = settings_of(o.asked);
  if (!o.body_template.empty()) {
    auto text = env::read_given_file(fs, o.body_template, template_file_max);
    if (!text) return f.wrong("template", text.error().what);
    rule.body_template = *text;
    std::erase(*text, ' ');
    if (o.changes && !text->contains("text}}")) {
      return f.wrong("changes", "has no effect unless the template contains {{text}}");
    }
  }
  if (auto code = check_alert_extract(f, o, rule.body_template)) return *code;
  // Validate the rule in the same way as the node will.
  auto read = standing::parse_alert(standing::to_json(rule));
  if (!read) return say_wrong_rule(f, read.error());
  // Skip this check for named receivers, because only the node has their addresses.
  if (std::ranges::any_of(rule.notify, document::valid_name)) rule.notify.clear();
  const auto told = output::check_notifiers(rule.notify, rule.settings, rule.body_template);
  if (!told)
    return f.wrong(has_cause(told.error(), causes::invalid_template) ? "template" : "notify",
                   told.error().what);
  return std::move(*read);
}

// Builds a receiver from the flags. On error, prints a message and returns the exit code.
std::optional<int> read_receiver(const flags& f, const alert_options& o, standing::receiver& to) {
  for (const char* name :
       {"q",    "and",  "not",       "regex",      "i",        "invert", "where", "search",
        "list", "over", "more-than", "fewer-than", "new",      "calc",   "above", "below",
        "by",   "for",  "delay",     "expect",     "template", "changes"}) {
    if (f.typed(name))
      return f.wrong(name,
                     "does not apply to a receiver, which accepts only -notify, -set and -topic");
  }
  if (auto code = check_settings(f, o.asked.set)) return code;
  to.notify = o.notify;
  to.settings = settings_of(o.asked);
  if (!o.asked.pattern.topics.empty()) to.topics = access::topic_limit(o.asked.pattern.topics);
  const auto read = standing::parse_receiver(standing::to_json(to));
  if (!read) return say_wrong_rule(f, read.error());
  return std::nullopt;
}

// Lists the topics that the node added to a team's query, or returns "" if the query is unchanged.
std::string topics_added(const std::string& sent, const std::string& saved) {
  const auto q = api::parse_saved_query(saved);
  if (!q || saved == sent || saved == api::with_label_rules(sent, current_label_rules)) return "";
  std::string text;
  for (const std::string& topic : q->topics)
    text.append(text.empty() ? "; topics: " : ", ") += topic;
  return text;
}

// Saves the rule, prints a summary, and warns if the condition is already true.
env::awaitable<int> add_alert(http::client by, std::string node, std::string name,
                              standing::alert_rule rule, list_ptr list, bool replace,
                              bool as_json) {
  const result<> sent = co_await hand_over_list(by, node, list, api::list_use::alert);
  if (!sent) co_return say_alert(sent.error().what, exit_error);
  const document::title title{"alert", name};
  document::version before;
  if (replace) {
    const auto old = co_await api::read_document(by, node, title);
    if (old) before = old->is.at;
    if (!old && old.error().code != errc::not_found) {
      co_return say_alert(with_advice_if_refused(old.error()).what, exit_error);
    }
  }
  const std::string checked = rule.question + (rule.list.empty() ? "" : "&list=" + rule.list);
  const std::string grouping_warning = co_await warning_about_grouping(by, node, checked, rule.by);
  if (!grouping_warning.empty()) (void)say_alert(grouping_warning, exit_done);
  const auto written = co_await write_rule(by, node, title, standing::to_json(rule), before);
  if (!written && written.error().code == errc::conflict && !replace) {
    co_return say_alert("an alert named " + name + " already exists. Add -replace to change it",
                        exit_failed);
  }
  if (!written) {
    const bool refused = written.error().code == errc::invalid;
    co_return say_alert(with_advice_if_refused(written.error()).what,
                        refused ? exit_usage : exit_error);
  }
  const std::string by_field = rule.by.empty() ? "" : " for each " + rule.by;
  const auto stored = standing::parse_alert(written->is.text);
  std::string saved = stored ? stored->question : rule.question;
  const std::string topics = topics_added(rule.question, saved);
  saved = api::with_label_rules(std::move(saved));
  rule.question = saved;
  (void)write_out(as_json ? rule_json(*written)
                          : name + ": " + rule.condition() + by_field + restrictions_text(rule) +
                                topics + "; " + whom_of(rule) + "\n");
  for (const query_warning& w : query_warnings(api::parameters_of_rule(written->is.text))) {
    if (w.code.starts_with("earlier_")) (void)say_alert("warning: " + w.text, exit_done);
  }
  const std::string warning = co_await warning_from_lines(by, node, saved, rule.calc.function);
  if (!warning.empty()) (void)say_alert(warning, exit_done);
  const bool muted = !list_in(parse_json(written->is.text), "mutes").empty();
  if (muted) (void)say_alert(still_muted(name), exit_done);
  const bool may_fire = explain_alert_hours(by.environment(), rule);
  if (rule.of_shapes()) {
    co_return say_alert(
        "the alert will first learn the patterns of the stored lines, and will become active once "
        "a day of logs is available",
        exit_done);
  }
  if (rule.of_calc() || muted || !may_fire) co_return exit_done;
  rule = standing::own_lines(name).excluded_from(rule);
  const std::string now = co_await what_is_true(by, node, rule);
  if (!now.empty()) {
    const std::string when = rule.lasting > duration::zero()
                                 ? "once it has been true for " + format_duration(rule.lasting)
                                 : "immediately";
    (void)say_alert("the condition is already true (" + now + "), so the alert will fire " + when,
                    exit_done);
  }
  co_return exit_done;
}

constexpr const char* what_to_do =
    "specify an action (add, list, show, test, mute, unmute, pause, resume or remove) and an alert "
    "name, for example:\n"
    "oklog alert add oom -q OutOfMemory -over 5m -more-than 3 -notify https://...\n"
    "To manage the receivers that teams' alerts may notify, use allow, disallow and receivers.";

int say_why(const error& e) {
  if (e.code == errc::not_found)
    return say_alert("there is no such alert. Run `oklog alert list` to see all alerts",
                     exit_failed);
  return say_alert(with_advice_if_refused(e).what,
                   e.code == errc::invalid ? exit_failed : exit_error);
}

std::string question_text(const standing::alert_rule& rule) {
  const auto asked = api::read_question(rule.question);
  if (!asked) return printable(rule.question);
  std::string text = rule.list.empty() ? "" : "list=" + rule.list.substr(0, 12);
  for (const auto& [name, value] : *asked) {
    if (name == "audit") continue;  // Rules exclude the audit topic by default.
    if (name == label_rules_parameter) continue;
    if (!text.empty()) text += ' ';
    text.append(name).append("=").append(value);
  }
  return text.empty() ? "everything" : printable(text);
}

std::string state_text(const api::standing_status& s) {
  std::size_t firing = 0;
  for (const api::alert_status& a : s.alerts) {
    if (a.state == "unjudged") return "cannot be judged";
    if (a.state == "firing") ++firing;
  }
  if (firing == 1) return "firing";
  if (firing > 1) return "firing: " + std::to_string(firing);
  if (s.state == "undelivered") return "quiet (a notification was given up)";
  return s.state == "running" ? "quiet" : s.state;
}

// Returns a note about failed notifications or another problem that state_text() does not mention.
std::string alert_problem_note(const api::standing_status& s) {
  if (s.state == "running" && !s.error.empty()) return "has a problem (see `oklog alert show`)";
  if (s.state == "retrying") return "cannot send notifications (see `oklog alert show`)";
  const bool mentioned = state_text(s).starts_with("quiet");
  return s.state == "undelivered" && !mentioned ? "a notification was given up" : "";
}

std::string alert_table(const std::vector<std::vector<std::string>>& rows) {
  return rule_table({"NAME", "STATE", "CONDITION", "QUERY", "NOTES"}, rows);
}

env::awaitable<int> list_alerts(http::client by, std::string node, bool as_json) {
  const auto rules = co_await api::list_documents(by, node, "alert");
  if (!rules) co_return say_why(rules.error());
  if (rules->empty() && !as_json) {
    co_return say_alert("there are no alerts yet. Run `oklog help alert` to see how to add one",
                        exit_failed);
  }
  const auto now = co_await api::ask_standing(by, node);
  std::vector<std::vector<std::string>> rows;
  for (const api::named_edition& d : *rules) {
    const auto rule = standing::parse_alert(d.is.text);
    const api::standing_status* s = now ? status_in(*now, "alert", d.name) : nullptr;
    rows.push_back(
        {d.name, s == nullptr ? "unknown" : state_text(*s),
         rule ? rule->condition() + restrictions_text(*rule) : printable(rule.error().what),
         rule ? question_text(*rule) : ""});
    if (s == nullptr) continue;
    std::string notes = alert_problem_note(*s);
    const auto reasons = rule ? alert_notes(by.environment(), *rule, *s) : mutes_and_pause(*s);
    for (const std::string& one : reasons) notes += (notes.empty() ? "" : "; ") + one;
    if (!notes.empty()) rows.back().push_back(notes);
  }
  (void)write_out(as_json ? rules_json(*rules, "alert", now ? &*now : nullptr) : alert_table(rows));
  if (!now)
    co_return say_alert("cannot get the status of the alerts: " + now.error().what, exit_partial);
  if (now->missing.empty()) co_return exit_done;
  co_return say_alert(listed("some nodes did not report their status", now->missing), exit_partial);
}

std::string shown_rule(const standing::alert_rule& rule) {
  std::vector<std::vector<std::string>> rows{
      {"question", question_text(rule)},
      {"condition", rule.condition() + (rule.by.empty() ? "" : ", for each " + rule.by)}};
  if (rule.lasting > duration::zero()) {
    rows.push_back({"for", standing::short_duration(rule.lasting)});
  }
  if (rule.calc.min_lines) rows.push_back({"min-lines", std::to_string(*rule.calc.min_lines)});
  if (!rule.periods.empty()) rows.push_back({"during", rule.hours_text()});
  if (!rule.of_shapes()) rows.push_back({"delay", standing::short_duration(rule.delay)});
  for (const std::string& value : rule.expect) rows.push_back({"expects", printable(value)});
  for (const std::string& to : rule.notify) rows.push_back({"notifies", output::shown(to)});
  if (rule.repeat > duration::zero()) {
    rows.push_back({"repeat", standing::short_duration(rule.repeat)});
  }
  if (rule.changes)
    rows.push_back({"changes", "notifications include the findings of `oklog changes`"});
  return columns(rows);
}

// Describes how many patterns a new-pattern alert has learned, and which it reported recently.
std::string shown_patterns(const api::standing_status& s, wall_time now) {
  std::string text = "knows      " + std::to_string(s.shapes_known.value_or(0)) + " patterns\n";
  if (s.state == "learning") {
    const std::string when = !s.begins         ? "a day after the first line"
                             : *s.begins > now ? format_rfc3339(*s.begins)
                                               : "once the stored lines have been read";
    text += "begins     " + when + "\n";
  }
  for (const api::alert_status& a : s.alerts) {
    const auto since = std::chrono::round<std::chrono::seconds>(now - a.since).count();
    text += "new        " + std::to_string(a.count) + " in the last " + age_text(since) + "\n";
    for (const std::string& shape : a.shapes) text.append(11, ' ').append(printable(shape)) += '\n';
  }
  return text;
}

std::string alert_details(const api::alert_status& alert) {
  if (alert.reason == standing::reason_hours_ended) return "the rule's working hours ended";
  if (alert.reason == standing::reason_group_vanished) return "not seen for a day";
  if (!alert.error.empty()) return printable(alert.error);
  const bool is_share = alert.amount.contains('%');
  return (is_share ? printable(alert.amount) : lines_word(alert.count)) +
         (alert.too_few_lines ? "; now too few lines to evaluate" : "");
}

std::string shown_alerts(const api::standing_status& s, wall_time now) {
  if (s.shapes_known) return shown_patterns(s, now);
  std::vector<std::vector<std::string>> rows;
  for (const api::alert_status& a : s.alerts) {
    const auto since = std::chrono::round<std::chrono::seconds>(now - a.since).count();
    rows.push_back({a.state, a.by.empty() ? "" : printable(a.by), "since " + age_text(since),
                    alert_details(a)});
  }
  return rule_table({"STATE", "GROUP", "DURATION", "DETAILS"}, rows);
}

// Returns a line with the command that finds the rule's matches in a period.
std::string search_command(const standing::alert_rule& rule, wall_time from, wall_time to) {
  const auto question = api::read_question(rule.question);
  parameters asked = question ? *question : parameters();
  std::erase_if(asked, [](const auto& parameter) { return parameter.first == "audit"; });
  return std::string(rule.of_shapes() ? "oklog patterns" : "oklog query") + " -from " +
         format_whole_seconds(from) + " -to " + format_whole_seconds(to) +
         (asked.empty() ? "" : " " + question_flags(asked)) +
         (rule.list.empty() ? "\n" : " -list FILE\n");
}

// Describes the matches that arrived too late to count, and how to catch such lines.
std::string shown_late_lines(const standing::alert_rule& rule, const api::standing_status& s) {
  const std::string head = "late       ";
  std::string text;
  if (s.late) {
    const auto age = std::chrono::ceil<std::chrono::seconds>(s.late->age).count();
    text = wrapped(
        "The rule ignored " + lines_word(s.late->lines) + " that arrived up to " + age_text(age) +
            " late, most recently at " + hour_text(s.late->arrived) +
            ". It counts lines that are at most " + standing::short_duration(rule.counted_age()) +
            " late. " +
            (rule.of_shapes() ? "To check the ignored lines, run this command:"
                              : "To count later lines, increase -over or -delay. To find the "
                                "ignored lines, run this command:"),
        head);
    text.append(head.size(), ' ');
    text += search_command(rule, s.late->from, s.late->to + std::chrono::seconds(1));
  }
  if (!s.late_unchecked) return text;
  return text + wrapped(
                    "In the last day, an overloaded or older node did not check some late lines. "
                    "The rule reads its time window again to find them, but cannot report those "
                    "that were too late to count.",
                    head);
}

// Describes the periods in which the rule was not running or could not read all lines.
std::string shown_interruptions(const standing::alert_rule& rule, const api::standing_status& s) {
  const auto period_text = [](const api::rule_period& period) {
    return "between " + format_whole_seconds(period.from) + " and " +
           format_whole_seconds(period.to);
  };
  std::string text;
  if (s.interrupted && (!s.missed || s.missed->to < s.interrupted->from)) {
    text =
        wrapped("The rule may have been interrupted " + period_text(*s.interrupted) +
                    ". It has caught up, but cannot tell whether very old lines arrived meanwhile.",
                "gap        ");
  }
  if (!s.missed) return text;
  const std::string head = "missed     ";
  text += wrapped("The rule may have missed an incident " + period_text(*s.missed) +
                      ". To find the lines of that period, run this command:",
                  head);
  return text.append(head.size(), ' ') + search_command(rule, s.missed->from, s.missed->to);
}

env::awaitable<int> show_alert(http::client by, std::string node, std::string name, bool as_json) {
  const document::title title{"alert", name};
  const auto is = co_await api::read_document(by, node, title);
  if (!is) co_return say_why(is.error());
  const auto rule = standing::parse_alert(is->is.text);
  if (!rule) co_return say_alert(rule.error().what, exit_error);
  std::string text = shown_rule(*rule);
  const auto now = co_await api::ask_standing(by, node);
  const api::standing_status* s = now ? status_in(*now, "alert", name) : nullptr;
  if (s != nullptr) {
    text += "state      " + state_text(*s) + "\n";
    for (const std::string& one : alert_notes(by.environment(), *rule, *s))
      text.append(11, ' ').append(one) += '\n';
    text += shown_alerts(*s, by.environment().clock.now());
    text += shown_late_lines(*rule, *s) + shown_interruptions(*rule, *s);
    if (!s->error.empty()) text += "trouble    " + printable(s->error) + "\n";
  }
  (void)write_out(as_json ? rule_json(*is, s) : text);
  co_return exit_done;
}

env::awaitable<int> test_alert(http::client by, std::string node, std::string name, bool as_json) {
  const document::title title{"alert", name};
  const auto is = co_await api::read_document(by, node, title);
  if (!is) co_return say_why(is.error());
  const result<> supported = co_await require_shares_and_hours(by, node, is->is.text);
  if (!supported) co_return say_alert(supported.error().what, exit_error);
  const auto told = co_await api::ask_alert_test(by, node, name, is->is.text);
  if (!told) co_return say_alert(told.error().what, exit_error);
  if (told->empty())
    co_return say_alert("there is nothing to test, because this alert has no -notify destination",
                        exit_failed);
  int code = exit_done;
  std::string text;
  ordered_json all = ordered_json::array();
  for (const api::alert_test& t : *told) {
    if (!t.error.empty()) code = exit_failed;
    text += printable(t.to) + (t.error.empty() ? " accepted the test: " : ": ") +
            printable(t.error.empty() ? t.said : t.error) + "\n";
    all.push_back({{"to", t.to}, {"said", t.said}, {"error", t.error}});
  }
  (void)write_out(as_json ? json_text(all) + "\n" : text);
  co_return code;
}

env::awaitable<int> control_alert(http::client by, std::string node, std::string name,
                                  alert_control change) {
  const result<> done = co_await apply_control(by, node, name, change);
  co_return done ? exit_done : say_why(done.error());
}

env::awaitable<int> remove_alert(http::client by, std::string node, std::string name) {
  const document::title title{"alert", name};
  const auto is = co_await api::read_document(by, node, title);
  if (!is) co_return say_why(is.error());
  const auto now = co_await api::ask_standing(by, node);
  const api::standing_status* s = now ? status_in(*now, "alert", name) : nullptr;
  const bool fires = s != nullptr && state_text(*s).starts_with("firing");
  const auto gone = co_await api::delete_document(by, node, title, is->is.at);
  if (!gone) co_return say_why(gone.error());
  if (!fires || s->shapes_known || s->to.empty()) co_return exit_done;
  co_return say_alert("the removed alert was firing, so its receivers get a resolution", exit_done);
}

env::awaitable<int> act(http::client by, std::string node, std::string what, std::string name,
                        bool as_json) {
  if (what == "list") co_return co_await list_alerts(by, node, as_json);
  if (what == "receivers") co_return co_await list_receivers(by, node, as_json);
  if (what == "disallow") co_return co_await disallow_receiver(by, node, name);
  if (what == "show") co_return co_await show_alert(by, node, name, as_json);
  if (what == "test") co_return co_await test_alert(by, node, name, as_json);
  co_return co_await remove_alert(by, node, name);
}

void declare(flags& f, alert_options& o) {
  f.add("store", o.store, "address of any node in the cluster");
  declare(f, o.who);
  declare(f, o.asked);
  f.add("over", o.over,
        "length of the time window in which lines are counted, such as 30s, 5m, 1h or 1d");
  f.add("more-than", o.more_than, "fire if the window contains more than this many matching lines");
  f.add("fewer-than", o.fewer_than,
        "fire if the window contains fewer than this many matching lines; use 1 to detect silence");
  f.add("new", o.new_within,
        "instead of counting lines, report line patterns that have not been seen for this long, "
        "such as 7d");
  f.add("calc", o.calc.function,
        "instead of counting lines, evaluate one `oklog query -calc` function, such as "
        "'p95(duration_ms)' or 'percent(status>=500)'");
  f.add("above", o.calc.above,
        "with -calc: fire if the result is above this value, such as 800, 250ms, 3MB or 5%");
  f.add("below", o.calc.below, "with -calc: fire if the result is below this value");
  f.add_joined("by", o.by,
               "group lines by these fields, such as host or host,path, and alert separately for "
               "each value (repeatable)");
  f.add("for", o.lasting,
        "with add: fire only after the condition has been true for this long; with mute or pause: "
        "how long to mute or pause the alert");
  f.add("only", o.only,
        "with mute or unmute: affect only this value of -by, such as web1 or host=web1, or this "
        "entry of -list");
  f.add("repeat", o.repeat,
        "repeat the notification at this interval while the alert is firing, such as 4h");
  f.add("delay", o.delay,
        "grace period for late lines (at most 1h): a line counts if it arrives within -over plus "
        "-delay of its timestamp. Rules with -fewer-than or -calc also wait this long before they "
        "evaluate a window");
  f.add("expect", o.expect,
        "with -fewer-than and -by: a value that is expected to appear, even if it has never been "
        "seen (repeatable)");
  f.add("notify", o.notify,
        "where to send notifications: https://... (a webhook, such as a chat service's),\n"
        "pagerduty:us, teams+https://..., alertmanager://HOST:9093, or the name of a receiver\n"
        "(repeatable)");
  f.add("template", o.body_template,
        "file with a template for the webhook's request body; {{name}} placeholders are filled in");
  f.add("changes", o.changes,
        "include the top findings of `oklog changes` for the alert's service and time range in "
        "notifications (in a template, they are part of {{text}})");
  f.add("replace", o.replace, "replace the alert or receiver with this name, if it exists");
  f.add_json(o.json);
  f.own_variables();  // OKLOG_ZONE is meant for agents, so it must not set -zone.
  f.add("min-lines", o.calc.min_lines,
        "with -calc: neither fire nor resolve while the window has fewer than this many lines (for "
        "each value of -by)");
  f.add("during", o.periods,
        "fire only during these working hours, such as 'Mon-Fri 08:00-20:00', Sat,Sun or "
        "22:00-06:00 (repeatable)");
  f.add("zone", o.zone,
        "time zone of -during, such as Europe/Berlin or +02:00; the default is UTC");
  f.add_positional(o.words);
}

// Returns the flag that the user probably meant by a word that follows the name.
std::string advice_for_argument(const std::string& action, const std::string& word) {
  if (action == "add") return "To search for text, use -search";
  if ((action == "mute" || action == "pause") && parse_long_duration(word)) {
    return "To set the duration, use -for " + word;
  }
  if (action == "mute" || action == "unmute") return "To choose one value of -by, use -only";
  return "The usage is `oklog alert " + action + " NAME`";
}

std::optional<int> check_words(const alert_options& o) {
  static constexpr std::string_view known[] = {"add",    "list",   "show",     "test",
                                               "mute",   "unmute", "pause",    "resume",
                                               "remove", "allow",  "disallow", "receivers"};
  if (o.words.empty()) return say_alert(what_to_do, exit_usage);
  const std::string& what = o.words.front();
  if (std::find(std::begin(known), std::end(known), what) == std::end(known)) {
    return say_alert("unknown action \"" + excerpt(what) + "\"; " + what_to_do, exit_usage);
  }
  if ((what == "list" || what == "receivers") && o.words.size() == 1) return std::nullopt;
  const std::string thing = what.ends_with("allow") ? "receiver" : "alert";
  if (o.words.size() != 2) {
    return say_alert(o.words.size() < 2
                         ? "specify the name of the " + thing + ": oklog alert " + what + " NAME"
                         : "unexpected argument \"" + excerpt(o.words[2]) + "\". " +
                               advice_for_argument(what, o.words[2]),
                     exit_usage);
  }
  if (document::valid_name(o.words[1])) return std::nullopt;
  return say_alert("invalid name. Use up to 64 letters, digits, \"_\", \".\" and \"-\"",
                   exit_usage);
}

}  // namespace

int run_alert(const std::vector<std::string>& args) {
  alert_options o;
  flags f(
      "alert",
      "Manages alert rules, which notify you when there are too many matching lines, too few, or "
      "new kinds of lines. Rules are stored in the cluster, and each rule is evaluated by one "
      "node. Exit codes: 0 done, 1 refused, 2 error, 3 some nodes did not respond.",
      "add|list|show|test|mute|unmute|pause|resume|remove|allow|disallow|receivers [NAME] [flags]");
  declare(f, o);
  if (auto code = refuse_percentage_of_lines(f, args)) return *code;
  if (auto code = f.parse(args)) return *code;
  if (o.words.size() == 3 && o.words[0] == "receivers" && o.words[1] == "remove") {
    o.words = {"disallow", o.words[2]};
  }
  if (auto code = check_words(o)) return *code;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  const std::string what = o.words.front();
  if (auto code = refuse_unless_adding(
          f, what, {"extract", "format", "repeat", "min-lines", "during", "zone"}))
    return *code;
  alert_control change{what, o.lasting, o.only};
  if (auto code = check_control(f, change)) return *code;
  std::optional<standing::alert_rule> rule;
  if (what == "add") {
    auto read = rule_of(f, o, world.env().fs);
    if (const int* code = std::get_if<int>(&read)) return *code;
    rule = std::move(std::get<standing::alert_rule>(read));
  }
  standing::receiver to;
  if (what == "allow") {
    if (auto code = read_receiver(f, o, to)) return *code;
  }
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  const http::client by(self.env());
  auto work = rule ? add_alert(by, *base, o.words[1], std::move(*rule), o.asked.pattern.list,
                               o.replace, o.json)
              : what == "allow"     ? allow_receiver(by, *base, o.words[1], to, o.replace, o.json)
              : change.is_control() ? control_alert(by, *base, o.words[1], change)
                                    : act(by, *base, what, o.words.back(), o.json);
  return world.run(std::move(work), [](int signal) { end_by(signal); });
}

}  // namespace oklog::cmd
