#include "agent/plain_lines.h"

#include "oklog/loss/report.h"

namespace oklog::node {

namespace {

constexpr std::size_t read_bytes = std::size_t{256} * 1024;
constexpr std::size_t piece_bytes_max = std::size_t{256} * 1024;
constexpr std::size_t unsent_bytes_max = std::size_t{1024} * 1024;
constexpr duration confirm_wait = std::chrono::minutes(10);
constexpr duration leave_wait = std::chrono::seconds(30);
// An ingester that accepts nothing for this long is replaced if another is available.
constexpr duration stall_limit = std::chrono::seconds(10);
// How long to wait for a replaced ingester to confirm the lines that it has received.
constexpr duration aside_wait = std::chrono::hours(24);
// How long the agent keeps trying to deliver lines after it receives a stop signal.
constexpr duration stop_wait = std::chrono::seconds(5);
// The most that is read from the pipe after a stop signal. This exceeds any pipe's capacity.
constexpr std::size_t last_bytes_max = std::size_t{2} * 1024 * 1024;

}  // namespace

plain_lines::plain_lines(env::environment env, settings how, std::unique_ptr<env::stream> input,
                         forward_metrics& metrics)
    : env_(env),
      stay_(how.stay),
      input_(std::move(input)),
      filter_(how.filter),
      box_(std::move(how.prefix), std::move(how.filter)),
      metrics_(metrics),
      news_(env.loop),
      tasks_(env.loop),
      reading_(env.loop),
      greeter_(env, how.stay, tasks_, news_),
      finder_(env, how.targets, greeter_, metrics.disconnects) {}

void plain_lines::stop() {
  if (stopping_) return;
  stopping_ = true;
  reading_.stop();
  tasks_.spawn(give_up_later());
  news_.notify();
}

void plain_lines::hand_back() {
  if (stopping_ || input_ended_) return;
  handing_back_ = true;
  reading_.stop();
}

env::awaitable<void> plain_lines::read_input() {
  std::string buffer(read_bytes, '\0');
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (box_.unsent_bytes() >= unsent_bytes_max) {
      co_await news_.wait();
      continue;
    }
    const auto n = co_await input_->read_some(buffer.data(), buffer.size());
    if (!n && n.error().code == errc::cancelled) break;
    if (!n) {
      due_to_ = n.error().what;
      input_failed_ = true;
    }
    input_ended_ = !n || *n == 0;
    if (input_ended_) break;
    box_.add(std::string_view(buffer.data(), *n));
    if (filter_ && filter_->take_depth_warning()) loss::report(env_, "mask_depth_exceeded", {});
    news_.notify();
  }
  end_input(buffer);
}

void plain_lines::end_input(std::string& buffer) {
  if (handing_back_ && !stopping_ && !input_ended_) {
    unfinished_ = box_.take_unfinished();
    handed_back_ = true;
  } else {
    if (stopping_ && !input_ended_) read_the_rest(buffer);
    box_.finish();
  }
  input_ended_ = true;
  news_.notify();
}

// Drains the pipe, because lines written before the stop signal must still be delivered.
void plain_lines::read_the_rest(std::string& buffer) {
  for (std::size_t total = 0; total < last_bytes_max;) {
    const auto n = input_->read_now(buffer.data(), buffer.size());
    const bool failed = !n && n.error().code != errc::busy;
    if (failed) {
      due_to_ = n.error().what;
      input_failed_ = true;
    }
    if (!n || *n == 0) return;
    box_.add(std::string_view(buffer.data(), *n));
    total += *n;
  }
  due_to_ = "stopped before the end of the input";
  input_failed_ = true;
}

// Plain lines are confirmed only when the connection closes cleanly. Unconfirmed lines are not
// resent, because that could duplicate them.
void plain_lines::note_doubt() {
  in_doubt_ = true;
  greeter_.probe_next();
  loss::report(env_, "lines_undelivered",
               {.values = {{"reason", "a connection broke before its lines were confirmed"}}});
}

