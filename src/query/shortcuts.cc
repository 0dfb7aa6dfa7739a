#include "oklog/query/shortcuts.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

constexpr auto shortcut_names = std::to_array<std::string_view>(
    {"prune-labels",     "count-file",        "count-index",       "prune-statistics",
     "count-statistics", "prune-ngrams",      "prune-patterns",    "prune-list",
     "result-cache",     "table-without-ids", "metric-samples",    "cached-patterns",
     "copy-block",       "check-labels",      "probe-columns",     "count-streams",
     "count-values",     "aggregate-columns", "column-patterns",   "table-from-columns",
     "selected-rows",    "check-statistics",  "count-text",        "row-scan",
     "coarse-ids",       "required-words",    "whole-ids",         "format-words",
     "format-levels",    "template-fields",   "template-regex",    "table-from-rows",
     "template-patterns", "overlap-check",    "cut-at-limit",      "growing-ranges",
     "store-totals",     "deferred-requests", "cached-catalogs",   "reuse-indexes"});
static_assert(shortcut_names.size() == shortcut_count);

constexpr auto decline_phrases = std::to_array<std::string_view>(
    {"some lines may match", "needs the text", "needs exact IDs", "has CSV columns",
     "mixes different streams", "spans several time buckets", "is only partly selected",
     "has erased lines", "may have duplicates", "has no usable statistics", "has too many values",
     "few lines match", "most lines match", "not cached yet"});
static_assert(decline_phrases.size() == static_cast<int>(decline_reason::not_cached) + 1);

template <class Enum, class Names>
std::optional<Enum> enum_value_named(const Names& names, std::string_view text) {
  const auto at = std::ranges::find(names, text);
  return at != names.end() ? std::optional(static_cast<Enum>(at - names.begin())) : std::nullopt;
}

}  // namespace

std::string_view name(shortcut s) {
  return shortcut_names[static_cast<std::size_t>(s)];
}

std::optional<shortcut> shortcut_named(std::string_view text) {
  return enum_value_named<shortcut>(shortcut_names, text);
}

std::string_view name(decline_reason r) {
  return decline_phrases[static_cast<std::size_t>(r)];
}

std::optional<decline_reason> decline_reason_named(std::string_view text) {
  return enum_value_named<decline_reason>(decline_phrases, text);
}

shortcut_set shortcut_set::all() {
  shortcut_set every;
  every.bits_ = (std::uint64_t{1} << shortcut_count) - 1;
  every.remove(shortcut::row_scan);
  return every;
}

result<shortcut_set> shortcut_set::parse(std::string_view text) {
  if (text == "all") return all();
  shortcut_set parsed;
  while (!text.empty()) {
    const std::string_view word = trim(take_until(text, ','), " ");
    const std::optional<shortcut> found = shortcut_named(word);
    if (!found || !all().has(*found)) {
      std::string known;
      for (const shortcut s : all().list()) known.append(name(s)).append(", ");
      return fail(errc::invalid, "\"" + excerpt(word) +
                                     "\" is not a shortcut that can be switched off; choose from " +
                                     known + "or all");
    }
    parsed.add(*found);
  }
  return parsed;
}

std::vector<shortcut> shortcut_set::list() const {
  std::vector<shortcut> members;
  for (std::size_t i = 0; i < shortcut_count; ++i) {
    if (has(static_cast<shortcut>(i))) members.push_back(static_cast<shortcut>(i));
  }
  return members;
}

}  // namespace oklog
