#include "input/file/file_cutter.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <functional>
#include <map>
#include <optional>

#include "input/file/entry_starts.h"
#include "input/file/file_containers.h"
#include "input/file/file_text.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"

namespace oklog::input {
namespace {

constexpr std::size_t none = std::string_view::npos;
// Container runtimes split long lines into parts of 8 or 16 KiB.
constexpr std::size_t runtime_part_bytes_min = 8000;
// An unfinished line stops blocking a container's other stream when that is this far ahead.
constexpr std::uint64_t next_part_wait_ms = 5'000;

// Returns the timestamp of the record at offset `at`, or 0 to use the current time.
using dater = std::function<std::uint64_t(std::string_view record, std::size_t at)>;

std::string_view without_feed(std::string_view lines) {
  if (lines.ends_with('\n')) lines.remove_suffix(1);
  return lines;
}

// Consecutive single-line records with the same timestamp share a piece.
void add_line(std::string_view line, std::uint64_t ms, std::vector<piece>& to) {
  if (line.size() > sink::add_bytes_max) {
    to.push_back({without_feed(line), 0, ms, false});
    return;
  }
  if (!to.empty()) {
    piece& last = to.back();
    const bool joins =
        last.lines > 0 && last.ms == ms && last.text.data() + last.text.size() == line.data();
    if (joins) {
      last.text = {last.text.data(), last.text.size() + line.size()};
      ++last.lines;
      return;
    }
  }
  to.push_back({line, 1, ms, false});
}

// Groups complete lines into records and returns the number of bytes consumed. A record is held
// back if it may continue, unless it begins a full read (`full`) and would block progress. No
// record begins within one of `rows`.
std::size_t add_records(std::string_view lines, const entry_starts& entries, const cut_rules& rules,
                        const dater& date, bool full, std::vector<piece>& to,
                        const std::vector<csv_rows::span>& rows = {}) {
  std::vector<std::uint32_t> starts;
  const std::size_t unsettled = entries.find(lines, starts);
  std::erase_if(starts, [&rows](std::size_t start) {
    const auto row = std::ranges::upper_bound(rows, start, {}, &csv_rows::span::end);
    return row != rows.end() && row->begin < start;
  });
  std::size_t begin = 0;
  for (std::size_t next = 0; begin < lines.size();) {
    while (next < starts.size() && starts[next] <= begin) ++next;
    const bool open = next == starts.size();
    const std::size_t end = open ? lines.size() : starts[next];
    const bool settled = !open && begin < unsettled;
    const bool complete = settled || rules.quiet || rules.last || (full && begin == 0);
    if (!complete) return begin;
    const std::string_view record = lines.substr(begin, end - begin);
    const bool goes_on = begin == 0 && (starts.empty() || starts[0] != 0);
    const std::uint64_t ms = date(record, begin);
    if (record.find('\n') + 1 == record.size() && !goes_on) {
      add_line(record, ms, to);
    } else {
      to.push_back({without_feed(record), 0, ms, goes_on});
    }
    begin = end;
  }
  return lines.size();
}

// Returns the end of the record that contains the line before `at`.
std::size_t end_of_record(std::string_view lines, std::size_t at, const entry_starts& rule) {
  std::vector<std::uint32_t> starts;
  rule.find(lines, starts);
  const auto next = std::lower_bound(starts.begin(), starts.end(), at);
  return next == starts.end() ? lines.size() : *next;
}

// Returns the end of the lines that fit in one add(), or of one long line. 0 if none is complete.
std::size_t end_of_lines(std::string_view text) {
  std::size_t feed = text.rfind('\n');
  if (feed == none) return 0;
  if (feed >= sink::add_bytes_max) feed = text.rfind('\n', sink::add_bytes_max - 1);
  return (feed == none ? text.find('\n') : feed) + 1;
}

// Like end_of_lines(), but for UTF-16 text, which may grow when it is decoded.
std::size_t end_of_wide_lines(std::string_view text, file_format order) {
  const std::string_view feed = order == file_format::utf16_little ? std::string_view("\n\0", 2)
                                                                   : std::string_view("\0\n", 2);
  std::size_t end = 0;
  for (std::size_t at = 0; at + 2 <= text.size(); at += 2) {
    if (end > 0 && at >= sink::add_bytes_max / 2) break;
    if (text.substr(at, 2) == feed) end = at + 2;
  }
  return end;
}

class cutter {
 public:
  cutter(const cut_position& from, file_format format, const cut_rules& rules)
      : from_(from), format_(format), rules_(rules) {
    out_.after = from;
    out_.formats = rules.formats;
  }

