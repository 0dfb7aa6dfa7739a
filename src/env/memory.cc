#include "oklog/env/memory.h"

#include <malloc.h>

#include <algorithm>
#include <limits>
#include <string>

#include "env/cgroups.h"
#include "oklog/env/real.h"

namespace oklog::env {
namespace {

// Holds the file names and keys that differ between cgroup v1 and v2.
struct group_files {
  const char* controller;
  const char* limit;
  const char* used;
  const char* cached[2];  // The memory.stat keys for the reclaimable page cache.
};
constexpr group_files versions[] = {
    {"", "/memory.max", "/memory.current", {"active_file", "inactive_file"}},
    {"memory",
     "/memory.limit_in_bytes",
     "/memory.usage_in_bytes",
     {"total_active_file", "total_inactive_file"}}};

constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max();
constexpr int numa_nodes_max = 64;

// Reads the totals for each NUMA node from /sys, because services often cannot see /proc/meminfo
// (ProcSubset=pid).
memory look_at_parts(filesystem& fs) {
  memory m;
  for (int i = 0; i < numa_nodes_max; ++i) {
    const std::string number = std::to_string(i);
    const std::string text = facts_in(fs, "/sys/devices/system/node/node" + number + "/meminfo");
    if (text.empty()) break;
    const auto kib = [&](const char* name) {
      return number_of(text, "Node " + number + " " + name).value_or(0);
    };
    m.total += 1024 * kib("MemTotal:");
    for (const char* name : {"MemFree:", "Active(file):", "Inactive(file):", "SReclaimable:"}) {
      m.available += 1024 * kib(name);
    }
  }
  return m;
}

memory look_at_machine(filesystem& fs) {
  const std::string text = facts_in(fs, "/proc/meminfo");
  memory m;
  m.total = number_of(text, "MemTotal:").value_or(0) * 1024;
  m.available = number_of(text, "MemAvailable:").value_or(0) * 1024;
  if (m.total == 0) m = look_at_parts(fs);
  return m.total == 0 ? memory{unlimited, unlimited} : m;
}

void look_at_group(filesystem& fs, const group_files& names, const std::string& dir, memory& m) {
  const auto limit = number_of(facts_in(fs, dir + names.limit), "");
  const auto used = number_of(facts_in(fs, dir + names.used), "");
  if (!limit || !used || *limit >= m.total) return;
  const std::string stat = facts_in(fs, dir + "/memory.stat");
  std::uint64_t left = *limit - std::min(*limit, *used);
  for (const char* const name : names.cached) left += number_of(stat, name).value_or(0);
  m.total = *limit;
  m.available = std::min({m.available, left, m.total});
}

}  // namespace

memory look_at_memory(filesystem& fs) {
  memory m = look_at_machine(fs);
  const std::string groups = facts_in(fs, "/proc/self/cgroup");
  for (const group_files& names : versions) {
    for (const std::string& dir : cgroup_directories(groups, names.controller)) {
      look_at_group(fs, names, dir, m);
    }
  }
  return m.total == unlimited ? memory() : m;
}

// Buffers of a few hundred KiB are allocated and freed constantly. By default, glibc would return
// each buffer to the kernel and request it again, and the kernel would zero its pages every time.
void share_one_heap() {
  constexpr int mapped_from = 4 * 1024 * 1024;
  constexpr int free_end_max = 16 * 1024 * 1024;
  (void)::mallopt(M_ARENA_MAX, 1);
  (void)::mallopt(M_MMAP_THRESHOLD, mapped_from);
  (void)::mallopt(M_TRIM_THRESHOLD, free_end_max);
}

bool heap_has_shrunk() {
  constexpr std::size_t mib = std::size_t{1024} * 1024;
  static std::size_t most = 0;
  const std::size_t used = ::mallinfo2().uordblks;
  most = std::max(most, used);
  // A small heap is quick to trim, so the buffers of a few idle threads are worth it.
  if (most - used < std::clamp(most / 4, 4 * mib, 32 * mib)) return false;
  most = used;
  return true;
}

void give_back_freed_memory() {
  (void)::malloc_trim(0);
}

}  // namespace oklog::env
