// Builds a tool's result from a summary, a completeness statement, data rows between log-data tags,
// notes, and suggested calls. Any text that may come from a log sender must go in the rows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/query/coverage.h"

namespace oklog::mcp {

inline constexpr std::size_t rows_bytes_max = 20'000;

class tool_response {
 public:
  void set_summary(std::string sentences) { summary_ = std::move(sentences); }
  void set_coverage(const coverage& covered);
  bool is_partial() const { return partial_; }

  void set_no_match() { no_match_ = true; }
  bool is_no_match() const { return no_match_; }

  // Returns false if the result is full, in which case the result states that rows were omitted.
  bool add_row(std::string_view row);
  void note(std::string sentences) { notes_.push_back(std::move(sentences)); }
  void suggest(std::string_view purpose, std::string_view tool, const ordered_json& arguments);

  // `seed` should be random, because the ID in the log-data tags is derived from it.
  std::string text(std::uint64_t seed) const;

 private:
  void add_gap(std::string_view sentence);

  std::string summary_;
  std::string coverage_;
  bool partial_ = false;
  bool no_match_ = false;
  std::vector<std::string> gaps_;  // These contain host names, so they are untrusted too.
  std::vector<std::string> rows_;
  std::size_t rows_bytes_ = 0;
  bool full_ = false;
  std::vector<std::string> notes_;
  std::vector<std::string> suggestions_;
};

}  // namespace oklog::mcp
