#include "testing/history/quiet.h"

#include <algorithm>

#include "oklog/api/catalogue_api.h"
#include "oklog/base/json.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration reply_wait = 20s;

constexpr duration stuck_queue_patience = std::chrono::minutes(3);

std::string label(std::size_t node) {
  return "n" + std::to_string(node);
}

double metric(const std::string& text, const std::string& name) {
  const std::size_t at = text.find("\n" + name + " ");
  if (at == text.npos) return 0;
  return std::strtod(text.c_str() + at + name.size() + 2, nullptr);
}

// Of an hour that the other stores have moved to the bucket.
bool has_damaged_last_copy(const std::vector<store_catalogue>& all) {
  for (const store_catalogue& store : all) {
    for (const catalogue_partition& p : store.partitions) {
      const auto moved = [&p](const store_catalogue& c) {
        return c.passed(p.where.window, p.topics);
      };
      if (p.damaged && std::ranges::any_of(all, moved)) return true;
    }
  }
  return false;
}

}  // namespace

quiet::quiet(sim::world& world, fleet& nodes, disk_judge& disks, bucket_judge& objects,
             questions& asker, erasing_admin& admin, const plan& p)
    : world_(world),
      nodes_(nodes),
      disks_(disks),
      objects_(objects),
      asker_(asker),
      admin_(admin),
      plan_(p) {}

env::awaitable<void> quiet::look_for_ever(duration every) {
  while (true) {
    co_await world_.loop().sleep(every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if ((acquainted_ && !at_rest_) || reached_) continue;
    const std::uint64_t look_number = ++looks_;
    std::string found = co_await look();
    if (look_number != looks_) continue;
    if ((plan_.keeps || plan_.erases) && found != why_not_)
      nodes_.person().log.info("look", {{"found", found}});
    why_not_ = std::move(found);
    if (why_not_.empty()) (at_rest_ ? reached_ : acquainted_) = true;
  }
}

void quiet::begin_again() {
  at_rest_ = true;
  reached_ = false;
  queued_since_.clear();
  ++looks_;
}

void quiet::forget(const std::vector<std::string>& members) {
  to_forget_.insert(members.begin(), members.end());
  begin_again();
}

void quiet::end_drains(const std::set<std::size_t>& told) {
  const std::vector<std::size_t> all = present();
  const auto has_store = [this](std::size_t i) { return cluster::has_store(nodes_.role(i)); };
  const auto stores = std::count_if(all.begin(), all.end(), has_store);
  for (const std::size_t i : told) {
    if (nodes_.gone(i)) continue;
    const bool goes_on = !drains_ && stores > plan_.factor;
    if (goes_on) drains_ = i;
    to_drain_[i] = goes_on;
  }
}

std::vector<std::size_t> quiet::present() const {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!nodes_.gone(i)) all.push_back(i);
  }
  return all;
}

env::awaitable<std::string> quiet::look() {
  if (!at_rest_) co_return co_await look_at_members();
  disks_.take_damaged_away();
  co_await tell_to_forget();
  co_await tell_to_drain();
  co_await restart_if_advised();
  // What costs nobody a request comes first: it is what takes longest to be well.
  std::string found = look_at_disks();
  if (found.empty()) found = co_await look_at_members();
  if (found.empty()) found = co_await look_at_stores();
  if (found.empty() && plan_.erases) found = co_await admin_.unfinished(!bucket_away_);
  if (!found.empty()) co_return found;
  co_return co_await look_at_answers();
}

std::string quiet::look_at_disks() {
  for (const std::size_t i : present()) {
    const std::size_t left = disks_.unconsumed(i);
    if (left > 0) return label(i) + " has not handed over " + std::to_string(left) + " segments";
  }
  std::string left = disks_.damage_left();
  if (left.empty()) left = disks_.surplus_left();
  // Where a directory could not be synced once, a name may be seen by all and not be on disk.
  const bool sure = !plan_.has(fault::io_errors) && !plan_.has(fault::sync_errors);
  if (left.empty() && sure) left = disks_.deficit_left();
  return left.empty() && all_due_ ? disks_.overdue() : left;
}

env::awaitable<void> quiet::tell_to_forget() {
  for (const std::string& id : to_forget_) {
    for (const std::size_t i : present()) {
      if (forgotten_.contains({i, id})) continue;
      const std::string target = "/-/forget?accept-loss&name=" + id;
      const reply r = co_await nodes_.ask(http::method::post, nodes_.url(i, target), reply_wait);
      if (r.status == 200 || r.status == 404) forgotten_.insert({i, id});
    }
  }
}

// A queue file that a disk error kept from being opened waits for the node's next start. The
// operator restarts a node only if its queue has been stuck for a while and its status advises a
// restart.
env::awaitable<void> quiet::restart_if_advised() {
  for (const std::size_t i : present()) {
    if (disks_.unconsumed(i) == 0) queued_since_.erase(i);
    const duration since = queued_since_.try_emplace(i, world_.elapsed()).first->second;
    if (world_.elapsed() - since < stuck_queue_patience || !nodes_.serves(i)) continue;
    queued_since_.erase(i);
    const reply r = co_await nodes_.ask(http::method::get, nodes_.url(i, "/-/status"), reply_wait);
    if (!r.body.contains("restart the node once the disk works")) continue;
    nodes_.stop(i);
    nodes_.start(i);
  }
}

env::awaitable<void> quiet::tell_to_drain() {
  const auto all = to_drain_;
  for (const auto& [i, on] : all) {
    const std::string target = on ? "/-/drain" : "/-/drain?cancel";
    const reply r = co_await nodes_.ask(http::method::post, nodes_.url(i, target), reply_wait);
    if (r.status == 200) to_drain_.erase(i);
  }
}

