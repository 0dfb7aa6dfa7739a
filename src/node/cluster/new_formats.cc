#include "node/cluster/new_formats.h"

#include <algorithm>
#include <array>

#include "oklog/base/invariant.h"
#include "oklog/cluster/node_name.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr int raise_tries = 250;
constexpr duration raise_retry_pause = std::chrono::milliseconds(20);
constexpr duration formats_look_every = std::chrono::seconds(1);
// The polling interval while senders are waiting for labels to be enabled.
constexpr duration labels_look_every = std::chrono::milliseconds(100);
constexpr duration require_patience = std::chrono::seconds(5);
constexpr duration require_pause = std::chrono::milliseconds(50);

struct format_switch {
  cluster::formats what;
  unsigned uses;
  const char* failed;
  const char* begun;
  const char* older_version;  // Describes how an older version would mishandle this format.
};

constexpr std::array<format_switch, 10> format_switches{{
    {cluster::labels_format, uses_labels,
     "cannot enable labels in the data directory, so they are not stored yet",
     "labels and agent sessions are enabled", "would lose the labels"},
    {cluster::columns_format, uses_columns,
     "cannot enable columns in the data directory, so lines are still stored as text",
     "columns are enabled", "cannot read the columns"},
    {cluster::classes_format, uses_classes,
     "cannot enable retention by topic in the data directory, so the rules are not in effect yet",
     "retention by topic is enabled", "would delete some topics too early"},
    {cluster::bucket_format, uses_bucket,
     "cannot enable the bucket in the data directory, so nothing is uploaded yet",
     "the bucket is enabled", "would delete partitions before they are uploaded to the bucket"},
    {cluster::erasure_format, uses_erasure,
     "cannot enable erasure in the data directory, so this node cannot store erasures yet",
     "erasure is enabled", "would ignore the erasures"},
    {cluster::cases_format, uses_cases,
     "cannot enable cases in the data directory, so this node cannot store cases yet",
     "cases are enabled", "would ignore the cases"},
    {cluster::closed_ranges_format, uses_closed_ranges,
     "cannot enable the erasure of whole topics in the data directory, so this node cannot store "
     "such erasures yet",
     "the erasure of whole topics is enabled", "would ignore the erased topics"},
    {cluster::services_format, uses_services,
     "cannot enable sorting by service in the data directory; trying again",
     "sorting by service is enabled", "cannot read files that are sorted by service"},
    {cluster::sites_format, uses_sites,
     "cannot enable sites in the data directory, so replicas are not placed by site yet",
     "replicas are now placed by site", "would ignore sites when it places replicas"},
    {cluster::hold_format, uses_hold,
     "cannot record in the data directory that this cluster was restored; trying again",
     "this cluster was restored from a backup", "would ignore the hold on the restored lines"},
}};

// Returns the first entry of `format_switches` that matches one of the given formats.
const format_switch& switch_of(cluster::formats some) {
  return *std::ranges::find_if(format_switches, [some](auto& s) { return (s.what & some) != 0; });
}

bool has_in_force(const cluster::member& m, cluster::formats what) {
  return cluster::keeps_up(abilities_of(m.data).in_force, what);
}

}  // namespace

cluster::formats formats_in_force(const data_directory& directory) {
  cluster::formats all = 0;
  for (const format_switch& s : format_switches) {
    if (directory.in_force(s.uses)) all |= s.what;
  }
  return all;
}

unsigned uses_for(cluster::formats formats) {
  unsigned uses = 0;
  for (const format_switch& s : format_switches) {
    if ((formats & s.what) != 0) uses |= s.uses;
  }
  return uses;
}

new_formats::new_formats(env::environment env, const membership& members,
                         const roster_keeper* keeper, directories all)
    : env_(env), members_(members), keeper_(keeper), directories_(std::move(all)) {
  std::erase(directories_, nullptr);
}

// A format counts if any directory uses it, because the next look() upgrades the other directories.
cluster::formats new_formats::in_force() const {
  cluster::formats all = 0;
  for (const data_directory* d : directories_) all |= formats_in_force(*d);
  return all;
}

