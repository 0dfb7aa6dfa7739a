#include "features/fleet/node/fleet_manager.h"

#include <algorithm>

#include "features/fleet/input_document.h"
#include "features/fleet/node/agent_views.h"
#include "features/fleet/node/fleet_kinds.h"
#include "features/fleet/node/reach_overlaps.h"
#include "node/query/local_data.h"
#include "oklog/base/hash.h"
#include "oklog/base/json.h"
#include "oklog/env/repeat.h"
#include "oklog/query/formats/definitions.h"
#include "oklog/record/topic_template.h"

namespace oklog::node {
namespace {

constexpr std::size_t places_told = 64;
constexpr duration gauges_every = std::chrono::seconds(5);
constexpr duration lost_of_late_for = std::chrono::hours(24);
constexpr duration withheld_shown_for = std::chrono::minutes(2);  // Exceeds the report interval.
constexpr std::uint64_t many_lost = 10;  // Warn if this many agents, or 10% of them, are lost.

constexpr std::array agent_states{api::agent_state::ok, api::agent_state::late,
                                  api::agent_state::lost, api::agent_state::stopped};

std::size_t place_of(api::agent_state s) {
  return static_cast<std::size_t>(s);
}

// Returns true if the report is a single line, so that it can be sent to other nodes unchanged.
bool on_one_line(const std::string& report) {
  return report.starts_with('{') && report.ends_with('}') &&
         report.find_first_of("\r\n") == report.npos;
}

// Returns the names of the inputs that the agent received in earlier orders.
std::vector<std::string> inputs_had(const fleet::agent_report& how) {
  std::vector<std::string> names;
  for (const fleet::input_report& i : how.inputs) {
    if (!i.version.empty() || !i.refused_version.empty()) names.push_back(i.name);
  }
  return names;
}

// An input that was rolled back is reported only if it has no previous version to read its lines.
std::string warning_about_inputs(const fleet::agent_report& how) {
  for (const fleet::input_report& i : how.inputs) {
    const bool failed = i.state == "failed" || (i.state == "returned" && i.version.empty());
    if (!failed && i.state != "refused") continue;
    const std::string input = i.name.empty() ? "an input" : "the input " + i.name;
    return input + (failed ? " has failed" : " is not allowed") + " on the agent " + how.id +
           ". Run `oklog agents show " + how.id + "` to see why";
  }
  return {};
}

void add_first_of(std::vector<std::string>& out, const std::vector<std::string>& warnings) {
  if (warnings.empty()) return;
  const std::size_t more = warnings.size() - 1;
  out.push_back(warnings.front() +
                (more == 0 ? "" : " (`oklog agents` lists " + std::to_string(more) + " more)"));
}

// A topic template is allowed if it could expand to one of the token's topics. Ingesters still
// check each topic that it actually produces.
bool may_write_some_of(const access::topic_limit& limit, std::string_view topic) {
  if (!is_topic_template(topic)) return limit.allows(topic);
  return std::ranges::any_of(limit.names(), [topic](const std::string& name) {
    return name.starts_with(topic.substr(0, topic.find('{'))) &&
           name.ends_with(topic.substr(topic.rfind('}') + 1));
  });
}

}  // namespace

fleet_manager::fleet_manager(env::environment env, const membership& members,
                             document_keeper& documents, const authorizer& auth,
                             const local_data& data, metrics_registry& registry)
    : env_(env),
      members_(members),
      documents_(documents),
      authorizer_(auth),
      data_(data),
      agents_(static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(env.clock.now())))),
      round_(env, members, agents_),
      moved_(env.loop) {
  for (const api::agent_state s : agent_states) {
    in_state_[place_of(s)] =
        registry.make_gauge("oklog_agents",
                            "Agents whose latest report went to this node. One node in the cluster "
                            "also counts the agents whose node is gone.",
                            {{"state", std::string(name(s))}});
  }
}

void fleet_manager::add_kinds() {
  documents_.add_agents_kind(std::string(fleet::input_kind), check_input,
                             [this](document::title of, std::string next) {
                               return judge_share(std::move(of), std::move(next));
                             });
  documents_.add_agents_kind(std::string(fleet::agent_kind), check_agent, {});
}

env::awaitable<result<>> fleet_manager::judge_share(document::title of, std::string next) {
  const document::edition* now = documents_.document_set().find(of);
  if (now == nullptr) co_return result<>{};
  const api::fleet_view all = co_await view();
  now = documents_.document_set().find(of);
  if (now == nullptr) co_return result<>{};
  co_return check_share(of.name, *now, next, all.agents);
}

