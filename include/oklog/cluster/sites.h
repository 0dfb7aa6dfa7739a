// Sites: groups of stores that may fail together (rules K37, K38). Stores without a site count as
// one more site. Pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/ulid.h"

namespace oklog::cluster {

class roster;

// What a store says about copies of its data outside its own site.
enum class site_proof : std::uint8_t {
  none,
  withdrawn,  // but other sites may not have heard that yet
  given,      // all that it holds is in another site, too
};

result<> check_site_name(std::string_view name);

// Whether every counted store has a site, and there are at least two.
bool sites_are_set(const roster& all);
// Whether a store counts that is in another site than `own`.
bool other_sites_count(const roster& all, const ulid& own);
// Stores that the roster does not know are ignored.
bool in_one_site(const roster& all, const std::vector<ulid>& stores);

// Whether these stores lie in one site, and have proved that other sites hold all that they do.
bool other_sites_hold_all(const roster& all, const std::vector<ulid>& missing);
// The same by the number of copies (rule K15), or else by sites.
bool others_hold_all(const roster& all, const std::vector<ulid>& missing);

}  // namespace oklog::cluster
