#include "store/scan/columns/column_tally.h"

#include <utility>

#include "oklog/query/tally.h"

namespace oklog {

void column_tally::add(std::span<const column_values> fields, std::span<const std::uint32_t> lines,
                       std::uint32_t span, time_histogram& to) {
  if (span != span_) flush(fields, to);
  span_ = span;
  if (fields.size() > 1) return add_pairs(fields, lines);
  lines_.resize(fields[0].encoded().size());
  for (const column_values::counted_value& value : fields[0].counted()) {
    count(value.number, value.lines);
    lines = lines.first(lines.size() - value.lines);
  }
  const std::span<const std::uint32_t> numbers = fields[0].numbers();
  for (const std::uint32_t line : lines) count(numbers[line]);
}

// Each field is paired with all before it.
void column_tally::add_pairs(std::span<const column_values> fields,
                             std::span<const std::uint32_t> lines) {
  of_lines_.resize(lines.size());
  std::string both;
  for (std::size_t n = 1; n < fields.size(); ++n) {
    const value_dictionary& before = n == 1 ? fields[0].encoded() : pairs_;
    const column_values& next = fields[n];
    known_pairs_.reserve(std::uint64_t{4} * before.size() * next.encoded().size());
    const auto shift = static_cast<std::int64_t>((n - 1) * 0x100006a09);  // apart from other fields
    for (std::size_t i = 0; i < lines.size(); ++i) {
      const std::uint32_t a = n == 1 ? fields[0].numbers()[lines[i]] : of_lines_[i];
      const std::uint32_t b = next.numbers()[lines[i]];
      const std::uint32_t pair = known_pairs_.get(b, a + shift, [&] {
        const std::uint32_t added = pairs_.add(both.assign(before[a]) += next.encoded()[b]);
        lines_.resize(pairs_.size());
        return added;
      });
      of_lines_[i] = pair;
      if (n + 1 == fields.size()) count(pair);
    }
  }
}

void column_tally::flush(std::span<const column_values> fields, time_histogram& to) {
  constexpr std::size_t one_value_head = 3;  // append_values() writes their number, and its size
  tally* const by = fields.size() == 1 ? to.by() : nullptr;
  for (const std::uint32_t group : counted_) {
    const value_dictionary& groups = fields.size() > 1 ? pairs_ : fields[0].encoded();
    const std::string_view encoded = groups[group];
    const std::uint64_t lines = std::exchange(lines_[group], 0);
    if (by != nullptr && encoded.front() == 1) {
      by->add_known(encoded.substr(one_value_head), span_, lines);
    } else {
      to.add_groups(encoded, span_, lines);
    }
  }
  counted_.clear();
}

}  // namespace oklog
