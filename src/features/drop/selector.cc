#include "features/drop/selector.h"

#include <algorithm>

#include "oklog/query/batch_prefilter.h"
#include "oklog/query/search_filter.h"

namespace oklog::drop {
namespace {

bool needs_debug_text(const where_clause& where, where_clause::condition_bits open) {
  for (std::size_t i = 0; i < where.size(); ++i) {
    const field_condition& c = where[i];
    if ((open >> i & 1) == 0 || !c.name().is_level() || c.negated()) continue;
    if (c.only_value() != nullptr && *c.only_value() == name(line_level::debug)) return true;
  }
  return false;
}

}  // namespace

batch_rows::batch_rows(const batch& of) : records(of) {
  rows.reserve(of.records());
  of.for_each([this](const record_view& r) { rows.push_back(r); });
  std::map<std::pair<std::uint64_t, std::uint32_t>, std::uint32_t> numbers;
  for (const id_run& run : of.runs()) {
    const auto next = static_cast<std::uint32_t>(numbers.size());
    const std::uint32_t source = numbers.try_emplace({run.stream, run.topic}, next).first->second;
    source_of.insert(source_of.end(), run.count, source);
    last_row.resize(numbers.size());
    last_row[source] = static_cast<std::uint32_t>(source_of.size() - 1);
  }
}

selector::selector(const terms& what) : q_(*query_of(what)), service_rules_(what.service_rules()) {}

// Decides which sources can match. Returns the text conditions that they share, or nullopt if none.
std::optional<selector::choice> selector::choose_sources(const batch_rows& in) {
  sources_.assign(in.last_row.size(), {wanted::no});
  std::optional<choice> common;
  choice of_stream;
  for (std::size_t i = 0; i < sources_.size(); ++i) {
    const record_view& r = in.rows[in.last_row[i]];
    if (!q_.wants_topic(r.topic)) continue;
    if (q_.where.asks_records()) {
      of_stream = q_.where.decide(r.topic, r.id.stream(), &in.records.labels(), nullptr);
    }
    const choice c = q_.where.narrow(of_stream, r.topic);
    if (c.is != wanted::yes) continue;
    sources_[i] = c;
    if (!common) common = c;
    common->open &= c.by_words();
    common->tests = common->tests.common(c.tests);
  }
  return common;
}

const matcher& selector::finder(const choice& common) {
  if (!q_.match->everything()) return *q_.match;
  const std::pair now(common.open, common.tests);
  if (std::exchange(words_for_, now) != now) {
    const search_filter* const search = q_.where.search();
    words_ = search != nullptr ? search->finder(common.tests) : std::nullopt;
    if (!words_) words_ = q_.where.finder(common.open);
  }
  return words_ ? *words_ : *q_.match;
}

void selector::find_candidates(const batch_rows& in, const choice& common) {
  const matcher& words = finder(common);
  if (!words.everything()) return words.find(in.records, candidates_);
  const std::string& text = in.records.text();
  const bool by_clues = needs_debug_text(q_.where, common.open);
  const auto clues = by_clues ? find_debug_clues(text) : std::vector<std::size_t>();
  auto clue = clues.begin();
  for (std::uint32_t row = 0; row < in.rows.size(); ++row) {
    const auto begin = static_cast<std::uint32_t>(in.rows[row].text.data() - text.data());
    const auto size = static_cast<std::uint32_t>(in.rows[row].text.size());
    while (clue != clues.end() && *clue < begin) ++clue;
    if (by_clues && (clue == clues.end() || *clue >= begin + size)) continue;
    candidates_.push_back({row, begin, size});
  }
}

void selector::look(std::span<selector* const> all, const batch_rows& in) {
  // Selectors that would each have to parse most of the lines share a single pass instead.
  std::vector<selector*> parsing;
  std::vector<const where_clause*> clauses;
  for (selector* const s : all) {
    s->candidates_.clear();
    const std::optional<choice> common =
        added_formats::without([&] { return s->choose_sources(in); }, s->service_rules_);
    if (!common) continue;
    s->find_candidates(in, *common);
    const auto open = [&](const text_hit& h) {
      return s->sources_[in.source_of[h.record]].open != 0;
    };
    if (s->q_.match->everything() &&
        2 * std::ranges::count_if(s->candidates_, open) > std::ssize(in.rows)) {
      parsing.push_back(s);
      clauses.push_back(&s->q_.where);
    }
  }
  if (parsing.size() < 2) return;
  auto sifted = sift_batch(clauses, in.records, [](const needed&) { return true; });
  for (std::size_t i = 0; i < parsing.size(); ++i) {
    if (sifted[i]) parsing[i]->candidates_ = std::move(*sifted[i]);
  }
}

bool selector::selects(const batch_rows& in, std::uint32_t row) const {
  return q_.where.decide(sources_[in.source_of[row]], in.rows[row].text) == wanted::yes;
}

}  // namespace oklog::drop
