#include "cmd/oklog/standing/mutes.h"

#include <algorithm>
#include <cctype>

#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/standing/rule_json.h"
#include "cmd/oklog/standing/standing_flags.h"
#include "features/standing/alert_controls.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Durations are converted to times on the node, so the client's clock does not matter.
result<> edit_controls(ordered_json& rule, const alert_control& change) {
  if (change.action == "pause" || change.action == "resume") {
    if (change.action == "pause" || flag_in(rule, "paused"))
      rule["paused"] = change.action == "pause";
    rule.erase("paused_until");
    if (!change.length.empty()) rule["paused_until"] = change.length;
    return {};
  }
  const bool ends_all = change.action == "unmute" && change.only.empty();
  ordered_json mutes = ordered_json::array();
  for (const ordered_json& one : list_in(rule, "mutes")) {
    if (!ends_all && text_in(one, "only") != change.only) mutes.push_back(one);
  }
  if (change.action == "mute") {
    ordered_json mute;
    if (!change.only.empty()) mute["only"] = change.only;
    mute["until"] = change.length;
    mutes.push_back(std::move(mute));
  } else if (mutes == list_in(rule, "mutes")) {
    if (ends_all) return {};
    return fail(errc::invalid, "there is no separate mute for " + excerpt(change.only) +
                                   ". To remove all mutes from this rule, omit -only");
  }
  rule["mutes"] = std::move(mutes);
  return {};
}

// Returns true if the text resembles a condition of -where, such as `app=shop` or `app!=shop`.
bool resembles_condition(std::string_view text) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == text.npos) return false;
  const auto is_in_name = [](unsigned char c) {
    return std::isalnum(c) != 0 || c >= 0x80 ||
           std::string_view("_.-@,: !<>").find(static_cast<char>(c)) != std::string_view::npos;
  };
  return std::ranges::all_of(text.substr(0, equals), is_in_name);
}

// Returns the value that -only selects, which may be written as FIELD=VALUE. Text that is exactly
// the value of a current alert is not interpreted. `status` may be null.
result<std::string> selected_value(const standing::alert_rule& rule,
                                   const api::standing_status* status, const std::string& only) {
  const auto is_exact = [&](const api::alert_status& a) {
    return a.by == only || (!rule.list.empty() && a.by.starts_with(only + ", "));
  };
  if (status != nullptr && std::ranges::any_of(status->alerts, is_exact)) return only;
  std::vector<std::string> prefixes;
  if (!rule.by.empty()) prefixes.push_back(rule.by + "=");
  if (!rule.list.empty()) prefixes.emplace_back("entry=");
  for (const std::string& prefix : prefixes) {
    if (!only.starts_with(prefix)) continue;
    const std::string value = only.substr(prefix.size());
    if (!value.empty() && value.find_first_of("=~\"' ") != 0) return value;
    return fail(errc::invalid, "-only expects one exact value after " + excerpt(prefix) +
                                   ", without quotes or operators");
  }
  if (!resembles_condition(only)) return only;
  return fail(errc::invalid, "-only " + excerpt(only) +
                                 " looks like a condition, but this rule has one alert for each " +
                                 (rule.by.empty() ? "list entry" : "value of " + excerpt(rule.by)) +
                                 ". Use -only " + excerpt(prefixes.front()) +
                                 "VALUE, which also works if the value contains \"=\"");
}

// Warns if -only matches none of the current alerts, because the value may be a typo.
void warn_of_unknown_value(const api::standing_status& s, const standing::alert_rule& rule,
                           const std::string& only) {
  const auto has_value = [&](const api::alert_status& a) {
    return a.by == only || (!rule.list.empty() && a.by.contains(only));
  };
  if (std::ranges::any_of(s.alerts, has_value)) return;
  (void)say("alert",
            "no alert for " + excerpt(only) + " is currently firing. Run `oklog alert show " +
                s.name + "` to see which values are firing",
            exit_done);
}

}  // namespace