env::awaitable<void> plain_lines::give_up_later() {
  co_await env_.loop.sleep(stop_wait);
  const auto ended = co_await env::is_cancelled();
  if (ended) co_return;
  finder_.stop();
  if (current_) current_->stream->close(true);
  // Close without a reset if all writes have finished, because the data may still be in transit.
  for (const link_ptr& link : aside_) link->stream->close(link->writing);
  news_.notify();
}

void plain_lines::note_sent(std::size_t bytes) {
  const std::uint64_t lines = box_.lines_sent();
  box_.sent(bytes);
  finder_.lines_taken();
  metrics_.bytes.add(static_cast<double>(bytes));
  metrics_.records.add(static_cast<double>(box_.lines_sent() - lines));
  news_.notify();
}

// A stalled ingester may still recover and confirm the lines that it has accepted.
env::awaitable<void> plain_lines::close_gracefully(link_ptr link) {
  while (link->writing) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    co_await news_.wait();
  }
  co_await half_close_and_wait(env_, link, aside_wait, news_);
  const auto stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  std::erase(aside_, link);
  if (!link->confirmed()) note_doubt();
  news_.notify();
}

// Returns true if further lines will go to another ingester.
env::awaitable<bool> plain_lines::switch_ingester(link_ptr from) {
  greeter_.probe_next();  // Make sure that the new ingester accepts the connection.
  link_ptr other = co_await finder_.find_another(aside_, *from);
  if (!other) co_return false;
  // Stay with the old ingester if it has since resumed, or is in the middle of a long line.
  if (!from->to_be_left() || !from->between_lines()) {
    other->stream->close();
    co_return false;
  }
  if (!from->being_replaced) {
    env_.log.warn(
        "the ingester is not accepting lines, so further lines will be sent to another ingester",
        {{"address", format(from->place)}});
    metrics_.disconnects.add();
  }
  from->aside = true;
  aside_.push_back(from);
  tasks_.spawn(close_gracefully(from));
  current_ = std::move(other);
  co_return true;
}

// Sends the buffered lines, or detects that the connection has been lost.
env::awaitable<void> plain_lines::send_some() {
  const link_ptr link = current_;
  // Copy the text, because the input keeps filling the outbox during the write.
  link->piece = box_.next(piece_bytes_max);
  link->given = 0;
  link->writing = true;
  tasks_.spawn(send_piece(env_, link, news_));
  boot_time asked = env_.clock.boot();
  while (link->writing) {
    (void)co_await news_.wait_for(stall_limit);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) {
      link->leaving = true;
      co_return;
    }
    const bool still = env_.clock.boot() - std::max(link->moved, asked) >= stall_limit;
    if (!link->writing || !link->has_choice || !still || !link->between_lines()) continue;
    const bool turned = co_await switch_ingester(link);
    if (turned) break;
    asked = env_.clock.boot();
  }
  if (link->broken) metrics_.short_writes.add();
  if (link->given > 0) note_sent(link->given);
  const bool well = current_ == link && link->has_choice && !link->leaving;
  if (well && link->between_lines() && env_.clock.boot() >= link->until) co_await move_on(link);
}

// Switches to another ingester, so that senders do not accumulate on the longest-running one. Keeps
// the current ingester if no other responds.
env::awaitable<void> plain_lines::move_on(link_ptr link) {
  link->being_replaced = true;
  const bool turned = co_await switch_ingester(link);
  if (turned) co_return;
  link->being_replaced = false;
  link->until = env_.clock.boot() + stay_;
}

// Disconnects from an ingester that no longer accepts lines.
env::awaitable<void> plain_lines::part() {
  co_await half_close_and_wait(env_, current_, leave_wait, news_);
  if (current_->used && !current_->confirmed()) note_doubt();
  if (current_->foreign) finder_.ban(current_->place);
  metrics_.disconnects.add();
  box_.reconnect();
  metrics_.broken_lines.add(static_cast<double>(box_.broken_lines()) -
                            metrics_.broken_lines.value());
  current_ = nullptr;
}

