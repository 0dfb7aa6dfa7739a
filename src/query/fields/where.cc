#include "oklog/query/where.h"

#include <algorithm>
#include <set>

#include "oklog/base/error_cause.h"
#include "oklog/base/query_problem.h"
#include "oklog/base/text.h"
#include "oklog/query/derived_labels.h"
#include "oklog/query/search_filter.h"
#include "oklog/record/unknown_labels.h"

namespace oklog {
namespace {

// The reader is thread-local, so that its buffers are reused from record to record.
field_reader& reader() {
  thread_local field_reader one;
  return one;
}

// Three-valued logical AND, in which `no` overrides `unknown`, and `unknown` overrides `yes`.
void unite(wanted& all, truth one) {
  if (one == truth::no) all = wanted::no;
  if (one == truth::unknown && all == wanted::yes) all = wanted::unknown;
}

// Returns the names of the labels that the stream's sender could not determine.
std::string_view unlearned_names(const label_set* labels) {
  const std::string* const names = labels != nullptr ? labels->find(unknown_names_label) : nullptr;
  return names != nullptr ? std::string_view(*names) : std::string_view();
}

bool asks_one_of(const field_condition& one, std::string_view names) {
  const field_name& asked = one.name();
  while (!names.empty() && asked.asks_labels()) {
    const std::string_view name = take_until(names, ',');
    if (asked.is_derived() ? clean_name(name) == asked.name() : name == asked.name()) return true;
  }
  return false;
}

test_bits tests_of_names(const search_filter& search, std::string_view names) {
  test_bits tests = 0;
  for (std::size_t i = 0; !names.empty() && i < search.size(); ++i) {
    const field_condition* const test = search.condition(i);
    if (test != nullptr && asks_one_of(*test, names)) tests |= test_bits{1} << i;
  }
  return tests;
}

bool waits_for_topic(const field_condition& one, const label_set* labels) {
  return one.name().is_derived() && reader().find(one.name(), {{}, labels}).there == truth::unknown;
}

// Returns the undecided tests that the stream's fallback values, such as `service_name`, may meet.
test_bits tests_for_service(const search_filter& search, const where_clause::choice& c) {
  test_bits tests = 0;
  for (std::size_t i = 0; i < search.size(); ++i) {
    const field_condition* const test = search.condition(i);
    if (test != nullptr && test->name().has_fallback(c.by)) tests |= test_bits{1} << i;
  }
  return tests & ~(c.tests.met | c.tests.failed | c.tests.by_text);
}

bool fails_by_service(const field_condition& one, const record_origin& origin) {
  if (!one.name().is_service() || origin.labels == nullptr) return false;
  // The lines of a text file have no topic, so they cannot inherit a service from it.
  if (one.name().has_fallback(origin.labels) && !one.name().fallback(origin)) return true;
  return !one.may_hold_unwritten(origin);
}

// Combines the states of a stream's label sets. A test is met if either set meets it.
search_state either_set(const search_state& a, const search_state& b) {
  search_state both = a.common(b);
  both.met = a.met | b.met;
  return both;
}

}  // namespace

result<where_clause> where_clause::make(const std::vector<std::string>& conditions,
                                        bool ignore_case, const extraction& extracted) {
  if (conditions.size() > conditions_max) {
    const std::string text =
        "at most " + std::to_string(conditions_max) + " conditions are allowed";
    return at_parameter("where", with_query_problem(fail(errc::invalid, text), "size"));
  }
  where_clause all;
  for (const std::string& text : conditions) {
    TRY_LET(field_condition c, field_condition::make(text, ignore_case, extracted));
    all.asks_derived_ = all.asks_derived_ || c.name().is_derived();
    all.asks_topics_ = all.asks_topics_ || c.name().is_topic();
    all.asks_labels_ = all.asks_labels_ || c.name().asks_labels();
    all.asks_text_ = all.asks_text_ || c.name().asks_text();
    all.asks_labels_alone_ =
        all.asks_labels_alone_ || (c.name().asks_labels() && !c.name().asks_text());
    all.conditions_.push_back(std::make_shared<const field_condition>(std::move(c)));
  }
  return all;
}

result<> where_clause::set_search(std::shared_ptr<const search_filter> search) {
  if (conditions_.size() == conditions_max) {
    const std::string text = "at most " + std::to_string(conditions_max - 1) +
                             " conditions can be combined with this search";
    return with_query_problem(fail(errc::invalid, text), "size");
  }
  for (std::size_t i = 0; i < search->size(); ++i) {
    const field_condition* const c = search->condition(i);
    asks_derived_ = asks_derived_ || (c != nullptr && c->name().is_derived());
    asks_topics_ = asks_topics_ || (c != nullptr && c->name().is_topic());
    asks_labels_ = asks_labels_ || (c != nullptr && c->name().asks_labels());
  }
  asks_text_ = true;
  search_ = std::move(search);
  return {};
}

std::vector<std::string> where_clause::texts() const {
  std::vector<std::string> texts;
  for (const condition& c : conditions_) texts.push_back(c->text());
  return texts;
}

std::size_t where_clause::asking_text() const {
  return static_cast<std::size_t>(
      std::count_if(conditions_.begin(), conditions_.end(),
                    [](const condition& c) { return c->name().asks_text(); }));
}

bool where_clause::asks_patterns() const {
  return std::ranges::any_of(conditions_,
                             [](const condition& c) { return c->name().is_pattern(); });
}

std::vector<const field_name*> where_clause::fields() const {
  std::vector<const field_name*> all;
  for (const condition& c : conditions_) all.push_back(&c->name());
  for (std::size_t i = 0; search_ && i < search_->size(); ++i) {
    if (const field_condition* const test = search_->condition(i)) all.push_back(&test->name());
  }
  return all;
}

bool where_clause::wants_topic(std::string_view topic) const {
  if (!asks_topics_) return true;
  if (search_ && search_->holds(search_->narrow({}, topic, 0)) == truth::no) return false;
  return std::all_of(conditions_.begin(), conditions_.end(), [topic](const condition& c) {
    return !c->name().is_topic() || c->holds(reader(), {topic, nullptr}) == truth::yes;
  });
}

where_clause::choice where_clause::with_tests(choice c, const search_state& tests) const {
  const test_bits unlearned = tests_of_names(*search_, unlearned_names(c.by));
  c.tests = {tests.met & ~unlearned, tests.failed & ~unlearned, tests.by_text & ~unlearned};
  const truth holds = search_->holds(c.tests);
  if (holds == truth::no) return {wanted::no};
  if (unlearned != 0) unite(c.is, holds);
  c.open = holds == truth::yes || unlearned != 0 ? c.open & ~search_bit() : c.open | search_bit();
  return c;
}

// Evaluates the conditions on derived labels and `service_name`, now that the topic is known.
where_clause::choice where_clause::derive(choice c, std::string_view topic) const {
  for (std::size_t i = 0; i < conditions_.size(); ++i) {
    if ((c.unwritten >> i & 1) != 0 && fails_by_service(*conditions_[i], {topic, c.by})) {
      c.unwritten &= ~(condition_bits{1} << i);
    }
    if ((c.open >> i & 1) == 0 || !conditions_[i]->name().is_derived()) continue;
    unite(c.is, conditions_[i]->holds(reader(), {topic, c.by}));
    c.open &= ~(condition_bits{1} << i);
  }
  if (c.is == wanted::no) return {wanted::no};
  for (std::size_t i = 0; leaves_search_open(c) && i < search_->size(); ++i) {
    const field_condition* const test = search_->condition(i);
    if (test == nullptr || c.tests.decides(i)) continue;
    if (fails_by_service(*test, {topic, c.by})) c.tests.by_text |= test_bits{1} << i;
    if (!test->name().is_derived()) continue;
    const truth holds = test->holds(reader(), {topic, c.by});
    if (holds == truth::yes) c.tests.met |= test_bits{1} << i;
    if (holds == truth::no) c.tests.failed |= test_bits{1} << i;
  }
  return c;
}

where_clause::choice where_clause::narrow_search(const choice& of_stream, std::string_view topic,
                                                 test_bits absent) const {
  return with_tests(of_stream, search_->narrow(of_stream.tests, topic, absent));
}

// Evaluates either the negated conditions, or the positive ones and the search.
where_clause::choice where_clause::ask(const label_set* labels, bool negated) const {
  choice c{wanted::yes, 0, labels};
  const std::string_view unlearned = unlearned_names(labels);
  for (std::size_t i = 0; i < conditions_.size() && c.is != wanted::no; ++i) {
    const field_condition& one = *conditions_[i];
    if (one.name().is_topic() || one.negated() != negated) continue;
    const truth holds = one.holds(reader(), {{}, labels});
    if (asks_one_of(one, unlearned)) {
      unite(c.is, truth::unknown);
    } else if (holds == truth::unknown && one.name().asks_text()) {
      c.open |= condition_bits{1} << i;
      if (one.may_hold_unwritten({{}, labels})) c.unwritten |= condition_bits{1} << i;
      if (one.needs_format_words(labels)) c.formatted |= condition_bits{1} << i;
    } else if (holds == truth::unknown && waits_for_topic(one, labels)) {
      c.open |= condition_bits{1} << i;
    } else {
      unite(c.is, holds);
    }
  }
  if (c.is == wanted::no) return {wanted::no};
  if (!search_ || negated) return c;
  c = with_tests(c, search_->by_labels(labels));
  if (tests_for_service(*search_, c) != 0) c.unwritten |= search_bit();
  return c;
}

where_clause::choice where_clause::decide(const label_set* labels) const {
  const choice excluding = ask(labels, true);
  choice c = ask(labels, false);
  if (excluding.is == wanted::no || c.is == wanted::no) return {wanted::no};
  if (excluding.is == wanted::unknown) c.is = wanted::unknown;
  c.open |= excluding.open;
  c.unwritten |= excluding.unwritten;
  return c;
}

where_clause::choice where_clause::decide(std::string_view topic, std::uint64_t stream,
                                          const stream_labels* some,
                                          const stream_labels* others) const {
  bool known = false;
  choice best{wanted::no};
  choice excluding;
  search_state tests;
  const auto look = [&](const label_set& set) {
    if (search_) {
      const search_state of_set = search_->by_labels(&set);
      tests = known ? either_set(tests, of_set) : of_set;
    }
    known = true;
    const choice out = ask(&set, true);
    if (out.is == wanted::unknown) excluding.is = wanted::unknown;
    excluding.open |= out.open;
    excluding.unwritten |= out.unwritten;
    const choice in = ask(&set, false);
    const bool better = best.is == wanted::no || (best.open != 0 && in.open == 0);
    if (in.is != wanted::no && better) best = in;
    return out.is == wanted::no;
  };
  const bool excluded = (some != nullptr && some->any_of(topic, stream, look)) ||
                        (others != nullptr && others->any_of(topic, stream, look));
  if (!known) return decide(nullptr);
  if (excluded || best.is == wanted::no) return {wanted::no};
  if (excluding.is == wanted::unknown) best.is = wanted::unknown;
  best.open |= excluding.open;
  best.unwritten |= excluding.unwritten;
  return search_ ? with_tests(best, tests) : best;
}

wanted where_clause::without_text(const choice& of_stream) const {
  if (of_stream.open == 0 || of_stream.is == wanted::no) return of_stream.is;
  if (of_stream.by == nullptr) return wanted::unknown;
  for (std::size_t i = 0; i < conditions_.size(); ++i) {
    const field_condition& one = *conditions_[i];
    const bool fits = one.name().has_fallback(of_stream.by) && (of_stream.unwritten >> i & 1) != 0;
    const bool holds = fits != one.negated();
    if ((of_stream.open >> i & 1) != 0 && !holds) return wanted::no;
  }
  if (!leaves_search_open(of_stream)) return of_stream.is;
  search_state tests = of_stream.tests;
  tests.met |= tests_for_service(*search_, of_stream);
  return search_->may_hold_without_text(tests) ? of_stream.is : wanted::no;
}

wanted where_clause::decide(const choice& of_stream, std::string_view text) const {
  wanted all = of_stream.is;
  for (std::size_t i = 0; i < conditions_.size() && all != wanted::no; ++i) {
    if ((of_stream.open >> i & 1) == 0) continue;
    const bool unwritten = (of_stream.unwritten >> i & 1) != 0;
    unite(all, conditions_[i]->holds_in_stream(reader(), of_stream.by, unwritten, text));
  }
  if (all != wanted::no && leaves_search_open(of_stream)) {
    unite(all, search_->holds(of_stream.tests, of_stream.by, text));
  }
  return all;
}

wanted where_clause::decide(const record_view& r) const {
  if (!wants_topic(r.topic)) return wanted::no;
  return decide(narrow(decide(origin_of(r).labels), r.topic), r.text);
}

std::vector<needed_literal> where_clause::needed(condition_bits open) const {
  std::vector<needed_literal> all;
  for (std::size_t i = 0; i < conditions_.size(); ++i) {
    if ((open >> i & 1) == 0) continue;
    const std::vector<needed_literal>& some = conditions_[i]->needed();
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

std::optional<matcher> where_clause::finder(condition_bits open) const {
  match_options words;
  for (std::size_t i = 0; i < conditions_.size(); ++i) {
    const field_condition& one = *conditions_[i];
    if ((open >> i & 1) == 0 || one.words().empty()) continue;
    words.also.insert(words.also.end(), one.words().begin(), one.words().end());
    words.ignore_case = words.ignore_case || one.words_in_any_case();
  }
  if (words.also.empty()) return std::nullopt;
  auto made = matcher::make({}, words);
  if (!made) return std::nullopt;  // There are too many words, so check every line.
  return std::move(*made);
}

}  // namespace oklog
