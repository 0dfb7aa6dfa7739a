#include "query/patterns/old_ids.h"

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/query/shape.h"
#include "query/patterns/line_masker.h"
#include "query/patterns/shape_bytes.h"

namespace oklog {
namespace {

constexpr std::size_t old_hash_digits = 16;

}  // namespace

std::string old_shape_of(std::string_view line) {
  thread_local line_masker shaper;
  return std::string(shaper.old_shape(line));
}

std::vector<std::string> ids_of_old_shape(std::string_view old_shape) {
  std::vector<std::string> ids;
  for (std::uint32_t word = 0; const auto id = old_id_at(old_shape, word); ++word) {
    ids.push_back(to_hex(hash128{id->hash, 0}).substr(0, old_hash_digits));
    if (word > 0) ids.back().append("-").append(std::to_string(word));
  }
  return ids;
}

std::optional<old_pattern_id> parse_old_pattern_id(std::string_view text) {
  const bool family = text.find('-') != text.npos;
  const std::string_view digits = take_until(text, '-');
  const auto hash = parse_number<std::uint64_t>(digits, 16);
  if (!hash || digits.size() != old_hash_digits) return std::nullopt;
  if (!family) return old_pattern_id{*hash, 0};
  const auto word = parse_number<std::uint32_t>(text);
  if (!word || *word == 0 || *word > shaped_message_bytes_max) return std::nullopt;
  return old_pattern_id{*hash, *word};
}

std::optional<old_pattern_id> old_id_at(std::string_view old_shape, std::uint32_t word) {
  if (word == 0) return old_pattern_id{xxh3_64(old_shape), 0};
  std::uint32_t words = 0;
  for (std::size_t at = 0; at < old_shape.size();) {
    const std::size_t size = shape_word_size(old_shape.substr(at));
    if (size > 0 && ++words == word) {
      std::string masked(old_shape.substr(0, at));
      masked.append(variable_mark).append(old_shape.substr(at + size));
      return old_pattern_id{xxh3_64(masked), word};
    }
    at += size > 0 ? size : separator_size(old_shape.substr(at));
  }
  return std::nullopt;
}

}  // namespace oklog
