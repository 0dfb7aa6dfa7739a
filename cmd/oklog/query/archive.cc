#include "cmd/oklog/query/archive.h"

#include <algorithm>
#include <cstdio>
#include <functional>
#include <string>
#include <string_view>

#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/counts.h"
#include "cmd/oklog/query/explain.h"
#include "cmd/oklog/query/last.h"
#include "cmd/oklog/query/print.h"
#include "oklog/env/env.h"
#include "oklog/env/real.h"
#include "oklog/node/scan_driver.h"
#include "oklog/query/query.h"
#include "oklog/store/archive.h"
#include "oklog/store/context.h"
#include "oklog/store/scan.h"
#include "oklog/store/select.h"
#include "oklog/store/store_log.h"

namespace oklog::cmd {

// A query over what an archive holds, in this process: the answer a node would send.
struct archive_answer {
  query_stats stats;
  coverage covered;
};

// Hands the answer's bytes to `take`, as they would come over the wire, until it returns false. Or
// counts the matches, where `counts` is given.
env::awaitable<archive_answer> scan_archive(env::environment e, const query& q, const archive& a,
                                            std::function<bool(std::string_view)> take,
                                            time_histogram* counts = nullptr);

namespace {

result<archive> open_all(env::filesystem& fs, const std::vector<named_file>& directories) {
  archive all;
  for (const named_file& d : directories) {
    TRY_LET(archive one, open_archive(fs, d.path));
    all.add(std::move(one));
  }
  return all;
}

// Through the parameters of HTTP, so that both kinds of query mean the same.
result<query> query_of(const query_options& o, const question& q, wall_time now) {
  parameters params;
  for (const http::parameter& p : parameters_of(o, q)) params.emplace_back(p.name, p.value);
  return parse_query(params, now);
}

int verdict(const query_options& o, const archive_answer& a, bool found, duration took) {
  if (o.verbose || o.explain) {
    std::fputs(explain_table(to_json(a.covered, a.stats), took).c_str(), stderr);
  }
  const int code = found ? exit_done : exit_failed;
  if (a.covered.state != coverage_state::partial) return code;
  say_coverage(a.covered);
  return o.allow_partial ? code : exit_partial;
}

// As print_last(): where asks_twice().
env::awaitable<int> print_last_of(env::environment e, const query_options& o, const archive& a,
                                  wall_time now, boot_time begun) {
  auto q = query_of(o, finding_question(o), now);
  if (!q) co_return complain(q.error().what);
  last_lines last(!o.context_wanted().wanted());
  line_cutter lines;
  const auto keep = [&](std::string_view bytes) {
    lines.feed(bytes, [&](std::string_view line) { last.add(line); });
    return true;
  };
  archive_answer answer = co_await scan_archive(e, *q, a, keep);
  answer_printer to(o);
  if (last.kept() || last.empty()) {
    const bool read = last.for_each_reversed([&](std::string_view line) { return to.line(line); });
    if (!read || !to.finish()) co_return exit_done;
    co_return verdict(o, answer, !last.empty(), e.clock.boot() - begun);
  }
  auto again = query_of(o, showing_question(o, last.lowest(), last.highest()), now);
  if (!again) co_return complain(again.error().what);
  const auto print = [&](std::string_view bytes) { return to.feed(bytes); };
  const coverage found = std::move(answer.covered);
  answer = co_await scan_archive(e, *again, a, print);
  answer.covered.add(found);
  if (!to.finish()) co_return exit_done;
  co_return verdict(o, answer, to.found(), e.clock.boot() - begun);
}

// Only so long as there are lines: spans without end would be too many.
result<time_histogram> histogram_within(const query_options& o, const query& q, const archive& a,
                                        wall_time now) {
  ulid first = ulid_max;
  ulid last = ulid_min;
  const auto meet = [&](const ulid& min, const ulid& max) {
    first = std::min(first, min);
    last = std::max(last, max);
  };
  for (const segment_ptr& s : a.segments) meet(s->footer.min, s->footer.max);
  for (const block_ref& b : a.blocks) meet(b.min, b.max);
  // A rate is per second of the range that was asked for.
  if (o.table.every.empty() && o.from_given) first = q.from;
  if (o.table.every.empty() && q.to != ulid_max) last = q.asked_to();
  return histogram_of(o, std::max(q.from, first), std::min(q.to, last), now);
}

env::awaitable<int> count_archive(env::environment e, const query_options& o, query q,
                                  const archive& a) {
  const boot_time begun = e.clock.boot();
  auto counts = histogram_within(o, q, a, e.clock.now());
  if (!counts) co_return complain(counts.error().what);
  q.labels = true;
  const auto none = [](std::string_view) { return true; };
  const archive_answer answer = co_await scan_archive(e, q, a, none, &*counts);
  const auto printed = print_counted(o, answer_of(o, *counts, answer.covered));
  if (const int* code = std::get_if<int>(&printed)) co_return *code;
  co_return verdict(o, answer, std::get<printed_counts>(printed).found, e.clock.boot() - begun);
}

}  // namespace

env::awaitable<int> query_archives(env::environment e, const flags& f, query_options o,
                                   std::vector<named_file> directories) {
  (void)env::raise_open_files();  // each segment is one
  const boot_time begun = e.clock.boot();
  const wall_time now = e.clock.now();
  // What a directory holds is old: all of it, where no time is given.
  if (!o.from_given) o.from = since_ever;
  if (!f.given("to")) o.to = format(ulid_max);
  auto q = query_of(o, question_of(o), now);
  if (!q) co_return complain(q.error().what);
  const auto a = open_all(e.fs, directories);
  if (!a) co_return complain("-files: " + a.error().what);
  int code = exit_error;
  if (o.table.counts()) {
    code = co_await count_archive(e, o, *q, *a);
    co_return code;
  }
  if (asks_twice(o)) {
    code = co_await print_last_of(e, o, *a, now, begun);
    co_return code;
  }
  answer_printer to(o);
  bool read = true;
  const auto print = [&](std::string_view bytes) { return read = to.feed(bytes); };
  const archive_answer answer = co_await scan_archive(e, *q, *a, print);
  if (!read || !to.finish()) co_return exit_done;
  co_return verdict(o, answer, to.found(), e.clock.boot() - begun);
}

namespace {

using taker = std::function<bool(std::string_view)>;

// Adds the unconsumed blocks that meet the range.
void add_unconsumed(const archive& a, const ulid& from, const ulid& to,
                    std::vector<block_ref>& out) {
  for (const block_ref& b : a.blocks) {
    if (b.min <= to && from <= b.max) out.push_back(b);
  }
}

std::vector<block_ref> blocks_around(const archive& a, const query& q) {
  const auto [from, to] = context_range(q);
  std::vector<block_ref> all = store_snapshot{a.segments}.blocks(from, to);
  add_unconsumed(a, from, to, all);
  return all;
}

// What the scan has ready. Blocking. False where no more is wanted.
bool send_plainly(scan& s, const taker& take) {
  while (s.has_output()) {
    if (!take(s.take_output())) return false;
  }
  return true;
}

// The same as groups with the lines around them; reads neighbours from files.
bool send_with_context(scan& s, context_writer& around, const taker& take) {
  for (bool more = true; more || s.has_output();) {
    std::string out;
    more = around.take_from(s, out);
    if (!out.empty() && !take(out)) return false;
  }
  return true;
}

}  // namespace

env::awaitable<archive_answer> scan_archive(env::environment e, const query& q, const archive& a,
                                            std::function<bool(std::string_view)> take,
                                            time_histogram* counts) {
  const boot_time begun = e.clock.boot();
  selection chosen = select_blocks(q, needed::of(*q.match), a.segments);
  add_unconsumed(a, q.from, q.to, chosen.blocks);
  chosen.stats.plan_time = e.clock.boot() - begun;
  const bool context = q.context.wanted() && !q.count_only;
  scan_options options;
  options.clock = &e.clock;
  options.as_records = context;
  scan s = counts != nullptr ? scan(q, std::move(chosen.blocks), *counts, options)
                             : scan(q, std::move(chosen.blocks), options);
  std::optional<context_writer> around;
  if (context) around.emplace(q, blocks_around(a, q));
  node::scan_driver driver(e.loop, s, env::lane::prompt);  // in this process nobody else waits
  bool wanted = true;
  while (wanted && !s.done()) {
    co_await driver.advance();
    wanted = around ? send_with_context(s, *around, take) : send_plainly(s, take);
    wanted = wanted && !output_unread() && !s.counts().full();
  }
  if (!wanted) s.stop();
  co_await driver.finish();
  if (counts != nullptr) counts->add(s.take_counts());
  archive_answer answer{s.stats(), a.covered};
  answer.stats.add(chosen.stats);
  answer.stats.nodes_queried = 1;
  answer.covered.add(s.covered());
  if (answer.stats.unlabelled) answer.covered.add_unlabelled();
  if (around) {
    for (std::string& why : around->take_failures()) answer.covered.add_missing(std::move(why));
  }
  co_return answer;
}

}  // namespace oklog::cmd
