#include "features/cases/node/case_copies.h"

#include <algorithm>

#include "node/cluster/ask_members.h"
#include "node/notices.h"
#include "oklog/env/state_file.h"

namespace oklog::node {
namespace {

// How long an unreferenced file is kept, because an addition copies files before its document.
constexpr duration unknown_case_file_kept = std::chrono::hours(1);
constexpr duration case_file_checked_every = std::chrono::hours(24);
constexpr std::uint64_t case_bytes_checked_a_round = std::uint64_t{32} << 20;

}  // namespace

bool case_inventory::has(const std::string& store_id, const std::string& file) const {
  const auto at = stores.find(store_id);
  return at != stores.end() && at->second.files.contains(file);
}

case_copies::case_copies(env::environment env, parts of) : env_(env), of_(of) {}

unsigned case_copies::wanted() const {
  const cluster::roster& all = of_.store.roster().roster();
  return all.counted().size() <= 1 ? 1 : all.factor();
}

std::vector<std::string> case_copies::ranking(const std::string& case_name,
                                              const std::set<std::string>& without) const {
  std::vector<std::string> homes = of_.store.stores().homes();
  for (const cluster::store_entry* e : of_.store.roster().roster().counted()) {
    if (e->draining) std::erase(homes, format(e->id));
  }
  std::erase_if(homes, [&without](const std::string& id) { return without.contains(id); });
  return rank_stores({xxh3_64(case_name), 0}, std::move(homes), of_.store.stores().sites());
}

env::awaitable<void> case_copies::spread(const std::string& case_name, const case_file_map& files,
                                         api::case_added& outcome) {
  outcome.copies_wanted = wanted();
  bool self_counted = false;
  std::set<std::string> tried;
  std::set<std::string> failed;  // Another store in the same site is tried instead (rule K37).
  while (outcome.copies < outcome.copies_wanted) {
    std::vector<std::string> stores = ranking(case_name, failed);
    std::erase_if(stores, [&tried](const std::string& id) { return tried.contains(id); });
    if (stores.empty()) break;
    const std::string& id = stores.front();
    tried.insert(id);
    failed.insert(id);
    const cluster::member* const known = of_.members.find(parse_ulid(id).value());
    if (known == nullptr || !in_service(*known)) continue;
    const cluster::member to = *known;
    const bool is_self = to.id == of_.members.self().id;
    result<> copied;
    for (auto at = files.begin(); !is_self && copied && at != files.end(); ++at) {
      copied = co_await of_.files.copy_to(to, at->first);
    }
    if (copied) {
      failed.erase(id);
      ++outcome.copies;
      self_counted = self_counted || is_self;
    } else {
      outcome.warnings.push_back(
          store_for_people(to).append(" did not accept a replica: ").append(copied.error().what));
    }
  }
  if (!self_counted && outcome.copies < outcome.copies_wanted) ++outcome.copies;
}

env::awaitable<case_inventory> case_copies::survey() {
  using names = std::set<std::string>;
  const member_question<names> ask = [this](const cluster::member& m) {
    return of_.files.names_on(m);
  };
  auto answers =
      co_await ask_members<names>(env_.loop, of_.book.other_stores(), case_peer_wait, ask);
  case_inventory found;
  found.unheard = of_.book.absent_stores();
  found.stores[format(of_.members.self().id)] = {of_.members.self(), of_.files.names()};
  for (auto& one : answers) {
    if (one.answer) {
      found.stores[format(one.member.id)] = {one.member, std::move(*one.answer)};
    } else {
      found.unheard.push_back(silent_store(one.member, one.answer.error()));
    }
  }
  co_return found;
}

api::case_view case_copies::view_of(const open_case& c, const case_inventory& found) const {
  api::case_view view;
  view.name = c.name;
  view.additions = c.additions;
  view.lines = c.lines();
  view.bytes = c.bytes();
  view.files = c.files.size();
  view.first = c.first();
  view.last = c.last();
  view.copies_wanted = wanted();
  view.unheard = found.unheard;
  std::map<std::string, unsigned> copies;
  for (const auto& store : found.stores) {
    api::case_holder holder{store_for_people(store.second.member), 0};
    for (const auto& file : c.files) {
      const unsigned here = store.second.files.contains(file.first) ? 1U : 0U;
      copies[file.first] += here;
      holder.files += here;
    }
    if (holder.files > 0) view.holders.push_back(std::move(holder));
  }
  view.copies = static_cast<unsigned>(found.stores.size());
  for (const auto& each : copies) {
    view.copies = std::min(view.copies, each.second);
    if (each.second == 0) ++view.files_missing;
  }
  return view;
}

void case_copies::add_status(api::node_status& s) const {
  const auto ledger = of_.book.ledger();
  for (const auto& each : of_.files.files()) {
    if (s.store && ledger->needed.contains(each.first)) ++s.store->case_files;
  }
  s.attention.insert(s.attention.end(), notices_.begin(), notices_.end());
}

env::awaitable<void> case_copies::run() {
  const std::string path = of_.store.options().log.path + "/" + documents_name;
  const auto look = [&] { return !env::has_damaged_state(env_.fs, path); };
  documents_whole_ = co_await env::offload(env_.loop, look);
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const std::uint64_t version = of_.documents.version();
    co_await round();
    if (version != of_.documents.version()) continue;
    co_await of_.documents.changed().wait_for(of_.store.options().repair_every);
  }
}

