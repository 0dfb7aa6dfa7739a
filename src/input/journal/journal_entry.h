// Holds a copy of a journal entry. This code does no I/O.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace oklog::input {

struct journal_field {
  std::string_view name;
  std::string_view value;  // May contain arbitrary bytes.
  friend auto operator<=>(const journal_field&, const journal_field&) = default;
};

class journal_entry {
 public:
  // Longer fields are truncated when they are read.
  static constexpr std::size_t value_bytes_max = std::size_t{16} << 20;

  std::string cursor;
  std::uint64_t usec = 0;  // When the journal received the entry, in Unix microseconds.

  // Clears the entry but keeps its memory for reuse.
  void clear();
  // Adds a field such as "PRIORITY=3". A field without a name is ignored.
  void add(std::string_view field);
  // Replaces the value of the first field with this name, which must exist.
  void replace(std::string_view name, std::string_view value);

  std::size_t size() const { return count_; }
  journal_field field(std::size_t i) const;
  // Returns the value of the first field with this name, or an empty string if there is none.
  std::string_view find(std::string_view name) const;
  // Returns true if the entry has exactly this field, given as "NAME=value".
  bool holds(std::string_view field) const;

 private:
  std::vector<std::string> fields_;  // In insertion order. Only the first `count_` are in use.
  std::size_t count_ = 0;
};

}  // namespace oklog::input
