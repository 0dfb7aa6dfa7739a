#include "features/loki/node/log_tail.h"

#include <algorithm>

#include "features/loki/node/request_runner.h"
#include "features/loki/routes/loki_answer.h"
#include "oklog/base/bytes.h"

namespace oklog::node {
namespace {

constexpr duration tail_coverage_every = std::chrono::seconds(5);
// How long new lines wait for a slow client before some of them are dropped.
constexpr duration tail_patience = std::chrono::seconds(2);

// Runs the pipeline on the thread pool, and serializes the lines for unpack_tail_lines().
class tail_packer final : public record_packer {
 public:
  tail_packer(logql::pipeline stages, logql::line_encoding encoding)
      : stages_(std::move(stages)), encoding_(encoding) {}

  std::size_t pack(std::string& out, const record_view& r) override {
    if (!stages_.run(r)) return out.size();
    // A template can make short lines very long. Lines over the size limit count as dropped.
    const bool fits = out.size() < logql::tail_ready_bytes_max;
    logql::answer_line line;
    if (fits) line = logql::encode_line(encoding_, r.id, stages_);
    put_int(out, r.id.hi);
    put_int(out, r.id.lo);
    put_text(out, line.stream);
    put_text(out, line.entry);
    return out.size();
  }

 private:
  logql::pipeline_run stages_;
  logql::line_encoding encoding_;
};

// Decodes the output of `tail_packer`. Lines without an entry are omitted and counted in `dropped`.
std::vector<logql::answer_line> unpack_tail_lines(std::string_view piece, std::uint64_t& dropped) {
  std::vector<logql::answer_line> lines;
  bytes_reader in(piece);
  while (in.ok() && !in.at_end()) {
    ulid id;
    id.hi = in.take_int<std::uint64_t>();
    id.lo = in.take_int<std::uint64_t>();
    const std::string_view stream = take_text(in);
    const std::string_view entry = take_text(in);
    if (entry.empty()) {
      ++dropped;
    } else {
      lines.push_back({logql::line_position::of(id), std::string(stream), std::string(entry)});
    }
  }
  return lines;
}

std::string dropped_lines_warning(std::uint64_t count) {
  return std::to_string(count) +
         " lines were dropped because they arrived faster than they could be sent";
}

}  // namespace

log_tail::log_tail(env::environment env, const match_sources& matches,
                   const api::loki::tail_request& q, const compiled_logs& compiled,
                   const http::request& upgrade, http::responder& out)
    : answer_writer(out),
      env_(env),
      matches_(matches),
      q_(q),
      compiled_(compiled),
      erased_at_start_(matches.erased()),
      socket_(env, upgrade, out),
      queue_(q.delay),
      sender_(env.loop),
      queued_(env.loop),
      taken_(env.loop) {}

env::awaitable<void> log_tail::run(live_streams& streams) {
  return socket_.serve(follow(streams));
}

env::awaitable<void> log_tail::follow(live_streams& streams) {
  const query live = endless(compiled_.engine.asked);
  history_sender history = [this](std::size_t memory) { return add_history(memory); };
  co_await streams.follow(live, api::breadth::cluster, *this, std::move(history));
  sender_.stop();
  co_await sender_.join();
}

env::awaitable<result<>> log_tail::begin(const coverage&, const query_stats&, duration) {
  CO_TRY(co_await socket_.accept());
  sender_.spawn(send_queued());
  co_return result<>{};
}

env::awaitable<result<>> log_tail::add_history(std::size_t memory) {
  std::optional<log_search> search;
  search.emplace(env_.loop, matches_, q_.history, compiled_, memory);
  auto searching = search->run();
  result<found_lines> found =
      co_await env::with_timeout(env_.loop, loki_question_time_max,
                                 "the search of stored lines timed out", std::move(searching));
  search.reset();  // The slow query log must not count the time that the client takes.
  if (!found) {
    const std::string reason = api::loki::error_message(found.error());
    if (found.error().code != errc::cancelled) co_await socket_.close_with_error(reason);
    co_return found.error();
  }
  std::ranges::reverse(found->lines);
  queue_.add_history(std::move(found->lines));
  history_warnings_ = reported_ = warnings_ = std::move(found->warnings);
  queued_.notify();
  co_return result<>{};
}

packer_maker log_tail::packer() const {
  return [this] { return std::make_unique<tail_packer>(compiled_.stages, q_.history.encoding); };
}

env::awaitable<result<>> log_tail::write(std::string_view piece) {
  co_await wait_for_client();
  if (!sending_) co_return fail(errc::closed, "the client has disconnected");
  std::uint64_t dropped = 0;
  queue_.add(unpack_tail_lines(piece, dropped), env_.clock.now());
  queue_.add_dropped(dropped);
  queued_.notify();
  co_return result<>{};
}

// Waits up to `tail_patience` for a slow client, so that a short burst causes no dropped lines.
env::awaitable<void> log_tail::wait_for_client() {
  bool notified = true;
  while (notified && sending_ && queue_.is_behind()) {
    const boot_time now = env_.clock.boot();
    if (!behind_since_) behind_since_ = now;
    if (now >= *behind_since_ + tail_patience) co_return;
    notified = co_await taken_.wait_for(*behind_since_ + tail_patience - now);
  }
}

std::string log_tail::heartbeat(boot_time now, const stream_state& is) {
  heartbeat_at_ = now + tail_coverage_every;
  api::loki::warning_list current = api::loki::warnings_of(is.with_late());
  for (const api::loki::result_warning& warning : history_warnings_) {
    if (std::ranges::count(current, warning) == 0) current.push_back(warning);
  }
  const auto is_new = [&](const auto& w) { return std::ranges::count(reported_, w) == 0; };
  // If the client is not reading, the newest warnings replace any unsent warnings.
  if (std::ranges::any_of(current, is_new)) warnings_ = current;
  reported_ = std::move(current);
  queued_.notify();
  return {};
}

// Removes lines that were erased while queued. They are matched by ID, as their text is encoded.
void log_tail::drop_erased(std::vector<logql::answer_line>& lines) const {
  const erased_ptr now = matches_.erased();
  if (!now || now == erased_at_start_) return;
  std::erase_if(lines, [&](const logql::answer_line& line) {
    const ulid& id = line.at.id;
    const std::size_t before = erased_at_start_ ? erased_at_start_->within(id, id).size() : 0;
    return now->within(id, id).size() > before;
  });
}

std::optional<std::string> log_tail::next_message() {
  std::optional<logql::tail_queue::message> taken = queue_.take(env_.clock.now());
  if (!taken && warnings_.empty()) return std::nullopt;
  if (!taken) taken.emplace();
  drop_erased(taken->lines);
  drop_erased(taken->dropped);
  if (taken->dropped_count > 0) warnings_.push_back(dropped_lines_warning(taken->dropped_count));
  std::string text = logql::open_tail_message(q_.history.encoding, taken->lines, taken->dropped);
  api::loki::append_warnings(text, std::exchange(warnings_, {}));
  return text + "}";
}

env::awaitable<void> log_tail::send_queued() {
  while (sending_) {
    const result<> complete = api::loki::check_complete(q_.history.by, warnings_);
    if (!complete) {
      const std::string reason = api::loki::error_message(complete.error());
      co_await socket_.close_with_error(reason);
      sending_ = false;
      break;
    }
    const std::optional<std::string> message = next_message();
    taken_.notify();
    if (message) {
      const result<> sent = co_await socket_.send_text(*message);
      sending_ = sent.has_value();
      continue;
    }
    behind_since_.reset();
    const std::optional<wall_time> due = queue_.next_due();
    const duration pause = due ? *due - env_.clock.now() : tail_coverage_every;
    (void)co_await queued_.wait_for(pause);
    const bool stopped = co_await env::is_cancelled();
    sending_ = !stopped;
  }
  taken_.notify();
}

}  // namespace oklog::node
