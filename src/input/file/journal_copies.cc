#include "input/file/journal_copies.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "input/event_time.h"
#include "input/journal/journal_record.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/input/agent_formats.h"
#include "oklog/query/field_heads.h"
#include "oklog/record/topic_template.h"

namespace oklog::input {
namespace {

constexpr std::size_t compared_lines_max = 100;
constexpr std::size_t compared_bytes_max = std::size_t{64} * 1024;
// A program may write to its file before journald has stored the same line.
constexpr duration journal_write_delay = std::chrono::milliseconds(400);
constexpr int copy_lookups_max = 4;
constexpr duration copy_read_every = std::chrono::seconds(1);
constexpr duration copy_compared_every = std::chrono::minutes(10);
constexpr duration copy_forgotten_after = std::chrono::hours(24);
// An older entry is not the original of a line that has just been written.
constexpr std::uint64_t original_age_max_ms = std::uint64_t{15} * 60'000;
// With `start: auto`, the journal input begins a day ago, but it may start a little later.
constexpr std::uint64_t journal_start_ago_ms = std::uint64_t{24} * 3'600'000 - 10'000;

std::uint64_t unsigned_ms(wall_time time) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(time), 0));
}

std::uint64_t recent_originals_ms(wall_time modified) {
  return std::max(unsigned_ms(modified), original_age_max_ms) - original_age_max_ms;
}

// rsyslog writes a control character as "#" and three octal digits.
std::string without_rsyslog_escapes(std::string_view text) {
  constexpr std::size_t escape_size = 4;
  std::string plain;
  for (; !text.empty(); text.remove_prefix(1)) {
    const bool may_be_escape = text.starts_with("#0") && text.size() >= escape_size;
    const unsigned code =
        may_be_escape ? parse_number<unsigned>(text.substr(1, 3), 8).value_or(' ') : ' ';
    plain += code < ' ' ? static_cast<char>(code) : text.front();
    if (code < ' ') text.remove_prefix(escape_size - 1);
  }
  return plain;
}

// Removes a syslog header, or the header that Tomcat's files have and its journal entries lack.
journal_message message_without_header(std::string_view line) {
  if (const auto head = syslog_head_of(line)) {
    return {without_rsyslog_escapes(head->rest), std::string(head->host)};
  }
  // Debian's rsyslog writes "[2027-01-02 12:43:09] [info] message" to catalina.out.
  constexpr std::size_t time_size = std::string_view("[2027-01-02 12:43:09").size();
  if (line.starts_with('[') && line.find("] [") == time_size) {
    const std::size_t end = line.find("] ", time_size + 1);
    if (end != line.npos) return {without_rsyslog_escapes(line.substr(end + 2))};
  }
  thread_local format_entry entry;
  const format_ptr tomcat = format_set().find("tomcat");
  const bool has_message = tomcat && tomcat->read(line, entry, "message");
  return {std::string(has_message ? entry.find("message") : line)};
}

void add_compared_lines(std::string_view text, std::vector<std::string_view>& lines) {
  while (!text.empty()) {
    // journald removes trailing spaces and drops blank lines.
    const std::string_view line = trim_right(take_until(text, '\n'));
    if (!line.empty()) lines.push_back(line);
  }
}

bool are_in_journal(std::span<const std::string_view> lines, const system_journal& journal,
                    journal_window& window) {
  journal_message_counts messages;
  journal_message_counts whole_lines;
  for (const std::string_view line : lines) {
    ++messages[message_without_header(line)];
    ++whole_lines[{std::string(line)}];
  }
  return journal.contains(messages, window) ||
         (whole_lines != messages && journal.contains(whole_lines, window));
}

}  // namespace

bool ends_like_journal(env::file& file, std::uint64_t end, const system_journal& journal,
                       std::uint64_t since_ms) {
  const auto facts = file.facts();
  if (!journal.contains || !facts) return false;
  std::string buffer(std::min<std::uint64_t>(end, compared_bytes_max), '\0');
  const std::uint64_t begin = end - buffer.size();
  const auto size = file.read_at(begin, buffer.data(), buffer.size());
  if (!size) return false;
  std::string_view text(buffer.data(), *size);
  if (begin > 0) take_until(text, '\n');
  std::vector<std::string_view> all;
  add_compared_lines(text.substr(0, text.rfind('\n') + 1), all);
  if (all.empty()) return false;
  // Most files are ruled out by their last line.
  journal_window window{std::max(since_ms, recent_originals_ms(facts->modified)) * 1000};
  if (!are_in_journal(std::span(all).last(1), journal, window)) return false;
  std::size_t count = 1;
  for (; count < std::min(all.size(), compared_lines_max); ++count) {
    event_time dates(unsigned_ms(facts->modified));
    if (dates.own_date(all[all.size() - count - 1]).value_or(since_ms) < since_ms) break;
  }
  window = {since_ms * 1000};
  return are_in_journal(std::span(all).last(count), journal, window);
}

journal_copies::journal_copies(const env::environment& env)
    : env_(env), skipped_(env, "file_copies_journal") {}

void journal_copies::begin(const sink& to) {
  only_reports_ = to.formats().keeps_old_defaults();
  started_ms_ = unsigned_ms(env_.clock.now());
  const auto saved = to.states().find("journal:#");
  resumed_ms_ = saved == to.states().end() ? 0 : cursor_usec(saved->second).value_or(0) / 1000;
}

std::uint64_t journal_copies::journal_since_ms(const system_journal& journal) const {
  if (journal.start == file_start::beginning && resumed_ms_ == 0) return 0;
  const std::uint64_t ago = journal.start == file_start::end ? 0 : journal_start_ago_ms;
  const std::uint64_t first = started_ms_ - std::min(started_ms_, ago);
  return resumed_ms_ == 0 ? first : std::min(first, resumed_ms_);
}

