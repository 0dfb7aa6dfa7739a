#include "store/scan/value_summary.h"

#include <algorithm>
#include <utility>

namespace oklog {
namespace {

// A field's values may use one byte for every this many bytes of the block's text.
constexpr std::size_t text_bytes_a_byte = 200;
// A block's summary is reset when it has this many fields.
constexpr std::size_t names_told_max = 32;

}  // namespace

// The cached column is tried first, because it includes everything in the block's own column.
void value_summaries::look_up(const block_ref& ref, std::string_view head) {
  values_.reset();
  if (ref.file->texts) {
    const std::string column = ref.file->texts->find_values(ref.offset);
    if (!column.empty()) {
      auto remembered = block_values::read(column);
      if (remembered) values_ = std::move(*remembered);
    }
  }
  if (values_) return;
  auto own = decode_values(head);
  if (!own) {
    note_unreadable(ref, own.error());
  } else if (*own) {
    const auto is_valid = [&](const name_values& field) {
      return is_valid_for(field.name, (*own)->rules());
    };
    if (std::ranges::all_of((*own)->names(), is_valid)) values_ = std::move(*own);
  }
}

const name_values* value_summaries::find(const block_ref& ref, std::string_view head,
                                         std::string_view name) {
  if (!ref.file) return nullptr;
  look_up(ref, head);
  return values_ ? values_->find(name) : nullptr;
}

const name_values* value_summaries::make(const block_ref& ref, std::string_view head,
                                         std::string_view name) {
  if (const name_values* const known = find(ref, head, name)) return known;
  if (!ref.file || !ref.file->texts || name.size() > block_value_bytes_max) return nullptr;
  // Errors are ignored, because the search reads the text next and reports them.
  if (!texts_.fetch(ref) || !texts_.decode()) return nullptr;
  const auto records = texts_.records();
  if (!records) return nullptr;
  std::string column = column_with(name, count(*records, name));
  auto values = block_values::read(column);
  if (!values) return nullptr;
  values_ = std::move(*values);
  ref.file->texts->keep_values(ref.offset, std::move(column));
  return values_->find(name);
}

bool value_summaries::count(const batch& records, std::string_view name) {
  counted_.clear();
  lines_ = 0;
  const field_name of_text("text." + std::string(name));
  std::uint32_t line = 0;
  bool few = true;
  records.for_each([&](const record_view& r) {
    ++line;
    if (!few) return;
    const field_values found = reader_.find(of_text, {}, r.text);
    if (!found.values.empty()) ++lines_;
    for (const std::string_view value : found.values) few = few && count_value(value, line);
  });
  std::size_t bytes = 0;
  for (const counted& c : counted_) bytes += c.value.size();
  return few && bytes <= std::max(records.bytes() / text_bytes_a_byte, block_value_bytes_max);
}

bool value_summaries::count_value(std::string_view value, std::uint32_t line) {
  const auto at = std::find_if(counted_.begin(), counted_.end(),
                               [&](const counted& c) { return c.value == value; });
  if (at == counted_.end()) {
    if (counted_.size() == block_values_max || value.size() > block_value_bytes_max) return false;
    counted_.push_back({std::string(value), 1, line});
    return true;
  }
  if (at->last != line) ++at->lines;
  at->last = line;
  // Moves frequent values to the front.
  if (at != counted_.begin() && std::prev(at)->lines < at->lines) std::iter_swap(at, std::prev(at));
  return true;
}

// Encodes a column that has the previously counted fields and `name`.
std::string value_summaries::column_with(std::string_view name, bool few) const {
  std::vector<name_values> names;
  if (values_ && values_->names().size() < names_told_max) names = values_->names();
  name_values added{name, lines_, {}};
  for (const counted& c : counted_) {
    if (few) added.values.push_back({c.value, c.lines});
  }
  std::sort(added.values.begin(), added.values.end(),
            [](const value_lines& a, const value_lines& b) { return a.value < b.value; });
  const auto at =
      std::lower_bound(names.begin(), names.end(), name,
                       [](const name_values& n, std::string_view than) { return n.name < than; });
  names.insert(at, std::move(added));
  return put_block_values(field_rules, false, names);
}

}  // namespace oklog
