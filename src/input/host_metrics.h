// Reads a machine's metrics from /proc, which may block, and formats them as lines.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "oklog/env/fs.h"

namespace oklog::input {

// A snapshot of the host's metrics. Counters are totals since boot.
struct host_sample {
  struct processor_time {
    std::uint64_t user = 0;
    std::uint64_t system = 0;
    std::uint64_t waiting = 0;  // Time spent waiting for disk I/O.
    std::uint64_t idle = 0;
    std::uint64_t taken = 0;  // Time stolen by the hypervisor.
    std::uint64_t all() const { return user + system + waiting + idle + taken; }
  };
  struct disk_traffic {
    std::uint64_t read_bytes = 0;
    std::uint64_t written_bytes = 0;
    std::uint64_t busy_ms = 0;
  };
  struct network_traffic {
    std::uint64_t received_bytes = 0;
    std::uint64_t sent_bytes = 0;
    std::uint64_t errors = 0;
  };
  struct mount_space {
    std::string mount;
    env::disk_space space;
  };

  processor_time processor;
  unsigned cores = 0;
  std::string load;  // The one-minute load average. Empty if unknown.
  std::uint64_t memory_bytes = 0;
  std::uint64_t available_bytes = 0;
  std::uint64_t swap_bytes = 0;
  std::uint64_t free_swap_bytes = 0;
  std::map<std::string, disk_traffic> disks;
  std::map<std::string, network_traffic> networks;
  std::vector<mount_space> rooms;
  std::string error;  // Names a file that could not be read. Empty on success.
};

host_sample look_at_host(env::filesystem& fs);

// Returns one logfmt line per resource, such as "metric=processor busy_percent=12.5 ...". `seconds`
// is the time between the two samples.
std::vector<std::string> host_lines(const host_sample& before, const host_sample& now,
                                    double seconds);

}  // namespace oklog::input
