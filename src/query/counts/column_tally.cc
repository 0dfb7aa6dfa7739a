#include "query/counts/column_tally.h"

#include <utility>

#include "oklog/query/grouping.h"

namespace oklog {

void column_tally::add(std::span<const coded_field> fields, std::span<const std::uint32_t> lines,
                       std::uint32_t span) {
  if (span != span_) flush();
  span_ = span;
  groups_ = fields.size() > 1 ? &pairs_ : fields[0].encoded;
  if (fields.size() > 1) return add_pairs(fields, lines);
  const coded_field& field = fields[0];
  // Loose values rarely repeat, so the table is usually much larger than the processor's cache.
  constexpr std::size_t lookahead = 8;
  for (std::size_t i = 0; i < field.loose.size(); ++i) {
    if (i + lookahead < field.loose.size()) values_->prefetch(field.loose[i + lookahead]);
    values_->add_known(cut_value(field.loose[i]), span, 1);
  }
  lines = lines.first(lines.size() - field.loose.size());
  lines_.resize(field.encoded->size());
  for (const coded_field::counted_value& value : field.counted) {
    count(value.number, value.lines);
    lines = lines.first(lines.size() - value.lines);
  }
  for (const std::uint32_t line : lines) count(field.numbers[line]);
}

// Each field is paired with the combination of all earlier fields.
void column_tally::add_pairs(std::span<const coded_field> fields,
                             std::span<const std::uint32_t> lines) {
  of_lines_.resize(lines.size());
  std::string both;
  for (std::size_t n = 1; n < fields.size(); ++n) {
    const value_dictionary& before = n == 1 ? *fields[0].encoded : pairs_;
    const coded_field& next = fields[n];
    known_pairs_.reserve(std::uint64_t{4} * before.size() * next.encoded->size());
    const auto shift = static_cast<std::int64_t>((n - 1) * 0x100006a09);  // apart from other fields
    for (std::size_t i = 0; i < lines.size(); ++i) {
      const std::uint32_t a = n == 1 ? fields[0].numbers[lines[i]] : of_lines_[i];
      const std::uint32_t b = next.numbers[lines[i]];
      const std::uint32_t pair = known_pairs_.get(b, a + shift, [&] {
        const std::uint32_t added = pairs_.add(both.assign(before[a]) += (*next.encoded)[b]);
        lines_.resize(pairs_.size());
        return added;
      });
      of_lines_[i] = pair;
      if (n + 1 == fields.size()) count(pair);
    }
  }
}

void column_tally::flush() {
  constexpr std::size_t one_value_head = 3;  // append_values() writes a count and a size first.
  const bool one_field = values_ != nullptr && groups_ != &pairs_;
  for (const std::uint32_t group : counted_) {
    const std::string_view encoded = (*groups_)[group];
    const std::uint64_t lines = std::exchange(lines_[group], 0);
    if (one_field && encoded.front() == 1) {
      values_->add_known(encoded.substr(one_value_head), span_, lines);
    } else {
      to_.add_alike(reader_.split(encoded), span_, lines);
    }
  }
  counted_.clear();
}

}  // namespace oklog
