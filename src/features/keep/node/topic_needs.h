// Finds the alerts, outputs and agents that need a topic's lines for longer than a rule would keep
// them. Each function returns one warning for each of them. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "features/standing/standing_api.h"
#include "oklog/api/status_api.h"
#include "oklog/query/source_coverage.h"

namespace oklog::node {

// Finds the alerts whose time window is longer than `kept`.
std::vector<api::notice> alerts_needing(const std::string& topic, duration kept,
                                        const document::document_set& all);
// Finds the outputs that lag by more than `kept`, or that are stopped so their lag is unknown.
std::vector<api::notice> transfers_needing(const std::string& topic, duration kept,
                                           const document::document_set& all,
                                           const api::standing_report& states);
// Finds the `hosts` with undelivered lines older than `kept`, which would be dropped on arrival.
std::vector<api::notice> agents_needing(duration kept, std::vector<source_coverage::holder> hosts,
                                        wall_time now);

}  // namespace oklog::node
