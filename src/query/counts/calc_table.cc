#include "oklog/query/calc_table.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/query/grouping.h"
#include "query/counts/column_calc.h"
#include "query/counts/column_tally.h"
#include "query/counts/packed_counts.h"

namespace oklog {

calc_table::calc_table(std::shared_ptr<const calculation> calc, std::shared_ptr<const grouping> by,
                       std::uint32_t spans)
    : calc_(std::move(calc)), spans_(spans), groups_(std::move(by)) {
  fields_.reserve(calc_->fields().size());
  for (const calc_field& f : calc_->fields()) fields_.emplace_back(f);
}

std::uint32_t calc_table::cell_of(group value, std::uint32_t span) {
  key_.clear();
  put_int(key_, span);
  if (value) key_.append(1, '=').append(*value);
  return cell_with_key(key_);
}

std::uint32_t calc_table::cell_with_key(std::string_view key) {
  const std::uint32_t cell = keys_.add(key);
  if (cell == lines_.size()) {
    lines_.push_back(0);
    for (field_measure& f : fields_) f.add_cell();
  }
  return cell;
}

calc_table::group calc_table::group_of(std::uint32_t cell) const {
  const std::string_view rest = keys_[cell].substr(sizeof(std::uint32_t));
  return rest.empty() ? group() : rest.substr(1);
}

std::uint32_t calc_table::span_of(std::uint32_t cell) const {
  return get_int<std::uint32_t>(keys_[cell].data());
}

void calc_table::add_line(const counted_line& line) {
  add_alike(line.fields->values_of(line.record), line.span, 1);
}

void calc_table::add_stand_in(const counted_line& line) {
  add_alike(line.fields->values_of_stand_in(line.record), line.span, 1);
}

void calc_table::add_alike(std::span<const std::vector<std::string_view>> found, std::uint32_t span,
                           std::uint64_t lines) {
  if (full_) return;
  if (!groups_.read(found)) lines_in_part_ += lines;
  for (const line_groups::group& g : groups_.of(0)) {
    const std::uint32_t cell = cell_of(g.value, span);
    lines_[cell] += lines;
    for (std::size_t f = 0; f < fields_.size(); ++f) {
      parsed_.clear();
      for (const std::string_view value : groups_.measured(f, g)) fields_[f].parse(value, parsed_);
      for (const field_measure::parsed& parsed : parsed_) {
        for (std::uint64_t n = 0; n < lines; ++n) fields_[f].add(cell, parsed);
      }
    }
  }
  check_limits();
}

std::unique_ptr<column_sink> calc_table::open_columns(group_reader& reader) {
  if (groups_.by()->combines()) return std::make_unique<column_tally>(*this, reader, nullptr);
  return std::make_unique<column_calc>(*this);
}

void calc_table::merge(const aggregate& table) {
  add_table(static_cast<const calc_table&>(table), 0);
}

std::optional<std::string> calc_table::cache_key(const block_times&) const {
  std::string key = "calc";
  const grouping* const by = groups_.by().get();
  put_text(key, by != nullptr && !by->names().empty() ? by->names().front() : "");
  for (const calc_function& f : calc_->functions()) put_text(key, f.text);
  return key;
}

bool calc_table::add_cached(bytes_reader& in, std::uint32_t span) {
  calc_table one(calc_, groups_.by(), 1);
  if (!one.unpack(in)) return false;
  add_table(one, span);
  return true;
}

void calc_table::add_table(const calc_table& other, std::uint32_t first_span) {
  if (other.full_) give_up();
  if (full_) return;
  lines_in_part_ += other.lines_in_part_;
  std::vector<std::uint32_t> ours(other.cells());
  for (std::uint32_t theirs = 0; theirs < other.cells(); ++theirs) {
    ours[theirs] = cell_of(other.group_of(theirs), first_span + other.span_of(theirs));
    lines_[ours[theirs]] += other.lines_[theirs];
  }
  for (std::size_t f = 0; f < fields_.size(); ++f) fields_[f].add(other.fields_[f], ours);
  check_limits();
}

std::size_t calc_table::limited_bytes() const {
  constexpr std::size_t bytes_per_cell = 40;
  std::size_t all = keys_.text_bytes() + cells() * bytes_per_cell;
  for (const field_measure& f : fields_) all += f.bytes();
  return all;
}

std::size_t calc_table::bytes() const {
  std::size_t all = limited_bytes();
  for (const field_measure& f : fields_) all += f.hashes() * 2 * sizeof(std::uint64_t);
  return all;
}

void calc_table::check_limits() {
  if (cells() > calc_cells_max || limited_bytes() > calc_bytes_max) give_up();
}

void calc_table::give_up() {
  *this = calc_table(calc_, groups_.by(), spans_);
  full_ = true;
}

std::uint64_t calc_table::lines_in(std::span<const std::uint32_t> cells) const {
  std::uint64_t all = 0;
  for (const std::uint32_t cell : cells) all += lines_[cell];
  return all;
}

calc_value calc_table::result_of(const calc_function& f, std::span<const std::uint32_t> cells,
                                 double seconds) const {
  if (f.kind == calc_kind::lines) return {static_cast<double>(lines_in(cells))};
  if (f.kind == calc_kind::rate) return {static_cast<double>(lines_in(cells)) / seconds};
  const calc_value value = fields_[f.field].result_of(f, cells);
  if (f.condition.empty()) return value;
  const auto lines = static_cast<double>(lines_in(cells));
  const double met =
      calc_->fields()[f.field].met_if_missing ? lines - *value.number : *value.number;
  if (f.kind == calc_kind::matching) return {met};
  return lines > 0 ? calc_value{100 * met / lines} : calc_value();
}

void calc_table::pack(std::string& out) const {
  put_varint(out, full_ ? 1 : 0);
  put_varint(out, cells());
  for (std::uint32_t cell = 0; cell < cells(); ++cell) put_text(out, keys_[cell]);
  pack_counts(out, lines_);
  put_varint(out, lines_in_part_);
  for (const field_measure& f : fields_) f.pack(out);
}

bool calc_table::unpack(bytes_reader& in) {
  full_ = in.take_varint() != 0;
  const std::uint64_t count = in.take_varint();
  if (count > calc_cells_max) return false;
  for (std::uint32_t cell = 0; cell < count; ++cell) {
    const std::string_view key = take_text(in);
    if (key.size() < sizeof(std::uint32_t) || cell_with_key(key) != cell) return false;
    if (span_of(cell) >= spans_ || limited_bytes() > calc_bytes_max) return false;
  }
  if (!unpack_counts(in, lines_) || !unpack_counts(in, {&lines_in_part_, 1})) return false;
  return std::ranges::all_of(fields_, [&](field_measure& f) {
    return f.unpack(in, calc_bytes_max - limited_bytes() + f.bytes());
  });
}

}  // namespace oklog
