#include "oklog/query/matcher.h"

#include <algorithm>

#include "oklog/base/find_bytes.h"
#include "oklog/base/query_problem.h"
#include "oklog/query/entry_list.h"
#include "query/match/line_plan.h"
#include "query/match/line_search.h"

namespace oklog {
namespace {

using texts = std::vector<std::string>;

line_hit hit_of(std::size_t begin, std::size_t end) {
  return {static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end - begin)};
}

template <class Fn>
void for_all_lines(std::string_view text, std::size_t begin, std::size_t end, Fn&& fn) {
  while (begin < end) {
    const std::size_t feed = line_end(text, begin);
    fn(begin, feed);
    begin = feed + 1;
  }
}

result<> check_size(const texts& patterns, const match_options& options) {
  std::size_t count = 0;
  std::size_t bytes = 0;
  for (const texts* const some : {&patterns, &options.also, &options.without}) {
    count += some->size();
    for (const std::string& pattern : *some) bytes += pattern.size();
  }
  const auto too_large = [](const std::string& found, std::size_t most) {
    return with_query_problem(
        fail(errc::invalid, found + ", but at most " + std::to_string(most) + " are allowed"),
        "size");
  };
  if (count > patterns_max) {
    return too_large(std::to_string(count) + " patterns given", patterns_max);
  }
  if (bytes <= pattern_bytes_max) return {};
  const std::string subject = count == 1 ? "the pattern has " : "the patterns have ";
  return too_large(subject + std::to_string(bytes) + " bytes", pattern_bytes_max);
}

texts without_empty(texts patterns) {
  std::erase(patterns, std::string());
  return patterns;
}

// What is asked of one line: of each group some pattern matches, of `none` no one does.
struct demands {
  std::vector<texts> groups;
  texts none;
};

demands demands_of(const texts& patterns, const match_options& options) {
  demands d;
  if (any_record(patterns)) {
    // Inverted or not, it is not searched for.
  } else if (options.invert) {
    d.none = patterns;
  } else {
    d.groups.push_back(patterns);
  }
  for (std::string& one : without_empty(options.also)) d.groups.push_back({std::move(one)});
  for (std::string& one : without_empty(options.without)) d.none.push_back(std::move(one));
  return d;
}

}  // namespace

struct matcher::plan {
  line_plan first;               // searched for
  std::vector<line_plan> also;   // of the lines where it is: each matches
  std::vector<line_plan> never;  // and none of these

  bool asks_more() const { return !also.empty() || !never.empty(); }
  bool others_hold(std::string_view line) const {
    const auto matches = [line](const line_plan& p) { return p.matches(line); };
    return std::all_of(also.begin(), also.end(), matches) &&
           std::none_of(never.begin(), never.end(), matches);
  }
};

matcher::matcher(texts patterns, const match_options& options)
    : patterns_(std::move(patterns)), options_(options) {}
matcher::~matcher() = default;
matcher::matcher(matcher&&) noexcept = default;
matcher& matcher::operator=(matcher&&) noexcept = default;

result<matcher> matcher::make(texts patterns, const match_options& options) {
  TRY(check_size(patterns, options));
  matcher m(std::move(patterns), options);
  const demands d = demands_of(m.patterns_, options);
  line_planner planner(options, d.groups.size() + (d.none.empty() ? 0 : 1));
  if (any_record(m.patterns_)) {
    // A wrong regex beside an empty one is refused.
    TRY(planner.plan(without_empty(m.patterns_)));
  }
  plan all;
  for (const texts& group : d.groups) {
    TRY_LET(line_plan one, planner.plan(group));
    all.also.push_back(std::move(one));
  }
  if (!d.none.empty()) {
    TRY_LET(line_plan none, planner.plan(d.none));
    all.never.push_back(std::move(none));
  }
  if (any_record(m.patterns_) && options.invert) {
    m.asks_ = asks::too_much;
  } else if (!all.also.empty()) {
    m.asks_ = asks::found;
    const auto rarest = std::min_element(
        all.also.begin(), all.also.end(),
        [](const line_plan& a, const line_plan& b) { return a.commonness() < b.commonness(); });
    all.first = std::move(*rarest);
    all.also.erase(rarest);
  } else if (!all.never.empty()) {
    m.asks_ = asks::not_found;
    all.first = std::move(all.never.front());
    all.never.clear();
  }
  m.plan_ = std::make_unique<const plan>(std::move(all));
  return m;
}

result<matcher> matcher::make(std::string pattern, bool regex) {
  return make(texts{std::move(pattern)}, {.regex = regex});
}

bool matcher::matches(std::string_view record) const {
  return patterns_hold(record) && (!options_.list || options_.list->occurs_in(record));
}

