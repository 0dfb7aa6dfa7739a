#include "segment/filter_ids.h"

#include <algorithm>
#include <limits>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"

namespace oklog {
namespace {

constexpr std::size_t uuid_bytes = 36;
constexpr std::size_t uuid_group_bytes_max = 12;
constexpr std::size_t id_bytes_max = std::numeric_limits<std::uint8_t>::max();

bool is_word_byte(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-';
}

bool is_id_byte(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'f') || c == '-';
}

// This function and the next require that `word` has only hex digits and dashes.
bool has_uuid_shape(std::string_view word) {
  return word.size() == uuid_bytes && word[8] == '-';
}

std::size_t longest_group(std::string_view word) {
  std::size_t longest = 0;
  while (!word.empty()) longest = std::max(longest, take_until(word, '-').size());
  return longest;
}

bool stands_alone(std::string_view text, const columns::text_span& id) {
  const std::size_t end = std::size_t{id.begin} + id.size;
  return (id.begin == 0 || !is_word_byte(text[id.begin - 1])) &&
         (end == text.size() || !is_word_byte(text[end]));
}

}  // namespace

std::array<std::uint64_t, 8> id_hashes(std::string_view id) {
  const std::uint64_t hash = xxh3_64(id);
  const std::uint64_t step = hash >> 32 | 1;
  std::array<std::uint64_t, 8> all{};
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = hash + i * step;
  return all;
}

void mark_ids(std::string_view text, std::span<const columns::text_span> ids, marked_text& out) {
  out.text.clear();
  out.text.reserve(text.size());
  out.ids.clear();
  out.shapes = {};
  std::size_t copied = 0;
  for (const columns::text_span& span : ids) {
    if (span.size > id_bytes_max || !stands_alone(text, span)) continue;
    const std::string_view id = text.substr(span.begin, span.size);
    out.text.append(text.substr(copied, span.begin - copied)).append(id_mark);
    copied = std::size_t{span.begin} + span.size;
    out.ids.push_back(id);
    if (has_uuid_shape(id)) {
      out.shapes.uuids = true;
    } else {
      out.shapes.hex_bytes_max =
          std::max(out.shapes.hex_bytes_max, static_cast<std::uint8_t>(id.size()));
    }
  }
  out.text.append(text.substr(copied));
}

bool possible_id::is_whole() const {
  return has_uuid_shape(word) ||
         (word.size() >= columns::id_bytes_min && longest_group(word) == word.size());
}

bool possible_id::may_be_part_of(const id_shapes& shapes) const {
  if (!open) return false;
  const std::size_t group = longest_group(word);
  return (group == word.size() && word.size() < shapes.hex_bytes_max) ||
         (shapes.uuids && word.size() < uuid_bytes && group <= uuid_group_bytes_max);
}

std::vector<possible_id> possible_ids(std::string_view piece, bool has_whole_ids) {
  std::vector<possible_id> found;
  std::size_t rest = 0;  // The offset just past the last ID found.
  for (std::size_t begin = 0, end = 0; begin < piece.size(); begin = ++end) {
    while (end < piece.size() && is_word_byte(piece[end])) ++end;
    possible_id id;
    id.word = piece.substr(begin, end - begin);
    if (id.word.empty() || !std::all_of(id.word.begin(), id.word.end(), is_id_byte)) continue;
    id.open = !has_whole_ids && (begin == 0 || end == piece.size());
    if (!id.open && !id.is_whole()) continue;
    id.before = piece.substr(rest, begin - rest);
    id.after = piece.substr(end);
    if (!found.empty()) found.back().after = id.before;
    found.push_back(id);
    rest = end;
  }
  return found;
}

}  // namespace oklog
