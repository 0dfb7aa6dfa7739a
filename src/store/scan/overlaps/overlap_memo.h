// What counts have found out about the ids that two files share (rule L8). It is kept in memory
// with the first file of the pair, which forgets its oldest findings. Any thread.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "oklog/segment/block_ref.h"

namespace oklog {

// Some blocks of each file of a pair, by their offsets, ascending.
using paired_offsets = std::array<std::vector<std::uint64_t>, 2>;

// Each of the `compared` blocks was compared with all those of the other file, and only the
// `sharing` ones have an id in common with any.
void remember_overlap(data_file& first, const std::shared_ptr<data_file>& second,
                      paired_offsets compared, paired_offsets sharing);

// The sharing blocks of a comparison that included all of `blocks`, if there was one.
std::optional<paired_offsets> recall_overlap(data_file& first,
                                             const std::shared_ptr<data_file>& second,
                                             const paired_offsets& blocks);

}  // namespace oklog
