#include "oklog/query/search_filter.h"

#include <algorithm>
#include <bit>

#include "oklog/base/query_problem.h"
#include "oklog/query/spellings.h"
#include "oklog/query/word_formula.h"
#include "query/match/spelled_words.h"
#include "query/search/syntax.h"

namespace oklog {
namespace {

// Only Latin, Greek and Cyrillic letters count, because Chinese has no spaces between words.
constexpr std::string_view not_alphanumeric = "[^0-9A-Za-z\\x{c0}-\\x{52f}]";

field_reader& search_reader() {
  thread_local field_reader one;
  return one;
}

constexpr test_bits bit_of_test(std::size_t test) {
  return test_bits{1} << test;
}

template <class Fn>
truth evaluate_node(const search_node& node, const Fn& test) {
  const truth decisive = node.is == search_node::kind::any ? truth::yes : truth::no;
  truth value = decisive == truth::yes ? truth::no : truth::yes;
  if (node.is == search_node::kind::test) value = test(node.test);
  for (const search_node& child : node.children) {
    const truth one = evaluate_node(child, test);
    if (one == decisive || one == truth::unknown) value = one;
    if (one == decisive) break;
  }
  if (!node.negated || value == truth::unknown) return value;
  return value == truth::yes ? truth::no : truth::yes;
}

truth known_truth(const search_state& known, std::size_t test) {
  if (!known.decides(test)) return truth::unknown;
  return (known.met & bit_of_test(test)) != 0 ? truth::yes : truth::no;
}

bool can_become(bool value, const search_node& node, const search_state& known, test_bits skipped) {
  value = value != node.negated;
  if (node.is == search_node::kind::test) {
    if (known.decides(node.test)) return (known_truth(known, node.test) == truth::yes) == value;
    return (skipped & bit_of_test(node.test)) == 0;
  }
  const auto can = [&](const search_node& child) {
    return can_become(value, child, known, skipped);
  };
  const bool one_suffices = (node.is == search_node::kind::any) == value;
  return one_suffices ? std::ranges::any_of(node.children, can)
                      : std::ranges::all_of(node.children, can);
}

const std::string& longest_of(const std::vector<std::string>& words) {
  return *std::ranges::max_element(words, {}, &std::string::size);
}

std::size_t shortest_size(const std::vector<std::string>& words) {
  if (words.empty()) return std::string::npos;
  return std::ranges::min_element(words, {}, &std::string::size)->size();
}

std::string regex_of_whole_words(const std::vector<text_parts>& texts, bool any_case) {
  std::string any;
  for (const text_parts& parts : texts) {
    any.append(any.empty() ? "" : "|").append(grammar::regex_of_parts(parts, any_case));
    if (!parts.back().empty()) any.append("(?:$|").append(not_alphanumeric).append(")");
  }
  return "(?:^|" + std::string(not_alphanumeric) + ")(?:" + any + ")";
}

std::size_t tests_in_term(const search_term& term) {
  std::size_t tests = term.conditions.size();
  if (!term.texts.empty() || term.kind == term_kind::regex) ++tests;
  for (const search_term& child : term.children) tests += tests_in_term(child);
  return tests;
}

bool asks_only_text(const search_term& term) {
  return term.conditions.empty() && std::ranges::all_of(term.children, asks_only_text);
}

}  // namespace

struct search_filter::one_test {
  std::optional<field_condition> condition;
  std::optional<matcher> words;          // A quick test for the words that the line must contain.
  std::optional<matcher> regex;          // Set for a text test if its words are not enough.
  std::optional<needed> literals;        // Set for a text test.
  std::vector<std::string> one_of;       // A match contains one of these. Empty if unknown.
  std::optional<spelled_words> spelled;  // Replaces `words` in a text test.
  bool regex_reads_escapes = false;
  std::vector<one_test> bundled;  // Several texts that count as one test.
  search_node bundle;             // The tree that combines the tests in `bundled`.

  bool holds_in(std::string_view text) const {
    if (!bundled.empty()) {
      const auto one = [&](std::size_t i) {
        return bundled[i].holds_in(text) ? truth::yes : truth::no;
      };
      return evaluate_node(bundle, one) == truth::yes;
    }
    if (spelled && !spelled->occur_in(text)) return false;
    return !regex || regex->matches(text) ||
           (regex_reads_escapes && matches_unescaped(*regex, text));
  }
};

class search_filter::builder {
 public:
  builder(search_filter& out, const extraction& extracted) : out_(out), extracted_(extracted) {}

