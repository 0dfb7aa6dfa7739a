#include "store/scan/shape_sieve.h"

#include <map>

#include "oklog/segment/filter_reader.h"
#include "store/scan/kept_shapes.h"

namespace oklog {
namespace {

result<block_set> blocks_by_kept_shapes(const sought_shapes& sought, const store_segment& segment,
                                        const block_set& candidates) {
  TRY_LET(const shape_table kept, read_kept_shapes(segment));
  block_set possible(candidates.blocks());
  for (const pattern_count_row& row : kept.rows()) {
    if (!sought.concerns(row)) continue;
    candidates.for_each([&](std::size_t i) {
      const block_header& block = segment.footer.blocks[i].header;
      if (row.first <= block.max && block.min <= row.last) possible.add(i);
    });
  }
  return possible;
}

result<block_set> blocks_by_words(const sought_shapes& sought, const store_segment& segment,
                                  const block_set& candidates) {
  filter_reader filters(segment);
  if (sought.words().empty() || !filters.has_filters()) return candidates;
  std::map<std::string_view, block_set> holders;  // For each word, the blocks that may contain it.
  block_set possible(candidates.blocks());
  for (const std::vector<word_choice>& choices : sought.words()) {
    block_set with_all = candidates;
    for (const word_choice& choice : choices) {
      block_set with_any(candidates.blocks());
      for (const std::string& word : choice) {
        const auto [at, fresh] = holders.try_emplace(word, candidates);
        if (fresh) {
          TRY(filters.keep_blocks_that_may_hold(word, at->second));
        }
        with_any |= at->second;
      }
      with_all &= with_any;
      if (with_all.empty()) break;
    }
    possible |= with_all;
    if (possible == candidates) break;
  }
  return possible;
}

}  // namespace

result<> keep_blocks_with_shapes(const sought_shapes& sought, const store_segment& segment,
                                 block_set& candidates) {
  if (candidates.empty()) return {};
  const std::uint32_t version = segment.footer.shapes.rules;
  if (version == shape_rules || version == kept_shapes_version) {
    // An older table may be wrong about entries of several lines, which only text blocks contain.
    block_set unlisted(candidates.blocks());
    candidates.for_each([&](std::size_t i) {
      if (version == shape_rules && !segment.footer.blocks[i].header.columnar) unlisted.add(i);
    });
    TRY_LET(candidates, blocks_by_kept_shapes(sought, segment, candidates));
    if (!unlisted.empty()) {
      TRY_LET(unlisted, blocks_by_words(sought, segment, unlisted));
      candidates |= unlisted;
    }
    // The table has only each pattern's time range, which overlaps blocks of every service.
    if (!segment.footer.by_service || candidates.empty()) return {};
  }
  TRY_LET(candidates, blocks_by_words(sought, segment, candidates));
  return {};
}

}  // namespace oklog
