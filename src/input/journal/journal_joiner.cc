#include "input/journal/journal_joiner.h"

#include <algorithm>
#include <utility>

#include "oklog/base/text.h"

namespace oklog::input {
namespace {

// libsystemd ignores the parts of a cursor that it does not know, so older agents can still resume.
constexpr std::string_view stored_entry_prefix = ";j=";
constexpr std::size_t stored_entries_max = 256;
constexpr std::uint64_t stored_entry_kept_ms = 60'000;
constexpr std::size_t queued_event_bytes = 600;  // Approximates the size without the text.
constexpr std::uint8_t default_output_priority = 6;
// The wait for a further line also covers the time that journald needs to write it.
constexpr duration writer_idle_after =
    std::chrono::milliseconds(journal_joiner::pause_max_ms + 200);
constexpr duration entry_held_max = std::chrono::milliseconds(2 * journal_joiner::span_max_ms);

std::uint64_t distance_ms(std::uint64_t first, std::uint64_t second) {
  return std::max(first, second) - std::min(first, second);
}

// Inserts further lines between a record's message and the fields that were appended to it.
void insert_further_lines(journal_record& record, std::string lines) {
  const bool has_fields = !record.message.empty() && record.text.starts_with(record.message);
  const std::size_t end = has_fields ? record.message.size() : record.text.size();
  if (end < record.text.size() && record.text[end] != ' ') lines += ' ';
  record.text.insert(end, lines);
}

}  // namespace

journal_joiner::journal_joiner(std::string_view position) {
  for (std::size_t at = position.find(stored_entry_prefix); at != position.npos;
       at = position.find(stored_entry_prefix, at + 1)) {
    std::string_view rest = position.substr(at + stored_entry_prefix.size());
    const auto writer = parse_number<std::uint64_t>(take_until(rest, ','));
    const auto number = parse_number<std::uint64_t>(take_until(rest, ','));
    const auto ms = parse_number<std::uint64_t>(take_until(rest, ';'));
    if (writer && number && ms) stored_[*writer] = {*number, *ms};
  }
}

std::string journal_joiner::cursor_in(std::string_view position) {
  return std::string(position.substr(0, position.find(stored_entry_prefix)));
}

void journal_joiner::add(journal_event event, boot_time now, boot_time read_until) {
  const auto stored = stored_.find(event.record.writer);
  if (stored != stored_.end() && event.record.number <= stored->second.number) return;
  queued_event& added = queue_.emplace_back();
  added.event = std::move(event);
  added.arrived = now;
  added.read_until = read_until;
  const journal_record& record = added.event.record;
  added.bytes = queued_event_bytes + record.text.size() + 2 * record.message.size();
  queued_bytes_ += added.bytes;
  if (record.from) latest_ms_ = record.ms;
  if (record.writer != 0) add_line(added);
  if (queued_bytes_ <= queued_bytes_max) return;
  settle();
  const queued_event& oldest = queue_.front();
  if (oldest.state == queued_event::stage::waiting) finish_writer(oldest.event.record.writer);
}

void journal_joiner::add_line(queued_event& line) {
  const journal_record& record = line.event.record;
  const auto known = writers_.find(record.writer);
  if (known != writers_.end() && !may_continue(known->second, record)) finish_writer(record.writer);
  if (record.starts == nullptr) return;
  const auto [at, is_new] = writers_.try_emplace(record.writer);
  open_writer& writer = at->second;
  if (is_new) {
    writer.joiner = entry_joiner(record.starts);
    writer.format = record.format;
  }
  writer.joiner.add(record.message);
  writer.lines.push_back(&line);
  writer.has_new_lines = true;
  line.state = queued_event::stage::waiting;
}

bool journal_joiner::may_continue(open_writer& writer, const journal_record& next) {
  const journal_record& last = writer.lines.back()->event.record;
  // A program that writes a priority such as "<3>" usually does so only on a message's first line.
  const bool has_own_priority =
      next.priority != last.priority && next.priority != default_output_priority;
  if (next.starts != last.starts || next.rule != last.rule || has_own_priority) return false;
  if (next.format && next.format != writer.format) return false;
  if (distance_ms(next.ms, last.ms) > pause_max_ms) return false;
  const auto fits = [&] {
    return distance_ms(next.ms, writer.lines.front()->event.record.ms) <= span_max_ms &&
           writer.joiner.waiting_bytes() + next.message.size() < record_bytes_max;
  };
  // The limits must not count complete records, or the result would depend on the batches.
  if (!fits()) finish_records(writer, false);
  return fits();
}

void journal_joiner::finish_records(open_writer& writer, bool is_final) {
  writer.has_new_lines = false;
  if (writer.lines.size() == 1 && !is_final) return;
  const std::vector<std::size_t> sizes = writer.lines.size() == 1
                                             ? std::vector<std::size_t>{1}
                                             : writer.joiner.take(writer.format.get(), is_final);
  for (const std::size_t size : sizes) {
    queued_event& first = *writer.lines.front();
    writer.lines.pop_front();
    first.state = queued_event::stage::finished;
    journal_record& joined = first.event.record;
    std::string further;
    for (std::size_t i = 1; i < size; ++i, writer.lines.pop_front()) {
      queued_event& line = *writer.lines.front();
      line.state = queued_event::stage::absorbed;
      further.append(1, '\n').append(line.event.record.message);
      if (!joined.loss.code) joined.loss = std::move(line.event.record.loss);
      // The ID depends on the last entry. If a record is ever read again with further lines, it is
      // then not discarded as a duplicate of the shorter one.
      joined.number = line.event.record.number;
      first.joined_until_ms = line.event.record.ms;
    }
    if (size > 1) insert_further_lines(joined, std::move(further));
  }
}

void journal_joiner::finish_writer(std::uint64_t id) {
  const auto writer = writers_.find(id);
  finish_records(writer->second, true);
  writers_.erase(writer);
}

void journal_joiner::settle() {
  for (auto at = writers_.begin(); at != writers_.end();) {
    open_writer& writer = at->second;
    const bool has_paused =
        distance_ms(latest_ms_, writer.lines.back()->event.record.ms) > pause_max_ms;
    if (has_paused || writer.has_new_lines) finish_records(writer, has_paused);
    at = has_paused ? writers_.erase(at) : std::next(at);
  }
}

void journal_joiner::finish_idle(boot_time at) {
  for (auto next = writers_.begin(); next != writers_.end();) {
    const auto& [id, writer] = *next++;
    if (at - writer.lines.back()->arrived >= writer_idle_after ||
        at - writer.lines.front()->arrived >= entry_held_max) {
      finish_writer(id);
    }
  }
}

void journal_joiner::finish_all() {
  while (!writers_.empty()) finish_writer(writers_.begin()->first);
}

std::optional<journal_event> journal_joiner::take() {
  if (queue_.empty() || queue_.front().state == queued_event::stage::waiting) return std::nullopt;
  journal_event event = std::move(queue_.front().event);
  if (const std::uint64_t until_ms = queue_.front().joined_until_ms; until_ms != 0) {
    stored_[event.record.writer] = {event.record.number, until_ms};
  }
  for (bool is_first = true;
       is_first || (!queue_.empty() && queue_.front().state == queued_event::stage::absorbed);
       is_first = false) {
    if (!is_first) event.cursor = std::move(queue_.front().event.cursor);
    queued_bytes_ -= queue_.front().bytes;
    queue_.pop_front();
  }
  event.record.message = std::string();
  event.cursor = position_after(std::move(event.cursor));
  return event;
}

std::string journal_joiner::position_after(std::string cursor) {
  if (stored_.empty()) return cursor;
  const std::uint64_t number = number_of(cursor).number;
  const std::uint64_t ms = cursor_usec(cursor).value_or(0) / 1000;
  // The time is compared too, because each journal file may have its own sequence of numbers.
  std::erase_if(stored_, [&](const auto& one) {
    const stored_entry& entry = one.second;
    return (number >= entry.number && ms >= entry.ms) || ms > entry.ms + stored_entry_kept_ms;
  });
  std::size_t listed = 0;
  for (const auto& [writer, entry] : stored_) {
    if (++listed > stored_entries_max) break;
    cursor.append(stored_entry_prefix).append(std::to_string(writer));
    cursor += "," + std::to_string(entry.number) + "," + std::to_string(entry.ms);
  }
  return cursor;
}

}  // namespace oklog::input
