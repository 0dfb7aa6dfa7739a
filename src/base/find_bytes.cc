#include "oklog/base/find_bytes.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <numeric>
#include <string_view>

#include "base/vector_kernels.h"

namespace oklog {

// Where in a text two bytes stand at a given distance: the vector part of byte_finder.
struct rare_pair {
  std::size_t place[2];  // in the needle, ascending
  char byte[2];          // with the bits of its mask
  char mask[2];          // the bits that do not count
};

class pair_search {
 public:
  // Candidates are places where a needle of that size may begin, from `from` on.
  // REQUIRES: from <= text's size; both places lie inside the needle.
  pair_search(std::string_view text, std::size_t from, std::size_t needle_size,
              const rare_pair& pair);

  // The next candidate, ascending; npos behind the last.
  std::size_t next() {
    while (bits_ == 0) {
      if (!refill()) return std::string_view::npos;
    }
    const auto bit = static_cast<std::size_t>(__builtin_ctzll(bits_));
    bits_ &= bits_ - 1;
    return base_ + bit;
  }

 private:
  bool refill();
  std::uint64_t compare_tail();

  const char* text_;
  std::size_t at_;          // candidates below are given
  std::size_t end_;         // no candidate from here on
  std::size_t base_ = 0;    // of bits_
  std::uint64_t bits_ = 0;  // candidates not given yet
  rare_pair pair_;
};

// How common each byte is in log text: 0 for one that does not occur, 12 more for each doubling.
// Counted over logs of twelve systems, ASCII nearly all; bytes of UTF-8 are set by hand, so that
// among them the second and third are preferred to the first, which all letters of a script share.
// clang-format off
inline constexpr std::array<std::uint8_t, 128> ascii_ranks = {
    0, 0, 0, 0, 0, 0, 0, 0, 0, 100, 172, 0, 0, 171, 0, 0,
    0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 30, 0, 0, 0, 0,
    216, 79, 130, 148, 130, 40, 60, 83, 152, 152, 129, 69, 159, 182, 189, 162,
    204, 202, 197, 188, 187, 188, 183, 183, 183, 181, 192, 124, 98, 161, 83, 60,
    130, 156, 151, 163, 159, 159, 161, 120, 131, 163, 148, 141, 154, 157, 168, 156,
    146, 124, 166, 172, 154, 146, 118, 147, 101, 80, 131, 165, 83, 165, 20, 166,
    20, 192, 167, 189, 187, 204, 168, 170, 177, 191, 130, 172, 181, 177, 194, 197,
    178, 118, 196, 190, 197, 182, 159, 155, 164, 164, 125, 90, 152, 90, 127, 0};
// clang-format on

constexpr unsigned byte_rank(char c) {
  const auto b = static_cast<unsigned char>(c);
  if (b < 0x80) return ascii_ranks[b];
  return b < 0xc0 ? 120 : 140;
}

namespace {

constexpr std::size_t npos = std::string_view::npos;

bool is_folded_letter(char folded) {
  return folded >= 'a' && folded <= 'z';
}

char case_bit(char folded, bool fold) {
  return fold && is_folded_letter(folded) ? 0x20 : 0;
}

// Of a byte that is searched for in both cases.
unsigned rank(char c, bool fold) {
  if (!fold || !is_folded_letter(c)) return byte_rank(c);
  return std::max(byte_rank(c), byte_rank(static_cast<char>(c - 'a' + 'A')));
}

}  // namespace

bool all_ascii(std::string_view text) {
  constexpr std::uint64_t high_bits = 0x8080808080808080;
  const char* at = text.data();
  std::size_t left = text.size();
  const auto word_at = [&at](std::size_t offset) {
    std::uint64_t word = 0;
    std::memcpy(&word, at + offset, sizeof word);
    return word;
  };
  for (; left >= 32; at += 32, left -= 32) {
    if (((word_at(0) | word_at(8) | word_at(16) | word_at(24)) & high_bits) != 0) return false;
  }
  unsigned seen = 0;
  for (; left > 0; ++at, --left) seen |= static_cast<unsigned char>(*at);
  return seen < 0x80;
}

std::uint32_t count_line_feeds(std::string_view text) {
  const std::size_t chunks = text.size() / 64;
  std::size_t total = kernels().count_line_feeds(text.data(), chunks);
  for (const char c : text.substr(chunks * 64)) total += c == '\n' ? 1 : 0;
  return static_cast<std::uint32_t>(total);
}

byte_finder::byte_finder(std::string needle, bool fold)
    : needle_(fold ? fold_ascii(std::string_view(needle)) : std::move(needle)), fold_(fold) {
  if (needle_.empty()) return;
  std::size_t first = 0;
  for (std::size_t i = 1; i < needle_.size(); ++i) {
    if (rank(needle_[i], fold) < rank(needle_[first], fold)) first = i;
  }
  // Another byte than the first, where there is one: equal bytes come in runs.
  std::size_t second = first;
  for (std::size_t i = 0; i < needle_.size(); ++i) {
    if (i == first) continue;
    const bool better = second == first || rank(needle_[i], fold) < rank(needle_[second], fold);
    const bool same = needle_[i] == needle_[first];
    const bool had_other = second != first && needle_[second] != needle_[first];
    if (same ? second == first : better || !had_other) second = i;
  }
  rare_ = {std::min(first, second), std::max(first, second)};
  commonness_ = rank(needle_[first], fold) + rank(needle_[second], fold);
}

bool byte_finder::stands_at(const char* at) const {
  if (!fold_) return std::memcmp(at, needle_.data(), needle_.size()) == 0;
  for (std::size_t i = 0; i < needle_.size(); ++i) {
    if (fold_ascii(at[i]) != needle_[i]) return false;
  }
  return true;
}

std::size_t byte_finder::find(std::string_view text, std::size_t from) const {
  if (needle_.empty()) return from;
  if (text.size() - from < needle_.size()) return npos;
  if (needle_.size() == 1 && !(fold_ && is_folded_letter(needle_[0]))) {
    const void* at = std::memchr(text.data() + from, needle_[0], text.size() - from);
    return at == nullptr ? npos
                         : static_cast<std::size_t>(static_cast<const char*>(at) - text.data());
  }
  const rare_pair pair{{rare_[0], rare_[1]},
                       {needle_[rare_[0]], needle_[rare_[1]]},
                       {case_bit(needle_[rare_[0]], fold_), case_bit(needle_[rare_[1]], fold_)}};
  pair_search search(text, from, needle_.size(), pair);
  // What false candidates may cost: about as much as the search itself.
  std::size_t spent = 0;
  while (true) {
    const std::size_t at = search.next();
    if (at == npos) return npos;
    if (stands_at(text.data() + at)) return at;
    spent += 16 + needle_.size() / 4;
    if (spent > 1024 + (at - from)) return find_plainly(text, at + 1);
  }
}

std::size_t byte_finder::find_plainly(std::string_view text, std::size_t from) const {
  if (fold_) return find_folded_plainly(text, from);
  const void* at = memmem(text.data() + from, text.size() - from, needle_.data(), needle_.size());
  return at == nullptr ? npos
                       : static_cast<std::size_t>(static_cast<const char*>(at) - text.data());
}

// Folds piece by piece and searches there: pieces grow, so that a near hit costs little.
std::size_t byte_finder::find_folded_plainly(std::string_view text, std::size_t from) const {
  std::string folded;
  std::size_t size = needle_.size() + 512;
  while (text.size() - from >= needle_.size()) {
    folded = fold_ascii(text.substr(from, size));
    const void* at = memmem(folded.data(), folded.size(), needle_.data(), needle_.size());
    if (at != nullptr) {
      return from + static_cast<std::size_t>(static_cast<const char*>(at) - folded.data());
    }
    if (text.size() - from <= size) break;
    from += size - needle_.size() + 1;
    size *= 2;
  }
  return npos;
}

word_finder::word_finder(std::vector<std::string> spellings, bool fold)
    : spellings_(std::move(spellings)), first_(spellings_.front(), fold) {
  for (std::string& one : spellings_) {
    if (fold) one = fold_ascii(std::string_view(one));
  }
  if (spellings_.size() == 1) return;
  const std::string& word = spellings_.front();
  for (std::size_t i = 0; i < word.size(); ++i) {
    char bits = case_bit(word[i], fold);
    for (const std::string& other : spellings_)
      bits = static_cast<char>(bits | (word[i] ^ other[i]));
    varying_ += bits;
  }
  std::vector<std::size_t> places(word.size());
  std::iota(places.begin(), places.end(), 0);
  std::ranges::stable_sort(places, {}, [&](std::size_t i) {
    const auto bits = static_cast<unsigned>(std::popcount(static_cast<unsigned char>(varying_[i])));
    return rank(word[i], fold) + 3 * bits;
  });
  // Neighbours often come together, so the third best place is preferred to the second.
  const std::size_t other =
      places[word.size() >= 6 ? 2 : std::min<std::size_t>(1, word.size() - 1)];
  rare_ = {std::min(places[0], other), std::max(places[0], other)};
}

std::size_t word_finder::find_spelled(std::string_view text, std::size_t from) const {
  const auto byte = [&](std::size_t i) {
    return static_cast<char>(spellings_[0][i] | varying_[i]);
  };
  const rare_pair pair{{rare_[0], rare_[1]},
                       {byte(rare_[0]), byte(rare_[1])},
                       {varying_[rare_[0]], varying_[rare_[1]]}};
  pair_search search(text, from, size(), pair);
  std::size_t at = search.next();
  while (at != npos && !stands_at(text.data() + at)) at = search.next();
  return at;
}

bool word_finder::stands_at(const char* at) const {
  const std::string& word = spellings_.front();
  for (std::size_t i = 0; i < word.size(); ++i) {
    if (((at[i] ^ word[i]) & ~varying_[i]) != 0) return false;
  }
  for (std::size_t i = 0; i < word.size(); ++i) {
    const auto bytes =
        static_cast<std::size_t>(std::countl_one(static_cast<unsigned char>(word[i])));
    const auto has_it = [&](const std::string& one) {
      return std::memcmp(at + i, &one[i], bytes) == 0;
    };
    if (bytes > 1 && std::ranges::none_of(spellings_, has_it)) return false;
  }
  return true;
}

pair_search::pair_search(std::string_view text, std::size_t from, std::size_t needle_size,
                         const rare_pair& pair)
    : text_(text.data()),
      at_(from),
      end_(text.size() < needle_size ? 0 : text.size() - needle_size + 1),
      pair_(pair) {}

// False at the end. REQUIRES: bits_ is 0.
bool pair_search::refill() {
  if (at_ >= end_) return false;
  const pair_bytes bytes{text_ + pair_.place[0], text_ + pair_.place[1], pair_.byte[0],
                         pair_.byte[1],          pair_.mask[0],          pair_.mask[1]};
  // A chunk of candidates reads no byte behind the last one's needle.
  if (end_ - at_ >= chunk_bytes) {
    const std::size_t chunks = (end_ - at_) / chunk_bytes;
    const std::size_t done = kernels().skip_chunks(bytes, at_, chunks, bits_);
    base_ = at_ + done * chunk_bytes;
    at_ = base_ + (done < chunks ? chunk_bytes : 0);
    return true;
  }
  base_ = at_;
  bits_ = compare_tail();
  at_ = end_;
  return true;
}

std::uint64_t pair_search::compare_tail() {
  std::uint64_t bits = 0;
  for (std::size_t i = 0; at_ + i < end_; ++i) {
    const char* const at = text_ + at_ + i;
    if (static_cast<char>(at[pair_.place[0]] | pair_.mask[0]) == pair_.byte[0] &&
        static_cast<char>(at[pair_.place[1]] | pair_.mask[1]) == pair_.byte[1]) {
      bits |= std::uint64_t{1} << i;
    }
  }
  return bits;
}

}  // namespace oklog
