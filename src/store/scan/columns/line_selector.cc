#include "store/scan/columns/line_selector.h"

#include <algorithm>
#include <cstring>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/query/search_filter.h"
#include "store/scan/block_pattern_counts.h"
#include "store/scan/columns/column_shapes.h"
#include "store/scan/columns/column_words.h"
#include "store/scan/scan_task.h"

namespace oklog {
namespace {

line_verdict verdict_from(truth holds) {
  if (holds == truth::unknown) return line_verdict::unknown;
  return holds == truth::yes ? line_verdict::yes : line_verdict::no;
}

constexpr auto unless_no = [](auto own, auto other) { return other == 0 ? other : own; };

// verdicts[i] = min(verdicts[i], by_fit[fits[i]]), 16 lines at a time.
void apply_fits(std::span<line_verdict> verdicts, const field_fit* fits,
                const std::array<line_verdict, 3> by_fit) {
  using bytes = std::uint8_t __attribute__((vector_size(16)));
  const auto spread = [&](std::size_t fit) {
    return bytes{} + static_cast<std::uint8_t>(by_fit[fit]);
  };
  const std::array<bytes, 3> allowed{spread(0), spread(1), spread(2)};
  std::size_t i = 0;
  for (; i + sizeof(bytes) <= verdicts.size(); i += sizeof(bytes)) {
    bytes fit;
    bytes before;
    std::memcpy(&fit, &fits[i], sizeof fit);
    std::memcpy(&before, &verdicts[i], sizeof before);
    const bytes most = fit == 0 ? allowed[0] : fit == 1 ? allowed[1] : allowed[2];
    const bytes after = most < before ? most : before;
    std::memcpy(&verdicts[i], &after, sizeof after);
  }
  for (; i < verdicts.size(); ++i) {
    verdicts[i] = std::min(verdicts[i], by_fit[static_cast<std::size_t>(fits[i])]);
  }
}

// `condition` is null for a test of the text.
bool has_columns_for(const field_condition* condition, const label_set* labels,
                     const block_choice& choice) {
  return condition != nullptr && condition->name().asks_text() &&
         !needs_text(condition->name(), labels, choice);
}

test_bits tests_needing_text(const search_filter& search, const search_state& known,
                             const label_set* labels, const block_choice& choice,
                             test_bits untestable) {
  test_bits tests = 0;
  for (std::size_t i = 0; i < search.size(); ++i) {
    if (known.decides(i)) continue;
    if ((untestable >> i & 1) != 0 || !has_columns_for(search.condition(i), labels, choice))
      tests |= test_bits{1} << i;
  }
  return tests;
}

}  // namespace

bool needs_text(const field_name& name, const label_set* labels, const block_choice& choice) {
  return name.is_computed() || choice.needs_format(name, labels) ||
         (name.asks_labels() && has_csv_columns(labels));
}

result<line_selection> line_selector::select(columnar_block& block, const block_ref& ref,
                                             const std::vector<id_run>& runs,
                                             const block_choice& choice, const scan_task& task,
                                             const key_range& ids, const erased_lines& erased) {
  const query& q = task.q;
  const where_clause& where = q.where;
  allows_regex_ = task.plan->uses(shortcut::template_regex);
  lists_matches_ = !task.plan->counting;
  used_regex_ = false;
  choice_ = &choice;
  verdicts_.resize(ref.records);
  std::memset(verdicts_.data(), static_cast<int>(line_verdict::yes), verdicts_.size());
  levels_.clear();
  choose_runs(runs, choice);
  for (const erased_line& line : erased) verdicts_[line.number] = line_verdict::no;
  if (!ids.holds(ref.min) || !ids.holds(ref.max)) keep_range(runs, ids);
  if (ref.id_parts) {
    TRY(keep_id_parts(block, *ref.id_parts));
  }
  line_selection found;
  for (std::size_t i = 0; i < where.size() && !open_.empty(); ++i) {
    if (!has_any()) break;
    TRY_LET(const bool tested, keep_meeting(block, where, i));
    found.exact = found.exact && tested;
  }
  if (!found.exact && choice.format_words != nullptr && has_any()) {
    TRY_LET(const auto has_words, judge_formula(block, choice.format_words->formula()));
    change_verdicts(verdicts_, has_words.data(), unless_no);
  }
  if (!q.match->everything() && has_any()) {
    TRY_LET(found.matched, keep_matching(block, task));
  }
  if (where.search() != nullptr && has_any()) {
    TRY_LET(const bool tested, keep_searched(block, *where.search()));
    found.exact = found.exact && tested;
  }
  for (std::size_t i = 0; i < where.size() && !found.exact; ++i) {
    TRY(keep_patterns(block, where, i));
  }
  found.used_regex = used_regex_;
  found.verdicts = verdicts_;
  found.lines = lines_with(line_verdict::yes, lines_);
  found.unknown = lines_with(line_verdict::unknown, unknown_);
  return found;
}

void line_selector::choose_runs(const std::vector<id_run>& runs, const block_choice& choice) {
  open_.clear();
  std::uint32_t end = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const std::uint32_t begin = std::exchange(end, end + runs[i].count);
    const auto set_all = [&](line_verdict v) { std::fill_n(&verdicts_[begin], end - begin, v); };
    if (!choice.runs[i]) set_all(line_verdict::no);
    if (!choice.runs[i] || choice.asked.empty()) continue;
    const where_clause::choice& of = choice.asked[i];
    if (of.is == wanted::unknown) set_all(line_verdict::unknown);
    // The range may include unwanted lines, because no condition can change their verdict.
    if (!open_.empty() && open_.back().open == of.open && open_.back().labels == of.by &&
        open_.back().unwritten == of.unwritten && open_.back().tests == of.tests) {
      open_.back().end = end;
    } else {
      open_.push_back({begin, end, of.open, of.unwritten, of.by, of.tests});
    }
  }
}

