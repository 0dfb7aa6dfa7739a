#include "oklog/query/regex_automaton.h"

#include <algorithm>
#include <bit>
#include <map>
#include <utility>

#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "query/match/regex_nfa.h"
#include "query/match/regexes.h"

namespace oklog {

// Runs the subset construction. It also encodes the rules of line_text.h in the states.
class regex_automaton::builder {
 public:
  builder(regex_nfa nfa, bool names_codes)
      : nfa_(std::move(nfa)),
        names_codes_(names_codes),
        has_boundary_(std::ranges::count(nfa_.nodes, operation::word_boundary, &node::is) > 0) {}

  std::optional<regex_automaton> build() {
    classify_bytes();
    restarts_ = can_restart();
    position start{{}, neighbour::edge};
    start.ending = ending_of(start);
    for (const state final_state : {rejected, undecided, matched}) {
      out_.next_.insert(out_.next_.end(), std::size_t{1} << out_.row_shift_, final_state);
      out_.endings_.push_back(final_state);
    }
    number_of(std::move(start));
    // The loop appends to `positions_`.
    for (std::size_t done = 0; done < positions_.size(); ++done) {
      if (out_.endings_.size() > states_max || work_ > work_max) return std::nullopt;
      add_row(*positions_[done]);
    }
    return std::move(out_);
  }

 private:
  using operation = regex_nfa::operation;
  using node = regex_nfa::node;
  // This many steps take a few milliseconds.
  static constexpr std::size_t work_max = 300'000;

  enum class neighbour : std::uint8_t { edge, word, other };
  struct position {
    std::u16string threads;  // The sorted nodes at which partial matches continue.
    neighbour before = neighbour::other;
    bool lost_threads = false;  // A partial match may have continued with a non-ASCII character.
    state ending = rejected;
    auto operator<=>(const position&) const = default;
  };
  struct closure {
    std::u16string characters;  // The nodes that can consume the next character.
    bool accepts = false;
  };

  neighbour neighbour_of(char byte) const {
    const bool is_word = has_boundary_ && (is_alphanumeric(byte) || byte == '_');
    return is_word ? neighbour::word : neighbour::other;
  }
  static bool may_be_skipped(char first_byte) {
    return first_byte == '\0' || first_byte == byte_order_mark.front();
  }

  void classify_bytes() {
    std::map<std::string, std::uint8_t> classes;
    for (std::size_t i = 0; i < out_.class_of_.size(); ++i) {
      const auto byte = static_cast<char>(i);
      std::string traits{static_cast<char>(neighbour_of(byte)), static_cast<char>(byte == '\r'),
                         static_cast<char>(may_be_skipped(byte))};
      for (std::size_t c = 0; i < 128 && c < nfa_.characters.size(); ++c)
        traits += static_cast<char>(nfa_.characters[c].ascii[i]);
      const auto [at, is_new] = classes.try_emplace(traits, examples_.size());
      if (is_new) examples_ += byte;
      out_.class_of_[i] = at->second;
    }
    out_.row_shift_ = static_cast<unsigned>(std::bit_width(examples_.size() - 1));
  }

  // Follows the forks and assertions, including those of a match that begins at this position.
  closure close(const position& at, neighbour after) {
    closure found;
    visited_.assign(nfa_.nodes.size(), false);
    pending_.assign(at.threads).push_back(nfa_.entry);
    while (!pending_.empty()) {
      const char16_t number = pending_.back();
      pending_.pop_back();
      ++work_;
      if (visited_[number]) continue;
      visited_[number] = true;
      const node& n = nfa_.nodes[number];
      if (n.is == operation::accept) found.accepts = true;
      if (n.is == operation::character) found.characters += number;
      if (n.is == operation::fork) pending_.push_back(n.argument);
      const bool is_boundary = (at.before == neighbour::word) != (after == neighbour::word);
      if (n.is == operation::fork || (n.is == operation::begin && at.before == neighbour::edge) ||
          (n.is == operation::end && after == neighbour::edge) ||
          (n.is == operation::word_boundary && is_boundary)) {
        pending_.push_back(n.next);
      }
    }
    return found;
  }

  // Returns false if a match can begin only at the start of the line.
  bool can_restart() {
    for (const neighbour before : {neighbour::word, neighbour::other}) {
      for (const neighbour after : {neighbour::edge, neighbour::word, neighbour::other}) {
        const closure found = close({{}, before}, after);
        if (found.accepts || !found.characters.empty()) return true;
      }
    }
    return false;
  }

  state ending_of(const position& at) {
    if (close(at, neighbour::edge).accepts) return matched;
    return at.lost_threads ? undecided : rejected;
  }

