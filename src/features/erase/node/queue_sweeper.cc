#include "features/erase/node/queue_sweeper.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration queue_idle_pause = std::chrono::seconds(10);
constexpr duration queue_retry_pause = std::chrono::minutes(1);

// Describes an unchecked file. Bytes after its last block cannot be checked, only rewritten away.
leftover not_compared(const ingest::ingest_log::queued_file& file, std::string obstacle = {}) {
  leftover left{leftover::state::unchecked, nullptr, ulid_max, ulid_min, std::move(obstacle)};
  if (file.has_tail) std::swap(left.min, left.max);  // The tail may contain any ID.
  for (const block_ref& ref : file.blocks) {
    left.min = std::min(left.min, ref.min);
    left.max = std::max(left.max, ref.max);
  }
  return left;
}

}  // namespace

queue_sweeper::queue_sweeper(env::environment env, erasure_source& erasures, duration delay,
                             ingester& in)
    : swept_location(env, erasures, delay, queue_idle_pause), in_(in) {}

std::string queue_sweeper::path_of(const std::string& id) const {
  return in_.log().directory().file(id) + ".*";
}

env::awaitable<std::vector<leftover>> queue_sweeper::sweep(erasures_ptr erasures, bool due) {
  ulid min = ulid_max;
  ulid max = ulid_min;
  for (const erasure_in_force& e : erasures->each) {
    min = std::min(min, e.from);
    max = std::max(max, e.to);
  }
  std::erase_if(files_, [this](const auto& f) { return !in_.log().has_file(f.first); });
  std::vector<leftover> left;
  const std::vector<queued_file> files = in_.log().files(min, max);
  for (const queued_file& file : files) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    auto rest = co_await clear(file, erasures, due);
    if (rest && in_.log().has_file(file.id)) left.push_back(std::move(*rest));
  }
  passed_.clear();
  for (const queued_file& file : files) {
    if (!file.blocks.empty()) passed_[file.id] = file.blocks.back().offset;
  }
  co_return std::move(left);
}

std::uint64_t queue_sweeper::new_files(const erasure_in_force& e) const {
  const auto is_new = [&](const queued_file& file) {
    if (file.blocks.empty() || !not_compared(file).concerns(e)) return false;
    const auto seen = passed_.find(file.id);
    return seen == passed_.end() || seen->second < file.blocks.back().offset;
  };
  return static_cast<std::uint64_t>(std::ranges::count_if(in_.log().files(e.from, e.to), is_new));
}

env::awaitable<std::optional<leftover>> queue_sweeper::clear(const queued_file& file,
                                                             erasures_ptr erasures, bool due) {
  if (!in_.log().has_file(file.id)) co_return std::nullopt;
  if (file.damaged) {
    leftover left{leftover::state::unreadable};
    left.obstacle =
        path_of(file.id) +
        " is damaged and may contain erased lines. Start a store so that the queue is moved to it";
    co_return std::move(left);
  }
  if (!due && !files_.contains(file.id)) co_return not_compared(file);
  known_file& known = files_[file.id];
  const auto compared = co_await compare(file, known, erasures);
  if (!compared) {
    env_.log.warn("cannot check a file for erased lines", {{"err", compared.error().what}});
    co_return not_compared(file, "cannot check " + path_of(file.id) + " (" + compared.error().what +
                                     "). Check the disk");
  }
  if (known.found.held->empty() && !file.has_tail) co_return std::nullopt;
  const bool again = !known.failure.empty() && env_.clock.boot() >= known.retry;
  if (again || (due && known.failure.empty())) {
    const bool gone = co_await rewrite(file.id, known);
    if (gone) co_return std::nullopt;
  }
  if (file.has_tail) co_return not_compared(file, known.failure);
  leftover left{leftover::state::holding, known.found.held};
  left.obstacle = known.failure;
  co_return std::move(left);
}

env::awaitable<result<>> queue_sweeper::compare(const queued_file& file, known_file& known,
                                                erasures_ptr erasures) {
  if (known.blocks != file.blocks.size()) known.compared_with.reset();
  if (known.compared_with == erasures) co_return result<>{};
  const erasures_in_force news = news_for(known, *erasures);
  const auto look = [&] { return look_through_blocks(file.blocks, news); };
  CO_TRY_LET(erased_findings found, co_await env::offload(env_.loop, look, env::lane::upkeep));
  known.blocks = file.blocks.size();
  co_return co_await remember(known, erasures, std::move(found));
}

env::awaitable<bool> queue_sweeper::rewrite(const std::string& id, known_file& known) {
  auto job = in_.log().begin_erase(id, erasures_.in_force()->listed);
  in_.arrived().notify();  // An active file must now be flushed.
  known.failure.clear();
  if (!job) co_return false;
  co_await env::offload(env_.loop, [&job] { job->run(); });
  const bool gone = job->packed;
  REACHED_IF(gone, "an erasure rewrote a queue file");
  if (!gone) {
    known.failure = "cannot rewrite " + path_of(id) + " (" + job->outcome.error().what +
                    "). Free up disk space, or start a store so that the queue is moved to it";
    known.retry = env_.clock.boot() + queue_retry_pause;
  } else if (!job->emptied) {
    files_.try_emplace(job->content.id);  // The rewritten file skips the erase delay.
  }
  in_.log().end_pack(std::move(*job), env_.clock.boot());
  in_.flushed().notify();
  in_.progress().notify();
  co_return gone;
}

}  // namespace oklog::node
