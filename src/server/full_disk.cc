#include "server/full_disk.h"

#include <algorithm>

#include "node/notices.h"
#include "oklog/base/size_text.h"

namespace oklog::node {
namespace {

// Returns the first remedy that frees enough space, preferring those that delete no lines.
api::notice full_disk_remedy(const api::node_status& status, const disk_watch& disk,
                             const disk_watch::data_path& full) {
  const std::uint64_t shortfall = full.reserve - std::min(full.reserve, full.space.free_bytes);
  const bool trash_suffices = status.store && status.store->trash_bytes > shortfall &&
                              disk.space().device == full.space.device;
  for (const std::string_view code :
       {"trash_uses_space", "disk_used_by_others", "topic_grew", "topic_largest"}) {
    if (code == "trash_uses_space" && !trash_suffices) continue;
    const auto found = std::ranges::find(status.attention, code, &api::notice::code);
    if (found != status.attention.end()) return *found;
  }
  return make_notice("disk_needs_space",
                     {{"path", full.path}, {"free", bytes_text(full.space.free_bytes)}});
}

}  // namespace

std::optional<api::notice> full_disk_notice(const api::node_status& status, const disk_watch& disk,
                                            const std::string& node_name) {
  const auto& paths = disk.paths();
  const auto full = std::ranges::find_if(paths, &disk_watch::data_path::is_full);
  if (full == paths.end()) return std::nullopt;
  const api::notice remedy = full_disk_remedy(status, disk, *full);
  // The web UI translates the remedy from its code and values.
  api::notice::value_map values = remedy.values;
  values["remedy"] = remedy.text;
  values["remedy_code"] = remedy.code;
  values["node"] = values["nodes"] = node_name;
  const bool has_other_fault = std::ranges::any_of(
      paths, [](const auto& path) { return !path.trouble.empty() && !path.out_of_space; });
  if (!has_other_fault && status.not_ready == disk.why()) values["explains"] = "not_ready";
  const bool has_unsaved_lines = !has_other_fault && status.ingest && status.ingest->refused;
  return make_notice(
      has_unsaved_lines ? notice_code("disk_full_unsaved") : notice_code("disk_full"),
      std::move(values));
}

}  // namespace oklog::node
