#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#if defined(__SSE2__)
#include <emmintrin.h>
#endif

#include "oklog/base/ascii.h"
#include "segment/filter_ids.h"
#include "segment/gram_hash.h"

namespace oklog {
namespace {

// A filter is folded while no more than this share of its bits would be set then.
constexpr std::size_t fill_percent_max = 55;

constexpr std::size_t word_bytes = sizeof(std::uint64_t);
constexpr std::uint64_t each_byte = 0x0101010101010101ULL;

std::uint64_t word_at(const char* at) {
  std::uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  if constexpr (std::endian::native == std::endian::big) word = __builtin_bswap64(word);
  return word;
}

// Converts the letters A to Z in all eight bytes to lower case.
std::uint64_t lower_case_word(std::uint64_t word) {
  const std::uint64_t low = word & each_byte * 0x7f;
  const std::uint64_t letters =
      (low + each_byte * (0x80 - 'A')) & ~(low + each_byte * (0x7f - 'Z'));
  return word | (letters & ~word & each_byte * 0x80) >> 2;
}

bool has_line_feed_byte(std::uint64_t word) {
  const std::uint64_t differences = word ^ each_byte * '\n';
  return ((differences - each_byte) & ~differences & each_byte * 0x80) != 0;
}

// Returns the number of equal bytes at `earlier` and `at`, or less if they reach close to `end`.
std::size_t repeated_bytes(const char* earlier, const char* at, const char* end) {
  std::size_t size = 0;
#if defined(__SSE2__)
  for (; size + sizeof(__m128i) <= static_cast<std::size_t>(end - at); size += sizeof(__m128i)) {
    const __m128i first = _mm_loadu_si128(reinterpret_cast<const __m128i*>(earlier + size));
    const __m128i second = _mm_loadu_si128(reinterpret_cast<const __m128i*>(at + size));
    const auto equal = static_cast<unsigned>(_mm_movemask_epi8(_mm_cmpeq_epi8(first, second)));
    if (equal != 0xffff) return size + static_cast<std::size_t>(std::countr_one(equal));
  }
#endif
  for (; size + word_bytes <= static_cast<std::size_t>(end - at); size += word_bytes) {
    const std::uint64_t difference = word_at(earlier + size) ^ word_at(at + size);
    if (difference != 0) return size + static_cast<std::size_t>(std::countr_zero(difference)) / 8;
  }
  return size;
}

// Sets the bit of each gram. Most of a log repeats earlier lines, whose grams are already set, so
// repeated text is found with a small hash table and skipped.
void add_text(std::string_view text, std::uint64_t mask, std::uint64_t* words) {
  constexpr std::size_t grams_per_word = word_bytes - gram_bytes + 1;
  constexpr int table_log2_max = 13;
  const auto add_gram = [mask, words](std::uint64_t gram) {
    const std::uint64_t bit = gram_hash(gram) & mask;
    words[bit / 64] |= std::uint64_t{1} << (bit % 64);
  };
  const auto add_within_line = [&add_gram](std::uint64_t gram) {
    if (!has_line_feed_byte(gram & gram_mask)) add_gram(gram);
  };
  const auto add_word = [&](std::uint64_t word) {
    const std::uint64_t lower = lower_case_word(word);
    if (has_line_feed_byte(word)) {
      for (std::size_t i = 0; i < grams_per_word; ++i) add_within_line(lower >> 8 * i);
      return;
    }
#pragma GCC unroll 4
    for (std::size_t i = 0; i < grams_per_word; ++i) add_gram(lower >> 8 * i);
  };
  const int table_log2 =
      std::clamp(static_cast<int>(std::bit_width(text.size())) - 3, 1, table_log2_max);
  std::vector<std::uint32_t> positions(std::size_t{1} << table_log2);
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  const char* at = begin;
  // The longer the text has not repeated, the more words are added before the next look-up.
  std::size_t misses = 0;
  while (static_cast<std::size_t>(end - at) >= word_bytes) {
    const std::uint64_t word = word_at(at);
    std::uint32_t& position = positions[word * 0x9e3779b97f4a7c15ULL >> (64 - table_log2)];
    const char* const earlier =
        begin + std::exchange(position, static_cast<std::uint32_t>(at - begin));
    if (word_at(earlier) == word && earlier != at) {
      at += grams_per_word + repeated_bytes(earlier + word_bytes, at + word_bytes, end);
      misses = 0;
      continue;
    }
    const auto spare = static_cast<std::size_t>(end - at) - word_bytes;
    const char* const last = at + std::min(misses++ / 16 * grams_per_word, spare);
    for (; at <= last; at += grams_per_word) add_word(word_at(at));
  }
  for (; static_cast<std::size_t>(end - at) >= gram_bytes; ++at) {
    char gram[word_bytes] = {};
    std::memcpy(gram, at, gram_bytes);
    add_within_line(lower_case_word(word_at(gram)));
  }
}

std::size_t bits_set_when_folded(const std::vector<std::uint64_t>& words) {
  const std::size_t half = words.size() / 2;
  std::size_t set = 0;
  for (std::size_t i = 0; i < half; ++i) {
    set += static_cast<std::size_t>(std::popcount(words[i] | words[i + half]));
  }
  return set;
}

void fold(std::vector<std::uint64_t>& words) {
  const std::size_t half = words.size() / 2;
  for (std::size_t i = 0; i < half; ++i) words[i] |= words[i + half];
  words.resize(half);
}

// The text of a block as a filter sees it, in which IDs are replaced with a mark.
class filtered_text {
 public:
  filtered_text(std::string_view text, std::span<const columns::text_span> ids) : text_(text) {
    if (ids.empty()) return;
    mark_ids(text, ids, marked_);
    text_ = marked_.text;
  }

