#include "features/standing/node/journal_service.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "features/standing/alert_rule.h"
#include "features/standing/alert_state.h"
#include "oklog/api/saved_question.h"
#include "oklog/cluster/abilities.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration maintain_every = std::chrono::seconds(5);
constexpr unsigned rounds_to_spread = 12;   // Journals are replicated once a minute.
constexpr unsigned rounds_to_remove = 120;  // Obsolete journals are removed every ten minutes.
// After the stores have changed, a job may still run on two of them for this many rounds.
constexpr unsigned rounds_to_settle = 6;
// A journal is copied to this many stores, so the next owner has it even after several failures.
constexpr std::size_t spread_max = 5;
constexpr std::size_t drained_replicas = 2;
constexpr duration hand_over_poll = std::chrono::milliseconds(10);
constexpr duration journal_fetch_wait = std::chrono::seconds(8);
// These constants limit concurrent operations. Otherwise, thousands of jobs that start or fire
// together would exhaust the thread pool and other stores' connections, and lose state to timeouts.
constexpr std::size_t journal_reads_max = 4;
constexpr std::size_t journal_writes_max = 4;
// Allows one journal for each document, and the same number again for deleted documents.
constexpr std::size_t journals_max = 2 * document::documents_max;

std::string file_name(const api::journal_id& which) {
  return which.title.kind + "." + which.title.name + "." + format(which.born);
}

// Parses a file name of the form KIND.NAME.BORN.NUMBER, where NAME may contain dots.
std::optional<api::journal_id> parse_file_name(std::string_view name) {
  const auto take_last = [&name]() -> std::string_view {
    const std::size_t dot = name.rfind('.');
    if (dot == name.npos) return {};
    const std::string_view last = name.substr(dot + 1);
    name = name.substr(0, dot);
    return last;
  };
  (void)take_last();
  const auto born = parse_ulid(take_last());
  const std::size_t dot = name.find('.');
  if (!born || dot == name.npos) return std::nullopt;
  const document::title title{std::string(name.substr(0, dot)), std::string(name.substr(dot + 1))};
  return api::journal_id{title, *born};
}

class journal_handle final : public state_journal {
 public:
  journal_handle(std::shared_ptr<replicated_journal> all, turns& reads, turns& writes)
      : all_(std::move(all)), reads_(reads), writes_(writes) {}

  env::awaitable<result<std::vector<std::string>>> read() override {
    turn mine(reads_);
    CO_TRY(co_await mine.wait());
    co_return co_await all_->read();
  }
  env::awaitable<result<std::vector<std::string>>> read_new() override {
    if (!all_->has_news()) co_return std::vector<std::string>();
    turn mine(reads_);
    CO_TRY(co_await mine.wait());
    co_return co_await all_->read_new();
  }
  bool has_read(const ulid& store) const override { return all_->has_read(store); }
  env::awaitable<result<>> add(std::string piece) override {
    turn mine(writes_);
    CO_TRY(co_await mine.wait());
    co_return co_await all_->add(std::move(piece));
  }
  env::awaitable<result<>> add_locally(std::string piece) override {
    return all_->add_locally(std::move(piece));
  }
  env::awaitable<result<>> replace(std::string whole) override {
    std::string replaced = all_->seen();  // The job may read further entries during the wait.
    turn mine(writes_);
    CO_TRY(co_await mine.wait());
    co_return co_await all_->replace(std::move(whole), std::move(replaced));
  }
  std::size_t loose_bytes() const override { return all_->loose_bytes(); }

 private:
  std::shared_ptr<replicated_journal> all_;
  turns& reads_;
  turns& writes_;
};

}  // namespace

bool is_gone(const document::document_set& all, const api::journal_id& which, wall_time now) {
  const document::edition* const e = all.newest(which.title);
  if (e == nullptr || (!e->deleted && e->born == which.born)) return false;
  const auto written = wall_time(std::chrono::milliseconds(e->written_ms));
  return now - written > journal_retention;
}

journal_service::journal_service(env::environment env, const membership& members,
                                 const std::string& store_directory, before rank, gone is_gone)
    : env_(env),
      members_(members),
      directory_(store_directory + "/standing"),
      rank_(std::move(rank)),
      is_gone_(std::move(is_gone)),
      client_(env),
      exchanges_(env.loop),
      reads_(env.loop, journal_reads_max),
      writes_(env.loop, journal_writes_max) {}

