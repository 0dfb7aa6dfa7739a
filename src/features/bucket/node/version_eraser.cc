#include "features/bucket/node/version_eraser.h"

#include <algorithm>

#include "node/notices.h"
#include "oklog/base/backoff.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr std::size_t version_obstacles_max = 3;

// Counts the remaining versions, grouped by the reason why they remain.
class remaining_versions {
 public:
  void add(const std::string& why, const bucket::deleted_object& object) {
    const bool room = by_reason_.contains(why) || by_reason_.size() < version_obstacles_max;
    some& same = room ? by_reason_[why] : by_reason_.begin()->second;
    if (same.versions == 0) same.example = object.key;
    same.versions += object.versions.size();
  }
  std::vector<std::string> sentences() const {
    std::vector<std::string> all;
    all.reserve(by_reason_.size());
    for (const auto& [why, same] : by_reason_) {
      std::string& text = all.emplace_back(std::to_string(same.versions));
      text += same.versions == 1 ? " old version remains for the object "
                                 : " old versions remain, for example for the object ";
      text.append(same.example).append(": ").append(why);
    }
    return all;
  }

 private:
  struct some {
    std::uint64_t versions = 0;
    std::string example;
  };
  std::map<std::string, some> by_reason_;
};

bool has_objects_left(const erasure_inventory& survey, const erasure_in_force& e) {
  const auto concerned = [&e](const auto& suspect) { return suspect.concerns(e); };
  return std::ranges::any_of(survey.objects, concerned) ||
         std::ranges::any_of(survey.weeks, concerned);
}

bool is_passing_failure(const error& why) {
  return why.code == errc::unavailable || why.code == errc::cancelled;
}

}  // namespace

version_eraser::version_eraser(const bucket_context& context, const erasure_ledger& ledger,
                               const manifest_keeper& manifests)
    : context_(context),
      ledger_(ledger),
      manifests_(manifests),
      idle_(context.env.loop),
      deleted_(context.registry.make_counter("oklog_bucket_erased_versions_total",
                                             "Old object versions that this store has deleted from "
                                             "the bucket to complete erasures.")) {}

env::awaitable<void> version_eraser::run() {
  const duration pause =
      std::min<duration>(context_.options.timing.listing_every() / 2, std::chrono::seconds(10));
  return env::every(context_.env.loop, pause, [this] { return round(); });
}

env::awaitable<void> version_eraser::round() {
  if (!context_.index.fresh()) co_return;
  pass p;
  (void)co_await go_through(p);  // look_after() has already recorded any failure.
}

env::awaitable<result<api::erased_versions>> version_eraser::erase_all() {
  api::erased_versions done;
  CO_TRY(co_await context_.index.refresh());
  pass p;
  p.ordered = true;
  CO_TRY(co_await go_through(p));
  done.deleted = p.deleted;
  const erasures_ptr all = context_.erasures.in_force();
  for (const erasure_in_force& e : all->each) {
    erasure_remains left = remains_of(e);
    if (left.unchecked > 0)
      left.obstacles.emplace_back("objects in the bucket are still being checked for erased lines");
    for (const std::string& why : left.obstacles) {
      done.obstacles.push_back("erasure " + format(e.id) + ": " + why);
    }
  }
  co_return done;
}

void version_eraser::look_again() {
  for (auto& [id, found] : findings_) found.next_attempt = {};
}

env::awaitable<result<>> version_eraser::go_through(pass& p) {
  while (busy_) {
    co_await idle_.wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
  }
  busy_ = true;
  const survey_ptr survey = ledger_.survey();
  const std::vector<erasure_in_force> due = due_now(*survey, p.ordered);
  result<> outcome;
  for (std::size_t i = 0; i < due.size() && outcome; ++i) outcome = co_await look_after(p, due[i]);
  busy_ = false;
  idle_.notify();
  if (p.deleted > 0) {
    context_.env.log.info("deleted old object versions that contained erased lines",
                          {{"versions", p.deleted}});
  }
  co_return outcome;
}

