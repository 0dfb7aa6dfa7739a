#include "features/keep/node/retention_handlers.h"

#include <algorithm>

#include "features/keep/node/change_plan.h"
#include "features/keep/node/rule_document.h"
#include "features/keep/node/topic_needs.h"
#include "features/keep/node/topic_usage.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {
namespace {

constexpr duration keeping_answer_wait = std::chrono::seconds(5);
constexpr duration keep_list_fresh_for = std::chrono::seconds(1);

error no_store_answered(const std::vector<std::string>& missing) {
  return fail(errc::unavailable,
              missing.empty() ? "cannot get the retention periods because no store is running"
                              : missing.front());
}

std::string silent_store(const cluster::member& m, const std::string& why) {
  return "store " + describe_member(m) + " did not respond: " + why;
}

keep_rules with_rule(const keep_rules& rules, const std::string& topic, const keep_time& time) {
  keep_rules::by_topic topics = rules.topics();
  topics[topic] = time;
  return {rules.others(), std::move(topics)};
}

bool is_blocked(const api::keep_plan& plan, bool anyway) {
  return plan.refusal || (!plan.objections.empty() && !anyway);
}

// Explains a rejected change to clients of the generic document routes, which return no plan.
error why_blocked(const api::keep_plan& plan) {
  if (plan.refusal) return fail(errc::invalid, plan.refusal->text);
  std::string text;
  for (const api::notice& objection : plan.objections) {
    text += objection.text;
    text += "; ";
  }
  return fail(errc::invalid,
              text + "to shorten the retention regardless, add anyway=1 to the request");
}

}  // namespace

retention_handlers::retention_handlers(env::environment env, parts of)
    : env_(env),
      of_(std::move(of)),
      listed_(fail(errc::cancelled, "the node is shutting down")),
      list_round_(env.loop, env.clock, keep_list_fresh_for,
                  [this] { return ask_stores_for_list(); }) {
  of_.documents.add_reviewed_kind(
      std::string(keep_kind), [this](const http::request& by, const document::title& name,
                                     document::edition& next) { return review(by, name, next); });
}

void retention_handlers::add_room(api::store_keeping& s) const {
  const store_log& log = of_.store->log();
  const disk_watch::data_path& disk = of_.disk->paths().back();  // The last path is the store's.
  s.copies = of_.store->stores().factor();
  s.free_bytes = disk.space.free_bytes - std::min(disk.space.free_bytes, disk.reserve);
  s.capacity_bytes = log.bytes() + log.trash_bytes() + s.free_bytes;
  const std::uint64_t limit = of_.store->options().log.retention.retain_bytes;
  if (limit > 0) s.capacity_bytes = std::min(s.capacity_bytes, limit + log.trash_bytes());
}

env::awaitable<result<api::store_keeping>> retention_handlers::own(api::retention_request what) {
  if (of_.rules == nullptr) co_return fail(errc::not_found, "this node has no store");
  co_await of_.rules->update();
  api::store_keeping s = of_.rules->state();
  if (!what.usage) co_return s;
  add_room(s);
  const std::vector<segment_ptr> segments = of_.store->log().live();
  const keep_rules rules = of_.store->log().rules();
  const bucket::contents_ptr contents = of_.bucket.contents();
  const wall_time now = env_.clock.now();
  if (what.time.disk == duration::zero()) what.time = s.others;
  const bool knows_objects = of_.rules->knows_objects(contents);
  const keep_rules after = with_rule(of_.rules->coming_rules(), what.topic, what.time);
  const auto measure = [&] {
    const std::vector<bucket::object_ptr> objects = live_objects(contents);
    s.usage = measure_topics(segments, objects, now);
    if (what.topic.empty()) return;
    s.stored = forecast_stored(segments, rules, what.topic, what.time.disk, now);
    s.outlasting = find_outlasting(segments, objects, after, what.topic, now);
    if (!knows_objects) return;
    s.shortened_objects = count_shortened(segments, objects, rules, after)[what.topic];
  };
  co_await env::offload(env_.loop, measure);
  co_return s;
}

