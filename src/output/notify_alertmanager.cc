// Sends alerts to Prometheus Alertmanager (API version 2). Alertmanager resolves any alert that it
// has not received for a while, so firing alerts must be resent regularly (see needs_repeats()).
#include <algorithm>
#include <map>
#include <set>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/http/url.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/terminal.h"
#include "output/notify_text.h"
#include "output/receiver_kinds.h"

namespace oklog::output {
namespace {

constexpr std::string_view label_setting = "label.";
constexpr std::size_t alerts_per_request = 200;
// An alert expires after this time unless it is resent. This is several times the resend interval.
constexpr duration alert_lifetime = std::chrono::minutes(5);

using alert_labels = std::map<std::string, std::string>;

// Makes a valid Prometheus label name: [a-zA-Z_][a-zA-Z0-9_]*.
std::string label_name(std::string_view field) {
  std::string name;
  for (const char c : field) {
    if (is_digit(c) && name.empty()) name += '_';
    name += is_alphanumeric(c) ? c : '_';
  }
  return name;
}

result<std::string> manager_url(const std::string& address) {
  const bool tls = address.starts_with("alertmanager+https:");
  const std::size_t begin = address.find("://") + 3;
  const std::size_t slash = std::min(address.find('/', begin), address.size());
  std::string place = address.substr(begin, slash - begin);
  const std::string path(trim_right(std::string_view(address).substr(slash), "/"));
  if (place.find(':', place.rfind(']') == place.npos ? 0 : place.rfind(']')) == place.npos) {
    place += ":9093";
  }
  const std::string url = (tls ? "https://" : "http://") + place + path + "/api/v2/alerts";
  const auto parsed = http::parse_url(url);
  if (!parsed || path.find_first_of("?#") != path.npos) {
    return fail(errc::invalid,
                excerpt(shown(address)) +
                    " is not an Alertmanager address, such as alertmanager://HOST:9093");
  }
  return url;
}

// Adds a label under the first free name, using the prefix that Prometheus uses for conflicts.
void add_free_label(alert_labels& labels, std::string name, const std::string& value) {
  while (!labels.emplace(name, value).second) name.insert(0, "exported_");
}

// Alertmanager routes by labels, so a value from a log line must not replace another label. If
// several fields map to the same label name, the last field gets it. Missing fields also reserve
// their names, so that a field has the same label in all alerts of the rule.
void add_field_labels(alert_labels& labels, std::vector<combined_part> parts) {
  std::ranges::reverse(parts);
  std::set<std::string> seen;
  std::vector<combined_part> displaced;
  for (const combined_part& part : parts) {
    if (!seen.insert(part.field).second) continue;
    if (!labels.emplace(label_name(part.field), part.value.value_or("")).second) {
      displaced.push_back(part);
    }
  }
  for (const combined_part& part : displaced) {
    add_free_label(labels, label_name(part.field), part.value.value_or(""));
  }
}

// Alertmanager ignores empty labels, so they are removed.
alert_labels without_empty_labels(alert_labels labels) {
  std::erase_if(labels, [](const auto& label) { return label.second.empty(); });
  return labels;
}

// Alertmanager identifies an alert by its labels, so every alert needs a distinct label set.
alert_labels labels_of_alert(const notice& n, const settings& how) {
  alert_labels of_rule;
  for (const auto& [name, value] : how) {
    if (name.starts_with(label_setting)) of_rule[name.substr(label_setting.size())] = value;
  }
  of_rule["alertname"] = notice_name(n);
  if (n.test) of_rule["oklog_test"] = "true";
  if (n.of_shapes) of_rule["message"] = n.id;
  const auto of_problem = [&of_rule](const std::string& problem) {
    alert_labels labels = of_rule;
    labels["problem"] = problem;
    return without_empty_labels(std::move(labels));
  };
  if (!n.problem.empty()) return of_problem(n.problem);

  alert_labels labels = of_rule;
  std::vector<combined_part> parts;
  if (!n.field.empty()) parts = split_combined(n.field, n.value);
  if (!n.entry.empty()) add_free_label(labels, "list_entry", n.entry);
  add_field_labels(labels, parts);
  // Add a hash of the group if the labels could be ambiguous. They cannot distinguish an empty
  // field from a missing one or carry invalid UTF-8, and a field named "problem" can make the alert
  // look like an alert about the rule itself.
  const std::string group = n.entry + '\n' + n.value;
  const bool has_empty = combined_fields(n.field).size() > 1 &&
                         std::ranges::any_of(parts, [](const auto& p) { return p.value == ""; });
  const alert_labels visible = without_empty_labels(labels);
  if (has_empty || !valid_utf8(group) || visible == of_problem("unjudged") ||
      visible == of_problem("excess")) {
    add_free_label(labels, "oklog_group", to_hex(xxh3_128(group)));
  }
  return without_empty_labels(std::move(labels));
}

ordered_json alert_json_of(const notice& n, const settings& how, wall_time now) {
  ordered_json j;
  j["labels"] = labels_of_alert(n, how);
  notice firing = n;  // The summary is the same for reminders and for the resolution.
  firing.fires = true;
  firing.reminder = false;
  j["annotations"]["summary"] = headline(firing);
  if (n.replaced) j["annotations"]["replaced"] = "The rule was replaced.";
  if (!n.reason.empty()) j["annotations"]["reason"] = n.reason;
  if (!n.lines.empty()) j["annotations"]["lines"] = printable_text(joined_lines(quoted_lines(n)));
  if (!n.changes.empty()) j["annotations"]["changes"] = joined_lines(n.changes);
  if (!n.link.empty()) j["generatorURL"] = n.link;
  j["startsAt"] = format_rfc3339(n.since);
  j["endsAt"] = format_rfc3339(n.fires ? now + alert_lifetime : std::max(n.until, n.since));
  return j;
}

class alertmanager final : public http_notifier {
 public:
  alertmanager(env::environment env, std::string url, std::string place, const settings& how)
      : http_notifier(env, std::move(url), std::move(place), for_json_api(how)), how_(how) {}

  std::size_t at_once() const override { return alerts_per_request; }
  bool needs_repeats() const override { return true; }
  env::awaitable<result<std::string>> send(std::vector<notice> all) override {
    const auto body = [this, now = environment().clock.now()](const std::vector<notice>& notices) {
      ordered_json alerts = ordered_json::array();
      for (const notice& n : notices) alerts.push_back(alert_json_of(n, how_, now));
      return json_text(alerts);
    };
    return post_notices(std::move(all), body, {});
  }

 private:
  const settings how_;
};

}  // namespace

bool is_alertmanager(const std::string& address) {
  return address.starts_with("alertmanager://") || address.starts_with("alertmanager+https://");
}

// Settings named "label.NAME" add labels to each alert.
result<> check_alertmanager(const std::string& address, const settings& how) {
  TRY(check_http_receiver(address, how));
  TRY(manager_url(address));
  for (const auto& [name, value] : how) {
    if (!name.starts_with(label_setting)) continue;
    const std::string label = name.substr(label_setting.size());
    if (label.empty() || label != label_name(label)) {
      return fail(errc::invalid,
                  excerpt(name) + ": a label name may contain only letters, digits and _");
    }
  }
  return {};
}

opened_notifier open_alertmanager(env::environment env, const std::string& address,
                                  const settings& how) {
  TRY_LET(const std::string url, manager_url(address));
  return std::unique_ptr<notifier>(std::make_unique<alertmanager>(env, url, shown(address), how));
}

}  // namespace oklog::output
