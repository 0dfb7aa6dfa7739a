#include "features/changes/node/changes_feature.h"

#include "api/guest_query.h"
#include "features/changes/node/change_search.h"
#include "features/changes/parameters.h"
#include "features/changes/wording/report_json.h"
#include "node/lists/list_shelf.h"
#include "node/query/query_services.h"
#include "oklog/api/route_list.h"
#include "oklog/base/json.h"

namespace oklog::node {
namespace {

env::awaitable<result<changes::request>> read_changes_request(const http::request& r,
                                                              const node_core& core) {
  const api::question_setting with{core.common_time.clock, core.lists,
                                   core.queries.local.formats()};
  parameters start;
  if (!r.param("from")) {
    CO_TRY_LET(std::string from,
               changes::default_start(r.param("to").value_or("now"), with.clock.now()));
    start.emplace_back("from", std::move(from));
  }
  CO_TRY_LET(query lines, co_await api::read_listed_query(r, with, std::move(start)));
  co_return changes::make_request(std::move(lines), r.param("against").value_or("before"));
}

void set_changes_headers(const query& q, http::responder& out) {
  out.set("Content-Type", "application/json");
  out.set("Cache-Control", "no-store");
  for (const auto& [name, value] : echo_headers(q)) out.set(name, value);
  set_statistics_header(q, out);
}

env::awaitable<result<>> end_changes_with(std::string line, http::responder& out) {
  line += '\n';
  if (!out.begun()) co_return co_await out.send(200, line);
  CO_TRY(co_await out.write(line));
  co_return co_await out.end();
}

env::awaitable<result<>> refuse_changes(admission& slots, error why, http::responder& out) {
  if (out.begun()) {
    if (why.code == errc::busy) slots.note_refusal();
    std::string line = json_text(ordered_json{{"error", why.what}});
    co_return co_await end_changes_with(std::move(line), out);
  }
  if (why.code != errc::busy) co_return why;
  co_await slots.refuse(out, why.what);
  co_return result<>{};
}

env::awaitable<result<>> handle_changes(const node_core& core, const http::request& r,
                                        http::responder& out) {
  CO_TRY_LET(const changes::request asked, co_await read_changes_request(r, core));
  const auto pass = co_await core.queries.slots.admit_query(out);
  if (!pass) co_return result<>{};
  if (r.method == http::method::head || r.param("progress") == "1") {
    set_changes_headers(asked.lines, out);
    out.say_while_silent("\n");
    CO_TRY(co_await out.begin(200));
  }
  const auto found = co_await find_changes(core.common_time, core.queries, asked, pass->bytes());
  if (!found) co_return co_await refuse_changes(core.queries.slots, found.error(), out);
  parameters typed;
  for (const http::parameter& p : r.query) typed.emplace_back(p.name, p.value);
  const auto word = [&] { return changes::report_json(*found, asked, typed); };
  std::string body = co_await env::offload(core.env.loop, word);
  if (!out.begun()) {
    set_changes_headers(asked.lines, out);
    out.set("X-Oklog-Coverage", name(found->covered.state));
  }
  co_return co_await end_changes_with(std::move(body), out);
}

}  // namespace

void changes_feature::add_routes(http::router& routes) {
  api::add_route(routes, http::method::get, "/store/changes", handle_changes, std::cref(core_));
}

}  // namespace oklog::node
