#include "oklog/segment/filter_lookup.h"

#include <algorithm>

#include "segment/filter_ids.h"
#include "segment/gram_hash.h"

namespace oklog {
namespace {

// The limit per search string. More n-grams would each cost a read without excluding more blocks.
constexpr std::size_t grams_max = 128;

// Returns the n-gram hashes, least overlapping first, so that candidates are eliminated early.
std::vector<std::uint64_t> hashes_of(std::string_view piece) {
  std::vector<std::uint64_t> hashes;
  if (piece.size() < gram_bytes || piece.find('\n') != std::string_view::npos) return hashes;
  const std::size_t grams = piece.size() - gram_bytes + 1;
  const std::size_t apart = (grams + grams_max - 1) / grams_max;
  const std::size_t stride = std::max(gram_bytes, apart);
  std::string padded(piece);
  padded.append(sizeof(std::uint64_t) - gram_bytes, '\0');
  for (std::size_t first = 0; first < stride; first += apart) {
    for (std::size_t i = first; i < grams; i += stride) {
      hashes.push_back(gram_hash(padded.data() + i));
    }
  }
  return hashes;
}

}  // namespace

result<> filter_lookup::keep_blocks_that_may_hold(std::string_view piece, block_set& candidates) {
  return keep_blocks_with_piece(piece, possible_ids(piece), candidates);
}

result<> filter_lookup::keep_blocks_with_whole_ids(std::string_view piece, block_set& candidates) {
  return keep_blocks_with_piece(piece, possible_ids(piece, true), candidates);
}

result<> filter_lookup::keep_blocks_with_piece(std::string_view piece,
                                               const std::vector<possible_id>& ids,
                                               block_set& candidates) {
  if (ids.empty()) return keep_blocks_with_grams_of(piece, candidates);
  block_set as_text = candidates;
  TRY(keep_blocks_with_grams_of(piece, as_text));
  block_set by_ids = candidates;
  by_ids -= as_text;
  keep_blocks_with_ids([](const id_shapes&) { return true; }, by_ids);
  for (const possible_id& id : ids) {
    if (by_ids.empty()) break;
    TRY(keep_blocks_with(id, by_ids));
  }
  candidates = std::move(as_text);
  candidates |= by_ids;
  return {};
}

// Keeps the blocks that may contain the word and its surrounding text, whether the word is plain
// text, a whole ID or part of an ID.
result<> filter_lookup::keep_blocks_with(const possible_id& id, block_set& candidates) {
  const auto around = [&id](std::string_view middle) {
    return std::string(id.before).append(middle).append(id.after);
  };
  block_set marked = candidates;
  TRY(keep_blocks_with_grams_of(around(id_mark), marked));
  TRY(keep_blocks_with_grams_of(around(id.word), candidates));
  block_set longer = marked;
  keep_blocks_with_ids([&id](const id_shapes& ids) { return id.may_be_part_of(ids); }, longer);
  candidates |= longer;
  if (!id.is_whole()) return {};
  TRY(keep_blocks_with_id(id.word, marked));
  candidates |= marked;
  return {};
}

result<> filter_lookup::keep_blocks_with_id(std::string_view id, block_set& candidates) {
  const auto bits = id_hashes(id);
  return keep_blocks_with_bits({bits.begin(), bits.end()}, candidates);
}

result<> filter_lookup::keep_blocks_with_grams_of(std::string_view piece, block_set& candidates) {
  const std::vector<std::uint64_t> hashes = hashes_of(piece);
  if (hashes.empty()) return {};
  return keep_blocks_with_bits(hashes, candidates);
}

std::vector<std::string> filter_lookup::id_parts_of(std::string_view piece) {
  std::vector<std::string> parts;
  for (const possible_id& id : possible_ids(piece)) parts.emplace_back(id.word);
  return parts;
}

}  // namespace oklog
