#include "oklog/query/shape.h"

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/query/fields.h"
#include "query/patterns/pattern_tokens.h"
#include "query/patterns/shape_bytes.h"

namespace oklog {
namespace {

constexpr std::size_t pattern_hash_digits = 16;
constexpr char shape_rules_digit = '0' + shape_rules;

line_level level_of_shape(std::string_view shape) {
  const std::size_t last = shape.empty() ? 0 : static_cast<unsigned char>(shape.back());
  return last < line_levels ? static_cast<line_level>(last) : line_level::none;
}

}  // namespace

std::string shape_of(std::string_view line) {
  thread_local field_reader reader;
  return std::string(reader.shape(line).text);
}

std::string shown_shape(std::string_view shape, std::string_view between) {
  if (level_of_shape(shape) != line_level::none) shape.remove_suffix(1);
  std::string shown(take_until(shape, failure_mark));
  while (!shape.empty()) shown.append(between).append(take_until(shape, failure_mark));
  return shown;
}

std::string shown_shape_with_level(std::string_view shape) {
  const line_level level = level_of_shape(shape);
  const pattern_tokens words(shape);
  bool needed = level >= line_level::warn;
  for (std::size_t i = 0; i < words.size() && needed; ++i)
    needed = level_of_word(words[i]) != level;
  return (needed ? "[" + std::string(name(level)) + "] " : "") + shown_shape(shape);
}

pattern_id id_of_shape(std::string_view shape) {
  return {xxh3_64(shape), 0};
}

std::string format(const pattern_id& id) {
  std::string text(1, shape_rules_digit);
  text.append(to_hex(hash128{id.hash, 0}), 0, pattern_hash_digits);
  for_each_word(id.varying, [&](std::size_t i) { text.append("-").append(std::to_string(i + 1)); });
  return text;
}

std::optional<pattern_id> parse_pattern_id(std::string_view text) {
  if (!text.starts_with(shape_rules_digit) || text.ends_with('-')) return std::nullopt;
  const std::string_view digits = take_until(text, '-').substr(1);
  const auto hash = parse_number<std::uint64_t>(digits, 16);
  if (!hash || digits.size() != pattern_hash_digits) return std::nullopt;
  pattern_id id{*hash, 0};
  while (!text.empty()) {
    const auto word = parse_number<std::uint32_t>(take_until(text, '-'));
    if (!word || *word == 0 || *word > varying_words_max) return std::nullopt;
    id.varying |= word_bit(*word - 1);
  }
  return id;
}

}  // namespace oklog
