#include "query/match/line_plan.h"

#include <algorithm>
#include <limits>
#include <optional>

#include "oklog/base/utf8.h"
#include "query/match/atoms.h"
#include "query/match/regexes.h"
#include "query/match/simple_case.h"

namespace oklog {
namespace {

// With more literals one search with RE2 is faster than one for each.
constexpr std::size_t finders_max = 24;

bool holds_letter(std::string_view text, char lower) {
  return std::any_of(text.begin(), text.end(), [&](char c) { return fold_ascii(c) == lower; });
}

void add_proposing_once(std::string_view bytes, std::vector<line_finder>& out) {
  const auto has_them = [&](const line_finder& f) { return f.bytes.first().needle() == bytes; };
  if (std::ranges::any_of(out, has_them)) return;
  out.emplace_back(line_finder::kind::proposing, std::string(bytes), false);
}

// The two characters beyond ASCII that fold to a letter of `text` propose their lines.
void add_folding_to_ascii(std::string_view text, std::vector<line_finder>& out) {
  if (holds_letter(text, 's')) add_proposing_once(long_s, out);
  if (holds_letter(text, 'k')) add_proposing_once(kelvin_sign, out);
}

void add_cased_word(line_finder::kind is, cased_word word, std::vector<line_finder>& out) {
  add_folding_to_ascii(word.spellings.front(), out);
  // All odd cases of Cyrillic begin with the same two bytes, so one search finds them.
  for (const std::string_view odd : word.odd_cases) add_proposing_once(odd.substr(0, 2), out);
  out.emplace_back(is, word_finder(std::move(word.spellings), true));
}

// The run of ASCII that is rarest, of two bytes at least.
std::optional<std::string> best_run(std::string_view text) {
  std::optional<std::string> best;
  unsigned best_commonness = 0;
  for (const std::string_view run : ascii_runs(text, false)) {
    const unsigned commonness = byte_finder(std::string(run), true).commonness();
    if (run.size() < 2 || (best && best_commonness <= commonness)) continue;
    best = run;
    best_commonness = commonness;
  }
  return best;
}

// A finder that proposes each line in which `text` stands, folded by Unicode; false without one.
bool add_proposing(std::string_view text, std::vector<line_finder>& out) {
  const std::optional<std::string> run = best_run(text);
  cased_word word = leading_cased_word(text);
  const std::string& beginning = word.spellings.front();
  if (!all_ascii(beginning) && (!run || run->size() < beginning.size())) {
    add_cased_word(line_finder::kind::proposing, std::move(word), out);
    return true;
  }
  if (!run) return false;
  out.emplace_back(line_finder::kind::proposing, *run, true);
  add_folding_to_ascii(*run, out);
  return true;
}

// Each once, and none that holds another: a line with that one matches anyway. Where case does not
// count, a byte that is no UTF-8 folds otherwise than the character that it is a part of.
std::vector<std::string> shortest(std::vector<std::string> literals) {
  std::sort(literals.begin(), literals.end(), [](const std::string& a, const std::string& b) {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  });
  std::vector<std::string> out;
  for (std::string& literal : literals) {
    const bool held = std::any_of(out.begin(), out.end(), [&](const std::string& other) {
      const bool alike = valid_utf8(other) || !valid_utf8(literal);
      return alike && literal.find(other) != std::string::npos;
    });
    if (!held) out.push_back(std::move(literal));
  }
  return out;
}

// Atoms that begin alike become one: "size 0" to "size 9", or "error" and "errno".
std::vector<std::string> merged(std::vector<std::string> required) {
  constexpr std::size_t prefix_min = 3;
  std::sort(required.begin(), required.end());
  std::vector<std::string> out;
  for (std::string& atom : required) {
    if (!out.empty()) {
      const auto differ =
          std::mismatch(atom.begin(), atom.end(), out.back().begin(), out.back().end());
      const auto common = static_cast<std::size_t>(differ.first - atom.begin());
      if (common >= prefix_min) {
        out.back().resize(common);
        continue;
      }
    }
    out.push_back(std::move(atom));
  }
  return out;
}

// The alternatives of regexes that are nothing but literals; empty where one is more.
std::vector<std::string> plain_alternatives(const std::vector<std::string>& patterns) {
  std::vector<std::string> out;
  for (const std::string& pattern : patterns) {
    if (pattern.find_first_of("\\.+*?()[]{}^$") != std::string::npos) return {};
    if (pattern.find(replacement_character) != std::string::npos) return {};  // or a bad byte
    for (std::size_t begin = 0, end = 0; end != std::string::npos; begin = end + 1) {
      end = pattern.find('|', begin);
      out.push_back(pattern.substr(begin, end - begin));
      if (out.back().empty()) return {};
    }
  }
  return out;
}

// In either case. Literals that RE2 must be asked of, since more than ASCII folds, go to `asked`.
void plan_folded(const std::string& literal, line_plan& plan, std::vector<std::string>& asked) {
  const bool ascii = all_ascii(literal);
  if (!ascii && !valid_utf8(literal)) {
    plan.finders.emplace_back(line_finder::kind::exact, literal, true);
    return;
  }
  if (ascii) {
    plan.finders.emplace_back(line_finder::kind::exact, literal, true);
    if (!holds_letter(literal, 's') && !holds_letter(literal, 'k')) return;
    add_folding_to_ascii(literal, plan.finders);
  } else if (cased_word word = leading_cased_word(literal); word.spellings.front() == literal) {
    add_cased_word(line_finder::kind::exact, std::move(word), plan.finders);
  } else if (!add_proposing(literal, plan.finders)) {
    plan.finders_suffice = false;
  }
  asked.push_back(literal);
}

// Usually a plain search is enough: only letters beyond ASCII that have a case need more.
void plan_simply_folded(const std::string& literal, line_plan& plan,
                        std::vector<std::string>& asked) {
  const bool plain = !valid_utf8(literal) ||
                     runs_of_one_spelling(literal) == std::vector<std::string_view>{literal};
  if (!plain) return plan_folded(literal, plan, asked);
  plan.finders.emplace_back(line_finder::kind::exact, literal, true);
}

result<line_plan> plan_literals(const std::vector<std::string>& patterns,
                                const regex_rules& rules) {
  line_plan plan;
  const std::vector<std::string> literals = shortest(patterns);
  const bool utf8 = std::all_of(literals.begin(), literals.end(),
                                [](const std::string& s) { return valid_utf8(s); });
  if (literals.size() > finders_max && utf8) {
    if (auto together = regexes::make(literals, rules)) {
      plan.ask = std::move(*together);
      plan.finders_suffice = false;
      return plan;
    }
  }
  std::vector<std::string> asked;
  for (const std::string& literal : literals) {
    if (rules.simple_case) {
      plan_simply_folded(literal, plan, asked);
    } else if (rules.ignore_case) {
      plan_folded(literal, plan, asked);
    } else {
      plan.finders.emplace_back(line_finder::kind::exact, literal, false);
    }
  }
  if (!asked.empty()) {
    TRY_LET(plan.ask, regexes::make(asked, rules));
  }
  return plan;
}

void add_odd_ends(line_plan& plan) {
  const auto add = [&](std::string_view bytes) {
    plan.odd_ends.emplace_back(line_finder::kind::proposing, std::string(bytes), false);
  };
  if (plan.ask.overlooks().begin) {
    add({"\0", 1});
    add(byte_order_mark);
  }
  if (plan.ask.overlooks().end) add("\r");
}

result<line_plan> plan_regexes(const std::vector<std::string>& patterns, const regex_rules& rules) {
  line_plan plan;
  TRY_LET(plan.ask, regexes::make(patterns, rules));
  const std::vector<std::string> plain = plain_alternatives(patterns);
  if (!plain.empty()) return plan_literals(plain, {rules.ignore_case, true, rules.memory});
  plan.automaton = std::make_unique<const lazy_automaton>(patterns, rules.ignore_case);
  const std::vector<std::string> required = merged(atoms(patterns, rules, 2).required());
  plan.finders_suffice = !required.empty() && required.size() <= finders_max;
  for (const std::string& atom : required) {
    plan.finders_suffice = plan.finders_suffice && add_proposing(atom, plan.finders);
  }
  if (plan.finders_suffice) return plan;
  plan.finders.clear();
  add_odd_ends(plan);
  return plan;
}

}  // namespace

line_finder::line_finder(kind k, std::string needle, bool fold)
    : line_finder(k, word_finder({std::move(needle)}, fold)) {}

line_finder::line_finder(kind k, word_finder word)
    : bytes(std::move(word)),
      exact(k == kind::exact),
      beyond_ascii(!all_ascii(bytes.first().needle())),
      crosses_lines(bytes.first().needle().find('\n') != std::string::npos) {}

bool line_plan::matches(std::string_view record) const {
  // Beside exact finders the others are for rare letters, and spare nearly every line the regexes.
  if (std::ranges::none_of(finders, &line_finder::exact)) return ask.match(record);
  bool proposed = !finders_suffice;
  for (const line_finder& f : finders) {
    if (f.bytes.find(record) == std::string_view::npos) continue;
    if (f.exact) return true;
    proposed = true;
  }
  return proposed && ask.match(record);
}

word_formula line_plan::formula() const {
  if (!finders_suffice) return {.regex = automaton.get()};
  word_formula any{.is = word_formula::kind::any, .regex = automaton.get()};
  for (const line_finder& f : finders) {
    const word_formula word = word_formula::of(f.bytes);
    any.children.push_back(f.exact ? word : word_formula::only_if(word));
  }
  return any;
}

int line_plan::commonness() const {
  if (!finders_suffice || finders.empty()) return std::numeric_limits<int>::max();
  int most = std::numeric_limits<int>::min();
  for (const line_finder& f : finders) most = std::max(most, badness(f.bytes.first()));
  return most;
}

bool any_record(const std::vector<std::string>& patterns) {
  return patterns.empty() || std::any_of(patterns.begin(), patterns.end(),
                                         [](const std::string& p) { return p.empty(); });
}

result<line_plan> line_planner::plan(const std::vector<std::string>& patterns) {
  if (patterns.empty()) return line_plan();
  const bool simple_case = options_.simple_case && options_.ignore_case && !options_.regex;
  const regex_rules rules{options_.ignore_case, !options_.regex, memory_, simple_case};
  TRY_LET(line_plan made,
          options_.regex ? plan_regexes(patterns, rules) : plan_literals(patterns, rules));
  program_ += made.ask.program_size();
  if (program_ > regex_program_max) return regex_too_large(patterns.front());
  return made;
}

}  // namespace oklog
