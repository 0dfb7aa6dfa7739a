// Finds the topics and hosts responsible (topic_growth.h) when a disk is filling up or the size
// limit causes a warning. It reads the indexes of the store and the queue. Use only on the event
// loop.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "node/disk/disk_watch.h"
#include "node/ingest/ingester.h"
#include "node/store/storer.h"
#include "oklog/api/status_api.h"
#include "oklog/ingest/ingest_log.h"

namespace oklog::node {

// Returns the growth_notices() for the lines up to `latest`. This function blocks. It skips
// unreadable files, because their reader already reports the damage.
std::vector<api::notice> find_growth(const std::vector<segment_ptr>& segments,
                                     const std::vector<block_ref>& queued, const ulid& latest,
                                     double least_share);

class growth_watch {
 public:
  // All arguments must outlive this object. `in` or `st` is null if the node lacks that role.
  growth_watch(env::environment env, const disk_watch& disk, ingester* in, storer* st,
               const ingest::ingest_config& queue)
      : env_(env),
        disk_(disk),
        in_(in),
        st_(st),
        preallocated_(std::min(queue.flush_bytes, queue.flush_raw_bytes)) {}

  env::awaitable<void> run();
  void add_status(api::node_status& s) const;

 private:
  // A disk that has too little free space to accept lines. All sizes are in bytes.
  struct full_disk {
    std::string path;
    std::uint64_t needed = 0;  // The space to free before lines are accepted again.
    std::uint64_t own = 0;     // The space used by this node's lines.
    std::uint64_t others = 0;  // The space used by files that do not belong to this node.
  };

  bool is_short_of_room() const;
  std::optional<full_disk> fullest_disk() const;
  env::awaitable<duration> look();

  env::environment env_;
  const disk_watch& disk_;
  ingester* in_;
  storer* st_;
  std::uint64_t preallocated_;  // The disk space used by the ingester's active segment.
  std::vector<api::notice> found_;
};

}  // namespace oklog::node
