#include "features/standing/seen_pattern_set.h"

#include <algorithm>
#include <tuple>
#include <vector>

namespace oklog::standing {
namespace {

// Returns an upper bound on the pattern's size as JSON.
std::size_t saved_size(const seen_pattern& shape) {
  std::size_t bytes = shape.line == ulid() ? 110 : 146;
  for (const char c : shape.text) {
    bytes += static_cast<unsigned char>(c) < 32 ? 6 : c == '"' || c == '\\' ? 2 : 1;
  }
  return bytes;
}

std::int64_t earliest_known(std::int64_t a, std::int64_t b) {
  return a == 0 || b == 0 ? std::max(a, b) : std::min(a, b);
}

}  // namespace

void seen_pattern_set::merge(const seen_pattern_set& other) {
  learns_to = std::max(learns_to, other.learns_to);
  first_line = earliest_known(first_line, other.first_line);
  read_to = std::max(read_to, other.read_to);
  reported = std::max(reported, other.reported);
  for (const auto& [id, theirs] : other.seen) {
    seen_pattern& ours = seen[id];
    if (std::tie(ours.text, ours.line) < std::tie(theirs.text, theirs.line)) {
      std::tie(ours.text, ours.line) = std::tie(theirs.text, theirs.line);
    }
    ours.last = std::max(ours.last, theirs.last);
    ours.new_at = std::max(ours.new_at, theirs.new_at);
    ours.found = std::max(ours.found, theirs.found);
  }
}

bool seen_pattern_set::drop_erased(const erased_records& list) {
  bool any = false;
  for (auto& [id, shape] : seen) {
    const bool erased = shape.line == ulid() ? !list.empty() : list.meets(shape.line, shape.line);
    if (shape.text.empty() || !erased) continue;
    shape.text.clear();
    shape.line = {};
    any = true;
  }
  return any;
}

bool seen_pattern_set::trim() {
  std::size_t bytes = 0;
  for (const auto& [id, shape] : seen) bytes += saved_size(shape);
  if (seen.size() <= shapes_remembered_max && bytes <= shape_memory_bytes_max) return false;
  std::vector<decltype(seen)::iterator> oldest_first;
  oldest_first.reserve(seen.size());
  for (auto at = seen.begin(); at != seen.end(); ++at) oldest_first.push_back(at);
  std::ranges::sort(oldest_first, [](const auto& a, const auto& b) {
    return std::tie(a->second.last, a->first) < std::tie(b->second.last, b->first);
  });
  for (const auto& at : oldest_first) {
    if (seen.size() <= shapes_remembered_max && bytes <= shape_memory_bytes_max) break;
    bytes -= saved_size(at->second);
    seen.erase(at);
  }
  return true;
}

}  // namespace oklog::standing
