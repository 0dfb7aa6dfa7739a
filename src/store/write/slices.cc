#include "oklog/store/slices.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "oklog/base/json.h"

namespace oklog {
namespace {

// After the class byte, a slice's shard number has this flag, k (7 bits) and the slice (16 bits).
constexpr std::uint32_t slice_flag = 1U << 23;
constexpr unsigned slice_bits_shift = 16;
// Keeps the plan within the document size limit. Hours whose entries were dropped get no slices.
constexpr std::size_t slice_entries_max = 2000;

}  // namespace

std::optional<std::uint64_t> slice_end_ms(const partition& where) {
  const unsigned bits = where.shard % slice_flag >> slice_bits_shift;
  if ((where.shard & slice_flag) == 0 || bits > slice_bits_max) return std::nullopt;
  const std::uint64_t slices = std::uint64_t{1} << bits;
  const std::uint64_t number = where.shard % slices;
  return where.window * window_ms + ((number + 1) * window_ms + slices - 1) / slices;
}

unsigned slice_bits_for(const std::vector<store_catalogue>& stores, std::uint64_t slice_bytes) {
  std::map<partition, std::uint64_t> largest_copy;
  for (const store_catalogue& held : stores) {
    for (const catalogue_partition& p : held.partitions) {
      largest_copy[p.where] = std::max(largest_copy[p.where], p.bytes);
    }
  }
  std::map<std::uint64_t, std::uint64_t> by_hour;
  for (const auto& [where, bytes] : largest_copy) by_hour[where.window] += bytes;
  unsigned bits = 0;
  for (const auto& [window, bytes] : by_hour) {
    while (bits < slice_bits_max && bytes >> bits > slice_bytes + slice_bytes / 2) ++bits;
  }
  return bits;
}

unsigned slice_plan::bits_of(std::uint64_t window) const {
  const auto next = bits_from_.upper_bound(window);
  return next == bits_from_.begin() ? 0 : std::prev(next)->second;
}

bool slice_plan::set(std::uint64_t window, unsigned bits) {
  if (bits_of(window) == bits) return false;
  bits_from_[window] = bits;
  if (bits_from_.size() > slice_entries_max) bits_from_.erase(bits_from_.begin());
  return true;
}

std::uint32_t slice_plan::shard_of(const ulid& id, std::uint32_t stamp) const {
  const unsigned bits = bits_of(window_of(id));
  if (bits == 0) return stamp / stamps_a_shard % slice_flag;
  const auto number = static_cast<std::uint32_t>((id.ms() % window_ms << bits) / window_ms);
  INVARIANT(id.ms() < slice_end_ms({window_of(id), slice_flag | bits << slice_bits_shift | number}),
            "L9: a record is older than the end of its slice");
  return slice_flag | bits << slice_bits_shift | number;
}

std::string slice_plan::to_json() const {
  std::string hours;
  for (const auto& [window, bits] : bits_from_) {
    hours += hours.empty() ? "[" : ",[";
    hours += std::to_string(window) + "," + std::to_string(bits) + "]";
  }
  return R"({"hours":[)" + hours + "]}";
}

result<slice_plan> slice_plan::parse(std::string_view text) {
  const error wrong = fail(errc::corruption, "invalid plan for splitting partitions into shards");
  const json all = parse_json(text);
  const json& hours = member_in(all, "hours");
  if (!hours.is_array()) return wrong;
  slice_plan plan;
  for (const json& one : hours) {
    const bool numbers = one.is_array() && one.size() == 2 && one[0].is_number_unsigned() &&
                         one[1].is_number_unsigned();
    if (!numbers || one[1].get<std::uint64_t>() > slice_bits_max) return wrong;
    plan.bits_from_[one[0].get<std::uint64_t>()] = one[1].get<unsigned>();
  }
  return plan;
}

}  // namespace oklog