env::awaitable<void> fleet_manager::run() {
  open_ = true;
  auto gauges = env::every(env_.loop, gauges_every, [this] { return update_gauges(); });
  co_await env::both(env_.loop, env::both(env_.loop, watch_documents(), std::move(gauges)),
                     round_.run());
}

env::awaitable<void> fleet_manager::close() {
  open_ = false;
  moved_.notify();
  co_await round_.save();
}

env::awaitable<void> fleet_manager::watch_documents() {
  std::uint64_t seen = documents_.version();
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (documents_.version() != seen) {
      seen = documents_.version();
      moved_.notify();
    }
    co_await documents_.changed().wait();
  }
}

env::awaitable<void> fleet_manager::update_gauges() {
  const counts now = count();
  for (std::size_t i = 0; i < in_state_.size(); ++i) {
    in_state_[i].set(static_cast<double>(now.in_state[i]));
  }
  silent_.assign(now.are_many_lost() ? std::vector<loss::event>() : now.lost_of_late);
  co_return;
}

bool fleet_manager::counts::are_many_lost() const {
  const std::uint64_t lost = lost_of_late.size();
  return lost >= many_lost || (lost > 0 && 10 * lost >= total());
}

// Counts only the agents that this node is responsible for, so that no agent is counted twice.
fleet_manager::counts fleet_manager::count() const {
  const ulid self = node();
  const std::vector<cluster::member>& members = members_.all();
  const bool first = std::none_of(members.begin(), members.end(),
                                  [&self](const auto& m) { return in_service(m) && m.id < self; });
  const boot_time now = env_.clock.boot();
  counts all;
  for (const auto& [id, a] : agents_.all()) {
    if (a.node != self && !(first && round_.speaks_for(a))) continue;
    const api::agent_state state = state_of(a, now);
    ++all.in_state[place_of(state)];
    const bool of_late = now - a.at < lost_of_late_for;
    if (state == api::agent_state::lost && of_late) all.lost_of_late.push_back({.subject = id});
    if (is_twice(a, now)) all.twice.push_back(id);
    if (state != api::agent_state::ok) continue;
    if (!a.config_warning.empty()) {
      all.config_warnings.push_back("agent " + id + ": " + a.config_warning);
    }
    if (!a.input_warning.empty()) all.input_warnings.push_back(a.input_warning);
  }
  return all;
}

std::vector<std::string> fleet_manager::attention() const {
  const counts now = count();
  std::vector<std::string> out;
  if (env_.clock.boot() < withheld_until_) out.push_back(withheld_);
  if (!now.twice.empty()) {
    out.push_back("two agents are reporting as " + now.twice.front() +
                  ", which can happen when a machine is cloned" +
                  (now.twice.size() == 1 ? ""
                                         : " (the same applies to " +
                                               std::to_string(now.twice.size() - 1) + " more)") +
                  ". Start one of them with a different -agent.id");
  }
  add_first_of(out, now.config_warnings);
  add_first_of(out, now.input_warnings);
  if (!now.are_many_lost()) return out;
  out.push_back(std::to_string(now.lost_of_late.size()) + " of " + std::to_string(now.total()) +
                " agents have not reported for at least a minute. Run `oklog agents` to list them, "
                "and `oklog agents forget` to remove any that will not return");
  return out;
}

// An agent that is shutting down needs no orders, so even an outdated node can respond to it.
result<> fleet_manager::can_answer(bool leaving) const {
  if (!open_) {
    return fail(errc::unavailable, "this node is starting or stopping. Try another node");
  }
  if (leaving || documents_.caught_up()) return {};
  return fail(errc::unavailable,
              "this node has not synchronized with the other nodes since it started, so its "
              "information may be out of date. Try another node");
}

const fleet::order_maker& fleet_manager::maker() {
  if (!maker_ || made_for_ != documents_.version()) {
    made_for_ = documents_.version();
    made_of_ = documents_.written();
    maker_.emplace(made_of_->all);
  }
  return *maker_;
}

// Lists this node first. In a large cluster, each agent gets its own fixed subset of the nodes. An
// agent that connected without TLS gets non-TLS addresses, because it may not trust our CA.
api::agent_report_response fleet_manager::answer_to(const std::string& id, bool secure) const {
  api::agent_report_response a;
  const cluster::member& self = members_.self();
  a.node = format(self.id);
  const ulid cluster = members_.id_for_agents();
  if (cluster != ulid{}) a.cluster = format(cluster);
  const std::vector<cluster::member>& all = members_.all();
  const std::size_t first = all.size() > places_told ? xxh3_64(id) % all.size() : 0;
  const auto add = [&a, secure](const cluster::member& m) {
    if (!in_service(m) || a.nodes.size() == places_told) return;
    const bool tls = secure && takes_tls(m.data);
    a.nodes.push_back((tls ? "https://" : "") + format(m.data.api()));
    cluster::address lines = m.data.gossip;
    lines.port = cluster::line_ports_of(m.data).durable;
    if (lines.port != 0) a.ingesters.push_back((tls ? "tls://" : "") + format(lines));
  };
  add(self);
  for (std::size_t i = 0; i < all.size(); ++i) {
    const cluster::member& m = all[(first + i) % all.size()];
    if (m.id != self.id) add(m);
  }
  return a;
}

