#include "query/match/line_search.h"

#include <algorithm>

#include "oklog/base/utf8.h"

namespace oklog {
namespace {

constexpr std::size_t npos = std::string_view::npos;

// Of each proposal RE2 finds the end, then the beginning, and is asked again: measured, this costs
// more than asking each line once from about an eighth of the text on.
constexpr std::size_t proposals_min = 16;
constexpr std::size_t dense_share = 8;

}  // namespace

line_search::line_search(const line_plan& plan, std::string_view text)
    : plan_(plan),
      text_(text),
      find_invalid_(!plan.finders_suffice && plan.ask.reads().characters) {
  bool matters = false;
  for (const line_finder& f : plan.finders) matters = matters || f.beyond_ascii;
  ascii_ = matters && all_ascii(text);
  search_by_finders();
  if (!plan.finders_suffice) search_by_regexes();
  for (source& s : sources_) s.at = text_.empty() ? npos : search(s, 0);
  invalid_ = find_invalid_ ? find_invalid(text) : npos;
}

void line_search::search_by_finders() {
  for (const line_finder& f : plan_.finders) {
    if ((f.beyond_ascii && ascii_) || f.crosses_lines) continue;
    if (!f.exact && !plan_.finders_suffice) continue;
    sources_.push_back({source::kind::finder, &f, 0, 0, f.exact});
  }
}

void line_search::search_by_regexes() {
  for (std::size_t i = 0; i < plan_.ask.size(); ++i) {
    sources_.push_back({source::kind::regex, nullptr, i, 0, false});
  }
  for (const line_finder& f : plan_.odd_ends) {
    sources_.push_back({source::kind::odd_end, &f, 0, 0, false});
  }
}

std::size_t line_search::search(const source& s, std::size_t from) const {
  if (each_line_ && s.is != source::kind::finder) return from;
  if (s.finder) return s.finder->bytes.find(text_, from);
  return plan_.ask.propose(s.number, text_, from);
}

// The first that any source has at or behind `from`.
line_search::proposal line_search::propose(std::size_t from) {
  if (invalid_ < from) invalid_ = find_invalid(text_, from);
  proposal first{plan_.ask.overlooks().characters ? invalid_ : npos, false};
  for (source& s : sources_) {
    if (s.at < from) s.at = search(s, from);
    if (s.at < first.at || (s.at == first.at && s.exact)) first = {s.at, s.exact};
  }
  return first;
}

// Whether another source knows that the line up to `end` matches. REQUIRES: behind propose().
bool line_search::exact_before(std::size_t end) const {
  return std::any_of(sources_.begin(), sources_.end(),
                     [&](const source& s) { return s.exact && s.at < end; });
}

void line_search::note_proposed(std::size_t begin, std::size_t end) {
  ++proposals_;
  proposed_bytes_ += end - begin;
  each_line_ = proposals_ >= proposals_min && proposed_bytes_ > end / dense_share;
}

std::size_t line_search::next(std::size_t from) {
  while (from < text_.size()) {
    const proposal p = propose(from);
    if (p.at == npos || p.exact) return p.at;
    const std::size_t begin = line_begin(text_, from, p.at);
    const std::size_t end = line_end(text_, p.at);
    if (!each_line_) note_proposed(begin, end);
    const bool valid = find_invalid_ && invalid_ >= end;
    if (exact_before(end) || plan_.ask.match(text_.substr(begin, end - begin), valid)) return p.at;
    from = end + 1;
  }
  return npos;
}

}  // namespace oklog
