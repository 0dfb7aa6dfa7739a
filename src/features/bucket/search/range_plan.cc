#include "features/bucket/search/range_plan.h"

#include <algorithm>
#include <numeric>

namespace oklog::bucket {

std::vector<joined_range> join_ranges(const std::vector<byte_range>& ranges, join_limits limits) {
  std::vector<std::size_t> order(ranges.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    return ranges[a].offset < ranges[b].offset;
  });
  std::vector<joined_range> requests;
  for (const std::size_t i : order) {
    const byte_range& next = ranges[i];
    if (!requests.empty()) {
      byte_range& last = requests.back().range;
      const std::uint64_t size = std::max(last.size, next.offset + next.size - last.offset);
      const bool close = next.offset <= last.offset + last.size + limits.gap;
      if (close && size <= std::max(limits.bytes, last.size)) {
        last.size = size;
        requests.back().parts.push_back(i);
        continue;
      }
    }
    requests.push_back({next, {i}});
  }
  return requests;
}

std::uint64_t total_bytes(const std::vector<joined_range>& requests) {
  std::uint64_t bytes = 0;
  for (const joined_range& request : requests) bytes += request.range.size;
  return bytes;
}

std::uint64_t cost_in_bytes(const std::vector<joined_range>& requests) {
  return total_bytes(requests) + requests.size() * request_worth_bytes;
}

}  // namespace oklog::bucket