  // If there are too many tests, all texts with escapable characters are bundled into one test.
  result<search_node> root_of(const search_term& search) {
    if (tests_in_term(search) <= search_tests_max) return node_of(search);
    search_term texts{search.kind};
    search_term others{search.kind};
    for (const search_term& child : search.children) {
      (asks_only_text(child) && has_escapable_text(child) ? texts : others)
          .children.push_back(child);
    }
    if (texts.children.empty()) return node_of(search);
    search_node root{kind_of(search), search.negated};
    TRY_LET(root.children.emplace_back(), node_of(others));
    one_test test;
    TRY_LET(test.bundle, bundle_of(texts, test.bundled));
    TRY_LET(const matcher any_line, matcher::make("", false));
    test.literals = needed::of(any_line);
    TRY(add(std::move(test), texts, root));
    return root;
  }

 private:
  static search_node::kind kind_of(const search_term& term) {
    const bool any = term.kind == term_kind::any || term.kind == term_kind::field_or_text;
    return any ? search_node::kind::any : search_node::kind::all;
  }

  result<search_node> bundle_of(const search_term& term, std::vector<one_test>& tests) const {
    if (!term.is_group()) {
      TRY_LET(tests.emplace_back(), term.texts.empty() ? regex_test(term) : text_test(term));
      return search_node{search_node::kind::test, term.negated, tests.size() - 1};
    }
    search_node node{kind_of(term), term.negated};
    for (const search_term& child : term.children) {
      TRY_LET(node.children.emplace_back(), bundle_of(child, tests));
    }
    return node;
  }

  result<search_node> node_of(const search_term& term) {
    search_node node{kind_of(term), term.negated};
    node.children.reserve(term.children.size() + 2);
    for (const search_term& child : term.children) {
      TRY_LET(node.children.emplace_back(), node_of(child));
    }
    for (const std::string& condition : term.conditions) {
      TRY_LET(one_test test, condition_test(condition));
      TRY(add(std::move(test), term, node));
    }
    if (!term.texts.empty() || term.kind == term_kind::regex) {
      TRY_LET(one_test test, term.texts.empty() ? regex_test(term) : text_test(term));
      TRY(add(std::move(test), term, node));
    }
    if (node.children.size() != 1) return node;
    search_node only = std::move(node.children.front());
    only.negated = only.negated != node.negated;
    return only;
  }

  result<> add(one_test test, const search_term& term, search_node& parent) {
    const std::size_t number = out_.tests_.size();
    if (number == search_tests_max) {
      const std::string text = "the search has more than " + std::to_string(search_tests_max) +
                               " terms that are in brackets, are joined by OR or contain a colon "
                               "(terms with a colon count twice)";
      return with_query_problem(fail(errc::invalid, text), "size");
    }
    const test_bits bit = bit_of_test(number);
    if (!test.condition) out_.texts_ |= bit;
    if (term.conditions.empty()) out_.plain_texts_ |= bit;
    if (test.condition && test.condition->name().is_topic()) out_.topics_ |= bit;
    out_.tests_.push_back(std::move(test));
    parent.children.push_back({search_node::kind::test, false, number});
    return {};
  }

  result<one_test> condition_test(const std::string& text) const {
    one_test test;
    TRY_LET(test.condition, field_condition::make(text, out_.ignore_case_, extracted_));
    const std::vector<std::string>& words = test.condition->words();
    if (words.empty()) return test;
    test.one_of = {longest_of(words)};
    TRY_LET(test.words,
            matcher::make(test.one_of, {.ignore_case = test.condition->words_in_any_case()}));
    return test;
  }

  result<one_test> regex_test(const search_term& term) const {
    one_test test;
    TRY_LET(test.regex, matcher::make(term.values, {true, out_.ignore_case_}));
    test.literals = needed::of(*test.regex);
    return test;
  }

  result<one_test> text_test(const search_term& term) const {
    one_test test;
    std::vector<std::string> words;
    words.reserve(term.texts.size());
    for (const text_parts& parts : term.texts) words.push_back(longest_of(parts));
    const bool simple = !out_.exact_case_ && !out_.ignore_case_;
    const match_options cased{.ignore_case = simple || out_.ignore_case_, .simple_case = simple};
    TRY_LET(test.spelled, spelled_words::make(std::move(words), cased));
    test.literals = test.spelled->needed_in_block();
    test.one_of = test.spelled->clues();
    // A whole-word search must also decode escapes, because a word may follow an escaped line feed.
    test.regex_reads_escapes = term.kind == term_kind::field_or_text || has_escapable_text(term);
    if (term.kind == term_kind::text) return test;
    const std::string regex = term.kind == term_kind::wildcard
                                  ? grammar::regex_of_parts(term.texts.front(), simple)
                                  : regex_of_whole_words(term.texts, simple);
    TRY_LET(test.regex, matcher::make({regex}, {true, out_.ignore_case_}));
    return test;
  }