std::optional<int> check_control(const flags& f, alert_control& change) {
  const bool mutes = change.action == "mute" || change.action == "unmute";
  const bool lasts = change.action == "mute" || change.action == "pause";
  for (const std::string& name : f.typed_names()) {
    const bool connects = name == "store" || name.starts_with("token.") || name == "tls.ca";
    const bool unused = name == "for"    ? !lasts && change.action != "add"
                        : name == "only" ? !mutes
                                         : mutes && !connects;
    if (unused) return f.wrong(name, "has no effect on `oklog alert " + change.action + "`");
  }
  if (!f.typed("only")) change.only.clear();
  if (f.typed("only") && change.only.empty())
    return f.wrong("only", "expected a value of the alert's -by field");
  if (change.action == "mute") say_warnings("alert", {{"only", change.only}});
  if (change.action != "mute" && !(lasts && f.typed("for"))) {
    change.length.clear();
    return std::nullopt;
  }
  const auto length = parse_long_duration(change.length);
  if (!length || *length <= duration::zero() || *length > standing::mute_or_pause_max) {
    return f.wrong(
        "for", "specify how long the " + change.action + " should last, such as 2h (at most 90d)");
  }
  change.length = standing::short_duration(*length);
  return std::nullopt;
}

env::awaitable<result<>> apply_control(http::client by, std::string node, std::string name,
                                       alert_control change) {
  const document::title title{"alert", name};
  CO_TRY_LET(api::named_edition saved, co_await api::read_document(by, node, title));
  CO_TRY_LET(const standing::alert_rule rule, standing::parse_alert(saved.is.text));
  const ordered_json before = parse_ordered_json(saved.is.text);
  ordered_json after = before;
  const bool ends_mute =
      change.action == "unmute" &&
      std::ranges::count(rule.mutes, change.only, &standing::alert_mute::only) > 0;
  if (!change.only.empty() && !ends_mute && !(rule.by + rule.list).empty()) {
    const auto all = co_await api::ask_standing(by, node);
    const api::standing_status* const s = all ? status_in(*all, "alert", name) : nullptr;
    CO_TRY_LET(change.only, selected_value(rule, s, change.only));
    if (s != nullptr && change.action == "mute") warn_of_unknown_value(*s, rule, change.only);
  }
  CO_TRY(edit_controls(after, change));
  if (after != before) {
    CO_TRY_LET(saved, co_await write_rule(by, node, title, json_text(after), saved.is.at));
  }
  CO_TRY_LET(const standing::alert_rule now, standing::parse_alert(saved.is.text));
  if (change.action == "pause" && now.paused_until) {
    (void)write_out(name + ": paused until " + hour_text(now.paused_until) + "\n");
  } else if (change.action == "mute" && !now.mutes.empty()) {
    api::standing_status s;
    s.mutes.push_back(now.mutes.back());
    (void)write_out(name + ": " + mutes_and_pause(s).front() + "\n");
  } else if (change.action != "pause" && !now.mutes.empty()) {
    const wall_time at = by.environment().clock.now();
    const auto is_current = [at](const standing::alert_mute& m) { return m.until > at; };
    if (std::ranges::any_of(now.mutes, is_current))
      (void)say("alert", still_muted(name), exit_done);
  }
  co_return result<>{};
}

std::vector<std::string> mutes_and_pause(const api::standing_status& s) {
  std::vector<std::string> all;
  if (!s.paused_by.empty()) {
    all.push_back("paused by " + printable(s.paused_by) +
                  (s.paused_until ? " until " + hour_text(s.paused_until) : ""));
  }
  for (const standing::alert_mute& m : s.mutes) {
    all.push_back(printable(m.only) + (m.only.empty() ? "" : " ") + "muted by " + printable(m.who) +
                  " until " + hour_text(m.until));
  }
  return all;
}

std::string still_muted(const std::string& name) {
  return "the rule is still muted. To unmute it, run `oklog alert unmute " + name + "`";
}

}  // namespace oklog::cmd
