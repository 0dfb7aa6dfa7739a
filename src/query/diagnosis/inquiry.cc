// Converts a query into a single search and finds a correction for each term that matches nothing.
// It then suggests the fewest corrections that produce matches, or else a longer time range.
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "oklog/base/ascii.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"
#include "oklog/query/field_sample.h"
#include "oklog/query/line_groups.h"
#include "oklog/record/pushed_labels.h"
#include "query/diagnosis/evidence.h"
#include "query/search/syntax.h"

namespace oklog {
namespace no_match {
namespace {

constexpr std::size_t examined_terms_max = 8;
constexpr const char* earliest_start = "1970-01-01T00:00:00Z";

parameters only_named(parameters all, std::initializer_list<std::string_view> names) {
  std::erase_if(all, [&](const auto& p) {
    return p.second.empty() || std::ranges::find(names, p.first) == names.end();
  });
  return all;
}

// Returns the text that a regex stands for, or "" if it has an operator other than a single dot.
std::string literal_of_regex(std::string regex) {
  static const re2::RE2 literal(R"((?:[^\\^$*+?()\[\]{}|]|\\[[:punct:]])*)");
  if (!re2::RE2::FullMatch(regex, literal)) return "";
  re2::RE2::GlobalReplace(&regex, R"(\\(.))", R"(\1)");
  return regex;
}

}  // namespace

// The parameters that a search cannot express are kept in `beside`.
struct search_with_extras {
  explicit search_with_extras(const parameters& asked)
      : beside(only_named(asked, {"q", "and", "not", "regex", "invert", "list"})) {
    const auto q = parse_query(only_named(asked, {"q", "regex", "invert"}), wall_time());
    has_words = q && !q->invert && q->patterns.size() <= 1;
    // `oklog grep` sends every pattern as a regex, although most patterns are plain text.
    const auto text_of = [&q](const std::string& p) { return q->regex ? literal_of_regex(p) : p; };
    for (const auto& [name, value] : only_named(asked, {"q", "and", "not"})) {
      has_words = has_words && !text_of(value).empty() && !(q->regex && name == "not");
    }
    as_typed = only_named(asked, {"q", "and", "not", "regex", "invert", "list", "where", "topic"});
    if (has_words) beside = only_named(asked, {"not", "list"});
    for (const auto& [name, value] : only_named(asked, {"search", "where", "q", "and"})) {
      if (name == "search") {
        searches.push_back(value);
        const auto parsed = parse_search_leniently(value);
        if (parsed && !parsed->children.empty()) as_typed.emplace_back(name, search_text(*parsed));
      } else if (name == "where") {
        searches.push_back(term_of_condition(split_condition(value)));
      } else if (has_words) {
        searches.push_back(grammar::in_search_quotes(text_of(value)));
        literals.insert(text_of(value));
      }
    }
  }

