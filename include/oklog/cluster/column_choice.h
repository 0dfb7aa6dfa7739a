// Whether a store wants structured lines kept as columns, and why. Stores copy each other's files,
// so they write columns only while all of them want to (rule K33). Each store tells its choice in
// its roster entry; one without a flag of its own follows the strongest choice there. Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace oklog::cluster {

class roster;

// From the weakest to the strongest.
enum class column_choice : std::uint8_t {
  none,         // a new store that has not met its cluster yet, or an older version
  default_on,   // the cluster began with columns
  undecided,    // an older version began the cluster, and its owner has not chosen
  cluster_on,   // as another store was told
  cluster_off,  // likewise
  on,           // by -store.columns, at this or an earlier start
  off,          // likewise
};

std::string_view name(column_choice choice);
// An unknown name counts as none.
column_choice parse_column_choice(std::string_view text);

constexpr bool wants_columns(column_choice choice) {
  return choice == column_choice::default_on || choice == column_choice::cluster_on ||
         choice == column_choice::on;
}

// The choice that a store has next, if it has `own` now.
column_choice follow_cluster(column_choice own, const roster& all);
bool all_want_columns(const roster& all);

}  // namespace oklog::cluster