result<std::shared_ptr<journal_disk>> journal_service::disk_of(const api::journal_id& which) {
  const auto known = disks_.find(which);
  if (known != disks_.end()) return known->second;
  if (disks_.size() >= journals_max)
    return fail(errc::no_space, "there are too many alerts and managed outputs");
  auto disk = make_disk(which);
  disks_.emplace(which, disk);
  return disk;
}

// Only alerts need a filter, because the journal of a managed output contains nothing but IDs.
checkpoint_filter journal_service::filter_for_alert(const api::journal_id& which) const {
  if (erasures_ == nullptr || erasures_->in_force()->listed->empty()) return {};
  erased_ptr list = erasures_->in_force()->listed;
  if (text_of_ && !list->closed().empty()) {
    const auto rule = standing::parse_alert(text_of_(which));
    if (rule) list = api::erased_for(rule->question, list);
  }
  return [list](std::string& bytes) {
    auto state = standing::alert_state::decode(bytes);
    if (!state || !state->drop_erased(*list)) return false;
    bytes = state->encode();
    return true;
  };
}

std::shared_ptr<journal_disk> journal_service::make_disk(const api::journal_id& which) {
  auto disk = std::make_shared<journal_disk>(env_, directory_, file_name(which));
  if (which.title.kind == "alert")
    disk->set_filter([this, which] { return filter_for_alert(which); });
  return disk;
}

std::vector<journal_peer> journal_service::others(const document::title& of) const {
  std::vector<journal_peer> out;
  for (const cluster::member& m : members_.others()) {
    const bool keeps_journals =
        in_service(m) && has_store(m.data.role) && cluster::documents_known_by(m.data) > 0;
    if (keeps_journals) out.push_back({m.id, format(m.data.api()), members_.in_other_site(m.id)});
  }
  std::sort(out.begin(), out.end(), [&](const journal_peer& a, const journal_peer& b) {
    return a.in_other_site != b.in_other_site ? a.in_other_site : rank_(of, a.id, b.id);
  });
  return out;
}

std::unique_ptr<state_journal> journal_service::open(const document::title& of, const ulid& born) {
  const api::journal_id which{of, born};
  std::shared_ptr<journal_disk>& disk = disks_[which];
  if (!disk) disk = make_disk(which);
  auto all = std::make_shared<replicated_journal>(env_, client_, which, store(), disk,
                                                  [this, of] { return others(of); });
  running_.emplace(which, all);
  return std::make_unique<journal_handle>(std::move(all), reads_, writes_);
}

env::awaitable<result<>> journal_service::take_pieces(api::journal_id which, std::string pieces) {
  CO_TRY_LET(const auto disk, disk_of(which));
  std::vector<checkpoint_entry> all = read_pieces(pieces);
  if (all.empty()) co_return fail(errc::invalid, "the request body contains no valid state");
  co_return co_await disk->add(std::move(all), true);
}

env::awaitable<result<>> journal_service::fetch_pieces(api::journal_id which, ulid from) {
  CO_TRY_LET(const auto disk, disk_of(which));
  const auto api = members_.api_of_store(format(from));
  if (!api) co_return fail(errc::unavailable, "that store is unavailable");
  CO_TRY_LET(std::string known, co_await disk->known());
  auto asking = client_.ask(*api, from, which, std::move(known));
  CO_TRY_LET(const std::string pieces,
             co_await env::with_timeout(env_.loop, journal_fetch_wait, "fetching the saved state",
                                        std::move(asking)));
  co_return co_await disk->add(read_pieces(pieces), true);
}

env::awaitable<result<std::string>> journal_service::pieces_except(api::journal_id which,
                                                                   std::string known) {
  CO_TRY_LET(const checkpoint_id_set theirs, checkpoint_id_set::decode(known));
  CO_TRY_LET(const auto disk, disk_of(which));
  CO_TRY_LET(const std::vector<checkpoint_entry> pieces, co_await disk->read());
  std::string out;
  for (const checkpoint_entry& p : pieces) {
    if (!theirs.has(p.id)) put_piece(out, p);
  }
  co_return out;
}

env::awaitable<void> journal_service::run() {
  co_await find_journals();
  co_await env::every(
      env_.loop, maintain_every, [this] { return maintain(); }, env::first_run::after_pause);
  exchanges_.stop();
  co_await exchanges_.join();
}

// A journal's other replica may be on a store that has only just left too.
env::awaitable<void> journal_service::hand_over(duration longest) {
  leaving_ = true;
  note_member_changes();
  env::task_group offers(env_.loop);
  for (auto& [id, all] : due_exchanges()) offers.spawn(exchange(peers_.at(id), std::move(all)));
  const boot_time end = env_.clock.boot() + longest;
  for (bool stopped = false; !stopped && offers.size() > 0 && env_.clock.boot() < end;) {
    co_await env_.loop.sleep(hand_over_poll);
    stopped = co_await env::is_cancelled();
  }
  offers.stop();
  co_await offers.join();
}

