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
#include "cmd/oklog/query/field_list.h"
#include "cmd/oklog/query/found_nothing.h"
#include "cmd/oklog/query/last.h"
#include "cmd/oklog/query/print.h"
#include "cmd/oklog/query/sort.h"
#include "features/backup/backup_archive.h"
#include "oklog/env/env.h"
#include "oklog/env/real.h"
#include "oklog/node/scan_driver.h"
#include "oklog/query/query.h"
#include "oklog/query/sort/sorted_lines.h"
#include "oklog/store/archive.h"
#include "oklog/store/context.h"
#include "oklog/store/scan.h"
#include "oklog/store/select.h"
#include "oklog/store/store_log.h"

namespace oklog::cmd {
namespace {

// Through the parameters of HTTP, so that both kinds of query mean the same.
result<query> query_of(const query_options& o, const question& q, wall_time now) {
  parameters params;
  for (const http::parameter& p : parameters_of(o, q)) params.emplace_back(p.name, p.value);
  TRY_LET(query parsed, parse_query(params, now, o.pattern.list));
  TRY(bind_formats(parsed, o.pattern.known_formats));
  return parsed;
}

// The plan includes the plain scan even if there were no blocks to search.
std::string archive_summary(archive_answer a) {
  a.stats.profile.planned.add(shortcut::row_scan);
  return to_json(a.covered, a.stats);
}

int verdict(const query_options& o, const archive_answer& a, bool found, duration took,
            std::string_view first_records = {}) {
  explain_summary(o, archive_summary(a), took, false, first_records);
  say_coverage(a.covered);
  if (a.covered.state == coverage_state::partial && !o.allow_partial) return exit_partial;
  return found ? exit_done : exit_failed;
}

// As print_last(): where asks_twice().
env::awaitable<int> print_last_of(env::environment e, const query_options& o, archive_source& a,
                                  wall_time now, boot_time begun) {
  auto q = query_of(o, finding_question(o), now);
  if (!q) co_return complain(q.error().what);
  last_lines last(!o.context_wanted().wanted());
  line_cutter lines;
  const answer_taker keep{[&](std::string_view bytes) {
    lines.feed(bytes, [&](std::string_view line) { last.add(line); });
    return true;
  }};
  archive_answer answer = co_await a.search(*q, keep, nullptr);
  answer_printer to(o);
  if (last.kept() || last.empty()) {
    const bool read = last.for_each_reversed([&](std::string_view line) { return to.line(line); });
    if (!read || !to.finish()) co_return exit_done;
    co_return verdict(o, answer, !last.empty(), e.clock.boot() - begun, to.first_records());
  }
  explain_first_pass(o, archive_summary(answer), e.clock.boot() - begun);
  begun = e.clock.boot();
  auto again = query_of(o, showing_question(o, last.lowest(), last.highest()), now);
  if (!again) co_return complain(again.error().what);
  const answer_taker print{[&](std::string_view bytes) { return to.feed(bytes); }};
  const coverage found = std::move(answer.covered);
  answer = co_await a.search(*again, print, nullptr);
  answer.covered.add(found);
  if (!to.finish()) co_return exit_done;
  co_return verdict(o, answer, to.found(), e.clock.boot() - begun, to.first_records());
}

// Only so long as there are lines: spans without end would be too many.
result<time_histogram> histogram_within(const query_options& o, const query& q,
                                        const archive_source& a, env::environment e) {
  auto [first, last] = a.ids();
  // A rate is per second of the range that was asked for.
  if (o.table.every.empty() && o.from_given) first = q.from;
  if (o.table.every.empty() && q.to != ulid_max) last = q.asked_to();
  return histogram_of(o, std::max(q.from, first), std::min(q.to, last), e);
}

env::awaitable<int> count_archive(env::environment e, const query_options& o, query q,
                                  archive_source& a, boot_time begun) {
  auto counts = histogram_within(o, q, a, e);
  if (!counts) co_return complain(counts.error().what);
  q.labels = true;
  const answer_taker none{[](std::string_view) { return true; }};
  const archive_answer answer = co_await a.search(q, none, &*counts);
  const auto printed = print_counted(o, answer_of(o, *counts, answer.covered), e.clock.now());
  if (const int* code = std::get_if<int>(&printed)) co_return *code;
  co_return verdict(o, answer, std::get<printed_counts>(printed).found, e.clock.boot() - begun);
}

env::awaitable<int> sort_archive(env::environment e, const query_options& o, query q,
                                 archive_source& a, boot_time begun) {
  constexpr std::size_t buffer_bytes = std::size_t{64} * 1024 * 1024;
  time_histogram ranking = make_ranking(*sort_request_in(o), q.extracted);
  const query all = ranking_query(q);
  const answer_taker none{[](std::string_view) { return true; }};
  archive_answer answer = co_await a.search(all, none, &ranking);
  if (ranking.table_as<sort_table>()->needs_natural_order()) {
    ranking = make_ranking(sort_request_in(o)->in_natural_order(), q.extracted);
    answer = co_await a.search(all, none, &ranking);
  }
  sorted_lines lines(q, ranking, buffer_bytes);
  const answer_taker keep{.records = [&lines](const record_view& r) { lines.add(r); }};
  answer_printer to(o);
  coverage fetched;
  for (auto round = lines.next_round(); round; round = lines.next_round()) {
    const archive_answer found = co_await a.search(*round, keep, nullptr);
    fetched.add(found.covered);
    for (std::string chunk = lines.take_output(); !chunk.empty(); chunk = lines.take_output()) {
      if (!to.feed(chunk)) co_return exit_done;
    }
  }
  if (!to.finish()) co_return exit_done;
  lines.report_missing(fetched, answer.covered);
  print_sort_notes(lines.report());
  if (ranking.total() == 0) co_await say_why_files_have_nothing(e, o);
  co_return verdict(o, answer, to.found(), e.clock.boot() - begun);
}

env::awaitable<int> list_archive_fields(env::environment e, const query_options& o, query q,
                                        archive_source& a) {
  q.order = output_order::descending;
  q.limit = sample_lines_max;
  q.labels = true;
  field_sample sample(q.extracted.formats(), o.table.internal_labels);
  const answer_taker keep{.records = [&sample](const record_view& r) { sample.add(r); }};
  const archive_answer answer = co_await a.search(q, keep, nullptr);
  const bool found = print_field_sample(o, sample, answer.covered, "newest");
  if (!found) co_await say_why_files_have_nothing(e, o);
  co_return verdict(o, answer, found, {});
}

}  // namespace

env::awaitable<int> query_archive(env::environment e, const flags& f, query_options o,
                                  archive_source& source) {
  const boot_time begun = e.clock.boot();
  const wall_time now = e.clock.now();
  // What an archive holds is old: all of it, where no time is given.
  if (!o.from_given) o.from = since_ever;
  if (!f.given("to")) o.to = format(ulid_max);
  auto q = query_of(o, question_of(o), now);
  if (!q) co_return complain(q.error().what);
  const result<> opened = co_await source.open(*q);
  if (!opened) co_return complain("-files: " + opened.error().what);
  if (o.table.lists_fields) co_return co_await list_archive_fields(e, o, *q, source);
  if (!o.table.sort.empty()) co_return co_await sort_archive(e, o, *q, source, begun);
  int code = exit_error;
  if (o.table.counts()) {
    code = co_await count_archive(e, o, *q, source, begun);
    co_return code;
  }
  if (asks_twice(o)) {
    code = co_await print_last_of(e, o, source, now, begun);
    co_return code;
  }
  answer_printer to(o);
  bool read = true;
  const answer_taker print{[&](std::string_view bytes) { return read = to.feed(bytes); }};
  const archive_answer answer = co_await source.search(*q, print, nullptr);
  if (!read || !to.finish()) co_return exit_done;
  co_return verdict(o, answer, to.found(), e.clock.boot() - begun, to.first_records());
}

bool send_output(scan& from, const answer_taker& take) {
  while (from.has_output()) {
    if (take.records) {
      from.take_records([&take](const record_view& r) {
        take.records(r);
        return true;
      });
    } else if (!take.bytes(from.take_output())) {
      return false;
    }
  }
  return true;
}

namespace {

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

// As send_output(), in groups with the lines around them; reads neighbours from files.
bool send_with_context(scan& s, context_writer& around, const answer_taker& take) {
  for (bool more = true; more || s.has_output();) {
    std::string out;
    more = around.take_from(s, out);
    if (!out.empty() && !take.bytes(out)) return false;
  }
  return true;
}

env::awaitable<archive_answer> scan_archive(env::environment e, query q, const archive& a,
                                            const answer_taker& take, time_histogram* counts) {
  const boot_time begun = e.clock.boot();
  q.erased = a.erased;
  selection chosen = select_blocks(q, needed::of(*q.match), a.segments);
  add_unconsumed(a, q.from, q.to, chosen.blocks);
  chosen.stats.plan_time = e.clock.boot() - begun;
  const bool context = q.context.wanted() && !q.count_only;
  scan_options options;
  options.clock = &e.clock;
  options.as_records = context || take.records;
  scan s = counts != nullptr ? scan(q, std::move(chosen.blocks), *counts, options)
                             : scan(q, std::move(chosen.blocks), options);
  std::optional<context_writer> around;
  if (context) around.emplace(q, blocks_around(a, q));
  node::scan_driver driver(e.loop, s, env::lane::prompt);  // in this process nobody else waits
  bool wanted = true;
  while (wanted && !s.done()) {
    co_await driver.advance();
    wanted = around ? send_with_context(s, *around, take) : send_output(s, take);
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
    for (std::string& why : around->take_failures())
      answer.covered.add_missing(gap_kind::unreadable, std::move(why));
  }
  co_return answer;
}

class directory_source final : public archive_source {
 public:
  directory_source(env::environment e, std::vector<named_file> directories)
      : env_(e), directories_(std::move(directories)) {}

