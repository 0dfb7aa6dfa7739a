#include "oklog/query/needed.h"

#include <algorithm>

#include "oklog/base/assert.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/utf8.h"
#include "oklog/query/entry_list.h"
#include "query/match/atoms.h"
#include "query/match/line_plan.h"
#include "query/match/simple_case.h"

namespace oklog {
namespace {

constexpr std::size_t literals_max = 256;  // each is asked of every block

std::vector<std::string> long_ones(const std::vector<std::string_view>& pieces) {
  std::vector<std::string> out;
  for (const std::string_view piece : pieces) {
    if (piece.size() >= needed_bytes_min) out.push_back(fold_ascii(piece));
  }
  return out;
}

needed_literal as_it_is(std::string_view literal) {
  const std::vector<std::string> whole = long_ones({literal});
  return {whole, whole};
}

needed_literal folded_by_unicode(std::string_view literal) {
  return {long_ones(ascii_runs(literal, false)), long_ones(ascii_runs(literal, true))};
}

// A block that is all ASCII can only match a literal that is, so it may be asked for the whole.
needed_literal folded_simply(std::string_view literal) {
  return {long_ones({literal}), long_ones(runs_of_one_spelling(literal))};
}

}  // namespace

struct needed::tree : atoms {
  using atoms::atoms;
};

needed::needed() = default;
needed::~needed() = default;
needed::needed(needed&&) noexcept = default;
needed& needed::operator=(needed&&) noexcept = default;

needed needed::of(const matcher& m) {
  needed out;
  if (!m.options().invert && !any_record(m.patterns())) out.add(m.patterns(), m.options());
  for (const std::string& one : m.options().also) {
    if (!one.empty()) out.add({one}, m.options());
  }
  if (m.options().list) out.add_list(*m.options().list);
  return out;
}

// A longer list is left to store/scan/list_sieve.h.
void needed::add_list(const entry_list& list) {
  if (list.size() > short_list_max) return;
  std::vector<needed_literal> all;
  for (std::size_t i = 0; i < list.size(); ++i) {
    for (std::vector<std::string>& pieces : list.pieces_of(i)) {
      std::erase_if(pieces, [](const std::string& p) { return p.size() < needed_bytes_min; });
      if (pieces.empty()) return;
      all.push_back({pieces, pieces});
    }
  }
  add_group(std::move(all), nullptr);
}

void needed::add(const std::vector<std::string>& patterns, const match_options& options) {
  if (options.regex) {
    add_regexes(patterns, options.ignore_case);
  } else {
    add_literals(patterns, options);
  }
}

void needed::add_literals(const std::vector<std::string>& patterns, const match_options& options) {
  std::vector<needed_literal> all;
  for (const std::string& literal : patterns) {
    const bool unicode = options.ignore_case && valid_utf8(literal);
    const auto folded = options.simple_case ? folded_simply : folded_by_unicode;
    all.push_back(unicode ? folded(literal) : as_it_is(literal));
    // One that is never missing makes the others useless.
    if (all.back() == needed_literal()) return;
  }
  add_group(std::move(all), nullptr);
}

void needed::add_regexes(const std::vector<std::string>& patterns, bool ignore_case) {
  const regex_rules rules{ignore_case, false};
  auto tree_of = std::make_unique<const tree>(patterns, rules, static_cast<int>(needed_bytes_min));
  if (tree_of->may_match({})) return;
  std::vector<needed_literal> all;
  for (const std::string& atom : tree_of->all()) all.push_back(folded_by_unicode(atom));
  add_group(std::move(all), std::move(tree_of));
}

void needed::add_group(std::vector<needed_literal> all, std::unique_ptr<const tree> of) {
  if (literals_.size() + all.size() > literals_max) return;
  const std::size_t begin = literals_.size();
  std::move(all.begin(), all.end(), std::back_inserter(literals_));
  groups_.push_back({begin, literals_.size(), std::move(of)});
}

bool needed::may_match(const std::vector<bool>& present) const {
  ASSERT(present.size() == literals_.size(), "one answer for each literal");
  return std::all_of(groups_.begin(), groups_.end(),
                     [&](const group& g) { return may_match(g, present); });
}

bool needed::may_match(const group& g, const std::vector<bool>& present) {
  std::vector<int> numbers;  // in the group
  for (std::size_t i = g.begin; i < g.end; ++i) {
    if (present[i]) numbers.push_back(static_cast<int>(i - g.begin));
  }
  return g.of ? g.of->may_match(numbers) : !numbers.empty();
}

}  // namespace oklog