  cut_text run(std::string_view text) {
    if (format_ == file_format::docker || format_ == file_format::cri) {
      cut_container(text);
    } else if (format_ == file_format::plain || format_ == file_format::unknown) {
      cut_plain(text);
    } else {
      cut_utf16(text);
    }
    return std::move(out_);
  }

 private:
  dater own_dates() const {
    return [times = rules_.times](std::string_view record, std::size_t) {
      return times ? times->date(record) : std::uint64_t{0};
    };
  }

  // Prepares to split `lines`, in which the stream's format may be recognized.
  void begin_lines(std::size_t stream, std::string_view lines) {
    format_ahead_ = out_.formats[stream];
    entries_.format_begin = format_ahead_.examine(lines);
    const log_format* const format = format_ahead_.format().get();
    examined_bytes_ = lines.size();
    entries_.general = rules_.starts;
    entries_.format = rules_.joins_by_format ? format : nullptr;
    if (rules_.times && rules_.dates_by_format) rules_.times->set_format(format);
  }

  // The lines that are held back will be examined again, so they must not count toward the search.
  void end_lines(std::size_t stream, std::string_view consumed) {
    stream_format& format = out_.formats[stream];
    const bool is_new = format_ahead_.format() != format.format();
    if (consumed.size() >= (is_new ? entries_.format_begin : examined_bytes_)) {
      format = format_ahead_;
    } else {
      format.examine(consumed);
    }
  }

  void pass(std::size_t bytes) { out_.after.offset += bytes; }

  void add_part(std::vector<piece> pieces) {
    if (pieces.empty()) return;
    out_.parts.push_back({std::move(pieces), 0, out_.after});
  }

  void cut_plain(std::string_view text) {
    pass(rules_.skip[0]);
    text.remove_prefix(rules_.skip[0]);
    const std::size_t holes = std::min(text.find_first_not_of('\0'), text.size());
    if (holes == text.size() && !rules_.last) return;  // The NULs may still be overwritten.
    pass(holes);
    text.remove_prefix(holes);
    // If a run of NUL bytes follows, process only the lines before it.
    if (std::memchr(text.data(), '\0', text.size()) != nullptr) {
      const std::size_t hole = text.find(std::string_view("\n\0", 2));
      if (hole != none) text = text.substr(0, hole + 1);
      if (rules_.last) {
        const std::size_t end = text.find_last_not_of('\0');
        text = text.substr(0, end + 1);
      }
    }
    if (out_.after.within_line && !take_line_rest(text)) return;
    std::size_t end = end_of_lines(text);
    // Skip the byte order mark only once a line follows it, because a saved position that covers
    // only the mark could not identify the file.
    const bool marked = out_.after.offset == 0 && text.starts_with(byte_order_mark);
    if (marked && (end > 0 || rules_.last || text.size() >= rules_.line_bytes_max)) {
      pass(byte_order_mark.size());
      text.remove_prefix(byte_order_mark.size());
      end -= std::min(end, byte_order_mark.size());
    }
    const std::string_view rest = text.substr(end);
    if (rest.empty() && !rules_.csv && take_with_next(text)) return;
    const bool reaches_end = rest.find('\n') == none;
    const bool is_all = reaches_end && rules_.last;
    const bool full = end >= sink::add_bytes_max / 2;
    const std::size_t settled = find_rows(is_all ? text : text.substr(0, end), is_all,
                                          !rest.empty(), text.size() > csv_row_bytes_max);
    if (settled < end) return take_lines(text.substr(0, settled), full);
    if (!rows_.empty() && rows_.back().end > end) {  // The last row has no line feed.
      end = rows_.back().begin;
      rows_.pop_back();
    }
    take_lines(text.substr(0, end), full);
    if (reaches_end) take_unfinished(text.substr(end));
  }

