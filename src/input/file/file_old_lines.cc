#include "input/file/file_old_lines.h"

#include <algorithm>
#include <utility>

#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"

namespace oklog::input {
namespace {

// Stores keep every line for at least this long.
constexpr std::uint64_t always_kept_ms = 60'000;
// The search for an unexpired line stops after this many bytes. The expired lines then get the
// timestamp date_limits::earliest.
constexpr std::uint64_t look_ahead_bytes_max = std::uint64_t{1024} * 1024 * 1024;

// Returns the first timestamp that `wanted` accepts, or 0 if there is none.
template <class Predicate>
std::uint64_t first_date_in(const file_reading& reading, Predicate wanted) {
  for (const read_part& part : reading.parts) {
    for (const piece& p : part.pieces) {
      if (p.ms != 0 && wanted(p.ms)) return p.ms;
    }
  }
  return 0;
}

std::uint64_t first_kept_in(const file_reading& reading, std::uint64_t since) {
  return first_date_in(reading, [since](std::uint64_t ms) { return ms >= since; });
}

// Reads ahead from `from` without delivering lines, and returns the first unexpired timestamp or 0.
// Read errors are left for the normal read to report. A compressed file is reopened, because it can
// be read only forwards.
env::awaitable<std::uint64_t> first_kept_after(const env::environment& env, read_order order,
                                               state_ptr from, std::uint64_t since) {
  const std::uint64_t end = from->offset + look_ahead_bytes_max;
  if (order.opened && !order.opened->text->packed()) {
    order.opened = std::make_shared<open_file>(open_file{order.opened->file, nullptr});
  } else {
    order.opened = nullptr;
  }
  order.state = std::move(from);
  order.bytes_max = sink::add_bytes_max;
  order.next = nullptr;
  order.anew = order.columns = order.fields_lines = false;
  order.quiet = order.last = true;
  file_reading reading;
  const auto read = [&] { reading = read_more(env.fs, order, std::move(reading.buffer)); };
  while (order.state->offset < end) {
    co_await env::offload(env.loop, read);
    const bool stopped = co_await env::is_cancelled();
    const std::uint64_t found = first_kept_in(reading, since);
    if (found != 0 || stopped || reading.after->offset <= order.state->offset) co_return found;
    order.state = reading.after;
    order.opened = reading.opened;
  }
  co_return 0;
}

}  // namespace

env::awaitable<void> file_old_lines::redate(const env::environment& env, sink& to,
                                            std::string topic, const read_order& order,
                                            file_reading& reading) {
  if (order.state->offset == 0) date_ = 0;
  const auto may_be_old = [&order](std::uint64_t ms) { return ms + always_kept_ms < order.stamp; };
  date_limits limits;
  if (first_date_in(reading, may_be_old) != 0) limits = co_await to.limits_for(topic);
  const auto is_old = [&limits](std::uint64_t ms) { return ms < limits.since; };
  if (date_ == 0 && first_date_in(reading, is_old) != 0) {
    date_ = first_kept_in(reading, limits.since);
    // No line can have a timestamp later than the file's modification time.
    const auto changed = std::max<std::int64_t>(unix_ms(reading.facts.modified), 0);
    if (date_ == 0 && static_cast<std::uint64_t>(changed) > limits.earliest) {
      date_ = co_await first_kept_after(env, order, reading.after, limits.since);
    }
    date_ = std::clamp(date_, limits.earliest, limits.latest);
  }
  const wall_time first = from_unix_ms(static_cast<std::int64_t>(date_));
  const std::uint64_t lines = apply(limits, reading);
  if (lines == 0) co_return;
  to.count_redated(lines);
  const wall_time last = from_unix_ms(static_cast<std::int64_t>(date_));
  loss::report(env, "file_redated", {order.state->source, lines, topic, first, last});
}

// An expired line that follows unexpired lines gets the timestamp of the last unexpired line.
std::uint64_t file_old_lines::apply(const date_limits& limits, file_reading& reading) {
  std::uint64_t lines = 0;
  for (read_part& part : reading.parts) {
    for (piece& p : part.pieces) {
      if (p.ms != 0 && p.ms < limits.since) {
        p.ms = date_ = std::clamp(date_, limits.earliest, limits.latest);
        lines += p.continuation ? 0 : std::max<std::uint32_t>(p.lines, 1);
      } else if (p.ms != 0) {
        date_ = p.ms;
      }
    }
  }
  return lines;
}

}  // namespace oklog::input
