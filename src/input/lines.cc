#include "oklog/input/lines.h"

#include <algorithm>
#include <utility>

#include "input/event_time.h"
#include "input/file/entry_starts.h"
#include "input/file/file_containers.h"
#include "input/file/file_dates.h"
#include "input/file/file_origins.h"
#include "input/file/line_signs.h"
#include "input/file/stream_format.h"
#include "input/report_loss.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/line_ends.h"
#include "oklog/base/text.h"
#include "oklog/input/agent_formats.h"
#include "oklog/input/topics.h"
#include "oklog/record/pushed_labels.h"

namespace oklog::input {
namespace {

constexpr std::size_t lines_read_bytes = std::size_t{128} * 1024;
// At most this much is read from the pipe after a signal. No pipe buffer is this large.
constexpr std::size_t last_read_bytes_max = std::size_t{2} * 1024 * 1024;
// An entry counts as complete if the writer pauses for this long.
constexpr duration piped_entry_wait = std::chrono::seconds(1);
constexpr duration new_stream_pause = std::chrono::milliseconds(2);

// Returns the labels from which a followed file would get its source and its service.
std::vector<label> labels_of_sent_file(const std::string& path, const log_format* format,
                                       const sink& to) {
  if (path.empty()) return {};
  const origin usual = to.defaults();
  std::vector<label> labels = container_labels(path);
  labels.push_back({std::string(source_label), path});
  std::erase_if(labels, [&](const label& l) { return usual.labels && usual.labels->find(l.name); });
  const origin own{.topic = {}, .labels = std::make_shared<const label_set>(labels)};
  if (!to.formats().keeps_old_defaults()) {
    add_inferred_service(labels, inferred_file_service(path, complete_origin(own, usual), format));
  }
  return labels;
}

}  // namespace

// Takes timestamps from the text of lines, and keeps the lines in order.
struct line_input::dater {
  dater(env::clock& of, const own_dates& how)
      : clock(of), times(how.written != 0 ? how.written : now(), how.zone) {
    times.accept_times_of_day();
    times.set_slashes(how.slashes);
  }

  std::uint64_t now() const {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(clock.now()), 1));
  }
  std::uint64_t in_order(std::uint64_t ms) {
    return order.next(ms, file_dates::source::itself, now());
  }

  env::clock& clock;
  event_time times;
  file_dates order;
};

bool piped_format::joins_lines() const {
  return multiline.empty() ? !format.empty() && format != no_format : multiline != no_multiline;
}

struct line_input::format_state {
  piped_format options;
  std::optional<record_starts> general = {};  // This is set if lines are joined.
  stream_format current = {};
  format_ptr labelled = {};  // The format in the label of the open stream.
  std::string path = {};     // The file that is being sent, if any.
  bool is_new_file = false;  // True if the open stream still has the labels of an earlier file.
  bool has_noted_trace = false;
};

line_input::line_input(const env::environment& env, std::unique_ptr<env::stream> from,
                       std::string prefix, std::optional<own_dates> dates)
    : env_(env),
      from_(std::move(from)),
      dater_(dates ? std::make_unique<dater>(env.clock, *dates) : nullptr),
      prefix_(std::move(prefix)),
      reading_(env.loop) {}
line_input::~line_input() = default;

void line_input::set_csv(const csv_layout& layout, bool may_pause) {
  csv_ = layout;
  read_end_ = may_pause ? text_end::paused : text_end::open;
}

void line_input::set_format(piped_format format) {
  if (format.joins_lines() && format.multiline.empty()) format.multiline = "auto";
  format_ = std::make_unique<format_state>(format_state{std::move(format)});
  if (!format_->options.joins_lines()) return;
  if (auto rule = record_starts::make(format_->options.multiline)) {
    format_->general = std::move(*rule);
  }
}

bool line_input::finish() {
  finishing_ = true;
  reading_.stop();
  return true;
}

env::awaitable<result<>> line_input::run(sink& to) {
  splitter_ = std::make_unique<line_splitter>(to.line_bytes_max());
  stream_ = to.open(of_);
  if (format_) co_await begin_source("", &to);
  reading_.spawn(read_all(&to));
  co_await reading_.join();
  const auto stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "stopped before the end of the input");
  co_await hand_over_held(&to);
  if (!ended_) co_await read_the_rest(&to);
  line_piece last;
  if (splitter_->finish(last)) co_await pass_on(last, &to);
  co_await pass_rows(text_end::closed, &to);
  co_await hand_over_held(&to);
  if (dater_ && dater_->times.unclear()) report(to, "input_dates_ambiguous");
  to.close(stream_);
  co_return outcome_;
}

env::awaitable<void> line_input::read_all(sink* to) {
  std::string buffer(lines_read_bytes, '\0');
  while (!ended_) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped || finishing_) co_return;
    const auto n = co_await read_some(&buffer, to);
    if (!n && n.error().code == errc::cancelled) co_return;
    if (!n) outcome_ = n.error();
    ended_ = !n || *n == 0;
    if (!ended_) co_await take(std::string_view(buffer.data(), *n), to);
  }
}

