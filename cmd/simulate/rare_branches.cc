#include "cmd/simulate/rare_branches.h"

#include <algorithm>
#include <cstdio>
#include <iterator>

#include "oklog/base/invariant.h"
#include "testing/history/aimed_faults.h"
#include "testing/history/features.h"

namespace oklog::simulate {
namespace {

// The first seed of each range that docs/dev/simulation.md lists. The last range has no end.
constexpr std::uint64_t range_starts[] = {0,
                                          2'990'000,
                                          3'000'000,
                                          4'000'000,
                                          4'500'000,
                                          4'750'000,
                                          5'000'000,
                                          6'000'000,
                                          7'000'000,
                                          7'500'000,
                                          8'000'000,
                                          8'500'000,
                                          8'750'000,
                                          9'000'000,
                                          9'400'000,
                                          9'500'000,
                                          9'750'000,
                                          10'000'000,
                                          history::first_combined_seed,
                                          history::first_aimed_seed};

std::size_t count_reached(const branch_counts& counts) {
  return static_cast<std::size_t>(
      std::ranges::count_if(counts, [](const auto& mark) { return mark.second > 0; }));
}

}  // namespace

branch_counts take_branch_counts() {
  branch_counts counts;
  for (branch_mark* mark : branch_mark::all()) {
    counts.emplace(mark->name(), mark->take_count() > 0 ? 1 : 0);
  }
  return counts;
}

void print_reached_share(const branch_counts& counts) {
  if (counts.empty()) return;
  const std::size_t reached = count_reached(counts);
  std::printf("  rare branches reached: %zu of %zu (%zu%%)\n", reached, counts.size(),
              100 * reached / counts.size());
}

bool report_branches(const branch_counts& counts, unsigned percent_min) {
  std::multimap<std::uint64_t, std::string> by_count;
  for (const auto& [name, histories] : counts) by_count.emplace(histories, name);
  std::printf("  histories that reached each rare branch:\n");
  for (const auto& [histories, name] : by_count) {
    std::printf("  %6s  %s\n", histories == 0 ? "none" : std::to_string(histories).c_str(),
                name.c_str());
  }
  if (100 * count_reached(counts) >= percent_min * counts.size()) return true;
  std::printf("FAILED: fewer than %u%% of the rare branches were reached\n", percent_min);
  return false;
}

// Every other seed comes from the last range, because its faults are aimed at rare branches.
std::vector<std::uint64_t> mixed_seeds(std::uint64_t offset, std::uint64_t count) {
  constexpr std::uint64_t bounded_ranges = std::size(range_starts) - 1;
  std::vector<std::uint64_t> seeds;
  for (std::uint64_t turn = 0; seeds.size() < count; ++turn) {
    const std::uint64_t range = turn % bounded_ranges;
    const std::uint64_t size = range_starts[range + 1] - range_starts[range];
    seeds.push_back(range_starts[range] + (offset + turn / bounded_ranges) % size);
    seeds.push_back(history::first_aimed_seed + offset + turn);
  }
  seeds.resize(count);
  return seeds;
}

}  // namespace oklog::simulate
