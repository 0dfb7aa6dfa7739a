// Literal text with captures in between, as in `<ip> - <_> "<method> <path>`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::logql {

class line_pattern {
 public:
  struct capture {
    std::string name;   // empty for <_>
    std::string until;  // the text that follows; only the last one may have none
  };

  // Error: invalid, if two captures touch or have the same name.
  static result<line_pattern> parse(std::string_view text);

  const std::string& prefix() const { return prefix_; }  // before the first capture
  const std::vector<capture>& captures() const { return captures_; }
  bool has_names() const;

  // As a line filter: each text at its first occurrence, and one byte or more for each capture.
  bool matches(std::string_view line) const;

  // As a parser: calls fn(name, value). The capture whose text is missing takes the rest.
  template <class Fn>
  void extract(std::string_view line, Fn&& fn) const {
    if (line.empty() || !line.starts_with(prefix_)) return;
    line.remove_prefix(prefix_.size());
    for (const capture& c : captures_) {
      const std::size_t end = c.until.empty() ? line.npos : line.find(c.until);
      if (!c.name.empty()) fn(c.name, line.substr(0, end));
      if (end == line.npos) return;
      line.remove_prefix(end + c.until.size());
    }
  }

 private:
  std::string prefix_;
  std::vector<capture> captures_;
};

}  // namespace oklog::logql
