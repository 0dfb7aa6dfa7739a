#include "oklog/cluster/column_choice.h"

#include <algorithm>
#include <array>

#include "oklog/cluster/roster.h"

namespace oklog::cluster {
namespace {

constexpr std::array<std::string_view, 7> column_choice_names{
    "none", "default-on", "undecided", "cluster-on", "cluster-off", "on", "off"};

// An older store that the cluster never admitted holds no data, so it does not affect the choice.
column_choice choice_of(const store_entry& store) {
  if (keeps_up(store.reads, columns_format)) return store.columns;
  return store.admitted ? column_choice::undecided : column_choice::none;
}

}  // namespace

std::string_view name(column_choice choice) {
  return column_choice_names.at(static_cast<std::size_t>(choice));
}

column_choice parse_column_choice(std::string_view text) {
  const auto at = std::ranges::find(column_choice_names, text);
  if (at == column_choice_names.end()) return column_choice::none;
  return static_cast<column_choice>(at - column_choice_names.begin());
}

column_choice as_adopted(column_choice other) {
  if (other == column_choice::on) return column_choice::cluster_on;
  return other == column_choice::off ? column_choice::cluster_off : other;
}

column_choice follow_cluster(column_choice own, const roster& all) {
  if (own >= column_choice::on) return own;
  for (const store_entry* store : all.counted()) own = std::max(own, choice_of(*store));
  return as_adopted(own);
}

// An older store publishes no choice, so it suspends templates without changing the setting.
column_choice follow_templates(column_choice own, const roster& all) {
  if (own >= column_choice::on) return own;
  for (const store_entry* store : all.counted()) own = std::max(own, store->templates);
  return as_adopted(own);
}

bool all_want_columns(const roster& all) {
  return std::ranges::all_of(
      all.counted(), [](const store_entry* store) { return wants_columns(choice_of(*store)); });
}

bool all_want_templates(const roster& all) {
  return std::ranges::all_of(all.counted(), wants_columns, &store_entry::templates);
}

}  // namespace oklog::cluster
