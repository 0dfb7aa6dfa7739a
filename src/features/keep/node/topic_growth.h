// Finds the topics and hosts that are filling a disk, and builds warnings about them, without I/O.
//
// A topic's growth is measured over the latest consecutive hours in which its volume was over twice
// its hourly median. These hours must include one of the last two hours that have any lines.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "oklog/api/status_api.h"
#include "oklog/query/histogram.h"
#include "oklog/query/stream_costs.h"

namespace oklog::node {

// Returns the streams of a topic that have lines in the hour `since` of the axis, or later.
using topic_stream_lookup =
    std::function<stream_costs(const std::string& topic, std::uint32_t since)>;

// The bytes that each topic uses on disk per byte of text. It is 1 for topics that are not listed.
using topic_densities = std::map<std::string, double>;

// Returns a notice for each of the topics that grew most or, if none grew, for the largest topic.
// Erasing is suggested only if it would free at least `least_share` of the stored bytes. `streams`
// needs no labels, because hosts are found with `lookup`.
// REQUIRES: the buckets of `hours` are whole hours, and the last one has lines.
std::vector<api::notice> growth_notices(const stream_costs& streams, const histogram_axis& hours,
                                        const topic_stream_lookup& lookup, double least_share = 0,
                                        const topic_densities& densities = {});

}  // namespace oklog::node
