// How many bytes each topic takes on a store's disk and in its bucket, from footers and manifests.
// Pure, but it looks at every block: call it on the pool.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "features/bucket/manifests/index.h"
#include "features/bucket/stored_object.h"
#include "features/keep/keep_api.h"
#include "oklog/store/compact.h"

namespace oklog::node {

// Empty if `contents` is null.
std::vector<bucket::object_ptr> live_objects(const bucket::contents_ptr& contents);

// By topic. A file is divided among its topics by the size of their blocks. An object does not tell
// that, so it is divided as its topics' recent lines are.
std::vector<api::topic_usage> measure_topics(const std::vector<segment_ptr>& segments,
                                             const std::vector<bucket::object_ptr>& objects,
                                             wall_time now);

// What becomes of the stored lines of `topic` if its time on disk changes from that of `rules` to
// `disk`. A partition goes when the longest time of any topic in it is over.
api::stored_lines forecast_stored(const std::vector<segment_ptr>& segments, const keep_rules& rules,
                                  const std::string& topic, duration disk, wall_time now);

// Which lines of `topic` stay longer than its rule in `rules` asks for.
api::outlasting_lines find_outlasting(const std::vector<segment_ptr>& segments,
                                      const std::vector<bucket::object_ptr>& objects,
                                      const keep_rules& rules, const std::string& topic,
                                      wall_time now);

// For each topic, how many of its objects go earlier than `before` promises it if `after` applies.
// The segments tell the topics of objects that no manifest names yet.
std::map<std::string, std::uint64_t> count_shortened(const std::vector<segment_ptr>& segments,
                                                     const std::vector<bucket::object_ptr>& objects,
                                                     const keep_rules& before,
                                                     const keep_rules& after);

// Lowers `oldest` to `time`, if there is one.
void keep_older(std::optional<wall_time>& oldest, const std::optional<wall_time>& time);

}  // namespace oklog::node
