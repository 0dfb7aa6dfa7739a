#include "features/mcp/tools/run_tool.h"

#include "features/mcp/server.h"
#include "oklog/api/why_api.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/query/no_match.h"
#include "oklog/query/query.h"
#include "oklog/query/terminal.h"
#include "oklog/query/warnings.h"

namespace oklog::mcp {
namespace {

constexpr std::size_t response_bytes_max = std::size_t{8} * 1024 * 1024;
constexpr std::size_t refusal_shown_max = 1000;

result<> check_status(const http::held_response& response) {
  const unsigned status = response.head.status;
  if (status == 200) return {};
  if (status == 404) {
    return fail(errc::unavailable,
                "this node has no store, or its version is too old for this tool. The user must "
                "upgrade it or connect to another node. Use cluster_status to list the nodes");
  }
  const bool proxy_page = response.body.starts_with('<');
  const std::string said = proxy_page ? "" : excerpt(trim(response.body), refusal_shown_max);
  if (status == 400 && !said.empty()) return fail(errc::invalid, said);
  return fail(errc::unavailable, "the node responded with status " + std::to_string(status) +
                                     (said.empty() ? "" : ": " + said));
}

// Fails if an older node ignored search= or extract=, and so returned the wrong lines (rule K32).
result<> check_understood(const http::target& asked, const http::response_head& head) {
  for (const http::parameter& p : asked.query) {
    if ((p.name == "search" && !head.header(search_header)) ||
        (p.name == "extract" && !head.header("X-Oklog-Extract"))) {
      return fail(errc::unavailable, "this node's version is too old for '" + p.name +
                                         "'. The user must upgrade it or connect to another node");
    }
  }
  return {};
}

result<tool_response> word_answer(const tool& t, const tool_call& call,
                                  const http::held_response& response) {
  tool_response answer;
  TRY(t.tell(call, response, answer));
  if (answer.is_partial() && t.name != "cluster_status") {
    answer.suggest("Find out why the result is incomplete", "cluster_status",
                   ordered_json::object());
  }
  return answer;
}

// The reasons quote untrusted names and values from logs, so they are added as data rows.
env::awaitable<void> add_why_no_match(env::environment env, const tool_call& call, node_link& node,
                                      tool_response& out) {
  std::vector<http::parameter> asked = call.lines.without_search().as_parameters();
  for (const char* name : {"search", "extract"}) {
    if (call.given.has(name)) asked.push_back({name, call.given.text(name)});
  }
  auto asking = node.get("/store/why?" + http::format_query(asked), response_bytes_max);
  const auto response =
      co_await env::with_timeout(env.loop, api::why_patience, "a hint", std::move(asking));
  if (!response) co_return;
  const no_match_answer why = read_no_match(response->body);
  if (why.reasons.empty() || why.reasons.front().code == forbidden_topics_code) co_return;
  out.add_row("Why: " + why.sentence());
  if (!why.search.empty()) {
    out.add_row((why.matches ? "This search has matches: " : "Did you mean: ") + why.search);
  }
  out.note(
      "The search may contain a mistake. Correct it before you conclude that there are no such "
      "lines.");
}

error with_advice(error e) {
  if (e.code == errc::timeout)
    e.what += ". Try a shorter range, or add a condition such as a topic";
  return e;
}

}  // namespace

env::awaitable<result<std::string>> run_tool(env::environment env, const tool& t, const json& given,
                                             node_link& node) {
  tool_call call;
  call.now = env.clock.now();
  CO_TRY_LET(call.given, arguments::read(t.parameters, given));
  CO_TRY_LET(call.lines, selection::read(call.given, call.now));
  CO_TRY_LET(const http::target asked, t.ask(call));
  auto asking = node.get(asked.path + "?" + http::format_query(asked.query), response_bytes_max);
  const auto response =
      co_await env::with_timeout(env.loop, call_time_max, "the search", std::move(asking));
  if (!response) co_return with_advice(response.error());
  CO_TRY(check_status(*response));
  CO_TRY(check_understood(asked, response->head));
  const auto word = [&] { return word_answer(t, call, *response); };
  CO_TRY_LET(tool_response answer, co_await env::offload(env.loop, word));
  if (const auto warning = response->head.header(http::warning_header)) {
    answer.note("Warning: " + printable(*warning) + ".");
  }
  // With new_since, skip the hint, because only the node knows which range was searched.
  if (answer.is_no_match() && call.given.has("search") && !call.given.has("new_since")) {
    co_await add_why_no_match(env, call, node, answer);
  }
  const parameters search{{"search", call.given.text("search")}};
  for (const query_warning& w : query_warnings(search)) answer.note("Warning: " + w.text);
  co_return answer.text(env.random.next());
}

}  // namespace oklog::mcp