bool new_formats::enabled(cluster::formats what) const {
  return std::ranges::all_of(directories_, [what](const data_directory* d) {
    return cluster::keeps_up(formats_in_force(*d), what);
  });
}

bool new_formats::knows_all() const {
  return keeper_ != nullptr && keeper_->self().admitted && keeper_->roster().introduced() &&
         members_.doubt().empty();
}

bool new_formats::may_begin_labels() const {
  if (in_force() != 0) return true;
  const auto has_begun = [](const cluster::member& m) {
    return in_service(m) && has_in_force(m, cluster::labels_format);
  };
  if (std::ranges::any_of(members_.all(), has_begun)) return true;
  return knows_all() && outdated(cluster::labels_format).empty();
}

bool new_formats::may_begin_columns() const {
  if (cluster::keeps_up(in_force(), cluster::columns_format)) return true;
  if (!keeps_up(members_.self(), cluster::columns_format)) return false;
  if (keeper_ == nullptr) return other_stores_have_columns();
  if (keeper_->self().columns == cluster::column_choice::undecided) return false;
  if (other_stores_have_columns() && !has_outdated_store()) return true;
  return knows_all() && all_want_columns(keeper_->roster()) &&
         outdated(cluster::columns_format).empty();
}

// An on-demand format is enabled once any store uses it, because that store may send such segments.
bool new_formats::may_begin_wanted(cluster::formats what) const {
  if (cluster::keeps_up(in_force(), what)) return true;
  if (!keeps_up(members_.self(), what) || !enabled(cluster::labels_format)) return false;
  // Grouping by service is enabled automatically, so a store that mistook itself for a new cluster
  // may have enabled it too early. Follow that store only if all nodes support the format.
  if (what == cluster::services_format && !nobody_lacks(what)) return false;
  const auto has_begun = [what](const cluster::member& m) {
    return in_service(m) && has_in_force(m, what);
  };
  if (std::ranges::any_of(members_.others(), has_begun)) return true;
  if (!knows_all()) return false;
  const bool wanted = what == cluster::sites_format ? sites_are_set(keeper_->roster())
                                                    : cluster::keeps_up(wanted_, what);
  return wanted && outdated(what).empty();
}

// Returns true if all other stores have enabled columns. Unlike for labels, one store is not
// enough, because it may have mistaken itself for a new cluster.
bool new_formats::other_stores_have_columns() const {
  const auto stores = members_.others([](const cluster::member& m) {
    return in_service(m) && has_store(m.data.role) && keeps_up(m, cluster::columns_format);
  });
  const auto has_begun = [](const cluster::member& m) {
    return has_in_force(m, cluster::columns_format);
  };
  return !stores.empty() && std::ranges::all_of(stores, has_begun);
}

bool new_formats::has_outdated_store() const {
  const cluster::roster& known = keeper_->roster();
  return std::ranges::any_of(known.cannot_read(cluster::columns_format),
                             [&known](const ulid& id) { return known.counts(id); });
}

std::vector<ulid> new_formats::outdated(cluster::formats what) const {
  std::vector<ulid> all;
  if (keeper_ != nullptr) all = keeper_->roster().cannot_read(what);
  for (const cluster::member& m : members_.all()) {
    const auto known = std::find(all.begin(), all.end(), m.id);
    const bool outdated = in_service(m) && !keeps_up(m, what);
    if (outdated && known == all.end()) all.push_back(m.id);
  }
  return all;
}

// Returns the nodes that are too old for a format, or only the roster's stores once it is enabled.
std::vector<ulid> new_formats::awaited(cluster::formats what) const {
  std::vector<ulid> nodes = outdated(what);
  if (cluster::keeps_up(in_force(), what)) {
    std::erase_if(nodes, [this](const ulid& id) { return !keeper_->roster().counts(id); });
  }
  return nodes;
}

bool new_formats::may_sort_by_service() const {
  const bool sure = knows_all() || cluster::keeps_up(in_force(), cluster::services_format);
  return sure && awaited(cluster::services_format).empty();
}

