// The samples that a scan or a merge has gathered for a metric query.
#pragma once

namespace oklog {

class series_counts {};

}  // namespace oklog
