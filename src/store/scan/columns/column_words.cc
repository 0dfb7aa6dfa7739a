#include "store/scan/columns/column_words.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "store/scan/columns/template_regex.h"

namespace oklog {
namespace {

static_assert(static_cast<int>(columns::word_mark::maybe) ==
                  static_cast<int>(line_verdict::unknown) &&
              static_cast<int>(columns::word_mark::yes) == static_cast<int>(line_verdict::yes));

// Fills `out` from the cache, or from the bytes that compute() returns. If there are none, `out` is
// left unchanged.
template <class Compute>
result<> load_verdicts(columnar_block& block, std::string_view question,
                       std::span<line_verdict> out, const Compute& compute) {
  const block_ref& ref = block.ref();
  const auto take = [&](std::string_view marks) {
    marks.copy(reinterpret_cast<char*>(out.data()), out.size());
  };
  file_texts* const cache = ref.file->texts.get();
  if (const auto cached = cache != nullptr ? cache->find_answer(ref.offset, question) : nullptr) {
    take(cached->text);
    return {};
  }
  TRY_LET(columns::reader* const reader, block.open());
  TRY_LET(std::string bytes, compute(*reader));
  take(bytes);
  if (cache != nullptr) cache->keep_answer(ref.offset, question, std::move(bytes));
  return {};
}

// REQUIRES: every element of `out` is `no`.
result<> mark_word(columnar_block& block, const word_finder& word, std::span<line_verdict> out) {
  std::string question = word.first().folds() ? "folded" : "word";
  for (const std::string& spelling : word.spellings()) put_text(question, spelling);
  return load_verdicts(block, question, out, [&](columns::reader& reader) -> result<std::string> {
    std::vector<columns::word_mark> marks;
    TRY(reader.find_word(word, marks));
    return std::string(std::string_view(reinterpret_cast<const char*>(marks.data()), marks.size()));
  });
}

// Decides the unknown lines of `out` on the templates, unless it is faster to rebuild them.
result<> apply_regex(columnar_block& block, const lazy_automaton& regex, regex_demand demand,
                     word_verdicts& out) {
  const std::size_t few_lines = out.verdicts.size() / 2;
  if (demand.lines <= few_lines || count_verdicts(out.verdicts, line_verdict::unknown) <= few_lines)
    return {};
  const regex_automaton* const automaton = regex.get();
  if (automaton == nullptr) return {};
  std::vector<line_verdict> found(out.verdicts.size());
  TRY(load_verdicts(block, regex.key(), found, [&](columns::reader& reader) -> result<std::string> {
    TRY_LET(const std::size_t steps, decide_on_templates(reader, *automaton, found));
    // One step costs about as much as rebuilding and searching one byte of text.
    const std::size_t bytes = reader.raw_bytes();
    const std::size_t matches = count_verdicts(found, line_verdict::yes);
    // A match that is rebuilt anyway saves only RE2's time, and RE2 stops at the first match.
    const std::size_t saved =
        count_verdicts(found, line_verdict::no) + (demand.rebuilds_matches ? matches / 3 : matches);
    regex.note_block(bytes * saved / found.size(), bytes / 4 + steps);
    return std::string(reinterpret_cast<const char*>(found.data()), found.size());
  }));
  change_verdicts(out.verdicts, found.data(), [](auto own, auto decided) {
    return own == static_cast<std::uint8_t>(line_verdict::unknown) ? decided : own;
  });
  out.used_regex = true;
  return {};
}

bool has_usable_regex(const word_formula& formula) {
  return (formula.regex != nullptr && formula.regex->get() != nullptr) ||
         std::ranges::any_of(formula.children, has_usable_regex);
}

}  // namespace

bool prefers_column_words(const block_ref& ref, const matcher& match, bool with_regexes) {
  if (ref.file->texts && ref.file->texts->has(ref.offset)) return false;
  const word_formula formula = match.formula();
  return formula.has_words() || (with_regexes && has_usable_regex(formula));
}

result<word_verdicts> judge_words(columnar_block& block, const word_formula& formula,
                                  regex_demand demand) {
  using kind = word_formula::kind;
  const line_verdict neutral = formula.is == kind::all ? line_verdict::yes : line_verdict::no;
  const line_verdict decisive = formula.is == kind::all ? line_verdict::no : line_verdict::yes;
  word_verdicts judged{std::vector<line_verdict>(block.ref().records)};
  std::vector<line_verdict>& out = judged.verdicts;
  std::memset(out.data(),
              static_cast<int>(formula.is == kind::unknown ? line_verdict::unknown : neutral),
              out.size());
  if (formula.is == kind::word) {
    TRY(mark_word(block, *formula.word, out));
  }
  for (const word_formula& child : formula.children) {
    if (!has_verdict(out, neutral) && !has_verdict(out, line_verdict::unknown)) break;
    const std::size_t open = child.has_regex() ? out.size() - count_verdicts(out, decisive) : 0;
    const regex_demand child_demand{std::min(demand.lines, open), demand.rebuilds_matches};
    TRY_LET(const word_verdicts of_child, judge_words(block, child, child_demand));
    (formula.is == kind::all ? and_verdicts : or_verdicts)(out, of_child.verdicts.data());
    judged.used_regex = judged.used_regex || of_child.used_regex;
  }
  if (formula.regex != nullptr) {
    TRY(apply_regex(block, *formula.regex, demand, judged));
  }
  if (formula.negated) negate_verdicts(out);
  return judged;
}

}  // namespace oklog
