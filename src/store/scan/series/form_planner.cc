#include "store/scan/series/form_planner.h"

#include <algorithm>
#include <utility>

#include "oklog/base/text.h"

namespace oklog {

using columns::form_fragment;
using columns::value_kind;

std::optional<form_plan> form_planner::plan(std::span<const form_fragment> pieces,
                                            std::span<const columns::column_info> columns,
                                            const added_part& added) {
  pieces_ = pieces;
  columns_ = columns;
  added_ = added;
  passed_.clear();
  plan_ = {};
  for (const form_fragment& piece : pieces) {
    if (piece.column == form_fragment::no_column) break;
    if (columns[piece.column].kind == value_kind::line) return std::nullopt;
    plan_.places.emplace_back();
  }
  if (added.cut != 0 || !add_bare_line() || !add_metadata()) return std::nullopt;
  choose_passed();
  if (!choose_digits()) return std::nullopt;
  if (plan_.passed) {
    value_rule& rule = plan_.places[*plan_.passed].rule;
    plan_.passed_rule = rule;
    (reading_.passes_number ? rule.is_number : rule.matters) = true;
  }
  return std::move(plan_);
}

void form_planner::turn_to(side wanted) {
  outline_.clear();
  offsets_.clear();
  places_.clear();
  gives_metadata_ = wanted == side::metadata || added_.repeated != 0;
  std::size_t at = 0;
  const auto takes_next = [&] {
    const bool added = at >= added_.begin && at - added_.begin < added_.size;
    ++at;
    return added == (wanted == side::metadata);
  };
  for (std::size_t place = 0; place < pieces_.size(); ++place) {
    for (const char c : pieces_[place].literal) {
      if (takes_next()) outline_ += c;
    }
    if (pieces_[place].column == form_fragment::no_column || !takes_next()) continue;
    places_.push_back(place);
    offsets_.push_back(outline_.size());
    outline_ += '0';
  }
  if (wanted == side::bare_line) added_.append_line_end(outline_);
}

std::string_view form_planner::literal_before(std::size_t i) const {
  const std::size_t end = i < offsets_.size() ? offsets_[i] : outline_.size();
  return std::string_view(outline_).substr(0, end).substr(i > 0 ? offsets_[i - 1] + 1 : 0);
}

bool form_planner::add_bare_line() {
  turn_to(side::bare_line);
  const bool json = reading_.json || gives_metadata_;
  return add_words() && (!json || add_json()) && (!reading_.logfmt || add_logfmt());
}

bool form_planner::add_metadata() {
  turn_to(side::metadata);
  return add_pairs();
}

void form_planner::choose_passed() {
  for (const std::size_t place : passed_) {
    value_rule& rule = plan_.places[place].rule;
    rule.matters = rule.matters || passed_.size() > 1;
    if (!rule.matters) plan_.passed = place;
  }
}

bool form_planner::add_words() {
  for (std::size_t i = 0; i < places_.size(); ++i) {
    judge_.add_crossings(
        rule_at(i), {literal_before(i), literal_before(i + 1), i == 0, i + 1 == places_.size()});
  }
  return !judge_.folds_oddly(outline_);
}

// The line must either be non-JSON from its first byte, or one object whose members are columns.
bool form_planner::add_json() {
  if (begins_without_json(outline_)) {
    if (literal_before(0).empty()) rule_at(0).must_be |= form_not_json;
    return !gives_metadata_;
  }
  if (added_.begin > 0) return false;
  if (!outline_.starts_with("{\"") || !json_.read(trim_right(outline_))) return false;
  for (std::size_t i = 0; i < places_.size(); ++i) {
    const columns::column_info& column = columns_[pieces_[places_[i]].column];
    if (column.kind != value_kind::quoted && column.kind != value_kind::bare) return false;
    value_rule& rule = rule_at(i);
    rule.must_be |= column.kind == value_kind::quoted ? form_in_quotes : form_json_literal;
    rule.matters = rule.matters || judge_.names().has_member(column.name);
    add_named(i, column.name, true);
  }
  return true;
}

// The line must be well-formed logfmt unless it cannot contain any key that the query reads.
bool form_planner::add_logfmt() {
  for (std::size_t i = 0; i <= places_.size(); ++i) {
    if (judge_.names().may_have_pair(literal_before(i), i == 0)) return add_pairs();
  }
  for (std::size_t i = 0; i < places_.size(); ++i) rule_at(i).must_be |= form_without_pair;
  return true;
}

bool form_planner::add_pairs() {
  const auto is_unusual = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\\'; };
  if (std::ranges::any_of(outline_, is_unusual)) return false;
  for (std::size_t at = 0; at < outline_.size(); ++at) {
    if (outline_[at] != ' ' && !add_pair(at)) return false;
  }
  return true;
}

// Advances `at` past a word, `key=word` or `key="text"`. Returns false if it finds none of these.
bool form_planner::add_pair(std::size_t& at) {
  const std::string_view line = outline_;
  const auto end_of_word = [&](std::size_t from) {
    return std::min(line.find_first_of(" =\"", from), line.size());
  };
  std::size_t begin = at;
  std::size_t end = end_of_word(at);
  std::string_view key;
  if (end < line.size() && line[end] == '=') {
    const auto [first, last] = places_between(begin, end);
    if (begin == end || first != last) return false;
    key = line.substr(begin, end - begin);
    begin = end + 1;
    end = end_of_word(begin);
  }
  const bool quoted = !key.empty() && line.substr(begin).starts_with('"');
  if (quoted) end = line.find('"', ++begin);
  if (end == line.npos) return false;
  at = end + (quoted ? 1 : 0);
  if (at < line.size() && line[at] != ' ') return false;
  const auto [first, last] = places_between(begin, end);
  for (std::size_t i = first; i < last; ++i) {
    rule_at(i).must_be |= quoted ? form_in_quotes : form_logfmt_word;
    if (!key.empty()) add_named(i, key, end - begin == 1);
  }
  return true;
}

void form_planner::add_named(std::size_t i, std::string_view key, bool whole_value) {
  const read_names& names = judge_.names();
  value_rule& rule = rule_at(i);
  rule.matters = rule.matters || (gives_metadata_ ? names.has_metadata(key) : names.has_key(key));
  if (!names.may_be_passed(key)) return;
  passed_.push_back(places_[i]);
  rule.matters = rule.matters || !whole_value;
}

std::pair<std::size_t, std::size_t> form_planner::places_between(std::size_t begin,
                                                                 std::size_t end) const {
  const auto before = [this](std::size_t offset) {
    return static_cast<std::size_t>(std::ranges::lower_bound(offsets_, offset) - offsets_.begin());
  };
  return {before(begin), before(end)};
}

// A placeholder digit must itself be replaceable, so that it cannot change the sample either.
bool form_planner::choose_digits() {
  for (form_plan::place& place : plan_.places) {
    if (place.rule.matters) continue;
    std::size_t found = 0;
    for (char digit = '1'; digit <= '9' && found < place.digits.size(); ++digit) {
      if (judge_.judge(place.rule, {&digit, 1}) == value_use::replace)
        place.digits[found++] = digit;
    }
    if (found < place.digits.size()) return false;
  }
  return true;
}

}  // namespace oklog
