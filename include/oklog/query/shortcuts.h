// Names the shortcuts of the query engine. A shortcut saves work but never changes a result, so
// each one can be switched off. docs/reference/shortcuts.md describes them.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog {

// The values are in the order in which the engine tries them.
enum class shortcut : std::uint8_t {
  // These skip or count blocks by looking at the indexes of their file.
  prune_labels,
  count_file,
  count_index,
  prune_statistics,
  count_statistics,
  prune_ngrams,
  prune_patterns,
  prune_list,
  // These are the access paths, which open a block.
  result_cache,
  table_without_ids,
  metric_samples,
  cached_patterns,
  copy_block,
  check_labels,
  probe_columns,
  count_streams,
  count_values,
  aggregate_columns,
  column_patterns,
  table_from_columns,
  selected_rows,
  check_statistics,
  count_text,
  row_scan,  // This is the plain scan, which cannot be switched off.
  // These make other steps cheaper.
  coarse_ids,
  required_words,
  whole_ids,
  format_words,
  format_levels,
  template_fields,
  template_regex,
  table_from_rows,
  template_patterns,
  overlap_check,
  cut_at_limit,
  growing_ranges,
  store_totals,
  deferred_requests,
  cached_catalogs,
  // These make writing cheaper, so no query reports them.
  reuse_indexes,
};
inline constexpr std::size_t shortcut_count = static_cast<int>(shortcut::reuse_indexes) + 1;

// Returns the name that users see, such as "prune-labels".
std::string_view name(shortcut s);
std::optional<shortcut> shortcut_named(std::string_view text);
// Returns true if the shortcut is counted in blocks that it has dealt with completely.
constexpr bool handles_blocks(shortcut s) {
  return s <= shortcut::row_scan;
}

class shortcut_set {
 public:
  constexpr shortcut_set() = default;
  constexpr shortcut_set(std::initializer_list<shortcut> some) {
    for (const shortcut s : some) add(s);
  }
  // Returns every shortcut that can be switched off.
  static shortcut_set all();
  // Parses names that are separated by commas, or "all". Fails with `invalid`.
  static result<shortcut_set> parse(std::string_view text);

  constexpr bool has(shortcut s) const { return (bits_ & bit(s)) != 0; }
  constexpr bool empty() const { return bits_ == 0; }
  constexpr void add(shortcut s) { bits_ |= bit(s); }
  constexpr void add(shortcut_set other) { bits_ |= other.bits_; }
  constexpr void remove(shortcut s) { bits_ &= ~bit(s); }
  std::vector<shortcut> list() const;
  friend bool operator==(const shortcut_set&, const shortcut_set&) = default;

 private:
  static constexpr std::uint64_t bit(shortcut s) { return std::uint64_t{1} << static_cast<int>(s); }

  std::uint64_t bits_ = 0;
};

// The reason why a shortcut left a block to the next one.
enum class decline_reason : std::uint8_t {
  may_match,
  needs_text,
  needs_ids,
  csv_columns,
  mixed_streams,
  several_buckets,
  partly_selected,
  erased_lines,
  duplicates,
  no_statistics,
  too_many_values,
  few_lines,
  many_lines,
  not_cached,
};

// Returns a short phrase for users, such as "spans several time buckets".
std::string_view name(decline_reason r);
std::optional<decline_reason> decline_reason_named(std::string_view text);

}  // namespace oklog
