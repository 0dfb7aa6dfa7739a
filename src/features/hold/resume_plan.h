// Defines the response of GET /-/hold, which describes the effects of resuming a restored cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/json_fields.h"

namespace oklog::restore_hold {

// Describes the lines that retention and the size limit will remove from one store's disk.
struct store_deletions {
  std::string store;
  std::uint64_t stored_lines = 0;
  std::uint64_t lines = 0;  // Lines that will be deleted without being kept in a bucket.
  std::uint64_t bytes = 0;
  std::optional<wall_time> from;
  std::optional<wall_time> to;
  std::vector<std::string> topics;
  std::uint64_t lines_to_bucket = 0;  // Lines that will leave the disk once they are in the bucket.
};

struct output_position {
  std::string name;
  std::string to;
  bool paused = false;
  // The time of the oldest line that the output has not sent, or nullopt if it has sent them all.
  std::optional<wall_time> continues_at;
  // If not empty, the search ended early, so the real position may be later.
  std::string error;
};

struct resume_plan {
  bool on_hold = false;
  bool old_cluster_gone = false;
  std::optional<ulid> old_cluster;
  std::optional<wall_time> backup_to;
  bool has_bucket = false;
  // The number of the old cluster's erasures in the bucket, all of which have been applied. During
  // the hold, either this or the error is set, unless the node runs version 0.7.0 or older.
  std::optional<std::uint64_t> erasures;
  std::string erasures_error;
  std::vector<store_deletions> retention;
  std::vector<output_position> outputs;
  std::uint64_t alerts = 0;
  std::vector<std::string> missing;  // One message for each store that did not respond.
};

inline constexpr json_struct deletions_json([](auto& f, auto& d) {
  f("store", d.store);
  f("stored_lines", d.stored_lines);
  f("lines", d.lines);
  f("bytes", d.bytes);
  f("from", d.from);
  f("to", d.to);
  f("topics", d.topics);
  f("lines_to_bucket", d.lines_to_bucket);
});

inline constexpr json_struct position_json([](auto& f, auto& o) {
  f("name", o.name);
  f("to", o.to);
  f("paused", o.paused);
  f("continues_at", o.continues_at);
  f.optional("error", o.error);
});

inline constexpr json_struct plan_json([](auto& f, auto& p) {
  f("on_hold", p.on_hold);
  f("old_cluster_gone", p.old_cluster_gone);
  f("old_cluster", p.old_cluster);
  f("backup_to", p.backup_to);
  f("has_bucket", p.has_bucket);
  f.optional("erasures", p.erasures);
  f.optional("erasures_error", p.erasures_error);
  f("retention", p.retention, deletions_json);
  f("outputs", p.outputs, position_json);
  f("alerts", p.alerts);
  f("missing", p.missing);
});

}  // namespace oklog::restore_hold
