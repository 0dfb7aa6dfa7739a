#include "oklog/api/call.h"

#include <algorithm>

#include "oklog/env/caller.h"
#include "oklog/http/refusals.h"
#include "oklog/http/url.h"
#include "oklog/query/older_sentences.h"
#include "oklog/query/terminal.h"

namespace oklog::api {
namespace {

constexpr std::size_t refusal_read_max = 16 << 10;
constexpr std::size_t refusal_shown_max = 1000;

// Returns true if the error is an HTML page. Nodes never send HTML errors, so a proxy sent it.
bool is_page_of_proxy(const http::response_head& head, std::string_view body) {
  const std::string_view type = head.header("Content-Type").value_or("");
  return type.starts_with("text/html") ||
         (body.starts_with('<') && !type.starts_with("text/plain"));
}

// Returns the target of a redirect without its query string, which may contain secrets. The result
// is empty for other responses. Nodes never redirect API requests, so a proxy sent the redirect.
std::string redirect_target(const http::response_head& head) {
  if (head.status < 300 || head.status >= 400) return {};
  const std::string_view to = head.header("Location").value_or("");
  return excerpt(to.substr(0, to.find('?')), refusal_shown_max);
}

std::string describe_proxy_response(const http::response_head& head) {
  std::string text =
      "a proxy in front of the store responded with status " + std::to_string(head.status);
  if (const std::string target = redirect_target(head); !target.empty()) {
    text += " and redirected the request to " + target +
            ". oklog does not follow redirects, so set -store to a URL that needs none";
  } else if (head.status == 401) {
    text +=
        ", so the proxy requires its own login. oklog can send only a bearer token, not a user "
        "name and password";
  } else if (head.status >= 500) {
    text += ", so it could not reach the store or timed out waiting for it";
  }
  return text;
}

error_cause cause_in(const http::response_head& head, std::string_view line) {
  const auto code = head.header(http::refusal_header);
  error_cause cause = code ? error_cause{std::string(*code)} : older_cause(head.status, line);
  cause.is_remote = true;
  if (auto values = http::parse_query(head.header(http::refusal_values_header).value_or(""))) {
    for (http::parameter& p : *values) cause.values.emplace(std::move(p.name), std::move(p.value));
  }
  return cause;
}

std::string with_status(const refusal& why) {
  const std::string status = "it responded with status " + std::to_string(why.status);
  return why.sentence.empty() ? status : status + ": " + why.sentence;
}

}  // namespace

http::client_options peer_timeouts(duration head, duration gap) {
  http::client_options o;
  o.connect_wait = std::chrono::seconds(2);
  o.head_wait = head;
  o.body_gap = gap;
  return o;
}

http::client_request get_request(std::string url) {
  http::client_request what;
  what.url = std::move(url);
  return what;
}

http::client_request post_request(std::string url, std::string body) {
  http::client_request what = get_request(std::move(url));
  what.method = http::method::post;
  what.body = std::move(body);
  return what;
}

http::client_request question(std::string url, std::string body) {
  http::client_request what = post_request(std::move(url), std::move(body));
  what.only_asks = true;
  return what;
}

env::awaitable<refusal> read_refusal(env::environment env, const http::response_head& head,
                                     std::string_view body) {
  const std::string_view line = body.substr(0, body.find('\n'));
  refusal why{head.status, refusal::origin::node, excerpt(line, refusal_shown_max),
              cause_in(head, line)};
  if (is_page_of_proxy(head, body) || !redirect_target(head).empty()) {
    why.from = refusal::origin::proxy;
    why.sentence = describe_proxy_response(head);
  } else if (why.cause.code == http::unknown_route_code) {
    why.from = refusal::origin::unknown_route;
  } else if ((why.status == 401 || why.status == 403) && env.self != nullptr) {
    std::string advice = co_await env.self->refused(why.status);
    if (advice.empty()) co_return why;
    if (!why.sentence.empty()) advice += " (the node responded: " + why.sentence + ")";
    why.from = refusal::origin::access;
    why.sentence = std::move(advice);
  }
  co_return why;
}

env::awaitable<refusal> read_refusal(env::environment env, http::client_response& answer) {
  std::string body;
  while (body.size() < refusal_read_max) {
    const auto piece = co_await answer.next();
    if (!piece || !*piece) break;
    body += **piece;
  }
  const http::response_head head{answer.status(), answer.headers()};
  co_return co_await read_refusal(env, head, body);
}

error error_of(const refusal& why, const call_terms& terms) {
  if (why.from == refusal::origin::proxy) return fail(errc::unavailable, why.sentence);
  const auto rule = std::ranges::find(terms.rules, why.status, &refusal_rule::status);
  const bool has_rule = rule != terms.rules.end();
  if (why.from == refusal::origin::unknown_route || (why.status == 404 && !has_rule)) {
    return fail(terms.unknown_route,
                "the node has no store, or runs an older version that does not support " +
                    std::string(terms.feature));
  }
  if (has_rule && !rule->sentence.empty()) return fail(rule->code, std::string(rule->sentence));
  const errc code = has_rule ? rule->code : why.status < 500 ? terms.other_4xx : errc::unavailable;
  const bool explained = code != errc::unavailable || why.from == refusal::origin::access;
  error e = fail(code, explained && !why.sentence.empty() ? why.sentence : with_status(why));
  return why.cause.code.empty() ? e : with_cause(std::move(e), why.cause);
}

env::awaitable<result<http::client_response>> open_call(http::client by, http::client_request what,
                                                        call_terms terms) {
  const std::string url = terms.unanswered != nullptr ? what.url : std::string();
  auto sent = co_await by.send(std::move(what));
  if (!sent && terms.unanswered != nullptr) co_return terms.unanswered(sent.error(), url);
  CO_TRY_LET(http::client_response answer, std::move(sent));
  if (answer.status() != 200 && answer.status() != terms.also) {
    const refusal why = co_await read_refusal(by.environment(), answer);
    co_return error_of(why, terms);
  }
  if (terms.node && answer.header(terms.named_in) != format(*terms.node)) {
    co_return fail(errc::conflict, "a different node is running at that address");
  }
  co_return std::move(answer);
}

env::awaitable<result<std::string>> call(http::client by, http::client_request what,
                                         call_terms terms) {
  CO_TRY_LET(http::client_response answer, co_await open_call(by, std::move(what), terms));
  co_return co_await answer.read_all(terms.bytes_max);
}

env::awaitable<result<std::string>> call_node(http::client by, http::client_request what, ulid of,
                                              std::uint64_t bytes_max) {
  return call(std::move(by), std::move(what), {.bytes_max = bytes_max, .node = of});
}

env::awaitable<result<std::optional<std::string>>> call_unless_unchanged(http::client by,
                                                                         http::client_request what,
                                                                         call_terms terms) {
  terms.also = 304;
  CO_TRY_LET(http::client_response answer, co_await open_call(by, std::move(what), terms));
  CO_TRY_LET(std::string body, co_await answer.read_all(terms.bytes_max));
  if (answer.status() == 304) co_return std::nullopt;
  co_return std::optional(std::move(body));
}

}  // namespace oklog::api
