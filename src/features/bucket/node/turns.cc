#include "features/bucket/node/turns.h"

#include "oklog/base/hash.h"
#include "oklog/store/placement.h"

namespace oklog::node {
namespace {

template <class Weight>
unsigned count_heavier_stores(const membership& members, Weight weight_of) {
  const auto ours = bucket_choice_of(members.self().data);
  const std::uint64_t own = weight_of(format(members.self().id));
  unsigned before = 0;
  for (const cluster::member& m : members.others()) {
    const auto theirs = bucket_choice_of(m.data);
    const bool shares = in_service(m) && ours && theirs && theirs->place == ours->place;
    if (shares && weight_of(format(m.id)) > own) ++before;
  }
  return before;
}

}  // namespace

cluster::bucket_choice choice_of(const bucket::options& options) {
  const std::string times =
      std::to_string(options.keep.count()) + " " + std::to_string(options.timing.hold.count());
  return {static_cast<std::uint32_t>(xxh3_64(format(options.client.where))),
          static_cast<std::uint16_t>(xxh3_64(times))};
}

unsigned rank_for_job(const membership& members, const std::string& job) {
  return count_heavier_stores(members, [&job](const std::string& id) { return xxh3_64(job + id); });
}

unsigned rank_for_partition(const membership& members, const partition& where) {
  return count_heavier_stores(
      members, [&where](const std::string& id) { return rendezvous_weight(where, id); });
}

}  // namespace oklog::node
