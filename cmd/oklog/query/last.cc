#include "cmd/oklog/query/last.h"

#include <algorithm>

#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/explain.h"

namespace oklog::cmd {
namespace {

env::awaitable<result<>> read_lines(http::client_response& r, last_lines& into) {
  line_cutter lines;
  while (true) {
    auto piece = co_await r.next();
    if (!piece) co_return piece.error();
    if (!*piece) co_return result<>{};
    lines.feed(**piece, [&into](std::string_view line) { into.add(line); });
  }
}

// Who asks for the last lines, however old, does not want to hear of what was lost before them.
bool asks_for_too_much(const query_options& o, const coverage& covered, const last_lines& last) {
  const bool says_more = covered.state != coverage_state::full || !covered.given_up.empty();
  return says_more && !o.from_given && !o.follow && last.size() == o.last;
}

}  // namespace

void last_lines::add(std::string_view record) {
  const auto id = parse_ulid(ulid_text_of(record));
  if (!id) return;  // no record: nothing of ours
  ++count_;
  lowest_ = std::min(lowest_, *id);
  highest_ = std::max(highest_, *id);
  if (!kept_) return;
  if (text_.size() + record.size() + begins_.size() * sizeof(std::size_t) > bytes_max_) {
    kept_ = false;
    text_ = {};
    begins_ = {};
    return;
  }
  begins_.push_back(text_.size());
  text_ += record;
}

env::awaitable<int> print_last(query_session& s, answer_printer& to) {
  const boot_time begun = s.env.clock.boot();
  const http::client_request request = request_of(s, finding_question(s.options));
  auto answer = co_await ask(s, request);
  if (!answer) co_return exit_error;
  if (s.options.verbose) explain_head(s, request, *answer, s.env.clock.boot() - begun);
  last_lines last(!s.options.context_wanted().wanted());
  const auto read = co_await read_lines(*answer, last);
  if (!read) co_return complain("the response was interrupted: " + read.error().what);
  coverage covered = covered_by(*answer);
  if (asks_for_too_much(s.options, covered, last)) {
    s.options.from = format(last.lowest());
    s.options.from_given = true;
    const int code = co_await print_last(s, to);
    co_return code;
  }
  if (last.kept() || last.empty()) {
    const bool wanted =
        last.for_each_reversed([&](std::string_view line) { return to.line(line); });
    if (!wanted || !to.finish()) co_return exit_done;
    explain_end(s, *answer, s.env.clock.boot() - begun, to.first_records());
    co_return verdict(s, covered, !last.empty());
  }
  // Too much to hold, or lines around each match: now that it is known where they begin, once more
  // in the right order. Matches that came in between those since are shown too.
  explain_first_pass(s.options, summary_of(*answer), s.env.clock.boot() - begun,
                     figures_withheld(*answer));
  const boot_time begun_again = s.env.clock.boot();
  const question shown = showing_question(s.options, last.lowest(), last.highest());
  s.on_head = nullptr;  // this one's is the same answer
  auto again = co_await ask(s, request_of(s, shown));
  if (!again) co_return exit_error;
  const auto early = co_await print_body(*again, to);
  if (early) co_return *early;
  explain_end(s, *again, s.env.clock.boot() - begun_again, to.first_records());
  covered.add(covered_by(*again));  // what the first one lacked may have been among the last
  co_return verdict(s, covered, to.found());
}

}  // namespace oklog::cmd
