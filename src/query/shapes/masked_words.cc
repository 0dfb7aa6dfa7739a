#include "query/shapes/masked_words.h"

#include <algorithm>
#include <bit>
#include <cstring>

#ifdef __SSE2__
#include <emmintrin.h>
#endif
#include "oklog/base/find_bytes.h"
#include "oklog/base/text.h"

namespace oklog {
namespace {

constexpr std::size_t masked_bytes_max = 640;  // This is usually enough to fill a pattern.
constexpr std::size_t mask_step = 64;

// Each mask has one bit for each of `mask_step` bytes.
struct maskable_bits {
  std::uint64_t digits = 0;
  std::uint64_t letters = 0;  // Hyphens count as letters.
};

maskable_bits maskable_bits_at(const char* at) {
  maskable_bits bits;
#ifdef __SSE2__
  for (std::size_t i = 0; i < mask_step; i += 16) {
    const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(at + i));
    const auto between = [](__m128i of, char below, char above) {
      return _mm_and_si128(_mm_cmpgt_epi8(of, _mm_set1_epi8(below)),
                           _mm_cmplt_epi8(of, _mm_set1_epi8(above)));
    };
    const __m128i letters =
        _mm_or_si128(between(_mm_or_si128(bytes, _mm_set1_epi8(0x20)), 'a' - 1, 'z' + 1),
                     _mm_cmpeq_epi8(bytes, _mm_set1_epi8('-')));
    const __m128i digits = between(bytes, '0' - 1, '9' + 1);
    bits.digits |= static_cast<std::uint64_t>(_mm_movemask_epi8(digits)) << i;
    bits.letters |= static_cast<std::uint64_t>(_mm_movemask_epi8(letters)) << i;
  }
#else
  for (std::size_t i = 0; i < mask_step; ++i) {
    bits.digits |= std::uint64_t{is_digit(at[i])} << i;
    bits.letters |= std::uint64_t{is_letter(at[i]) || at[i] == '-'} << i;
  }
#endif
  return bits;
}

}  // namespace

// A word with a digit is a variable, unless it names an exception (see is_exception_name()) or the
// digit belongs to a colour sequence.
std::size_t maskable_size(std::string_view text) {
  static const byte_finder error_name("rror");
  static const byte_finder exception_name("xception");
  const std::string_view head = text.substr(0, masked_bytes_max);
  const std::size_t end = std::min({head.size(), head.find('\n'), head.find('\x1b'),
                                    error_name.find(head), exception_name.find(head)});
  if (end == text.size() || text[end] == '\n') return end;
  const std::size_t space = text.rfind(' ', end);
  return space == text.npos ? 0 : space;
}

std::string_view mask_words(std::string_view text, std::string& buffer) {
  constexpr std::size_t half = masked_bytes_max + 2 * mask_step;
  buffer.resize(2 * half);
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
