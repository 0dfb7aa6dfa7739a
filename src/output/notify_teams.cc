// Sends alerts to Microsoft Teams, through a workflow that posts the Adaptive Cards it receives.
#include "oklog/base/text.h"
#include "oklog/http/url.h"
#include "output/notify_text.h"
#include "output/receiver_kinds.h"

namespace oklog::output {
namespace {

constexpr std::string_view teams_prefix = "teams+";

// Unlike a TextBlock, a TextRun interprets no Markdown, so a log line cannot add a link. It still
// collapses indentation and expands {{DATE(...)}}, which a zero-width space prevents.
ordered_json card_paragraph(std::string_view line, ordered_json style) {
  const std::string_view rest = trim_left(line, space_or_tab);
  std::string text;
  for (const char c : line.substr(0, line.size() - rest.size())) {
    text += c == '\t' ? "\u00a0\u00a0\u00a0\u00a0" : "\u00a0";
  }
  text += replace_each(without_mentions(rest), "{{", "{\u200b{\u200b");
  style["type"] = "TextRun";
  style["text"] = text.empty() ? "\u00a0" : text;
  ordered_json block;
  block["type"] = "RichTextBlock";
  block["inlines"].push_back(std::move(style));
  return block;
}

// Each line gets its own paragraph, because some clients ignore line breaks within a paragraph.
void add_card_lines(ordered_json& body, const std::vector<std::string>& records) {
  for (const std::string& record : records) {
    const std::string text = printable_text(record);
    const char* spacing = "Small";
    for (const std::string_view line : split(text, '\n')) {
      body.push_back(card_paragraph(line, {{"fontType", "Monospace"}, {"size", "Small"}}));
      body.back()["spacing"] = std::exchange(spacing, "None");
    }
  }
}

class teams_workflow final : public http_notifier {
 public:
  teams_workflow(env::environment env, const std::string& address, const settings& how)
      : http_notifier(env, address.substr(teams_prefix.size()), shown(address), for_json_api(how),
                      "Copy the workflow's whole URL, and check that anyone may trigger it.") {}

  env::awaitable<result<std::string>> send(std::vector<notice> all) override;

 private:
  static std::string body_of(const notice& whole) {
    return json_text(teams_message(shortened_until(whole, [](const notice& n) {
      return json_text(teams_message(n)).size() <= teams_body_bytes_max;
    })));
  }
};

env::awaitable<result<std::string>> teams_workflow::send(std::vector<notice> all) {
  const body_writer body = [](const std::vector<notice>& one) { return body_of(one[0]); };
  std::string response;
  for (const notice& n : all) {
    auto posting = post_notices(std::vector<notice>(1, n), body, http::header_list());
    CO_TRY_LET(response, co_await std::move(posting));
  }
  co_return response;
}

}  // namespace

ordered_json teams_message(const notice& n) {
  const char* const colour = n.test ? "Default" : n.fires ? "Attention" : "Good";
  ordered_json body = ordered_json::array();
  body.push_back(card_paragraph(headline(n), {{"weight", "Bolder"}, {"color", colour}}));
  if (n.fires) add_card_lines(body, quoted_lines(n));
  if (!n.changes.empty()) body.push_back(card_paragraph("What changed:", {{"weight", "Bolder"}}));
  add_card_lines(body, n.changes);
  ordered_json card;
  card["$schema"] = "http://adaptivecards.io/schemas/adaptive-card.json";
  card["type"] = "AdaptiveCard";
  card["version"] = "1.4";
  card["msteams"]["width"] = "Full";
  card["body"] = std::move(body);
  if (!n.link.empty()) {
    card["actions"][0] = {{"type", "Action.OpenUrl"}, {"title", "Show the lines"}, {"url", n.link}};
  }
  ordered_json message;
  message["type"] = "message";
  message["attachments"][0]["contentType"] = "application/vnd.microsoft.card.adaptive";
  message["attachments"][0]["content"] = std::move(card);
  return message;
}

bool is_teams(const std::string& address) {
  return address.starts_with("teams+https://") || address.starts_with("teams+http://");
}

result<> check_teams(const std::string& address, const settings& how) {
  return check_hook(address.substr(teams_prefix.size()), how);
}

opened_notifier open_teams(env::environment env, const std::string& address, const settings& how) {
  const std::string url = address.substr(0, address.find('#'));
  return std::unique_ptr<notifier>(std::make_unique<teams_workflow>(env, url, how));
}

}  // namespace oklog::output