// Puts unfinished erasures first, so that finished ones do not report versions about to be deleted.
std::vector<erasure_in_force> version_eraser::due_now(const erasure_inventory& survey,
                                                      bool ordered) {
  std::vector<erasure_in_force> due;
  if (!survey.contents) return due;
  std::map<ulid, finding> still_true;
  for (const erasure_in_force& e : survey.erasures->each) {
    if (has_objects_left(survey, e)) continue;
    const auto known = findings_.find(e.id);
    if (known == findings_.end() || known->second.list != e.list) {
      due.push_back(e);
      continue;
    }
    const finding& found = still_true[e.id] = std::move(known->second);
    const bool again = !found.obstacles.empty() && context_.env.clock.boot() >= found.next_attempt;
    if (again || ordered) due.push_back(e);
  }
  findings_ = std::move(still_true);
  std::stable_partition(due.begin(), due.end(),
                        [this](const erasure_in_force& e) { return !end_of(e); });
  return due;
}

env::awaitable<result<>> version_eraser::look_after(pass& p, const erasure_in_force& e) {
  const bucket::contents_ptr known = context_.index.current();
  if (!known) co_return fail(errc::unavailable, "the cluster ID has just changed");
  std::vector<std::string> prefixes;
  for (const bucket::stored_cluster& cluster : known->clusters()) {
    for (std::string& one : bucket::prefixes_with(*e.list, cluster.id)) {
      prefixes.push_back(std::move(one));
    }
  }
  if (!prefixes.empty()) {
    const bool possible = co_await may_have_versions(p);
    if (!possible) prefixes.clear();
  }
  remaining_versions remaining;
  std::optional<error> failure;
  for (std::size_t i = 0; i < prefixes.size() && !failure; ++i) {
    const auto left = co_await clear(p, e, prefixes[i]);
    if (!left) failure = left.error();
    for (std::size_t n = 0; left && n < left->size(); ++n) {
      const bucket::deleted_object& object = (*left)[n];
      remaining.add(why_left(p, e, object), object);
    }
  }
  if (failure && failure->code == errc::cancelled) co_return *failure;
  finding& found = findings_[e.id];
  found.list = e.list;
  found.obstacles = remaining.sentences();
  if (std::string why = failure ? about_failure(p, *failure) : ""; !why.empty()) {
    found.obstacles.push_back(std::move(why));
  }
  const duration hold = context_.options.timing.hold;
  found.next_attempt = context_.env.clock.boot() + backoff(hold / 60, hold).after(found.attempts++);
  if (failure && is_passing_failure(*failure)) co_return *failure;
  co_return result<>();
}

// Versioning can be enabled at any time, so each pass requests the status again. If that request
// fails, the versions are listed instead.
env::awaitable<bool> version_eraser::may_have_versions(pass& p) {
  if (!p.versioning) {
    result<bool> status = co_await context_.client.get_versioning();
    p.versioning.emplace(std::move(status));
  }
  const result<bool>& versioning = *p.versioning;
  co_return !versioning.has_value() || *versioning;
}

std::string version_eraser::about_failure(const pass& p, const error& why) const {
  if (context_.client.keeps_versions() || p.versioning->has_value()) {
    return "old versions cannot be checked: " + why.what;
  }
  // The server may have no versioning, like Cloudflare R2, which usually denies the status request.
  const error& status = p.versioning->error();
  if (why.code == errc::not_found && !is_passing_failure(status)) return "";
  return "oklog cannot determine whether the bucket keeps old versions of objects, because two "
         "requests failed (" +
         status.what + "; " + why.what + ")";
}

// Deletes old versions, lists them again, and returns the objects that still have old versions.
env::awaitable<result<std::vector<bucket::deleted_object>>> version_eraser::clear(
    pass& p, const erasure_in_force& e, const std::string& prefix) {
  CO_TRY_LET(const std::vector<bucket::deleted_object> found, co_await find(p, e, prefix));
  for (const bucket::deleted_object& object : found) {
    if (p.refused.contains(object.key) || !why_spared(p, e, object).empty()) continue;
    p.listed.erase(prefix);
    CO_TRY(co_await remove(p, object));
  }
  co_return co_await find(p, e, prefix);
}