// Passes on an incomplete entry if the writer pauses.
env::awaitable<result<std::size_t>> line_input::read_some(std::string* buffer, sink* to) {
  if (!csv_ && !open_rows_.empty()) {
    auto timed = env::with_timeout(env_.loop, piped_entry_wait, "the next line",
                                   from_->read_some(buffer->data(), buffer->size()));
    auto n = co_await std::move(timed);
    if (n || n.error().code != errc::timeout) co_return n;
    co_await pass_rows(text_end::closed, to);
  }
  co_return co_await from_->read_some(buffer->data(), buffer->size());
}

// Delivers the lines that were written to the pipe before the stop was requested.
env::awaitable<void> line_input::read_the_rest(sink* to) {
  std::string buffer(lines_read_bytes, '\0');
  for (std::size_t total = 0; total < last_read_bytes_max;) {
    const auto n = from_->read_now(buffer.data(), buffer.size());
    if (!n && n.error().code != errc::busy) outcome_ = n.error();
    if (!n || *n == 0) co_return;
    total += *n;
    co_await take(std::string_view(buffer.data(), *n), to);
  }
  outcome_ = fail(errc::cancelled, "stopped before the end of the input");
}

env::awaitable<void> line_input::take(std::string_view bytes, sink* to) {
  if (format_ && format_->options.current_file) {
    std::string path = format_->options.current_file();
    if (path != format_->path) co_await begin_source(std::move(path), to);
  }
  // A slow writer's lines arrive one at a time.
  const bool follows_cr = std::exchange(ended_in_cr_, bytes.ends_with('\r')) && ended_in_cr_ &&
                          bytes.front() != '\r' && bytes.find('\n') == bytes.npos;
  if (!reported_cr_ && (follows_cr || has_cr_lines(bytes))) {
    reported_cr_ = true;
    report(*to, "input_cr_lines");
  }
  line_piece next;
  while (splitter_->next(bytes, next)) co_await pass_on(next, to);
  const text_end end = splitter_->held_bytes() == 0 ? read_end_ : text_end::open;
  co_await pass_rows(end, to);
}

// Starts the search for the format of standard input, or of the next file.
env::awaitable<void> line_input::begin_source(std::string path, sink* to) {
  co_await pass_rows(text_end::closed, to);
  format_setting setting = make_format_setting(*to, format_->options.format, {});
  setting.hint = path;
  format_->current = {};
  format_->current.update(setting);
  format_->is_new_file = !path.empty();
  format_->path = std::move(path);
}

void line_input::note_trace(std::string_view lines) {
  const bool is_default = !csv_ && format_->options.multiline.empty();
  if (!is_default || format_->has_noted_trace || format_->path.empty()) return;
  while (!lines.empty() && !format_->has_noted_trace) {
    format_->has_noted_trace = line_signs::shows_trace(take_until(lines, '\n'));
  }
  if (!format_->has_noted_trace) return;
  env_.log.warn(format_->path +
                " contains a stack trace, whose lines are stored separately. To store each trace "
                "as one entry, send files with -multiline auto");
}

// Begins a stream with the labels of each new file, and with the format's label once it is known.
env::awaitable<void> line_input::follow_format(std::string_view lines, sink* to) {
  note_trace(lines);
  format_->current.examine(lines);
  const bool is_new_file = std::exchange(format_->is_new_file, false);
  if (!is_new_file && format_->current.format() == format_->labelled) co_return;
  format_->labelled = format_->current.format();
  status_.format = name_of(format_->labelled);
  // The new stream's lines must sort after the earlier lines.
  if (status_.lines > 0) co_await env_.loop.sleep(new_stream_pause);
  if (dater_) dater_->order.begin_stream();
  if (dater_) dater_->times.set_format(format_->labelled.get());
  origin labelled = of_;
  std::vector<label> labels = labels_of_sent_file(format_->path, format_->labelled.get(), *to);
  if (format_->labelled) labels.push_back({std::string(format_label), status_.format});
  labelled.labels = std::make_shared<const label_set>(std::move(labels));
  to->close(stream_);
  stream_ = to->open(labelled);
}

// Finds the CSV rows or the entries in `open_rows_` that span lines.
csv_rows line_input::find_rows(text_end end) const {
  const std::string_view lines = open_rows_;
  if (csv_) return find_csv_rows(lines, *csv_, end);
  entry_starts rule{&*format_->general};
  if (format_->options.multiline == "auto") rule.format = format_->labelled.get();
  std::vector<std::uint32_t> ends = rule.complete_entries(lines, end == text_end::closed);
  // A longer entry would leave no room for the next read.
  if (lines.size() - (ends.empty() ? 0 : ends.back()) >= sink::add_bytes_max - lines_read_bytes) {
    ends = rule.complete_entries(lines, true);
  }
  csv_rows rows;
  for (const std::size_t next : ends) {
    if (lines.find('\n', rows.settled) + 1 < next) rows.joined.push_back({rows.settled, next});
    rows.settled = next;
  }
  return rows;
}

