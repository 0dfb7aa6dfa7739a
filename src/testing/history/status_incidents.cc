#include "testing/history/status_incidents.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/coverage.h"
#include "testing/history/trouble.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration incident_length = 110s;
// The manual promises reports after one and five minutes. A request may have to time out first.
constexpr duration output_reported_within = 2min;
constexpr duration agent_reported_within = 6min;
constexpr duration removal_ends_within = 4min;

}  // namespace

status_incidents::status_incidents(const participants& parts, load& senders, status_reader& reader,
                                   status_operator& admin)
    : parts_(parts),
      senders_(senders),
      reader_(reader),
      admin_(admin),
      random_(parts.settings.seed ^ 0x696e6369) {}

env::awaitable<void> status_incidents::run() {
  struct incident {
    const char* name;
    env::awaitable<void> (status_incidents::*cause)();
    fault kind;  // `--without` removes the incident together with this kind of fault.
    bool is_possible;
  };
  const plan& p = parts_.settings;
  for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
    if (!parts_.nodes.gone(i)) nodes_.push_back(i);
  }
  std::vector<incident> all{
      {"a blocked link", &status_incidents::block_link, fault::cut, true},
      {"a disk that hangs", &status_incidents::hang_disk, fault::slow_disk, true},
      {"stopped stores", &status_incidents::stop_stores, fault::stop, true},
      {"an unreachable bucket", &status_incidents::block_bucket, fault::bucket_away, p.bucket},
      {"an unreachable destination", &status_incidents::block_destination, fault::cut,
       p.standing > 0},
      {"a cut-off agent", &status_incidents::cut_off_agent, fault::cut, p.agents > 0},
      {"a lost machine", &status_incidents::lose_machine, fault::gone, p.runs_remedies},
      {"a lost machine", &status_incidents::lose_machine, fault::gone, p.runs_remedies}};
  random_.shuffle(all);
  random_.shuffle(nodes_);
  for (const std::size_t i : nodes_) {
    if (cluster::has_store(parts_.nodes.role(i))) stores_.push_back(i);
    if (cluster::has_ingest(parts_.nodes.role(i))) ingesters_.push_back(i);
  }
  const auto chosen = std::ranges::find_if(
      all, [&p](const incident& i) { return i.is_possible && p.faults.contains(i.kind); });
  if (chosen == all.end() || nodes_.size() < 2) co_return;
  parts_.nodes.person().log.info("an incident begins",
                                 {{"cause", chosen->name}, {"store", text_of(stores_.front())}});
  ++parts_.tallies[std::string("status incidents with ") + chosen->name];
  auto causing = (this->*chosen->cause)();
  co_await std::move(causing);
  parts_.nodes.person().log.info("the incident ends");
}

env::awaitable<void> status_incidents::send_lines(std::size_t ingester) {
  std::vector<std::uint64_t> batch = senders_.new_batch(5, random_);
  (void)co_await senders_.send_batch(ingester, std::move(batch), promise::on_disk, random_);
}

env::awaitable<void> status_incidents::hold_fault(duration length) {
  affects_queries_ = true;
  co_await parts_.world.loop().sleep(length);
  affects_queries_ = false;
}

env::awaitable<void> status_incidents::expect_problem(std::string code, std::string cause) {
  for (const std::size_t node : nodes_) {
    const std::optional<status_reading> reading = co_await reader_.read(node);
    if (reading && std::ranges::count(reading->problems, code, &api::notice::code) > 0) continue;
    parts_.fail("R11: " + cause + ", but the status of " + text_of(node) + " says " +
                (reading ? reading->text() : "nothing"));
  }
  ++parts_.tallies["status checks of `" + code + "`"];
}

// If there is a third node, gossip finds a way around the link, so no node is declared down.
env::awaitable<void> status_incidents::block_link() {
  const std::size_t from = stores_.front();
  const std::size_t to = nodes_[nodes_.front() == from ? 1 : 0];
  parts_.world.net().clog(text_of(from), text_of(to), incident_length);
  for (const std::size_t ingester : ingesters_) co_await send_lines(ingester);
  co_await hold_fault(incident_length);
}

// The node keeps gossiping and serving requests that do not need its disk.
env::awaitable<void> status_incidents::hang_disk() {
  for (const std::size_t ingester : ingesters_) co_await send_lines(ingester);
  sim::host& machine = parts_.nodes.host(nodes_.front());
  // All operations that are waiting finish when the disk recovers.
  for (duration left = incident_length; left > 0s; left -= 1s) {
    machine.set_pool_delay(left, left);
    co_await hold_fault(1s);
  }
  machine.set_pool_delay(20us, 1ms);
}