bool matcher::patterns_hold(std::string_view record) const {
  if (asks_ == asks::nothing || asks_ == asks::too_much) return asks_ == asks::nothing;
  return plan_->first.matches(record) == (asks_ == asks::found) && plan_->others_hold(record);
}

word_formula matcher::formula() const {
  if (asks_ == asks::too_much) return {word_formula::kind::any};
  std::vector<word_formula> all;
  all.reserve(plan_->also.size() + 3);
  if (asks_ == asks::found) all.push_back(plan_->first.formula());
  if (asks_ == asks::not_found) all.push_back(word_formula::opposite(plan_->first.formula()));
  for (const line_plan& p : plan_->also) all.push_back(p.formula());
  for (const line_plan& p : plan_->never) all.push_back(word_formula::opposite(p.formula()));
  if (options_.list) all.emplace_back();
  return {word_formula::kind::all, std::move(all)};
}

// fn(from, at, end): a line where what is searched for is; it begins at or behind `from`, byte `at`
// and the line feed `end` are in it. REQUIRES: something is searched for.
template <class Fn>
void matcher::for_each_found(std::string_view text, Fn&& fn) const {
  line_search search(plan_->first, text);
  std::size_t from = 0;
  while (true) {
    const std::size_t at = search.next(from);
    if (at == std::string_view::npos) return;
    const std::size_t end = line_end(text, at);
    fn(from, at, end);
    from = end + 1;
  }
}

// fn(begin, end) for each line that has an entry of the list, and matches.
template <class Fn>
void matcher::for_each_listed(std::string_view text, Fn&& fn) const {
  for (std::size_t from = 0, at; (at = options_.list->find(text, from)) != text.npos;) {
    const std::size_t begin = line_begin(text, from, at);
    const std::size_t end = line_end(text, at);
    if (patterns_hold(text.substr(begin, end - begin))) fn(begin, end);
    from = end + 1;
  }
}

// fn(begin, end) for each line that matches. A pattern is found faster than a list, so it is first.
template <class Fn>
void matcher::for_each_line(std::string_view text, Fn&& fn) const {
  if (asks_ == asks::too_much) return;
  std::size_t done = 0;
  if (asks_ == asks::found) {
    const bool more = plan_->asks_more();
    for_each_found(text, [&](std::size_t from, std::size_t at, std::size_t end) {
      const std::size_t begin = line_begin(text, from, at);
      const std::string_view line = text.substr(begin, end - begin);
      if (more && !plan_->others_hold(line)) return;
      if (!options_.list || options_.list->occurs_in(line)) fn(begin, end);
    });
    return;
  }
  if (options_.list) return for_each_listed(text, fn);
  if (asks_ == asks::not_found) {
    for_each_found(text, [&](std::size_t from, std::size_t at, std::size_t end) {
      for_all_lines(text, from, line_begin(text, from, at), fn);
      done = end + 1;
    });
  }
  for_all_lines(text, done, text.size(), fn);
}

void matcher::find_in_lines(std::string_view text, std::vector<line_hit>& out) const {
  for_each_line(text,
                [&](std::size_t begin, std::size_t end) { out.push_back(hit_of(begin, end)); });
}

std::uint64_t matcher::count_in_lines(std::string_view text) const {
  if (everything()) return count_line_feeds(text);
  std::uint64_t count = 0;
  if (asks_ == asks::too_much) return count;
  if (plan_->asks_more() || options_.list) {
    for_each_line(text, [&](std::size_t, std::size_t) { ++count; });
    return count;
  }
  for_each_found(text, [&](std::size_t, std::size_t, std::size_t) { ++count; });
  return asks_ == asks::found ? count : count_line_feeds(text) - count;
}

void matcher::find(const batch& records, std::vector<text_hit>& out) const {
  if (records.lengths().empty()) {
    std::vector<line_hit> hits;
    find_in_lines(records.text(), hits);
    add_numbers(records.text(), hits, out);
    return;
  }
  const char* const base = records.text().data();
  std::uint32_t n = 0;
  records.for_each([&](const record_view& r) {
    if (matches(r.text)) {
      out.push_back({n, static_cast<std::uint32_t>(r.text.data() - base),
                     static_cast<std::uint32_t>(r.text.size())});
    }
    ++n;
  });
}

void add_numbers(std::string_view text, const std::vector<line_hit>& hits,
                 std::vector<text_hit>& out) {
  std::size_t begin = 0;
  std::uint32_t record = 0;
  for (const line_hit& hit : hits) {
    record += count_line_feeds(text.substr(begin, hit.begin - begin));
    out.push_back({record, hit.begin, hit.size});
    begin = hit.begin;
  }
}

}  // namespace oklog
