#include "store/scan/stream_counts.h"

#include <algorithm>
#include <array>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "store/summary/summary_judge.h"

namespace oklog {
namespace {

field_values labelled_values(const field_name& name, const record_origin& origin) {
  thread_local field_reader reader;
  return reader.find(name, origin);
}

struct level_lines {
  std::size_t run = 0;  // one of the stream
  std::array<std::uint32_t, line_levels> lines = {};
};

void add_lines_of(const id_run& run, const key_range& ids, std::span<const line_level> levels,
                  level_lines& to) {
  const auto is_wanted = [&](std::uint32_t i) {
    return ids.holds(ulid::make(run.ms, run.stream, run.seq + i));
  };
  const bool whole = is_wanted(0) && is_wanted(run.count - 1);
  if (whole && levels.empty()) {
    to.lines[0] += run.count;
    return;
  }
  for (std::uint32_t i = 0; i < run.count; ++i) {
    if (whole || is_wanted(i)) ++to.lines[levels.empty() ? 0 : static_cast<std::size_t>(levels[i])];
  }
}

}  // namespace

count_needs stream_counter::needs() {
  if (counts_.reads_whole_lines()) return count_needs::text;
  count_needs most = count_needs::streams;
  if (choice_.asked.empty() && !counts_.by_fields()) return most;
  std::unordered_set<std::uint64_t> seen;
  for (std::size_t i = 0; i < ids_.runs.size() && most != count_needs::text; ++i) {
    if (choice_.runs[i] && seen.insert(origin_key(ids_.runs[i])).second)
      most = std::max(most, needs_of(i));
  }
  return most;
}

count_needs stream_counter::needs_of(std::size_t run) {
  const where_clause::choice of =
      choice_.asked.empty() ? where_clause::choice() : choice_.asked[run];
  if (of.is != wanted::yes || where_.leaves_search_open(of)) return count_needs::text;
  count_needs most = count_needs::streams;
  for (std::size_t i = 0; i < where_.size(); ++i) {
    if ((of.open >> i & 1) != 0) most = std::max(most, needs_of(where_[i].name(), of.by));
  }
  const record_origin origin = choice_.origin_of(ids_, run);
  if (!counts_.by_fields() || counts_.decided(origin)) return most;
  if (counts_.by() == nullptr && counts_.calc() == nullptr) return count_needs::text;
  for (const field_name& name : counts_.fields()->asked()) {
    if (labelled_values(name, origin).there == truth::unknown)
      most = std::max(most, needs_of(name, origin.labels));
  }
  return most;
}

// For a name that is left to the text.
count_needs stream_counter::needs_of(const field_name& name, const label_set* labels) const {
  if (!name.asks_text() || has_csv_columns(labels) ||
      labelled_values(name, {{}, labels}).there != truth::unknown) {
    return count_needs::text;
  }
  if (name.is_level()) return count_needs::levels;
  const bool lacking = labels != nullptr && !name.has_fallback(labels) && lacks_field(ref_, name);
  return lacking ? count_needs::streams : count_needs::text;
}

std::uint64_t stream_counter::count(const key_range& wanted_ids,
                                    std::span<const line_level> levels) {
  std::unordered_map<std::uint64_t, level_lines> streams;  // in `span`
  std::uint32_t span = 0;
  std::uint64_t matches = 0;
  const auto flush = [&] {
    for (const auto& [key, some] : streams) {
      for (std::size_t l = 0; l < line_levels; ++l)
        matches += add(some.run, span, static_cast<line_level>(l), some.lines[l]);
    }
    streams.clear();
  };
  std::uint32_t end = 0;
  for (std::size_t i = 0; i < ids_.runs.size(); ++i) {
    const id_run& run = ids_.runs[i];
    const std::uint32_t begin = std::exchange(end, end + run.count);
    if (!choice_.runs[i] || run.ms < wanted_ids.first.ms()) continue;
    const std::uint32_t now = counts_.axis().bucket_of(run.ms);
    if (now != span) flush();
    span = now;
    level_lines& some = streams[origin_key(run)];
    some.run = i;
    add_lines_of(run, wanted_ids, levels.empty() ? levels : levels.subspan(begin), some);
  }
  flush();
  return matches;
}

// Returns how many of the lines match: all or none.
std::uint64_t stream_counter::add(std::size_t run, std::uint32_t span, line_level level,
                                  std::uint64_t lines) {
  if (lines == 0) return 0;
  const std::string_view word = name(level);
  const auto of_lines = [&word](const field_name& asked) {
    return word.empty() || !asked.is_level() ? field_values()
                                             : field_values{truth::yes, {&word, 1}};
  };
  for (std::size_t i = 0; i < where_.size() && !choice_.asked.empty(); ++i) {
    if ((choice_.asked[run].open >> i & 1) != 0 &&
        where_[i].holds(of_lines(where_[i].name())) != truth::yes)
      return 0;
  }
  const record_origin origin = choice_.origin_of(ids_, run);
  counts_.add(origin.topic, span, lines);
  if (!counts_.by_fields()) return lines;
  if (counts_.decided(origin)) {
    counts_.add_stream(origin, span, lines);
    return lines;
  }
  std::string groups;
  for (const field_name& asked : counts_.fields()->asked()) {
    const field_values found = labelled_values(asked, origin);
    append_values(groups, (found.there == truth::unknown ? of_lines(asked) : found).values);
  }
  counts_.add_groups(groups, span, lines);
  return lines;
}

}  // namespace oklog
