// Renders log lines from templates, for make_pods. The generator shares the CPUs with the node that
// is being measured, so a template is split and escaped for JSON only once.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/prng.h"

namespace oklog::bench {

// Like prng, but scales with a multiplication instead of two divisions.
class pod_random {
 public:
  explicit pod_random(std::uint64_t seed) : source_(seed) {}
  std::uint64_t next() { return source_.next(); }
  // REQUIRES: 0 < bound <= 2^32.
  std::uint64_t below(std::uint64_t bound) { return (next() >> 32) * bound >> 32; }
  bool chance(std::uint64_t num, std::uint64_t den) { return below(den) < num; }

 private:
  prng source_;
};

// The values that a template can insert. They must not contain characters that JSON escapes.
using template_values = std::array<std::string_view, 11>;

// In a template, # stands for a digit from 1 to 9, % for a hexadecimal digit, and placeholder(n)
// for the nth value.
inline std::string placeholder(int n) {
  return {'$', static_cast<char>('a' + n)};
}

class line_template {
 public:
  line_template() = default;
  explicit line_template(std::string_view text) : parts_(1) {
    for (std::size_t i = 0; i < text.size(); ++i) {
      part& p = parts_.back();
      const char c = text[i];
      if (c == '$') {
        p.value = static_cast<std::size_t>(text[++i] - 'a');
        parts_.emplace_back();
        continue;
      }
      if (c == '#' || c == '%') p.digits.push_back(static_cast<std::uint16_t>(p.text.size()));
      if (c == '"' || c < ' ') {
        p.text += '\\';
        ++escapes_;
      }
      p.text += c == '\n' ? 'n' : c == '\t' ? 't' : c;
    }
  }

  // Writes the line as the contents of a JSON string, and returns its end.
  char* render(char* out, const template_values& values, pod_random& random) const {
    for (const part& p : parts_) {
      char* const begin = out;
      out = std::copy(p.text.begin(), p.text.end(), out);
      for (const std::uint16_t at : p.digits)
        begin[at] = "123456789abcdef0"[random.below(p.text[at] == '#' ? 9 : 16)];
      if (p.value < values.size()) out = std::ranges::copy(values[p.value], out).out;
    }
    return out;
  }

  // Returns the number of bytes that escaping adds to a line.
  std::size_t escapes() const { return escapes_; }

 private:
  struct part {
    std::string text;
    std::vector<std::uint16_t> digits;  // The positions of # and % in `text`.
    std::size_t value = SIZE_MAX;       // The value that follows the text, if any.
  };

  std::vector<part> parts_;
  std::size_t escapes_ = 0;
};

}  // namespace oklog::bench
