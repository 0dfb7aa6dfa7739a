// What a tool tells the model: a summary, whether the answer is complete, rows of data between
// marks, notes, and calls to make next. Whatever a sender may have written goes into the rows.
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

class tool_answer {
 public:
  void set_summary(std::string sentences) { summary_ = std::move(sentences); }
  void set_coverage(const coverage& covered);
  bool is_partial() const { return partial_; }

  void set_no_match() { no_match_ = true; }
  bool is_no_match() const { return no_match_; }

  // False once there is no more room; the answer then says that rows were left out.
  bool add_row(std::string_view row);
  void note(std::string sentences) { notes_.push_back(std::move(sentences)); }
  void suggest(std::string_view purpose, std::string_view tool, const ordered_json& arguments);

  // `seed` should be random: the marks follow from it.
  std::string text(std::uint64_t seed) const;

 private:
  void add_gap(std::string_view sentence);

  std::string summary_;
  std::string coverage_;
  bool partial_ = false;
  bool no_match_ = false;
  std::vector<std::string> gaps_;  // they name hosts, so they are data, too
  std::vector<std::string> rows_;
  std::size_t rows_bytes_ = 0;
  bool full_ = false;
  std::vector<std::string> notes_;
  std::vector<std::string> suggestions_;
};

}  // namespace oklog::mcp
