// Builds the batch for a block table, and owns everything that the batch points to.
#pragma once

#include <deque>
#include <map>

#include "oklog/query/integer_cache.h"
#include "oklog/query/tables/block_table.h"
#include "store/scan/paths/access_path.h"
#include "store/scan/pattern_cache.h"

namespace oklog {

class shaped_block {
 public:
  // Both arguments must outlive this object.
  shaped_block(block_view& view, const chosen_runs& runs);

  // Each of these fills the batch in a different way, or returns the reason why it cannot.
  result<std::optional<decline_reason>> fill_without_ids(const block_question& asked);
  result<std::optional<decline_reason>> fill_from_columns(const line_selection& selected);
  std::optional<decline_reason> fill_from_rows(const row_batch& rows);
  scan_batch batch();

 private:
  std::uint32_t source_of_stream(std::uint32_t topic, std::uint64_t stream);
  std::uint32_t with_service(std::uint32_t number, std::string_view service);
  std::uint32_t with_format_level(std::uint32_t number, std::string_view text);
  result<> read_format_levels();
  std::uint32_t add_source(shaped_lines::source source);
  result<> list_by_seconds(std::string_view head);
  result<bool> skim_levels(std::string_view head);
  result<std::optional<decline_reason>> read_shapes();

  block_view& view_;
  const chosen_runs& runs_;
  shaped_lines block_;
  std::vector<std::uint32_t> numbers_;  // The number of each of `block_.lines` within the block.
  std::vector<match_total> totals_;
  field_reader reader_;
  integer_cache recent_;
  std::map<std::pair<std::uint32_t, std::uint64_t>, std::uint32_t> streams_;
  std::map<std::pair<std::uint32_t, std::string>, std::uint32_t> stated_;
  const field_name level_;
  format_entry entry_;
  std::map<std::pair<std::uint32_t, line_level>, std::uint32_t> levelled_;
  std::deque<std::string> services_;
  std::optional<std::string> encoded_;
  pattern_cache memo_;
  std::string text_;
};

}  // namespace oklog
