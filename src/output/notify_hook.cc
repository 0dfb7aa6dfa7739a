// Sends one webhook request per notice. The default body has a "text" field for chat services, and
// separate fields for programs.
#include <algorithm>
#include <array>
#include <limits>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/http/url.h"
#include "oklog/query/line_groups.h"
#include "output/notify_template.h"
#include "output/notify_text.h"
#include "output/receiver_kinds.h"

namespace oklog::output {
namespace {

enum class chat { none, other, slack, google, discord, workflow };

// Limits that a service specifies in characters are applied to bytes, which errs on the safe side.
struct chat_service {
  std::string_view domain;
  chat style = chat::none;
  std::size_t bytes_max = std::numeric_limits<std::size_t>::max();
  bool limits_body = false;  // If false, the limit applies to each string in the body.
};

constexpr std::array chat_services{
    chat_service{"hooks.slack.com", chat::slack, 4000},  // Slack splits longer messages.
    chat_service{"chat.googleapis.com", chat::google, 32'000, true},
    chat_service{"discord.com", chat::discord, 2000},
    chat_service{"discordapp.com", chat::discord, 2000},
    chat_service{"api.telegram.org", chat::other, 4096},
    chat_service{"ntfy.sh", chat::none, 4096, true},
    chat_service{"logic.azure.com", chat::workflow, teams_body_bytes_max, true},
    chat_service{"api.powerplatform.com", chat::workflow, teams_body_bytes_max, true},
};
constexpr chat_service mattermost_service{"", chat::other, 16'383};
constexpr chat_service rocket_chat_service{"", chat::other, 5000};

chat_service chat_service_at(const http::url& where) {
  const std::string host = "." + fold_ascii(where.host);
  for (const chat_service& service : chat_services) {
    if (host.ends_with("." + std::string(service.domain))) return service;
  }
  // Self-hosted chats can be recognised only by their paths: /hooks/ID and /hooks/ID/TOKEN.
  std::string_view target = where.target;
  const auto path = split(trim(take_until(target, '?'), "/"), '/');
  const auto rest = path.end() - std::ranges::find(path, "hooks");
  return rest == 2 ? mattermost_service : rest == 3 ? rocket_chat_service : chat_service();
}

std::size_t longest_json_string(const json& value) {
  std::size_t longest = 0;
  const json leaves = value.flatten();
  for (const json& leaf : leaves) {
    if (leaf.is_string()) longest = std::max(longest, leaf.get_ref<const std::string&>().size());
  }
  return longest;
}

// Escapes Slack's markup, because <!channel> in a log line would notify everybody.
std::string for_slack(std::string text) {
  text = replace_each(std::move(text), "&", "&amp;");
  text = replace_each(std::move(text), "<", "&lt;");
  return replace_each(std::move(text), ">", "&gt;");
}

ordered_json all_parts(const notice& n) {
  ordered_json j;
  j["text"] = without_mentions(full_text(n));
  j["name"] = notice_name(n);
  j["state"] = n.fires ? "firing" : "resolved";
  if (n.test) j["test"] = true;
  if (n.reminder) j["reminder"] = true;
  if (n.replaced) j["replaced"] = true;
  if (!n.reason.empty()) j["reason"] = n.reason;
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
  j["id"] = notice_id(n);
  return j;
}

std::string usual_body(const chat_service& to, const notice& whole) {
  const auto text = [&to](const notice& n) {
    return without_mentions(to.style == chat::slack ? for_slack(full_text(n)) : full_text(n));
  };
  const auto body = [&to, &text](const notice& n) {
    if (to.style == chat::google) return json_text(ordered_json{{"text", text(n)}});
    ordered_json j = all_parts(n);
    // Workflows unrelated to Teams have similar URLs, so send the usual fields as well as the card.
    if (to.style == chat::workflow) j.update(teams_message(n));
    return json_text(j);
  };
  const notice fitting = shortened_until(whole, [&](const notice& n) {
    return (to.limits_body ? body(n) : text(n)).size() <= to.bytes_max;
  });
  if (to.limits_body) return body(fitting);
  ordered_json j;
  if (to.style == chat::discord) {
    j["content"] = text(fitting);
    j["allowed_mentions"]["parse"] = ordered_json::array();
  } else {
    j = all_parts(whole);
    j["text"] = text(fitting);
  }
  return json_text(j);
}

class hook final : public http_notifier {
 public:
  hook(env::environment env, const std::string& url, const settings& how, std::string text)
      : http_notifier(env, url, shown(url), how),
        service_(chat_service_at(http::parse_url(url).value())),
        template_(std::move(text)),
        format_(template_format(template_, how)) {}

  env::awaitable<result<std::string>> send(std::vector<notice> all) override;

 private:
  std::string body_of(const notice& whole) const;
  http::header_list headers_of(const notice& n) const;

  const chat_service service_;
  const std::string template_;
  const body_format format_;
};

std::string hook::body_of(const notice& whole) const {
  if (template_.empty()) return usual_body(service_, whole);
  const bool to_chat = service_.style != chat::none;
  const auto fits = [this, to_chat](const notice& n) {
    const std::string body = fill_template(template_, format_, n, to_chat);
    if (body.size() <= service_.bytes_max) return true;
    if (service_.limits_body || format_ != body_format::json) return false;
    return longest_json_string(parse_json(body)) <= service_.bytes_max;
  };
  return fill_template(template_, format_, shortened_until(whole, fits), to_chat);
}

http::header_list hook::headers_of(const notice& n) const {
  const bool plain = !template_.empty() && format_ != body_format::json;
  std::string step = n.fires ? "-firing" : "-resolved";
  // A receiver must not discard a reminder as a duplicate of an earlier notification.
  if (n.reminder) step = "-reminder-" + std::to_string(unix_ms(environment().clock.now()));
  return {{"Content-Type", plain ? std::string(http::plain_text) : "application/json"},
          {"Idempotency-Key", notice_id(n) + step}};
}

env::awaitable<result<std::string>> hook::send(std::vector<notice> all) {
  const body_writer body = [this](const std::vector<notice>& one) { return body_of(one[0]); };
  std::string response;
  for (const notice& n : all) {
    auto posting = post_notices(std::vector<notice>(1, n), body, headers_of(n));
    CO_TRY_LET(response, co_await std::move(posting));
  }
  co_return response;
}

}  // namespace

bool is_hook(const std::string& address) {
  return address.starts_with("http://") || address.starts_with("https://");
}

result<> check_hook(const std::string& address, const settings& how) {
  TRY(check_http_receiver(address, how));
  const auto url = http::parse_url(address);
  if (!url) return with_context(shown(address), url.error());
  return {};
}

opened_notifier open_hook(env::environment env, const std::string& address, const settings& how,
                          const std::string& body_template) {
  const std::string url = address.substr(0, address.find('#'));
  return std::unique_ptr<notifier>(std::make_unique<hook>(env, url, how, body_template));
}

}  // namespace oklog::output
