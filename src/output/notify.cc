#include "oklog/output/notify.h"

#include <algorithm>

#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/http/url.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/terminal.h"
#include "output/external_client.h"
#include "output/kinds.h"
#include "output/notify_text.h"

namespace oklog::output {
namespace {

// The response of a server that accepted the request, or the error. `place` is shown to users.
result<std::string> outcome_of(const std::string& place, result<external_response> answer) {
  if (!answer) return with_context(place, answer.error());
  if (answer->status < 200 || answer->status >= 300) return refusal_of(place, *answer);
  const std::string said = response_excerpt(answer->body);
  return std::to_string(answer->status) + (said.empty() ? "" : ": " + said);
}

// Webhooks get one request per notice. The default body has "text" for chats, and the separate
// parts for programs.

constexpr std::size_t discord_bytes_max = 2000;

std::string replaced(std::string text, std::string_view what, std::string_view by) {
  for (std::size_t at = 0; (at = text.find(what, at)) != text.npos; at += by.size()) {
    text.replace(at, what.size(), by);
  }
  return text;
}

// Escapes Slack's markup: <!channel> in a log line would notify everybody.
std::string for_slack(std::string text) {
  text = replaced(std::move(text), "&", "&amp;");
  text = replaced(std::move(text), "<", "&lt;");
  return replaced(std::move(text), ">", "&gt;");
}

// If it is too long, findings lose their details, and then go one by one.
std::string for_discord(notice n) {
  const auto fits = [&n] { return full_text(n).size() <= discord_bytes_max; };
  for (auto last = n.changes.rbegin(); last != n.changes.rend() && !fits(); ++last) {
    *last = last->substr(0, last->find('\n'));
  }
  while (!n.changes.empty() && !fits()) n.changes.pop_back();
  return fits() ? full_text(n) : headline(n).substr(0, discord_bytes_max);
}

ordered_json all_parts(const notice& n) {
  ordered_json j;
  j["text"] = full_text(n);
  j["name"] = n.rule;
  j["state"] = n.fires ? "firing" : "resolved";
  if (n.replaced) j["replaced"] = true;
  if (!n.problem.empty()) j["problem"] = n.problem;
  if (!n.field.empty()) {
    for (const auto& [field, value] : split_combined(n.field, n.value)) {
      if (value) j["by"][field] = *value;
    }
  }
  if (!n.entry.empty()) j["entry"] = n.entry;
  j["condition"] = n.condition;
  j["count"] = n.count;
  j["since"] = format_rfc3339(n.since);
  if (!n.fires) j["until"] = format_rfc3339(n.until);
  j["lines"] = n.lines;
  if (!n.changes.empty()) j["changes"] = n.changes;
  if (!n.missing.empty()) j["missing"] = n.missing;
  j["link"] = n.link;
  j["id"] = n.id;
  return j;
}

// Three chats reject or misread the default body.
std::string usual_body(const std::string& host, const notice& n) {
  ordered_json j = all_parts(n);
  if (host == "hooks.slack.com") {
    j["text"] = for_slack(full_text(n));
  } else if (host == "chat.googleapis.com") {
    j = {{"text", full_text(n)}};
  } else if (host == "discord.com" || host == "discordapp.com") {
    j = {{"content", for_discord(n)}, {"allowed_mentions", {{"parse", ordered_json::array()}}}};
  }
  return json_text(j);
}

class hook final : public notifier {
 public:
  hook(env::environment env, const std::string& address, const settings& how, std::string text)
      : url_(address.substr(0, address.find('#'))),
        host_(http::parse_url(url_).value().host),
        template_(std::move(text)),
        server_(env, how) {}

  std::size_t at_once() const override { return 1; }
  bool needs_repeats() const override { return false; }
  void close_connections() override { server_.close_idle(); }
  env::awaitable<result<std::string>> send(std::vector<notice> all) override;

