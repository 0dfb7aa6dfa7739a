#include "oklog/query/sort/sort_table.h"

#include <algorithm>
#include <cmath>

#include "oklog/base/size_text.h"
#include "oklog/base/text.h"
#include "oklog/query/grouping.h"
#include "oklog/query/terminal.h"
#include "query/counts/packed_counts.h"

namespace oklog {
namespace {

// A field is sorted in natural order if at least one line in this many has a version number.
constexpr std::uint64_t lines_per_version_max = 10;

std::string_view take_digit_run(std::string_view& text) {
  const std::string_view digits(text.begin(), std::ranges::find_if_not(text, is_digit));
  text.remove_prefix(digits.size());
  return digits;
}

bool has_version_prefix(std::string_view text) {
  return text.size() > 1 && text[0] == 'v' && is_digit(text[1]);
}

// Returns true for texts that begin like v2, 2.14.0 or 2.14-rc1.
bool is_version_number(std::string_view text) {
  if (has_version_prefix(text)) return true;
  if (take_digit_run(text).empty() || !text.starts_with('.')) return false;
  text.remove_prefix(1);
  if (take_digit_run(text).empty() || text.size() < 2) return false;
  return is_digit(text[1]) ? text[0] == '.' : text[0] == '-';
}

// Returns a key whose byte order is the natural order. Each number is preceded by its length.
std::string natural_sort_key(std::string_view text) {
  constexpr std::size_t length_max = 127;
  if (has_version_prefix(text)) text.remove_prefix(1);
  std::string key;
  while (!text.empty()) {
    if (!is_digit(text.front())) {
      key += text.front();
      text.remove_prefix(1);
      continue;
    }
    const std::string_view number = trim_left(take_digit_run(text), "0");
    key += '0';
    key += static_cast<char>(std::min(number.size(), length_max));
    key += number;
  }
  key.resize(cut_value(key).size());
  return key;
}

}  // namespace

// Parses each distinct value once, and decodes a block's IDs only if one of its lines is ranked.
class sort_table::column_sorter final : public column_sink {
 public:
  column_sorter(sort_table& table, group_reader& reader) : table_(table), reader_(reader) {}

  void begin_block(const block_ids& ids) override { ids_ = &ids; }

  void add(std::span<const coded_field> fields, std::span<const std::uint32_t> lines,
           std::uint32_t /*span*/) override {
    const coded_field& field = fields.front();
    while (ends_.size() < field.encoded->size()) {
      const std::string_view encoded = (*field.encoded)[static_cast<std::uint32_t>(ends_.size())];
      table_.read_values(reader_.split(encoded).front(), values_);
      ends_.push_back(values_.size());
    }
    text_bytes_ = field.encoded->text_bytes();
    line_value plain{amounts};
    for (const std::uint32_t line : lines) {
      const std::uint32_t number = field.numbers[line];
      if (number == coded_field::none) continue;
      ++table_.lines_with_field_;
      if (number == coded_field::amount) {
        plain.value.amount = field.amounts[line];
        add_value(plain, line);
      } else {
        for (std::size_t i = ends_[number - 1]; i < ends_[number]; ++i) add_value(values_[i], line);
      }
    }
  }

  result<> end_block() override {
    const auto decoded = std::exchange(decoded_, std::nullopt);
    if (decoded && !*decoded) return decoded->error();
    return {};
  }

  std::size_t bytes() const override { return values_.size() * sizeof(line_value) + text_bytes_; }

 private:
  void add_value(const line_value& found, std::uint32_t line) {
    table_.count(found);
    if (!table_.admits(found.kind, found.value, ids_->lowest)) return;
    if (!decoded_) decoded_.emplace(ids_->read());
    if (*decoded_) table_.offer(found.kind, found.value, (**decoded_)[line]);
  }

