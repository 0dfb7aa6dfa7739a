#include "node/query/sorted_answer.h"

#include "node/query/send_matches.h"

namespace oklog::node {

env::awaitable<void> sorted_answer::send(query q, sort_request request,
                                         bool may_use_natural_order) {
  result<> sent = co_await rank_and_send(q, std::move(request), may_use_natural_order);
  if (!sent && sent.error().code == errc::busy) {
    if (!has_body_) {
      (void)co_await to_.out().send_error(429, sent.error().what);
      co_return;
    }
    covered_.add_missing(gap_kind::cut_off, sent.error().what);
    sent = result<>{};
  }
  if (has_body_) co_await to_.end(covered_, stats_, std::move(sent));
}

env::awaitable<result<>> sorted_answer::rank_and_send(const query& q, sort_request request,
                                                      bool may_use_natural_order) {
  const query all = ranking_query(q);
  const bool may_start = co_await room_.start();
  CO_TRY(co_await rank_within_budget(all, request, may_start));
  if (may_use_natural_order && ranking_.table_as<sort_table>()->needs_natural_order()) {
    const sort_request natural = request.in_natural_order();
    CO_TRY(co_await rank_within_budget(all, natural, true));
  }
  co_return co_await send_lines(q);
}

env::awaitable<result<>> sorted_answer::rank_within_budget(const query& q, sort_request request,
                                                           bool may_start) {
  ranking_ = time_histogram({}, room_.charged(make_ranking(request, q.extracted).question()));
  bool fits = may_start;
  if (fits) {
    CO_TRY_LET(fits, co_await rank(q));
  }
  if (!fits) {
    ranking_ = ranking_.fresh();
    CO_TRY(co_await room_.wait());
    CO_TRY(co_await rank(q));  // The table now always fits.
  }
  co_return result<>{};
}

env::awaitable<result<bool>> sorted_answer::rank(const query& q) {
  const boot_time begun = clock_.boot();
  match_form form;
  form.counts = &ranking_;
  const auto matches = sources_.read(q, std::move(form), memory_);
  co_await matches->open();
  result<> sent;
  if (!has_body_) {
    const query_stats estimate = co_await matches->estimate();
    const coverage expected = matches->covered();
    sent = co_await to_.begin(expected, estimate, clock_.boot() - begun);
    has_body_ = sent.has_value();
  }
  const match_source::taker take = [&] { return matches->take_output(); };
  bool fits = true;
  while (sent && fits && !matches->done()) {
    sent = co_await send_next(*matches, take, to_);
    fits = room_.fits(ranking_, matches->pending_counts());
  }
  co_await matches->finish();
  covered_ = matches->covered();
  stats_ = matches->stats();
  if (!sent) co_return sent.error();
  co_return fits;
}

env::awaitable<result<>> sorted_answer::send_lines(const query& q) {
  sorted_lines lines(q, ranking_, memory_ / 2);
  coverage fetched;
  for (auto round = lines.next_round(); round; round = lines.next_round()) {
    const auto matches = sources_.read(*round, match_form(), memory_ / 2);
    const match_source::taker take = [&] {
      matches->take_records([&](const record_view& r) {
        lines.add(r);
        return true;
      });
      return std::string();
    };
    CO_TRY(co_await read_matches(*matches, take, env::lane::search, nullptr));
    fetched.add(matches->covered());
    const query_stats cost = matches->stats();
    stats_.bytes_read += cost.bytes_read;
    stats_.bucket_requests += cost.bucket_requests;
    stats_.bucket_bytes += cost.bucket_bytes;
    for (std::string chunk = lines.take_output(); !chunk.empty(); chunk = lines.take_output()) {
      CO_TRY(co_await to_.write(chunk));
    }
  }
  lines.report_missing(fetched, covered_);
  to_.extend_summary("\"sorted\":" + json_text(lines.report()));
  co_return result<>{};
}

}  // namespace oklog::node