  std::vector<std::string> searches;  // All of these must hold.
  std::set<std::string> literals;
  parameters as_typed;  // These select the same lines as the query, apart from `case`.
  parameters beside;
  bool has_words = false;
};

struct reread_search {
  search_term terms;
  std::vector<no_match_reason> habits;
};

namespace {

// Returns no terms if one of the searches exceeds the limits.
reread_search reread(const search_with_extras& question, likelihood least) {
  reread_search out;
  for (const std::string& typed : question.searches) {
    repair ours = without_habits(typed, least);
    if (canonical_search(ours.text).empty()) ours = {{}, typed};
    auto parsed = parse_search_leniently(ours.text);
    if (!parsed || out.terms.children.size() > search_terms_max) return {};
    std::ranges::move(parsed->children, std::back_inserter(out.terms.children));
    std::ranges::move(ours.reasons, std::back_inserter(out.habits));
  }
  return out;
}

// Negated terms are skipped, because they cannot empty the result by matching nothing.
void collect_examined(search_term& term, std::vector<search_term*>& out) {
  if (term.negated || out.size() == examined_terms_max) return;
  // `oklog logs --unit` adds this alternative by itself, so it cannot be a typing mistake.
  if (term.name == std::string("label.").append(inferred_service_label)) return;
  if (!term.is_group()) out.push_back(&term);
  for (search_term& child : term.children) collect_examined(child, out);
}

// Returns true for numbers, hashes and trace IDs, which scripts often search for without a match.
bool resembles_id(const std::string& word) {
  constexpr std::size_t id_digits_min = 16;
  return all_digits(word) || (word.size() >= id_digits_min &&
                              word.find_first_not_of("0123456789abcdefABCDEF-") == word.npos);
}

// Returns true if the pattern looks like search syntax. Other patterns are assumed to be literal.
bool resembles_search(const std::string& pattern) {
  return grammar::contains_any(pattern, "=<>|*") || pattern.find(" OR ") != pattern.npos ||
         pattern.find(" AND ") != pattern.npos;
}

// Scripts often look for a number or a lower-case ID, and need not wait for a second search.
bool may_differ_in_case(const parameters& asked, bool quick) {
  if (!only_named(asked, {"i"}).empty()) return false;
  return std::ranges::any_of(only_named(asked, {"q", "and", "case"}), [quick](const auto& p) {
    return !(quick && resembles_id(p.second) && fold_ascii(p.second) == p.second);
  });
}

using repairs_by_term = std::map<std::string, repair>;  // Keyed by the term's text.

no_match_answer repaired(reread_search search, const repairs_by_term& chosen) {
  no_match_answer out{search.habits};
  std::vector<search_term*> terms;
  collect_examined(search.terms, terms);
  for (search_term* const term : terms) {
    const auto at = chosen.find(term->spelled);
    if (at == chosen.end()) continue;
    std::ranges::copy(at->second.reasons, std::back_inserter(out.reasons));
    if (at->second.text.empty()) continue;
    term->spelled = at->second.text;
    out.changed.append(" ").append(term->spelled);
  }
  if (!out.changed.empty() || !search.habits.empty()) {
    out.search = canonical_search(search_text(search.terms));
    out.changed = search.habits.empty() ? canonical_search(out.changed) : out.search;
  }
  std::set<std::string> told;
  std::erase_if(out.reasons, [&](const no_match_reason& r) { return !told.insert(r.text).second; });
  return out;
}

}  // namespace

class examiner {
 public:
  examiner(const parameters& asked, const format_set& formats)
      : question_(asked),
        quick_(only_named(asked, {"quick"}) == parameters{{"quick", "1"}}),
        has_case_(may_differ_in_case(asked, quick_)),
        tries_older_(only_named(asked, {"older"}) == parameters{{"older", "1"}}),
        topics_(only_named(asked, {"topic"})),
        grouping_(only_named(asked, {"by"})),
        known_(
            only_named(asked, {"from", "to", "topic", "extract", "i", "audit", format_parameter}),
            formats) {}

  evidence& known() { return known_; }

  // The result is final only if this call requests no further probe (see evidence::wanted()).
  no_match_answer explain() {
    if (!grouping_.empty()) return explain_grouping(grouping_.front().second);
    examine_topics();
    no_match_answer answer = corrected();
    if (answer.matches || !tries_older_) return answer;
    const probe_result& ever = matches_since(earliest_start, has_case_);
    answer.none_older = ever.lines.empty() && ever.searched_all;
    if (ever.lines.empty()) return answer;
    const bool any_case = matches_since(earliest_start, false).lines.empty();
    const char* const from = matches_since("7d", any_case).lines.empty() ? earliest_start : "7d";
    return {.reasons = {reason(any_case ? "any_case" : "older")}, .matches = true, .from = from};
  }

 private:
  // Reports the fields in `names` for which no matching line has a value.
  no_match_answer explain_grouping(const std::string& names) {
    constexpr std::size_t sampled_lines = 200;
    parameters asked = question_.as_typed;
    if (known_.probe(asked, sampled_lines).lines.empty() && tries_older_)
      asked.emplace_back("from", "24h");
    const some_lines lines = known_.probe(asked, sampled_lines).lines;
    no_match_answer answer;
    for (const std::string& name : combined_fields(names)) {
      // A bare name would also match a JSON object, which has no value to group by.
      const std::string has_value = term_of_condition({name, "~", "^"});
      if (lines.empty() || name == pattern_field || known_.has_seen(has_value, question_.as_typed))
        continue;
      parameters with_value = asked;
      with_value.emplace_back("search", has_value);
      const probe_result& found = known_.probe(std::move(with_value), 1);
      if (!found.lines.empty()) continue;
      answer.reasons.push_back(
          reason(found.searched_all ? "no_group" : "no_field_seen", {{"name", name}}));
      const std::string similar = join_with(similar_names(name, lines), ", ");
      if (!similar.empty()) answer.reasons.push_back(reason("near", {{"name", similar}}));
    }
    return answer;
  }

