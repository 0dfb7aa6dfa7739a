#include "server/attention.h"

#include <algorithm>
#include <map>

#include "node/cluster/membership.h"
#include "node/notices.h"
#include "node/store/holders.h"
#include "oklog/base/size_text.h"

namespace oklog::node {
namespace {

using notice_list = std::vector<api::notice>;

// Paths are shown as they were given to the node, so that they can be typed where it runs.
std::string store_path(const api::node_status& s) {
  return s.disks.empty() ? "-store.path" : s.disks.back().path;
}
std::string ingest_path(const api::node_status& s) {
  return s.disks.empty() ? "-ingest.path" : s.disks.front().path;
}

// Adds a notice about `n` things, unless there are none.
void add_counted(notice_list& out, notice_code code, std::uint64_t n,
                 api::notice::value_map values = {}) {
  if (n == 0) return;
  values.emplace("n", std::to_string(n));
  out.push_back(make_notice(code, std::move(values)));
}

void add_damage(const api::node_status& of, notice_list& out) {
  const api::store_status& s = *of.store;
  add_counted(out, "segments_missing", s.missing_segments, {{"path", store_path(of)}});
  add_counted(out, "files_quarantined", s.quarantined, {{"path", store_path(of)}});
  add_counted(out, "files_unreadable", s.unreadable);
  add_counted(out, s.lone ? notice_code("only_copy_damaged") : notice_code("segments_damaged"),
              s.damaged);
}

void add_store(const api::node_status& of, notice_list& out) {
  const api::store_status& s = *of.store;
  if (!s.lone && s.verifying) {
    add_counted(out, "verifying_replicas", s.under_replicated);
  } else if (!s.lone && s.oldest_under_replicated) {
    add_counted(out, s.consuming ? notice_code("repairing") : notice_code("under_replicated"),
                s.under_replicated, {{"oldest", format_rfc3339(*s.oldest_under_replicated)}});
  }
  add_damage(of, out);
  if (s.retention_frozen) {
    out.push_back(make_notice("clock_jumped",
                              {{"time", in_words(*s.retention_frozen)}, {"path", store_path(of)}}));
  }
  if (s.draining && s.segments > 0) {
    out.push_back(make_notice("draining", {{"n", std::to_string(s.partitions)}, {"id", of.node}}));
  } else if (s.draining) {
    out.push_back(make_notice("drained", {{"id", of.node}}));
  }
}

// Emptying the trash is the quickest way to free space. The last disk is the store's.
void add_trash(const api::node_status& s, notice_list& out) {
  constexpr std::uint64_t mib = std::uint64_t{1024} * 1024;
  if (!s.store || s.disks.empty()) return;
  // Writes can fail on a small disk that still has its reserve.
  const api::disk_status& disk = s.disks.back();
  if (disk.free > disk.reserve && (disk.problem.empty() || disk.free > s.store->trash_bytes))
    return;
  add_counted(out, "trash_uses_space", s.store->trash_bytes / mib, {{"path", store_path(s)}});
}

void add_disks(const std::vector<api::disk_status>& disks, notice_list& out) {
  const api::disk_status* reported = nullptr;
  for (const api::disk_status& d : disks) {
    if (!d.full_in || *d.full_in > full_soon || d.free <= d.reserve) continue;
    // Each data directory has its own entry, and identical figures mean that they share a disk.
    if (reported != nullptr && reported->total == d.total && reported->free == d.free) continue;
    reported = &d;
    // The disk is not full yet, so never say "in 0 minutes".
    const duration left = std::max<duration>(*d.full_in, std::chrono::minutes(1));
    out.push_back(make_notice("disk_filling", {{"path", d.path}, {"time", in_words(left)}}));
  }
}

}  // namespace

api::notice too_few_stores(std::uint64_t alive, std::uint64_t wanted) {
  return make_notice("too_few_stores",
                     {{"alive", std::to_string(alive)}, {"wanted", std::to_string(wanted)}});
}

api::notice room_left(const std::string& node, duration full_in) {
  return make_notice("buffer_time_left", {{"id", node}, {"time", in_words(full_in)}});
}

std::optional<api::notice> different_factors(const std::vector<cluster::member>& all) {
  std::map<unsigned, unsigned> stores;
  for (const cluster::member& m : all) {
    if (in_service(m) && has_store(m.data.role)) ++stores[m.data.replication_factor];
  }
  if (stores.size() < 2) return std::nullopt;
  std::string text;
  for (const auto& [factor, n] : stores) {
    text += (text.empty() ? "" : ", ") + std::to_string(n) + " set to " + std::to_string(factor);
  }
  return make_notice("factors_differ", {{"factors", text}});
}

api::notice clocks_apart(const ulid& store, duration offset, const ulid& node) {
  const auto by = std::chrono::round<std::chrono::seconds>(std::chrono::abs(offset));
  return make_notice(
      offset > duration::zero() ? notice_code("clock_ahead") : notice_code("clock_behind"),
      {{"id", format(store)}, {"time", format_duration(by)}, {"other", format(node)}});
}

std::vector<api::notice> attention_of(const api::node_status& s) {
  notice_list out;
  if (!s.not_ready.empty()) out.push_back(make_notice("not_ready", {{"detail", s.not_ready}}));
  add_trash(s, out);
  if (s.ingest) add_counted(out, "queue_damaged", s.ingest->lost, {{"path", ingest_path(s)}});
  if (s.ingest && s.ingest->refused) out.push_back(make_notice("write_failing"));
  // Stores that have just started accept no copies until they know each other.
  if (s.store && !s.store->consuming && s.up >= start_patience) {
    out.push_back(too_few_stores(s.store->stores_alive, s.store->factor_in_force));
  }
  if (s.store) add_store(s, out);
  add_disks(s.disks, out);
  add_counted(out, "members_suspect", s.members.suspect);
  return out;
}

void add_size_limit_note(std::uint64_t limit, const api::disk_status& disk,
                         std::vector<api::notice>& notes) {
  const std::uint64_t capacity = disk.used.value_or(0) + disk.free;
  const std::uint64_t usable = capacity - std::min(capacity, disk.reserve);
  if (limit == 0 || disk.total == 0 || limit < usable) return;
  notes.push_back(make_notice(
      "size_limit_too_high",
      {{"path", disk.path}, {"usable", bytes_text(usable)}, {"limit", bytes_text(limit)}}));
}

std::vector<api::notice> config_notices(const config_state& state) {
  if (!state.error.empty()) return {make_notice("config_invalid", {{"detail", state.error}})};
  if (!state.mistake.empty()) return {make_notice("config_mistake", {{"detail", state.mistake}})};
  if (state.needs_restart.empty()) return {};
  return {make_notice("restart_needed", {{"settings", state.needs_restart}})};
}

void add_older_codes(std::vector<api::notice>& notices) {
  static const std::map<std::string_view, std::string> older_codes{
      {"segments_deleted_replicated", "segments_deleted"},
      {"proxied_client_rejected", "stranger_rejected"},
      {"tls_handshake_failed", "stranger_rejected"},
      {"pattern_lines_late", "alert_lines_late"}};
  notice_list aliases;
  for (const api::notice& n : notices) {
    const auto older = older_codes.find(n.code);
    if (older != older_codes.end()) aliases.push_back(alias_of(n, {"", older->second, n.values}));
  }
  add_notices(notices, aliases);
}

std::vector<api::notice> notes_of(const api::node_status& s) {
  notice_list out;
  if (s.store && s.store->lone && s.store->factor_in_force > 1) {
    add_counted(out, "single_store", s.store->factor_in_force);
  }
  return out;
}

}  // namespace oklog::node