  // Finds the CSV rows that span lines, and returns the offset of the first row that must wait for
  // more text. `has_rest` is true if further text follows `lines`. A row cannot wait if it begins a
  // full read (`full`), because it would block all progress.
  std::size_t find_rows(std::string_view lines, bool is_all, bool has_rest, bool full) {
    if (!rules_.csv) return lines.size();
    const text_end unfinished = rules_.quiet && !has_rest ? text_end::paused : text_end::open;
    csv_rows rows = find_csv_rows(lines, *rules_.csv, is_all ? text_end::closed : unfinished);
    if (rows.settled == 0 && full) rows = find_csv_rows(lines, *rules_.csv, text_end::closed);
    out_.has_unclosed_quote = rows.has_unclosed;
    rows_ = std::move(rows.joined);
    return rows.settled;
  }

  // Processes the file's last lines together with the rest of their record from the next file.
  // Returns false if the record does not continue there.
  bool take_with_next(std::string_view lines) {
    const std::string_view next = rules_.next.substr(0, rules_.next.find('\0'));
    if (lines.empty() || next.empty() || from_.taken[0] != 0) return false;
    begin_lines(0, lines);
    if (!entries_.joins_lines()) return false;
    std::string& joined = out_.made.emplace_back(lines);
    joined += next.substr(0, end_of_lines(next));
    joined.resize(end_of_record(joined, lines.size(), entries_));
    if (joined.size() == lines.size()) return false;
    if (rules_.times) rules_.times->look_ahead(joined);
    std::vector<piece> pieces;
    add_records(joined, entries_, rules_, own_dates(), false, pieces);
    end_lines(0, lines);
    out_.after.taken[0] = joined.size() - lines.size();
    pass(lines.size());
    add_part(std::move(pieces));
    return true;
  }

  void take_lines(std::string_view lines, bool full) {
    if (lines.empty()) return;
    begin_lines(0, lines);
    if (rules_.times) rules_.times->look_ahead(lines);
    std::vector<piece> pieces;
    const std::size_t taken = add_lines(lines, full, pieces);
    end_lines(0, lines.substr(0, taken));
    pass(taken);
    add_part(std::move(pieces));
  }

  // Returns the number of bytes consumed. See add_records() for `full`.
  std::size_t add_lines(std::string_view lines, bool full, std::vector<piece>& to) {
    if (entries_.joins_lines()) {
      return add_records(lines, entries_, rules_, own_dates(), full, to, rows_);
    }
    std::size_t at = 0;
    for (const auto [begin, end] : rows_) {
      add_single_lines(lines.substr(at, begin - at), to);
      const std::string_view row = lines.substr(begin, end - begin);
      to.push_back({without_feed(row), 0, own_dates()(row, 0), false});
      at = end;
    }
    add_single_lines(lines.substr(at), to);
    return lines.size();
  }

  void add_single_lines(std::string_view lines, std::vector<piece>& to) {
    if (lines.empty()) return;
    if (lines.size() > sink::add_bytes_max) {
      to.push_back({without_feed(lines), 0, own_dates()(lines, 0), false});
    } else if (rules_.times) {
      rules_.times->add_lines(lines, to);
    } else {
      to.push_back({lines, count_line_feeds(lines), 0, false});
    }
  }

  // Processes the rest of a partly sent line. Returns false if the line is still incomplete.
  bool take_line_rest(std::string_view& text) {
    const std::size_t feed = text.find('\n');
    if (feed == none && text.size() < rules_.line_bytes_max && !rules_.last) return false;
    const std::size_t size = std::min({feed, text.size(), rules_.line_bytes_max});
    const bool ends = size == feed;
    out_.after.within_line = !ends;
    pass(size + (size == feed ? 1 : 0));
    if (size > 0) {
      std::vector<piece> rest{{text.substr(0, size), 0, continued_date(), true}};
      add_part(std::move(rest));
    }
    text.remove_prefix(std::min(size + (size == feed ? 1 : 0), text.size()));
    return ends;
  }