env::awaitable<result<cluster_keeping>> retention_handlers::ask_stores(
    api::retention_request what) {
  std::vector<api::store_keeping> stores;
  std::vector<std::string> missing;
  if (of_.rules != nullptr) {
    CO_TRY_LET(api::store_keeping ours, co_await own(what));
    stores.push_back(std::move(ours));
  }
  member_question<api::store_keeping> question = [this, &what](const cluster::member& m) {
    return api::ask_keeping(env_, format(m.data.api()), m.id, what);
  };
  auto asking = ask_members(env_.loop, of_.members.others(serves_store_now), keeping_answer_wait,
                            std::move(question));
  auto answers = co_await std::move(asking);
  for (auto& [member, answer] : answers) {
    if (answer) {
      stores.push_back(std::move(*answer));
    } else {
      missing.push_back(silent_store(member, answer.error().what));
    }
  }
  for (const cluster::member& m : of_.members.others()) {
    if (!has_store(m.data.role) || m.state != cluster::state::dead) continue;
    missing.push_back(silent_store(m, "it is down"));
  }
  if (stores.empty()) co_return no_store_answered(missing);
  co_return cluster_keeping(stores, std::move(missing), env_.clock.now());
}

env::awaitable<void> retention_handlers::ask_stores_for_list() {
  const std::uint64_t version = of_.documents.version();
  api::retention_request what;
  what.usage = true;
  auto stores = co_await ask_stores(std::move(what));
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  listed_ = std::move(stores);
  listed_version_ = version;
}

// Any reader can call this, so the result is cached for a second or until the documents change.
env::awaitable<result<api::keep_list>> retention_handlers::list() {
  co_await list_round_.refresh();
  if (listed_version_ != of_.documents.version()) co_await ask_stores_for_list();
  if (!listed_) co_return listed_.error();
  co_return listed_->list(written_rules(of_.documents.document_set()));
}

env::awaitable<std::vector<api::notice>> retention_handlers::objections_to(std::string topic,
                                                                           duration kept) {
  const api::standing_report states = co_await of_.standing.report();
  auto hosts = co_await of_.hosts_with(topic);
  const document::document_set& all = of_.documents.document_set();
  std::vector<api::notice> found = alerts_needing(topic, kept, all);
  std::ranges::move(transfers_needing(topic, kept, all, states), std::back_inserter(found));
  std::ranges::move(agents_needing(kept, std::move(hosts), env_.clock.now()),
                    std::back_inserter(found));
  co_return found;
}

env::awaitable<result<api::keep_plan>> retention_handlers::plan(api::keep_change change) {
  if (!change.rule && of_.documents.document_set().find(rule_title(change.topic)) == nullptr) {
    co_return fail(errc::not_found, "the topic " + change.topic + " has no retention rule");
  }
  api::retention_request what;
  what.usage = true;
  what.topic = change.topic;
  if (change.rule) what.time = *change.rule;
  CO_TRY_LET(const cluster_keeping stores, co_await ask_stores(std::move(what)));
  api::keep_plan plan = plan_change(change, written_rules(of_.documents.document_set()), stores);
  if (!plan.refusal && plan.after.longest() < plan.before.longest()) {
    plan.objections = co_await objections_to(change.topic, plan.after.longest());
  }
  co_return plan;
}

env::awaitable<result<api::keep_plan>> retention_handlers::save(const http::request& by,
                                                                api::keep_change change) {
  CO_TRY_LET(api::keep_plan planned, co_await plan(change));
  if (is_blocked(planned, change.anyway)) co_return planned;
  const document::title of = rule_title(change.topic);
  document::edition next;
  if (const document::edition* const now = of_.documents.document_set().find(of))
    next.before = now->at;
  next.deleted = !change.rule;
  if (change.rule) next.text = rule_text({change.topic, *change.rule});
  const auto written = co_await of_.documents.write(by, of, std::move(next));
  if (!written && written.error().code == errc::conflict) {
    co_return fail(errc::unavailable,
                   "someone else has just changed this rule. Review it and try again");
  }
  if (!written) co_return written.error();
  planned.saved = true;
  co_return planned;
}

env::awaitable<result<>> retention_handlers::review(const http::request& by,
                                                    const document::title& of,
                                                    const document::edition& next) {
  if (!by.who->topics.every()) {
    co_return fail(errc::invalid, "changing a retention rule requires access to all topics");
  }
  api::keep_change change;
  if (next.deleted) {
    const document::edition* const now = of_.documents.document_set().find(of);
    if (now == nullptr) co_return fail(errc::not_found, "there is no such document");
    CO_TRY_LET(topic_rule was, parse_rule(of.name, now->text));
    change.topic = std::move(was.topic);
  } else {
    CO_TRY_LET(topic_rule rule, parse_new_rule(of.name, next.text));
    change.topic = std::move(rule.topic);
    change.rule = rule.time;
  }
  CO_TRY_LET(const api::keep_plan planned, co_await plan(std::move(change)));
  if (is_blocked(planned, by.param("anyway") == "1")) co_return why_blocked(planned);
  co_return result<>{};
}

}  // namespace oklog::node
