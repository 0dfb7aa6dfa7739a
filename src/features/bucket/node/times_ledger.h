// Rule B10: a shorter time in the bucket takes effect after a day of waiting, also if every node
// was restarted. Each store records its times as "keep/HASH", and all that are there count. A store
// that has other times puts "keep/HASH.ends" beside them, and deletes both a day later. One that
// still uses them deletes only the mark. Loop thread only.
#pragma once

#include <map>
#include <optional>

#include "features/bucket/manifests/expiry.h"
#include "features/bucket/node/bucket_context.h"

namespace oklog::node {

class times_ledger {
 public:
  explicit times_ledger(const bucket_context& context) : context_(context) {}

  // Records this store's times, and reads those of the others, and of adopted clusters.
  env::awaitable<result<>> update(bucket::contents_ptr known);

  // Nothing after a failed update.
  const std::optional<bucket::expiry>& in_force() const { return in_force_; }
  // What will be in force once the waiting is over, and when that is. Nothing if nothing changes.
  struct change {
    bucket::expiry times;
    wall_time at;
  };
  const std::optional<change>& coming() const { return coming_; }
  // Whether that cluster's objects may expire: its times have been on record for a day of waiting.
  bool settled(const ulid& cluster) const;
  // False if the store's rules have changed since update() began, so that a time may be longer now.
  bool is_current() const { return rules_ == context_.store.log().rules(); }

 private:
  struct record {
    bucket::object_times times;
    std::optional<wall_time> written;  // nothing: only its mark is left
    std::optional<wall_time> ends_since;
  };
  using records = std::map<std::string, record>;  // by key

  // `before`: what need not be read again.
  env::awaitable<result<records>> read(ulid cluster, records before);
  env::awaitable<result<>> read_restored(bucket::contents_ptr known);
  bool is_in_future(wall_time written) const;
  env::awaitable<result<>> keep_own(std::string key, std::string text);
  env::awaitable<result<>> retire(std::string key);

  const bucket_context& context_;
  keep_rules rules_;
  records ours_;
  bucket::expiry::times_by_cluster restored_;
  std::map<ulid, wall_time> on_record_since_;
  std::optional<bucket::expiry> in_force_;
  std::optional<change> coming_;
};

}  // namespace oklog::node
