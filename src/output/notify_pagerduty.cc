// Sends alerts to PagerDuty (Events API version 2). The notice's ID is the deduplication key, so an
// alert's trigger, reminders and resolution all refer to one incident.
#include <map>

#include "oklog/base/text.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"
#include "output/kinds.h"
#include "output/notify_text.h"
#include "output/receiver_kinds.h"

namespace oklog::output {
namespace {

constexpr std::string_view pagerduty_prefix = "pagerduty:";
constexpr std::size_t pagerduty_body_bytes_max = 512'000;

// The error does not quote the address, because other tools put the secret key in the address.
result<http::url> pagerduty_url(const std::string& address) {
  std::string place = address.substr(pagerduty_prefix.size());
  if (place.empty() || place == "us") place = "https://events.pagerduty.com";
  if (place == "eu") place = "https://events.eu.pagerduty.com";
  auto url = http::parse_url(place);
  if (url && url->target == "/") url->target = "/v2/enqueue";
  if (url && url->target.ends_with("/v2/enqueue")) return url;
  return fail(errc::invalid,
              "a PagerDuty address must be pagerduty:us, pagerduty:eu or "
              "pagerduty:https://HOST/v2/enqueue. Put the integration key in a file and add -set "
              "pagerduty.key.file=FILE");
}

std::string pagerduty_severity(const settings& how) {
  const std::string given = setting(how, "pagerduty.severity");
  return given.empty() ? "critical" : given;
}

std::string lines_for_details(const std::vector<std::string>& lines) {
  return printable_text(joined_lines(lines));
}

class pagerduty final : public http_notifier {
 public:
  pagerduty(env::environment env, const http::url& url, std::string place, const settings& how)
      : http_notifier(env, url.origin() + url.target, std::move(place), for_json_api(how),
                      "Check the address and the key in pagerduty.key.file."),
        key_file_(setting(how, "pagerduty.key.file")),
        severity_(pagerduty_severity(how)) {}

  env::awaitable<result<std::string>> send(std::vector<notice> all) override;

 private:
  env::awaitable<result<std::string>> send_one(const notice& n);
  std::string trigger_event(const notice& n) const;
  std::string resolve_event(const std::string& id) const;
  ordered_json event(const char* action, const std::string& id) const;

  const std::string key_file_;
  const std::string severity_;
  std::string key_;
  // The open incident's ID for each alert of the rule.
  std::map<std::string, std::string> open_ids_;
};

ordered_json pagerduty::event(const char* action, const std::string& id) const {
  return {{"routing_key", key_}, {"event_action", action}, {"dedup_key", id}};
}

std::string pagerduty::resolve_event(const std::string& id) const {
  return json_text(event("resolve", id));
}

std::string pagerduty::trigger_event(const notice& n) const {
  ordered_json j = event("trigger", notice_id(n));
  j["payload"] = {{"summary", headline(n)},
                  {"source", "oklog"},
                  {"severity", n.test ? "info" : severity_},
                  {"timestamp", format_rfc3339(n.since)},
                  {"class", notice_name(n)}};
  ordered_json details = {{"condition", n.condition}, {"count", n.count}};
  if (!n.field.empty()) details["by"][n.field] = n.value;
  if (!n.entry.empty()) details["entry"] = n.entry;
  if (!n.lines.empty()) details["lines"] = lines_for_details(quoted_lines(n));
  if (!n.changes.empty()) details["changes"] = lines_for_details(n.changes);
  j["payload"]["custom_details"] = std::move(details);
  if (!n.link.empty()) j["links"][0] = {{"href", n.link}, {"text", "Show the lines"}};
  return json_text(j);
}

env::awaitable<result<std::string>> pagerduty::send_one(const notice& n) {
  const std::string alert = n.problem + '\n' + n.entry + '\n' + n.value;
  const std::string id = notice_id(n);
  // If an alert ends and fires again while PagerDuty is unreachable, resolve the old incident now.
  if (open_ids_.contains(alert) && open_ids_[alert] != id) {
    auto resolving = post(resolve_event(open_ids_[alert]));
    CO_TRY(co_await std::move(resolving));
  }
  if (n.fires) {
    // Each new-pattern alert is a separate incident, which only a person can resolve.
    if (!n.of_shapes) open_ids_[alert] = id;
    const auto fits = [this](const notice& cut) {
      return trigger_event(cut).size() <= pagerduty_body_bytes_max;
    };
    const body_writer body = [this](const auto& one) { return trigger_event(one[0]); };
    auto triggering =
        post_notices(std::vector<notice>(1, shortened_until(n, fits)), body, http::header_list());
    auto triggered = co_await std::move(triggering);
    if (!triggered || !n.test) co_return triggered;
  }
  auto resolving = post(resolve_event(id));
  auto resolved = co_await std::move(resolving);
  if (resolved) open_ids_.erase(alert);
  co_return resolved;
}

env::awaitable<result<std::string>> pagerduty::send(std::vector<notice> all) {
  const auto read = [this] { return read_setting_secret(environment().fs, key_file_); };
  auto key = co_await env::offload(environment().loop, read);
  if (!key) co_return with_context("pagerduty.key.file", key.error());
  key_ = std::move(*key);
  std::string response;
  for (const notice& n : all) {
    const auto outcome = co_await send_one(n);
    // Hide the key, because anyone who can see the rule can also see the response.
    response = replace_each(outcome ? *outcome : outcome.error().what, key_, "(hidden)");
    if (!outcome) co_return fail(outcome.error().code, response);
  }
  co_return response;
}

}  // namespace

bool is_pagerduty(const std::string& address) {
  return address.starts_with(pagerduty_prefix);
}

result<> check_pagerduty(const std::string& address, const settings& how) {
  TRY_LET(const http::url url, pagerduty_url(address));
  TRY(external_client::check(how));
  if (setting(how, "pagerduty.key.file").empty()) {
    return fail(errc::invalid,
                "PagerDuty requires an integration key. Put it in a file on every node, and add "
                "-set pagerduty.key.file=FILE");
  }
  TRY(check_names(how, {"pagerduty.key.file", "pagerduty.severity"}, external_client::names()));
  const std::string severity = pagerduty_severity(how);
  if (severity != "critical" && severity != "error" && severity != "warning" &&
      severity != "info") {
    return fail(errc::invalid, "pagerduty.severity must be critical, error, warning or info, not " +
                                   excerpt(severity));
  }
  const bool local = url.host == "localhost" || url.host == "127.0.0.1" || url.host == "::1";
  if (url.tls || (local && !how.contains("proxy")) || setting(how, "plain") == "yes") return {};
  return fail(errc::invalid, "the integration key would be sent to " + url.origin() +
                                 " unencrypted. Use https, or allow it with -set plain=yes");
}

opened_notifier open_pagerduty(env::environment env, const std::string& address,
                               const settings& how) {
  TRY_LET(const http::url url, pagerduty_url(address));
  return std::unique_ptr<notifier>(std::make_unique<pagerduty>(env, url, shown(address), how));
}

}  // namespace oklog::output
