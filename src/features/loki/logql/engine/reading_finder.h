// Finds out on which parts of a line its sample can depend. In doubt, it says on all of them.
#pragma once

#include "features/loki/logql/metrics/sampler.h"
#include "oklog/query/line_reading.h"

namespace oklog::logql {

line_reading reading_of(const sampler& s);

}  // namespace oklog::logql
