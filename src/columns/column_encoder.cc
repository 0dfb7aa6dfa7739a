#include "columns/column_encoder.h"

#include <algorithm>
#include <bit>

#include "columns/format.h"
#include "columns/hex_digits.h"
#include "columns/number_parser.h"
#include "columns/time_parser.h"

namespace oklog::columns {
namespace {

constexpr int hint_blocks = 16;
constexpr std::size_t hints_max = 8192;
constexpr std::size_t listed_bytes_max = 1024;  // A larger dictionary gets its own stream.
constexpr std::size_t hex_digits_min = 6;

// Writes one stream per byte position, so that zstd's entropy coding can adapt to each position.
template <class Int>
void write_planes(std::span<const Int> values, std::size_t planes, encoded_column& out) {
  for (std::size_t plane = 0; plane < planes; ++plane) {
    char* at = out.add_stream(values.size(), stream_content::numbers);
    for (const Int value : values) *at++ = static_cast<char>(value >> (8 * plane));
  }
}

// Returns the bit width of `value`. To avoid a branch, the result for 0 is 1.
inline std::uint64_t rough_bits(std::uint64_t value) {
  return static_cast<std::uint64_t>(std::bit_width(value | 1));
}

}  // namespace

const encoded_column& column_encoder::encode(const std::string& name, value_kind kind,
                                             std::span<const std::string_view> values,
                                             typed_storage typed) {
  values_ = values;
  if (kind == value_kind::line) {
    write_texts();
    return out_;
  }
  const auto write_typed = [this] { return write_times() || write_numbers() || write_hex(); };
  if (typed == typed_storage::always && write_typed()) return out_;
  const bool few = collect_entries(few_entries_max);
  // A short column always has few distinct values, so use a dictionary only if the values repeat.
  const bool repeated = few && (entries_.size() == 1 || entries_.size() <= values_.size() / 2);
  const bool may_be_typed = typed == typed_storage::unless_repeated && kind != value_kind::level;
  if (may_be_typed && !repeated && write_typed()) return out_;
  if (few) {
    write_dictionary();
  } else {
    if (hints_.size() == hints_max) hints_.clear();
    write_many_texts(hints_[{name, kind}]);
  }
  return out_;
}

void column_encoder::write_many_texts(hint& last) {
  const bool known = last.blocks_left > 0;
  last = known ? hint{last.dictionary, last.blocks_left - 1} : hint{false, hint_blocks};
  const std::size_t worth = std::min(values_.size() * 3 / 4, many_entries_max);
  if ((known && !last.dictionary) || !collect_entries(worth)) return write_texts();
  write_dictionary();
  if (known) return;
  const std::size_t with_dictionary = packed_size();
  write_texts();
  last.dictionary = with_dictionary < packed_size();
  if (last.dictionary) write_dictionary();
}

std::size_t column_encoder::packed_size() {
  std::size_t size = out_.parameters().size();
  for (const encoded_column::stream& s : out_.streams()) {
    size += packer_.pack(out_.bytes(s), s.content).size();
  }
  return size;
}

bool column_encoder::collect_entries(std::size_t most) {
  entries_.clear();
  counts_.clear();
  codes_.resize(values_.size());
  for (std::size_t i = 0; i < values_.size(); ++i) {
    const std::uint32_t code = entries_.add(values_[i]);
    if (code == counts_.size()) {
      if (code == most) return false;
      counts_.push_back(0);
    }
    ++counts_[code];
    codes_[i] = static_cast<std::uint16_t>(code);
  }
  return true;
}

void column_encoder::write_dictionary() {
  const std::uint32_t count = entries_.size();
  const std::size_t code_bytes = count == 1 ? 0 : count <= few_entries_max ? 1 : 2;
  out_.begin(static_cast<column_type>(code_bytes));
  listed_.clear();
  for (std::uint32_t i = 0; i < count; ++i) {
    put_text(listed_, entries_[i]);
    put_varint(listed_, counts_[i]);
  }
  const bool apart = listed_.size() > listed_bytes_max;
  put_varint(out_.parameters(), count << 1 | (apart ? 1 : 0));
  if (apart) {
    listed_.copy(out_.add_stream(listed_.size(), stream_content::text), listed_.size());
  } else {
    out_.parameters() += listed_;
  }
  write_planes<std::uint16_t>(codes_, code_bytes, out_);
}

bool column_encoder::write_times() {
  const std::optional<integer_form> form = time_form_of(values_.front());
  if (!form || form->suffix.size() > affix_bytes_max) return false;
  time_parser parser(*form);
  integers_.resize(values_.size());
  for (std::size_t i = 0; i < values_.size(); ++i) {
    if (!parser.parse(values_[i], integers_[i])) return false;
  }
  out_.begin(column_type::time);
  out_.parameters() += {form->slashes ? '\1' : '\0', form->separator, form->point,
                        static_cast<char>(form->decimals)};
  put_text(out_.parameters(), form->suffix);
  write_integers();
  return true;
}

bool column_encoder::write_numbers() {
  integer_form form;
  if (!parse_numbers(values_, form, integers_)) return false;
  out_.begin(column_type::number);
  put_text(out_.parameters(), form.prefix);
  put_text(out_.parameters(), form.suffix);
  put_int(out_.parameters(), form.decimals);
  put_int(out_.parameters(), form.digits);
  write_integers();
  return true;
}

// Writes the integers as offsets from the minimum, or as deltas if those need far fewer bits.
// Deltas cannot overflow, because numbers have at most 18 digits and times are never negative.
void column_encoder::write_integers() {
  const std::int64_t first = integers_.front();
  std::int64_t lowest = first;
  std::int64_t highest = first;
  for (const std::int64_t value : integers_) {
    lowest = std::min(lowest, value);
    highest = std::max(highest, value);
  }
  std::uint64_t distance_bits = 0;
  std::uint64_t difference_bits = 0;
  std::int64_t before = first;
  for (const std::int64_t value : integers_) {
    distance_bits += rough_bits(static_cast<std::uint64_t>(value - lowest));
    difference_bits += rough_bits(zigzag(value - std::exchange(before, value)));
  }
  const bool differences = difference_bits + 2 * integers_.size() < distance_bits;
  const std::span stored(reinterpret_cast<std::uint64_t*>(integers_.data()), integers_.size());
  std::uint64_t all_bits = 0;
  before = first;
  for (std::uint64_t& slot : stored) {
    const auto value = static_cast<std::int64_t>(slot);
    slot = differences ? zigzag(value - std::exchange(before, value))
                       : static_cast<std::uint64_t>(value - lowest);
    all_bits |= slot;
  }
  out_.parameters() += differences ? '\1' : '\0';
  put_varint(out_.parameters(), zigzag(lowest));
  put_varint(out_.parameters(), static_cast<std::uint64_t>(highest - lowest));
  if (differences) put_varint(out_.parameters(), zigzag(first));
  const auto planes = (static_cast<std::size_t>(std::bit_width(all_bits)) + 7) / 8;
  write_planes<std::uint64_t>(stored, planes, out_);
}

bool column_encoder::write_hex() {
  const std::size_t size = values_.front().size();
  const bool uuid = size == uuid_size && values_.front()[8] == '-';
  if (size < hex_digits_min || size > hex_digits_max || size % 2 != 0) return false;
  if (std::ranges::any_of(values_, [size](std::string_view v) { return v.size() != size; })) {
    return false;
  }
  out_.begin(uuid ? column_type::uuid : column_type::hex);
  const std::size_t bytes = stored_size(out_.type(), size);
  char* at = out_.add_stream(bytes * values_.size(), stream_content::ids);
  for (const std::string_view value : values_) {
    if (!(uuid ? read_uuid(value.data(), at) : read_hex(value.data(), bytes, at))) return false;
    at += bytes;
  }
  put_varint(out_.parameters(), size);
  return true;
}

void column_encoder::write_texts() {
  std::size_t size = 0;
  for (const std::string_view value : values_) size += value.size() + 1;
  out_.begin(column_type::text);
  char* at = out_.add_stream(size, stream_content::text);
  for (const std::string_view value : values_) {
    at += value.copy(at, value.size());
    *at++ = '\n';
  }
}

}  // namespace oklog::columns