env::awaitable<int> plain_lines::send_everything() {
  while (true) {
    const bool something = !box_.next(1).empty();
    if (!something && input_ended_) break;
    if (current_ && current_->leaving) {
      co_await part();
    } else if (!something) {
      co_await news_.wait();
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return 1;
    } else if (current_) {
      co_await send_some();
    } else {
      current_ = co_await finder_.find(aside_);
      if (!current_) {
        env_.log.error("stopped before all lines were sent, because no ingester accepted them");
        co_return 1;
      }
    }
  }
  co_return co_await confirm_everything();
}

env::awaitable<int> plain_lines::confirm_everything() {
  const boot_time until = env_.clock.boot() + confirm_wait;
  if (current_) {
    co_await half_close_and_wait(env_, current_, confirm_wait, news_);
    if (!current_->confirmed()) in_doubt_ = true;
  }
  while (!aside_.empty() && env_.clock.boot() < until) {
    (void)co_await news_.wait_for(until - env_.clock.boot());
    const auto stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  const bool confirmed = aside_.empty() && (!current_ || current_->confirmed());
  if (!confirmed)
    env_.log.error("an ingester did not confirm the last lines sent to it, so they may be lost");
  co_return confirmed && !in_doubt_ ? 0 : 1;
}

env::awaitable<void> plain_lines::end_tasks() {
  for (env::task_group* group : {&reading_, &tasks_}) {
    group->stop();
    co_await group->join();
  }
}

env::awaitable<int> plain_lines::run() {
  if (stopping_) {
    std::string buffer(read_bytes, '\0');
    end_input(buffer);
  } else {
    reading_.spawn(read_input());
  }
  int code = co_await send_everything();
  if (input_failed_) {
    env_.log.error("cannot read standard input to the end", {{"err", due_to_}});
    code = 1;
  }
  const auto say = code == 0 ? &logger::debug : &logger::info;
  (env_.log.*say)("stdin exhausted", {{"due_to", due_to_}, {"lines", box_.lines_sent()}});
  co_await end_tasks();
  co_return code;
}

namespace {

constexpr duration refusal_wait = std::chrono::milliseconds(200);

}  // namespace

// An ingester with too many senders closes new connections, which loses any lines already sent.
// After one such failure, this waits briefly to see whether the new connection stays open.
env::awaitable<bool> plain_greeter::outlasts_refusal(const ingester_link& link) {
  if (!probing_) co_return true;
  const boot_time until = env_.clock.boot() + refusal_wait;
  while (!link.leaving && env_.clock.boot() < until) {
    (void)co_await news_.wait_for(until - env_.clock.boot());
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return false;
  }
  probing_ = link.leaving;
  co_return !link.leaving;
}

env::awaitable<result<link_ptr>> plain_greeter::greet(std::unique_ptr<env::stream> stream,
                                                      ingester_target, env::endpoint place,
                                                      bool has_choice) {
  auto link = std::make_shared<ingester_link>();
  link->place = place;
  link->stream = std::move(stream);
  link->has_choice = has_choice;
  tasks_.spawn(listen_to(env_, link, news_));
  const auto more = static_cast<std::uint64_t>(stay_.count());
  link->until = env_.clock.boot() + stay_ + duration(env_.random.below(more));
  if (has_choice) tasks_.spawn(leave_deserted(env_, link));
  const bool taken = co_await outlasts_refusal(*link);
  if (taken) co_return link;
  link->stream->close();
  const bool stopped = co_await env::is_cancelled();
  const errc code = stopped ? errc::cancelled : errc::closed;
  co_return fail(code, format(place) + " closed the new connection immediately");
}

}  // namespace oklog::node