// Passes on the lines in `open_rows_`, except for a last row that may still be completed.
env::awaitable<void> line_input::pass_rows(text_end end, sink* to) {
  if (open_rows_.empty()) co_return;
  const std::string_view lines = open_rows_;
  const csv_rows rows = find_rows(end);
  if (rows.has_unclosed && !std::exchange(reported_quote_, true)) {
    report(*to, "input_quote_unclosed");
  }
  if (dater_) dater_->times.look_ahead(lines);
  std::size_t at = 0;
  for (const csv_rows::span& row : rows.joined) {
    co_await pass_lines(lines.substr(at, row.begin - at), to);
    co_await pass_record(lines.substr(row.begin, row.end - row.begin - 1), false, to);
    at = row.end;
  }
  co_await pass_lines(lines.substr(at, rows.settled - at), to);
  open_rows_.erase(0, rows.settled);
}

env::awaitable<void> line_input::pass_on(line_piece next, sink* to) {
  const bool is_lines = next.kind == line_piece::kind::lines;
  const bool continuation = next.kind == line_piece::kind::continuation;
  if (format_ && !continuation) co_await follow_format(next.text, to);
  if (open_rows_.size() + next.text.size() > sink::add_bytes_max) {
    co_await pass_rows(text_end::open, to);
  }
  // The sink limits the size of a batch, so long lines cannot share one with held lines.
  const bool fits = open_rows_.size() + next.text.size() <= sink::add_bytes_max &&
                    (is_lines || next.text.size() < to->line_bytes_max());
  const bool joins = csv_ || (format_ && format_->general);
  if (joins && fits && !continuation) {
    open_rows_ += next.text;
    if (!is_lines) open_rows_ += '\n';
    co_return;
  }
  co_await pass_rows(text_end::closed, to);
  if (is_lines) {
    co_await pass_lines(next.text, to);
  } else {
    co_await pass_record(next.text, continuation, to);
  }
}

env::awaitable<void> line_input::pass_record(std::string_view text, bool continuation, sink* to) {
  piece p;
  p.continuation = continuation;
  if (p.continuation) report(*to, "input_line_split");
  p.text = text;
  p.ms = date(text, p.continuation);
  if (!prefix_.empty() && !p.continuation) {
    prefixed_ = prefix_;
    prefixed_ += text;
    p.text = prefixed_;
  }
  co_await hand_over(p, to);
}

std::uint64_t line_input::date(std::string_view record, bool continuation) {
  if (!dater_) return 0;
  return continuation ? dater_->order.last : dater_->in_order(dater_->times.date(record));
}

env::awaitable<void> line_input::pass_lines(std::string_view lines, sink* to) {
  if (!dater_) {
    co_await pass_dated(lines, 0, to);
    co_return;
  }
  std::vector<piece> dated;
  dater_->times.look_ahead(lines);
  dater_->times.add_lines(lines, dated);
  for (const piece& p : dated) co_await pass_dated(p.text, dater_->in_order(p.ms), to);
}

// Adds the prefix, if any, to each line, and passes the lines to the sink in size-limited batches.
env::awaitable<void> line_input::pass_dated(std::string_view lines, std::uint64_t ms, sink* to) {
  while (!lines.empty()) {
    std::size_t size = lines.size();
    piece p;
    p.ms = ms;
    if (!prefix_.empty()) {
      prefixed_.clear();
      for (size = 0; size < lines.size() && prefixed_.size() < lines_read_bytes;) {
        const std::size_t next = lines.find('\n', size) + 1;
        prefixed_ += prefix_;
        prefixed_ += lines.substr(size, next - size);
        size = next;
      }
    }
    p.text = prefix_.empty() ? lines : std::string_view(prefixed_);
    p.lines = count_line_feeds(p.text);
    lines.remove_prefix(size);
    co_await hand_over(p, to);
  }
}

env::awaitable<void> line_input::hand_over(piece p, sink* to) {
  status_.bytes += p.text.size();
  status_.lines += std::max<std::uint32_t>(p.lines, 1);
  bool taken = false;
  if (held_.empty()) {
    position nowhere;
    const auto added = co_await to->add(stream_, std::span<const piece>(&p, 1), std::move(nowhere));
    taken = added || added.error().code != errc::cancelled;
    if (!added && taken) outcome_ = added.error();
  }
  if (!taken) held_.push_back({std::string(p.text), p});
}

env::awaitable<void> line_input::hand_over_held(sink* to) {
  std::deque<held_chunk> all = std::move(held_);
  held_.clear();
  for (held_chunk& h : all) {
    h.p.text = h.text;
    position nowhere;
    const auto added =
        co_await to->add(stream_, std::span<const piece>(&h.p, 1), std::move(nowhere));
    if (!added) outcome_ = added.error();
  }
}

void line_input::report(const sink& to, loss::kind_code code) const {
  const std::string* source = of_.labels ? of_.labels->find(source_label) : nullptr;
  report_loss(env_, to, code, {.subject = source ? *source : "standard input", .topic = of_.topic});
}

std::vector<source_status> line_input::status() const {
  std::vector<source_status> all(1, status_);
  all.front().name = "standard input";
  if (!outcome_) all.front().error = outcome_.error().what;
  return all;
}

}  // namespace oklog::input