bool journal_copies::is_paused(const followed_file& f) const {
  if (logs_.empty() || f.gone) return false;
  const auto known = logs_.find(f.state->source);
  return known != logs_.end() && env_.clock.boot() < known->second->paused_until;
}

env::awaitable<journal_copies::decision> journal_copies::examine(
    const followed_file& f, std::shared_ptr<system_journal> journal, std::string topic,
    file_reading& reading) {
  const bool is_plain_text = reading.is == file_reading::outcome::read && !reading.parts.empty() &&
                             reading.after->format == file_format::plain &&
                             !reading.opened->text->packed();
  if (!journal->contains || !is_plain_text) co_return decision::send;
  const std::string source = f.state->source;
  std::shared_ptr<known_log>& slot = logs_[source];
  const bool is_new = !slot;
  if (is_new) slot = std::make_shared<known_log>();
  const std::shared_ptr<known_log> log = slot;
  log->last_read = env_.clock.boot();
  if (is_new && !f.gone && env_.clock.now() - reading.facts.modified < journal_write_delay) {
    log->paused_until = log->last_read + journal_write_delay;
    log->compared_file = f.id;
    log->compared_bytes = reading.facts.bytes;
    co_return decision::read_later;
  }
  if (!log->is_copy && log->last_read >= log->next_comparison) {
    co_await compare(f, *journal, reading, *log);
    if (log->is_copy && !only_reports_) {
      skipped_.begin({.subject = source, .topic = is_topic_template(topic) ? "" : topic});
    }
  }
  if (!log->is_copy || only_reports_) co_return decision::send;
  const decision made = co_await verify(f, *journal, reading, *log);
  if (!log->is_copy) {
    skipped_.end(source);
    env_.log.info("reading a file again, because it has lines that are not in the journal",
                  {{"file", source}});
  }
  co_return made;
}

env::awaitable<void> journal_copies::compare(const followed_file& f, const system_journal& journal,
                                             const file_reading& reading, known_log& log) {
  const bool has_waited = log.next_comparison == boot_time() && log.compared_file == f.id;
  const std::uint64_t end = has_waited ? log.compared_bytes : reading.facts.bytes;
  const std::uint64_t since_ms = journal_since_ms(journal);
  bool is_copy = false;
  const auto search = [&] {
    is_copy = ends_like_journal(*reading.opened->file, end, journal, since_ms);
  };
  if (unsigned_ms(reading.facts.modified) < since_ms) co_return;
  co_await env::offload(env_.loop, search);
  log.is_copy = is_copy;
  log.next_comparison = env_.clock.boot() + copy_compared_every;
  log.compared_file = f.id;
  log.compared_bytes = end;
  log.window = {since_ms * 1000};
}

env::awaitable<journal_copies::decision> journal_copies::verify(const followed_file& f,
                                                                const system_journal& journal,
                                                                file_reading& reading,
                                                                known_log& log) {
  const std::uint64_t since_ms = journal_since_ms(journal);
  const auto is_copied = [since_ms](const piece& p) { return p.ms == 0 || p.ms >= since_ms; };
  std::vector<std::string_view> lines;
  for (const read_part& part : reading.parts) {
    for (const piece& p : part.pieces) {
      if (is_copied(p)) add_compared_lines(p.text, lines);
    }
  }
  journal_window window = log.window;
  if (f.state->offset > 0 && !f.within_old_bytes()) {
    window.since_usec =
        std::max(window.since_usec, recent_originals_ms(reading.facts.modified) * 1000);
  }
  // The journal may have deleted the originals of old lines, which says nothing about new lines.
  const bool is_backlog = f.id == log.compared_file && f.state->offset < log.compared_bytes &&
                          reading.after->offset <= log.compared_bytes;
  bool found = lines.empty();
  const auto search = [&] { found = are_in_journal(lines, journal, window); };
  for (int i = 0; !found && i < (is_backlog ? 1 : copy_lookups_max); ++i) {
    if (i > 0) co_await env_.loop.sleep(journal_write_delay);
    co_await env::offload(env_.loop, search);
  }
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return decision::read_later;
  if (!found && !is_backlog) {
    log.is_copy = false;
    log.next_comparison = env_.clock.boot() + copy_compared_every;
  }
  if (!found) co_return decision::send;
  log.window = std::move(window);
  for (read_part& part : reading.parts) std::erase_if(part.pieces, is_copied);
  // Each search opens the journal, so new lines are collected for a while.
  const bool is_behind = reading.after->offset + compared_bytes_max < reading.facts.bytes;
  if (!is_behind) log.paused_until = env_.clock.boot() + copy_read_every;
  co_return decision::skip;
}

void journal_copies::forget_idle_logs() {
  std::erase_if(logs_, [this](const auto& one) {
    const bool is_idle = env_.clock.boot() - one.second->last_read > copy_forgotten_after;
    if (is_idle) skipped_.end(one.first);
    return is_idle;
  });
}

void journal_copies::add_status(std::vector<source_status>& all) const {
  for (const auto& [source, log] : logs_) {
    if (!log->is_copy) continue;
    source_status& s = all.emplace_back();
    s.name = source;
    s.is_skipped = !only_reports_;
    s.note = only_reports_
                 ? "its recent lines are also in the journal, so they are stored twice. To skip "
                   "the file, use -exclude or -new-defaults"
                 : "skipped: its recent lines are also in the journal. To store it too, add -file";
  }
}

}  // namespace oklog::input
