// What this store has seen of the objects that hold its partitions, and since when: enough to
// decide rules B3 and B4. It is only in memory, so after a start every hold begins again. Loop
// thread only.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "features/bucket/manifests/index.h"
#include "oklog/store/bucket_copies.h"

namespace oklog::node {

enum class object_fault {
  none,
  gone,     // it is missing or has no footer, unless somebody has uploaded it again since
  damaged,  // its footer may be sound, but the rest is not
};

class copy_ledger final : public bucket_copies {
 public:
  // All outlive it.
  copy_ledger(const env::clock& clock, const bucket::index& index, const bucket::timing& times)
      : clock_(clock), index_(index), times_(times) {}

  bool has(const catalogue_partition& p) const override;
  bool may_delete(const catalogue_partition& p) const override;
  bool day_is_listed(std::uint64_t window) const override;

  // Takes in what the index shows now, and forgets the partitions that are not `held`.
  void observe(const std::vector<catalogue_partition>& held);

  // The name that follows from the partition's digests.
  static bucket::object_name plain_name(const catalogue_partition& p);
  // The name of its object: another one if merging changed the digests.
  bucket::object_name name_of(const catalogue_partition& p) const;
  void note_merged(const catalogue_partition& p, const bucket::object_name& name,
                   std::uint64_t lost_records);
  std::map<bucket::object_name, std::uint64_t> lost_records() const;

  // Its footer was read just now, and belongs to its name.
  void note_footer(const bucket::object_name& name);
  void note_upload(const bucket::object_name& name);
  void note_fault(const bucket::object_name& name, object_fault fault);
  object_fault fault_of(const bucket::object_name& name) const;
  // Whether its footer was read so lately that a listing may not show it yet.
  bool read_lately(const bucket::object_name& name) const;
  // Each footer is read once, and again and again while the local copy is about to go.
  bool needs_reading(const bucket::object_name& name, bool about_to_go) const;
  // Whether retention has lately asked to delete it.
  bool is_asked_for(const partition& where) const;

 private:
  struct sighting {
    std::optional<boot_time> listed_since;
    std::optional<boot_time> footer_read;
    object_fault fault = object_fault::none;
  };
  struct merged_object {
    bucket::object_name name;
    std::uint64_t lost_records = 0;
  };
  bucket::contents_ptr fresh() const;
  const merged_object* merged_of(const catalogue_partition& p) const;
  bool is_listed(const bucket::contents& known, const catalogue_partition& p) const;
  bool read_after_hold(const sighting& seen) const;
  void distrust_if_unreadable(const bucket::contents& known, const catalogue_partition& p);
  void observe_days(const bucket::contents& known);

  const env::clock& clock_;
  const bucket::index& index_;
  const bucket::timing& times_;
  ulid cluster_;  // of all that follows
  std::map<bucket::object_name, sighting> sightings_;
  std::map<bucket::object_name, merged_object> merged_;  // by the plain name
  std::set<bucket::object_name> distrusted_;
  std::map<std::uint64_t, boot_time> days_listed_since_;
  mutable std::map<partition, boot_time> asked_for_;
};

}  // namespace oklog::node