bool new_formats::nobody_lacks(cluster::formats what) const {
  if (keeper_ != nullptr) return outdated(what).empty();
  return std::ranges::all_of(members_.all(), [what](const auto& m) { return keeps_up(m, what); });
}

env::awaitable<void> new_formats::look() {
  const auto lacks = [this](cluster::formats what) { return !enabled(what); };
  if (lacks(cluster::labels_format) && may_begin_labels()) co_await begin(cluster::labels_format);
  if (lacks(cluster::columns_format) && may_begin_columns()) {
    co_await begin(cluster::columns_format);
  }
  for (const format_switch& s : std::span(format_switches).subspan(2)) {
    if (lacks(s.what) && may_begin_wanted(s.what)) co_await begin(s.what);
  }
  // A merge or an incoming replica may also have upgraded the format.
  if (begun_ && !lacks(cluster::labels_format)) begun_(in_force());
}

env::awaitable<result<>> new_formats::require(cluster::formats what) {
  const boot_time until = env_.clock.boot() + require_patience;
  while (!enabled(what)) {
    const std::vector<std::string> older = waits_for(outdated(what), "");
    if (!older.empty() && !cluster::keeps_up(in_force(), what)) {
      co_return fail(errc::conflict, "not all nodes support this feature yet: " + older.front());
    }
    const cluster::formats wanted_before = wanted_ & what;
    want(what);
    co_await look();
    wanted_ = (wanted_ & ~what) | wanted_before;  // Withdraw the request in case it failed.
    if (enabled(what)) break;
    const bool stopped = co_await env::is_cancelled();
    if (stopped || env_.clock.boot() >= until) {
      co_return fail(errc::unavailable,
                     (failing_ & what) != 0
                         ? switch_of(what).failed
                         : "this node has not discovered all nodes of its cluster yet. Try again "
                           "soon, or run `oklog status` for details");
    }
    co_await env_.loop.sleep(require_pause);
  }
  co_return result<>{};
}

env::awaitable<result<>> new_formats::follow(cluster::formats what) {
  if (!enabled(what)) co_await begin(what);
  if (!enabled(what)) co_return fail(errc::io, switch_of(what).failed);
  co_return result<>{};
}

env::awaitable<void> new_formats::begin(cluster::formats what) {
  const format_switch& how = switch_of(what);
  const bool before = cluster::keeps_up(in_force(), what);
  const auto raise = [this, &how]() -> result<> {
    for (data_directory* d : directories_) {
      TRY(d->allow(how.uses));
    }
    return {};
  };
  result<> raised = co_await env::offload(env_.loop, raise);
  // Retry while another task is upgrading the directory, because a request may need the format.
  for (int tries = 0; !raised && raised.error().code == errc::busy && tries < raise_tries;
       ++tries) {
    co_await env_.loop.sleep(raise_retry_pause);
    raised = co_await env::offload(env_.loop, raise);
  }
  if (!raised) {
    if (raised.error().code == errc::busy || (failing_ & what) != 0) co_return;
    REACHED("a node could not record a new data format");
    failing_ |= what;
    env_.log.error(how.failed, {{"err", raised.error().what}});
    co_return;
  }
  failing_ &= ~what;
  if (before) co_return;
  // Omit the downgrade warning if this process created the directories.
  const bool created = std::ranges::all_of(directories_, [](auto* d) { return d->starts() == 1; });
  env_.log.info(std::string(how.begun) +
                (created ? "" : ", so older versions can no longer open this node's data"));
}