  // If the topics have no lines in the range, they become a condition that can be corrected.
  void examine_topics() {
    if (topics_.empty() || has_topics_) return;
    if (!known_.probe({}, 1).lines.empty() || known_.wanted()) return;
    std::string list;
    for (const auto& topic : topics_) list.append(",").append(grammar::spell(topic.second));
    question_.searches.push_back("topic=" + list.substr(1));
    known_.include_all_topics();
    has_topics_ = true;
  }

  const probe_result& matches_since(const char* from, bool any_case) {
    parameters asked = question_.as_typed;
    if (any_case) asked.emplace_back("i", "fold");
    asked.emplace_back("from", from);
    return known_.probe(std::move(asked), 1);
  }

  no_match_answer corrected() {
    const reread_search careful = reread(question_, likelihood::certain);
    if (careful.terms.children.empty() && !question_.searches.empty()) return {};
    if (finds_in_any_case()) return {.reasons = {reason("any_case")}, .matches = true};
    if (no_match_answer answer = with_escapes(careful); answer.matches) return answer;
    const reread_search bold = reread(question_, likelihood::probable);
    if (no_match_answer answer = tried(careful, {}); answer.matches) return answer;
    if (bold.habits.size() > careful.habits.size()) {
      if (no_match_answer answer = tried(bold, {}); answer.matches) return answer;
      if (no_match_answer answer = with_fewest_repairs(bold); answer.matches) return answer;
    }
    return with_fewest_repairs(careful);
  }

  bool finds_in_any_case() {
    parameters folded = question_.as_typed;
    folded.emplace_back("i", "fold");
    return has_case_ && !known_.probe(std::move(folded), 1).lines.empty();
  }

  // A search decodes JSON escapes by itself. Other escapes must be typed as they are in the line.
  no_match_answer with_escapes(reread_search search) {
    std::vector<search_term*> terms;
    collect_examined(search.terms, terms);
    std::erase_if(terms, [](const search_term* t) {
      return t->kind != term_kind::text || percent_encode(t->values.front()) == t->values.front();
    });
    repairs_by_term any;
    for (const search_term* const term : terms) {
      any[term->spelled].text = "/" + regex_of_any_spelling(term->values.front()).append("/");
    }
    const some_lines lines = known_.sample(repaired(search, any).search, question_.beside);
    if (lines.empty()) return {};
    const bool decoded = known_.has_seen(search_text(search.terms), question_.beside);
    repairs_by_term chosen;
    for (const search_term* const term : terms) {
      const std::string& word = term->values.front();
      const std::string found = first_match(regex_of_any_spelling(word), lines.front().text);
      if (!grammar::contains_any(found, "\\%+") || fold_ascii(found) == fold_ascii(word)) continue;
      chosen[term->spelled] = {{reason("escaped", {{"text", word}, {"value", found}})},
                               decoded ? term->spelled : grammar::spell(found)};
    }
    return tried(search, chosen);
  }

  no_match_answer tried(const reread_search& search, const repairs_by_term& chosen) {
    no_match_answer answer = repaired(search, chosen);
    answer.has_words = question_.has_words;
    answer.has_topics = has_topics_;
    answer.matches = known_.finds(answer.search, question_.beside);
    return answer;
  }

  no_match_answer with_fewest_repairs(reread_search search) {
    std::vector<search_term*> terms;
    collect_examined(search.terms, terms);
    repairs_by_term all;
    for (const search_term* const term : terms) {
      if (auto one = repair_of(*term, terms.size() == 1)) all[term->spelled] = std::move(*one);
    }
    // One correction is enough if the other terms are alternatives to the corrected term.
    for (const auto& one : all) {
      if (no_match_answer answer = tried(search, {one}); answer.matches) return answer;
    }
    repairs_by_term certain = all;
    std::erase_if(certain, [](const auto& one) { return one.second.is != likelihood::certain; });
    no_match_answer least = tried(search, certain);
    if (least.matches) return least;
    for (const auto& one : all) {
      repairs_by_term more = certain;
      more.insert(one);
      if (no_match_answer answer = tried(search, more); answer.matches) return answer;
    }
    const no_match_answer most = tried(search, all);
    return most.matches ? most : least;
  }

