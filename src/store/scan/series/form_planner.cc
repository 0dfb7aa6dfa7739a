#include "store/scan/series/form_planner.h"

#include <algorithm>
#include <utility>

#include "oklog/base/text.h"

namespace oklog {

using columns::form_piece;
using columns::value_kind;

std::optional<form_plan> form_planner::plan(std::span<const form_piece> pieces,
                                            std::span<const columns::column_info> columns) {
  pieces_ = pieces;
  columns_ = columns;
  outline_.clear();
  offsets_.clear();
  passed_.clear();
  for (const form_piece& piece : pieces) {
    outline_ += piece.literal;
    if (piece.column == form_piece::no_column) break;
    if (columns[piece.column].kind == value_kind::line) return std::nullopt;
    offsets_.push_back(outline_.size());
    outline_ += '0';
  }
  plan_ = {std::vector<form_plan::place>(offsets_.size())};
  if (!add_words() || (reading_.json && !add_json()) || (reading_.logfmt && !add_logfmt())) {
    return std::nullopt;
  }
  choose_passed();
  if (!choose_digits()) return std::nullopt;
  if (plan_.passed) {
    value_rule& rule = plan_.places[*plan_.passed].rule;
    plan_.passed_rule = rule;
    (reading_.passes_number ? rule.is_number : rule.matters) = true;
  }
  return std::move(plan_);
}

void form_planner::choose_passed() {
  for (const std::size_t place : passed_) {
    value_rule& rule = plan_.places[place].rule;
    rule.matters = rule.matters || passed_.size() > 1;
    if (!rule.matters) plan_.passed = place;
  }
}

bool form_planner::add_words() {
  for (std::size_t i = 0; i < plan_.places.size(); ++i) {
    const std::string_view after = i + 1 < pieces_.size() ? pieces_[i + 1].literal : "";
    judge_.add_crossings(plan_.places[i].rule,
                         {pieces_[i].literal, after, i == 0, i + 1 == plan_.places.size()});
  }
  return !judge_.folds_oddly(outline_);
}

// A line is either no JSON from its first byte on, or one object whose members are the columns.
bool form_planner::add_json() {
  if (begins_without_json(outline_)) {
    if (pieces_.front().literal.empty()) plan_.places.front().rule.must_be |= form_not_json;
    return true;
  }
  if (!outline_.starts_with("{\"") || !json_.read(trim_right(outline_))) return false;
  for (std::size_t i = 0; i < plan_.places.size(); ++i) {
    const columns::column_info& column = columns_[pieces_[i].column];
    if (column.kind != value_kind::quoted && column.kind != value_kind::bare) return false;
    value_rule& rule = plan_.places[i].rule;
    rule.must_be |= column.kind == value_kind::quoted ? form_in_quotes : form_json_literal;
    rule.matters = rule.matters || judge_.names().has_member(column.name);
    add_named(i, column.name, true);
  }
  return true;
}

// Either no key that matters can be in the line, or it must be well-formed logfmt.
bool form_planner::add_logfmt() {
  const auto has_pair = [this](const form_piece& piece) {
    return judge_.names().may_have_pair(piece.literal, &piece == pieces_.data());
  };
  if (std::ranges::none_of(pieces_, has_pair)) {
    for (form_plan::place& place : plan_.places) place.rule.must_be |= form_without_pair;
    return true;
  }
  const auto is_unusual = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\\'; };
  if (std::ranges::any_of(outline_, is_unusual)) return false;
  for (std::size_t at = 0; at < outline_.size(); ++at) {
    if (outline_[at] != ' ' && !add_pair(at)) return false;
  }
  return true;
}

// Moves `at` behind a word, `key=word` or `key="text"`. False if it is none of these.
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
    plan_.places[i].rule.must_be |= quoted ? form_in_quotes : form_logfmt_word;
    if (!key.empty()) add_named(i, key, end - begin == 1);
  }
  return true;
}

void form_planner::add_named(std::size_t place, std::string_view key, bool whole_value) {
  value_rule& rule = plan_.places[place].rule;
  rule.matters = rule.matters || judge_.names().has_key(key);
  if (!judge_.names().may_be_passed(key)) return;
  passed_.push_back(place);
  rule.matters = rule.matters || !whole_value;
}

std::pair<std::size_t, std::size_t> form_planner::places_between(std::size_t begin,
                                                                 std::size_t end) const {
  const auto before = [this](std::size_t offset) {
    return static_cast<std::size_t>(std::ranges::lower_bound(offsets_, offset) - offsets_.begin());
  };
  return {before(begin), before(end)};
}

// The digit that replaces a value must be as harmless as the value.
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
