#include "server/missing_files.h"

#include "ingest/recovery.h"
#include "node/documents/document_keeper.h"
#include "oklog/env/state_file.h"
#include "oklog/loss/report.h"

namespace oklog::node {

// Only state that is written after the documents counts as evidence. The data format alone does
// not, because a node can adopt it from its peers before it has their documents.
env::awaitable<result<>> mark_missing_documents(env::environment env, storer& st, bool is_alone) {
  const data_directory& dir = st.log().directory();
  // A store lists its cutoffs by topic once it has had retention rules or a bucket.
  const bool had_rules = dir.classes_in_force() && st.roster().self().removed &&
                         (is_alone || !st.options().bucket.on());
  const std::string path = dir.file(documents_name);
  const auto mark = [&]() -> result<> {
    const auto opened = env.fs.open_read(path);
    if (opened || opened.error().code != errc::not_found) return {};
    // Other stores may send the state of alerts and outputs before the documents.
    const auto journals = env.fs.list(dir.file("standing"));
    const bool had_jobs = is_alone && journals && !journals->empty();
    if (!had_rules && !had_jobs && !env.fs.open_read(dir.file("keep.json"))) return {};
    env.log.error("documents.json is missing, so this node treats it as damaged", {{"path", path}});
    if (env::has_damaged_state(env.fs, path)) return {};
    const std::string name = std::string(documents_name) + env::damaged_state_suffix;
    return env::write_file(env.fs, dir.path(), name, "");
  };
  co_return co_await env::offload(env.loop, mark);
}

// The range ends at the present time, because no record of the last write survives a power failure.
env::awaitable<void> report_queue_losses(env::environment env, ingester& in) {
  if (in.log().lost().count() == 0) co_return;
  const auto take = [&] { return ingest::take_missing_lines(env.fs, in.log().directory()); };
  const auto counted = co_await env::offload(env.loop, take);
  const ingest::lost_segments& damaged = in.log().lost();
  loss::event event{.from = from_unix_ms(static_cast<std::int64_t>(damaged.begin_ms()))};
  // An event without a count makes the entry say "at least".
  if (counted.size() < damaged.count()) loss::report(env, "queue_lines_lost", event);
  for (const auto& [id, lines] : counted) event.lines += lines;
  if (event.lines > 0) loss::report(env, "queue_lines_lost", event);
}

}  // namespace oklog::node
