#include "features/drop/node/drop_routes.h"

#include <algorithm>

#include "api/guest_query.h"
#include "features/drop/node/drop_preview.h"
#include "features/drop/rule_notes.h"
#include "node/cluster/ask_members.h"
#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "node/notices.h"
#include "node/query/saved_formats.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/cluster/node_name.h"
#include "oklog/http/url.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/other_reading.h"
#include "oklog/query/terminal.h"
#include "oklog/query/warnings.h"

namespace oklog::node {
namespace {

constexpr duration drop_counts_wait = std::chrono::seconds(5);
constexpr std::uint64_t drop_counts_bytes_max = std::uint64_t{4} << 20;
constexpr std::size_t drop_target_bytes_max = 4 * drop::rule_list_bytes_max;  // Percent-encoded.

result<drop::terms> drop_terms_in(const http::request& r) {
  std::vector<std::string> topics;
  std::vector<std::string> more;
  std::set<std::string_view> unused{"name", "search", "keep", "by", "above", "anyway"};
  for (const http::parameter& p : r.query) {
    if (p.name != "topic" && unused.erase(p.name) == 0) more.push_back(p.name + "=" + p.value);
    if (p.name != "topic" || p.value.empty()) continue;
    for (const std::string_view one : split(p.value, ',')) topics.emplace_back(trim(one));
  }
  const auto given = [&r](const char* name) { return std::string(r.param(name).value_or("")); };
  auto terms = drop::read_terms(std::move(topics), given("search"), given("keep"), given("by"),
                                given("above"), std::move(more));
  if (!terms) return with_position_in_values(terms.error());
  return terms;
}

// Rejects `above` with `by` while any node is too old to read such a rule and apply it (rule K30).
result<> check_nodes_follow(const drop::terms& what, const new_formats& formats) {
  if (what.above == 0 || what.by.empty()) return {};
  const std::vector<ulid> older = formats.outdated(cluster::rates_by_value_format);
  if (older.empty()) return {};
  return fail(
      errc::invalid,
      "node " + formats.name_of(older.front()) +
          " runs an older version that does not support -above with -by. Upgrade all nodes first");
}

// Returns the parameters that decide which lines match, in a form that can be compared.
parameters selection_of(const drop::terms& what) {
  const auto q = drop::unbound_query_of(what);
  parameters all = q ? to_parameters(*q) : parameters();
  std::erase_if(all, is_label_rules_mark);
  std::ranges::sort(all);
  return all;
}

// A rule keeps its version of the label rules while its search and grouping stay the same. Returns
// a note if the rule depends on the version, but has to use the first one (rule K76).
result<std::optional<api::notice>> choose_label_rules(drop::terms& what, const drop::period* before,
                                                      const new_formats& formats) {
  TRY_LET(const query q, drop::unbound_query_of(what));
  if (!should_save_label_rules(q, what.by)) return std::nullopt;
  if (before != nullptr && before->what.by == what.by &&
      selection_of(before->what) == selection_of(what)) {
    what.label_rules = before->what.label_rules;
  } else if (formats.nobody_lacks(cluster::label_rules_format)) {
    what.label_rules = current_label_rules;
  }
  if (what.label_rules != 0) return std::nullopt;
  return depends_on_label_rules(q, what.by) ? make_notice("drop_earlier_service")
                                            : make_notice("drop_earlier_origin");
}

// Adds the definitions of the log formats that the rule is to be previewed and saved with.
env::awaitable<result<>> add_definitions(const node_core& core, drop::terms& what) {
  CO_TRY_LET(const query q, drop::unbound_query_of(what, core.common_time.clock.now()));
  CO_TRY_LET(what.formats, co_await definitions_to_save(core.queries, core.formats, q, what.by));
  // An older node would reject this parameter, and it uses no formats anyway.
  if (!core.formats.outdated(cluster::log_formats_format).empty()) {
    std::erase(what.more, std::string(format_parameter).append("=").append(no_format));
  }
  const drop::rule saved = drop::with_terms({}, what, "", 0);
  if (what.formats.empty() || drop::rule_text(saved).size() <= document::text_bytes_max) {
    co_return result<>{};
  }
  co_return fail(errc::invalid,
                 "this rule is too large to be saved with all the log formats that have its "
                 "fields. Choose one format with -format NAME, or add -format none");
}

env::awaitable<result<drop::taken_by_rule>> ask_drop_counts(env::environment env,
                                                            const cluster::member& m) {
  if (!in_service(m)) co_return fail(errc::unavailable, "it is not running");
  const http::client client(env, api::peer_timeouts(drop_counts_wait));
  const std::string url = http::url_of(format(m.data.api()), "/-/drop/_own");
  CO_TRY_LET(const std::string body,
             co_await api::call_node(client, api::get_request(url), m.id, drop_counts_bytes_max));
  co_return drop::parse_taken(body);
}

struct drop_handlers {
  const node_core& core;
  const drop_feature& feature;

