// What a store tells a query about each partition besides its catalogue: where the records lie, and
// which segments came last. With that a count finds partitions that cannot share a record, and
// copies that differ only by pieces in transit (rule L10). Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "oklog/store/catalogue.h"
#include "oklog/store/stretches.h"

namespace oklog {

class store_log;

inline constexpr std::size_t newest_segments_max = 32;  // of one partition

struct copy_digests {
  set_digest records;
  set_digest labels;
  friend bool operator==(const copy_digests&, const copy_digests&) = default;
};

struct copy_extent {
  struct segment {
    copy_digests digests;
    id_stretch ids;
  };
  id_stretch ids;
  std::vector<segment> newest;  // the last to arrive is first; none if the partition is settled
};
using copy_extents = std::map<partition, copy_extent>;

// REQUIRES: `held` is the log's catalogue of this moment.
copy_extents extents_of(const store_log& log, const store_catalogue& held);

// Base64.
std::string pack_extents(const copy_extents& all);
std::optional<copy_extents> parse_extents(std::string_view text);

struct known_copy {
  partition where;
  copy_digests digests;
  copy_extent extent;
};
struct copy_surplus {
  std::size_t fullest = 0;  // the copy of the same partition with most records; may be this one
  id_stretch ids;           // covers the records that this copy has, and that one may lack
};
// One for each copy. With `labels`, a record is also lacking if other labels are known of it.
std::vector<copy_surplus> surplus_of(const std::vector<known_copy>& copies, bool labels);

struct count_part {
  id_stretch ids;
  bool queued = false;  // ingesters may give records of it
};
// Cuts `range` so that all of `queued` lies in few parts; and the surplus of copies, as far as that
// makes not too many requests to so many stores.
std::vector<count_part> cut_for_count(const id_stretch& range, id_stretches queued,
                                      const std::vector<copy_surplus>& surplus, std::size_t stores);

}  // namespace oklog
