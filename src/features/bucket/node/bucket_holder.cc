#include "features/bucket/node/bucket_holder.h"

#include <algorithm>

#include "features/bucket/erasing/object_concern.h"
#include "features/bucket/node/bucket_visit.h"
#include "node/coverage/query_floors.h"
#include "oklog/base/invariant.h"
#include "oklog/cluster/identity.h"
#include "oklog/store/context.h"

namespace oklog::node {
namespace {

constexpr duration look_for_listing_every = std::chrono::milliseconds(20);

// Returns true if the query has every store's catalogue, and thus knows all retention cutoffs.
bool all_stores_pinned(const bucket_search_request& what) {
  return std::ranges::all_of(what.roster.counted(), [&what](const cluster::store_entry* e) {
    const std::string id = format(e->id);
    return std::ranges::any_of(what.disks,
                               [&id](const auto* held) { return held->store_id == id; });
  });
}

bool is_on_a_disk(const bucket::stored_object& object, const bucket_search_request& what) {
  return std::ranges::any_of(what.disks, [&object](const store_catalogue* held) {
    const catalogue_partition* const p = held->find(object.name.where);
    return p != nullptr && is_copy_of(object, *p);
  });
}

// An object has the same digest as its replica on disk, so moving a partition to the bucket does
// not change its digest. Until a manifest describes the object, only its name is known.
copy_digest copy_digest_of(const bucket::stored_object& o) {
  if (o.listed) return {o.name.where, o.digest, o.labels};
  copy_digest named{o.name.where, {}, {}};
  named.records.sum = hash128{o.name.hash.hi, o.name.hash.lo};
  return named;
}

// Reports the unadopted objects that overlap the hours of `question`.
coverage unadopted_gaps(const std::vector<unadopted_objects>& all,
                        const bucket_search_request& question) {
  coverage gaps;
  for (const unadopted_objects& objects : all) {
    if (question.to < objects.from || objects.to < question.from) continue;
    const std::string id = format(objects.cluster);
    coverage_gap gap{gap_kind::unreadable, "", objects.from * window_ms,
                     (objects.to + 1) * window_ms};
    gap.text = objects.listed ? "the bucket holds lines between " + gap_time_text(gap.from_ms) +
                                    " and " + gap_time_text(gap.to_ms)
                              : std::string("the bucket may hold lines");
    gap.text += " under the former cluster ID " + id;
    if (objects.declined) {
      gap.kind = gap_kind::lost;
      gap.text += ", which an operator chose not to adopt";
      gaps.given_up.push_back(std::move(gap));
    } else {
      gap.text += ". To search them, run `oklog bucket adopt " + id + "`";
      gaps.add_missing(std::move(gap));
    }
  }
  return gaps;
}

}  // namespace

bool is_copy_of(const bucket::stored_object& object, const catalogue_partition& p) {
  return p.labels && bucket::name_object(p.where, p.digest, *p.labels) == object.name;
}

bucket_reach bucket_holder::reach_of(const query* asked, const cluster::roster& who) const {
  ulid id = identity_of(context_.members.self().data).cluster;
  if (id == ulid()) id = cluster::oldest_lone_id(context_.members.all());
  // A cluster without an ID has no objects, unless one of its stores used to have an ID.
  if (id == ulid() && moved_below(who, asked) == 0) return {};
  const bucket::contents_ptr known = own_listing();
  std::uint64_t adopted_before = known ? known->adopted_before() : 0;
  for (const unadopted_objects& objects : former_.unadopted()) {
    adopted_before = std::max(adopted_before, objects.to + 1);
  }
  bucket_reach reach =
      bucket_reach::of(asked, who, context_.store.log().rules(), adopted_before, present_window());
  // Until the bucket is listed, the node cannot know whether this cluster has adopted an older one,
  // so results for the time before this cluster was created may be incomplete.
  if (!known) reach.disks_from = std::max(reach.disks_from, window_of(id));
  return reach;
}

// Returns null if the last listing belongs to an ID that this node has just given up.
bucket::contents_ptr bucket_holder::own_listing() const {
  const ulid id = identity_of(context_.members.self().data).cluster;
  return id == context_.index.cluster() ? context_.index.current() : nullptr;
}

std::uint64_t bucket_holder::present_window() const {
  const std::int64_t now_ms = std::max<std::int64_t>(unix_ms(context_.env.clock.now()), 0);
  return static_cast<std::uint64_t>(now_ms) / window_ms;
}

std::string bucket_holder::why_unlisted() const {
  std::string why = "older lines may be missing because this node ";
  why += own_listing() ? "has been unable to list the bucket for more than " +
                             format_duration(context_.options.timing.listing_age_max())
                       : "has not listed the bucket since it started";
  const std::string& trouble = context_.client.trouble();
  return trouble.empty() ? why + ". Try again shortly" : why + ": " + trouble;
}

bucket_findings bucket_holder::find(const bucket_search_request& what) const {
  const bucket_reach reach = reach_of(what.asked, what.roster);
  bucket_findings found;
  if (what.from < reach.disks_from) {
    found.span.on_disks_since = bucket::start_of_window(reach.disks_from);
  }
  const bool fresh = own_listing() && context_.index.fresh();
  found.gaps_before = fresh ? reach.disks_from : reach.moved_before;
  if (found.gaps_before > 0 && !all_stores_pinned(what)) found.gaps_before = reach.read_before;
  // Without a recent listing, the bucket is probably unreachable, so avoid it where possible.
  const std::uint64_t read_before = fresh ? reach.read_before : found.gaps_before;
  const bool disks_only = what.asked != nullptr && what.asked->disks_only;
  found.consulted = what.from < read_before && !disks_only;
  if (!found.consulted) {
    found.span.since = found.span.on_disks_since;
    return found;
  }
  REACHED_IF(!fresh, "a query needed the bucket but had no recent listing");
  if (!fresh) found.gaps.add_missing(gap_kind::unreadable, why_unlisted());
  const std::vector<unadopted_objects> unadopted = former_.unadopted();
  found.gaps.add(unadopted_gaps(unadopted, what));
  INVARIANT(fresh || found.gaps.state == coverage_state::partial,
            "B6: a result that lacks a recent listing is partial");
  found.contents = own_listing();
  if (!found.contents) return found;

  bucket::wanted_hours wanted{what.from, std::min(what.to, read_before - 1)};
  if (what.asked != nullptr) {
    wanted.topic = [&what](std::string_view topic) { return what.asked->wants_topic(topic); };
  }
  wanted.listed_before =
      moved_below(what.roster, what.asked);  // Adopted days need no manifest from this cluster.
  for (const unadopted_objects& objects : unadopted) {
    wanted.unadopted_before = std::max(wanted.unadopted_before, objects.to + 1);
  }
  const cluster_hold hold = context_.members.hold();
  wanted.backup_cluster = hold.old_cluster;
  wanted.backup_ms = hold.backup_ms;
  bucket::found_objects all = found.contents->find(wanted);
  found.objects = std::move(all.objects);
  if (all.covered.since && found.span.on_disks_since) {
    found.span.since = std::min(all.covered.since, found.span.on_disks_since);
  }
  // Gaps in a stale listing are not reported, because they may have been filled since.
  if (!fresh || (all.covered.missing.empty() && all.covered.given_up.empty())) return found;
  REACHED("a query found a gap in the bucket's day lists");
  wanted.on_disk = [&what](const bucket::stored_object& o) { return is_on_a_disk(o, what); };
  found.gaps.add(found.contents->find(wanted).covered);
  found.gaps.since.reset();
  return found;
}

env::awaitable<void> bucket_holder::await_first_listing(const query& q, std::uint64_t window,
                                                        const cluster::roster& who) const {
  if (context_.index.current() || q.disks_only) co_return;
  const bucket_reach reach = reach_of(&q, who);
  const bool in_last_day = window + bucket::windows_in_day >= present_window();
  if (window >= (in_last_day ? reach.moved_before : reach.disks_from)) co_return;
  // If the bucket has never responded, only the first query waits for it.
  if (waited_in_vain_ && !context_.client.clock()) co_return;
  REACHED("a query waited for the first listing of the bucket");
  const boot_time until = context_.env.clock.boot() + first_listing_wait;
  bool stopped = false;
  while (!stopped && !context_.index.current() && context_.client.trouble().empty() &&
         context_.env.clock.boot() < until) {
    co_await context_.env.loop.sleep(look_for_listing_every);
    stopped = co_await env::is_cancelled();
  }
  if (context_.env.clock.boot() >= until) waited_in_vain_ = true;
}

bool bucket_holder::has_expired(const bucket::stored_object& object) const {
  const bucket::contents_ptr known = context_.index.current();
  const bucket::stored_cluster* const cluster = known ? known->cluster(object.cluster) : nullptr;
  if (cluster == nullptr) return false;
  const std::uint64_t number = bucket::day_of(object.name.where.window);
  if (number < cluster->origin().expired_before) return true;
  const bucket::day_ptr day = cluster->day(number);
  const bucket::manifest_entry* const entry = day ? day->entry(object.name) : nullptr;
  return entry != nullptr && entry->state == bucket::object_state::expired;
}

bool bucket_holder::was_erased_whole(const bucket::stored_object& object) const {
  const bucket::contents_ptr known = context_.index.current();
  const bucket::stored_cluster* const cluster = known ? known->cluster(object.cluster) : nullptr;
  if (cluster == nullptr) return false;
  const partition& where = object.name.where;
  const bucket::day_ptr day = cluster->day(bucket::day_of(where.window));
  if (const bucket::manifest_entry* const entry = day ? day->entry(object.name) : nullptr) {
    return entry->state == bucket::object_state::erased && entry->merged_into == ulid();
  }
  // The object was never in a manifest, so check that no other object has replaced it.
  return !object.listed && known->objects_of(where).empty() &&
         bucket::meets_hours(*context_.erasures.in_force()->listed, where.window, where.window);
}

bool bucket_holder::is_needed_for(const query& q) const {
  return !q.disks_only && window_of(context_range(q).first) <
                              reach_of(&q, context_.store.roster().roster()).disks_from;
}

coverage bucket_holder::note_for_disks(const query& q) const {
  const std::uint64_t floor = reach_of(&q, context_.store.roster().roster()).disks_from;
  coverage c;
  if (window_of(q.from) < floor) c.since = c.on_disks_since = bucket::start_of_window(floor);
  return c;
}

// Predicts the bucket's effect on a query's coverage. Only hours that are no longer on the disks
// are evaluated, because the disks' contents are unknown here.
void bucket_holder::predict(accounting& who) const {
  const std::uint64_t from = who.from_ms / window_ms;
  const std::uint64_t floor = reach_of(who.asked, who.roster).disks_from;
  if (from >= floor) return;
  const bucket_findings found =
      find({who.asked, from, std::min(who.to_ms / window_ms, floor - 1), who.roster});
  who.bucket_answered = found.consulted;
  who.of_bucket = found.span;
  who.of_bucket.add(shown_gaps(who.asked, found.gaps));
}

coverage shown_gaps(const query* asked, coverage gaps) {
  if (asked == nullptr || !asked->without_totals) return gaps;
  if (!gaps.missing.empty()) {
    gaps.missing = {
        {gap_kind::unreadable,
         "some older lines cannot be read from the bucket. An operator can find the cause with "
         "`oklog status`"}};
  }
  if (!gaps.given_up.empty())
    gaps.given_up = {{gap_kind::lost, "some older lines in the bucket are permanently lost"}};
  return gaps;
}

std::unique_ptr<old_hours_visit> bucket_holder::visit(const query& q, bool may_end_early) const {
  return std::make_unique<bucket_visit>(*this, q, may_end_early);
}

std::vector<copy_digest> bucket_holder::beyond(const std::vector<const store_catalogue*>& disks,
                                               accounting& who) const {
  const bucket_search_request what{nullptr, who.from_ms / window_ms, who.to_ms / window_ms,
                                   who.roster, disks};
  const bucket_findings found = find(what);
  who.bucket_answered = found.consulted;
  // Omit the object names, because clients that may read only some topics also see this message.
  if (found.gaps.state == coverage_state::partial) {
    who.of_bucket.add_missing(
        gap_kind::unreadable,
        "older partitions in the bucket may be missing. Run `oklog status` for details");
  }
  std::vector<copy_digest> copies;
  for (const bucket::object_ptr& object : found.objects) {
    if (!is_on_a_disk(*object, what)) copies.push_back(copy_digest_of(*object));
  }
  return copies;
}

}  // namespace oklog::node
