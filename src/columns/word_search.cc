#include "columns/word_search.h"

#include <algorithm>
#include <utility>

#include "columns/hex_digits.h"
#include "oklog/base/date_text.h"

namespace oklog::columns {
namespace {

// The set of bytes that can occur in a column's values, and the maximum length of a value.
struct value_alphabet {
  byte_set bytes;
  std::size_t longest = 0;

  void add(std::string_view text) {
    for (const char c : text) bytes.set(static_cast<unsigned char>(c));
  }
};

value_alphabet alphabet_of(column_type type, const column_layout& layout) {
  value_alphabet alphabet{{}, layout.hex_size};
  alphabet.add(hex_alphabet.substr(0, has_hex_digits(type) ? 16 : 10));
  if (type == column_type::uuid) alphabet.add("-");
  if (has_hex_digits(type)) return alphabet;
  const integer_form& form = layout.form;
  integer_formatter formatter(form);
  for (const std::int64_t bound : {form.lowest, form.highest}) {
    const std::string_view text = formatter.format(bound);
    alphabet.add(text);
    alphabet.longest = std::max(alphabet.longest, text.size());
  }
  constexpr std::int64_t month_seconds_min = std::int64_t{28} * 86'400;
  if (form.slashes &&
      (form.highest - form.lowest) / powers_of_ten[form.decimals] >= month_seconds_min) {
    for (const std::string_view month : month_abbreviations) alphabet.add(month);
  }
  return alphabet;
}

// Returns a flag for each run that is set if the run can follow a piece that satisfies `holds`.
template <class Holds>
std::vector<bool> runs_after(const fragment_graph& graph, const Holds& holds) {
  std::vector<bool> found(graph.runs().size());
  for (const fragment_graph::run& run : graph.runs()) {
    if (!holds(graph.pieces_of(run).back())) continue;
    for (const std::uint32_t next : graph.followers_of(run)) found[next] = true;
  }
  return found;
}

bool piece_has_value(const fragment_graph::piece& piece) {
  return piece.column != fragment_graph::no_column;
}

}  // namespace

result<> word_search::find(std::vector<word_mark>& out) {
  out.clear();
  TRY(paths_.load_graph());
  columns_.resize(block_.contents().columns.size());
  find_crossings();
  for (std::uint32_t number = 0; number < columns_.size(); ++number) {
    TRY(search_column(number));
  }
  plan_steps();
  if (steps_.empty()) return {};
  TRY(paths_.load());
  out.resize(block_.contents().lines);
  mark_lines(out);
  return {};
}

void word_search::find_crossings() {
  const fragment_graph& graph = paths_.graph();
  const std::vector<bool> within_line = runs_after(graph, piece_has_value);
  const auto out_to = [&](const fragment_graph::piece& next) {
    return overlap_.out_of(next.literal, !piece_has_value(next));
  };
  for (std::size_t number = 0; number < graph.runs().size(); ++number) {
    const fragment_graph::run& run = graph.runs()[number];
    const std::span<const fragment_graph::piece> pieces = graph.pieces_of(run);
    for (std::size_t i = 0; i < pieces.size() && piece_has_value(pieces[i]); ++i) {
      word_crossings& ends = columns_[pieces[i].column].ends;
      ends.into |= overlap_.into(pieces[i].literal, i == 0 && !within_line[number]);
      if (i + 1 < pieces.size()) {
        ends.out_of |= out_to(pieces[i + 1]);
        continue;
      }
      for (const std::uint32_t next : graph.followers_of(run)) {
        ends.out_of |= out_to(graph.pieces_of(graph.runs()[next]).front());
      }
    }
  }
}

result<> word_search::search_column(std::uint32_t number) {
  const column_info& info = block_.contents().columns[number];
  searched_column& column = columns_[number];
  if (info.kind > value_kind::line) return {};
  TRY_LET(const bool possible, may_touch(number));
  if (!possible) {
    column.ends = {};
    return {};
  }
  if (has_dictionary(info.type)) return search_dictionary(number);
  TRY_LET(column.texts, decoder_.texts(number));
  search_values(column.texts, column);
  return {};
}

// Returns false if the word cannot overlap the column. Individual values are not examined.
result<bool> word_search::may_touch(std::uint32_t number) {
  const column_type type = block_.contents().columns[number].type;
  const word_crossings& ends = columns_[number].ends;
  if (has_integers(type) || has_hex_digits(type)) {
    const value_alphabet alphabet = alphabet_of(type, block_.contents().layouts[number]);
    return overlap_.may_touch(ends, alphabet.bytes, alphabet.longest);
  }
  TRY_LET(const std::string_view bytes, decoder_.text_bytes(number));
  return ends.any() || word_.find(bytes) != bytes.npos;
}

result<> word_search::search_dictionary(std::uint32_t number) {
  searched_column& column = columns_[number];
  TRY_LET(const auto entries, decoder_.dictionary(number));
  std::vector<std::string_view> texts(entries.size());
  std::ranges::transform(entries, texts.begin(), &dictionary_entry::text);
  search_values(texts, column);
  if (column.holds.empty()) return {};
  TRY_LET(const auto codes, decoder_.codes(number));
  std::vector<std::uint8_t> by_value(codes.size());
  std::ranges::transform(codes, by_value.begin(),
                         [&](std::size_t code) { return column.holds[code]; });
  column.holds = std::move(by_value);
  if (column.ends.any()) {
    TRY_LET(column.texts, decoder_.texts(number));
  }
  return {};
}

// REQUIRES: the values are stored in order in a single buffer.
void word_search::search_values(std::span<const std::string_view> values,
                                searched_column& column) const {
  const auto is_crossed = [&](std::string_view value) {
    return overlap_.crosses(column.ends, value);
  };
  if (column.ends.any() && std::ranges::any_of(values, is_crossed)) {
    column.holds.resize(values.size());
  } else {
    column.ends = {};
  }
  const std::string_view all(values.front().data(), values.back().data() + values.back().size());
  const auto begin_of = [&](std::size_t i) {
    return static_cast<std::size_t>(values[i].data() - all.data());
  };
  std::size_t i = 0;
  for (std::size_t at = word_.find(all); at != all.npos;) {
    while (begin_of(i) + values[i].size() < at + word_.size()) ++i;
    if (begin_of(i) <= at) {
      column.holds.resize(values.size());
      column.holds[i] = 1;
      if (++i == values.size()) return;
    }
    at = word_.find(all, begin_of(i));
  }
}

// Returns true if a match may begin in or before the piece's value and continue past its end.
bool word_search::may_leave(const fragment_graph::piece& piece) const {
  return piece_has_value(piece) && columns_[piece.column].ends.out_of != 0;
}

void word_search::plan_steps() {
  const fragment_graph& graph = paths_.graph();
  const std::vector<bool> entered =
      runs_after(graph, [this](const fragment_graph::piece& p) { return may_leave(p); });
  step_begins_.assign(1, 0);
  for (std::size_t number = 0; number < graph.runs().size(); ++number) {
    bool goes_on = entered[number];
    for (const fragment_graph::piece& piece : graph.pieces_of(graph.runs()[number])) {
      step s{piece.literal, overlap_.after(0, piece.literal),
             word_.find(piece.literal) != std::string_view::npos};
      if (piece_has_value(piece) && !columns_[piece.column].holds.empty())
        s.column = &columns_[piece.column];
      if (goes_on || s.holds || s.column != nullptr) steps_.push_back(s);
      goes_on = may_leave(piece);
    }
    step_begins_.push_back(static_cast<std::uint32_t>(steps_.size()));
  }
}

void word_search::mark_lines(std::span<word_mark> out) {
  const word_mark across = word_.spellings().size() == 1 ? word_mark::yes : word_mark::maybe;
  prefix_match_bits places = 0;
  std::uint32_t last_line = 0;
  paths_.for_each_use(step_begins_, [&](std::uint32_t line, std::uint32_t number) {
    const step& s = steps_[number];
    if (places != 0 && line != last_line) places = 0;
    last_line = line;
    if (follow(s, places)) out[line] = std::max(out[line], across);
    const bool in_value = s.column != nullptr && s.column->holds[s.column->next++] != 0;
    if (s.holds || in_value) out[line] = word_mark::yes;
  });
}

// Advances the partial matches in `places` past the piece. Returns true if one of them completes.
inline bool word_search::follow(const step& s, prefix_match_bits& places) const {
  const prefix_match_bits before = std::exchange(places, 0);
  const bool in_literal = overlap_.completes(before, s.literal);
  if (s.column == nullptr || !s.column->ends.any()) return in_literal;
  const std::string_view value = s.column->texts[s.column->next];
  const prefix_match_bits into = before == 0 ? s.begun : overlap_.after(before, s.literal);
  if (const prefix_match_bits out_of = s.column->ends.out_of; out_of != 0)
    places = overlap_.after(into, value) & out_of;
  return in_literal || overlap_.completes(into, value);
}

}  // namespace oklog::columns
