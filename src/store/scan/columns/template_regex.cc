// Each template is run through the automaton once, with the set of states that its lines can be in.
// Numbers, times and IDs are represented by their shapes, so they need not be decoded. If the
// result depends on a value, a second pass finds the values that complete a match.
#include "store/scan/columns/template_regex.h"

#include <algorithm>
#include <bitset>
#include <deque>
#include <unordered_map>

#include "oklog/base/text.h"
#include "oklog/columns/line_forms.h"

namespace oklog {
namespace {

class template_decider {
 public:
  template_decider(columns::reader& block, const regex_automaton& automaton)
      : block_(block),
        automaton_(automaton),
        digits_(automaton.distinct_bytes("0123456789")),
        hex_digits_(automaton.distinct_bytes("0123456789abcdef")),
        work_max_(std::size_t{block.raw_bytes()} + 4096) {}

  result<> decide(std::span<line_verdict> out) {
    TRY_LET(const bool grouped, block_.forms(std::min(out.size(), forms_max), forms_));
    if (!grouped) {
      std::ranges::fill(out, line_verdict::unknown);
      return {};
    }
    std::vector<line_verdict> by_form(forms_.all.size());
    for (std::size_t form = 0; form < by_form.size(); ++form) {
      TRY_LET(by_form[form], follow_form(form, false));
      if (by_form[form] != line_verdict::unknown) continue;
      TRY_LET(by_form[form], follow_form(form, true));
    }
    std::ranges::transform(forms_.of_line, out.begin(), [&](std::size_t f) { return by_form[f]; });
    return checks_.empty() ? result<>() : apply_checks(out);
  }
  std::size_t work() const { return work_; }

 private:
  using state = regex_automaton::state;
  using state_set = std::u16string;  // A short string needs no allocation.
  using piece_list = std::span<const columns::form_fragment>;
  static constexpr std::size_t forms_max = 16'384;

  // The states in which a column's values leave the automaton, if it enters them in a given state.
  struct value_outcomes {
    state_set possible;
    std::vector<state> by_value;  // For a dictionary column, this has one state for each entry.
  };
  // A line of the form matches if its value in this piece leads to one of the `matching` states.
  struct value_check {
    std::size_t form;
    std::size_t piece;
    const value_outcomes* outcomes;
    std::bitset<regex_automaton::states_max> matching;
  };

  static void add(state_set& set, state s) {
    if (set.find(s) == set.npos) set.push_back(s);
  }
  static bool has(const state_set& set, state s) { return set.find(s) != set.npos; }

  // With `checks_values`, the verdict applies only to the lines that pass none of the new checks.
  result<line_verdict> follow_form(std::size_t form, bool checks_values) {
    const piece_list pieces = forms_.all[form];
    state_set states(1, after_literal(regex_automaton::line_start, pieces, 0));
    for (std::size_t i = 0; !std::ranges::all_of(states, regex_automaton::is_final); ++i) {
      if (work_ > work_max_ || has(states, regex_automaton::undecided))
        return line_verdict::unknown;
      state_set next;
      for (const state from : states) {
        TRY_LET(const state_set* const possible, possible_states(pieces[i].column, from));
        for (const state s : *possible) add(next, after_literal(s, pieces, i + 1));
      }
      const bool is_last = std::ranges::all_of(next, regex_automaton::is_final);
      if (checks_values && states.size() == 1 && next.size() > 1 &&
          (is_last || has(next, regex_automaton::matched))) {
        TRY_LET(next, add_check(form, i, states.front()));
      }
      states = std::move(next);
    }
    if (states.size() > 1 || has(states, regex_automaton::undecided)) return line_verdict::unknown;
    return has(states, regex_automaton::rejected) ? line_verdict::no : line_verdict::yes;
  }

  // Runs the literal of a piece, if it exists, and then ends the line unless a value follows.
  state after_literal(state from, piece_list pieces, std::size_t number) {
    constexpr std::size_t short_bytes = 16;  // It is faster to run these than to look them up.
    work_ += 2;
    if (number == pieces.size()) return automaton_.finish(from);
    const auto [literal, column] = pieces[number];
    state to = from;
    if (literal.size() <= short_bytes) {
      to = automaton_.run(from, literal);
    } else {
      // All literals lie in one buffer, so the low bits of the address identify them.
      const auto address = reinterpret_cast<std::uintptr_t>(literal.data());
      const auto [known, is_new] = literals_.try_emplace(key_of(address & UINT32_MAX, from));
      if (is_new) known->second = run(from, literal);
      to = known->second;
    }
    return column == columns::form_fragment::no_column ? automaton_.finish(to) : to;
  }

