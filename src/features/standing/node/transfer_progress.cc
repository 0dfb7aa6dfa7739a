#include "features/standing/node/transfer_progress.h"

#include <algorithm>
#include <utility>

#include "oklog/base/invariant.h"

namespace oklog::node {
namespace {

// Progress is saved this often, so that it is on two disks within a second.
constexpr duration note_every = std::chrono::milliseconds(300);
constexpr duration note_again = std::chrono::seconds(2);
// The journal is compacted once its new entries exceed this size and the size of the whole set.
constexpr std::size_t loose_bytes_min = std::size_t{4} * 1024 * 1024;
// Compaction waits up to this long for queued batches to be delivered, because it must save only
// delivered records. A slow output keeps working through its queue in the meantime.
constexpr duration settle_wait = std::chrono::minutes(2);
constexpr duration settle_look = std::chrono::milliseconds(50);
constexpr duration whole_again = std::chrono::minutes(5);

}  // namespace

transfer_progress::transfer_progress(env::environment env, state_journal& kept)
    : env_(env), kept_(kept), changed_(env.loop) {}

env::awaitable<result<>> transfer_progress::read() {
  CO_TRY_LET(std::vector<std::string> entries, co_await kept_.read());
  CO_TRY(co_await merge(std::move(entries)));
  unread_ = saved_backlog_;
  co_return result<>{};
}

env::awaitable<result<>> transfer_progress::merge(std::vector<std::string> entries) {
  for (const std::string& piece : entries) {
    const auto decode = [&piece] { return standing::sent_set::decode(piece); };
    auto some = co_await env::offload(env_.loop, decode);
    if (!some) co_return some.error();
    accepted_.merge(*some);
    whole_bytes_ = std::max(whole_bytes_, piece.size());
  }
  saved_backlog_ = accepted_.last_backlog();
  co_return result<>{};
}

env::awaitable<bool> transfer_progress::open() {
  while (shut_) {
    co_await changed_.wait();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return false;
  }
  co_return true;
}

batch transfer_progress::accept(batch records) {
  INVARIANT(!shut_, "A5: an output accepts no records while its progress is being compacted");
  std::uint32_t fresh = 0;
  for (const id_run& run : records.runs()) {
    fresh += accepted_.missing(ulid::make(run.ms, run.stream, run.seq), run.count);
  }
  batch left;
  if (fresh == 0) return left;
  if (fresh < records.records()) {
    REACHED("an output had already sent part of a batch");
    records.for_each([this, &left](const record_view& r) {
      if (accepted_.add(r.id)) left.add(r);
    });
    return left;
  }
  for (const id_run& run : records.runs()) {
    accepted_.add_run(ulid::make(run.ms, run.stream, run.seq), run.count);
  }
  return records;
}

void transfer_progress::looked_at(std::uint64_t hour, const hash128& digest, std::uint64_t mark) {
  if (!shut_) accepted_.note_looked_at(hour, digest);
  looks_.push_back({hour, digest, mark});
  changed_.notify();
}

bool transfer_progress::was_looked_at(std::uint64_t hour, const hash128& digest) const {
  return accepted_.looked_at(hour, digest);
}

void transfer_progress::forget_before(std::uint64_t hour,
                                      const std::function<bool(std::uint64_t)>& is_kept) {
  if (!shut_) accepted_.forget_before(hour, is_kept);  // During compaction, a later call does this.
}

void transfer_progress::forget_ids(std::uint64_t hour) {
  if (!shut_) accepted_.forget_ids(hour);
}

void transfer_progress::set_fallback(const standing::fallback_start& start) {
  accepted_.set_fallback(start);
  news_.set_fallback(start);
  any_news_ = true;
}

void transfer_progress::set_unread(const standing::backlog& hours, std::uint64_t mark) {
  tracks_backlog_ = true;
  if (hours == unread_) return;
  undelivered_.emplace_back(std::exchange(unread_, hours), mark);
  changed_.notify();
}

void transfer_progress::update_backlog(const output::batch_sender& to) {
  if (!tracks_backlog_) return;
  std::erase_if(undelivered_, [&to](const auto& earlier) { return to.passed(earlier.second); });
  standing::backlog oldest = unread_;
  for (const auto& [hours, mark] : undelivered_) {
    oldest = {std::min(oldest[0], hours[0]), std::min(oldest[1], hours[1])};
  }
  if (std::exchange(saved_backlog_, oldest) == oldest) return;
  accepted_.set_backlog(oldest, news_);
  any_news_ = true;
}

void transfer_progress::taken(const batch& records) {
  for (const id_run& run : records.runs()) {
    news_.add_run(ulid::make(run.ms, run.stream, run.seq), run.count);
  }
  any_news_ = true;
}

void transfer_progress::take_passed_looks(const output::batch_sender& to) {
  while (!looks_.empty() && to.passed(looks_.front().mark)) {
    news_.note_looked_at(looks_.front().hour, looks_.front().digest);
    accepted_.note_looked_at(looks_.front().hour, looks_.front().digest);
    looks_.pop_front();
    any_news_ = true;
  }
}

env::awaitable<void> transfer_progress::run(const output::batch_sender& to) {
  while (true) {
    // Another node may have run the output at the same time, during a network split.
    auto entries = co_await kept_.read_new();
    REACHED_IF(entries && !entries->empty(), "two nodes ran an output at the same time");
    if (entries && !entries->empty()) (void)co_await merge(std::move(*entries));
    take_passed_looks(to);
    update_backlog(to);
    bool noted = true;
    if (any_news_) noted = co_await write_news();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || (stopping_ && (!any_news_ || !noted))) co_return;
    const bool long_row = kept_.loose_bytes() > std::max(loose_bytes_min, whole_bytes_);
    if (long_row && !stopping_ && env_.clock.boot() >= whole_not_before_) {
      co_await write_whole(to);
    }
    const duration rest = noted ? note_every : note_again;
    if (!stopping_) (void)co_await changed_.wait_for(rest);
  }
}