void line_selector::keep_range(const std::vector<id_run>& runs, const key_range& ids) {
  std::uint32_t line = 0;
  for (const id_run& run : runs) {
    for (std::uint32_t i = 0; i < run.count; ++i, ++line) {
      if (!ids.holds(ulid::make(run.ms, run.stream, run.seq + i))) {
        verdicts_[line] = line_verdict::no;
      }
    }
  }
}

result<> line_selector::keep_id_parts(columnar_block& block,
                                      const std::vector<std::string>& parts) {
  TRY_LET(columns::reader* const reader, block.open());
  std::vector<line_verdict> kept(verdicts_.size(), line_verdict::no);
  for (const std::string& part : parts) {
    TRY(reader->lines_with_id_part(part, lines_));
    for (const std::uint32_t line : lines_) kept[line] = verdicts_[line];
  }
  verdicts_.swap(kept);
  return {};
}

// Returns the verdict for each field_fit in a stream with these labels.
std::array<line_verdict, 3> line_selector::verdicts_for(const field_condition& condition,
                                                        const label_set* labels, bool unwritten) {
  const record_origin origin{{}, labels};
  const line_verdict by_labels = verdict_from(condition.holds(reader_, origin));
  if (by_labels != line_verdict::unknown) return {by_labels, by_labels, by_labels};
  const bool negated = condition.negated();
  return {verdict_from(condition.holds_in_stream(reader_, labels, unwritten, "")),
          negated ? line_verdict::yes : line_verdict::no,
          negated ? line_verdict::no : line_verdict::yes};
}

// A template block has no columns for fields, but its header may have the level of each line.
result<bool> line_selector::can_test(columnar_block& block, const field_condition& condition) {
  TRY_LET(columns::reader* const reader, block.open_fields());
  if (reader != nullptr && condition.name().is_service_alias()) {
    TRY_LET(const bool needs_names, column_field().needs_service_names(*reader, condition.name()));
    return !needs_names;
  }
  if (reader != nullptr || !condition.name().is_level()) return reader != nullptr;
  if (levels_.empty()) {
    TRY(block.read_header_levels(levels_));
  }
  return !levels_.empty();
}