  static std::uint64_t key_of(std::uint64_t source, state from) {
    return source * regex_automaton::states_max + from;
  }

  state run(state from, std::string_view text) {
    work_ += text.size() + 1;
    return work_ > work_max_ ? regex_automaton::undecided : automaton_.run(from, text);
  }

  // Returns a superset of the states that a value of the column can lead to.
  result<const state_set*> possible_states(std::uint32_t column, state from) {
    const columns::column_type type = block_.columns()[column].type;
    const bool is_hex = has_hex_digits(type);
    if (!is_hex && !has_integers(type) && !regex_automaton::is_final(from)) {
      TRY_LET(const value_outcomes* const outcomes, outcomes_of(column, from));
      return &outcomes->possible;
    }
    // Columns of IDs have few different shapes, so they share their results.
    const bool is_uuid = type == columns::column_type::uuid;
    const std::size_t hex_size = is_hex && !is_uuid ? block_.hex_size(column) : 0;
    const std::size_t source = is_hex ? block_.columns().size() + hex_size : column;
    const auto [known, is_new] = shapes_.try_emplace(key_of(source, from));
    state_set& possible = known->second;
    if (!is_new) return &possible;
    if (regex_automaton::is_final(from)) {
      possible.push_back(from);
    } else if (is_uuid) {
      possible = after_shape(from, "00000000-0000-0000-0000-000000000000", hex_digits_);
    } else if (is_hex) {
      possible = after_shape(from, std::string(hex_size, '0'), hex_digits_);
    } else {
      possible = after_integers(from, block_.form(column));
    }
    return &possible;
  }

  // Each digit in `shape` stands for any of the bytes in `digits`.
  state_set after_shape(state from, std::string_view shape, std::string_view digits) {
    state_set states(1, from);
    for (const char& c : shape) {
      const std::string_view bytes = is_digit(c) ? digits : std::string_view(&c, 1);
      work_ += states.size() * states.size() * bytes.size();
      if (work_ > work_max_) return state_set(1, regex_automaton::undecided);
      state_set next;
      for (const state s : states) {
        for (const char byte : bytes) add(next, automaton_.step(s, byte));
      }
      states = std::move(next);
    }
    return states;
  }

  // Returns values that cover every length, sign and month name in the column's range.
  static std::vector<std::int64_t> examples_of(const columns::integer_form& form) {
    if (form.is_time && !form.slashes) return {form.lowest};
    std::vector<std::int64_t> examples;
    examples.reserve(16);  // Starting from a list causes a false -Warray-bounds warning in g++ 16.
    examples.push_back(form.lowest);
    examples.push_back(form.highest);
    if (form.is_time) {
      std::int64_t month = std::int64_t{28} * 86'400;
      for (int i = 0; i < form.decimals; ++i) month *= 10;
      for (int i = 1; i < 15 && i * month < form.highest - form.lowest; ++i)
        examples.push_back(form.lowest + i * month);
      return examples;
    }
    if (form.lowest < 0 && form.highest > 0) examples.push_back(0);
    for (std::int64_t power = 1; power < std::max(form.highest, -form.lowest); power *= 10) {
      for (const std::int64_t value : {power, -power}) {
        if (form.lowest < value && value < form.highest) examples.push_back(value);
      }
    }
    return examples;
  }

  state_set after_integers(state from, const columns::integer_form& form) {
    columns::integer_form bare = form;
    bare.prefix = bare.suffix = {};
    columns::integer_formatter formatter(bare);
    // If values sort like their text, they all begin with what the lowest and highest one share.
    const std::string lowest(formatter.format(form.lowest));
    const std::string_view highest = formatter.format(form.highest);
    auto shared =
        static_cast<std::size_t>(std::ranges::mismatch(lowest, highest).in1 - lowest.begin());
    constexpr std::size_t date_bytes = 11;  // Dates such as 22/Dec/2026 do not sort like text.
    if (lowest.size() != highest.size() || (form.slashes && shared < date_bytes)) shared = 0;
    const state after_prefix =
        run(run(from, form.prefix), std::string_view(lowest).substr(0, shared));
    state_set states;
    for (const std::int64_t value : examples_of(form)) {
      for (const state s :
           after_shape(after_prefix, formatter.format(value).substr(shared), digits_))
        add(states, run(s, form.suffix));
    }
    return states;
  }