// So few stores remain that new lines stay in the queue, unless the replication factor is 1.
env::awaitable<void> status_incidents::stop_stores() {
  const std::size_t ingester = ingesters_.front();
  std::size_t running = stores_.size();
  for (const std::size_t store : stores_) {
    if (store == ingester || running < parts_.settings.factor) continue;
    parts_.nodes.stop(store);
    --running;
  }
  co_await parts_.world.loop().sleep(5s);
  co_await send_lines(ingester);
  co_await hold_fault(incident_length);
  parts_.nodes.start_all();
}

// Only one store is affected, so the other stores have nothing to report.
env::awaitable<void> status_incidents::block_bucket() {
  const std::string& bucket = parts_.nodes.bucket().host().name();
  parts_.world.net().clog(text_of(stores_.front()), bucket, incident_length);
  co_await hold_fault(incident_length);
}

env::awaitable<void> status_incidents::block_destination() {
  sim::network& net = parts_.world.net();
  const bool refuses = random_.chance(1, 2);
  net.refuse("hook", refuses);
  for (const std::size_t node : nodes_) {
    if (refuses) net.reset(text_of(node), "hook");
    if (!refuses) net.block(text_of(node), "hook");
  }
  co_await send_lines(ingesters_.front());
  co_await parts_.world.loop().sleep(output_reported_within);
  co_await expect_problem("standing_query_stuck", "an output cannot deliver its lines");
  net.refuse("hook", false);
  net.heal();
}

env::awaitable<bool> status_incidents::is_backlog_known(std::string agent) {
  const std::string url = parts_.nodes.url(stores_.front(), "/store/query?summary=1&q=nothing");
  const reply r = co_await reader_.send(http::method::get, url, 30s);
  const auto summary = parse_summary(trim(r.body));
  if (!summary || !summary->covered.sources) co_return false;
  co_return std::ranges::any_of(summary->covered.sources->holding, [&agent](const auto& holder) {
    return holder.host == agent && holder.lines > 0;
  });
}

// At first, the agent only stops receiving acknowledgements, so it can still report its backlog.
env::awaitable<void> status_incidents::cut_off_agent() {
  sim::network& net = parts_.world.net();
  const std::string& agent = parts_.forwarders.name(0);
  for (const std::size_t node : nodes_) net.block(text_of(node), agent);
  parts_.forwarders.write_lines(0, random_);
  co_await parts_.world.loop().sleep(20s);
  for (const std::size_t node : nodes_) net.block(agent, text_of(node));
  parts_.forwarders.write_lines(0, random_);
  const bool is_known = co_await is_backlog_known(agent);
  if (is_known) {
    co_await parts_.world.loop().sleep(agent_reported_within);
    co_await expect_problem("agent_stuck", "the agent " + agent + " cannot deliver its lines");
  }
  net.heal();
}

// The machine either stops cleanly first, or fails with lines in its queue. It may be replaced.
env::awaitable<void> status_incidents::lose_machine() {
  fleet& machines = parts_.nodes;
  const std::size_t node = nodes_.front();
  const std::vector<std::string> ids = parts_.disks.member_ids(node);
  if (cluster::has_ingest(machines.role(node))) co_await send_lines(node);
  if (random_.chance(1, 2)) {
    machines.stop(node);
    co_await parts_.world.loop().sleep(parts_.settings.settings.drain_timeout + 2s);
  }
  const fault kind = random_.chance(1, 2) ? fault::gone : fault::wipe;
  const std::size_t lost_before = parts_.faults.lost_members().size();
  parts_.faults.begin({kind, {}, {}, node});
  const bool has_lost_lines = !parts_.disks.lost_line().empty();
  co_await parts_.world.loop().sleep(1s * static_cast<int>(1 + random_.below(20)));
  machines.start(node);
  // The fault does not happen if the machine is indispensable.
  if (parts_.faults.lost_members().size() == lost_before) co_return;
  affects_queries_ = true;
  co_await check_removal(ids.back(), has_lost_lines);
  affects_queries_ = false;
}

// Waits for the operator to remove the node, which must take at most one command (rule K52).
env::awaitable<void> status_incidents::check_removal(std::string id, bool has_lost_lines) {
  const duration deadline = parts_.world.elapsed() + removal_ends_within;
  std::optional<status_reading> reading;
  while (parts_.world.elapsed() < deadline && !(reading && reading->problems.empty())) {
    co_await parts_.world.loop().sleep(15s);
    reading = co_await reader_.read(nodes_.back());
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
  if (admin_.commands_run_for(id).size() > 1) {
    parts_.fail("K52: the status suggested two commands in turn to remove the node " + id);
  }
  if (!has_lost_lines || !reading || !reading->problems.empty()) co_return;
  ++parts_.tallies["status checks of an accepted loss"];
  if (std::ranges::count(reading->verdict.losses, "node_lines_lost", &loss::entry::code) == 0) {
    parts_.fail("R11: lines were lost with the node " + id + ", but the loss log omits this");
  }
}

}  // namespace oklog::history