  search_filter& out_;
  const extraction& extracted_;
};

search_filter::search_filter() = default;
search_filter::~search_filter() = default;

result<std::shared_ptr<const search_filter>> search_filter::make(const search_term& search,
                                                                 const search_setting& setting,
                                                                 const extraction& extracted) {
  auto filter = std::make_shared<search_filter>();
  filter->text_ = search_text(search);
  filter->search_ = search;
  filter->exact_case_ = setting.exact_case;
  filter->ignore_case_ = setting.ignore_case;
  TRY_LET(filter->root_, builder(*filter, extracted).root_of(search));
  return std::shared_ptr<const search_filter>(std::move(filter));
}

result<std::shared_ptr<const search_filter>> search_filter::with_fields(
    const extraction& extracted) const {
  return make(search_, {.exact_case = exact_case_, .ignore_case = ignore_case_}, extracted);
}

std::size_t search_filter::size() const {
  return tests_.size();
}

const field_condition* search_filter::condition(std::size_t test) const {
  return tests_[test].condition ? &*tests_[test].condition : nullptr;
}

const needed* search_filter::needed_by_text(std::size_t test) const {
  return tests_[test].literals ? &*tests_[test].literals : nullptr;
}

word_formula search_filter::formula(std::size_t test) const {
  const one_test& one = tests_[test];
  if (!one.spelled) return one.regex ? one.regex->formula() : word_formula();
  return one.regex ? word_formula::only_if(one.spelled->formula()) : one.spelled->formula();
}

search_state search_filter::by_labels(const label_set* labels) const {
  search_state known;
  for (std::size_t i = 0; i < tests_.size(); ++i) {
    const field_condition* const one = condition(i);
    if (one == nullptr || one->name().is_topic()) continue;
    const field_name& name = one->name();
    const truth value = one->holds(search_reader(), {{}, labels});
    if (value == truth::yes) known.met |= bit_of_test(i);
    if (value == truth::no) known.failed |= bit_of_test(i);
    const bool elsewhere = name.asks_labels() && (labels == nullptr || name.is_derived() ||
                                                  one->may_hold_unwritten({{}, labels}));
    if (value == truth::unknown && !elsewhere) known.by_text |= bit_of_test(i);
  }
  return known;
}

search_state search_filter::narrow(search_state known, std::string_view topic,
                                   test_bits absent) const {
  known.failed |= absent & (known.by_text | texts_);
  known.by_text &= ~known.failed;
  for (test_bits left = topics_; left != 0; left &= left - 1) {
    const auto i = static_cast<std::size_t>(std::countr_zero(left));
    const bool met = condition(i)->holds(search_reader(), {topic, nullptr}) == truth::yes;
    (met ? known.met : known.failed) |= bit_of_test(i);
  }
  return known;
}

truth search_filter::holds(const search_state& known) const {
  return evaluate_node(root_, [&known](std::size_t i) { return known_truth(known, i); });
}

truth search_filter::holds(const search_state& known, const label_set* labels,
                           std::string_view text) const {
  return evaluate_node(root_, [&](std::size_t i) {
    if (known.decides(i)) return known_truth(known, i);
    const one_test& test = tests_[i];
    const bool needs_words = ((known.by_text | texts_) & bit_of_test(i)) != 0;
    if (needs_words && test.words && !test.words->matches(text)) return truth::no;
    if (test.condition) {
      return test.condition->holds_in_stream(search_reader(), labels, !needs_words, text);
    }
    return test.holds_in(text) ? truth::yes : truth::no;
  });
}

bool search_filter::may_hold_without_text(const search_state& known) const {
  return holds({known.met, known.failed | ~(known.met | plain_texts_)}) != truth::no;
}

bool search_filter::can_fail(const search_state& known, test_bits skipped) const {
  return can_become(false, root_, known, skipped);
}

// Every line that matches `node` has one of the returned words. An empty list means none matches.
search_filter::word_choice search_filter::words_of(const search_node& node,
                                                   const search_state& known) const {
  if (node.negated) return std::nullopt;
  if (node.is == search_node::kind::test) {
    const test_bits bit = bit_of_test(node.test);
    if ((known.failed & bit) != 0) return std::vector<std::string>();
    const std::vector<std::string>& words = tests_[node.test].one_of;
    const bool required = ((known.by_text | texts_) & bit) != 0 && !words.empty();
    return required ? word_choice(words) : std::nullopt;
  }
  word_choice chosen;
  for (const search_node& child : node.children) {
    word_choice words = words_of(child, known);
    if (node.is == search_node::kind::any && !words) return std::nullopt;
    if (node.is == search_node::kind::any && chosen) {
      chosen->insert(chosen->end(), words->begin(), words->end());
    } else if (words && (!chosen || shortest_size(*words) > shortest_size(*chosen))) {
      chosen = std::move(words);
    }
  }
  return chosen;
}

std::optional<matcher> search_filter::finder(const search_state& known) const {
  word_choice words = words_of(root_, known);
  if (!words || words->empty()) return std::nullopt;
  auto made = matcher::make(std::move(*words), {.ignore_case = true, .simple_case = !ignore_case_});
  if (!made) return std::nullopt;  // There are too many words, so check every line.
  return std::move(*made);
}

}  // namespace oklog