  result<const value_outcomes*> outcomes_of(std::uint32_t column, state from) {
    const auto [known, is_new] = outcomes_.try_emplace(key_of(column, from));
    value_outcomes& outcomes = known->second;
    if (!is_new) return &outcomes;
    std::bitset<regex_automaton::states_max> seen;
    const auto add_value = [&](std::string_view text) {
      const state to = outcomes.by_value.emplace_back(run(from, text));
      if (!seen[to]) outcomes.possible.push_back(to);
      seen[to] = true;
    };
    if (has_dictionary(block_.columns()[column].type)) {
      TRY_LET(const auto entries, block_.dictionary(column));
      outcomes.by_value.reserve(entries.size());
      for (const columns::dictionary_entry& entry : entries) add_value(entry.text);
    } else {
      TRY_LET(const auto texts, block_.texts(column));
      outcomes.by_value.reserve(texts.size());
      for (const std::string_view text : texts) add_value(text);
    }
    return &outcomes;
  }

  // Returns the states of the lines that do not pass the check, after the next literal.
  result<state_set> add_check(std::size_t form, std::size_t piece, state from) {
    const piece_list pieces = forms_.all[form];
    TRY_LET(const value_outcomes* const outcomes, outcomes_of(pieces[piece].column, from));
    value_check check{form, piece, outcomes, {}};
    state_set others;
    for (const state s : outcomes->possible) {
      const state to = after_literal(s, pieces, piece + 1);
      check.matching[s] = to == regex_automaton::matched;
      if (!check.matching[s]) add(others, to);
    }
    if (!others.empty() && check.matching.any()) {
      checks_.push_back(check);
      work_ += sizeof check;  // This limits the memory, too.
    }
    return others;
  }

  result<> apply_checks(std::span<line_verdict> out) {
    struct cursor {
      bool is_checked = false;
      std::span<const std::uint16_t> codes;  // This is empty unless there is a dictionary.
      std::size_t next = 0;
    };
    std::vector<cursor> cursors(block_.columns().size());
    for (const value_check& check : checks_) {
      const std::uint32_t column = forms_.all[check.form][check.piece].column;
      cursors[column].is_checked = true;
      if (!has_dictionary(block_.columns()[column].type)) continue;
      TRY_LET(cursors[column].codes, block_.codes(column));
    }
    // Every use of a checked column advances its cursor, even in a form that has no check.
    std::vector<std::pair<cursor*, const value_check*>> uses;
    std::vector<std::size_t> first_use{0};
    auto check = checks_.begin();
    for (std::size_t form = 0; form < forms_.all.size(); ++form) {
      for (std::size_t piece = 0; piece < forms_.all[form].size(); ++piece) {
        const std::uint32_t column = forms_.all[form][piece].column;
        if (column == columns::form_fragment::no_column || !cursors[column].is_checked) continue;
        const bool here = check != checks_.end() && check->form == form && check->piece == piece;
        uses.emplace_back(&cursors[column], here ? &*check++ : nullptr);
      }
      first_use.push_back(uses.size());
    }
    for (std::size_t line = 0; line < out.size(); ++line) {
      const std::size_t form = forms_.of_line[line];
      for (std::size_t i = first_use[form]; i < first_use[form + 1]; ++i) {
        const auto [values, used] = uses[i];
        const std::size_t index = values->next++;
        if (used == nullptr) continue;
        const std::size_t value = values->codes.empty() ? index : values->codes[index];
        if (used->matching[used->outcomes->by_value[value]]) out[line] = line_verdict::yes;
      }
    }
    return {};
  }

  columns::reader& block_;
  const regex_automaton& automaton_;
  const std::string digits_;
  const std::string hex_digits_;
  const std::size_t work_max_;
  std::size_t work_ = 0;  // This is roughly the number of steps that the automaton has made.
  columns::line_forms forms_;
  std::unordered_map<std::uint64_t, state> literals_;
  std::unordered_map<std::uint64_t, state_set> shapes_;
  std::unordered_map<std::uint64_t, value_outcomes> outcomes_;
  std::deque<value_check> checks_;  // These are sorted by form and piece.
};

}  // namespace

result<std::size_t> decide_on_templates(columns::reader& block, const regex_automaton& automaton,
                                        std::span<line_verdict> out) {
  template_decider decider(block, automaton);
  TRY(decider.decide(out));
  return decider.work();
}

}  // namespace oklog
