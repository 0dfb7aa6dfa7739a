#include "agent/backlog_reporter.h"

#include <algorithm>
#include <utility>

#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration tell_each = std::chrono::seconds(1);
constexpr duration last_report_wait = std::chrono::milliseconds(500);
constexpr duration last_report_check = std::chrono::milliseconds(20);
// Above this limit, every second sample is dropped, so that the samples can cover a long outage.
constexpr std::size_t samples_max = 1000;
constexpr std::uint64_t clock_set_back_ms = 1000;

}  // namespace

backlog_reporter::backlog_reporter(agent_parts& parts, std::string agent, std::string host,
                                   std::function<std::uint64_t()> read_until_ms)
    : parts_(parts), read_until_ms_(std::move(read_until_ms)) {
  parts_.held.said.agent = std::move(agent);
  parts_.held.said.host = std::move(host);
}

env::awaitable<void> backlog_reporter::run() {
  return env::every(parts_.env.loop, tell_each, [this] { return report(); });
}

env::awaitable<void> backlog_reporter::report() {
  running_ = true;
  look();
  tell();
  co_return;
}

void backlog_reporter::note_sample() {
  const std::uint64_t read_until = read_until_ms_();
  if (read_until == 0) return;
  samples_.push_back({parts_.sink.added(), parts_.sink.by_ingesters_clock(read_until)});
  if (samples_.size() <= samples_max) return;
  std::size_t place = 0;
  std::erase_if(samples_, [&place](const sample&) { return ++place % 2 == 0; });
}

bool backlog_reporter::nothing_waits() const {
  return parts_.sink.written() && parts_.store.bytes() == 0 && parts_.out.under_way() == 0;
}

std::uint64_t backlog_reporter::acknowledged_until() {
  std::uint64_t until = until_ms_;
  const bool all = nothing_waits();
  // Until a line has been added, safe() does not cover the blocks left by an earlier run.
  const auto counts = [&](const sample& s) {
    return all || (s.added > 0 && s.added <= parts_.out.safe());
  };
  while (!samples_.empty() && counts(samples_.front())) {
    until = std::max(until, samples_.front().until_ms);
    samples_.pop_front();
  }
  return until;
}

// A block that was set aside is still undelivered, even though safe() may have moved past it.
std::uint64_t backlog_reporter::limited_by_set_aside(std::uint64_t until_ms) {
  std::uint64_t oldest_ms = 0;
  for (const auto& [number, block] : parts_.store.blocks()) {
    if (!block.aside) continue;
    oldest_ms = oldest_ms == 0 ? block.oldest_ms : std::min(oldest_ms, block.oldest_ms);
  }
  if (oldest_ms == 0) {
    set_aside_at_ms_ = 0;
    return until_ms;
  }
  if (set_aside_at_ms_ == 0) set_aside_at_ms_ = until_ms_ != 0 ? until_ms_ : oldest_ms;
  return std::min(until_ms, set_aside_at_ms_);
}

void backlog_reporter::look() {
  // If the clock was set back, earlier samples would wrongly mark future lines as delivered.
  if (parts_.sink.now_ms() + clock_set_back_ms < parts_.held.said.at_ms) {
    samples_.clear();
    until_ms_ = set_aside_at_ms_ = 0;
  }
  note_sample();
  until_ms_ = limited_by_set_aside(acknowledged_until());
  session::holdings& said = parts_.held.said;
  said.at_ms = parts_.sink.now_ms();
  said.until_ms = std::min(until_ms_, said.at_ms);
  said.lines = parts_.sink.unwritten_records();
  for (const auto& [number, block] : parts_.store.blocks()) {
    said.lines += block.records;
    for (const sent_stream_ptr& s : block.streams) said.add_topic(s->topic);
  }
}

void backlog_reporter::tell() {
  ++parts_.held.number;
  parts_.news.notify();
}

env::awaitable<void> backlog_reporter::leave(bool is_done) {
  if (running_) {
    look();
    parts_.held.said.leaving = is_done;
    tell();
  }
  const boot_time until = parts_.env.clock.boot() + last_report_wait;
  while (parts_.held.told < parts_.held.number && parts_.env.clock.boot() < until) {
    co_await parts_.env.loop.sleep(last_report_check);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

}  // namespace oklog::node