void transfer_progress::stop() {
  stopping_ = true;
  changed_.notify();
}

env::awaitable<bool> transfer_progress::write_news() {
  standing::sent_set some = std::exchange(news_, standing::sent_set());
  any_news_ = false;
  auto noted = co_await kept_.add(some.encode());
  if (noted) {
    trouble_.clear();
    co_return true;
  }
  REACHED("an output's progress could not be saved");
  if (trouble_.empty()) {
    env_.log.error(
        "cannot save the progress of a managed output, so lines will be sent again after a restart",
        {{"err", noted.error().what}});
  }
  trouble_ = "cannot save the output's progress: " + noted.error().what;
  news_.merge(some);
  any_news_ = true;
  co_return false;
}

bool transfer_progress::settled(const output::batch_sender& to) const {
  return to.passed(to.mark()) && looks_.empty();
}

// Compacts the journal into one entry. No records are accepted while the thread pool reads the set.
env::awaitable<void> transfer_progress::write_whole(const output::batch_sender& to) {
  shut_ = true;
  whole_not_before_ = env_.clock.boot() + whole_again;
  const boot_time until = env_.clock.boot() + settle_wait;
  while (!settled(to) && !stopping_ && !to.state().trouble && env_.clock.boot() < until) {
    (void)co_await changed_.wait_for(settle_look);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
    take_passed_looks(to);
    if (any_news_) (void)co_await write_news();
  }
  if (settled(to) && !stopping_) {
    const auto encode = [this] { return accepted_.encode(); };
    std::string whole = co_await env::offload(env_.loop, encode);
    const std::size_t bytes = whole.size();
    const auto noted = co_await kept_.replace(std::move(whole));
    if (noted) {
      whole_bytes_ = bytes;
      whole_not_before_ = {};
      news_ = standing::sent_set();
      any_news_ = false;
    }
  }
  shut_ = false;
  for (const look& l : looks_) accepted_.note_looked_at(l.hour, l.digest);
  changed_.notify();
}

}  // namespace oklog::node
