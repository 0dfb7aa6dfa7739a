#include "features/erase/node/directory_sweeper.h"

#include <algorithm>
#include <set>

#include "oklog/base/invariant.h"
#include "oklog/env/task_group.h"
#include "oklog/erasure/erasure_set.h"
#include "oklog/segment/names.h"
#include "oklog/store/erasure_checks.h"

namespace oklog::node {
namespace {

using unused_kind = unused_file::kind;

constexpr duration directory_idle_pause = std::chrono::minutes(1);
// A file named like a segment that has grown within this time may be the output of a running merge.
constexpr duration stray_after = std::chrono::minutes(1);

bool is_ours_to_change(const unused_file& file) {
  return file.is != unused_kind::stray && file.is != unused_kind::foreign;
}

// A queue file is never written again after it has been flushed.
bool may_be_in_work(const unused_file& file) {
  if (file.is != unused_kind::stray) return false;
  const auto name = parse_ingest_name(file.name);
  return !name || name->state == segment_state::active || name->state == segment_state::packing;
}

leftover in_doubt(const unused_file& file, leftover::state is, std::string obstacle) {
  return {is, nullptr, file.min, file.max, std::move(obstacle)};
}

std::vector<leftover> unreadable_in(const unused_file& file, const erased_findings& found) {
  std::vector<leftover> all;
  all.reserve(found.unreadable.size());
  const std::string obstacle = file.path() +
                               " cannot be read completely and may contain erased lines. Save any "
                               "data that you need from the file, then delete it";
  for (const unreadable_part& part : found.unreadable) {
    leftover& left = all.emplace_back(in_doubt(file, leftover::state::unreadable, obstacle));
    if (part.max != ulid_max) std::tie(left.min, left.max) = std::pair(part.min, part.max);
  }
  return all;
}

bool concerns_any(const leftover& left, const erasures_in_force& erasures) {
  return std::ranges::any_of(erasures.each, [&left](const auto& e) { return left.concerns(e); });
}

std::string advice_for(const unused_file& file) {
  if (file.is == unused_kind::foreign) {
    return file.path() + " is a copy of a segment and contains erased lines. Delete the file";
  }
  return file.path() +
         " is not in use and contains erased lines. Restart the node, which will either load or "
         "remove the file";
}

}  // namespace

directory_sweeper::directory_sweeper(env::environment env, erasure_keeper& erasures, duration delay,
                                     store_log& store)
    : swept_location(env, erasures, delay, directory_idle_pause),
      once_(erasures),
      store_(&store),
      dir_(store.directory().path()) {}

directory_sweeper::directory_sweeper(env::environment env, erasure_keeper& erasures, duration delay,
                                     const ingest::ingest_log& queue)
    : swept_location(env, erasures, delay, directory_idle_pause),
      once_(erasures),
      queue_(&queue),
      dir_(queue.directory().path()) {}

std::uint64_t directory_sweeper::arrivals() const {
  if (store_ != nullptr) return store_->files_put_away();
  return queue_->lost().version() + queue_->lost().left_behind();
}

bool directory_sweeper::in_use(const unused_file& file) const {
  if (file.is != unused_kind::stray) return false;
  if (store_ != nullptr) {
    return store_->find(file.name) != nullptr || store_->erasures().leaving().contains(file.name);
  }
  const auto name = parse_ingest_name(file.name);
  return name && name->state != segment_state::packing && queue_->has_file(name->id);
}

directory_sweeper::known_file& directory_sweeper::memory_of(const unused_file& file) {
  const auto [at, fresh] = files_.try_emplace(file.path());
  known_file& known = at->second;
  if (fresh || known.bytes != file.bytes) {
    known.compared_with.reset();
    known.bytes = file.bytes;
    known.since = env_.clock.boot();
  }
  return known;
}

env::awaitable<std::vector<leftover>> directory_sweeper::sweep(erasures_ptr erasures, bool due) {
  std::vector<leftover> left;
  const auto list = [this] { return list_unused_files(env_.fs, dir_); };
  auto files = co_await env::offload(env_.loop, list, env::lane::upkeep);
  if (!files) {
    env_.log.warn("cannot list files that may contain erased lines", {{"err", files.error().what}});
    left.emplace_back().obstacle =
        "cannot list " + dir_ + " (" + files.error().what + "). Check the disk";
    co_return std::move(left);
  }
  std::erase_if(*files, [this](const unused_file& file) { return in_use(file); });
  const bool news = std::exchange(listed_with_, erasures) != erasures;
  std::set<std::string> present;
  for (const unused_file& file : *files) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    present.insert(file.path());
    if (news) memory_of(file).predates = true;
    co_await clear(file, erasures, due, left);
  }
  std::erase_if(files_, [&present](const auto& f) { return !present.contains(f.first); });
  co_return std::move(left);
}

