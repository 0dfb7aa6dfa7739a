// Finds the systemd units that failed or were killed, unless they fail all the time.
#pragma once

#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

// Returns at most one candidate for each unit.
std::vector<candidate> find_failed_units(const scene& all);
// Accepts the services "redis" and "/var/log/redis/redis.log" for the unit "redis-server", and
// "mysql" for "mariadb".
bool is_service_of_unit(std::string_view service, std::string_view unit);
// Returns true if `c` describes the same event as `failed`, which is a failed unit, or its effects
// on the unit's own lines.
bool belongs_to_failure(const candidate& c, const candidate& failed);

}  // namespace oklog::changes