  sort_table& table_;
  group_reader& reader_;
  // The values for number n are those from ends_[n - 1] to ends_[n].
  std::vector<line_value> values_;
  std::vector<std::size_t> ends_;
  std::size_t text_bytes_ = 0;
  const block_ids* ids_ = nullptr;
  std::optional<result<std::vector<ulid>>> decoded_;
};

sort_table::sort_table(sort_request request)
    : request_(std::move(request)),
      order_{request_.ascending},
      parser_({.name = request_.field, .numbers = !request_.is_natural()}) {}

void sort_table::read_values(std::span<const std::string_view> values,
                             std::vector<line_value>& to) {
  if (values.size() > 1 && values.back() == more_values) values = values.first(values.size() - 1);
  const std::ptrdiff_t first = std::ssize(to);
  const bool natural = request_.is_natural();
  for (const std::string_view text : values) {
    parsed_.clear();
    parser_.parse(text, parsed_);
    for (const field_measure::parsed& item : parsed_) {
      line_value next{texts, item.unit == calc_unit::bytes, 1, {item.amount, item.rest}};
      if (item.unit) {
        next.kind = item.unit == calc_unit::seconds ? durations : amounts;
      } else {
        next.value.text = natural ? natural_sort_key(text) : std::string(text);
        next.items = is_version_number(text) ? 1 : 0;
      }
      const auto same = std::find_if(to.begin() + first, to.end(),
                                     [&](const line_value& v) { return v.kind == next.kind; });
      if (same == to.end()) {
        to.push_back(std::move(next));
        continue;
      }
      same->items += next.items;
      same->has_size = same->has_size || next.has_size;
      if (order_.precedes(next.value, same->value)) same->value = std::move(next.value);
    }
  }
}

inline void sort_table::count(const line_value& found) {
  ++rankings_[found.kind].lines;
  rankings_[found.kind].items += found.items;
  has_size_ = has_size_ || found.has_size;
}

sort_table::value_kind sort_table::result_kind() const {
  if (rankings_[durations].items > rankings_[amounts].items) return durations;
  return rankings_[amounts].items > 0 ? amounts : texts;
}

inline bool sort_table::admits(value_kind kind, const sort_value& value, const ulid& id) const {
  if (kind == texts && result_kind() != texts) return false;
  const std::vector<sort_key>& heap = rankings_[kind].heap;
  if (heap.size() < request_.limit) return true;
  const sort_key& last = heap.front();
  if (value.amount != last.value.amount) {
    return (value.amount < last.value.amount) == order_.ascending;
  }
  return id < last.id ? !order_.precedes(last.value, value) : order_.precedes(value, last.value);
}

bool sort_table::offer(value_kind kind, const sort_value& value, const ulid& id) {
  if (!admits(kind, value, id)) return false;
  std::vector<sort_key>& heap = rankings_[kind].heap;
  if (heap.size() == request_.limit) {
    std::pop_heap(heap.begin(), heap.end(), order_);
    text_bytes_ -= heap.back().value.text.size();
    heap.pop_back();
  }
  text_bytes_ += value.text.size();
  heap.push_back({value, id});
  std::push_heap(heap.begin(), heap.end(), order_);
  return true;
}

bool sort_table::add_values(std::span<const std::string_view> values, const ulid& id) {
  if (values.empty()) return false;
  ++lines_with_field_;
  line_values_.clear();
  read_values(values, line_values_);
  bool ranked = false;
  for (const line_value& found : line_values_) {
    count(found);
    ranked = offer(found.kind, found.value, id) || ranked;
  }
  return ranked;
}

void sort_table::add_line(const counted_line& line) {
  add_values(line.fields->values_of(line.record).front(), line.record.id);
}

void sort_table::add_stand_in(const counted_line& line) {
  add_values(line.fields->values_of_stand_in(line.record).front(), line.record.id);
}

std::unique_ptr<column_sink> sort_table::open_columns(group_reader& reader) {
  return std::make_unique<column_sorter>(*this, reader);
}

// With a large limit, a block's result would list most of its lines.
std::optional<std::string> sort_table::cache_key(const block_times&) const {
  constexpr std::uint64_t cached_lines_max = 100;
  if (request_.limit > cached_lines_max) return std::nullopt;
  return "sort " + std::to_string(request_.limit) + " " + request_.text();
}

void sort_table::merge(const aggregate& table) {
  const auto& other = static_cast<const sort_table&>(table);
  lines_with_field_ += other.lines_with_field_;
  has_size_ = has_size_ || other.has_size_;
  for (const value_kind kind : {amounts, durations, texts}) {
    rankings_[kind].lines += other.rankings_[kind].lines;
    rankings_[kind].items += other.rankings_[kind].items;
    for (const sort_key& key : other.rankings_[kind].heap) offer(kind, key.value, key.id);
  }
}

void sort_table::pack(std::string& out) const {
  put_varint(out, lines_with_field_);
  put_varint(out, has_size_ ? 1 : 0);
  for (const ranking& ranked : rankings_) {
    pack_counts(out, std::array<std::uint64_t, 3>{ranked.lines, ranked.items, ranked.heap.size()});
    for (const sort_key& key : ranked.heap) {
      pack_double(out, key.value.amount);
      put_varint(out, zigzag(key.value.rest));
      put_text(out, key.value.text);
      pack_id(out, key.id);
    }
  }
}

bool sort_table::unpack(bytes_reader& in) {
  std::uint64_t with_field = 0;
  if (!unpack_counts(in, {&with_field, 1})) return false;
  lines_with_field_ += with_field;
  has_size_ = in.take_varint() != 0 || has_size_;
  for (const value_kind kind : {amounts, durations, texts}) {
    std::array<std::uint64_t, 3> counts{};
    if (!unpack_counts(in, counts)) return false;
    const auto [lines, items, keys] = counts;
    if (lines > with_field || keys > request_.limit) return false;
    rankings_[kind].lines += lines;
    rankings_[kind].items += items;
    sort_value value;
    for (std::uint64_t i = 0; i < keys; ++i) {
      value.amount = unpack_double(in);
      value.rest = static_cast<std::int32_t>(unzigzag(in.take_varint()));
      value.text = cut_value(take_text(in));
      if (!in.ok() || !std::isfinite(value.amount)) return false;
      offer(kind, value, unpack_id(in));
    }
  }
  return in.ok();
}

std::size_t sort_table::bytes() const {
  std::size_t all = text_bytes_;
  for (const ranking& ranked : rankings_) all += ranked.heap.size() * sizeof(sort_key);
  return all;
}

bool sort_table::needs_natural_order() const {
  const std::uint64_t versions = rankings_[texts].items;
  return versions > 0 && versions * lines_per_version_max >= lines_with_field_ &&
         !request_.is_natural() && request_.in_natural_order().field.size() <= group_name_bytes_max;
}

std::vector<sort_key> sort_table::sorted_keys() const {
  std::vector<sort_key> keys = rankings_[result_kind()].heap;
  std::sort(keys.begin(), keys.end(), order_);
  return keys;
}

std::vector<ulid> sort_table::candidate_ids() const {
  std::vector<ulid> ids;
  for (const ranking& ranked : rankings_) {
    for (const sort_key& key : ranked.heap) ids.push_back(key.id);
  }
  return ids;
}

std::optional<sort_value> sort_table::value_in(std::span<const std::string_view> values) {
  line_values_.clear();
  read_values(values, line_values_);
  for (line_value& found : line_values_) {
    if (found.kind == result_kind()) return std::move(found.value);
  }
  return std::nullopt;
}

json sort_table::report(std::uint64_t matches) const {
  const ranking& ranked = rankings_[result_kind()];
  const std::array<const char*, kinds> names{has_size_ ? "size" : "number", "duration", "text"};
  json all{{"field", request_.field_name()},
           {"kind", ranked.lines == 0 ? "none" : names[result_kind()]},
           {"matches", matches},
           {"lines", ranked.lines},
           {"without_field", matches - std::min(matches, lines_with_field_)},
           {"other_kinds", lines_with_field_ - ranked.lines}};
  const auto is_cut = [](const sort_key& key) { return may_be_cut(key.value.text); };
  if (std::ranges::any_of(ranked.heap, is_cut)) all["cut"] = true;
  return all;
}

std::vector<std::string> sort_notes(const json& report) {
  const std::string field = "\"" + excerpt(text_in(report, "field")) + "\"";
  const std::string matches = with_commas(count_in(report, "matches")) + " matching lines";
  if (count_in(report, "matches") == 0) return {};
  if (count_in(report, "lines") == 0) return {"none of the " + matches + " has a field " + field};
  std::vector<std::string> notes;
  const auto left_out = [&](const char* key, const std::string& reason) {
    if (count_in(report, key) == 0) return;
    notes.push_back("left out " + with_commas(count_in(report, key)) + " of " + matches +
                    " because " + reason);
  };
  left_out("without_field", "the field " + field + " is missing");
  left_out("other_kinds", field + " is not a " + excerpt(text_in(report, "kind")));
  if (flag_in(report, "cut")) {
    notes.push_back("only the first " + with_commas(group_value_bytes_max) +
                    " bytes of each value were compared");
  }
  return notes;
}

}  // namespace oklog
