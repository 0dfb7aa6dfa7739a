#include "node/ingest/session_terms.h"

#include <algorithm>

#include "node/ingest/label_gate.h"
#include "node/ingest/session_updates.h"
#include "oklog/base/window.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/identity.h"

namespace oklog::node {
namespace {

constexpr std::uint64_t window_bytes = 8ULL * 1024 * 1024;
constexpr std::uint64_t replicated_window_bytes = 64ULL * 1024 * 1024;
constexpr std::uint64_t ahead_max_ms = 5ULL * 60 * 1000;
constexpr std::uint64_t kept_for_sure_ms = 60ULL * 60 * 1000;
// The retention cutoff is outdated if the clock has been set back by more than this.
constexpr std::uint64_t cutoff_step_max_ms = 60'000;
// An unhealthy node adds this to the session count that it reports. Agents prefer nodes with fewer
// sessions, so they move to other nodes and do not return while this node is unhealthy.
constexpr std::uint64_t unwelcome_sessions = 1'000'000;

std::uint64_t clock_ms(const ingester& in) {
  return static_cast<std::uint64_t>(
      std::max<std::int64_t>(0, unix_ms(in.environment().clock.now())));
}

// Like roster::kept_since(), this leaves a margin for the time that lines take to reach a store.
std::uint64_t accepted_age_ms(std::uint64_t period_ms) {
  constexpr std::uint64_t never_too_old_ms = 60'000;
  return std::max(period_ms - std::min(window_ms, period_ms / 2), never_too_old_ms);
}

session::reply refuse_greeting(session::reason why, std::string text) {
  return session::refusal{static_cast<unsigned>(why), std::move(text), 0};
}

std::uint16_t port_of(const cluster::member& m, session::promise port) {
  const cluster::line_ports ports = cluster::line_ports_of(m.data);
  if (port == session::promise::fast) return ports.fast;
  return port == session::promise::durable ? ports.durable : ports.bulk;
}

// Returns the other ingesters in random order, because they may not all fit in the response.
std::vector<session::peer> other_ingesters(const ingester& in, session::promise port) {
  std::vector<session::peer> others;
  for (const cluster::member& m : in.members().all()) {
    // Agents may be able to reach the nodes that an isolated ingester takes to be down.
    const bool may_run = in_service(m) || (in.is_isolated() && m.state == cluster::state::dead);
    const std::uint16_t number = may_run ? port_of(m, port) : std::uint16_t{0};
    if (number == 0 || m.id == in.member()) continue;
    cluster::address at = m.data.gossip;
    at.port = number;
    others.push_back({m.id, format(at), takes_tls(m.data)});
  }
  in.environment().random.shuffle(others);
  return others;
}

}  // namespace

std::uint64_t window_of(session::promise as) {
  return as == session::promise::replicated ? replicated_window_bytes : window_bytes;
}

dates dates_now(const ingester& in, bool again) {
  const std::uint64_t now = clock_ms(in);
  const auto since = in.members().since_ms();
  const std::uint64_t latest = now + ahead_max_ms;
  if (!since) return {{now - std::min(now, kept_for_sure_ms), latest}, false};
  // The cutoff is only recomputed periodically. If the clock has been set back since then, the
  // cutoff is too recent, so estimate it instead.
  if (const std::uint64_t computed = in.members().since_computed_ms();
      computed > now + cutoff_step_max_ms) {
    return {{*since - std::min(*since, computed - now), latest}, false};
  }
  return {{again ? in.members().copies_since_ms() : *since, latest}, true};
}

std::function<std::uint64_t(std::string_view topic)> topic_cutoffs(const ingester& in) {
  const std::uint64_t now = std::min(in.members().since_computed_ms(), clock_ms(in));
  return [now, retention = in.updates().retention()](std::string_view topic) {
    const session::kept_times& periods = retention->periods;
    const auto rule = periods.topics.find(topic);
    const std::uint64_t period = rule != periods.topics.end() ? rule->second : periods.others_ms;
    return period == 0 ? 0 : now - std::min(now, accepted_age_ms(period));
  };
}

session::reply answer_greeting(const ingester& in, const session::greeting& g,
                               const line_sender& who, session::promise port) {
  const session::promise as = g.ack == session::promise::of_the_port ? port : g.ack;
  if (!in.labels_in_force()) {
    const std::string why = in.labels().why();
    // A sender without labels need not wait for the first store, because it can send plain lines.
    if (!why.empty() && (g.has_labels || !in.labels().lacks_only_store())) {
      return refuse_greeting(session::reason::unavailable,
                             "sessions are not available yet: " + why);
    }
    return refuse_greeting(session::reason::not_supported,
                           "sessions are not available, because this cluster has no store or has a "
                           "node that runs an older version");
  }
  if (as == session::promise::replicated) {
    std::string why = in.lacks_stores();
    if (!why.empty()) return refuse_greeting(session::reason::unavailable, std::move(why));
  }
  return welcome_now(in, g, who, port);
}

session::welcome welcome_now(const ingester& in, const session::greeting& g, const line_sender& who,
                             session::promise port) {
  const ingest::receiver_options& lines = in.receive_options();
  session::welcome w;
  w.window = window_of(g.ack == session::promise::of_the_port ? port : g.ack);
  w.max_line = lines.line_bytes_max;
  w.time_ms = clock_ms(in);
  w.since_ms = in.members().since_ms() ? dates_now(in, false).range.since_ms : 0;
  w.node = in.member();
  if (const ulid cluster = in.members().id_for_agents(); cluster != ulid{}) {
    w.cluster = format(cluster);
  }
  w.sessions = in.open_sessions();
  if (in.members().clock_wrong() || in.is_isolated()) w.sessions += unwelcome_sessions;
  w.topic = lines.topic;
  w.dynamic_topics = lines.mode == ingest::topic_mode::dynamic;
  w.hears_holdings = true;
  w.hears_losses = true;
  w.ingesters = other_ingesters(in, port);
  w.sends_updates = g.wants_updates;
  if (g.wants_updates) w.kept = in.updates().kept();
  // Hide the retention rules of topics that the sender may not write to.
  const auto is_forbidden_rule = [&who](const auto& rule) { return !who.may_write(rule.first); };
  if (w.kept) std::erase_if(w.kept->topics, is_forbidden_rule);
  return w;
}

}  // namespace oklog::node
