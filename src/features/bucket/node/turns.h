// Whose turn it is. The stores that share a bucket are ranked for each job, and each one leaves it
// to those before it for a while. If two do it all the same, no harm is done (rule B1).
#pragma once

#include <string>

#include "node/cluster/membership.h"
#include "oklog/cluster/bucket_choice.h"
#include "oklog/segment/store_segment.h"
#include "oklog/store/bucket_options.h"

namespace oklog::node {

cluster::bucket_choice choice_of(const bucket::options& options);

// How many stores in service, with this one's bucket, rank before it.
unsigned rank_for_job(const membership& members, const std::string& job);
// The same in the order in which they get copies of that partition (rule K7).
unsigned rank_for_partition(const membership& members, const partition& where);

}  // namespace oklog::node
