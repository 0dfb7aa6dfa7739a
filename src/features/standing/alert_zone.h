// Loads the time zone of an alert's working hours from this machine. Loop thread only.
#pragma once

#include <string>

#include "oklog/base/time_zone.h"
#include "oklog/env/env.h"

namespace oklog::standing {

// Returns UTC if `name` is empty. Error: invalid.
env::awaitable<result<time_zone>> load_alert_zone(env::environment env, std::string name);

// Checks that this node has the time zone that an alert's document names, if any. Error: invalid.
env::awaitable<result<>> check_alert_zone(env::environment env, std::string text);

}  // namespace oklog::standing