// REQUIRES: can_test() has accepted the condition.
result<std::span<const field_fit>> line_selector::fits_of(columnar_block& block,
                                                          const field_condition& condition,
                                                          bool absence_matters) {
  TRY_LET(columns::reader* const reader, block.open_fields());
  if (reader != nullptr) return conditions_.test(*reader, condition, absence_matters);
  std::array<field_fit, line_levels> by_level{field_fit::absent};
  for (std::size_t i = 1; i < line_levels; ++i) {
    const bool fits = condition.fits(name(static_cast<line_level>(i)));
    by_level[i] = fits ? field_fit::fits : field_fit::other;
  }
  level_fits_.resize(levels_.size());
  std::ranges::transform(levels_, level_fits_.begin(),
                         [&](line_level l) { return by_level[static_cast<std::size_t>(l)]; });
  return std::span<const field_fit>(level_fits_);
}

// Returns false if some lines can only be tested on their text.
result<bool> line_selector::keep_meeting(columnar_block& block, const where_clause& where,
                                         std::size_t number) {
  const field_condition& condition = where[number];
  bool all_tested = true;
  bool any = false;
  bool absence_matters = false;
  std::unordered_map<const label_set*, std::array<line_verdict, 3>> known;
  for (open_lines& some : open_) {
    some.by_fit.fill(line_verdict::yes);
    if ((some.open >> number & 1) == 0) continue;
    const auto [at, fresh] = known.try_emplace(some.labels, some.by_fit);
    if (fresh && needs_text(condition.name(), some.labels, *choice_)) {
      all_tested = false;
    } else if (fresh) {
      at->second = verdicts_for(condition, some.labels, (some.unwritten >> number & 1) != 0);
      any = true;
      absence_matters = absence_matters || at->second[0] != at->second[1];
    }
    some.by_fit = at->second;
  }
  if (!any) return all_tested;
  TRY_LET(const bool testable, can_test(block, condition));
  if (!testable) return false;
  TRY_LET(const auto fits, fits_of(block, condition, absence_matters));
  for (const open_lines& some : open_) {
    apply_fits(std::span(verdicts_).subspan(some.begin, some.end - some.begin), &fits[some.begin],
               some.by_fit);
  }
  return all_tested;
}

// If the condition tests the pattern, rules out lines by their group's pattern. The remaining lines
// are tested on their text.
result<> line_selector::keep_patterns(columnar_block& block, const where_clause& where,
                                      std::size_t number) {
  constexpr std::size_t few_lines_share = 32;  // It is faster to rebuild so few lines.
  const auto by_shape = [number](const open_lines& some) {
    return (some.open >> number & 1) != 0 && !has_csv_columns(some.labels);
  };
  if (where[number].name().shape_form() != pattern_form::whole || open_.empty() ||
      !std::ranges::all_of(open_, by_shape))
    return {};
  const std::span<const std::uint32_t> lines = lines_with(line_verdict::yes, lines_);
  if (lines.size() <= verdicts_.size() / few_lines_share) return {};
  TRY_LET(columns::reader* const reader, block.open_fields());
  if (reader == nullptr) return {};
  TRY_LET(const auto encoded, shapes_of_selected(block.ref(), *reader, lines));
  if (!encoded) return {};
  std::vector<masked_line> shapes;
  const std::vector<std::uint32_t> shape_of = block_pattern_counts(*encoded).list(shapes);
  std::vector<bool> fails(shapes.size());
  for (std::size_t i = 0; i < shapes.size(); ++i) {
    fails[i] = where[number].holds(field_values{truth::yes, {&shapes[i].text, 1}}) == truth::no;
  }
  for (const std::uint32_t line : lines) {
    if (fails[shape_of[line]]) verdicts_[line] = line_verdict::no;
  }
  return {};
}