 private:
  const std::string url_;
  const std::string host_;
  const std::string template_;
  external_client server_;
};

env::awaitable<result<std::string>> hook::send(std::vector<notice> all) {
  std::string said;
  for (const notice& n : all) {
    const bool plain = !template_.empty() && !is_json_template(template_);
    http::client_request what;
    what.method = http::method::post;
    what.url = url_;
    what.body = template_.empty() ? usual_body(host_, n) : fill_template(template_, n);
    what.headers = {{"Content-Type", plain ? std::string(http::plain_text) : "application/json"},
                    {"Idempotency-Key", n.id + (n.fires ? "-firing" : "-resolved")}};
    auto answer = co_await server_.send(std::move(what));
    auto outcome = outcome_of(shown(url_), std::move(answer));
    if (!outcome) co_return outcome.error();
    said = std::move(*outcome);
  }
  co_return said;
}

result<> check_hook(const std::string& address, const settings& how) {
  for (const auto& [name, value] : how) {
    if (name.starts_with("label.")) continue;  // meant for an Alertmanager of the same rule
    TRY(check_names({{name, value}}, external_client::names()));
  }
  TRY(external_client::check(how));
  const auto url = http::parse_url(address);
  if (!url) return with_context(shown(address), url.error());
  return {};
}

std::unique_ptr<notifier> open_hook(env::environment env, const std::string& address,
                                    const settings& how, const std::string& body_template) {
  return std::make_unique<hook>(env, address, how, body_template);
}

// Prometheus' Alertmanager, API version 2. It resolves an alert that it has not heard about for a
// while, so firing alerts must be sent again regularly (needs_repeats()).

constexpr std::string_view label_setting = "label.";
constexpr std::size_t alerts_per_request = 200;
// An alert that is not sent again expires after this, which is several times our interval.
constexpr duration alert_lifetime = std::chrono::minutes(5);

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

// Alertmanager routes by labels, so a value from a log line must not replace a configured label. It
// gets the prefix that Prometheus uses for such conflicts, which keeps the alerts distinct.
std::string unconfigured_label(std::string name, const settings& how) {
  while (how.contains(std::string(label_setting) + name)) name.insert(0, "exported_");
  return name;
}

ordered_json alert_json_of(const notice& n, const settings& how, wall_time now) {
  ordered_json labels;
  for (const auto& [name, value] : how) {
    if (name.starts_with(label_setting)) labels[name.substr(label_setting.size())] = value;
  }
  if (!n.field.empty() && n.problem.empty()) {
    for (const auto& [field, value] : split_combined(n.field, n.value)) {
      if (value) labels[unconfigured_label(label_name(field), how)] = *value;
    }
  }
  if (!n.entry.empty()) labels[unconfigured_label("list_entry", how)] = n.entry;
  if (!n.problem.empty()) labels["problem"] = n.problem;
  if (n.of_shapes) labels["message"] = n.id;  // or it would take them all for one alert
  labels["alertname"] = n.rule;
  std::string lines;
  for (const std::string& line : n.lines) lines += (lines.empty() ? "" : "\n") + printable(line);
  std::string changed;
  for (const std::string& finding : n.changes) changed += (changed.empty() ? "" : "\n") + finding;
  ordered_json j;
  j["labels"] = std::move(labels);
  notice firing = n;  // the summary stays the same once it is resolved
  firing.fires = true;
  j["annotations"] = {{"summary", headline(firing)}};
  if (n.replaced) j["annotations"]["replaced"] = "The rule was replaced.";
  if (!lines.empty()) j["annotations"]["lines"] = lines;
  if (!changed.empty()) j["annotations"]["changes"] = changed;
  if (!n.link.empty()) j["generatorURL"] = n.link;
  j["startsAt"] = format_rfc3339(n.since);
  j["endsAt"] = format_rfc3339(n.fires ? now + alert_lifetime : std::max(n.until, n.since));
  return j;
}

class alertmanager final : public notifier {
 public:
  alertmanager(env::environment env, std::string url, const settings& how, std::string shown)
      : env_(env), url_(std::move(url)), how_(how), shown_(std::move(shown)), server_(env, how) {}

  std::size_t at_once() const override { return alerts_per_request; }
  bool needs_repeats() const override { return true; }
  void close_connections() override { server_.close_idle(); }
  env::awaitable<result<std::string>> send(std::vector<notice> all) override;

