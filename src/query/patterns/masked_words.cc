#include "query/patterns/masked_words.h"

#include <algorithm>
#include <bit>
#include <cstring>

#ifdef __SSE2__
#include <emmintrin.h>
#endif
#include "oklog/base/text.h"

namespace oklog {
namespace {

constexpr std::size_t masked_bytes_max = 640;  // This is usually enough to fill a pattern.
constexpr std::size_t mask_step = 64;

// Each mask has one bit for each of `mask_step` bytes.
struct maskable_bits {
  std::uint64_t digits = 0;
  std::uint64_t letters = 0;
};

maskable_bits maskable_bits_at(const char* at) {
  constexpr char fold = 0x20;
  constexpr char hyphen = '-';
  maskable_bits bits;
#ifdef __SSE2__
  for (std::size_t i = 0; i < mask_step; i += 16) {
    const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(at + i));
    const auto between = [](__m128i of, char below, char above) {
      return _mm_and_si128(_mm_cmpgt_epi8(of, _mm_set1_epi8(below)),
                           _mm_cmplt_epi8(of, _mm_set1_epi8(above)));
    };
    const __m128i letters =
        _mm_or_si128(between(_mm_or_si128(bytes, _mm_set1_epi8(fold)), 'a' - 1, 'z' + 1),
                     _mm_cmpeq_epi8(bytes, _mm_set1_epi8(hyphen)));
    const __m128i digits = between(bytes, '0' - 1, '9' + 1);
    bits.digits |= static_cast<std::uint64_t>(_mm_movemask_epi8(digits)) << i;
    bits.letters |= static_cast<std::uint64_t>(_mm_movemask_epi8(letters)) << i;
  }
#else
  for (std::size_t i = 0; i < mask_step; ++i) {
    bits.digits |= std::uint64_t{is_digit(at[i])} << i;
    bits.letters |=
        std::uint64_t{((at[i] | fold) >= 'a' && (at[i] | fold) <= 'z') || at[i] == hyphen} << i;
  }
#endif
  return bits;
}

// Finds the first line feed, colour sequence, "rro" or "xce". A word with a digit is a variable
// unless it names an exception, and is_exception_name() requires one of the last two strings.
std::size_t find_unmaskable(std::string_view text) {
  std::size_t at = 0;
#ifdef __SSE2__
  const auto has = [&](std::size_t offset, char c) {
    const auto* const bytes = reinterpret_cast<const __m128i*>(text.data() + at + offset);
    return _mm_cmpeq_epi8(_mm_loadu_si128(bytes), _mm_set1_epi8(c));
  };
  for (; at + 2 + 16 <= text.size(); at += 16) {
    const __m128i found = has(0, '\n') | has(0, '\x1b') |
                          (has(0, 'r') & has(1, 'r') & has(2, 'o')) |
                          (has(0, 'x') & has(1, 'c') & has(2, 'e'));
    if (_mm_movemask_epi8(found) != 0) break;
  }
#endif
  for (; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '\n' || c == '\x1b') break;
    if ((c == 'r' || c == 'x') && text.substr(at + 1, 2) == (c == 'r' ? "ro" : "ce")) break;
  }
  return at;
}

}  // namespace

std::size_t maskable_size(std::string_view text) {
  const std::size_t end = find_unmaskable(text.substr(0, masked_bytes_max));
  if (end == text.size() || text[end] == '\n') return end;
  const std::size_t space = text.rfind(' ', end);
  return space == text.npos ? 0 : space;
}

std::string_view mask_words(std::string_view text, std::string& buffer) {
  const std::size_t half = text.size() + 2 * mask_step;
  if (buffer.size() < 2 * half) buffer.resize(2 * half);
  char* const padded = buffer.data() + half;
  std::memset(padded + text.copy(padded, text.size()), 0, mask_step);
  char* out = buffer.data();
  for (std::size_t at = 0; at < text.size();) {
    const maskable_bits bits = maskable_bits_at(padded + at);
    const std::uint64_t gaps = ~(bits.digits | bits.letters);
    // A run that crosses the end of this step is left for the next step.
    const std::size_t whole = gaps == 0 ? mask_step : std::bit_width(gaps);
    const std::size_t size = std::min(whole, text.size() - at);
    std::size_t done = 0;
    for (std::uint64_t digits = bits.digits; digits != 0;) {
      const std::uint64_t before = (digits - 1) & ~digits;
      if ((gaps & ~before) == 0) break;
      std::memcpy(out, padded + at + done, mask_step);
      out += std::bit_width(gaps & before) - done;
      *out++ = '0';
      done = static_cast<std::size_t>(std::countr_zero(gaps & ~before));
      digits &= ~std::uint64_t{0} << done;
    }
    std::memcpy(out, padded + at + done, mask_step);
    out += size - done;
    at += size;
  }
  return {buffer.data(), out};
}

}  // namespace oklog
