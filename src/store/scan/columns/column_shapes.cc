#include "store/scan/columns/column_shapes.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/columns/encoder.h"
#include "oklog/query/integer_cache.h"
#include "oklog/query/value_dictionary.h"
#include "store/scan/block_pattern_counts.h"
#include "store/scan/columns/pattern_plan.h"
#include "store/scan/columns/template_shapes.h"
#include "store/scan/series/block_levels.h"

namespace oklog {
namespace {

constexpr std::size_t shaped_forms_max = 1024;

constexpr std::size_t remembered_groups = 512;

// Copies plain text to `out`, replacing the digits that begin a word with zeros. Returns false if
// there are none, or if the text may be in a format in which a time or a status matters.
bool blank_numbers(std::string_view text, std::string& out) {
  static constexpr auto matters = [] {
    std::array<bool, 256> is{};
    for (const char c : std::string_view(R"(0123456789"\{[)"))
      is[static_cast<unsigned char>(c)] = true;
    return is;
  }();
  out = text;
  bool any = false;
  char* const bytes = out.data();
  for (std::size_t i = 1; i < text.size(); ++i) {
    const char c = text[i];
    if (!matters[static_cast<unsigned char>(c)]) continue;
    if (!is_digit(c)) return false;
    const bool begins_word = text[i - 1] == ' ' || text[i - 1] == '=';
    for (; i < text.size() && is_digit(text[i]); ++i) bytes[i] = begins_word ? '0' : text[i];
    if (i < text.size() && text[i] == ':') return false;
    any = any || begins_word;
    --i;
  }
  return any && (is_letter(text.front()) || text.front() == '/');
}

// Returns true if all of the column's values are masked when they appear in plain text.
result<bool> is_masked_column(columns::reader& block, std::uint32_t column) {
  const columns::column_type type = block.columns()[column].type;
  if (has_integers(type)) {
    const columns::integer_form& form = block.form(column);
    return form.is_time || is_masked_word(std::string(form.prefix).append("0").append(form.suffix));
  }
  if (has_dictionary(type)) {
    TRY_LET(const auto entries, block.dictionary(column));
    return std::ranges::all_of(entries, is_masked_word, &columns::dictionary_entry::text);
  }
  TRY_LET(const auto texts, block.texts(column));
  return std::ranges::all_of(texts, is_masked_word);
}

class pattern_grouper {
 public:
  // Returns false if the block has too many forms.
  result<bool> read(columns::reader& block);
  // Groups are numbered from 0. REQUIRES: `line` increases with each call.
  std::uint32_t group_of(std::uint32_t line);
  std::uint32_t groups() const { return groups_.size(); }

 private:
  struct known_part {
    std::uint32_t number = 0;
    bool masks_digits = false;  // The pattern contains no digits.
  };
  struct known_parts {
    value_dictionary written;
    std::vector<known_part> all;
  };

  std::uint32_t effect_of(const shaping_value& value, std::string_view text);
  std::uint32_t number_of(std::optional<shaped_part> part, std::string_view value);
  known_part look_up(shaped_part part, std::string_view value);

  std::span<const columns::column_info> columns_;
  integer_cache entries_;  // Maps the address of a dictionary's text to its number.
  columns::line_forms forms_;
  std::vector<pattern_plan>
      plans_;  // One per form, without the columns that never affect a pattern.
  std::vector<line_level> levels_;
  std::vector<const std::string_view*> next_;  // The next value of each column in plans_.
  std::vector<std::string_view> objects_;      // The names of the container columns.
  std::uint32_t next_line_ = 0;
  std::array<known_parts, 3> parts_;
  value_dictionary texts_;  // This numbers both values and the patterns of parts.
  value_dictionary groups_;
  std::vector<std::uint32_t> key_;
  integer_cache short_keys_;  // Maps keys of at most three numbers to their groups.
  bool may_blank_ = true;     // No object has a digit in its name.
  std::string blanked_;
};

result<bool> pattern_grouper::read(columns::reader& block) {
  TRY_LET(const bool few, block.forms(shaped_forms_max, forms_));
  if (!few) return false;
  TRY(read_levels(block, levels_));
  columns_ = block.columns();
  next_.resize(columns_.size());
  std::vector<std::optional<bool>> masked(columns_.size());
  for (const std::vector<columns::form_fragment>& form : forms_.all) {
    for (shaping_value& value : plans_.emplace_back(plan_shapes(form, block.columns())).values) {
      if (value.in_prose) {
        if (!masked[value.column]) {
          TRY_LET(masked[value.column], is_masked_column(block, value.column));
        }
        value.decides = !*masked[value.column];
      }
      if (!value.decides) continue;
      TRY_LET(const auto texts, block.texts(value.column));
      next_[value.column] = texts.data();
    }
  }
  for (pattern_plan& plan : plans_) {
    std::erase_if(plan.values, [&](const shaping_value& v) { return next_[v.column] == nullptr; });
  }
  for (const columns::column_info& column : block.columns()) {
    if (column.kind == columns::value_kind::container) objects_.push_back(column.name);
  }
  for (const std::string_view name : objects_)
    may_blank_ = may_blank_ && std::ranges::none_of(name, is_digit);
  short_keys_.reserve(remembered_groups);
  entries_.reserve(remembered_groups);
  return true;
}

std::uint32_t pattern_grouper::group_of(std::uint32_t line) {
  for (; next_line_ < line; ++next_line_) {
    for (const shaping_value& value : plans_[forms_.of_line[next_line_]].values)
      ++next_[value.column];
  }
  ++next_line_;
  const std::uint32_t form = forms_.of_line[line];
  bool alone = plans_[form].needs_text;
  static_assert(line_levels <= 8);
  key_.clear();
  key_.push_back(form << 3 | static_cast<std::uint32_t>(levels_[line]));
  for (const shaping_value& value : plans_[form].values) {
    const std::string_view text = *next_[value.column]++;
    if (!value.decides) continue;
    alone = alone || !value.allows(text);
    if (!alone) key_.push_back(effect_of(value, text));
  }
  if (alone) return groups_.append({});
  const auto add = [this] {
    return groups_.add({reinterpret_cast<const char*>(key_.data()), std::span(key_).size_bytes()});
  };
  if (key_.size() > 3) return add();
  // The cache's slot depends on the low bits, so both numbers must affect those.
  const std::uint64_t upper = key_.size() == 3 ? key_[1] : 0;
  const std::uint64_t both = upper << 32 | (key_.back() + 31 * static_cast<std::uint32_t>(upper));
  return short_keys_.get(key_.front(), static_cast<std::int64_t>(both), add);
}

std::uint32_t pattern_grouper::effect_of(const shaping_value& value, std::string_view text) {
  constexpr std::uint32_t masked = ~0U;
  if (value.in_prose && is_masked_word(text)) return masked;
  const auto find = [&] { return number_of(value.part, text); };
  if (!has_dictionary(columns_[value.column].type)) return find();
  const std::uint32_t part = value.part ? 1 + static_cast<std::uint32_t>(*value.part) : 0;
  return entries_.get(part, reinterpret_cast<std::intptr_t>(text.data()), find);
}

// Values get the same number if they have the same effect on the pattern.
std::uint32_t pattern_grouper::number_of(std::optional<shaped_part> part, std::string_view value) {
  if (!part) return 2 * texts_.add(value);
  const known_parts& known = parts_[static_cast<std::size_t>(*part)];
  if (const auto index = known.written.find(value)) return known.all[*index].number;
  if (may_blank_ && blank_numbers(value, blanked_)) {
    const known_part like = look_up(*part, blanked_);
    if (like.masks_digits) return like.number;
  }
  return look_up(*part, value).number;
}

pattern_grouper::known_part pattern_grouper::look_up(shaped_part part, std::string_view value) {
  known_parts& known = parts_[static_cast<std::size_t>(part)];
  const std::uint32_t index = known.written.add(value);
  if (index < known.all.size()) return known.all[index];
  // A message can be the name of an object that contains the real message.
  const auto is_named = [&](std::string_view object) { return object.ends_with(value); };
  const auto shape =
      std::ranges::any_of(objects_, is_named) ? std::nullopt : shape_of_part(part, value);
  known.all.push_back({shape ? 2 * texts_.add(*shape) + 1 : 2 * texts_.add(value),
                       shape && std::ranges::none_of(*shape, is_digit)});
  return known.all.back();
}

}  // namespace

result<std::optional<std::string>> encode_column_shapes(columns::reader& block,
                                                        std::span<const std::uint32_t> lines) {
  if (block.rules() == columns::template_rules) return encode_template_shapes(block, lines);
  pattern_grouper grouper;
  TRY_LET(const bool few_forms, grouper.read(block));
  if (!few_forms) return std::optional<std::string>();
  std::vector<std::uint32_t> of_line(block.lines());  // Each line's group, and later its kind.
  for (const std::uint32_t line : lines) of_line[line] = grouper.group_of(line);
  std::vector<std::uint32_t> last_lines(grouper.groups());
  for (const std::uint32_t line : lines) last_lines[of_line[line]] = line;
  std::ranges::sort(last_lines);
  std::string text;
  TRY(block.some_lines(last_lines, text));
  block_pattern_counts::encoder encoder;
  std::vector<std::uint32_t> kinds(last_lines.size());
  std::string_view rest = text;
  for (const std::uint32_t line : last_lines)
    kinds[of_line[line]] = encoder.kind_of(take_until(rest, '\n'), true);
  for (const std::uint32_t line : lines) of_line[line] = kinds[of_line[line]];
  return std::optional(encoder.finish(of_line));
}

result<std::optional<std::string>> shapes_of_selected(const block_ref& ref, columns::reader& block,
                                                      std::span<const std::uint32_t> lines) {
  file_texts* const cache = ref.file->texts.get();
  if (const auto cached = cache != nullptr ? cache->find_shapes(ref.offset) : nullptr) {
    return std::optional(cached->text);
  }
  std::vector<std::uint32_t> all;
  if (cache != nullptr && lines.size() > ref.records / 2) {  // Do all lines, so they can be cached.
    all.resize(ref.records);
    std::iota(all.begin(), all.end(), 0U);
    lines = all;
  }
  TRY_LET(auto shapes, encode_column_shapes(block, lines));
  if (shapes && cache != nullptr && lines.size() == ref.records) {
    cache->keep_shapes(ref.offset, *shapes);
  }
  return shapes;
}

}  // namespace oklog
