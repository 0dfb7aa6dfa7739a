// Assigns numbers from 0 to distinct strings, in order of first appearance. All strings share one
// buffer, so adding a string rarely allocates.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

class value_dictionary {
 public:
  // Returns the number of `value`, adding it if it is new. REQUIRES: less than 4 GiB in total.
  std::uint32_t add(std::string_view value);
  // Gives `value` a new number without indexing it, so later lookups do not find it. This is faster
  // than add() for callers that remember the number and can tolerate duplicates.
  std::uint32_t append(std::string_view value);
  std::optional<std::uint32_t> find(std::string_view value) const;
  // Starts to load the memory in which a later lookup of `value` will begin.
  void prefetch(std::string_view value) const;

  // The result is valid until the next add().
  std::string_view operator[](std::uint32_t number) const {
    const std::uint32_t begin = number == 0 ? 0 : ends_[number - 1];
    return {texts_.data() + begin, ends_[number] - begin};
  }
  std::uint32_t size() const { return static_cast<std::uint32_t>(ends_.size()); }
  std::size_t text_bytes() const { return texts_.size(); }
  // Returns the approximate memory use, including what callers usually store for each value.
  std::size_t bytes() const { return text_bytes() + std::size_t{48} * size(); }

 private:
  static constexpr std::uint32_t unused = ~0U;
  struct slot {
    std::uint32_t hash = 0;
    std::uint32_t number = unused;
  };
  // Returns the slot that holds the value, or the slot where it would be inserted.
  std::size_t slot_of(std::string_view value, std::uint32_t hash) const;
  void grow();

  std::string texts_;
  std::vector<std::uint32_t> ends_;
  std::vector<slot> slots_;  // The size is a power of two. At most half are used.
};

}  // namespace oklog
