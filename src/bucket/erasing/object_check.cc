#include "oklog/bucket/object_check.h"

#include "bucket/search/opened_object.h"
#include "oklog/bucket/object_search.h"
#include "oklog/store/scan.h"

namespace oklog::bucket {
namespace {

// Why some of an object was not read.
result<> check_all_read(const fetcher& from, const std::vector<object_ptr>& gone,
                        const coverage& covered) {
  if (from.ended()) return *from.ended();
  if (!gone.empty()) return fail(errc::not_found, "it is gone");
  if (!covered.missing.empty()) return fail(errc::corruption, covered.missing.front());
  return {};
}

env::awaitable<result<>> check_not_stopped() {
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "checking an object was stopped");
  co_return result<>();
}

query question_as_search(const erasure_in_force& e) {
  query q = *e.question;
  q.erased = e.list;
  q.limit = no_limit;
  q.count_only = false;
  q.context = {};
  return q;
}

env::awaitable<result<>> add_late_of_span(env::environment env, object_search& search,
                                          search_span span, std::vector<record_key>& found) {
  scan_options options;
  options.as_records = true;
  scan s(std::move(span.q), std::move(span.blocks), std::move(options));
  const auto take = [&](const record_view& r) {
    found.push_back(oklog::key_of(r));
    return true;
  };
  while (!s.done()) {
    std::vector<scan_work> work = s.next_work(1);
    for (scan_work& piece : work) {
      co_await search.fetch(piece.blocks());
      const auto run = [&] { piece.run(); };
      co_await env::offload(env.loop, run, env::lane::search);
    }
    s.absorb(std::move(work));
    while (s.has_output()) s.take_records(take);
    CO_TRY(co_await check_not_stopped());
  }
  if (!s.covered().missing.empty()) co_return fail(errc::corruption, s.covered().missing.front());
  co_return result<>();
}

}  // namespace

env::awaitable<result<bool>> has_listed_records(env::environment env, fetcher& from,
                                                object_ptr object, erased_ptr listed) {
  const query everything;
  search_gaps gaps(everything);
  object_reader reader(env, from, gaps, search_memory_default);
  CO_TRY_LET(const segment_ptr segment, co_await reader.open(*object));
  opened_object opened(reader, object, segment);
  const bool found = co_await opened.find_erased(std::move(listed), segment->file->erased, true);
  if (found) co_return true;
  CO_TRY(co_await check_not_stopped());
  const std::vector<object_ptr> one(1, object);
  CO_TRY(check_all_read(from, gaps.gone(), gaps.covered(one, from.used(), from.bytes_max())));
  co_return false;
}

env::awaitable<result<std::vector<record_key>>> find_late_records(env::environment env,
                                                                  fetcher& from, object_ptr object,
                                                                  erasure_in_force e) {
  object_search search(env, from, question_as_search(e), std::vector<object_ptr>(1, object), {});
  std::vector<record_key> found;
  while (true) {
    std::optional<search_span> span = co_await search.next_span();
    if (!span) break;
    CO_TRY(co_await add_late_of_span(env, search, std::move(*span), found));
  }
  CO_TRY(co_await check_not_stopped());
  CO_TRY(check_all_read(from, search.gone(), search.covered()));
  co_return std::move(found);
}

}  // namespace oklog::bucket