 private:
  env::environment env_;
  const std::string url_;
  const settings how_;
  const std::string shown_;
  external_client server_;
};

env::awaitable<result<std::string>> alertmanager::send(std::vector<notice> all) {
  ordered_json alerts = ordered_json::array();
  for (const notice& n : all) alerts.push_back(alert_json_of(n, how_, env_.clock.now()));
  http::client_request what;
  what.method = http::method::post;
  what.url = url_;
  what.headers = {{"Content-Type", "application/json"}};
  what.body = json_text(alerts);
  auto answer = co_await server_.send(std::move(what));
  co_return outcome_of(shown_, std::move(answer));
}

// Settings named "label.NAME" add labels to each alert.
result<> check_alertmanager(const std::string& address, const settings& how) {
  TRY(manager_url(address));
  TRY(external_client::check(how));
  for (const auto& [name, value] : how) {
    if (!name.starts_with(label_setting)) {
      TRY(check_names({{name, value}}, external_client::names()));
      continue;
    }
    const std::string label = name.substr(label_setting.size());
    if (label.empty() || label != label_name(label)) {
      return fail(errc::invalid, excerpt(name) + ": a label's name has letters, digits and _");
    }
  }
  return {};
}

std::unique_ptr<notifier> open_alertmanager(env::environment env, const std::string& address,
                                            const settings& how) {
  return std::make_unique<alertmanager>(env, manager_url(address).value(), how, shown(address));
}

bool of_alertmanager(const std::string& address) {
  return address.starts_with("alertmanager://") || address.starts_with("alertmanager+https://");
}

// Host and port, which decide who would receive a secret.
std::string authority_of(const std::string& address) {
  const std::size_t slashes = address.find("://");
  if (slashes == address.npos) return address;
  const std::size_t begin = slashes + 3;
  return address.substr(begin, address.find_first_of("/?#", begin) - begin);
}

result<> check_secrets(const std::vector<std::string>& addresses, const settings& how) {
  const bool same = std::all_of(addresses.begin(), addresses.end(), [&](const std::string& one) {
    return authority_of(one) == authority_of(addresses.front());
  });
  if (same) return {};
  for (const char* name : {"password.file", "token.file", "header.file"}) {
    if (!how.contains(name)) continue;
    return fail(errc::invalid, std::string(name) +
                                   " would be sent to all of these addresses, which are on "
                                   "different servers: make a rule for each");
  }
  return {};
}

}  // namespace

result<> check_notifiers(const std::vector<std::string>& addresses, const settings& how,
                         const std::string& body_template) {
  for (const std::string& address : addresses) {
    const bool mail = address.find("://") == address.npos && address.find('@') != address.npos;
    if (mail || address.starts_with("mailto:")) {
      return fail(errc::invalid, excerpt(address) +
                                     ": oklog does not send mail. Use the webhook (https://...) of "
                                     "a service that does, or an Alertmanager");
    }
    if (authority_of(address).find('@') != std::string::npos) {
      return fail(errc::invalid,
                  "a name and password do not belong in an address, which others see: "
                  "-set user=NAME -set password.file=FILE");
    }
    if (of_alertmanager(address)) {
      TRY(check_alertmanager(address, how));
    } else if (address.starts_with("http://") || address.starts_with("https://")) {
      TRY(check_hook(address, how));
    } else {
      return fail(errc::invalid, excerpt(address) +
                                     " cannot receive alerts. Use http:// or https:// (a webhook), "
                                     "alertmanager://HOST:9093 or alertmanager+https://HOST");
    }
  }
  TRY(check_secrets(addresses, how));
  if (body_template.empty()) return {};
  return check_template(body_template);
}

result<std::unique_ptr<notifier>> open_notifier(env::environment env, const std::string& address,
                                                const settings& how,
                                                const std::string& body_template) {
  TRY(check_notifiers({address}, how, body_template));
  if (of_alertmanager(address)) return open_alertmanager(env, address, how);
  return open_hook(env, address, how, body_template);
}

}  // namespace oklog::output
