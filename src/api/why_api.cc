#include "oklog/api/why_api.h"

#include <algorithm>

#include "api/forbidden_topics.h"
#include "oklog/api/route_list.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/http/local_request.h"
#include "oklog/http/url.h"
#include "oklog/query/no_match.h"
#include "oklog/query/search.h"

namespace oklog::api {
namespace {

constexpr duration probe_time_max = std::chrono::seconds(1);

std::string target_of_probe(const line_probe& probe) {
  // Probes skip the bucket, because reading it is slow and costs money.
  std::vector<http::parameter> all{{"bucket", "no"}};
  for (const auto& [name, value] : probe.asked) all.push_back({name, value});
  if (probe.wants_label_names()) return "/store/labels?" + http::format_query(all);
  all.push_back({"limit", std::to_string(probe.lines_max)});
  return "/store/query?order=desc&format=json&summary=1&" + http::format_query(all);
}

labels_ptr probed_labels(const json& object) {
  if (!object.is_object()) return nullptr;
  std::vector<label> all;
  for (const auto& one : object.items()) all.push_back({one.key(), text_in(object, one.key())});
  return std::make_shared<const label_set>(std::move(all));
}

probe_result read_probed_lines(std::string_view body) {
  probe_result found;
  while (!body.empty()) {
    const std::string_view text = take_until(body, '\n');
    const json row = parse_json(text);
    if (row.contains("line")) {
      found.lines.push_back(
          {text_in(row, "topic"), probed_labels(member_in(row, "labels")), text_in(row, "line")});
    } else if (const auto summary = parse_summary(text)) {
      const coverage& covered = summary->covered;
      found.searched_all = !covered.may_lack_lines() && !covered.on_disks_since;
    }
  }
  return found;
}

probe_result read_probed(const line_probe& probe, const result<http::held_response>& response) {
  if (!response || response->head.status != 200) return {};
  if (!probe.wants_label_names()) return read_probed_lines(response->body);
  probe_result found;
  found.label_names = {"topic"};
  const json costs = parse_json(response->body);
  for (const json& one : list_in(costs, "labels"))
    found.label_names.push_back(text_in(one, "name"));
  return found;
}

// The search is parsed leniently, because the web UI sends it exactly as the user typed it.
result<parameters> read_failed_question(const http::request& r, wall_time now) {
  parameters all;
  parameters strict;
  for (const http::parameter& p : r.query) {
    all.emplace_back(p.name, p.value);
    if (p.name == "search") {
      TRY(parse_search_leniently(p.value));
    } else if (p.name != "list") {
      strict.push_back(all.back());
    }
  }
  TRY(parse_query(strict, now));
  return all;
}

// The probes cannot see forbidden topics, so they would report that those topics have no lines.
no_match_answer with_permissions(no_match_answer answer, const access::principal& who,
                                 parameters asked, wall_time now) {
  std::erase_if(asked, [](const auto& p) { return p.first == "list"; });
  for (auto& [name, value] : asked) {
    if (name != "search") continue;
    if (const auto search = parse_search_leniently(value)) value = search_text(*search);
  }
  const auto q = parse_query(asked, now);
  const std::string warning = q ? forbidden_topics_warning(who, *q) : "";
  if (warning.empty() || answer.matches) return answer;
  return {.reasons = {{std::string(forbidden_topics_code), {}, warning}}};
}

env::awaitable<result<>> handle_why(env::environment env, const http::router& routes,
                                    const format_set& formats, const http::request& r,
                                    http::responder& out) {
  CO_TRY_LET(const parameters asked, read_failed_question(r, env.clock.now()));
  const boot_time begun = env.clock.boot();
  no_match_inquiry inquiry(asked, formats);
  std::optional<line_probe> probe;
  result<http::held_response> response = http::held_response();
  const auto think = [&] {
    if (probe) inquiry.take(read_probed(*probe, response));
    probe = inquiry.next();
  };
  while (!out.cancelled()) {
    co_await env::offload(env.loop, think);
    if (!probe) break;
    response = fail(errc::timeout, "the time limit was reached");
    if (env.clock.boot() - begun > probing_time_max) continue;
    auto asking = http::get_locally(env, routes, r, target_of_probe(*probe), probe_bytes_max);
    response = co_await env::with_timeout(env.loop, probe_time_max, "a probe", std::move(asking));
  }
  if (out.cancelled()) co_return fail(errc::cancelled, "the request was cancelled");
  out.set(search_header, "1");
  const no_match_answer answer = with_permissions(inquiry.answer(), *r.who, asked, env.clock.now());
  co_return co_await out.send_json(200, to_json(answer) + "\n", http::json_headers::utf8_no_store);
}

}  // namespace

void add_why_route(http::router& routes, env::environment env, const format_set& formats) {
  add_route(routes, http::method::get, "/store/why", handle_why, env, std::cref(routes),
            std::cref(formats));
}

}  // namespace oklog::api
