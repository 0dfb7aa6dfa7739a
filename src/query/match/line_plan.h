// How lines that match are found: what to search a text for, and what to ask of the lines that this
// proposes. Immutable.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "oklog/base/find_bytes.h"
#include "oklog/query/matcher.h"
#include "oklog/query/regex_automaton.h"
#include "oklog/query/word_formula.h"
#include "query/match/regexes.h"

namespace oklog {

struct line_finder {
  enum class kind { exact, proposing };
  line_finder(kind k, std::string needle, bool fold);
  line_finder(kind k, word_finder word);

  word_finder bytes;
  bool exact;          // a record that holds it matches; else it proposes the record
  bool beyond_ascii;   // stands in no text that is all ASCII
  bool crosses_lines;  // stands in no single line
};

struct line_plan {
  std::vector<line_finder> finders;
  regexes ask;  // of each line that is proposed; none where all finders are exact
  // The finders propose each line that matches; else the regexes propose, too.
  bool finders_suffice = true;
  // Where the regexes propose, these do, too: lines whose text for matching begins or ends
  // elsewhere.
  std::vector<line_finder> odd_ends;
  std::unique_ptr<const lazy_automaton> automaton;  // This is null for literals.

  bool matches(std::string_view record) const;
  word_formula formula() const;
  // How much of a text the search for it proposes, roughly: for choosing among several.
  int commonness() const;
};

// No pattern is given, or an empty one among them: all records match.
bool any_record(const std::vector<std::string>& patterns);

// Plans several groups of patterns for one matcher, which share its limits.
class line_planner {
 public:
  // `options` outlives it.
  line_planner(const match_options& options, std::size_t groups)
      : options_(options),
        memory_(regex_memory_max / std::max<std::int64_t>(1, static_cast<std::int64_t>(groups))) {}
  // A record matches where any of the patterns does. REQUIRES: none is empty. Errors: as
  // matcher::make's.
  result<line_plan> plan(const std::vector<std::string>& patterns);

 private:
  const match_options& options_;
  const std::int64_t memory_;  // of each group's regexes
  int program_ = 0;            // of all regexes so far
};

}  // namespace oklog
