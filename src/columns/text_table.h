// Assigns consecutive numbers to distinct strings in order of first appearance.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "columns/value_ends.h"
#include "oklog/base/hash.h"

namespace oklog::columns {

// Stores views of the strings, not copies. The hash seed is secret to prevent crafted collisions.
class text_table {
 public:
  explicit text_table(std::uint64_t seed) : seed_(seed) { clear(); }

  void clear() {
    texts_.clear();
    slots_.assign(256, {});
  }
  std::uint32_t size() const { return static_cast<std::uint32_t>(texts_.size()); }
  std::string_view operator[](std::uint32_t number) const { return texts_[number]; }

  // Returns the number of `text`. A new string gets the next number, and `keep(text)` is stored.
  template <class Keep>
  std::uint32_t add(std::string_view text, Keep&& keep) {
    const auto hash = static_cast<std::uint32_t>(hash_of(text));
    const std::size_t mask = slots_.size() - 1;
    std::size_t at = hash & mask;
    for (; slots_[at].number != unused; at = (at + 1) & mask) {
      const slot& s = slots_[at];
      if (s.hash == hash && same_bytes(texts_[s.number], text)) return s.number;
    }
    slots_[at] = {hash, size()};
    texts_.push_back(keep(text));
    if (4 * texts_.size() > slots_.size()) grow();
    return size() - 1;
  }
  std::uint32_t add(std::string_view text) {
    return add(text, [](std::string_view same) { return same; });
  }

 private:
  static constexpr std::uint32_t unused = UINT32_MAX;
  struct slot {
    std::uint32_t hash = 0;
    std::uint32_t number = unused;
  };

  // Most values are short, and two multiplications are much faster than calling xxh3_64().
  std::uint64_t hash_of(std::string_view text) const {
    const std::size_t size = text.size();
    if (size == 0 || size > 16) return xxh3_64(text, seed_);
    const auto load = [text](std::size_t at, std::size_t bytes) {
      std::uint64_t word = 0;
      std::memcpy(&word, text.data() + at, bytes);
      return word;
    };
    const auto mix = [](std::uint64_t word) {
      word = (word ^ word >> 32) * 0x9e3779b97f4a7c15;
      return word ^ word >> 32;
    };
    const std::uint64_t front = size >= 8 ? load(0, 8) : size >= 4 ? load(0, 4) : load(0, 1);
    const std::uint64_t back = size >= 8   ? load(size - 8, 8)
                               : size >= 4 ? load(size - 4, 4)
                                           : load(size / 2, 1) << 8 ^ load(size - 1, 1);
    return mix(mix(front ^ seed_) + back) + size;
  }

  void grow() {
    old_slots_ = slots_;
    slots_.assign(4 * slots_.size(), {});
    const std::size_t mask = slots_.size() - 1;
    for (const slot& s : old_slots_) {
      if (s.number == unused) continue;
      std::size_t at = s.hash & mask;
      while (slots_[at].number != unused) at = (at + 1) & mask;
      slots_[at] = s;
    }
  }

  std::uint64_t seed_;
  std::vector<std::string_view> texts_;
  std::vector<slot> slots_;
  std::vector<slot> old_slots_;
};

// A `text_table` that stores its own copies of the strings.
class owning_text_table {
 public:
  explicit owning_text_table(std::uint64_t seed) : table_(seed) {}

  void clear() {
    table_.clear();
    chunks_.clear();
    unused_ = {};
  }
  std::uint32_t size() const { return table_.size(); }
  std::string_view operator[](std::uint32_t number) const { return table_[number]; }
  std::uint32_t add(std::string_view text) {
    return table_.add(text, [this](std::string_view added) { return copy_of(added); });
  }

 private:
  // The copies share large chunks, because a block can have thousands of them.
  std::string_view copy_of(std::string_view text) {
    constexpr std::size_t chunk_bytes = std::size_t{32} * 1024;
    if (unused_.size() < text.size()) {
      const std::size_t size = std::max(text.size(), chunk_bytes);
      unused_ = {chunks_.emplace_back(std::make_unique_for_overwrite<char[]>(size)).get(), size};
    }
    char* const copy = unused_.data();
    unused_ = unused_.subspan(text.copy(copy, text.size()));
    return {copy, text.size()};
  }

  text_table table_;
  std::vector<std::unique_ptr<char[]>> chunks_;
  std::span<char> unused_;  // The rest of the last chunk.
};

}  // namespace oklog::columns
