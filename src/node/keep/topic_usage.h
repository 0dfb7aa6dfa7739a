// How many bytes each topic takes on a store's disk and in its bucket, from footers and day lists.
// Pure, but it looks at every block: call it on the pool.
#pragma once

#include <vector>

#include "oklog/api/keep_api.h"
#include "oklog/bucket/stored_object.h"
#include "oklog/store/compact.h"

namespace oklog::node {

// By topic. A file is divided among its topics by the size of their blocks. An object does not tell
// that, so it is divided as its topics' recent lines are.
std::vector<api::topic_usage> measure_topics(const std::vector<segment_ptr>& segments,
                                             const std::vector<bucket::object_ptr>& objects,
                                             wall_time now);

// What becomes of the stored lines of `topic` if its time on disk changes from that of `rules` to
// `disk`. A partition goes when the longest time of any topic in it is over.
api::stored_lines forecast_stored(const std::vector<segment_ptr>& segments, const keep_rules& rules,
                                  const std::string& topic, duration disk, wall_time now);

// Lowers `oldest` to `time`, if there is one.
void keep_older(std::optional<wall_time>& oldest, const std::optional<wall_time>& time);

}  // namespace oklog::node