env::awaitable<void> journal_service::find_journals() {
  const auto all = co_await list_journals();
  if (!all) co_return;  // The next round will try again.
  for (const api::journal_id& which : *all) (void)disk_of(which);
  found_ = *all;
}

env::awaitable<void> journal_service::maintain() {
  ++round_;
  if (!found_) co_await find_journals();
  std::erase_if(running_, [](const auto& job) { return job.second.expired(); });
  note_member_changes();
  for (auto& [id, all] : due_exchanges()) {
    peers_.at(id)->busy = true;
    exchanges_.spawn(exchange(peers_.at(id), std::move(all)));
  }
  const auto jobs = running_;
  for (const auto& job : jobs) {
    const std::shared_ptr<replicated_journal> one = job.second.lock();
    if (one && !one->has_replica()) (void)co_await one->find_replica();  // Retried next round.
  }
  if (round_ % rounds_to_remove == 0) co_await remove_gone();
}

void journal_service::note_member_changes() {
  std::map<ulid, std::pair<std::uint64_t, bool>> stores;
  for (const cluster::member& m : members_.all()) {
    if (in_service(m) && has_store(m.data.role)) stores[m.id] = {m.incarnation, is_draining_(m.id)};
  }
  if (stores == stores_) return;
  if (stores[store()].second != stores_[store()].second) peers_.clear();
  // A store that has restarted may have come back with an older disk.
  std::erase_if(peers_, [&](const auto& peer) {
    return !stores.contains(peer.first) || stores[peer.first] != stores_[peer.first];
  });
  for (const auto& [id, state] : stores) peers_.try_emplace(id, std::make_shared<peer_progress>());
  stores_ = std::move(stores);
  changed_round_ = round_;
}

// Returns the other stores that should hold the journal. Draining stores still run jobs, so they
// receive it too, but they do not count towards the limit.
std::vector<journal_peer> journal_service::holders(const document::title& of) const {
  std::vector<journal_peer> all = others(of);
  // The store that runs the job needs the journal even if many stores are in other sites.
  const auto first = std::ranges::min_element(
      all, [&](const journal_peer& a, const journal_peer& b) { return rank_(of, a.id, b.id); });
  if (first != all.end()) std::rotate(all.begin(), first, first + 1);
  std::size_t size = 0;
  for (std::size_t staying = 0; size < all.size() && staying < spread_max; ++size) {
    if (!is_draining_(all[size].id)) ++staying;
  }
  all.resize(size);
  return all;
}

bool journal_service::has_entries(const api::journal_id& which, const journal_disk& disk) const {
  const bool stored =
      disk.own_writes() + disk.peer_writes() > 0 || (found_ && found_->contains(which));
  return stored && !is_gone_(which);
}

std::shared_ptr<replicated_journal> journal_service::running(const api::journal_id& which) const {
  for (auto [at, end] = running_.equal_range(which); at != end; ++at) {
    if (auto job = at->second.lock()) return job;
  }
  return nullptr;
}

// While the stores stay the same, only the store that writes a journal offers it: once a minute,
// and at once if the job has stopped or is about to move. After a change, every store does so.
std::map<ulid, std::vector<journal_service::journal_exchange>> journal_service::due_exchanges() {
  const unsigned calm_rounds = round_ - changed_round_;
  const bool unsettled = calm_rounds <= rounds_to_settle || is_draining_(store()) || leaving_;
  const bool retrying = std::ranges::any_of(peers_, [](const auto& p) { return p.second->failed; });
  std::map<ulid, std::vector<journal_exchange>> due;
  for (const auto& [which, disk] : disks_) {
    const std::shared_ptr<replicated_journal> job = running(which);
    // An older node does not offer the entries that it wrote during a split, so they are fetched.
    for (const journal_peer& peer : job ? others(which.title) : std::vector<journal_peer>()) {
      const bool needed = !job->has_fetched(peer.id) || calm_rounds == rounds_to_settle;
      if (needed && !peers_.at(peer.id)->busy) due[peer.id].push_back({which, peer, true});
    }
    const bool is_idle = !job && disk->own_writes() == 0 && !unsettled && !retrying;
    if (is_idle || !has_entries(which, *disk)) continue;
    const std::vector<journal_peer> all = holders(which.title);
    for (const journal_peer& peer : all) {
      const peer_progress& progress = *peers_.at(peer.id);
      const auto known = progress.writes.find(which);
      const bool offered = known != progress.writes.end();
      if ((progress.busy && !leaving_) ||
          (offered && known->second == disk->own_writes() + disk->peer_writes()))
        continue;
      const bool is_owner = peer.id == all.front().id && rank_(which.title, peer.id, store());
      const bool is_regular = job && !job->is_replica(peer.id) && round_ % rounds_to_spread == 0;
      const bool is_final = disk->own_writes() > 0 && (!job || is_owner);
      if (!unsettled && !progress.failed && !is_regular && !is_final) continue;
      // The store that runs a job is waiting for these entries, so they go first.
      std::vector<journal_exchange>& list = due[peer.id];
      list.insert(is_owner ? list.begin() : list.end(), {which, peer, false});
    }
  }
  return due;
}

