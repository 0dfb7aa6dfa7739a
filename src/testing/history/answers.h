// Judges answers of a cluster against the ledger. An error is a violation, with a sentence that
// says of what (rule R10). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "testing/history/ledger.h"

namespace oklog::history {

// What was asked.
struct question {
  ulid from = ulid_min;
  ulid to = ulid_max;
  bool descending = false;
  std::uint64_t limit = ~0ULL;
  std::string topic;      // empty: any
  std::string needle;     // empty: everything
  std::string field;      // not empty: the needle is asked for as the value of this field
  std::string host;       // empty: any
  std::string without;    // lines with this text are left out
  bool inverted = false;  // lines without the needle
  bool wants(const sent_line& line) const;
  bool excludes() const { return inverted || !without.empty(); }
  // The parameters of a request that choose lines, without the range. Each begins with '&'.
  std::string choice() const;
};

// What the answer says of itself.
enum class claim { nothing, partial, complete };  // complete: full or degraded
struct answer_claim {
  history::claim coverage = claim::nothing;
  std::int64_t since_ms = 0;  // complete from here on
  bool gives_up = false;      // names what was given up by hand
  // Topics that the answer owes from an earlier time on, since their lines must still be kept.
  std::map<std::string, std::int64_t> kept_from_ms = {};
  // Erasures that the node knew when it was asked. Others bind only an answer that is complete.
  std::set<ulid> knew = {};
  // The nodes for which the result has a gap of the kind `ingester_unreachable`.
  std::set<std::size_t> unreachable = {};
  std::int64_t owes_from_ms(const sent_line& line) const;
  // Returns true if a complete result must have the line. A replicated line is always required,
  // and any other acknowledged line is too unless its ingester is reported as unreachable (K19).
  bool owes(const ledger& book, std::uint64_t number, duration asked) const;
  bool must_hide(const sent_line::record& r, duration asked) const;
};

struct answer_line {
  ulid id;
  std::string_view text;
  bool context = false;
  bool after_gap = false;  // True if a "--" separates this line from the previous one.
};
// Where the record at `from` has its last line feed; npos if that has not come. In a stack trace,
// and only there, each line but the last ends with a colon.
std::size_t record_end(std::string_view body, std::size_t from = 0);
// The lines of an answer in text form; they borrow from `body`.
result<std::vector<answer_line>> read_lines(std::string_view body);

// Whatever it covers: sorted, each record once, none that was never sent. What it shows is entered
// in the ledger.
result<> check_sound(const question& q, const std::vector<answer_line>& lines, ledger& book);
// Rule E5: it has no erased record.
result<> check_hidden(const answer_claim& says, duration asked,
                      const std::vector<answer_line>& lines, const ledger& book);
// Where it claims to be complete: everything is there that was promised when it was asked.
result<> check_complete(const question& q, const answer_claim& says, duration asked,
                        const std::vector<answer_line>& lines, const ledger& book);
// Applies the three checks above to the body of a response.
result<> check_answer(const question& q, const answer_claim& says, duration asked,
                      const std::string& body, ledger& book);
// Of a number of matches.
result<> check_count(const question& q, const answer_claim& says, duration asked,
                     std::uint64_t count, const ledger& book);
// Of one line with its neighbours before and after: those that its sender sent.
result<> check_context(const answer_claim& says, duration asked, std::uint64_t number,
                       const std::vector<answer_line>& lines, const ledger& book);

// Lists the lines from which a match's context is taken.
enum class context_scope { stream, labels, all };
// Checks a result with context and any number of matches. Its matches must pass the same checks as
// a result without context. If it is complete, it must also mark every gap between two lines.
result<> check_with_context(const question& q, context_scope scope, const answer_claim& says,
                            duration asked, const std::vector<answer_line>& lines, ledger& book);
// Checks the listed values of `label`, which is "topic", "host" or "app". A complete list has the
// value of every acknowledged line, and no value whose lines have all been erased.
result<> check_values(std::string_view label, const answer_claim& says, duration asked,
                      const std::set<std::string>& values, const ledger& book);
// Checks that a summary reports no better coverage than the header did. Either may be empty.
result<> check_coverage_order(std::string_view header, std::string_view summary);

}  // namespace oklog::history