  void add_row(const position& from) {
    const closure before_other = close(from, neighbour::other);
    const closure before_word = has_boundary_ ? close(from, neighbour::word) : closure();
    const std::size_t row = out_.next_.size();
    out_.next_.resize(row + (std::size_t{1} << out_.row_shift_));
    for (std::size_t i = 0; i < examples_.size(); ++i) {
      const bool is_word = neighbour_of(examples_[i]) == neighbour::word;
      out_.next_[row + i] = follow(from, is_word ? before_word : before_other, examples_[i]);
    }
  }

  state follow(const position& from, const closure& open, char byte) {
    if (from.before == neighbour::edge && may_be_skipped(byte)) return undecided;
    if (open.accepts) return matched;
    position to{{}, neighbour_of(byte), from.lost_threads};
    const auto code = static_cast<std::uint8_t>(byte);
    work_ += open.characters.size();
    for (const char16_t number : open.characters) {
      const regex_character& wanted = nfa_.characters[nfa_.nodes[number].argument];
      if (code < 128 && wanted.ascii[code]) to.threads.push_back(nfa_.nodes[number].next);
      if (code >= 128 && wanted.beyond_ascii) to.lost_threads = true;
    }
    std::ranges::sort(to.threads);
    to.threads.erase(std::unique(to.threads.begin(), to.threads.end()), to.threads.end());
    to.ending = ending_of(to);
    if (byte == '\r') {
      // A final CR is ignored, but a pattern that names codes is also tried with it.
      const bool may_need_cr = names_codes_ && to.ending != rejected;
      to.ending = ending_of(from);
      if (to.ending == rejected && may_need_cr) to.ending = undecided;
    } else if (to.threads.empty() && !restarts_) {
      return to.ending;
    }
    return number_of(std::move(to));
  }

  state number_of(position at) {
    const auto number = static_cast<state>(out_.endings_.size());
    const auto [known, is_new] = numbers_.try_emplace(std::move(at), number);
    if (is_new) {
      positions_.push_back(&known->first);
      out_.endings_.push_back(known->first.ending);
    }
    return known->second;
  }

  const regex_nfa nfa_;
  const bool names_codes_;
  const bool has_boundary_;
  bool restarts_ = true;
  regex_automaton out_;
  std::string examples_;  // One byte of each class.
  std::map<position, state> numbers_;
  std::vector<const position*> positions_;  // The states from `line_start` on.
  std::vector<bool> visited_;
  std::u16string pending_;
  std::size_t work_ = 0;
};

std::optional<regex_automaton> regex_automaton::make(const std::vector<std::string>& patterns,
                                                     bool ignore_case) {
  std::optional<regex_nfa> nfa = make_regex_nfa(patterns, ignore_case);
  if (!nfa) return std::nullopt;
  const auto names_codes = [](const std::string& pattern) { return reads_of(pattern).codes; };
  return builder(std::move(*nfa), std::ranges::any_of(patterns, names_codes)).build();
}

regex_automaton::state regex_automaton::run(state from, std::string_view text) const {
  // The state often changes within a number or an ID, so a loop without branches is faster there.
  constexpr std::size_t value_bytes_max = 40;
  if (text.size() <= value_bytes_max) {
    for (const char byte : text) from = step(from, byte);
    return from;
  }
  const char* at = text.data();
  const char* const end = at + text.size();
  while (at != end && !is_final(from)) {
    // Most bytes do not change the state, and the CPU can look these up in parallel.
    const state* const row = &next_[std::size_t{from} << row_shift_];
    state to = from;
    while (at != end && to == from) to = row[class_of_[static_cast<std::uint8_t>(*at++)]];
    from = to;
  }
  return from;
}

std::string regex_automaton::distinct_bytes(std::string_view bytes) const {
  std::string distinct;
  std::bitset<256> seen;
  for (const char byte : bytes) {
    const std::uint8_t number = class_of_[static_cast<std::uint8_t>(byte)];
    if (!seen[number]) distinct += byte;
    seen.set(number);
  }
  return distinct;
}

lazy_automaton::lazy_automaton(std::vector<std::string> patterns, bool ignore_case)
    : patterns_(std::move(patterns)),
      ignore_case_(ignore_case),
      key_(ignore_case ? "regex in any case" : "regex in one case") {
  for (const std::string& pattern : patterns_) put_text(key_, pattern);
}

const regex_automaton* lazy_automaton::get() const {
  constexpr std::int64_t loss_max = std::int64_t{1024} * 1024;
  if (balance_ < -loss_max) return nullptr;
  std::call_once(built_, [this] { automaton_ = regex_automaton::make(patterns_, ignore_case_); });
  return automaton_ ? &*automaton_ : nullptr;
}

}  // namespace oklog