  block_filter filter(unsigned log2_bits) const {
    const std::uint64_t mask = (std::uint64_t{1} << log2_bits) - 1;
    block_filter made;
    made.words.resize((mask + 1) / 64);
    add_text(text_, mask, made.words.data());
    for (const std::string_view id : marked_.ids) {
      for (const std::uint64_t hash : id_hashes(id)) {
        made.words[(hash & mask) / 64] |= std::uint64_t{1} << (hash % 64);
      }
    }
    made.ids = marked_.shapes;
    return made;
  }

 private:
  std::string_view text_;
  marked_text marked_;
};

// One bit for each gram.
unsigned ample_log2(std::string_view text) {
  const auto enough = static_cast<unsigned>(std::bit_width(text.size()));
  return std::clamp(enough, filter_log2_min, filter_log2_max);
}

bool is_sparse(const std::vector<std::uint64_t>& words) {
  std::size_t set = 0;
  for (const std::uint64_t word : words) set += static_cast<std::size_t>(std::popcount(word));
  return set * 100 <= words.size() * 64 * fill_percent_max;
}

// A filter that is large enough to be folded. The long texts of columnar blocks have few different
// grams, so a bitmap that stays in the first-level cache is tried first.
block_filter unfolded_filter(std::string_view text, std::span<const columns::text_span> ids) {
  constexpr unsigned cached_log2 = 18;
  const unsigned ample = ample_log2(text);
  const filtered_text filtered(text, ids);
  if (ample > cached_log2 + 1) {
    block_filter small = filtered.filter(cached_log2);
    if (is_sparse(small.words)) return small;
  }
  return filtered.filter(ample);
}

}  // namespace

block_filter filter_of_size(std::string_view text, unsigned log2_bits,
                            std::span<const columns::text_span> ids) {
  return filtered_text(text, ids).filter(log2_bits);
}

unsigned block_filter::log2_bits() const {
  if (words.empty()) return 0;
  return static_cast<unsigned>(std::countr_zero(words.size())) + filter_log2_min;
}

block_filter filter_for_now(std::string_view text) {
  return filter_of_size(text, ample_log2(text));
}

bool may_hold(const block_filter& filter, std::string_view piece) {
  if (piece.size() < gram_bytes || piece.find('\n') != std::string_view::npos) return true;
  const std::uint64_t mask = filter.words.size() * 64 - 1;
  char padded[sizeof(std::uint64_t)] = {};
  for (std::size_t i = 0; i + gram_bytes <= piece.size(); ++i) {
    std::memcpy(padded, piece.data() + i, gram_bytes);
    const std::uint64_t bit = gram_hash(padded) & mask;
    if ((filter.words[bit / 64] >> (bit % 64) & 1) == 0) return false;
  }
  return true;
}

block_filter build_filter(std::string_view text, std::size_t block_bytes,
                          std::span<const columns::text_span> ids) {
  block_filter filter = unfolded_filter(text, ids);
  while (filter.words.size() > 1) {
    const bool too_large = filter.bytes() > block_bytes / 2;
    const std::size_t half_bits = filter.words.size() / 2 * 64;
    const bool sparse = bits_set_when_folded(filter.words) * 100 <= half_bits * fill_percent_max;
    if (!too_large && !sparse) break;
    fold(filter.words);
  }
  filter.words.shrink_to_fit();
  return filter;
}

}  // namespace oklog
