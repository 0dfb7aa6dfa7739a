#include "features/standing/node/transfer_loop.h"

#include <algorithm>

#include "features/standing/only_topic.h"
#include "oklog/env/repeat.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

constexpr duration final_batch_timeout = std::chrono::seconds(4);
constexpr duration pace_every = std::chrono::seconds(1);
constexpr std::size_t measures = 10;

// Omits the destination's reason, because it may quote the line.
std::string status_in(const output::refused_record& line) {
  return line.status.empty() ? "no status code" : "status " + line.status;
}

}  // namespace

transfer_loop::transfer_loop(env::environment env, reading what, std::unique_ptr<output::output> to,
                             std::unique_ptr<output::refused_records> refused, state_journal& kept)
    : env_(env),
      name_(what.output),
      topic_(standing::only_topic(what.name)),
      from_ms_(what.from_ms),
      output_(std::move(to)),
      refused_(std::move(refused)),
      progress_(env, kept),
      sender_(env, *output_, hooks()),
      matches_(env, std::move(what), progress_, sender_),
      news_(env.loop) {}

output::batch_sender_hooks transfer_loop::hooks() {
  output::batch_sender_hooks h;
  h.taken = [this](const batch& records) { progress_.taken(records); };
  h.erased = [this] { return erasures_ != nullptr ? erasures_->in_force()->listed : nullptr; };
  if (refused_) {
    h.keep = [this](const batch& from, const std::vector<output::refused_record>& which) {
      report_rejected(from, which);
      return refused_->keep(from, which);
    };
  }
  return h;
}

void transfer_loop::report_rejected(const batch& from,
                                    const std::vector<output::refused_record>& which) const {
  if (env_.losses == nullptr) return;  // `oklog output run` prints its own count.
  loss::report(env_, "output_lines_rejected",
               {.subject = name_,
                .lines = which.size(),
                .topic = topic_,
                .from = from_unix_ms(static_cast<std::int64_t>(from.min().ms())),
                .to = from_unix_ms(static_cast<std::int64_t>(from.max().ms())),
                .values = {{"reason", status_in(which.front())}}});
}

void transfer_loop::adopt_plan() {
  plan_ = search_->plan(progress_);
  const wall_time from = from_unix_ms(static_cast<std::int64_t>(from_ms_));
  search_->adopt(plan_, progress_, {.subject = name_, .topic = topic_, .from = from});
  matches_.skip_before(plan_.from_ms, holds_back());
}

env::awaitable<result<>> transfer_loop::run() {
  CO_TRY(co_await progress_.read());
  if (search_ != nullptr) adopt_plan();
  env::task_group noting(env_.loop);
  noting.spawn(progress_.run(sender_));
  env::task_group giving(env_.loop);
  giving.spawn(sender_.run());
  env::task_group reading(env_.loop);
  if (plan_.state != output_plan::mode::waiting) reading.spawn(read_all());
  reading.spawn(env::every(env_.loop, pace_every, [this] { return measure(); }));
  while (!ended_ && !stopping_) {
    co_await news_.wait();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
  }
  reading.stop();
  co_await reading.join();
  sender_.stop(final_batch_timeout);
  co_await giving.join();
  progress_.stop();
  co_await noting.join();
  loss::report_end(env_, "output_rejecting", name_);
  co_return ended_.value_or(result<>{});
}

void transfer_loop::stop() {
  stopping_ = true;
  news_.notify();
}

env::awaitable<void> transfer_loop::read_all() {
  auto done = co_await matches_.run();
  const bool cancelled = co_await env::is_cancelled();
  if (cancelled) co_return;
  if (done) done = co_await sender_.finish();
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  ended_ = std::move(done);
  news_.notify();
}

env::awaitable<void> transfer_loop::measure() {
  if (plan_.from_ms > 0 && progress_.is_open() && search_->plan(progress_) != plan_) stop();
  const sample now{env_.clock.boot(), sender_.state().given, sender_.state().refused};
  if (now.refused > 0 && !counts_.empty() && env_.losses != nullptr) {
    const std::uint64_t sent = now.given - counts_.front().given;
    const bool mostly_rejected = 2 * (now.refused - counts_.front().refused) > sent;
    if (mostly_rejected && now.refused > counts_.back().refused) {
      loss::report(env_, "output_rejecting", {.subject = name_, .topic = topic_});
    }
    if (!mostly_rejected && sent > 0) loss::report_end(env_, "output_rejecting", name_);
  }
  counts_.push_back(now);
  if (counts_.size() > measures) counts_.pop_front();
  co_return;
}

double transfer_loop::given_a_second() const {
  if (counts_.empty()) return 0;
  const duration since = env_.clock.boot() - counts_.front().at;
  const auto more = static_cast<double>(sender_.state().given - counts_.front().given);
  return more / std::max(1.0, in_seconds(since));
}

duration transfer_loop::behind() const {
  const reading_state at = matches_.state();
  if (at.live) return sender_.behind();
  const wall_time reached = from_unix_ms(static_cast<std::int64_t>(at.reached_ms));
  return std::max(sender_.behind(), env_.clock.now() - reached);
}

std::string transfer_loop::refused_path() const {
  return refused_ ? refused_->path() : "";
}

}  // namespace oklog::node