env::awaitable<void> directory_sweeper::clear(const unused_file& file, erasures_ptr erasures,
                                              bool due, std::vector<leftover>& left) {
  known_file& known = memory_of(file);
  if (may_be_in_work(file) && env_.clock.boot() < known.since + stray_after) {
    // Skip newer files, which omit erased records (rule E6), or a busy store would never finish.
    if (known.predates) left.push_back(in_doubt(file, leftover::state::unchecked, ""));
    co_return;
  }
  const auto compared = co_await compare(file, known, erasures);
  if (!compared) {
    if (compared.error().code == errc::not_found) co_return;  // The file was just purged.
    env_.log.warn("cannot check a file for erased lines", {{"err", compared.error().what}});
    left.push_back(in_doubt(file, leftover::state::unchecked,
                            "cannot check " + file.path() + " (" + compared.error().what +
                                "). Check the disk, or delete the file"));
    co_return;
  }
  std::vector<leftover> doubts = unreadable_in(file, known.found);
  std::erase_if(doubts, [&](const leftover& l) { return !concerns_any(l, *erasures); });
  const bool holds = !known.found.held->empty();
  const bool goes_whole = file.is == unused_kind::compared && (holds || !doubts.empty());
  bool cleared = false;
  if (is_ours_to_change(file) && (holds || goes_whole)) {
    const bool now = known.failure.empty() ? due : env_.clock.boot() >= known.retry;
    if (now) cleared = co_await rewrite(file, known);
  }
  if (holds && !cleared) {
    leftover& l = left.emplace_back(leftover{leftover::state::holding, known.found.held});
    l.obstacle = is_ours_to_change(file) ? known.failure : advice_for(file);
    l.matched_by = known.matched_by;
  }
  if (!goes_whole) {
    left.insert(left.end(), doubts.begin(), doubts.end());
  } else if (!cleared && !doubts.empty()) {
    left.push_back(in_doubt(file, leftover::state::unchecked, known.failure));
  }
}

env::awaitable<result<>> directory_sweeper::compare(const unused_file& file, known_file& known,
                                                    erasures_ptr erasures) {
  if (known.compared_with == erasures) co_return result<>{};
  erasures_in_force news = news_for(known, *erasures);
  std::set<ulid> once;
  for (erasure_in_force& e : news.each) {
    const erasure_in_force& whole = *find_erasure(*erasures, e.id);
    if (!whole.question || find_erasure(*erasures_.in_force(), e.id)->question) continue;
    once.insert(e.id);
    if (known.matched_by.contains(e.id)) e.question = whole.question;  // Its matches are unlisted.
  }
  const auto look = [&]() -> result<erased_findings> {
    if (file.is == unused_kind::foreign) {
      TRY_LET(const bool segment, begins_like_a_segment(env_.fs, file.path()));
      if (!segment) return erased_findings();
    }
    const bool sound = file.is == unused_kind::trash;
    return sound ? look_through_trash(env_.fs, file.dir, file.name, news)
                 : look_through_file(env_.fs, file.dir, file.name, news);
  };
  CO_TRY_LET(erased_findings found, co_await env::offload(env_.loop, look, env::lane::upkeep));
  std::erase_if(once, [&found](const ulid& id) { return found.late.erase(id) == 0; });
  known.matched_by = std::move(once);
  co_return co_await remember(known, erasures, std::move(found));
}

env::awaitable<bool> directory_sweeper::rewrite(const unused_file& file, known_file& known) {
  const bool trash = file.is == unused_kind::trash && store_ != nullptr;
  if (trash && !store_->begin_sweep()) co_return false;
  erased_ptr listed = erasures_.in_force()->listed;
  const auto work = [&]() -> result<std::uint64_t> {
    if (!known.matched_by.empty()) listed = known.found.held;  // Includes the listed records.
    if (file.is == unused_kind::compared) return delete_unused(env_.fs, file.dir, file.name);
    return trash ? erase_from_trash(env_.fs, dir_, file.name, *listed)
                 : erase_from_file(env_.fs, dir_, file.dir, file.name, *listed);
  };
  const auto bytes = co_await env::offload(env_.loop, work, env::lane::upkeep);
  if (trash) store_->end_sweep(file.name, bytes ? *bytes : file.bytes);
  if (!bytes && bytes.error().code != errc::not_found) {
    if (known.failure.empty()) {
      env_.log.error("cannot remove erased lines from a file",
                     {{"file", file.path()}, {"err", bytes.error().what}});
    }
    known.failure = "cannot rewrite " + file.path() + " (" + bytes.error().what +
                    "). Free up disk space, or delete the file";
    known.retry = env_.clock.boot() + directory_idle_pause;
    co_return false;
  }
  REACHED("an erasure removed lines from the trash or the quarantine");
  env_.log.info("removed erased lines from a file that is not in use", {{"file", file.path()}});
  known.compared_with.reset();
  known.failure.clear();
  co_return true;
}

}  // namespace oklog::node