  std::uint64_t continued_date() const { return rules_.times ? rules_.times->last() : 0; }

  // Handles a final line that has no line feed yet.
  void take_unfinished(std::string_view line) {
    const bool first = out_.after.offset == from_.offset;
    const bool too_long = first && line.size() >= rules_.line_bytes_max;
    const bool is_all = rules_.last && line.size() <= rules_.line_bytes_max;
    if (line.empty() || (!too_long && !is_all)) return;
    line = line.substr(0, rules_.line_bytes_max);
    out_.after.within_line = true;  // The writer may still continue the line.
    pass(line.size());
    begin_lines(0, line);
    end_lines(0, line);
    std::vector<piece> pieces{{line, 0, own_dates()(line, 0), false}};
    add_part(std::move(pieces));
  }

  void cut_utf16(std::string_view text) {
    const std::string_view mark = format_ == file_format::utf16_little ? "\xff\xfe" : "\xfe\xff";
    if (out_.after.offset == 0 && text.starts_with(mark)) {
      pass(mark.size());
      text.remove_prefix(mark.size());
    }
    std::size_t end = end_of_wide_lines(text, format_);
    const bool full = text.size() >= sink::add_bytes_max / 2;
    // The last line of a CSV file may complete a row that began on an earlier line.
    const bool ends_row = rules_.csv && rules_.last && !full && end + 2 <= text.size();
    const bool open =
        ends_row || (end == 0 && (rules_.last || text.size() >= rules_.line_bytes_max));
    if (open) end = text.size() / 2 * 2;
    if (end == 0) return;
    std::string& decoded = out_.made.emplace_back(decode_utf16(text.substr(0, end), format_));
    if (!decoded.ends_with('\n')) decoded += '\n';
    const std::size_t first = out_.after.within_line ? decoded.find('\n') + 1 : 0;
    begin_lines(0, std::string_view(decoded).substr(first));
    if (rules_.times) rules_.times->look_ahead(decoded);
    std::vector<piece> pieces;
    std::string_view lines = decoded;
    if (out_.after.within_line) {
      const std::string_view rest = lines.substr(0, lines.find('\n'));
      if (!rest.empty()) pieces.push_back({rest, 0, continued_date(), true});
      lines.remove_prefix(rest.size() + 1);
    }
    const bool has_rest = end + 2 <= text.size();
    const std::size_t settled = find_rows(lines, rules_.last && !has_rest, has_rest, full);
    const std::size_t taken =
        decoded.size() - lines.size() +
        add_lines(lines.substr(0, settled), end >= sink::add_bytes_max / 4, pieces);
    end_lines(0, lines.substr(0, taken - first));
    const bool all = taken == decoded.size();
    out_.after.within_line = open && all;
    pass(all ? end : utf16_bytes(std::string_view(decoded).substr(0, taken)));
    add_part(std::move(pieces));
  }

  // A container log interleaves two streams, so each stream has its own position.

  struct line_mark {
    std::size_t begin;    // The line's offset in the stream's text.
    std::uint64_t place;  // The file offset of the line's first part.
    std::uint64_t ms;
  };
  struct stream_text {
    std::string* text = nullptr;
    std::vector<line_mark> marks;
    bool open = false;  // True if the last line is incomplete.
    std::uint64_t done = 0;
  };

  void cut_container(std::string_view text) {
    std::size_t end = end_of_lines(text);
    is_largest_read_ = text.size() >= container_span_bytes_max;
    const bool cannot_wait =
        is_largest_read_ || text.starts_with('\0') || (rules_.quiet && !rules_.has_more);
    const bool is_long = text.size() >= rules_.line_bytes_max;
    if (end == 0 && !text.empty() && (rules_.last || (is_long && cannot_wait))) {
      // Consume only a leading run of NUL bytes, because the line after it may end in the next
      // read.
      end = std::min(text[0] == '\0' ? text.find_first_not_of('\0') : none, text.size());
    }
    if (end == 0) return;
    ahead_ = text.substr(end);
    ahead_ = ahead_.substr(0, ahead_.rfind('\n') + 1);
    std::array<stream_text, 2> streams;
    for (std::size_t i = 0; i < streams.size(); ++i) {
      const std::uint64_t done = from_.ahead_stream == i + 1 ? from_.ahead : from_.offset;
      streams[i].text = &out_.made.emplace_back();
      streams[i].done = std::max(done, rules_.skip[i]);
    }
    read_parts(text.substr(0, end), streams);
    // Only the positions of the parts are saved, so they must not lag behind for a silent stream.
    for (stream_text& s : streams) {
      s.done = std::max(s.done, s.marks.empty() ? from_.offset + end : s.marks.front().place);
    }
    for (const std::uint8_t i : {std::uint8_t{0}, std::uint8_t{1}}) {
      take_stream(i, from_.offset + end, end >= sink::add_bytes_max / 2, streams);
    }
    note_progress(streams);
  }

