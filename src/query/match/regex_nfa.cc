#include "query/match/regex_nfa.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "oklog/base/find_bytes.h"
#include "oklog/base/text.h"
#include "query/match/regexes.h"

namespace oklog {
namespace {

constexpr std::size_t nfa_pattern_bytes_max = 2048;
constexpr std::size_t nfa_terms_max = 2048;  // Each copy of a repeated term counts.
constexpr std::size_t nfa_classes_max = 32;  // RE2 has to compile each of them.
constexpr int nfa_depth_max = 32;

struct regex_term {
  enum class kind : std::uint8_t { node, sequence, choice, repetition };
  static constexpr int unbounded = -1;

  kind is = kind::node;
  regex_nfa::node node = {};
  std::vector<regex_term> parts = {};
  int least = 0;
  int most = 0;
};

// Asks RE2 about a single class or escape, so that its tables and case folding apply.
std::optional<regex_character> probe_character(std::string_view text, bool folds) {
  const re2::RE2 re(std::string(text), regex_options({folds}));
  if (!re.ok()) return std::nullopt;
  regex_character found;
  for (std::size_t i = 0; i < found.ascii.size(); ++i) {
    const auto c = static_cast<char>(i);
    found.ascii[i] = re.Match({&c, 1}, 0, 1, re2::RE2::ANCHOR_BOTH, nullptr, 0);
  }
  std::string lowest;
  std::string highest;
  found.beyond_ascii = !re.PossibleMatchRange(&lowest, &highest, 4) || !all_ascii(highest);
  return found;
}

regex_character plain_character(char c, bool folds) {
  regex_character found;
  found.ascii.set(static_cast<std::size_t>(c));
  if (folds && is_letter(c)) found.ascii.set(static_cast<std::size_t>(c ^ 0x20));
  return found;
}

bool is_both_cases(const regex_character& character, char lower) {
  return character.ascii == plain_character(lower, true).ascii;
}

// Some versions of RE2 lose a case when they merge alternatives, so that `a|[aA]` misses "A". Such
// expressions are left to RE2, because a result must not depend on how a block is stored.
bool mixes_cases(const std::vector<regex_character>& characters) {
  for (char lower = 'a'; lower <= 'z'; ++lower) {
    const auto has_both = [lower](const regex_character& c) { return is_both_cases(c, lower); };
    const auto has_one = [lower](const regex_character& c) {
      return c.ascii[static_cast<std::size_t>(lower)] !=
             c.ascii[static_cast<std::size_t>(lower ^ 0x20)];
    };
    if (std::ranges::any_of(characters, has_both) && std::ranges::any_of(characters, has_one))
      return true;
  }
  return false;
}

class nfa_builder {
 public:
  std::optional<regex_nfa> build(const std::vector<std::string>& patterns, bool ignore_case) {
    regex_term any{regex_term::kind::choice};
    std::size_t bytes = 0;
    for (const std::string& pattern : patterns) {
      bytes += pattern.size();
      if (bytes > nfa_pattern_bytes_max || !all_ascii(pattern)) return std::nullopt;
      rest_ = pattern;
      any.parts.push_back(parse_choice(ignore_case, 0));
      if (refused_ || !rest_.empty()) return std::nullopt;
    }
    if (patterns.empty()) return std::nullopt;
    if ((has_choice_ || patterns.size() > 1) && mixes_cases(nfa_.characters)) return std::nullopt;
    nfa_.entry = compile(any, add({operation::accept}));
    if (refused_) return std::nullopt;
    return std::move(nfa_);
  }

 private:
  using operation = regex_nfa::operation;

  regex_term refuse() {
    refused_ = true;
    rest_ = {};
    return {};
  }

  bool skip(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }

  // Parses up to the end of the group. A flag such as `(?i)` also applies to later alternatives.
  regex_term parse_choice(bool folds, int depth) {
    if (depth > nfa_depth_max) return refuse();
    regex_term choice{regex_term::kind::choice, {}, {{regex_term::kind::sequence}}};
    while (!rest_.empty() && rest_.front() != ')') {
      if (skip("|")) {
        has_choice_ = true;
        choice.parts.push_back({regex_term::kind::sequence});
      } else if (!skip("(")) {
        choice.parts.back().parts.push_back(parse_repetition(parse_atom(folds)));
      } else if (bool inner_folds = folds; parse_group_flags(inner_folds)) {
        regex_term group = parse_choice(inner_folds, depth + 1);
        if (!skip(")")) return refuse();
        choice.parts.back().parts.push_back(parse_repetition(std::move(group)));
      } else {
        folds = inner_folds;
      }
    }
    return choice;
  }

  // Parses the text after "(". Returns false if it only sets flags, and does not open a group. The
  // flags m, s and U do not affect whether a single line matches.
  bool parse_group_flags(bool& folds) {
    if (skip("?P<") || skip("?<")) {
      take_until(rest_, '>');
      return true;
    }
    if (!skip("?")) return true;
    for (bool sets = true; !skip(":");) {
      if (skip(")")) return false;
      if (skip("i")) {
        folds = sets;
      } else if (skip("-")) {
        sets = false;
      } else if (!skip("m") && !skip("s") && !skip("U")) {
        refuse();
        return false;
      }
    }
    return true;
  }

