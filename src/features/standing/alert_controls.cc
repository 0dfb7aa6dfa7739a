#include "features/standing/alert_controls.h"

#include <algorithm>

#include "features/standing/rule_reader.h"
#include "oklog/base/error_cause.h"

namespace oklog::standing {
namespace {

// Parses a timestamp, or a duration relative to `now`. `name` is the key to mention in errors.
result<wall_time> read_end(const char* name, const std::string& text, wall_time now) {
  if (const auto time = parse_rfc3339(text)) return *time;
  const auto length = parse_duration(text);
  if (!length || *length <= duration::zero() || *length > mute_or_pause_max) {
    return invalid_key(name, "expected an RFC 3339 time, or a duration of up to 90d such as 2h");
  }
  return wall_time(std::chrono::ceil<std::chrono::seconds>(now + *length));
}

result<> complete_mutes(ordered_json& rule, const json& before, const std::string& author,
                        wall_time now) {
  if (!member_in(rule, "mutes").is_array()) return {};
  const bool regrouped = text_in(rule, "by") != text_in(before, "by") ||
                         text_in(rule, "list").empty() != text_in(before, "list").empty();
  std::vector<alert_mute> known;
  json_field_reader(before).optional("mutes", known, alert_mute_json);
  ordered_json kept = ordered_json::array();
  for (const ordered_json& given : list_in(rule, "mutes")) {
    TRY_LET(const wall_time until, read_end("mutes", text_in(given, "until"), now));
    if (given.contains("only") && text_in(given, "only").empty()) {
      return invalid_key("mutes", "'only' must be a non-empty string");
    }
    alert_mute mute{text_in(given, "only"), until, author};
    const auto old = std::ranges::find_if(
        known, [&](const alert_mute& m) { return m.only == mute.only && m.until == until; });
    if (old != known.end()) mute = *old;
    const bool lost_its_field = old != known.end() && regrouped && !mute.only.empty();
    if (until > now && !lost_its_field) kept.push_back(alert_mute_json.write(mute));
  }
  rule["mutes"] = kept.empty() ? ordered_json() : kept;
  return {};
}

}  // namespace

result<std::string> complete_controls(std::string_view text, std::string_view before,
                                      const std::string& author, wall_time now) {
  const ordered_json given = parse_ordered_json(text);
  if (!given.is_object()) return std::string(text);
  const ordered_json old = parse_ordered_json(before);
  ordered_json rule = given;
  for (const char* name : {"repeat", "mutes"}) {
    if (!rule.contains(name) && old.contains(name)) rule[name] = old[name];
  }
  TRY(complete_mutes(rule, parse_json(before), author, now));
  if (!flag_in(rule, "paused")) rule.erase("paused_until");
  if (const std::string end = text_in(rule, "paused_until"); !end.empty()) {
    TRY_LET(const wall_time until, read_end("paused_until", end, now));
    rule["paused_until"] = format_rfc3339(until);
  }
  for (const char* name : {"repeat", "mutes", "paused_until"}) {
    if (member_in(rule, name).is_null()) rule.erase(name);
  }
  return rule == given ? std::string(text) : json_text(rule);
}

bool needs_controls(std::string_view text) {
  const json rule = parse_json(text);
  const bool reminds = !text_in(rule, "repeat").empty() && !flag_in(rule, "paused");
  return reminds || !list_in(rule, "mutes").empty() || !text_in(rule, "paused_until").empty();
}

std::optional<wall_time> pause_end(std::string_view text) {
  if (!text.contains("\"paused_until\"")) return std::nullopt;  // Avoids parsing the JSON.
  const auto until = parse_rfc3339(text_in(parse_json(text), "paused_until"));
  return until ? std::optional(*until) : std::nullopt;
}

std::optional<std::string> resumed_if_due(std::string_view text, wall_time now) {
  const std::optional<wall_time> until = pause_end(text);
  if (!until || *until > now) return std::nullopt;
  ordered_json rule = parse_ordered_json(text);
  rule["paused"] = false;
  rule.erase("paused_until");
  return json_text(rule);
}

void describe_controls(const document::document_set& all, wall_time now,
                       api::standing_status& status) {
  const document::title of{status.kind, status.name};
  const document::edition* const is = all.find(of);
  if (of.kind != "alert" || is == nullptr) return;
  const json rule = parse_json(is->text);
  json_field_reader(rule).optional("mutes", status.mutes, alert_mute_json);
  std::erase_if(status.mutes, [now](const alert_mute& m) { return m.until <= now; });
  if (!flag_in(rule, "paused")) return;
  status.paused_until = pause_end(is->text);
  for (const document::edition& e : all.history(of)) {
    const bool same_pause = document::is_paused(e.text) && pause_end(e.text) == status.paused_until;
    if (!same_pause || e.born != is->born) break;
    status.paused_by = e.author;
  }
}

}  // namespace oklog::standing
