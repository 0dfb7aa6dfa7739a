// What a store knows about the copies of its partitions in a bucket. Retention and repair ask it
// (rules B3, B4). Loop thread only; nothing here waits.
#pragma once

#include "oklog/store/catalogue.h"

namespace oklog {

class bucket_copies {
 public:
  virtual ~bucket_copies() = default;
  // Whether a current manifest names an object with exactly these records and labels, and the
  // bucket has it. False if this store has not listed the bucket lately.
  virtual bool has(const catalogue_partition& p) const = 0;
  // Rule B3: has(), this store saw the object -bucket.hold ago, and has read its footer since. `p`
  // is as store_log::describe() gives it now.
  virtual bool may_delete(const catalogue_partition& p) const = 0;
  // Rule B4: whether the day of that window has had a list for -bucket.hold.
  virtual bool day_is_listed(std::uint64_t window) const = 0;
};

}  // namespace oklog
