#include "features/bucket/node/owned_cluster_ids.h"

#include <algorithm>

#include "oklog/base/json.h"

namespace oklog::node {
namespace {

constexpr std::size_t neighbours_max = 256;
// A running cluster writes a heartbeat once per `timing::hold`, but is sometimes a little late.
constexpr int holds_until_dead = 2;
// Allows for a heartbeat that was on its way when its node joined another cluster.
constexpr duration last_heartbeat_delay_max = std::chrono::minutes(1);
constexpr std::uint64_t heartbeat_bytes_max = 4096;

std::string alive_key(const ulid& cluster) {
  return bucket::folder_of(cluster) + "alive";
}

}  // namespace

void owned_cluster_ids::watch_id() {
  const ulid now = context_.index.cluster();
  if (now == id_ || now == ulid()) return;
  // Only an operator adopts the ID that this node had before it joined another cluster.
  if (id_ != ulid() && id_ != context_.members.lone_id()) former_ids_.insert(id_);
  former_ids_.erase(now);
  id_ = now;
  said_alive_.reset();
}

env::awaitable<result<>> owned_cluster_ids::round(bucket::contents_ptr known) {
  const boot_time now = context_.env.clock.boot();
  if (!said_alive_ || now - *said_alive_ >= context_.options.timing.hold) {
    const cluster::store_entry& self = context_.store.roster().self();
    const ordered_json beat{{"columns", name(self.columns)}, {"templates", name(self.templates)}};
    CO_TRY(co_await context_.client.put(alive_key(id_), json_text(beat) + "\n"));
    said_alive_ = now;
  }
  CO_TRY(co_await continue_former_ids());
  co_return co_await look_at_adopted(known);
}

env::awaitable<result<>> owned_cluster_ids::continue_former_ids() {
  if (former_ids_.empty()) co_return result<>();
  CO_TRY_LET(const std::vector<ulid> present, co_await bucket::list_clusters(context_.client));
  while (!former_ids_.empty()) {
    const bucket::adopted_cluster life{*former_ids_.begin(), wall_time(), false};
    if (std::find(present.begin(), present.end(), life.cluster) != present.end()) {
      CO_TRY(co_await context_.client.put(bucket::key_of(id_, life), bucket::life_text(life)));
      context_.env.log.info(
          "this cluster has adopted the objects that were stored under this node's previous "
          "cluster ID",
          {{"former", format(life.cluster)}});
    }
    former_ids_.erase(life.cluster);
  }
  co_return co_await context_.index.refresh();
}

env::awaitable<result<std::optional<wall_time>>> owned_cluster_ids::last_alive(ulid cluster) {
  bucket::list_request request{alive_key(cluster)};
  CO_TRY_LET(const bucket::listing found, co_await context_.client.list(std::move(request)));
  std::optional<wall_time> last;
  if (!found.objects.empty()) last = found.objects.front().modified;
  co_return last;
}

env::awaitable<result<>> owned_cluster_ids::look_at_adopted(bucket::contents_ptr known) {
  const bucket::timing& times = context_.options.timing;
  std::erase_if(adopted_, [&](const auto& old) { return known->cluster(old.first) == nullptr; });
  for (const bucket::stored_cluster& cluster : known->clusters()) {
    for (const bucket::adopted_cluster& life : cluster.lives) {
      const boot_time now = context_.env.clock.boot();
      const auto seen = adopted_.find(life.cluster);
      if (life.cluster == id_ || (seen != adopted_.end() && now - seen->second.at < times.turn())) {
        continue;
      }
      CO_TRY_LET(const std::optional<wall_time> last, co_await last_alive(life.cluster));
      const wall_time lately = context_.client.clock().value_or(wall_time()) - times.day();
      // After a merge, the other nodes of this cluster keep using the former ID for a short time.
      const wall_time ended = life.adopted + (life.restored ? duration() : times.hold);
      adopted_[life.cluster] = {now, last && *last > std::max(ended, lately)};
    }
  }
  co_return result<>();
}

std::vector<ulid> owned_cluster_ids::changeable(const bucket::contents& known) const {
  std::vector<ulid> ids{known.clusters().front().id};
  for (std::size_t i = 0; i < ids.size(); ++i) {
    for (const bucket::adopted_cluster& life : known.cluster(ids[i])->lives) {
      const auto seen = adopted_.find(life.cluster);
      if (seen == adopted_.end() || seen->second.running || known.cluster(life.cluster) == nullptr)
        continue;
      if (std::find(ids.begin(), ids.end(), life.cluster) == ids.end()) ids.push_back(life.cluster);
    }
  }
  return ids;
}

std::vector<ulid> owned_cluster_ids::still_running() const {
  std::vector<ulid> ids;
  for (const auto& [id, seen] : adopted_) {
    if (seen.running) ids.push_back(id);
  }
  return ids;
}

env::awaitable<result<std::map<ulid, ulid>>> owned_cluster_ids::adopting_clusters(
    std::vector<ulid> clusters) {
  std::map<ulid, ulid> found;
  for (std::size_t i = 0; i < std::min(clusters.size(), neighbours_max); ++i) {
    if (clusters[i] == context_.index.cluster()) continue;
    bucket::list_request request{bucket::folder_of(clusters[i]) + "lives/"};
    CO_TRY_LET(const bucket::listing lives, co_await context_.client.list(std::move(request)));
    for (const bucket::entry& e : lives.objects) {
      if (const auto old = bucket::parse_life_key(e.key)) found[*old] = clusters[i];
    }
  }
  co_return found;
}

env::awaitable<result<>> owned_cluster_ids::refuse_if_taken(ulid old) {
  CO_TRY_LET(const std::vector<ulid> present, co_await bucket::list_clusters(context_.client));
  if (std::find(present.begin(), present.end(), old) == present.end()) {
    co_return fail(errc::not_found, "cluster " + format(old) + " has no objects in " +
                                        format(context_.client.where()) +
                                        ". Run `oklog bucket` to list the clusters that do");
  }
  CO_TRY_LET(const auto continued, co_await adopting_clusters(present));
  if (const auto adopter = continued.find(old); adopter != continued.end()) {
    co_return fail(errc::conflict,
                   "cluster " + format(adopter->second) +
                       " has already adopted that cluster. If it is also lost, adopt it instead, "
                       "which makes the data of both clusters searchable");
  }
  if (continued.contains(context_.index.cluster())) {
    co_return fail(errc::conflict, "this cluster has itself been adopted by cluster " +
                                       format(continued.at(context_.index.cluster())));
  }
  co_return result<>();
}

// Fails if cluster `old` appears to be running. Heartbeats from before this cluster was created are
// ignored, so that a restore does not have to wait.
env::awaitable<result<>> owned_cluster_ids::refuse_if_alive(ulid old) {
  for (const stranger& node : context_.members.strangers(context_.env.clock.boot())) {
    if (cluster::identity_of(node.data).cluster != old) continue;
    co_return fail(errc::conflict, "cannot adopt a cluster that is still running. Its node at " +
                                       format(node.data.api()) + " was active a moment ago");
  }
  CO_TRY_LET(const std::optional<wall_time> last, co_await last_alive(old));
  const std::optional<wall_time> ended = former_.find(old).value_or(bucket::id_record()).ended;
  if (last && ended && *last <= *ended + last_heartbeat_delay_max) co_return result<>();
  const wall_time now = context_.client.clock().value_or(wall_time());
  const duration own_age = context_.env.clock.now() -
                           from_unix_ms(static_cast<std::int64_t>(context_.index.cluster().ms()));
  const duration patience = holds_until_dead * context_.options.timing.hold;
  // The bucket reports its time in whole seconds, so `now` can be up to a second early.
  const duration needed = std::min<duration>(own_age - std::chrono::seconds(1), patience);
  if (!last || now - *last >= needed) co_return result<>();
  co_return fail(errc::conflict,
                 "that cluster appears to be running, because it wrote to the bucket at " +
                     format_whole_seconds(*last) +
                     ". If it has stopped since then, try again after " +
                     format_whole_seconds(*last + patience));
}

// Replaces a new cluster's default for -store.columns with the setting in the heartbeat of cluster
// `old`. Every store, including this one, then adopts the setting from the roster (rule K33).
env::awaitable<result<>> owned_cluster_ids::inherit_columns(ulid old) {
  using cluster::column_choice;
  const auto text = co_await context_.client.get(alive_key(old), heartbeat_bytes_max);
  // A heartbeat that is missing or permanently unreadable must not prevent the recovery.
  if (!text && text.error().code == errc::unavailable) co_return text.error();
  if (context_.store.roster().self().templates > column_choice::default_on) co_return result<>();
  const json beat = text ? parse_json(*text) : json();
  const auto inherited = [&beat](const char* key, column_choice if_absent) {
    const column_choice choice = cluster::parse_column_choice(text_in(beat, key));
    return choice == column_choice::none ? if_absent : as_adopted(choice);
  };
  const column_choice columns = inherited("columns", column_choice::default_on);
  const column_choice templates = inherited("templates", column_choice::undecided);
  co_await context_.store.roster().set_columns(columns, templates);
  co_return result<>();
}

// Corrects an earlier adoption that treated a former ID as a lost cluster.
env::awaitable<result<>> owned_cluster_ids::mark_as_former(bucket::contents_ptr known, ulid old) {
  const bucket::stored_cluster& own = known->clusters().front();
  const auto at = std::ranges::find(own.lives, old, &bucket::adopted_cluster::cluster);
  if (at == own.lives.end() || !at->restored) co_return result<>();
  const bucket::adopted_cluster life{old, wall_time(), false};
  CO_TRY(co_await context_.client.put(bucket::key_of(own.id, life), bucket::life_text(life)));
  co_return co_await context_.index.refresh_all();
}

env::awaitable<result<>> owned_cluster_ids::adopt(ulid old, bool is_former) {
  is_former = is_former || former_.find(old).has_value();
  CO_TRY(co_await context_.index.refresh());
  const ulid own = context_.index.cluster();
  if (old == own)
    co_return fail(errc::conflict,
                   "that is this cluster's own ID, and a cluster cannot adopt itself");
  const bucket::contents_ptr known = context_.index.current();
  if (known && known->cluster(old) != nullptr) {
    if (is_former) co_return co_await mark_as_former(known, old);
    co_return result<>();
  }
  CO_TRY(co_await refuse_if_taken(old));
  CO_TRY(co_await refuse_if_alive(old));
  if (!is_former) {
    CO_TRY(co_await inherit_columns(old));
  }
  const bucket::adopted_cluster life{old, wall_time(), !is_former};
  CO_TRY(co_await context_.client.put(bucket::key_of(own, life), bucket::life_text(life)));
  // If two clusters adopt the same cluster at once, at least one notices and backs out (rule B12).
  const result<> alone = co_await refuse_if_taken(old);
  if (!alone) {
    CO_TRY(co_await context_.client.remove(bucket::key_of(own, life)));
    co_return alone;
  }
  context_.env.log.info("this cluster has adopted the objects of another cluster",
                        {{"adopted", format(old)}});
  co_return co_await context_.index.refresh_all();
}

env::awaitable<result<std::vector<api::bucket_neighbour>>> owned_cluster_ids::neighbours() {
  CO_TRY_LET(std::vector<ulid> ids, co_await bucket::list_clusters(context_.client));
  const bucket::contents_ptr known = context_.index.current();
  std::erase_if(ids, [&](const ulid& id) {
    return id == context_.index.cluster() || (known && known->cluster(id) != nullptr);
  });
  ids.resize(std::min(ids.size(), neighbours_max));
  CO_TRY_LET(const auto continued, co_await adopting_clusters(ids));
  std::vector<api::bucket_neighbour> found;
  for (const ulid& id : ids) {
    api::bucket_neighbour one;
    one.id = id;
    CO_TRY_LET(one.last_alive, co_await last_alive(id));
    if (continued.contains(id)) one.continued_by = continued.at(id);
    found.push_back(one);
  }
  co_return found;
}

}  // namespace oklog::node
