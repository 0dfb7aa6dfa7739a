// Determines whether erasures are confirmed, and records when that happens. Loop thread only.
#pragma once

#include <set>
#include <vector>

#include "features/erase/node/erasure_quorum.h"
#include "node/erasures/erasure_keeper.h"

namespace oklog::node {

class roster_keeper;

class erasure_confirmer {
 public:
  // The arguments must outlive this object.
  erasure_confirmer(const env::clock& clock, const membership& members, const roster_keeper& roster,
                    const new_formats& formats, erasure_keeper& keeper)
      : clock_(clock), members_(members), roster_(roster), formats_(formats), keeper_(keeper) {}

  // Returns true if the erasure is known to be confirmed, no matter which nodes are up now. An
  // erasure that finished under an older version has no recorded time, but it reached every node.
  static bool is_confirmed(const erasure& e) { return e.confirmed_at() || e.end; }
  // Evaluates an erasure that this node and the nodes in `saved` have on disk.
  erasure_quorum quorum_of(std::set<ulid> saved) const;
  // Records that these erasures have reached their quorum. If that fails, the next receipt retries.
  env::awaitable<void> record(std::vector<ulid> ids);

 private:
  const env::clock& clock_;
  const membership& members_;
  const roster_keeper& roster_;
  const new_formats& formats_;
  erasure_keeper& keeper_;
};

}  // namespace oklog::node
