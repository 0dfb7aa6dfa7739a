#include "features/bucket/erasing/object_check.h"

#include "features/bucket/search/object_search.h"
#include "features/bucket/search/opened_object.h"
#include "oklog/base/invariant.h"
#include "oklog/erasure/long_lines.h"
#include "oklog/store/scan.h"

namespace oklog::bucket {
namespace {

// Returns an error if any part of the object could not be read.
result<> check_all_read(const fetcher& from, const std::vector<object_ptr>& gone,
                        const coverage& covered) {
  if (from.ended()) return *from.ended();
  if (!gone.empty()) return fail(errc::not_found, "the object no longer exists");
  if (!covered.missing.empty()) return fail(errc::corruption, covered.missing.front());
  return {};
}

env::awaitable<result<>> check_not_stopped() {
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "the check of the object was cancelled");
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

using record_visitor = std::function<void(const record_view&)>;

env::awaitable<result<>> visit_span(env::environment env, object_search& search, search_range span,
                                    const record_visitor& visit) {
  scan_options options;
  options.as_records = true;
  scan s(std::move(span.q), std::move(span.blocks), std::move(options));
  const auto take = [&](const record_view& r) {
    visit(r);
    return true;
  };
  while (!s.done()) {
    std::vector<scan_work> work = s.next_work(1);
    for (scan_work& piece : work) {
      co_await search.fetch(piece.blocks());
      const auto run = [&] { piece.run(); };
      co_await env::offload(env.loop, run, env::lane::upkeep);
    }
    s.absorb(std::move(work));
    while (s.has_output()) s.take_records(take);
    CO_TRY(co_await check_not_stopped());
  }
  if (!s.covered().missing.empty()) co_return fail(errc::corruption, s.covered().missing.front());
  co_return result<>();
}

env::awaitable<result<>> visit_object(env::environment env, fetcher& from, object_ptr object,
                                      query q, const record_visitor& visit) {
  object_search search(env, from, std::move(q), std::vector<object_ptr>(1, object), {});
  while (true) {
    std::optional<search_range> span = co_await search.next_span();
    if (!span) break;
    CO_TRY(co_await visit_span(env, search, std::move(*span), visit));
  }
  CO_TRY(co_await check_not_stopped());
  co_return check_all_read(from, search.gone(), search.covered());
}

}  // namespace

env::awaitable<result<bool>> has_erased_records(env::environment env, fetcher& from,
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
  INVARIANT(e.question != nullptr, "E2: only an erasure with a query searches for late lines");
  std::vector<record_key> found;
  const record_visitor add = [&found](const record_view& r) { found.push_back(oklog::key_of(r)); };
  query asked = question_as_search(e);
  CO_TRY(co_await visit_object(env, from, object, std::move(asked), add));
  if (found.empty()) co_return std::move(found);
  other_parts parts(found);  // Finds the remaining parts of long lines (rule E1).
  CO_TRY_LET(query around, parts.surroundings());
  const record_visitor look = [&parts](const record_view& r) { parts.look_at(r); };
  CO_TRY(co_await visit_object(env, from, object, std::move(around), look));
  parts.append_to(found, *e.list);
  co_return std::move(found);
}

}  // namespace oklog::bucket
