#include "store/scan/series/word_overlap.h"

#include <bit>

namespace oklog {

namespace {

bool has_crossing(std::uint64_t crossings, std::size_t place) {
  return (crossings >> place & 1) != 0;
}

template <class Fn>
bool any_crossing(std::uint64_t crossings, Fn&& fn) {
  for (; crossings != 0; crossings &= crossings - 1) {
    if (fn(static_cast<std::size_t>(std::countr_zero(crossings)))) return true;
  }
  return false;
}

}  // namespace

word_crossings word_overlap::crossings(const value_neighbours& beside) const {
  const std::string_view word = word_;
  word_crossings ends;
  for (std::size_t place = 1; place < word.size(); ++place) {
    const std::string_view head = word.substr(0, place);
    const std::string_view tail = word.substr(place);
    if (beside.before.ends_with(head) || (!beside.begins_line && head.ends_with(beside.before))) {
      ends.into |= std::uint64_t{1} << place;
    }
    if (beside.after.starts_with(tail) || (!beside.ends_line && tail.starts_with(beside.after))) {
      ends.out_of |= std::uint64_t{1} << place;
    }
  }
  return ends;
}

bool word_overlap::touches(const word_crossings& ends, std::string_view value) const {
  const std::string_view word = word_;
  const auto enters = [&](std::size_t place) {
    const std::string_view rest = word.substr(place);
    if (value.size() >= rest.size()) return value.starts_with(rest);
    return rest.starts_with(value) && has_crossing(ends.out_of, place + value.size());
  };
  const auto leaves = [&](std::size_t place) { return value.ends_with(word.substr(0, place)); };
  return value.find(word) != value.npos || any_crossing(ends.into, enters) ||
         any_crossing(ends.out_of, leaves);
}

bool word_overlap::may_touch(const word_crossings& ends, const byte_set& bytes) const {
  const auto continues_at = [&](std::size_t place) {
    while (bytes[static_cast<unsigned char>(word_[place])]) {
      if (++place == word_.size() || has_crossing(ends.out_of, place)) return true;
    }
    return false;
  };
  return any_crossing(ends.into | 1, continues_at);
}

}  // namespace oklog
