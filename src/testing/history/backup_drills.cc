#include "testing/history/backup_drills.h"

#include <algorithm>

#include "features/backup/node/fill_directory.h"
#include "testing/history/disk_judge.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

const std::string backup_path = "/backup";
constexpr duration restored_start_patience = 30s;
constexpr duration peers_expected_for = 5s;

env::awaitable<void> run_restored_node(node::process& process) {
  (void)co_await process.run();
}

}  // namespace

backup_drills::backup_drills(const participants& parts, admin_machine& machine,
                             rule_replicas& replicas, const rule_changes& changes)
    : parts_(parts),
      machine_(machine),
      replicas_(replicas),
      changes_(changes),
      host_(parts.world.add_host("vault")) {
  host_.disk().plant_directory(backup_path);
}

env::awaitable<void> backup_drills::watch_clocks() {
  while (true) {
    clock_samples_.emplace_back(parts_.world.elapsed(), parts_.disks.newest_clock());
    co_await parts_.world.loop().sleep(500ms);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
  }
}

env::awaitable<void> backup_drills::run() {
  const duration begun = parts_.world.elapsed();
  for (const fault_event& event : parts_.settings.events) {
    if (event.what != fault::backup) continue;
    const duration wait = std::max(begun + event.at - parts_.world.elapsed(), duration::zero());
    co_await parts_.world.loop().sleep(wait);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
    co_await drill(event);
  }
}

// In a third of the drills, the backup's machine loses power during the run or just after it.
env::awaitable<void> backup_drills::drill(fault_event event) {
  prng random(event.where);
  const std::optional<std::size_t> store = parts_.nodes.some_store(random);
  if (!store) co_return;
  const bool loses_power = event.other % 3 == 0;
  if (loses_power) host_.crash_before_operation(1 + event.amount % 80);
  (void)co_await update(*store);
  if (loses_power) {
    co_await parts_.world.loop().sleep(1ms);  // The rest of the machine fails just after its disk.
    parts_.tallies["backup runs that a power failure interrupted"] += host_.alive() ? 0 : 1;
    if (host_.alive()) host_.crash();
    host_.start();
  }
  if (promise_) co_await restore();
}

env::awaitable<void> backup_drills::back_up_healthy_cluster() {
  if (!parts_.settings.has(fault::backup)) co_return;
  prng random(parts_.settings.seed ^ 0x6261636b);
  const std::string problem = co_await update(parts_.nodes.some_store(random).value_or(0));
  if (!problem.empty()) co_return parts_.fail("K82: a healthy cluster's backup failed: " + problem);
  co_await restore();
}

env::awaitable<std::string> backup_drills::update(std::size_t store) {
  host_.step_wall_clock(parts_.nodes.host(store).env().clock.now() - host_.env().clock.now());
  const env::environment env = parts_.nodes.person(host_);
  auto directory = backup::backup_directory::open(env.fs, backup_path);
  if (!directory) {
    co_await parts_.world.loop().sleep(1ms);
    if (host_.alive()) parts_.fail("K82: the backup cannot be opened: " + directory.error().what);
    co_return directory.error().what;
  }
  backup_promise promise;
  promise.begun = parts_.world.elapsed();
  for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
    promise.replicas[i] = replicas_.generation(i);
  }
  for (std::uint64_t n = 0; n < parts_.book.size(); ++n) {
    if (parts_.book[n].given_up) promise.given_up.insert(n);
  }
  backup::backup_run run{env, std::move(*directory), {env, parts_.nodes.url(store, "")}};
  const backup::update_options options;
  const result<> done = co_await backup::update_backup(run, options);
  std::string problem = done ? "" : done.error().what;
  if (done && !run.report.missing.empty()) problem = run.report.missing.front();
  env.log.info("updated the backup", {{"store", text_of(store)},
                                      {"complete_to", format_rfc3339(run.dir.facts().complete_to)},
                                      {"gaps", backup::gaps_as_json(run.dir.facts().gaps).dump()},
                                      {"problem", problem}});
  if (done) note_promise(run, std::move(promise));
  co_return problem;
}

void backup_drills::note_promise(backup::backup_run& run, backup_promise promise) {
  const backup::manifest& facts = run.dir.facts();
  promise.was_complete = facts.complete;
  ++parts_.tallies[facts.complete ? "complete backup runs" : "incomplete backup runs"];
  // A line counts as accepted before the reported time only if that is true by every clock.
  for (const auto& [elapsed, newest_clock] : clock_samples_) {
    if (elapsed <= promise.begun && newest_clock < facts.complete_to) promise.complete_to = elapsed;
  }
  std::erase_if(promise.replicas, [&](const auto& replica) {
    const auto& [node, generation] = replica;
    const std::string id = id_of(parts_.nodes.host(node).stored(), replicas_.home(node));
    const auto is_node = [&id](const backup::node_report& report) {
      return format(report.id) == id;
    };
    return generation != replicas_.generation(node) ||
           std::ranges::none_of(run.found.nodes, is_node);
  });
  // A backup has only the lines that were on the stores' disks.
  answer_claim& lines = promise.lines;
  lines.coverage = claim::complete;
  lines.gives_up = !facts.gaps.empty();
  const plan& settings = parts_.settings;
  lines.since_ms = unix_ms(parts_.disks.newest_clock() - settings.settings.st.log.retention.retain);
  if (settings.keeps) {
    lines.since_ms = 0;
    for (const std::string& topic : {unruled_topic, ruled_topics[0], ruled_topics[1]}) {
      lines.kept_from_ms[topic] = parts_.retention_periods.of(topic).off_disks;
      lines.since_ms = std::max(lines.since_ms, lines.kept_from_ms[topic]);
    }
  }
  promise_ = std::move(promise);
}

