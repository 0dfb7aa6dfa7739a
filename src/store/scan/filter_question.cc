#include "oklog/store/filter_question.h"

#include <algorithm>
#include <map>

namespace oklog {

static_assert(needed_bytes_min == gram_bytes, "pieces are asked for gram by gram");

result<> filter_question::narrow(block_set& candidates, const needed& literals) {
  return keep_possible(literals, candidates, &filter_lookup::keep_blocks_that_may_hold);
}

result<> filter_question::narrow(block_set& candidates, const std::vector<needed_literal>& all) {
  for (const needed_literal& literal : all) {
    block_set ascii = candidates;
    filters_.keep_ascii_blocks(ascii);
    TRY_LET(candidates,
            holders_of(literal, ascii, candidates, &filter_lookup::keep_blocks_that_may_hold));
  }
  return {};
}

result<block_set> filter_question::only_within_ids(const block_set& candidates,
                                                   const needed& literals) {
  block_set with_ids = candidates;
  filters_.keep_blocks_with_ids([](const id_shapes&) { return true; }, with_ids);
  block_set as_text = with_ids;
  TRY(keep_possible(literals, as_text, &filter_lookup::keep_blocks_with_grams_of));
  with_ids -= as_text;
  return with_ids;
}

result<block_set> filter_question::only_within_longer_ids(const block_set& candidates,
                                                          const needed& literals) {
  block_set as_whole = candidates;
  TRY(keep_possible(literals, as_whole, &filter_lookup::keep_blocks_with_whole_ids));
  block_set within = candidates;
  within -= as_whole;
  return within;
}

result<block_set> filter_question::lacking_words(const search_filter& search, std::size_t test,
                                                 const block_set& candidates, bool has_format) {
  block_set possible = candidates;
  if (has_format) {
    TRY(narrow(possible, search.condition(test)->words_in_formats()->literals));
  } else if (const field_condition* const condition = search.condition(test)) {
    TRY(narrow(possible, condition->needed()));
  } else {
    TRY(narrow(possible, *search.needed_by_text(test)));
  }
  block_set lacking = candidates;
  lacking -= possible;
  return lacking;
}

bool filter_question::applies_whole_ids(const needed_literal& literal,
                                        const block_set& candidates) const {
  const auto has_hex_word = [](const std::string& piece) {
    return !filter_lookup::id_parts_of(piece).empty();
  };
  if (!uses_whole_ids_ || !literal.has_whole_ids) return false;
  if (std::ranges::none_of(literal.in_ascii, has_hex_word)) return false;
  block_set with_ids = candidates;
  filters_.keep_blocks_with_ids([](const id_shapes&) { return true; }, with_ids);
  return !with_ids.empty();
}

// More n-grams can be required of a block whose text is all ASCII (rule K22).
result<block_set> filter_question::holders_of(const needed_literal& literal, const block_set& ascii,
                                              const block_set& candidates, lookup keep) {
  if (keep == &filter_lookup::keep_blocks_that_may_hold && applies_whole_ids(literal, candidates)) {
    keep = &filter_lookup::keep_blocks_with_whole_ids;
    ++whole_id_lookups_;
  }
  block_set in_ascii = ascii;
  for (const std::string& piece : literal.in_ascii) {
    TRY((filters_.*keep)(piece, in_ascii));
  }
  block_set others = candidates;
  others -= ascii;
  for (const std::string& piece : literal.elsewhere) {
    TRY((filters_.*keep)(piece, others));
  }
  in_ascii |= others;
  return in_ascii;
}

result<> filter_question::keep_possible(const needed& literals, block_set& candidates,
                                        lookup keep) {
  if (literals.everything() || candidates.empty()) return {};
  block_set ascii = candidates;
  filters_.keep_ascii_blocks(ascii);
  std::vector<block_set> present;  // For each literal, the blocks that may contain it.
  for (const needed_literal& literal : literals.literals()) {
    TRY_LET(block_set holders, holders_of(literal, ascii, candidates, keep));
    present.push_back(std::move(holders));
  }
  keep_by_membership(candidates, present,
                     [&](const std::vector<bool>& there) { return literals.may_match(there); });
  return {};
}

// Blocks in one bitmap word with the same memberships are decided together, as a week has 280,000.
void keep_by_membership(block_set& candidates, const std::vector<block_set>& sets,
                        const std::function<bool(const std::vector<bool>&)>& passes) {
  std::map<std::vector<bool>, bool> answers;
  std::vector<bool> there(sets.size());
  for (std::size_t word = 0; word < candidates.words().size(); ++word) {
    for (std::uint64_t left = candidates.words()[word]; left != 0;) {
      const std::uint64_t lowest = left & ~(left - 1);
      std::uint64_t alike = left;
      for (std::size_t k = 0; k < sets.size(); ++k) {
        const std::uint64_t bits = sets[k].words()[word];
        there[k] = (bits & lowest) != 0;
        alike &= there[k] ? bits : ~bits;
      }
      const auto [at, fresh] = answers.try_emplace(there, false);
      if (fresh) at->second = passes(there);
      if (!at->second) candidates.words()[word] &= ~alike;
      left &= ~alike;
    }
  }
}

}  // namespace oklog