env::awaitable<void> new_formats::run() {
  while (true) {
    co_await look_and_warn();
    const bool hurry = failing_ == 0 && !not_yet().empty();
    const duration pause = hurry ? labels_look_every : formats_look_every;
    co_await env_.loop.sleep(pause);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

env::awaitable<void> new_formats::look_and_warn() {
  co_await look();
  warn_of_outdated();
}

std::string new_formats::name_of(const ulid& id) const {
  std::string api;
  if (const cluster::member* m = members_.find(id)) {
    api = format(m->data.api());
  } else if (keeper_ != nullptr) {
    const cluster::store_entry* s = keeper_->roster().store(id);
    const auto in = keeper_->roster().ingesters().find(id);
    if (s != nullptr) api = s->api;
    if (s == nullptr && in != keeper_->roster().ingesters().end()) api = in->second.api;
    const std::string name = keeper_->roster().node_name(id);
    if (!name.empty() && !api.empty()) return name + " at " + api;
  }
  return cluster::with_node_names(format(id), members_.all()) + (api.empty() ? "" : " at " + api);
}

std::vector<std::string> new_formats::holds_up() const {
  if (in_force() == 0) {
    return waits_for(outdated(cluster::labels_format),
                     "labels and agent sessions are disabled until all nodes support them: ");
  }
  if (keeper_ == nullptr || !wants_columns(keeper_->self().columns)) return {};
  const std::vector<ulid> nodes = awaited(cluster::columns_format);
  if (nodes.empty()) {
    return waits_for(awaited(cluster::services_format),
                     "lines are not sorted by service until all nodes support that format: ");
  }
  return waits_for(nodes, "columns are not written until all nodes can read them: ");
}

std::vector<std::string> new_formats::waits_for(const std::vector<ulid>& nodes,
                                                const std::string& what) const {
  std::vector<std::string> all;
  all.reserve(nodes.size());
  for (const ulid& id : nodes) {
    const cluster::member* m = members_.find(id);
    const bool runs = m != nullptr && in_service(*m);
    all.push_back(
        what + name_of(id) +
        (runs ? " runs an older version. Upgrade it"
              : " was last seen running an older version. Start it with the current version. If "
                "its disk is permanently lost, run `oklog forget -accept-loss " +
                    format(id) + "`"));
  }
  return all;
}

std::string new_formats::not_yet() const {
  if (enabled(cluster::labels_format)) return "";
  if ((failing_ & cluster::labels_format) != 0) return switch_of(cluster::labels_format).failed;
  if (may_begin_labels()) return "this node has just started";
  if (!outdated(cluster::labels_format).empty()) return "";
  std::string peers;
  for (const std::string& p : members_.unmet_peers()) peers += (peers.empty() ? "" : ", ") + p;
  if (!peers.empty()) {
    return "-peer " + peers + " has never been reached. Start that node, or remove it from -peer";
  }
  if (!members_.doubt().empty()) return members_.doubt();
  const auto is_store = [](const cluster::member& m) {
    return in_service(m) && has_store(m.data.role);
  };
  if (std::ranges::none_of(members_.all(), is_store))
    return "no store has joined the cluster. Start a store";
  return "the stores of this new cluster have not all discovered each other yet";
}

// Returns true if the node is too old for an enabled format. Ingesters need only labels support.
bool new_formats::is_shut_out(const cluster::member& m) const {
  const cluster::formats needed =
      has_store(m.data.role) ? in_force() : in_force() & cluster::labels_format;
  return in_service(m) && !keeps_up(m, needed);
}

std::vector<std::string> new_formats::shut_out() const {
  std::vector<std::string> all;
  for (const cluster::member& m : members_.others()) {
    if (!is_shut_out(m)) continue;
    const char* why = switch_of(in_force() & ~abilities_of(m.data).reads).older_version;
    all.push_back(name_of(m.id) + " runs an older version, which " + why +
                  ", so it receives no lines. Upgrade it");
  }
  return all;
}

// Logs one warning for each outdated node.
void new_formats::warn_of_outdated() {
  for (const cluster::member& m : members_.others()) {
    const bool lacks_labels = in_service(m) && !keeps_up(m, cluster::labels_format);
    if (!(lacks_labels || is_shut_out(m)) || !warned_.insert(m.id).second) continue;
    env_.log.warn(
        in_force() != 0
            ? "a node runs an older version, so this node sends it no lines. Upgrade that node"
            : "a node runs an older version, so labels and agent sessions are disabled until it is "
              "upgraded",
        {{"node", format(m.id)}, {"api", format(m.data.api())}});
  }
}

}  // namespace oklog::node