result<std::vector<line_verdict>> line_selector::judge_formula(columnar_block& block,
                                                               const word_formula& formula) {
  const std::size_t regex_lines =
      allows_regex_ ? verdicts_.size() - count_verdicts(verdicts_, line_verdict::no) : 0;
  const regex_demand demand{regex_lines, lists_matches_};
  TRY_LET(word_verdicts judged, judge_words(block, formula, demand));
  used_regex_ = used_regex_ || judged.used_regex;
  return std::move(judged.verdicts);
}

// Returns false if some of the remaining lines may not match.
result<bool> line_selector::keep_matching(columnar_block& block, const scan_task& task) {
  if (block.ref().id_parts) return false;  // The ID parts have already left very few lines.
  TRY_LET(std::vector<line_verdict> found, judge_formula(block, task.q.match->formula()));
  change_verdicts(verdicts_, found.data(), unless_no);
  change_verdicts(found, verdicts_.data(), unless_no);
  const std::size_t undecided = used_regex_ ? count_verdicts(found, line_verdict::unknown) : 0;
  // If few lines are known to match, it is faster to check them again than to rebuild lines twice.
  if (undecided > 0 && undecided < count_verdicts(found, line_verdict::yes)) {
    TRY(match_undecided(block, task, found));
  }
  return !has_verdict(found, line_verdict::unknown);
}

// Decides the lines that are unknown in `found` on their text. It stops if the search is cancelled.
result<> line_selector::match_undecided(columnar_block& block, const scan_task& task,
                                        std::vector<line_verdict>& found) {
  lines_.clear();
  for (std::uint32_t line = 0; line < found.size(); ++line) {
    if (found[line] == line_verdict::unknown) lines_.push_back(line);
  }
  TRY_LET(columns::reader* const reader, block.open());
  std::string text;
  TRY(reader->some_lines(lines_, text));
  std::string_view rest = text;
  for (const std::uint32_t line : lines_) {
    if (task.stop) break;
    const bool matches = task.q.match->matches(take_until(rest, '\n'));
    found[line] = matches ? line_verdict::yes : line_verdict::no;
    if (!matches) verdicts_[line] = line_verdict::no;
  }
  return {};
}

// Fills by_words_, and returns the tests whose words alone decide every line.
result<test_bits> line_selector::judge_texts(columnar_block& block, const search_filter& search) {
  by_words_.assign(search.size(), {});
  test_bits decided = 0;
  for (std::size_t test = 0; test < search.size(); ++test) {
    const auto asks = [&](const open_lines& l) { return l.searched && !l.tests.decides(test); };
    const word_formula formula = search.formula(test);
    const bool can_decide = formula.has_words() || (allows_regex_ && formula.has_regex());
    if (!can_decide || std::ranges::none_of(open_, asks)) continue;
    TRY_LET(by_words_[test], judge_formula(block, formula));
    if (!has_verdict(by_words_[test], line_verdict::unknown)) decided |= test_bits{1} << test;
  }
  return decided;
}

result<> line_selector::find_untestable(columnar_block& block, const search_filter& search) {
  untestable_ = 0;
  for (std::size_t test = 0; test < search.size(); ++test) {
    const auto asks = [&](const open_lines& l) { return l.searched && !l.tests.decides(test); };
    if (search.condition(test) == nullptr || std::ranges::none_of(open_, asks)) continue;
    TRY_LET(const bool testable, can_test(block, *search.condition(test)));
    if (!testable) untestable_ |= test_bits{1} << test;
  }
  return {};
}

// Returns false if some lines can only be tested on their text. Tests that need the text count as
// unknown, so the columns may still rule lines out.
result<bool> line_selector::keep_searched(columnar_block& block, const search_filter& search) {
  for (open_lines& some : open_) some.searched = search.holds(some.tests) == truth::unknown;
  TRY_LET(const test_bits decided, judge_texts(block, search));
  TRY(find_untestable(block, search));
  test_bits judged = 0;
  for (std::size_t test = 0; test < search.size(); ++test) {
    if (!by_words_[test].empty()) judged |= test_bits{1} << test;
  }
  bool all_tested = true;
  bool pays = false;
  for (const open_lines& some : open_) {
    if (!some.searched) continue;
    const test_bits skipped =
        tests_needing_text(search, some.tests, some.labels, *choice_, untestable_) & ~decided;
    all_tested = all_tested && skipped == 0;
    pays = pays || skipped == 0 || search.can_fail(some.tests, skipped & ~judged);
  }
  if (!pays) return all_tested;
  std::vector<line_verdict> found;
  TRY(judge(block, search, search.root(), found));
  for (const open_lines& some : open_) {
    for (std::uint32_t line = some.begin; some.searched && line < some.end; ++line) {
      if (all_tested || found[line] == line_verdict::no) {
        verdicts_[line] = std::min(verdicts_[line], found[line]);
      }
    }
  }
  return all_tested;
}