// Each peer has its own task, so that an unresponsive store does not delay the others.
env::awaitable<void> journal_service::exchange(std::shared_ptr<peer_progress> progress,
                                               std::vector<journal_exchange> all) {
  progress->failed = false;
  for (const journal_exchange& next : all) {
    const auto disk = disks_.find(next.which);
    result<> done;
    if (next.fetch) {
      const std::shared_ptr<replicated_journal> job = running(next.which);
      if (job) done = co_await job->fetch(next.peer);
    } else if (disk != disks_.end()) {
      const std::uint64_t writes = disk->second->own_writes() + disk->second->peer_writes();
      auto offering = client_.offer(next.peer.api, next.peer.id, next.which, store());
      done = co_await env::with_timeout(env_.loop, journal_offer_wait, "offering the saved state",
                                        std::move(offering));
      if (done) progress->writes[next.which] = writes;
    }
    if (done) continue;
    progress->failed = true;
    if (done.error().code == errc::timeout || done.error().code == errc::cancelled) break;
  }
  progress->busy = false;
}

std::size_t journal_service::pending_journals() const {
  if (!is_draining_(store())) return 0;
  // Until maintain() has noticed the drain, the earlier offers prove nothing.
  const bool noticed = stores_.contains(store()) && stores_.at(store()).second;
  std::size_t pending = 0;
  for (const auto& [which, disk] : disks_) {
    if (!has_entries(which, *disk)) continue;
    std::size_t staying = 0;
    std::size_t confirmed = 0;
    for (const journal_peer& peer : holders(which.title)) {
      if (is_draining_(peer.id)) continue;
      ++staying;
      const auto progress = peers_.find(peer.id);
      if (progress != peers_.end() && progress->second->writes.contains(which)) ++confirmed;
    }
    if (!noticed || confirmed < std::clamp<std::size_t>(staying, 1, drained_replicas)) ++pending;
  }
  return found_ ? pending : std::max<std::size_t>(pending, 1);
}

env::awaitable<result<std::set<api::journal_id>>> journal_service::list_journals() {
  const auto look = [this] { return env_.fs.list(directory_); };
  const auto files = co_await env::offload(env_.loop, look);
  std::set<api::journal_id> all;
  if (!files && files.error().code == errc::not_found) co_return all;
  if (!files) co_return files.error();
  for (const env::dir_entry& f : *files) {
    if (const auto which = parse_file_name(f.name)) all.insert(*which);
  }
  co_return all;
}

env::awaitable<result<>> journal_service::scrub() {
  CO_TRY_LET(const std::set<api::journal_id> all, co_await list_journals());
  result<> outcome;
  for (const api::journal_id& which : all) {
    if (which.title.kind != "alert") continue;
    CO_TRY_LET(const auto disk, disk_of(which));
    const result<> rewritten = co_await disk->rewrite();
    if (!rewritten) outcome = with_context(which.title.name, rewritten.error());
  }
  co_return outcome;
}

env::awaitable<void> journal_service::remove_gone() {
  const auto all = co_await list_journals();
  if (!all) co_return;  // The next round will try again.
  for (const api::journal_id& which : *all) {
    if (!is_gone_(which)) continue;
    const auto disk = disk_of(which);
    if (!disk) continue;
    const auto removed = co_await (*disk)->remove();
    if (removed) {
      disks_.erase(which);
      for (const auto& [id, progress] : peers_) progress->writes.erase(which);
      continue;
    }
    env_.log.warn("cannot remove the state of a deleted standing query",
                  {{"name", which.title.name}, {"err", removed.error().what}});
  }
}

}  // namespace oklog::node
