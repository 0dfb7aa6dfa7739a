#include "columns/line_paths.h"

#include <numeric>

#include "columns/format.h"

namespace oklog::columns {
namespace {

// Removes one step from `steps`. SIZE_MAX if there is none.
inline std::size_t take_step(std::string_view& steps) {
  std::size_t step = 0;
  while (!steps.empty()) {
    const auto byte = static_cast<std::uint8_t>(steps.front());
    steps.remove_prefix(1);
    step += byte;
    if (byte != long_step) return step;
  }
  return SIZE_MAX;
}

}  // namespace

result<> line_paths::load() {
  if (loaded_) return {};
  TRY_LET(const std::string_view pieces, block_.stream(pieces_stream));
  TRY_LET(const std::string_view first_steps, block_.stream(first_steps_stream));
  TRY_LET(const std::string_view other_steps, block_.stream(other_steps_stream));
  TRY(graph_.parse(pieces, block_.contents()));
  if (!walk(first_steps, other_steps)) return damaged("the steps do not fit the pieces");
  if (!uses_all_values()) return damaged("the lines do not fit the sizes of the columns");
  loaded_ = true;
  return {};
}

bool line_paths::walk(std::string_view first_steps, std::string_view other_steps) {
  const std::uint32_t lines = block_.contents().lines;
  const std::span<const piece_graph::run> all = graph_.runs();
  run_uses_.assign(all.size(), 0);
  line_begins_.resize(std::size_t{lines} + 1);
  if (all.size() == 2 && all[0].followers.size == 1 && all[1].followers.size == 0) {
    path_.assign(lines, 1);  // all lines are alike
    std::iota(line_begins_.begin(), line_begins_.end(), 0U);
    run_uses_[1] = lines;
    return first_steps.empty() && other_steps.empty();
  }
  // Every run has a value or ends a line, so this also stops a path that goes round in circles.
  const std::size_t most = block_.contents().values + lines;
  path_.clear();
  const auto advance = [&](std::span<const std::uint32_t>& followers, std::string_view& steps) {
    const std::size_t step = followers.size() > 1 ? take_step(steps) : 0;
    if (step >= followers.size() || path_.size() == most) return false;
    const std::uint32_t next = followers[step];
    path_.push_back(static_cast<std::uint16_t>(next));
    ++run_uses_[next];
    followers = graph_.followers_of(all[next]);
    return true;
  };
  for (std::uint32_t line = 0; line < lines; ++line) {
    line_begins_[line] = static_cast<std::uint32_t>(path_.size());
    std::span<const std::uint32_t> followers = graph_.followers_of(all[0]);
    if (!advance(followers, first_steps)) return false;
    while (!followers.empty()) {
      if (!advance(followers, other_steps)) return false;
    }
  }
  line_begins_[lines] = static_cast<std::uint32_t>(path_.size());
  return first_steps.empty() && other_steps.empty();
}

bool line_paths::uses_all_values() {
  const std::vector<column_info>& all = block_.contents().columns;
  column_uses_.assign(all.size(), 0);
  for (std::size_t run = 0; run < run_uses_.size(); ++run) {
    for (const piece_graph::piece& piece : graph_.pieces_of(graph_.runs()[run])) {
      for (const std::uint32_t column : graph_.columns_of(piece)) {
        column_uses_[column] += run_uses_[run];
      }
    }
  }
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].kind != value_kind::level && column_uses_[i] != all[i].values) return false;
  }
  return true;
}

void line_paths::occurrences(std::span<const std::uint32_t> wanted, std::vector<occurrence>& out) {
  is_wanted_.assign(block_.contents().columns.size(), false);
  std::size_t count = 0;
  for (const std::uint32_t column : wanted) {
    if (!is_wanted_[column]) count += column_uses_[column];
    is_wanted_[column] = true;
  }
  found_.clear();
  found_begins_.assign(1, 0);
  for (const piece_graph::run& run : graph_.runs()) {
    for (const piece_graph::piece& piece : graph_.pieces_of(run)) {
      for (const std::uint32_t column : graph_.columns_of(piece)) {
        if (is_wanted_[column]) found_.push_back(column);
      }
    }
    found_begins_.push_back(static_cast<std::uint32_t>(found_.size()));
  }
  out.resize(count);
  std::size_t next = 0;
  for (std::uint32_t line = 0; next < count; ++line) {
    for (const std::size_t run : runs(line, line + 1)) {
      for (std::uint32_t i = found_begins_[run]; i < found_begins_[run + 1]; ++i) {
        out[next++] = {line, found_[i]};
      }
    }
  }
}

}  // namespace oklog::columns
