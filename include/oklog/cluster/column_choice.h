// Decides whether stores write structured lines in the columnar format. Stores replicate each
// other's files, so they write columns only while all stores agree (rule K33). Each store publishes
// its choice in the roster. A store that was not given -store.columns adopts the published choice
// that has the highest priority.
//
// A second choice with the same values decides whether free text is stored as templates. It has its
// own key, because version 0.5.0 would treat an unknown value of the first choice as `none`.
#pragma once

#include <cstdint>
#include <string_view>

namespace oklog::cluster {

class roster;

// The values are listed in order of increasing priority.
enum class column_choice : std::uint8_t {
  none,         // The store has not joined its cluster yet, or runs an older version.
  default_on,   // The cluster has used columns since it was created.
  undecided,    // An older version created the cluster, and the operator has not chosen.
  cluster_on,   // Adopted from another store's -store.columns flag.
  cluster_off,  // Adopted from another store's -store.columns flag.
  on,           // Set by -store.columns at this or an earlier start.
  off,          // Set by -store.columns at this or an earlier start.
};

std::string_view name(column_choice choice);
// Returns column_choice::none if the name is unknown.
column_choice parse_column_choice(std::string_view text);

constexpr bool wants_columns(column_choice choice) {
  return choice == column_choice::default_on || choice == column_choice::cluster_on ||
         choice == column_choice::on;
}

// Returns the choice that a store takes when it adopts `other` from another store.
column_choice as_adopted(column_choice other);
// These return a store's new choice, given its current choice `own` and the choices in the roster.
column_choice follow_cluster(column_choice own, const roster& all);
column_choice follow_templates(column_choice own, const roster& all);
bool all_want_columns(const roster& all);
bool all_want_templates(const roster& all);

}  // namespace oklog::cluster
