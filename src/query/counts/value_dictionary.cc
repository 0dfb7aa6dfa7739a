#include "oklog/query/value_dictionary.h"

#include <algorithm>
#include <utility>

#include "oklog/base/hash.h"

namespace oklog {

std::uint32_t value_dictionary::add(std::string_view value) {
  if (2 * ends_.size() >= slots_.size()) grow();
  const auto hash = static_cast<std::uint32_t>(xxh3_64(value));
  slot& s = slots_[slot_of(value, hash)];
  if (s.number == unused) s = {hash, append(value)};
  return s.number;
}

std::uint32_t value_dictionary::append(std::string_view value) {
  texts_.append(value);
  ends_.push_back(static_cast<std::uint32_t>(texts_.size()));
  return size() - 1;
}

std::optional<std::uint32_t> value_dictionary::find(std::string_view value) const {
  if (slots_.empty()) return std::nullopt;
  const slot& s = slots_[slot_of(value, static_cast<std::uint32_t>(xxh3_64(value)))];
  return s.number == unused ? std::nullopt : std::optional(s.number);
}

void value_dictionary::prefetch(std::string_view value) const {
  if (slots_.empty()) return;
  __builtin_prefetch(&slots_[static_cast<std::uint32_t>(xxh3_64(value)) & (slots_.size() - 1)]);
}

std::size_t value_dictionary::slot_of(std::string_view value, std::uint32_t hash) const {
  const std::size_t mask = slots_.size() - 1;
  for (std::size_t at = hash & mask;; at = (at + 1) & mask) {
    const slot& s = slots_[at];
    if (s.number == unused || (s.hash == hash && (*this)[s.number] == value)) return at;
  }
}

void value_dictionary::grow() {
  // Rehashing costs as much as inserting, so the table grows faster until it reaches 2 MiB.
  constexpr std::size_t quick_slots_max = std::size_t{1} << 18;
  const std::size_t size =
      std::max<std::size_t>(16, (slots_.size() < quick_slots_max ? 4 : 2) * slots_.size());
  for (const slot& s : std::exchange(slots_, std::vector<slot>(size))) {
    if (s.number == unused) continue;
    std::size_t at = s.hash & (size - 1);
    while (slots_[at].number != unused) at = (at + 1) & (size - 1);
    slots_[at] = s;
  }
}

}  // namespace oklog