  env::awaitable<result<>> own(const http::request& r, http::responder& out) const;
  env::awaitable<result<>> list(const http::request& r, http::responder& out) const;
  env::awaitable<result<>> plan(const http::request& r, http::responder& out) const;
  env::awaitable<result<>> change(const http::request& r, http::responder& out) const;

  env::awaitable<drop::taken_by_rule> count_everywhere(std::vector<std::string>& missing) const;
  result<> add_notes(const std::string& name, drop::plan& to) const;
  // Saves the rule, or removes it if `what` is unset. Returns the time when the change takes
  // effect.
  env::awaitable<result<wall_time>> write(const http::request& by, std::string name,
                                          std::optional<drop::terms> what) const;
};

env::awaitable<result<>> drop_handlers::own(const http::request& /*r*/,
                                            http::responder& out) const {
  out.set(api::node_header, format(core.members.self().id));
  const std::string body = drop::to_json(feature.counts());
  co_return co_await out.send_json(200, body, http::json_headers::utf8_no_store);
}

env::awaitable<drop::taken_by_rule> drop_handlers::count_everywhere(
    std::vector<std::string>& missing) const {
  std::vector<cluster::member> ingesters = core.members.others([](const cluster::member& m) {
    return has_ingest(m.data.role) && keeps_up(m, cluster::drop_format);
  });
  member_question<drop::taken_by_rule> question = [this](const cluster::member& m) {
    return ask_drop_counts(core.env, m);
  };
  auto asking =
      ask_members(core.env.loop, std::move(ingesters), drop_counts_wait, std::move(question));
  const auto answers = co_await std::move(asking);
  drop::taken_by_rule sums = feature.counts();
  for (const auto& [member, answer] : answers) {
    if (!answer) {
      missing.push_back("ingester " + describe_member(member) +
                        " did not respond: " + answer.error().what);
      continue;
    }
    for (const auto& [name, took] : *answer) {
      sums[name].lines += took.lines;
      sums[name].bytes += took.bytes;
    }
  }
  co_return sums;
}

env::awaitable<result<>> drop_handlers::list(const http::request& r, http::responder& out) const {
  drop::rule_list found;
  drop::taken_by_rule sums = co_await count_everywhere(found.missing);
  const bool with_entries =
      r.param("entries") == "1" && r.who->topics_for(access::scope::admin).every();
  query visible;
  api::restrict_query(*r.who, visible);
  for (const auto& [name, rule] : feature.rules()) {
    const drop::period* const now = rule.current();
    if (now == nullptr) continue;
    const std::optional<drop::terms> shown = drop::shown_to(visible, now->what);
    if (!shown) continue;
    drop::listed_rule one{name, *shown, from_unix_ms(static_cast<std::int64_t>(now->from_ms))};
    if (r.who->topics.every()) one.author = now->author;
    if (shown->topics == now->what.topics) one.took = sums[name];
    if (with_entries) one.what = now->what;
    found.rules.push_back(std::move(one));
  }
  if (found.rules.empty()) found.missing.clear();
  co_return co_await out.send_json(200, to_json(found), http::json_headers::utf8_no_store);
}

result<> drop_handlers::add_notes(const std::string& name, drop::plan& to) const {
  std::size_t others = 0;
  for (const auto& [known, rule] : feature.rules()) {
    const drop::period* const now = rule.current();
    if (now != nullptr && known != name) ++others;
    if (now == nullptr || known != name) continue;
    to.notes.push_back(make_notice("drop_replaces", {{"flags", drop::flags_of(now->what)}}));
  }
  for (const cluster::member& m : core.members.others()) {
    if (!in_service(m) || keeps_up(m, cluster::drop_format)) continue;
    to.notes.push_back(make_notice("drop_needs_upgrade", {{"nodes", format(m.data.api())}}));
  }
  if (others < drop::rules_max) return {};
  return fail(errc::invalid,
              make_notice("keep_too_many_rules", {{"max", std::to_string(others)}}).text);
}

// Previews a rule, and saves it for PUT. The preview may show lines and alerts from any topic.
env::awaitable<result<>> drop_handlers::plan(const http::request& r, http::responder& out) const {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, api::needs_all_topics);
  const bool saves = r.method == http::method::put;
  const std::string name(r.param("name").value_or(""));
  if ((saves || !name.empty()) && !document::valid_name(name)) {
    co_return fail(errc::invalid, "name: expected up to 64 letters, digits, _, . and -");
  }
  CO_TRY_LET(drop::terms what, drop_terms_in(r));
  CO_TRY(check_nodes_follow(what, core.formats));
  const auto saved = feature.rules().find(name);
  const drop::period* const before =
      saved != feature.rules().end() ? saved->second.current() : nullptr;
  CO_TRY_LET(const auto earlier_meaning, choose_label_rules(what, before, core.formats));
  CO_TRY(co_await add_definitions(core, what));
  CO_TRY_LET(drop::plan planned, co_await preview_drop(core, what, out));
  CO_TRY(add_notes(name, planned));
  if (earlier_meaning) planned.notes.push_back(*earlier_meaning);
  if (saves && (planned.objections.empty() || r.param("anyway") == "1")) {
    CO_TRY_LET(planned.since, co_await write(r, name, what));
  }
  const unsigned status = saves && !planned.since ? 409 : 200;
  const std::string body = with_warnings(to_json(planned), api::with_own_parameters(r, {}));
  co_return co_await out.send_json(status, body, http::json_headers::utf8_no_store);
}

env::awaitable<result<>> drop_handlers::change(const http::request& r, http::responder& out) const {
  if (r.method == http::method::put) co_return co_await plan(r, out);
  if (!r.who->topics.every()) co_return co_await out.send_error(403, api::needs_all_topics);
  const std::string name(r.param("name").value_or(""));
  CO_TRY_LET(const wall_time until, co_await write(r, name, std::nullopt));
  const std::string body = R"({"until":")" + format_rfc3339(until) + "\"}\n";
  co_return co_await out.send_json(200, body, http::json_headers::utf8_no_store);
}

