// Finds the erased records that are still in a block. Every reader that answers a query asks here,
// and skips them (rule E5). In all functions a null `list` is an empty one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/segment/block_ref.h"

namespace oklog {

// Whether the block may have an erased record, by what the index says of it.
bool may_hold_erased(const block_ref& ref, const erased_records& list);
// Whether one of these runs may have an erased record.
bool has_erased_id(const std::vector<std::string>& topics, const std::vector<id_run>& runs,
                   const erased_records& list);
// Whether the block lies wholly in a closed range, so that nobody needs to read it (rule E18).
bool is_closed_block(const block_ref& ref, const erased_ptr& list);

// Reads nothing. Nothing if only the block itself can tell.
std::optional<erased_lines> known_erased_lines(const block_ref& ref, const erased_ptr& list);

// Blocking: reads the block's ids, and its text if one of them is listed. The file remembers the
// result. Errors: io, corruption.
result<erased_lines> find_erased_lines(const block_ref& ref, const erased_ptr& list);

// Gives each of `lines` a run of its own, and returns for each run whether it is one of those.
// Record numbers stay as they are. Empty if `lines` is.
std::vector<bool> split_off_erased(std::vector<id_run>& runs, const erased_lines& lines);
// Removes them instead, for readers that need no text.
void remove_erased(std::vector<id_run>& runs, const erased_lines& lines);

}  // namespace oklog
