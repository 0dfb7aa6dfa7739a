#include "env/cores.h"

#include <sched.h>

#include <algorithm>
#include <array>
#include <thread>

#include "env/cgroups.h"
#include "oklog/base/text.h"

namespace oklog::env {

unsigned cores_in_affinity_mask() {
  std::array<cpu_set_t, 8> mask{};  // The kernel supports up to 8,192 cores.
  if (::sched_getaffinity(0, sizeof mask, mask.data()) != 0) {
    return std::max(std::thread::hardware_concurrency(), 1U);
  }
  return static_cast<unsigned>(std::max(CPU_COUNT_S(sizeof mask, mask.data()), 1));
}

unsigned cores_within_quota(filesystem& fs, unsigned cores) {
  // A group without a quota has "max" (v2) or "-1" (v1) in its place.
  const auto apply = [&cores](std::string_view quota_text, std::string_view period_text) {
    const std::uint64_t quota = number_of(quota_text, "").value_or(0);
    const std::uint64_t period = number_of(period_text, "").value_or(0);
    if (quota == 0 || period == 0) return;
    cores = static_cast<unsigned>(std::min<std::uint64_t>(cores, (quota - 1) / period + 1));
  };
  const std::string groups = facts_in(fs, "/proc/self/cgroup");
  for (const std::string& dir : cgroup_directories(groups, "")) {
    const std::string text = facts_in(fs, dir + "/cpu.max");
    std::string_view period = text;
    const std::string_view quota = take_until(period, ' ');
    apply(quota, period);
  }
  for (const std::string& dir : cgroup_directories(groups, "cpu")) {
    apply(facts_in(fs, dir + "/cpu.cfs_quota_us"), facts_in(fs, dir + "/cpu.cfs_period_us"));
  }
  return cores;
}

}  // namespace oklog::env