  std::optional<repair> repair_of(const search_term& term, bool alone) {
    if (const auto at = settled_.find(term.spelled); at != settled_.end()) return at->second;
    if (known_.wanted()) return std::nullopt;
    const bool on_field = !term.name.empty();
    std::optional<repair> best =
        best_of(on_field ? ideas_for_condition(term) : ideas_for_text(term));
    const bool solved = best && best->is != likelihood::guess && known_.has_seen(best->text);
    if (on_field && !solved && term.name != pattern_field && !known_.has_seen(term.spelled)) {
      if (auto other = repair_by_values(term, known_)) best = std::move(other);
    }
    // Suggest nothing if lines outside the sample match this term, because it is not the problem.
    const bool known_to_fail = alone && question_.beside.empty();
    if (best && on_field && !known_to_fail && known_.finds(term.spelled)) best.reset();
    if (!known_.wanted()) settled_[term.spelled] = best;
    return best;
  }

  // Returns the first correction that has matches on its own, or else the first `certain` one.
  std::optional<repair> best_of(const repairs& ideas) {
    for (const repair& idea : ideas) {
      const bool at_hand = quick_ && idea.is == likelihood::guess;
      if (at_hand ? known_.has_seen(idea.text) : known_.finds(idea.text)) return idea;
    }
    const auto certain = std::ranges::find(ideas, likelihood::certain, &repair::is);
    if (certain == ideas.end()) return std::nullopt;
    return *certain;
  }

  repairs ideas_for_condition(const search_term& term) {
    if (term.name == pattern_field) return {};
    const probe_result& with_field = known_.lines_with(term.name);
    if (known_.has_seen(term.spelled)) return {};
    repairs by_spelling = repairs_of_value(term);
    repairs ideas = repairs_of_field(term, with_field.lines);
    if (with_field.lines.empty() && lacks_in_sample(term.name)) {
      const no_match_reason missing =
          reason(with_field.searched_all ? "no_field" : "no_field_seen", {{"name", term.name}});
      ideas = repairs_of_name(term, missing, known_.any_lines(), known_.label_names());
      for (repair& idea : by_spelling) {
        idea.reasons.insert(idea.reasons.begin(), missing);
        idea.is = ideas.back().is;
      }
    }
    std::ranges::move(by_spelling, std::back_inserter(ideas));
    return ideas;
  }

  bool lacks_in_sample(const std::string& field) {
    return !known_.any_lines().empty() && !known_.has_seen(term_of_condition({field, "", ""}));
  }

  repairs ideas_for_text(const search_term& term) {
    const std::string& word = term.values.front();
    const bool literal = question_.literals.contains(word);
    repairs ideas;
    if (!quick_ || !literal || resembles_search(word)) ideas = repairs_of_text(term, literal);
    if (quick_ && !ideas.empty()) (void)known_.any_lines();  // Needed to test guesses.
    if (term.kind != term_kind::text || grammar::contains_any(word, " =\"")) return ideas;
    if (quick_ && resembles_id(word)) return ideas;
    for (const probed_line& line : lines_labelled(word)) {
      std::ranges::move(repairs_by_label(word, line), std::back_inserter(ideas));
    }
    return ideas;
  }

  // This probe uses indexes, so it reads no text unless a label has this value.
  some_lines lines_labelled(const std::string& value) {
    std::string any;
    std::size_t tests = 0;
    for (const std::string& name : known_.label_names()) {
      if (is_internal_label(name) && name != inferred_service_label) continue;
      const std::string term =
          term_of_condition({name == "topic" ? name : "label." + name, "=", value});
      if (++tests > search_tests_max || any.size() + term.size() > search_bytes_max / 2) break;
      any.append(any.empty() ? "" : " OR ").append(term);
    }
    if (any.empty()) return {};
    return known_.probe({{"search", any}, {"i", quick_ ? "0" : "1"}}, 1).lines;
  }

  search_with_extras question_;
  const bool quick_;
  const bool has_case_;  // True if some word is matched case-sensitively.
  const bool tries_older_;
  const parameters topics_;
  const parameters grouping_;
  bool has_topics_ = false;  // True if the topics have become a condition.
  evidence known_;
  std::map<std::string, std::optional<repair>> settled_;
};

}  // namespace no_match

no_match_inquiry::no_match_inquiry(const parameters& asked, const format_set& formats)
    : examiner_(std::make_unique<no_match::examiner>(asked, formats)) {}
no_match_inquiry::~no_match_inquiry() = default;

std::optional<line_probe> no_match_inquiry::next() {
  answer_ = examiner_->explain();
  return examiner_->known().wanted();
}

void no_match_inquiry::take(probe_result found) {
  examiner_->known().take(std::move(found));
}

}  // namespace oklog
