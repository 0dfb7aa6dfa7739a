// An entry of the journal, copied out of it. Pure.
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
  std::string_view value;  // any bytes
  friend auto operator<=>(const journal_field&, const journal_field&) = default;
};

class journal_entry {
 public:
  std::string cursor;
  std::uint64_t usec = 0;  // when the journal got it, unix

  // Keeps its memory for the next one.
  void clear();
  // "PRIORITY=3". What has no name is left out.
  void add(std::string_view field);
  // The first value under that name, which has to be there.
  void replace(std::string_view name, std::string_view value);

  std::size_t size() const { return count_; }
  journal_field field(std::size_t i) const;
  // The first value under that name; empty where there is none.
  std::string_view find(std::string_view name) const;
  // Whether one of its fields is "NAME=value".
  bool holds(std::string_view field) const;

 private:
  std::vector<std::string> fields_;  // as they were added; the first `count_` are in use
  std::size_t count_ = 0;
};

}  // namespace oklog::input