  // RE2 treats a brace as a literal if its count is missing, too long or has a leading zero.
  int parse_count() {
    const std::string_view digits = rest_.substr(0, rest_.find_first_not_of("0123456789"));
    rest_.remove_prefix(digits.size());
    if (digits.size() == 1 || (digits.size() > 1 && digits.size() <= 4 && digits.front() != '0'))
      return std::stoi(std::string(digits));
    refuse();
    return 0;
  }

  regex_term parse_repetition(regex_term term) {
    regex_term repeated{regex_term::kind::repetition, {}, {}, 0, regex_term::unbounded};
    if (skip("+")) {
      repeated.least = 1;
    } else if (skip("?")) {
      repeated.most = 1;
    } else if (skip("{")) {
      repeated.least = repeated.most = parse_count();
      if (skip(",")) repeated.most = rest_.starts_with('}') ? regex_term::unbounded : parse_count();
      if (!skip("}")) return refuse();
    } else if (!skip("*")) {
      return term;
    }
    skip("?");  // A lazy repetition matches the same lines.
    repeated.parts.push_back(std::move(term));
    return repeated;
  }

  // Returns the size of the class, escape or literal that comes next, or 0 if it is unsupported.
  std::size_t character_size() const {
    if (rest_.starts_with('[')) {
      // In `[+-[:alpha:]]`, RE2 ends the range at the second bracket, but class_end() does not.
      const std::size_t size = class_end(rest_, 0);
      return rest_.substr(0, size).find("-[:") == rest_.npos ? size : 0;
    }
    if (!rest_.starts_with('\\')) return rest_.find_first_of("*+?{") == 0 ? 0 : 1;
    if (rest_.size() < 2 || rest_.find_first_of("BCQE0123456789", 1) == 1) return 0;
    if (rest_.find_first_of("pPx", 1) != 1) return 2;
    if (rest_.substr(2).starts_with('{')) return rest_.find('}') + 1;
    return rest_[1] == 'x' ? 4 : 3;
  }

  regex_term parse_atom(bool folds) {
    if (skip("^") || skip("\\A")) return {regex_term::kind::node, {operation::begin}};
    if (skip("$") || skip("\\z")) return {regex_term::kind::node, {operation::end}};
    if (skip("\\b")) return {regex_term::kind::node, {operation::word_boundary}};
    const std::string_view text = rest_.substr(0, character_size());
    rest_.remove_prefix(text.size());
    const auto [known, is_new] =
        numbers_.try_emplace({text, folds}, static_cast<std::uint16_t>(numbers_.size()));
    if (text.empty() || (is_new && !add_character(text, folds))) return refuse();
    return {regex_term::kind::node, {operation::character, 0, known->second}};
  }

  bool add_character(std::string_view text, bool folds) {
    std::optional<regex_character> found;
    if (text.size() == 1 && text != ".") {
      found = plain_character(text[0], folds);
    } else if (text.size() == 2 && text[0] == '\\' && !is_alphanumeric(text[1])) {
      found = plain_character(text[1], folds);
    } else if (++classes_ <= nfa_classes_max) {
      found = probe_character(text, folds);
    }
    if (!found) return false;
    // These fold to the Kelvin sign and the long s. In an alternative, even `[sS]` may do so.
    if (is_both_cases(*found, 'k') || is_both_cases(*found, 's')) found->beyond_ascii = true;
    nfa_.characters.push_back(*found);
    return true;
  }

  std::uint16_t add(regex_nfa::node node) {
    nfa_.nodes.push_back(node);
    return static_cast<std::uint16_t>(nfa_.nodes.size() - 1);
  }

  // Adds nodes that match `term` and continue at `next`, and returns the first of them.
  std::uint16_t compile(const regex_term& term, std::uint16_t next) {
    refused_ = refused_ || ++terms_ > nfa_terms_max;
    if (refused_) return next;
    if (term.is == regex_term::kind::node) return add({term.node.is, next, term.node.argument});
    if (term.is == regex_term::kind::repetition) return compile_repetition(term, next);
    std::uint16_t first = next;
    for (auto part = term.parts.rbegin(); part != term.parts.rend(); ++part) {
      const bool forks = term.is == regex_term::kind::choice && part != term.parts.rbegin();
      first = forks ? add({operation::fork, compile(*part, next), first}) : compile(*part, first);
    }
    return first;
  }

  std::uint16_t compile_repetition(const regex_term& term, std::uint16_t next) {
    const regex_term& body = term.parts.front();
    std::uint16_t first = next;
    if (term.most == regex_term::unbounded) {
      first = add({operation::fork, next});
      const std::uint16_t loop = compile(body, first);
      nfa_.nodes[first].argument = loop;
    }
    for (int i = term.least; i < term.most && !refused_; ++i)
      first = add({operation::fork, next, compile(body, first)});
    for (int i = 0; i < term.least && !refused_; ++i) first = compile(body, first);
    return first;
  }

  regex_nfa nfa_;
  std::string_view rest_;
  std::map<std::pair<std::string_view, bool>, std::uint16_t> numbers_;  // Indexes of characters.
  std::size_t classes_ = 0;
  std::size_t terms_ = 0;
  bool has_choice_ = false;
  bool refused_ = false;
};

}  // namespace

std::optional<regex_nfa> make_regex_nfa(const std::vector<std::string>& patterns,
                                        bool ignore_case) {
  return nfa_builder().build(patterns, ignore_case);
}

}  // namespace oklog