env::awaitable<result<std::vector<bucket::deleted_object>>> version_eraser::find(
    pass& p, const erasure_in_force& e, const std::string& prefix) {
  if (!p.listed.contains(prefix)) {
    auto listed = co_await context_.client.list_versions(prefix);
    p.listed.emplace(prefix, std::move(listed));
  }
  const auto& all = p.listed.at(prefix);
  if (!all) co_return all.error();
  std::vector<bucket::deleted_object> found = bucket::deleted_with(*e.list, *all);
  // An object that still existed when the erasure finished contains no erased records. The margin
  // allows for differences between the stores' clocks.
  if (const std::optional<wall_time> end = end_of(e)) {
    const wall_time last = *end + context_.options.timing.hold;
    std::erase_if(found, [last](const bucket::deleted_object& o) { return o.deleted > last; });
  }
  co_return found;
}

// Delete markers are removed last, because otherwise an old version would become current again.
env::awaitable<result<>> version_eraser::remove(pass& p, const bucket::deleted_object& object) {
  for (const std::string& id : object.versions) {
    const result<> removed = co_await context_.client.remove_version(object.key, id);
    if (!removed && is_passing_failure(removed.error())) co_return removed;
    if (!removed) {
      p.refused[object.key] = removed.error().what;
      co_return result<>();
    }
    ++p.deleted;
    deleted_.add();
  }
  for (const std::string& id : object.markers) {
    const result<> removed = co_await context_.client.remove_version(object.key, id);
    if (!removed) break;  // A leftover marker contains no lines.
  }
  co_return result<>();
}

std::string version_eraser::why_spared(const pass& p, const erasure_in_force& e,
                                       const bucket::deleted_object& object) const {
  const bucket::contents_ptr known = context_.index.current();
  const ulid id = bucket::cluster_of(object.key).value_or(ulid());
  const bucket::stored_cluster* cluster = known ? known->cluster(id) : nullptr;
  if (cluster == nullptr || !context_.may_write()) {
    return "this store is currently not allowed to modify the bucket";
  }
  const std::vector<ulid> changeable = manifests_.changeable(*known);
  if (std::ranges::find(changeable, id) == changeable.end()) {
    return "the adopted cluster may still be running, so its objects cannot be modified";
  }
  if (bucket::is_lost(*cluster, object)) {
    return "the object was not deleted by oklog, and an old version may be the last copy of the "
           "lines that were not erased. Restore the object, or run `oklog bucket accept-loss`";
  }
  if (end_of(e) && !p.ordered) {
    return "the erasure finished without deleting old versions. Run `oklog bucket erase-versions` "
           "to delete them";
  }
  return "";
}

std::string version_eraser::why_left(const pass& p, const erasure_in_force& e,
                                     const bucket::deleted_object& object) const {
  if (const auto at = p.refused.find(object.key); at != p.refused.end()) return at->second;
  const std::string why = why_spared(p, e, object);
  return why.empty() ? "the server still lists versions that oklog has deleted" : why;
}

std::optional<wall_time> version_eraser::end_of(const erasure_in_force& e) const {
  const auto at = context_.erasures.all().find(e.id);
  if (at == context_.erasures.all().end() || !at->second->finished()) return std::nullopt;
  const wall_time now = context_.env.clock.now();
  return at->second->end->at + (context_.client.clock().value_or(now) - now);
}

erasure_remains version_eraser::remains_of(const erasure_in_force& e) const {
  erasure_remains left;
  const auto known = findings_.find(e.id);
  if (known == findings_.end() || known->second.list != e.list) {
    left.unchecked = 1;
  } else {
    left.obstacles = known->second.obstacles;
  }
  return left;
}

void version_eraser::add_status(api::node_status& s) const {
  const auto stuck = [](const auto& one) { return !one.second.obstacles.empty(); };
  const auto first = std::ranges::find_if(findings_, stuck);
  if (first == findings_.end()) return;
  s.attention.push_back(make_notice("bucket_versions_remain",
                                    {{"n", std::to_string(std::ranges::count_if(findings_, stuck))},
                                     {"id", format(first->first)},
                                     {"reason", first->second.obstacles.front()}}));
}

}  // namespace oklog::node
