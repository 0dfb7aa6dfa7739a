// Decodes the sequence of runs (see fragment_graph.h) that makes up each line of an open block.
// load() verifies that the lines together use every value of every column exactly once.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "columns/fragment_graph.h"
#include "columns/open_block.h"
#include "oklog/columns/line_forms.h"

namespace oklog::columns {

class line_paths {
 public:
  explicit line_paths(open_block& block) : block_(block) {}
  // Must be called after a block has been opened.
  void reset() { has_graph_ = loaded_ = false; }
  result<> load_graph();
  const fragment_graph& graph() const { return graph_; }
  // Loads the graph and the paths. All methods below require a successful load().
  result<> load();

  // Returns the runs that make up the lines in [first, end).
  std::span<const std::uint16_t> runs(std::uint32_t first, std::uint32_t end) const {
    return {path_.data() + line_begins_[first], path_.data() + line_begins_[end]};
  }
  // Calls fn(line, item) for every item of every run of every line, in text order. The items of run
  // r have the indexes [begins[r], begins[r + 1]).
  template <class Fn>
  void for_each_use(std::span<const std::uint32_t> begins, Fn&& fn) const;
  void occurrences(std::span<const std::uint32_t> wanted, std::vector<occurrence>& out);
  bool forms(std::size_t forms_max, line_forms& out) const;

 private:
  // Describes a run that can follow another run, along with the data needed to choose the next one.
  struct link {
    std::uint16_t run = 0;
    std::uint16_t followers = 0;
    std::uint32_t first_follower = 0;
  };

  bool walk(std::string_view first_steps, std::string_view other_steps);
  void link_runs();
  bool follow_steps(std::string_view first_steps, std::string_view other_steps);
  bool uses_all_values();
  std::vector<form_fragment> pieces_of(std::span<const std::uint16_t> path) const;

  open_block& block_;
  bool loaded_ = false;
  bool has_graph_ = false;
  fragment_graph graph_;
  std::vector<link> links_;
  std::vector<std::uint16_t> path_;  // The runs of all lines. May have unused space at the end.
  std::vector<std::uint32_t> line_begins_;  // Offsets into `path_`, one per line plus the end.
  std::vector<std::uint32_t> run_uses_;
  std::vector<std::uint64_t> column_uses_;
  std::vector<bool> is_wanted_;
  std::vector<std::uint32_t> found_;         // The requested columns of each run.
  std::vector<std::uint32_t> found_begins_;  // Offsets into `found_`, one per run plus the end.
};

// Avoids branches when selecting the runs that have items, because the CPU predicts them poorly.
template <class Fn>
void line_paths::for_each_use(std::span<const std::uint32_t> begins, Fn&& fn) const {
  std::vector<std::uint8_t> flags(graph_.runs().size());  // 1 = has items, 2 = ends a line
  for (std::size_t run = 0; run < flags.size(); ++run) {
    flags[run] = static_cast<std::uint8_t>((begins[run] < begins[run + 1] ? 1 : 0) |
                                           (graph_.runs()[run].followers.size == 0 ? 2 : 0));
  }
  std::array<std::pair<std::uint32_t, std::uint32_t>, 512> picked;
  std::uint32_t line = 0;
  for (auto rest = runs(0, block_.contents().lines); !rest.empty();) {
    const auto some = rest.first(std::min(rest.size(), picked.size()));
    rest = rest.subspan(some.size());
    std::size_t count = 0;
    for (const std::uint16_t run : some) {
      const unsigned is = flags[run];
      picked[count] = {line, run};
      count += is & 1;
      line += is >> 1;
    }
    for (const auto& [in_line, run] : std::span(picked).first(count)) {
      const std::uint32_t end = begins[run + 1];
      for (std::uint32_t item = begins[run]; item < end; ++item) fn(in_line, item);
    }
  }
}

}  // namespace oklog::columns
