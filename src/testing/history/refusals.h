// What disks refused because a fault told them to, and whether the nodes said so: a failure of
// which no log speaks is one that nobody will ever look into.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "testing/sim/world.h"

namespace oklog::history {

class refusals {
 public:
  // `world` outlives it.
  explicit refusals(sim::world& world) : world_(world) {}

  // A machine's disk begins another life: what nobody has said by then nobody can say any more.
  void watch(sim::host& machine);
  // Whether nodes keep silent about one, though they have had time to speak. One line may stand for
  // others of its kind: a dying disk must not fill the log. Empty: none does.
  std::string unsaid();
  std::size_t seen() const { return seen_; }

 private:
  struct refusal {
    std::string what;  // "append /data/ingest/x.active"
    std::string says;
    duration at;
  };
  struct watched {
    sim::host* machine;
    std::vector<refusal> open;
  };
  static bool said(const sim::host& machine, const refusal& r);

  sim::world& world_;
  std::map<std::string, watched> machines_;  // by name
  std::size_t seen_ = 0;
};

}  // namespace oklog::history
