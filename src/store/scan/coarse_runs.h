// Runs that tell a block's lines apart only as far as a count does: by the span of its axis, and by
// what it makes of their streams. Where pods take turns, a few of these replace thousands of true
// runs. Their ids are not those of any record, but lie in the block's milliseconds.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/query/histogram.h"
#include "oklog/segment/block_ref.h"

namespace oklog {

// `head` is the block's header frame, `streams` is from decode_streams(), and `alike` from
// find_alike_streams(). Error: corruption.
result<std::vector<id_run>> make_coarse_runs(const block_ref& ref, std::string_view head,
                                             std::span<const id_run> streams,
                                             std::span<const std::uint32_t> alike,
                                             const histogram_axis& axis);

}  // namespace oklog
