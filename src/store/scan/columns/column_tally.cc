#include "store/scan/columns/column_tally.h"

#include <utility>

namespace oklog {

void column_tally::add(std::span<const column_values> fields, std::span<const std::uint32_t> lines,
                       std::uint32_t span, time_histogram& to) {
  if (span != span_) flush(fields, to);
  span_ = span;
  if (fields.size() > 1) return add_pairs(fields[0], fields[1], lines);
  lines_.resize(fields[0].encoded().size());
  const std::span<const std::uint32_t> numbers = fields[0].numbers();
  for (const std::uint32_t line : lines) count(numbers[line]);
}

void column_tally::add_pairs(const column_values& first, const column_values& second,
                             std::span<const std::uint32_t> lines) {
  known_pairs_.reserve(std::uint64_t{4} * first.encoded().size() * second.encoded().size());
  std::string both;
  for (const std::uint32_t line : lines) {
    const std::uint32_t a = first.numbers()[line];
    const std::uint32_t b = second.numbers()[line];
    count(known_pairs_.get(b, a, [&] {
      const std::uint32_t pair = pairs_.add(both.assign(first.encoded()[a]) += second.encoded()[b]);
      lines_.resize(pairs_.size());
      return pair;
    }));
  }
}

void column_tally::flush(std::span<const column_values> fields, time_histogram& to) {
  for (const std::uint32_t group : counted_) {
    const value_dictionary& groups = fields.size() > 1 ? pairs_ : fields[0].encoded();
    to.add_groups(groups[group], span_, std::exchange(lines_[group], 0));
  }
  counted_.clear();
}

}  // namespace oklog
