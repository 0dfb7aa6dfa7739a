// Numbers different texts from 0 up, in the order in which they first appear. All of them lie in
// one buffer, so adding a text rarely allocates.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

class value_dictionary {
 public:
  // The number of `value`, which is added if it is new. REQUIRES: under 4 GiB of text in all.
  std::uint32_t add(std::string_view value);
  // Gives it a new number without a lookup, and later lookups do not find it. Faster, for callers
  // that remember the number, and do not mind if a text has two.
  std::uint32_t append(std::string_view value);
  std::optional<std::uint32_t> find(std::string_view value) const;

  // Valid until the next add().
  std::string_view operator[](std::uint32_t number) const {
    const std::uint32_t begin = number == 0 ? 0 : ends_[number - 1];
    return {texts_.data() + begin, ends_[number] - begin};
  }
  std::uint32_t size() const { return static_cast<std::uint32_t>(ends_.size()); }
  std::size_t text_bytes() const { return texts_.size(); }

 private:
  static constexpr std::uint32_t unused = ~0U;
  struct slot {
    std::uint32_t hash = 0;
    std::uint32_t number = unused;
  };
  // The slot that has the value, or the one that would get it.
  std::size_t slot_of(std::string_view value, std::uint32_t hash) const;
  void grow();

  std::string texts_;
  std::vector<std::uint32_t> ends_;
  std::vector<slot> slots_;  // a power of two, at most half of them used
};

}  // namespace oklog
