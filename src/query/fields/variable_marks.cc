#include "query/fields/variable_marks.h"

#include <bit>
#include <cstring>

#ifdef __SSE2__
#include <emmintrin.h>
#endif
#include "oklog/base/text.h"

namespace oklog {
namespace {

constexpr std::size_t marked_chunk_bytes = 16;
constexpr std::size_t hex_window_bits = 56;
constexpr std::size_t marked_id_bytes_min = 8;
constexpr std::size_t marked_uuid_bytes = 36;

// Copies a chunk with its digits marked, and returns one bit for each of its hex digits.
inline std::uint16_t mark_chunk(const char* from, char* to) {
#ifdef __SSE2__
  const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(from));
  const auto between = [bytes](char first, char last) {
    return _mm_and_si128(_mm_cmpgt_epi8(bytes, _mm_set1_epi8(static_cast<char>(first - 1))),
                         _mm_cmplt_epi8(bytes, _mm_set1_epi8(static_cast<char>(last + 1))));
  };
  const __m128i digits = between('0', '9');
  static_assert(('9' & ~15) == digit_mark);
  _mm_storeu_si128(reinterpret_cast<__m128i*>(to),
                   _mm_andnot_si128(_mm_and_si128(digits, _mm_set1_epi8(15)), bytes));
  return static_cast<std::uint16_t>(_mm_movemask_epi8(_mm_or_si128(digits, between('a', 'f'))));
#else
  unsigned bits = 0;
  for (std::size_t i = 0; i < marked_chunk_bytes; ++i) {
    to[i] = is_digit(from[i]) ? digit_mark : from[i];
    if (is_digit(from[i]) || (from[i] >= 'a' && from[i] <= 'f')) bits |= 1U << i;
  }
  return static_cast<std::uint16_t>(bits);
#endif
}

// Tests eight bytes at a time. Among the bytes of an ID, only letters have bit 6 and only digits
// have bit 4. The low bits of `e` are 5.
bool has_digit_and_letter(std::string_view id) {
  constexpr std::uint64_t ones = 0x0101'0101'0101'0101;
  std::uint64_t digits = 0;
  std::uint64_t letters = 0;
  for (std::size_t at = 0; at < id.size(); at += sizeof(ones)) {
    std::uint64_t word = 0;
    std::memcpy(&word, id.data() + std::min(at, id.size() - sizeof(ones)), sizeof(ones));
    digits |= word >> 4;
    letters |= word >> 6 & (((word & 7 * ones) ^ 5 * ones) + 7 * ones) >> 3;
  }
  return (digits & ones) != 0 && (letters & ones) != 0;
}

bool is_whole_id(std::string_view text, std::size_t begin, std::size_t end) {
  if (end < text.size() && is_alphanumeric(text[end])) return false;
  std::string_view before(text.data(), begin);
  if (before.ends_with("0x")) before.remove_suffix(2);
  return (before.empty() || !is_alphanumeric(before.back())) &&
         has_digit_and_letter(text.substr(begin, end - begin));
}

}  // namespace

std::string_view variable_marker::mark(std::string_view text) {
  const std::size_t chunks = text.size() / marked_chunk_bytes;
  if (marked_.size() < text.size() + marked_chunk_bytes) {
    marked_ = std::string(text.size() + text.size() / 8 + marked_chunk_bytes, '\0');
  }
  hex_.assign(chunks + 2 + sizeof(std::uint64_t), 0);
  char* const out = marked_.data();
  std::uint16_t* const hex = hex_.data();
  for (std::size_t i = 0; i < chunks; ++i) {
    hex[i] = mark_chunk(text.data() + i * marked_chunk_bytes, out + i * marked_chunk_bytes);
  }
  char rest[marked_chunk_bytes] = {};
  text.copy(rest, marked_chunk_bytes, chunks * marked_chunk_bytes);
  hex[chunks] = mark_chunk(rest, out + chunks * marked_chunk_bytes);
  mark_ids(text);
  return {out, text.size()};
}

// Returns the bits of the `hex_window_bits` bytes that begin at `offset`.
std::uint64_t variable_marker::hex_window(std::size_t offset) const {
  static_assert(std::endian::native == std::endian::little);
  std::uint64_t word = 0;
  std::memcpy(&word, reinterpret_cast<const char*>(hex_.data()) + offset / 8, sizeof(word));
  return word >> offset % 8 & ((std::uint64_t{1} << hex_window_bits) - 1);
}

bool variable_marker::is_uuid_at(std::string_view text, std::size_t begin) const {
  constexpr std::uint64_t uuid_digits = 0b111111111111'0'1111'0'1111'0'1111'0'11111111;
  if ((hex_window(begin) & ((std::uint64_t{1} << marked_uuid_bytes) - 1)) != uuid_digits) {
    return false;
  }
  const char* const id = text.data() + begin;
  return id[8] == '-' && id[13] == '-' && id[18] == '-' && id[23] == '-';
}

void variable_marker::mark_ids(std::string_view text) {
  static_assert(marked_id_bytes_min == 8);
  for (std::size_t at = 0; at < text.size();) {
    std::uint64_t runs = hex_window(at);
    runs &= runs >> 1;
    runs &= runs >> 2;
    runs &= runs >> 4;
    if (runs == 0) {
      at += hex_window_bits - marked_id_bytes_min;
      continue;
    }
    at += static_cast<std::size_t>(std::countr_zero(runs));
    const std::size_t begin = at;
    const bool is_uuid = is_uuid_at(text, begin);
    if (is_uuid) at += marked_uuid_bytes;
    for (std::size_t size = hex_window_bits; !is_uuid && size == hex_window_bits; at += size) {
      size = static_cast<std::size_t>(std::countr_one(hex_window(at)));
    }
    if (is_whole_id(text, begin, at)) {
      std::memset(marked_.data() + begin, is_uuid ? uuid_mark : hex_id_mark, at - begin);
    }
  }
}

}  // namespace oklog