// The node has the old cluster's flags, but it must neither join that cluster nor use its bucket.
node::config backup_drills::restored_config() const {
  node::config config = parts_.settings.settings;
  const std::string directory = "/restored" + std::to_string(restores_);
  config.ingest = config.store = true;
  config.in.path = directory + "/ingest";
  config.st.log.path = directory + "/store";
  for (std::size_t i = 0; i < parts_.settings.roles.size(); ++i) {
    config.gossip.peers.push_back({text_of(i), 7659, env::lookup_kind::system});
  }
  if (parts_.settings.bucket) {
    bucket::client_options& client = config.st.bucket.client;
    client.where = {sim::s3_server::bucket, std::string(bucket_prefix)};
    client.endpoint = parts_.nodes.bucket().endpoint();
    client.host_style = false;
    client.keys = {sim::s3_server::key_id, sim::s3_server::secret, ""};
  }
  return config;
}

env::awaitable<void> backup_drills::restore() {
  ++restores_;
  const node::config config = restored_config();
  backup::restore_options options;
  options.backup = backup_path;
  options.target = config.st.log.path;
  const auto restored = backup::fill_directory(host_.env(), options);
  if (!restored) co_return parts_.fail("K82: the restore failed: " + restored.error().what);

  const auto documents = document::document_set::parse(
      host_.disk().contents(options.target + "/documents.json").value_or(""));
  if (!documents) co_return parts_.fail("K82: the restored documents are damaged");
  std::string violation = changes_.check(*documents, [this](const saved_change& change) {
    const auto was_read = [this](const auto& holder) {
      return std::ranges::count(promise_->replicas, holder) > 0;
    };
    return promise_->was_complete && change.acknowledged_at < promise_->begun &&
           std::ranges::any_of(change.holders, was_read);
  });

  node::process process(host_.env(), config);
  env::task_group running(parts_.world.loop());
  running.spawn(run_restored_node(process));
  const duration deadline = parts_.world.elapsed() + restored_start_patience;
  bool cancelled = false;
  while (!process.ready() && !cancelled && parts_.world.elapsed() < deadline) {
    co_await parts_.world.loop().sleep(200ms);
    cancelled = co_await env::is_cancelled();
  }
  // A node that has -peer flags reports partial results until it stops expecting their erasures.
  if (parts_.settings.erases) co_await parts_.world.loop().sleep(peers_expected_for);
  if (violation.empty()) {
    violation = co_await check_restored_node(http::url_of(host_.ip() + ":7650", ""));
  }
  process.stop();
  co_await running.join();
  cancelled = co_await env::is_cancelled();
  if (cancelled) co_return;
  ++parts_.tallies["restored backups"];
  if (!violation.empty()) parts_.fail("K82: in a restored backup, " + violation);
}

env::awaitable<std::string> backup_drills::check_restored_node(std::string url) {
  const reply status = co_await machine_.get(url + "/-/status");
  if (status.status != 200) {
    co_return "the status request fails with " + std::to_string(status.status) + " " + status.body;
  }
  const json report = parse_json(status.body);
  const auto is_hold = [](const json& problem) {
    return text_in(problem, "code") == "cluster_on_hold";
  };
  if (std::ranges::none_of(list_in(report, "attention_codes"), is_hold)) {
    co_return "the cluster is not on hold: " + member_in(report, "attention_codes").dump();
  }
  const reply found = co_await machine_.get(url + "/store/query?from=" + format(ulid_min) +
                                            "&to=" + format(ulid_max));
  if (found.status != 200) co_return "a query fails: " + found.body;
  if (promise_->was_complete && http::find(found.trailers, "X-Oklog-Coverage") == "partial") {
    co_return "a result is partial: " +
        std::string(http::find(found.trailers, "X-Oklog-Summary").value_or(""));
  }
  const result<> verdict = check_lines(found.body);
  if (!verdict) co_return verdict.error().what;
  const reply members = co_await machine_.get(url + "/-/cluster");
  const json cluster = parse_json(members.body);
  co_return list_in(cluster, "members").size() == 1 ? "" : "the node has joined the old cluster";
}

result<> backup_drills::check_lines(const std::string& body) {
  ledger& book = parts_.book;
  const question everything;
  TRY_LET(const std::vector<answer_line> lines, read_lines(body));
  TRY(check_sound(everything, lines, book));
  // The ledger has no time of acknowledgement for an agent's line, so the line may be newer than
  // the backup. The backup must report its loss only if that loss was accepted before the run.
  ledger expected = book;
  for (std::uint64_t n = 0; n < book.size(); ++n) {
    const bool was_given_up_later = book[n].given_up && !promise_->given_up.contains(n);
    if (was_given_up_later && book[n].kept == promise::none) expected.drop_unseen(n);
  }
  TRY(check_complete(everything, promise_->lines, promise_->complete_to, lines, expected));
  if (promise_->was_complete) {
    TRY(check_hidden(promise_->lines, promise_->begun, lines, book));
  }
  // Without -prune, a later run removes only erased lines, even if it is interrupted.
  std::set<ulid> records;
  for (const answer_line& line : lines) records.insert(line.id);
  for (const ulid& id : restored_records_) {
    if (records.contains(id) || book.may_be_erased(id)) continue;
    return fail(errc::corruption, "the record " + format(id) + " of an earlier run is missing");
  }
  parts_.tallies["restored lines"] += records.size();
  restored_records_ = std::move(records);
  return {};
}

}  // namespace oklog::history