// An agent chooses its own ID and tags, so only its token can limit which inputs it receives.
void fleet_manager::withhold_other_topics(const access::principal& who, const std::string& id,
                                          fleet::orders& orders) {
  if (who.topics.every()) return;
  std::erase_if(orders.inputs, [&](const fleet::order& o) {
    const std::string topic = text_in(parse_json(o.input), "topic");
    if (topic.empty() || may_write_some_of(who.topics, topic)) return false;
    withheld_ = "the agent " + id + " does not receive the input " + o.name + ", because " +
                who.name + " is not allowed to write to the topic " + topic +
                ". Add the topic to that line of the access file, or change the input";
    withheld_until_ = env_.clock.boot() + withheld_shown_for;
    return true;
  });
}

env::awaitable<result<api::agent_report_response>> fleet_manager::hear(const http::request& by,
                                                                       fleet::agent_report how,
                                                                       std::string known,
                                                                       duration wait) {
  CO_TRY(can_answer(how.leaving));
  heard_agent a{on_one_line(by.body) ? by.body : fleet::to_json(how), how.leaving, node(),
                authorizer_.ip_of(by), env_.clock.boot()};
  a.config_warning = how.config_warning;
  a.input_warning = warning_about_inputs(how);
  (void)agents_.note(how.id, std::move(a));
  const std::vector<std::string> has = inputs_had(how);
  const boot_time until = env_.clock.boot() + wait;
  while (true) {
    fleet::orders orders = maker().make(how.id, how.host, how.tags, has);
    if (members_.hold().on) orders.inputs.clear();
    withhold_other_topics(*by.who, how.id, orders);
    orders.formats = definitions_of(data_.formats().custom());
    orders.formats_version = data_.formats_version();
    std::string digest = digest_of(orders);
    const boot_time now = env_.clock.boot();
    if (digest != known || now >= until) {
      api::agent_report_response answer = answer_to(how.id, by.secure);
      if (digest != known && !how.leaving) answer.orders = std::move(orders);
      answer.digest = std::move(digest);
      co_return answer;
    }
    co_await moved_.wait_for(until - now);
    const bool stopped = co_await env::is_cancelled();
    if (stopped)
      co_return fail(errc::cancelled, "the agent has disconnected, or this node is stopping");
    CO_TRY(can_answer(how.leaving));
  }
}

env::awaitable<api::fleet_view> fleet_manager::view() {
  co_await round_.refresh();
  const boot_time now = env_.clock.boot();
  std::vector<heard_agent> some;
  some.reserve(agents_.all().size());
  for (const auto& [id, a] : agents_.all()) some.push_back(a);
  const api::written_documents_ptr documents = documents_.written();
  const auto look = [&] { return as_seen(some, documents->all, now); };
  api::fleet_view v;
  v.agents = co_await env::offload(env_.loop, look);
  v.missing = round_.missing();
  co_return v;
}

env::awaitable<result<fleet::fleet_preview>> fleet_manager::reach(
    fleet::proposal change, const std::atomic<bool>& cancelled) {
  const api::fleet_view all = co_await view();
  const api::written_documents_ptr documents = documents_.written();
  const auto work = [&] {
    auto found = fleet::reach_of(change, documents->all, as_known(all.agents), cancelled);
    if (found) add_overlaps(*found, change, documents->all, all.agents, cancelled);
    return found;
  };
  co_return co_await env::offload(env_.loop, work);
}

env::awaitable<result<>> fleet_manager::forget(std::string id) {
  co_await round_.refresh();
  if (!agents_.forget(id, env_.clock.boot())) {
    co_return fail(errc::not_found, "no agent with that ID has reported to any node");
  }
  co_await round_.tell_to_forget(std::move(id));
  co_return result<>{};
}

api::heard_agents fleet_manager::own(std::uint64_t since) const {
  // If `since` exceeds the current sequence number, the peer got it before this node restarted.
  const std::uint64_t from = since > agents_.number() ? 0 : since;
  return told_of(agents_, env_.clock.boot(), [this, from](const heard_agent& a) {
    return a.number > from && round_.speaks_for(a);
  });
}

}  // namespace oklog::node