env::awaitable<void> case_copies::round() {
  co_await sweep();
  const auto ledger = of_.book.ledger();
  const auto is_gone = [this](const auto& each) { return !of_.files.has(each.first); };
  std::erase_if(surplus_since_, is_gone);
  std::erase_if(checked_, is_gone);
  if (ledger->open.empty()) {
    notices_.clear();
    co_return;
  }
  case_inventory found = co_await survey();
  co_await scrub(*ledger, found);
  for (const auto& each : ledger->open) co_await tend(each.second, found);
  found.stores[format(of_.members.self().id)].files = of_.files.names();
  notices_.clear();
  for (const auto& each : ledger->open) {
    const api::case_view view = view_of(each.second, found);
    if (view.files_missing > 0) {
      notices_.push_back(make_notice(
          "case_files_missing", {{"name", view.name}, {"n", std::to_string(view.files_missing)}}));
    } else if (view.copies < view.copies_wanted) {
      notices_.push_back(
          make_notice("case_copies_missing", {{"name", view.name},
                                              {"copies", std::to_string(view.copies)},
                                              {"wanted", std::to_string(view.copies_wanted)}}));
    }
  }
}

// A store that is down keeps its rank until it is considered lost, as with partitions (rule K7). A
// full store keeps its rank only for the files that it already has.
env::awaitable<void> case_copies::tend(const open_case& c, const case_inventory& found) {
  const std::string self = format(of_.members.self().id);
  for (const auto& each : c.files) {
    const std::string& file = each.first;
    std::set<std::string> full = of_.store.stores().full();
    std::erase_if(full, [&](const std::string& id) { return id == self || found.has(id, file); });
    std::vector<std::string> before = ranking(c.name, full);
    const bool may_keep = names(before, self);
    before.erase(std::ranges::find(before, self), before.end());
    // With sites, count only the top-ranked stores, because the others might all be in one site.
    if (before.size() > wanted() && !of_.store.stores().sites().empty()) before.resize(wanted());
    std::vector<cluster::member> holders;
    for (const std::string& id : before) {
      const bool holds = found.has(id, file);
      if (holds && holders.size() < wanted()) holders.push_back(found.stores.at(id).member);
    }
    if (!of_.files.has(file)) {
      if (may_keep && before.size() < wanted()) co_await fetch(file, found);
    } else if (holders.size() >= wanted()) {
      co_await release(file, std::move(holders));
    } else {
      surplus_since_.erase(file);
    }
  }
}