  env::awaitable<result<>> open(const query& q) override {
    (void)env::raise_open_files();  // each segment is one
    for (const named_file& d : directories_) {
      std::string damage;
      CO_TRY_LET(archive one, backup::open_backup_or_data(env_.fs, d.path, q.from, q.to, damage));
      if (!damage.empty()) (void)say("query", "warning: " + damage, exit_done);
      all_.add(std::move(one));
    }
    co_return result<>{};
  }

  std::pair<ulid, ulid> ids() const override {
    std::pair ends(ulid_max, ulid_min);
    const auto meet = [&ends](const ulid& min, const ulid& max) {
      ends = {std::min(ends.first, min), std::max(ends.second, max)};
    };
    for (const segment_ptr& s : all_.segments) meet(s->footer.min, s->footer.max);
    for (const block_ref& b : all_.blocks) meet(b.min, b.max);
    return ends;
  }

  env::awaitable<archive_answer> search(const query& q, const answer_taker& take,
                                        time_histogram* counts) override {
    return scan_archive(env_, q, all_, take, counts);
  }

 private:
  env::environment env_;
  std::vector<named_file> directories_;
  archive all_;
};

}  // namespace

env::awaitable<int> query_archives(env::environment e, const flags& f, query_options o,
                                   std::vector<named_file> directories) {
  directory_source source(e, std::move(directories));
  co_return co_await query_archive(e, f, std::move(o), source);
}

}  // namespace oklog::cmd
