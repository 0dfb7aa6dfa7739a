// Who needs the lines of a topic for longer than a rule would keep them. Each function returns an
// objection for each of them. Pure.
#pragma once

#include <string>
#include <vector>

#include "features/standing/standing_api.h"
#include "oklog/api/status_api.h"
#include "oklog/query/source_coverage.h"

namespace oklog::node {

// Those that look further back.
std::vector<api::notice> alerts_needing(const std::string& topic, duration kept,
                                        const document::shelf& all);
// Those that are further behind, or of which nobody can tell because they are not running.
std::vector<api::notice> transfers_needing(const std::string& topic, duration kept,
                                           const document::shelf& all,
                                           const api::standing_report& states);
// Those that have older lines to deliver, which would be dropped on arrival. `hosts`: of the topic.
std::vector<api::notice> agents_needing(duration kept, std::vector<source_coverage::holder> hosts,
                                        wall_time now);

}  // namespace oklog::node