env::awaitable<void> case_copies::fetch(const std::string& file, const case_inventory& found) {
  for (const auto& store : found.stores) {
    const ulid from = store.second.member.id;
    if (from == of_.members.self().id || !store.second.files.contains(file)) continue;
    const auto fetched = co_await of_.files.fetch_from(from, file);
    if (fetched) co_return;
    report("cannot copy a case file from another store", file, fetched.error());
    if (fetched.error().code == errc::no_space) co_return;
  }
}

// Deletes a surplus replica after a delay. The delay lets all stores learn the new ranking, and
// lets the next search reuse files that an earlier search fetched.
env::awaitable<void> case_copies::release(const std::string& file,
                                          std::vector<cluster::member> holders) {
  const boot_time now = env_.clock.boot();
  const boot_time since = surplus_since_.emplace(file, now).first->second;
  const boot_time used = of_.files.files().at(file).used;
  if (now - std::max(since, used) < of_.store.options().release_hold) co_return;
  for (const cluster::member& holder : holders) {
    const auto confirmed = co_await of_.files.copy_to(holder, file);
    if (!confirmed) {
      report("another store did not confirm that it has a replica of a case file", file,
             confirmed.error());
      co_return;
    }
  }
  const auto removed = co_await of_.files.remove(file);
  if (!removed) report("cannot delete a surplus replica of a case file", file, removed.error());
}

env::awaitable<void> case_copies::scrub(const case_ledger& ledger, const case_inventory& found) {
  std::uint64_t bytes = 0;
  for (const std::string& file : ledger.needed) {
    if (bytes >= case_bytes_checked_a_round) break;
    const auto last = checked_.find(file);
    const boot_time now = env_.clock.boot();
    const bool due = last == checked_.end() || now - last->second >= case_file_checked_every;
    if (!due || !of_.files.has(file)) continue;
    checked_[file] = now;
    bytes += of_.files.files().at(file).bytes;
    const auto read = co_await of_.files.read(file);
    if (read || read.error().code != errc::io) continue;  // A corrupt file now counts as missing.
    report("cannot read a case file", file, read.error());
    co_await fetch(file, found);
  }
}

void case_copies::abandon(const std::set<std::string>& files) {
  abandoned_.insert(files.begin(), files.end());
}

// A file that no document refers to is left over from a failed addition, unless this node is
// missing documents. If that is possible, the file is kept.
bool case_copies::may_delete_unknown(const case_ledger& ledger) const {
  return documents_whole_ && ledger.ever_used && !ledger.has_unreadable &&
         of_.documents.caught_up() && of_.book.absent_stores().empty();
}

env::awaitable<void> case_copies::sweep() {
  std::set<std::string> all = of_.files.names();
  all.insert(of_.files.damaged().begin(), of_.files.damaged().end());
  std::erase_if(abandoned_, [&all](const std::string& file) { return !all.contains(file); });
  for (const std::string& file : all) {
    const auto ledger = of_.book.ledger();
    if (ledger->needed.contains(file)) continue;
    const auto here = of_.files.files().find(file);
    const bool old = here == of_.files.files().end() ||
                     env_.clock.boot() - here->second.used >= unknown_case_file_kept;
    const bool done_with = ledger->closed.contains(file) || abandoned_.contains(file);
    if (!done_with && !(old && may_delete_unknown(*ledger))) continue;
    if (!done_with)
      env_.log.info("deleting a file that does not belong to any case", {{"file", file}});
    const auto removed = co_await of_.files.remove(file);
    if (!removed) report("cannot delete a file of a closed case", file, removed.error());
  }
}

void case_copies::report(const char* what, const std::string& file, const error& why) {
  if (why.code == errc::cancelled) return;
  if (const auto times = failures_.note(env_.clock.boot())) {
    env_.log.warn(what, {{"file", file}, {"err", why.what}, {"times", times}});
  }
}

}  // namespace oklog::node