env::awaitable<result<wall_time>> drop_handlers::write(const http::request& by, std::string name,
                                                       std::optional<drop::terms> what) const {
  const document::title of{std::string(drop::drop_kind), name};
  document::edition next;
  drop::rule rule;
  if (const document::edition* const is = core.documents.document_set().find(of)) {
    next.before = is->at;
    CO_TRY_LET(rule, drop::parse_rule(is->text));
  }
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(core.common_time.clock.now()));
  if (what) {
    std::string author = by.who->name;
    if (author.empty()) author = core.auth.ip_of(by);
    // Older nodes cannot parse `reading`, so it is omitted until all nodes are upgraded.
    CO_TRY_LET(const query selects, drop::query_of(*what));
    const bool reads_fields = depends_on_reading(selects) || !what->by.empty();
    if (reads_fields && core.formats.nobody_lacks(cluster::drop_reading_format)) {
      what->reading =
          std::max(oldest_rules_for(selects), oldest_rules_for(field_name(what->by).name()));
      if (may_be_inferred_service(drop::grouping_field_of(*what)))
        what->reading = std::max(what->reading, inferred_service_rules);
      if (!what->formats.empty()) what->reading = field_rules;
    }
    rule = drop::with_terms(std::move(rule), *what, std::move(author), now_ms);
  } else if (drop::rule ended = drop::removed(rule, now_ms); ended != rule) {
    rule = std::move(ended);
  } else {
    co_return fail(errc::not_found, "there is no drop rule called " + excerpt(name));
  }
  next.text = drop::rule_text(rule);
  const auto written = co_await core.documents.write(by, of, std::move(next));
  if (!written && written.error().code == errc::conflict) {
    co_return fail(errc::unavailable,
                   "someone else has just changed this rule. Review it and try again");
  }
  if (!written) co_return written.error();
  const drop::period& last = rule.periods.back();
  const wall_time from = from_unix_ms(static_cast<std::int64_t>(what ? last.from_ms : last.to_ms));
  // Wait until the change takes effect, so that it applies to all lines written after the response.
  const duration lead = std::chrono::milliseconds(drop::lead_ms);
  const duration left = std::clamp<duration>(from - core.common_time.clock.now(), {}, lead);
  co_await core.env.loop.sleep(left);
  co_return from;
}

}  // namespace

void add_drop_routes(http::router& routes, const node_core& core, const drop_feature& feature) {
  using http::method;
  const drop_handlers handlers{core, feature};
  api::add_route(routes, method::get, "/-/drop", &drop_handlers::list, handlers);
  api::add_route(routes, method::get, "/-/drop/_own", &drop_handlers::own, handlers);
  if (core.store == nullptr) return;
  api::add_route(routes, method::get, "/-/drop/plan", &drop_handlers::plan, handlers)
      .target_bytes_max = drop_target_bytes_max;
  api::add_route(routes, method::put, "/-/drop", &drop_handlers::change, handlers)
      .target_bytes_max = drop_target_bytes_max;
}

}  // namespace oklog::node
