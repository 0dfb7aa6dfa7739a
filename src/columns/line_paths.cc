#include "columns/line_paths.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "columns/format.h"

namespace oklog::columns {
namespace {

// Removes one step from `steps` and returns it, or returns SIZE_MAX if there is none.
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

std::size_t hash_of_path(std::span<const std::uint16_t> path) {
  std::uint64_t hash = 0;
  for (const std::uint16_t run : path) hash = (hash + run) * 0x9e3779b97f4a7c15;
  return hash >> 40;
}

}  // namespace

result<> line_paths::load_graph() {
  if (has_graph_) return {};
  TRY_LET(const std::string_view pieces, block_.stream(pieces_stream));
  TRY(graph_.parse(pieces, block_.contents()));
  has_graph_ = true;
  return {};
}

result<> line_paths::load() {
  if (loaded_) return {};
  TRY(load_graph());
  TRY_LET(const std::string_view first_steps, block_.stream(first_steps_stream));
  TRY_LET(const std::string_view other_steps, block_.stream(other_steps_stream));
  if (!walk(first_steps, other_steps))
    return damaged("the line structure does not match the template pieces");
  if (!uses_all_values()) return damaged("a column has the wrong number of values for the lines");
  loaded_ = true;
  return {};
}

bool line_paths::walk(std::string_view first_steps, std::string_view other_steps) {
  const std::uint32_t lines = block_.contents().lines;
  const std::span<const fragment_graph::run> all = graph_.runs();
  run_uses_.assign(all.size(), 0);
  line_begins_.resize(std::size_t{lines} + 1);
  if (all.size() == 2 && all[0].followers.size == 1 && all[1].followers.size == 0) {
    path_.resize(std::max<std::size_t>(path_.size(), lines));
    std::fill_n(path_.begin(), lines, 1);  // All lines have the same structure.
    std::iota(line_begins_.begin(), line_begins_.end(), 0U);
    run_uses_[1] = lines;
    return first_steps.empty() && other_steps.empty();
  }
  link_runs();
  if (!follow_steps(first_steps, other_steps)) return false;
  for (const std::uint16_t run : runs(0, lines)) ++run_uses_[run];
  return true;
}

void line_paths::link_runs() {
  const std::span<const fragment_graph::run> all = graph_.runs();
  links_.resize(graph_.follower_count());
  for (const fragment_graph::run& run : all) {
    link* out = links_.data() + run.followers.begin;
    for (const std::uint32_t next : graph_.followers_of(run)) {
      *out++ = {static_cast<std::uint16_t>(next),
                static_cast<std::uint16_t>(all[next].followers.size), all[next].followers.begin};
    }
  }
}

bool line_paths::follow_steps(std::string_view first_steps, std::string_view other_steps) {
  const std::uint32_t lines = block_.contents().lines;
  // Every run has a value or ends a line, so this bound also catches a corrupt path that loops.
  const std::size_t most = block_.contents().values + lines;
  if (path_.size() < most) path_.resize(most);
  std::uint16_t* const path = path_.data();
  const link* const links = links_.data();
  const fragment_graph::range first = graph_.runs().front().followers;
  std::uint32_t size = 0;
  for (std::uint32_t line = 0; line < lines; ++line) {
    line_begins_[line] = size;
    std::size_t step = first.size > 1 ? take_step(first_steps) : 0;
    if (step >= first.size) return false;
    for (link at = links[first.begin + step];; at = links[at.first_follower + step]) {
      if (size == most) return false;
      path[size++] = at.run;
      if (at.followers == 0) break;
      step = at.followers > 1 ? take_step(other_steps) : 0;
      if (step >= at.followers) return false;
    }
  }
  line_begins_[lines] = size;
  return first_steps.empty() && other_steps.empty();
}

bool line_paths::uses_all_values() {
  const std::vector<column_info>& all = block_.contents().columns;
  column_uses_.assign(all.size(), 0);
  for (std::size_t run = 0; run < run_uses_.size(); ++run) {
    for (const fragment_graph::piece& piece : graph_.pieces_of(graph_.runs()[run])) {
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
  for (const fragment_graph::run& run : graph_.runs()) {
    for (const fragment_graph::piece& piece : graph_.pieces_of(run)) {
      for (const std::uint32_t column : graph_.columns_of(piece)) {
        if (is_wanted_[column]) found_.push_back(column);
      }
    }
    found_begins_.push_back(static_cast<std::uint32_t>(found_.size()));
  }
  out.resize(count);
  occurrence* next = out.data();
  for_each_use(found_begins_, [&](std::uint32_t line, std::uint32_t i) {
    *next++ = {line, found_[i]};
  });
}

bool line_paths::forms(std::size_t forms_max, line_forms& out) const {
  constexpr std::uint16_t unknown = UINT16_MAX;
  forms_max = std::min<std::size_t>(forms_max, unknown);
  std::vector<std::uint16_t> slots(std::bit_ceil(2 * forms_max + 2),
                                   unknown);          // Indexed by the hash of the path.
  std::vector<std::span<const std::uint16_t>> paths;  // One path per form.
  out.all.clear();
  out.of_line.assign(block_.contents().lines, 0);
  const bool all_alike = !out.of_line.empty() && runs(0, 1).size() == 1 &&
                         run_uses_[runs(0, 1).front()] == out.of_line.size() &&
                         runs(0, block_.contents().lines).size() == out.of_line.size();
  if (all_alike) {
    out.all.push_back(pieces_of(runs(0, 1)));
    return true;
  }
  for (std::uint32_t line = 0; line < out.of_line.size(); ++line) {
    const std::span<const std::uint16_t> path = runs(line, line + 1);
    std::size_t at = hash_of_path(path) & (slots.size() - 1);
    while (slots[at] != unknown && !std::ranges::equal(paths[slots[at]], path))
      at = (at + 1) & (slots.size() - 1);
    std::uint16_t& form = slots[at];
    if (form == unknown) {
      if (out.all.size() == forms_max) return false;
      form = static_cast<std::uint16_t>(out.all.size());
      out.all.push_back(pieces_of(path));
      paths.push_back(path);
    }
    out.of_line[line] = form;
  }
  return true;
}

std::vector<form_fragment> line_paths::pieces_of(std::span<const std::uint16_t> path) const {
  static_assert(form_fragment::no_column == fragment_graph::no_column);
  std::size_t count = 0;
  for (const std::uint16_t run : path) count += graph_.runs()[run].pieces.size;
  std::vector<form_fragment> pieces;
  pieces.reserve(count);
  for (const std::uint16_t run : path) {
    for (const fragment_graph::piece& piece : graph_.pieces_of(graph_.runs()[run])) {
      pieces.push_back({piece.literal, piece.column});
    }
  }
  return pieces;
}

}  // namespace oklog::columns