env::awaitable<std::string> quiet::look_at_members() {
  const std::vector<std::size_t> all = present();
  for (const std::size_t i : all) {
    if (!nodes_.serves(i)) co_return label(i) + " does not run";
    const reply r = co_await nodes_.ask(http::method::get, nodes_.url(i, "/-/cluster"), reply_wait);
    const auto body = parse_json(r.body);
    if (r.status != 200 || !body.is_object()) co_return label(i) + " does not say whom it knows";
    std::size_t alive = 0;
    for (const auto& m : body["members"]) alive += m["state"] == "alive" ? 1 : 0;
    if (alive != all.size()) {
      co_return label(i) + " knows " + std::to_string(alive) + " living members of " +
          std::to_string(all.size());
    }
  }
  if (!at_rest_) co_return "";
  for (const std::size_t i : all) {
    const bool known = !cluster::has_ingest(nodes_.role(i)) || disks_.heard(i);
    if (!known) co_return "not every store knows that the ingester of " + label(i) + " is there";
  }
  co_return "";
}

env::awaitable<std::string> quiet::look_at_stores() {
  std::vector<store_catalogue> held;
  for (const std::size_t i : present()) {
    if (!cluster::has_store(nodes_.role(i))) continue;
    const reply r =
        co_await nodes_.ask(http::method::get, nodes_.url(i, "/store/_catalogue"), reply_wait);
    auto catalogue = api::parse_catalogue(r.body);
    if (r.status != 200 || !catalogue) co_return label(i) + " does not say what it holds";
    if (drains_ == i && !catalogue->partitions.empty()) {
      co_return label(i) + " drains, and still holds " + format(catalogue->partitions[0].where);
    }
    held.push_back(std::move(*catalogue));
  }
  const std::string differs = compare(held);
  if (!differs.empty()) co_return differs;
  const bool stranded = bucket_away_ && has_damaged_last_copy(held);
  co_return co_await look_at_gauges(stranded);
}

env::awaitable<std::string> quiet::look_at_gauges(bool may_miss_copies) {
  std::uint64_t repaired = 0;
  for (const std::size_t i : present()) {
    if (!cluster::has_store(nodes_.role(i))) continue;
    const reply r = co_await nodes_.ask(http::method::get, nodes_.url(i, "/metrics"), reply_wait);
    if (r.status != 200) co_return label(i) + " shows no metrics";
    repaired += static_cast<std::uint64_t>(metric(r.body, "oklog_store_repaired_segments_total"));
    const double counted = metric(r.body, "oklog_store_replaced_segments_total");
    if (counted < static_cast<double>(disks_.replaced(i))) {
      co_return label(i) + " has not counted all damaged segments that it replaced";
    }
    if (!may_miss_copies && metric(r.body, "oklog_store_under_replicated_partitions") > 0) {
      co_return label(i) + " says that copies are missing";
    }
    if (metric(r.body, "oklog_store_replication_factor") != plan_.factor) {
      co_return label(i) + " does not say that " + std::to_string(plan_.factor) +
          " copies are made";
    }
  }
  repaired_ = std::max(repaired_, repaired);
  co_return "";
}

// Of every partition so many stores hold equal sets as copies are wanted, and nobody holds more.
std::string quiet::compare(const std::vector<store_catalogue>& all) const {
  std::set<partition> partitions;
  std::uint64_t floor = 0;
  for (const store_catalogue& c : all) {
    floor = std::max(floor, c.floor);
    for (const catalogue_partition& p : c.partitions) partitions.insert(p.where);
  }
  for (const partition& where : partitions) {
    if (plan_.keeps ? disks_.unwatched(where) : where.window < floor) continue;
    const catalogue_partition* largest = nullptr;
    for (const store_catalogue& c : all) {
      const catalogue_partition* p = c.find(where);
      const std::uint64_t most = largest == nullptr ? 0 : largest->digest.count;
      if (p != nullptr && p->digest.count > most) largest = p;
    }
    if (largest == nullptr) return format(where) + " has only erased records";
    unsigned equal = 0;
    for (const store_catalogue& c : all) {
      const catalogue_partition* p = c.find(where);
      if (p == nullptr) continue;
      if (!p->settled) return c.store_id + " has not settled " + format(where);
      equal += p->same_as(*largest) ? 1 : 0;
    }
    if (equal < std::min<std::size_t>(plan_.factor, all.size())) {
      return "only " + std::to_string(equal) + " stores have all of " + format(where);
    }
  }
  return "";
}

env::awaitable<std::string> quiet::look_at_answers() {
  std::vector<std::uint64_t> first;
  bool any = false;
  for (const std::size_t i : present()) {
    if (!cluster::has_store(nodes_.role(i))) continue;
    if (bucket_away_) {
      const std::string why = co_await asker_.ask_recent(i);
      if (why.empty()) continue;
      co_return label(i) + " does not answer in full about recent lines: " + why;
    }
    auto whole = co_await asker_.ask_everything(i);
    // Damage in the bucket is found only by reading it, so nobody has accepted it.
    if (objects_.has_damage() && whole.says.coverage != claim::nothing) continue;
    if (!whole.full) {
      co_return label(i) + " does not answer in full: " + whole.summary;
    }
    if (any && whole.lines != first) co_return label(i) + " answers otherwise than others";
    if (plan_.erases && !plan_.keeps) {
      const auto count = co_await asker_.count_everything(i);
      if (count != whole.lines.size()) co_return label(i) + " counts other lines than it shows";
    }
    first = std::move(whole.lines);
    any = true;
  }
  co_return "";
}

}  // namespace oklog::history
