// Gives an oracle access to the parts of a running history.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace oklog::sim {
class world;
}

namespace oklog::history {

struct plan;
class agents;
class bucket_judge;
class disk_judge;
class erasure_judge;
class fleet;
class keep_times;
class keeping_operator;
class ledger;
class questions;
class quiet;
class trouble;

// All of these objects outlive the oracle.
struct participants {
  sim::world& world;
  const plan& settings;
  fleet& nodes;
  ledger& book;
  agents& forwarders;
  disk_judge& disks;
  bucket_judge& objects;
  erasure_judge& erasures;
  keeping_operator& retention_operator;
  questions& queries;
  quiet& convergence;
  trouble& faults;
  std::map<std::string, std::uint64_t>& tallies;  // See outcome::tallies.
  std::function<void(std::string)> fail;          // Ends the history with this message.
  keep_times& retention_periods;
};

}  // namespace oklog::history
