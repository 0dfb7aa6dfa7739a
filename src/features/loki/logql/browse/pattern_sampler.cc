#include "features/loki/logql/browse/pattern_sampler.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

#include "features/loki/logql/browse/shape_pattern.h"
#include "features/loki/logql/stages/pipeline.h"
#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/query/added_fields.h"

namespace oklog::logql {
namespace {

// These limits apply to the sample lines of each pattern.
constexpr std::size_t sampled_lines_max = 48;
constexpr std::size_t sampled_bytes_max = std::size_t{64} * 1024;
constexpr std::size_t sampled_line_bytes_max = std::size_t{32} * 1024;  // Longer lines are cut.

// A label can give a level any name, so the number of levels in one pattern needs a limit.
constexpr std::size_t pattern_levels_max = 12;

// Hashes the line's spaces and punctuation, its "layout". Equal layouts usually fit one pattern.
std::uint64_t layout_of_line(std::string_view line) {
  std::string marks;
  for (const char c : line) {
    const bool in_word = is_alphanumeric(c) || (c & 0x80) != 0 || c == '.' || c == '-' || c == '_';
    if (!in_word) marks += c;
    if (in_word && !marks.ends_with('a')) marks += 'a';
  }
  return xxh3_64(marks);
}

// Examples are truncated at a character boundary, and a character has up to four bytes.
bool example_may_be_cut(const pattern_count_row& row) {
  return row.example.size() + 4 > example_bytes_max;
}

// Marks a truncated line with a newline. Patterns never contain one, so only <_> can match it.
std::string with_unknown_rest(std::string_view beginning) {
  return std::string(beginning) + '\n';
}

}  // namespace

pattern_sampler::pattern_sampler(shape_table shapes) {
  shapes.merge_families();
  std::vector<const pattern_count_row*> rows;
  for (const pattern_count_row& row : shapes.rows()) {
    if (!row.text.empty()) rows.push_back(&row);  // Blank lines have no pattern.
  }
  std::ranges::sort(rows, [](const pattern_count_row* a, const pattern_count_row* b) {
    return std::tie(b->lines, a->text, a->id) < std::tie(a->lines, b->text, b->id);
  });
  for (; rows.size() > counted_patterns_max; rows.pop_back()) omitted_lines_ += rows.back()->lines;
  shapes_.reserve(rows.size());
  for (const pattern_count_row* row : rows) {
    by_id_.emplace(row->id, shapes_.size());
    if (row->id.is_family()) families_.add(row->id);
    shapes_.push_back({*row});
  }
}

pattern_sampler::sampled_pattern* pattern_sampler::find(std::string_view shape) {
  if (const auto at = by_id_.find(id_of_shape(shape)); at != by_id_.end()) {
    return &shapes_[at->second];
  }
  const auto family = families_.find(shape);
  return family ? &shapes_[by_id_.at(*family)] : nullptr;
}

// A table that became full may have formed other families, which are matched by their examples.
pattern_sampler::sampled_pattern* pattern_sampler::find(const pattern_count_row& row) {
  if (const auto at = by_id_.find(row.id); at != by_id_.end()) return &shapes_[at->second];
  return find(row.id.is_family() ? reader_.shape(row.example).text : std::string_view(row.text));
}

void pattern_sampler::sampled_pattern::count(std::string_view level, std::size_t span,
                                             std::uint64_t more) {
  auto at = counts_by_level.find(level);
  if (at == counts_by_level.end()) {
    if (counts_by_level.size() == pattern_levels_max) return;
    at = counts_by_level.emplace(level, std::vector<std::uint64_t>(row.counts.size())).first;
  }
  at->second[span] += more;
  lines_with_level += more;
}

void pattern_sampler::assign_level(std::string_view level, const record_view& r,
                                   std::uint32_t span) {
  if (sampled_pattern* const shape = find(reader_.shape(r.text).text)) shape->count(level, span, 1);
}

void pattern_sampler::assign_level(std::string_view level, const shape_table& lines) {
  for (const pattern_count_row& row : lines.rows()) {
    sampled_pattern* const shape = find(row);
    if (shape == nullptr) continue;
    for (std::size_t i = 0; i < row.counts.size(); ++i) shape->count(level, i, row.counts[i]);
  }
}

bool pattern_sampler::may_have_level(line_level level) const {
  return std::ranges::any_of(shapes_, [level](const sampled_pattern& s) {
    return s.row.level >= level && s.lines_with_level < s.row.lines;
  });
}

void pattern_sampler::add(const record_view& r) {
  saw_metadata_ = saw_metadata_ || !r.added.empty();
  sampled_pattern* const shape = find(reader_.shape(r.text).text);
  if (shape == nullptr) return;
  if (shape->lines.size() >= sampled_lines_max || shape->bytes >= sampled_bytes_max) return;
  const std::string_view whole = bare_line(r, room_);
  const std::string_view line = whole.substr(0, sampled_line_bytes_max);
  if (line.empty() || !shape->layouts.insert(layout_of_line(line)).second) return;
  shape->lines.push_back(line.size() < whole.size() ? with_unknown_rest(line) : std::string(line));
  shape->bytes += line.size();
}

std::vector<ulid> pattern_sampler::wanted_lines() const {
  std::vector<ulid> ids;
  for (const sampled_pattern& s : shapes_) {
    if (s.lines.empty() && (saw_metadata_ || example_may_be_cut(s.row))) ids.push_back(s.row.last);
  }
  return ids;
}

std::vector<counted_pattern> pattern_sampler::patterns() const {
  std::vector<counted_pattern> all;
  std::map<std::pair<std::string, std::string>, std::size_t> places;
  const auto add_counts = [&](const std::string& text, std::string_view level,
                              const std::vector<std::uint64_t>& counts) {
    const std::uint64_t lines = std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
    if (lines == 0) return;
    const auto [at, fresh] = places.try_emplace({text, std::string(level)}, all.size());
    if (fresh) {
      all.push_back({text, std::string(level), 0, std::vector<std::uint64_t>(counts.size())});
    }
    counted_pattern& pattern = all[at->second];
    pattern.lines += lines;
    for (std::size_t i = 0; i < counts.size(); ++i) pattern.counts[i] += counts[i];
  };
  for (const sampled_pattern& s : shapes_) {
    const std::string example =
        example_may_be_cut(s.row) ? with_unknown_rest(s.row.example) : s.row.example;
    if (s.lines.empty() && example.empty()) continue;
    const std::string text = pattern_for_shape(
        s.row.text, s.lines.empty() ? std::span(&example, 1) : std::span(s.lines));
    std::vector<std::uint64_t> rest = s.row.counts;
    for (const auto& [level, counts] : s.counts_by_level) {
      add_counts(text, level, counts);
      // The levels are counted later than the table, so they may include newer lines.
      for (std::size_t i = 0; i < rest.size(); ++i) rest[i] -= std::min(rest[i], counts[i]);
    }
    add_counts(text, detected_level_of(line_level::none), rest);
  }
  std::ranges::stable_sort(all, std::greater<>(), &counted_pattern::lines);
  return all;
}

}  // namespace oklog::logql
