// Generates log lines without fields from a seed, for tests of template blocks.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "columns/lines.h"

namespace oklog::test {

// Returns one line, without a line feed. Together, the lines use every class of variable.
inline std::string free_text_line(line_maker& maker, prng& random) {
  constexpr std::array<std::string_view, 5> forms{
      "%T INFO [req-%U] %M %p from %i returned %c in %f s",
      "%T WARN span %h of user u%u was retried after %dms",
      "[%A +0000] job %U finished, and worker 7 is idle",
      "2026-12-22 %C,%1%1%1 ERROR order %z failed: %m", "the cache is warm"};
  return maker.fill(forms[random.below(forms.size())]);
}

inline std::string free_text(std::uint64_t seed, std::size_t bytes) {
  line_maker maker(seed);
  prng random(seed);
  std::string text;
  while (text.size() < bytes) text.append(free_text_line(maker, random)) += '\n';
  return text;
}

}  // namespace oklog::test
