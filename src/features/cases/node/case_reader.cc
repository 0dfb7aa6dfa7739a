#include "features/cases/node/case_reader.h"

#include <algorithm>

#include "oklog/env/task_group.h"
#include "oklog/query/record_writer.h"

namespace oklog::node {
namespace {

constexpr std::size_t case_gaps_named = 10;

env::awaitable<result<segment_ptr>> open_case_file(env::environment env, hashed_files& store,
                                                   std::string hash) {
  const auto checked = co_await store.read(hash);
  if (!checked && checked.error().code == errc::io) co_return checked.error();
  CO_TRY(co_await store.fetch(hash));
  const std::string path = store.path_of(hash);
  const std::size_t slash = path.rfind('/');
  const auto open = [&] {
    return open_store_segment(env.fs, path.substr(0, slash), path.substr(slash + 1));
  };
  CO_TRY_LET(store_segment segment, co_await env::offload(env.loop, open));
  co_return std::make_shared<const store_segment>(std::move(segment));
}

std::string case_gap(const case_file& file, const error& why) {
  return std::to_string(file.lines) + " lines of the case from " + format_ulid_time(file.first) +
         " to " + format_ulid_time(file.last) + " cannot be read: " + why.what;
}

}  // namespace

env::awaitable<pinned_data> open_case_files(env::environment env, hashed_files& store,
                                            const case_file_map& files) {
  pinned_data opened;
  std::size_t failed = 0;
  for (const auto& each : files) {
    const bool stopped = co_await env::is_cancelled();
    result<segment_ptr> segment = fail(errc::cancelled, "the request was cancelled");
    if (!stopped) segment = co_await open_case_file(env, store, each.first);
    if (segment) {
      opened.stored.segments.push_back(std::move(*segment));
    } else if (++failed <= case_gaps_named) {
      opened.covered.add_missing(gap_kind::unreadable, case_gap(each.second, segment.error()));
    }
  }
  if (failed > case_gaps_named) {
    opened.covered.add_missing(gap_kind::unreadable, std::to_string(failed - case_gaps_named) +
                                                         " more files of the case cannot be read");
  }
  const auto earlier = [](const segment_ptr& a, const segment_ptr& b) {
    return a->footer.min < b->footer.min;
  };
  std::stable_sort(opened.stored.segments.begin(), opened.stored.segments.end(), earlier);
  co_return opened;
}

}  // namespace oklog::node
