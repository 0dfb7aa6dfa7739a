// Which runs of pieces each line of an open block consists of. After load() they are known to use
// every column exactly as often as it has values.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "columns/open_block.h"
#include "columns/piece_graph.h"
#include "oklog/columns/line_forms.h"

namespace oklog::columns {

class line_paths {
 public:
  explicit line_paths(open_block& block) : block_(block) {}
  // Call after a block was opened.
  void reset() { loaded_ = false; }
  result<> load();

  // All that follows requires a successful load().
  const piece_graph& graph() const { return graph_; }
  // The runs of the lines [first, end).
  std::span<const std::uint16_t> runs(std::uint32_t first, std::uint32_t end) const {
    return {path_.data() + line_begins_[first], path_.data() + line_begins_[end]};
  }
  void occurrences(std::span<const std::uint32_t> wanted, std::vector<occurrence>& out);
  bool forms(std::size_t forms_max, line_forms& out) const;

 private:
  // A follower, with all that the next step needs.
  struct link {
    std::uint16_t run = 0;
    std::uint16_t followers = 0;
    std::uint32_t first_follower = 0;
  };

  bool walk(std::string_view first_steps, std::string_view other_steps);
  void link_runs();
  bool follow_steps(std::string_view first_steps, std::string_view other_steps);
  bool uses_all_values();
  std::vector<form_piece> pieces_of(std::span<const std::uint16_t> path) const;

  open_block& block_;
  bool loaded_ = false;
  piece_graph graph_;
  std::vector<link> links_;
  std::vector<std::uint16_t> path_;         // may be longer than needed
  std::vector<std::uint32_t> line_begins_;  // in `path_`; one more than there are lines
  std::vector<std::uint32_t> run_uses_;
  std::vector<std::uint64_t> column_uses_;
  std::vector<bool> is_wanted_;
  std::vector<std::uint32_t> found_;         // the wanted columns of each run
  std::vector<std::uint32_t> found_begins_;  // one more than there are runs
};

}  // namespace oklog::columns