  void read_parts(std::string_view text, std::array<stream_text, 2>& streams) {
    container_lines lines(format_);
    std::string part_text;
    std::uint64_t place = from_.offset;
    while (!text.empty()) {
      const std::size_t left = text.size();
      part_text.clear();
      const container_part part = lines.take(text, part_text);
      stream_text& s = streams[part.stream - 1U];
      // Ignore an empty line without a timestamp, because it did not come from the container.
      if (place >= s.done && (part.ms != 0 || !trim(part_text).empty())) {
        if (!s.open) s.marks.push_back({s.text->size(), place, part.ms});
        s.text->append(part_text);
        if (!part.goes_on) *s.text += '\n';
        s.open = part.goes_on;
      }
      place += left - text.size();
    }
  }

  // Continues the stream's only line with its parts in `ahead_`, and advances `end` past them.
  // Returns true if the line is still open, although the other stream has long since moved on.
  bool extend_line(std::uint8_t number, stream_text& s, std::uint64_t& end) const {
    container_lines lines(format_);
    std::string part_text;
    std::uint64_t own_ms = s.marks.front().ms;
    std::uint64_t latest_ms = 0;
    for (std::string_view rest = ahead_; s.open && !rest.empty();) {
      const std::size_t left = rest.size();
      part_text.clear();
      const container_part part = lines.take(rest, part_text);
      end += left - rest.size();
      latest_ms = part.ms;
      if (part.stream != number + 1 || (part.ms == 0 && trim(part_text).empty())) continue;
      own_ms = part.ms;
      s.text->append(part_text);
      s.open = part.goes_on;
    }
    if (!s.open) *s.text += '\n';
    return s.open && latest_ms > own_ms + next_part_wait_ms;
  }

  void take_stream(std::uint8_t number, std::uint64_t end, bool full,
                   std::array<stream_text, 2>& streams) {
    stream_text& s = streams[number];
    const bool is_first = !s.marks.empty() && s.marks.front().place == from_.offset;
    const bool extends = is_first && s.open && s.marks.size() == 1 && !ahead_.empty();
    const bool is_abandoned = extends && extend_line(number, s, end);
    const bool at_file_end = !rules_.has_more && (extends ? s.open : ahead_.empty());
    std::uint64_t done = std::max(end, s.done);
    // An unfinished record that fills the whole read must be sent, or it would block all progress.
    full = is_first && (full || !ahead_.empty());
    begin_lines(number, std::string_view(*s.text).substr(0, s.text->rfind('\n') + 1));
    const bool must_wait = at_file_end && !take_rest(number, s);
    if (s.open) {
      // The rest of a long line can stay in the program's output buffer during a pause.
      const bool expects_rest = s.text->size() - s.marks.back().begin >= runtime_part_bytes_min;
      const bool has_timed_out = rules_.quiet && (!expects_rest || rules_.is_rotated);
      const bool is_over = at_file_end && (rules_.last || is_abandoned || has_timed_out);
      if ((is_over && !must_wait) || (is_largest_read_ && is_first && s.marks.size() == 1)) {
        *s.text += '\n';
        out_.has_split_line = out_.has_split_line || expects_rest;
      } else {
        done = s.marks.back().place;
        s.text->resize(s.marks.back().begin);
        s.marks.pop_back();
      }
    }
    std::vector<piece> pieces;
    const std::string_view text = *s.text;
    if (text.size() > line_bytes_max_highest + 1)
      out_.has_split_line = true;  // The sink splits it.
    const auto mark_of = [&](std::size_t at) {
      const auto behind =
          std::upper_bound(s.marks.begin(), s.marks.end(), at,
                           [](std::size_t wanted, const line_mark& m) { return wanted < m.begin; });
      return std::prev(behind);
    };
    const dater said = [&](std::string_view, std::size_t at) { return mark_of(at)->ms; };
    std::size_t held = text.size();
    if (entries_.joins_lines()) {
      held = add_records(text, entries_, rules_, said, full, pieces);
      if (held < text.size()) done = mark_of(held)->place;
    } else {
      for (std::size_t at = 0; at < text.size();) {
        const std::size_t next = text.find('\n', at) + 1;
        add_line(text.substr(at, next - at), said({}, at), pieces);
        at = next;
      }
    }
    end_lines(number, text.substr(0, held));
    s.done = done;
    if (pieces.empty()) return;
    note_progress(streams);
    out_.parts.push_back({std::move(pieces), static_cast<std::uint8_t>(number + 1), out_.after});
  }