result<> line_selector::judge(columnar_block& block, const search_filter& search,
                              const search_node& node, std::vector<line_verdict>& out) {
  const bool any = node.is == search_node::kind::any;
  out.assign(verdicts_.size(), any ? line_verdict::no : line_verdict::yes);
  if (node.is == search_node::kind::test) {
    TRY(judge_test(block, search, node.test, out));
  }
  std::vector<line_verdict> of_child;
  for (const search_node& child : node.children) {
    TRY(judge(block, search, child, of_child));
    (any ? or_verdicts : and_verdicts)(out, of_child.data());
  }
  if (node.negated) negate_verdicts(out);
  return {};
}

// REQUIRES: every element of `out` is `yes`.
result<> line_selector::judge_test(columnar_block& block, const search_filter& search,
                                   std::size_t test, std::vector<line_verdict>& out) {
  const field_condition* const condition = search.condition(test);
  std::span<const field_fit> fits;
  for (const open_lines& some : open_) {
    if (!some.searched) continue;
    const auto lines = std::span(out).subspan(some.begin, some.end - some.begin);
    if (some.tests.decides(test)) {
      if ((some.tests.met >> test & 1) == 0) std::ranges::fill(lines, line_verdict::no);
    } else if (!by_words_[test].empty()) {
      std::copy_n(&by_words_[test][some.begin], lines.size(), lines.begin());
    } else if ((untestable_ >> test & 1) != 0 ||
               !has_columns_for(condition, some.labels, *choice_)) {
      std::ranges::fill(lines, line_verdict::unknown);
    } else {
      if (fits.empty()) {
        const bool absence_matters = std::ranges::any_of(open_, [condition](const open_lines& l) {
          return l.labels == nullptr || condition->name().has_fallback(l.labels);
        });
        TRY_LET(fits, fits_of(block, *condition, absence_matters));
      }
      const bool unwritten = (some.tests.by_text >> test & 1) == 0;
      apply_fits(lines, &fits[some.begin], verdicts_for(*condition, some.labels, unwritten));
    }
  }
  return {};
}

std::span<const std::uint32_t> line_selector::lines_with(line_verdict verdict,
                                                         std::vector<std::uint32_t>& out) {
  if (!has(verdict)) return {};
  const std::span<const line_verdict> all = verdicts_;
  if (verdict == line_verdict::yes && !has(line_verdict::no) && !has(line_verdict::unknown)) {
    if (all_lines_.size() < all.size()) {
      all_lines_.resize(all.size());
      std::iota(all_lines_.begin(), all_lines_.end(), 0U);
    }
    return std::span(all_lines_).first(all.size());
  }
  out.resize(std::max(out.size(), all.size()));
  std::size_t count = 0;
  // Most lines are usually unwanted, so they are skipped eight at a time.
  static_assert(static_cast<int>(line_verdict::no) == 0);
  for (std::uint32_t line = 0; line < all.size();) {
    const std::size_t end = std::min(all.size(), std::size_t{line} + 8);
    std::uint64_t eight = 1;
    if (end - line == sizeof eight) std::memcpy(&eight, &all[line], sizeof eight);
    if (eight == 0) line += sizeof eight;
    for (; line < end; ++line) {
      out[count] = line;
      count += all[line] == verdict ? 1 : 0;
    }
  }
  return std::span(out).first(count);
}

}  // namespace oklog