  // Completes the stream's last line and last record with text from the next file. Returns false if
  // they would be too much together with the earlier lines, which must therefore be sent first.
  bool take_rest(std::uint8_t number, stream_text& s) {
    const bool may_go_on = s.open || (entries_.joins_lines() && !s.marks.empty());
    if (!may_go_on || rules_.next.empty() || from_.taken[number] != 0) return true;
    std::string joined = *s.text;
    const std::map<std::size_t, std::uint64_t> ends = append_next(number, joined);
    if (ends.empty()) return true;
    joined.resize(ends.rbegin()->first);
    std::size_t end = s.open ? ends.begin()->first : s.text->size();
    if (entries_.joins_lines()) end = end_of_record(joined, end, entries_);
    const auto place = ends.find(end);
    const bool too_much = end > sink::add_bytes_max && s.marks.size() > 1;
    if (place == ends.end() || too_much) return !too_much;
    *s.text = joined.substr(0, end);
    s.open = false;
    out_.after.taken[number] = place->second;
    return true;
  }

  // Appends the stream's text from the next file. Returns a map from each line's end in `text` to
  // its end in that file.
  std::map<std::size_t, std::uint64_t> append_next(std::uint8_t number, std::string& text) const {
    std::map<std::size_t, std::uint64_t> ends;
    container_lines lines(format_);
    std::string part_text;
    std::string_view next = rules_.next;
    while (next.find('\n') != none) {
      if (!ends.empty() && rules_.next.size() - next.size() > rules_.line_bytes_max) break;
      part_text.clear();
      const container_part part = lines.read(take_until(next, '\n'), part_text);
      if (part.ms == 0) break;
      if (part.stream != number + 1) continue;
      text += part_text;
      if (part.goes_on) continue;
      text += '\n';
      ends.emplace(text.size(), rules_.next.size() - next.size());
    }
    return ends;
  }

  void note_progress(const std::array<stream_text, 2>& streams) {
    const std::uint64_t a = streams[0].done;
    const std::uint64_t b = streams[1].done;
    out_.after.offset = std::min(a, b);
    out_.after.ahead_stream = a == b ? 0 : (a > b ? standard_output : standard_error);
    out_.after.ahead = a == b ? 0 : std::max(a, b);
  }

  cut_position from_;
  file_format format_;
  const cut_rules& rules_;
  cut_text out_;
  stream_format format_ahead_;        // The format after all the lines given to begin_lines().
  std::size_t examined_bytes_ = 0;    // The size of those lines.
  entry_starts entries_;              // The rule for those lines.
  std::vector<csv_rows::span> rows_;  // These are the CSV rows that find_rows() has joined.
  std::string_view ahead_;  // A container log's complete lines after those that fit in one add().
  bool is_largest_read_ = false;
};

}  // namespace

cut_text cut_lines(std::string_view text, const cut_position& from, file_format format,
                   const cut_rules& rules) {
  return cutter(from, format, rules).run(text);
}

}  // namespace oklog::input
