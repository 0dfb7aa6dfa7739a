#include "input/file/file_reader.h"

#include <algorithm>

#include "input/file/docker_names.h"
#include "input/file/file_containers.h"
#include "input/file/file_date_order.h"
#include "input/file/file_midnights.h"
#include "input/file/file_search.h"
#include "input/file/file_zeros.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/line_ends.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/grep/text_source.h"
#include "oklog/input/first_date.h"
#include "oklog/query/csv_columns.h"

namespace oklog::input {
namespace {

// This many bytes at the end of a read are searched for a timestamp.
constexpr std::size_t last_lines_bytes = 2048;
// Text that arrives within this time may be a continuation of the previous line.
constexpr std::uint64_t goes_on_ms = 5'000;
// A reboot may lose a file's last writes. Reading then resumes at an earlier checkpoint, which must
// have been made within this time of the last one.
constexpr std::uint64_t final_minute_ms = 60'000;
constexpr std::uint64_t day_ms = 86'400'000;
constexpr std::uint64_t same_boot_seconds = 10;  // Allows for clock adjustments.

std::uint64_t ms_of(wall_time t) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(t), 1));
}

cut_position position_of(const file_state& s) {
  return {s.offset, s.ahead_stream, s.ahead, s.within_line, {s.taken[0].bytes, s.taken[1].bytes}};
}

bool is_wide(file_format format) {
  return format == file_format::utf16_little || format == file_format::utf16_big;
}

// Detects the format from the start of the text. Returns `unknown` until a line is complete.
file_format detect_format(std::string_view text) {
  if (grep::packing_of(text.substr(0, grep::packing_bytes)) == grep::packing::utf16) {
    const bool little = text[0] == '\xff' || text[1] == '\0';
    return little ? file_format::utf16_little : file_format::utf16_big;
  }
  text.remove_prefix(std::min(text.find_first_not_of('\0'), text.size()));
  const std::size_t feed = text.rfind('\n');
  return feed == text.npos ? file_format::unknown : format_of(text.substr(0, feed));
}

// Leaves out a run of NUL bytes, because a writer may have reserved that space for later lines.
text_hash unread_head(std::string_view text) {
  text = text.substr(0, known_bytes);
  return hash_of(text.substr(0, text.find(nul_run)));
}

// Moves the position past the existing text of an uncompressed file.
result<> move_to_end(file_text& text, std::uint64_t file_bytes, file_state& s) {
  TRY_LET(std::uint64_t bytes, end_of_text(text, file_bytes));
  if (is_wide(s.format)) bytes = std::min(bytes + bytes % 2, file_bytes) / 2 * 2;
  const std::uint64_t from = bytes - std::min<std::uint64_t>(bytes, 64 * known_bytes);
  std::string buffer;
  TRY_LET(const std::string_view tail, text.load(from, bytes - from, buffer));
  // Start after the last line feed, so that a partly written line is later read in full.
  const std::size_t feed = is_wide(s.format) ? tail.npos : tail.rfind('\n');
  const std::size_t end = feed == tail.npos ? tail.size() / 2 * 2 : feed + 1;
  s.offset = from + end;
  s.within_line = feed == tail.npos && !is_wide(s.format) && s.offset > 0;
  s.notes.clear();
  if (s.offset > 0) s.note(tail.substr(0, end), s.modified);
  TRY_LET(const std::string_view head,
          text.load(0, std::min<std::uint64_t>(known_bytes, s.offset), buffer));
  s.head = hash_of(head);
  return {};
}

class reader {
 public:
  reader(env::filesystem& fs, const read_order& order, std::string buffer)
      : fs_(fs), order_(order), state_(*order.state) {
    out_.buffer = std::move(buffer);
    out_.opened = order.opened;
    out_.after = order.state;
    state_.dates.last = std::max(state_.dates.last, order.after_ms);
  }

  file_reading run() {
    const result<> done = read();
    if (!done && out_.is == outcome::read) {
      out_.is = outcome::failed;
      out_.why = done.error().what;
    }
    if (out_.is != outcome::read) {
      out_.parts.clear();
      out_.after = order_.state;
    }
    return std::move(out_);
  }

 private:
  using outcome = file_reading::outcome;

  result<> stop(outcome is, std::string why) {
    out_.is = is;
    return fail(errc::invalid, std::move(why));
  }

  result<> read() {
    const bool fresh = !out_.opened || !out_.opened->text;
    if (!out_.opened) {
      TRY(open());
    }
    TRY_LET(out_.facts, out_.opened->file->facts());
    if (order_.opened) {
      const auto named = fs_.facts_of(state_.place);
      out_.named = named && named->inode == out_.facts.inode;
    }
    if (order_.was_empty && out_.named && out_.facts.bytes > 0) {
      return stop(outcome::replaced, "the file may have been overwritten");
    }
    TRY(find_text());
    TRY(find_place(fresh));
    TRY(find_skip());
    TRY(cut_some());
    if (order_.columns && !out_.parts.empty()) {
      TRY(find_columns());
    }
    return check_again();
  }

  // Determines how much of this file's start was already read with another file. This compares the
  // text, because the files may have been renamed, compressed or deleted since then.
  result<> find_skip() {
    if (const state_ptr& before = order_.before) {
      skip_[before->ahead_stream == standard_error ? 1 : 0] = before->ahead - before->offset;
    }
    for (const taken_start& taken : order_.taken) {
      bool fits = true;
      for (const text_hash& one : taken) {
        TRY_LET(const std::string_view start, out_.opened->text->load(0, one.bytes, out_.buffer));
        fits = fits && (one.bytes == 0 || one.fits(start));
      }
      if (!fits) continue;
      out_.skipped.push_back(taken);
      for (std::size_t i = 0; i < skip_.size(); ++i) {
        skip_[i] = std::max<std::uint64_t>(skip_[i], taken[i].bytes);
      }
    }
    return {};
  }

  // Splits the text into records, reading more than requested if no record is complete.
  result<> cut_some() {
    const std::size_t share = is_wide(state_.format) ? 2 : 1;
    const std::size_t most = sink::add_bytes_max / share;
    const std::uint64_t begin = state_.offset;
    const auto stuck = [&] { return out_.parts.empty() && state_.offset == begin; };
    // A small read is enough to confirm that reserved space is still empty.
    const bool is_poll = order_.expects_reserved && ms_of(out_.facts.modified) == state_.modified;
    for (std::size_t size = is_poll ? 2 * known_bytes : order_.bytes_max / share;;
         size = std::min(4 * size, most)) {
      TRY(cut(size));
      if (!stuck()) return {};
      if (!full_ || size >= most) break;
    }
    // Either a line is very long, or the only remaining record may continue in the next file.
    if (!full_ && !order_.next) return {};
    TRY(cut(line_bytes_max));
    if (!is_container()) return {};
    // The parts of a container's line take more space than its text.
    for (std::size_t size = line_bytes_max; stuck() && full_ && size < container_span_bytes_max;) {
      size = std::min(4 * size, container_span_bytes_max);
      TRY(cut(size));
      std::string().swap(out_.buffer);  // It is too large to reuse, and no piece points into it.
    }
    return {};
  }

  bool is_container() const {
    return state_.format == file_format::docker || state_.format == file_format::cri;
  }

  // Returns nullopt if a header may still be written. Uses a separate buffer, because the pieces
  // point into the main buffer.
  result<std::optional<std::string>> read_header(file_text& text) const {
    std::string buffer;
    TRY_LET(const std::string_view first, text.load(0, header_search_bytes, buffer));
    std::string top =
        is_wide(state_.format) ? decode_utf16(first, state_.format) : std::string(first);
    const bool may_grow = first.size() < header_search_bytes || first.ends_with(nul_run);
    if (may_grow) top.resize(top.rfind('\n') + 1);
    std::string columns = csv_columns(state_.source, top);
    if (columns.empty() && may_grow && may_precede_header(top)) return std::optional<std::string>();
    return std::optional(std::move(columns));
  }

  result<> find_columns() {
    TRY_LET(const auto text, open_text(out_.opened->file));
    TRY_LET(out_.columns, read_header(*text));
    return is_fields_line(out_.columns.value_or("")) ? find_last_fields_line(*text) : result<>();
  }

  // Returns nullopt if the file is not CSV, or if `news` has no quoted cell.
  result<std::optional<csv_layout>> find_csv_layout(std::string_view news) const {
    const std::optional<csv_layout> known = csv_layout_of(state_.source, order_.header);
    if (!known || !dates_itself() || news.find('"') == news.npos)
      return std::optional<csv_layout>();
    if (!order_.columns || !order_.header.empty()) return known;
    TRY_LET(const auto text, open_text(out_.opened->file));
    TRY_LET(const std::optional<std::string> header, read_header(*text));
    return csv_layout_of(state_.source, header.value_or(""));
  }

  // Finds the last `#Fields` line before the saved position, because the columns there may differ
  // from those at the top of the file.
  result<> find_last_fields_line(file_text& text) {
    std::string buffer;
    for (std::uint64_t from = 0; from < state_.offset; from += line_bytes_max) {
      const std::size_t size = std::min<std::uint64_t>(state_.offset - from - 1, line_bytes_max);
      TRY_LET(const std::string_view part, text.load(from, size + header_search_bytes, buffer));
      for (std::size_t at = next_fields_line(part); at <= size; at = next_fields_line(part, at)) {
        out_.columns = csv_columns({}, part.substr(at));
      }
    }
    return {};
  }

  result<> open() {
    auto file = open_place(fs_, order_.within, state_.place);
    if (!file) {
      const bool swapped = order_.within && file.error().code == errc::invalid;
      const bool missing = swapped || file.error().code == errc::not_found;
      return stop(missing ? outcome::missing : outcome::failed, out_.why = file.error().what);
    }
    out_.opened = std::make_shared<open_file>();
    out_.opened->file = std::move(*file);
    TRY_LET(const env::file_facts facts, out_.opened->file->facts());
    if (state_.inode != 0 && facts.inode != state_.inode) {
      return stop(outcome::replaced, "the file was replaced by another with the same name");
    }
    return {};
  }

  result<> find_text() {
    if (out_.opened->text) return {};
    auto text = open_text(out_.opened->file);
    if (!text && text.error().code == errc::invalid) {
      out_.problem = cause_value(text.error(), causes::unsupported_compression, "problem");
      return stop(outcome::no_text, out_.why = text.error().what);
    }
    if (!text) return text.error();
    out_.opened->text = std::move(*text);
    return {};
  }

  // Verifies that the file still has the known content up to the saved position.
  result<> find_place(bool fresh) {
    file_text& text = *out_.opened->text;
    if (fresh && !text.packed() && !state_.notes.empty() && state_.ahead == 0) {
      TRY(undo_skip_of_reserved_space());
    }
    if (!state_.has_text() || (text.packed() && !fresh)) return {};
    if (state_.offset == 0) {
      const bool same = compare_text(text, state_).is == text_likeness::degree::whole;
      return same ? result<>() : other_text();
    }
    const bool shorter = !text.packed() && out_.facts.bytes < state_.offset;
    if (!shorter && (!fresh || head_fits())) {
      if (text.packed()) return before_fits(state_.notes.back()) ? result<>() : other_text();
      return {};  // cut() verifies the text before the position.
    }
    return go_back() ? result<>() : other_text();
  }

  result<> other_text() { return stop(outcome::changed, "the file's content has changed"); }

  bool head_fits() {
    const auto head = out_.opened->text->load(0, state_.head.bytes, out_.buffer);
    return head && state_.head.fits(*head);
  }

  bool before_fits(const file_checkpoint& n) {
    const auto before =
        out_.opened->text->load(n.offset - n.before.bytes, n.before.bytes, out_.buffer);
    return before && n.before.fits(*before);
  }

  // A power failure can lose the end of a file, so try the checkpoints from the last minute.
  bool go_back() {
    const std::uint64_t apart =
        std::max(state_.booted, order_.booted) - std::min(state_.booted, order_.booted);
    if (apart <= same_boot_seconds || state_.booted == 0 || state_.notes.empty()) return false;
    const std::uint64_t since =
        state_.notes.back().ms - std::min(state_.notes.back().ms, final_minute_ms);
    while (!state_.notes.empty() && state_.notes.back().ms >= since) {
      const file_checkpoint& last = state_.notes.back();
      if (last.offset > 0 && last.offset <= out_.facts.bytes && before_fits(last)) {
        went_back_ = true;
        state_.offset = last.offset;
        if (state_.head.bytes > last.offset) state_.head = last.before;
        state_.ahead_stream = 0;
        state_.ahead = 0;
        state_.within_line = false;
        return true;
      }
      state_.notes.pop_back();
    }
    return false;
  }

  result<> cut(std::size_t size) {
    file_text& text = *out_.opened->text;
    const std::size_t known = state_.notes.empty() ? 0 : state_.notes.back().before.bytes;
    const std::uint64_t from = state_.offset - known;
    const std::size_t wanted = known + size + std::max(skip_[0], skip_[1]);
    TRY_LET(const std::string_view window, text.load(from, wanted, out_.buffer));
    if (known > 0 && !text.packed() && !state_.notes.back().before.fits(window.substr(0, known))) {
      if (went_back_ || !go_back()) return other_text();
      return cut(size);
    }
    full_ = window.size() == wanted;
    std::string_view news = window.substr(std::min(known, window.size()));
    if (state_.format == file_format::unknown && state_.offset == 0) {
      state_.format = detect_format(news);
    }
    out_.text_end.reset();
    TRY_LET(const bool passed_hole, handle_nuls(news));
    if (passed_hole) return cut(size);
    if (!is_wide(state_.format)) revise_format(news.substr(0, news.rfind('\n') + 1));
    cut_rules rules = rules_for(size);
    // The reserved space of a compressed file will never be filled.
    if (text.packed() && size >= line_bytes_max && news.ends_with(nul_run)) rules.last = true;
    if (news.size() < rules.skip[0]) rules.skip = {};  // The file has been truncated.
    if (order_.columns || order_.fields_lines) stop_before_fields_line(news, rules);
    const bool ends = !full_ && (rules.quiet || rules.last) &&
                      (is_container() || news.size() <= sink::add_bytes_max);
    if (ends && order_.next) next_ = beginning_of(*order_.next);
    rules.next = next_;
    TRY_LET(rules.csv, find_csv_layout(news));
    TRY_LET(cut_text lines, cut_dated(news, rules));
    out_.unclosed_quote = lines.has_unclosed_quote;
    out_.split_line = lines.has_split_line;
    if (!is_wide(state_.format)) {
      out_.cr_lines = dates_itself() && has_cr_lines(news);
    } else if (lines.parts.empty() || lines.after.within_line) {
      out_.cr_lines = has_cr_lines(decode_utf16(news, state_.format));
    }
    if (order_.fields_lines && !lines.parts.empty() && is_fields_line(news)) {
      out_.columns = csv_columns({}, news);
    }
    state_.at_end = !full_;
    take(std::move(lines), window, from);
    out_.ended = text.packed() && !full_ && state_.offset == from + window.size();
    if (out_.ended) out_.why = text.damage();
    return {};
  }

  // A container log may have been emptied or damaged, so that its first lines look like plain text.
  // In a runtime's log directory, one line in a container format is enough to correct the format.
  // Elsewhere, the start of the file must also be in that format, because a plain log may quote
  // such a line.
  void revise_format(std::string_view lines) {
    if (lines.empty()) return;
    file_format found = file_format::plain;
    if (has_container_names(state_.source) || !container_labels(state_.source).empty()) {
      found = first_wrapper_in(lines);
      // Both container formats skip the empty line that `echo > FILE` leaves.
      const bool emptied = state_.offset == 0 && trim(lines).empty();
      if (emptied) found = file_format::cri;
    } else if (dates_itself() && state_.offset > 0 && !out_.opened->text->packed()) {
      found = format_of(lines);
      if (found != file_format::plain && state_.format != file_format::unknown) {
        found = opening_of(*out_.opened->text, out_.facts.modified).format;
      }
    }
    if (found == file_format::docker || found == file_format::cri) {
      state_.format = found;
      state_.within_line = false;
    } else if (state_.format == file_format::unknown) {
      state_.format = file_format::plain;
    }
  }

  // Ends the read before a `#Fields` line, so that all lines of one read have the same columns.
  void stop_before_fields_line(std::string_view& news, cut_rules& rules) {
    const std::size_t next = dates_itself() ? next_fields_line(news) : news.npos;
    if (next == news.npos || is_wide(state_.format)) return;
    news = news.substr(0, next);
    full_ = rules.quiet = true;
  }

  // Returns the rules for the text just loaded. An unfinished record is treated as complete only at
  // the end of the file or after a read of the maximum size. The same applies to a record that
  // spans two files.
  cut_rules rules_for(std::size_t size) const {
    cut_rules rules;
    rules.starts = order_.starts.get();
    rules.line_bytes_max = line_bytes_max;
    rules.has_more = full_;
    rules.is_rotated = order_.next != nullptr;
    rules.skip = skip_;
    rules.formats = state_.log_formats;
    rules.formats[0].update(order_.formats);
    if (!dates_itself()) rules.formats[1].update(order_.formats);
    rules.joins_by_format = order_.joins_by_format;
    rules.dates_by_format = order_.dates_by_format;
    if (size < line_bytes_max && (full_ || order_.next)) return rules;
    const bool still = order_.bytes == out_.text_end.value_or(out_.facts.bytes);
    // A record in a file that was just renamed may continue in a file that is not known yet.
    rules.quiet = order_.quiet && still && (out_.named || order_.gone);
    rules.last = !full_ && (out_.opened->text->packed() || (order_.last && still));
    return rules;
  }

  // Returns the start of the next file. If that is unreadable, returns "", so no record spans both.
  std::string beginning_of(const file_state& next) {
    const auto opened = open_known(fs_, order_.within, next);
    if (!opened) return {};
    std::string buffer;
    const std::size_t size = is_container() ? container_span_bytes_max / 4 : line_bytes_max;
    const auto first = opened->text->load(0, size, buffer);
    // The file may have been truncated since it was found.
    if (!first || (next.head.bytes > 0 && !next.head.fits(first->substr(0, next.head.bytes)))) {
      return {};
    }
    return std::string(*first);
  }

  // Removes the file's reserved space from the end of `news`. If `news` lies within a hole instead,
  // this moves the position past the hole and returns true. A writer without O_APPEND leaves such a
  // hole, because it continues at its old offset after a truncation.
  result<bool> handle_nuls(std::string_view& news) {
    file_text& text = *out_.opened->text;
    const std::size_t first = news.find('\0');
    if (first == news.npos || text.packed()) return false;
    std::size_t size = news.find_last_not_of('\0') + 1;
    if (is_wide(state_.format)) {
      size += size % 2;
    } else if (first < size) {
      // A writer that fills reserved space may have overtaken the read, which only looks like a
      // hole.
      TRY_LET(const bool is_hole, has_nuls_at(text, state_.offset + first, 1));
      if (!is_hole) {
        news = news.substr(0, first);
        full_ = true;
        return false;
      }
    }
    if (size >= news.size() || (full_ && !news.ends_with(nul_run))) return false;
    TRY_LET(const bool ends_in_nuls,
            has_nuls_at(text, out_.facts.bytes - std::min(out_.facts.bytes, nul_run.size()),
                        nul_run.size()));
    const bool reserved = !full_ || ends_in_nuls;
    if (full_ && size == 0 && state_.ahead == 0 && (!reserved || order_.search_reserved)) {
      TRY_LET(const std::uint64_t begin, begin_of_text(text, state_.offset + news.size()));
      TRY_LET(const bool is_hole, has_nuls_at(text, state_.offset, nul_run.size()));
      if (begin > 0 && is_hole) {
        begin_behind_hole(is_wide(state_.format) ? begin / 2 * 2 : begin);
        return true;
      }
    }
    if (!reserved) return false;
    news = news.substr(0, size);
    full_ = false;
    out_.text_end = state_.offset + size;
    return false;
  }

  void begin_behind_hole(std::uint64_t begin) {
    const std::string nothing(known_bytes, '\0');
    if (state_.offset == 0) state_.head = hash_of(nothing);
    state_.offset = begin;
    state_.note(nothing, order_.now);
  }

  // Version 0.6.0 and earlier could move the position to the end of the reserved space. This moves
  // it back to where the text ended, so that the lines that were written there are read.
  result<> undo_skip_of_reserved_space() {
    std::vector<file_checkpoint>& notes = state_.notes;
    if (notes.back().before != hash_of(std::string(known_bytes, '\0'))) return {};
    if (notes.size() > 1) {
      const file_checkpoint& previous = notes[notes.size() - 2];
      if (state_.offset - previous.offset >= line_bytes_max || !before_fits(previous)) return {};
      // After a short text, the saved head includes reserved space that may have been filled since.
      if (previous.offset > known_bytes && !head_fits()) return {};
      state_.offset = previous.offset;
      if (state_.head.bytes > previous.offset) state_.head = previous.before;
      notes.pop_back();
      went_back_ = true;
    } else if (state_.offset == out_.facts.bytes && head_fits()) {
      // The agent began to follow the file at its end.
      TRY(move_to_end(*out_.opened->text, out_.facts.bytes, state_));
      went_back_ = true;
    }
    return {};
  }

  bool dates_itself() const {
    return state_.format != file_format::docker && state_.format != file_format::cri;
  }

  result<cut_text> cut_dated(std::string_view news, cut_rules& rules) {
    env::zone_ptr here;
    if (order_.zones && order_.zone.empty()) here = order_.zones->local();
    if (order_.zones && !order_.zone.empty()) {
      TRY_LET(here, order_.zones->named(order_.zone));
    }
    TRY(find_day(news, here));
    cut_text lines = cut_by(news, rules, here);
    if (out_.unclear_dates) {
      TRY(find_slashes(here));
      out_.unclear_dates = state_.dates.slashes == date_text::order::unsaid;
      if (!out_.unclear_dates) lines = cut_by(news, rules, here);
    }
    const bool another_zone = order_.live && order_.zone.empty() && learn_zone(lines, here);
    if (another_zone && order_.dated) lines = cut_by(news, rules, here);
    if (file_dates::known_day& day = state_.dates.day; day.end != 0) {
      day.offset = lines.after.offset;
      day.previous = previous_time_of_day_;
    }
    return lines;
  }

  // Determines the order of day and month. The order is saved with the position, so it still
  // applies when the modification time no longer shows it.
  result<> find_slashes(const env::zone_ptr& here) {
    file_dates& dates = state_.dates;
    // Opening a compressed file again would be slow, and its text does not grow.
    if (out_.opened->text->packed() && dates.order_searched > 0) return {};
    TRY_LET(const auto text, open_text(out_.opened->file));
    const std::uint64_t written = std::min(ms_of(out_.facts.modified), order_.now);
    TRY_LET(const date_order_search found,
            find_date_order(*text, state_.format, std::max(state_.offset, dates.order_searched),
                            written, order_.zone.empty() ? dates.zone_of(here) : here));
    dates.order_searched = found.end;
    if (found.order != date_text::order::unsaid) dates.slashes = found.order;
    return {};
  }

  // Determines the day of the next line if the lines have only a time of day.
  result<> find_day(std::string_view news, const env::zone_ptr& here) {
    file_dates::known_day& day = state_.dates.day;
    const bool applies = order_.dated && state_.format == file_format::plain;
    const bool cached = day.offset == state_.offset && day.offset > 0 && day.offset < day.end;
    if (applies && cached) return {};
    day = {};
    if (!applies || !has_only_times_of_day(news)) return {};
    // Open the text again, because a compressed file can be read only forwards.
    TRY_LET(const auto text, open_text(out_.opened->file));
    const env::zone_ptr zone = order_.zone.empty() ? state_.dates.zone_of(here) : here;
    TRY_LET(const auto facts, out_.opened->file->facts());
    const std::uint64_t written = ms_of(facts.modified);
    TRY_LET(const day_search found, find_first_day(*text, state_.offset, written, zone.get()));
    day = {state_.offset, found.end, found.first};
    return {};
  }

  cut_text cut_by(std::string_view news, cut_rules& rules, const env::zone_ptr& here) {
    using source = file_dates::source;
    file_dates& dates = state_.dates;
    by_ = source::clock;
    if (!order_.dated) return cut_lines(news, position_of(state_), state_.format, rules);
    const std::uint64_t read = state_.notes.empty() ? 0 : state_.notes.back().ms;
    const bool soon = !order_.live || order_.now < read + goes_on_ms;
    const bool goes_on = dates.by == source::itself && !order_.anew && soon;
    const std::uint64_t written = std::min(ms_of(out_.facts.modified), order_.now);
    event_time times(written, order_.zone.empty() ? dates.zone_of(here) : here,
                     goes_on ? dates.last : 0);
    times.set_slashes(dates.slashes);
    if (dates.day.previous) times.accept_times_of_day(dates.day.previous);
    rules.times = &times;
    cut_text lines = cut_lines(news, position_of(state_), state_.format, rules);
    rules.times = nullptr;
    previous_time_of_day_ = times.previous_time_of_day();
    by_ = times.last() != 0 ? source::itself : source::file;
    dates.slashes = times.slashes();
    out_.unclear_dates = out_.unclear_dates || times.unclear();
    return lines;
  }

  // Infers the time zone from lines appended to a fully read file, because those lines are recent.
  bool learn_zone(const cut_text& lines, const env::zone_ptr& here) {
    const std::uint64_t offset = order_.state->offset;
    const bool was_read = offset > 0 && (state_.at_end || order_.bytes == offset);
    const bool shows = was_read && !full_ && dates_itself() && !lines.parts.empty() && here;
    if (!shows) return false;
    std::string_view last = lines.parts.back().pieces.back().text;
    if (last.size() > last_lines_bytes) {
      last.remove_prefix(last.size() - last_lines_bytes);
      last.remove_prefix(std::min(last.find('\n'), last.size() - 1) + 1);
    }
    event_time clock(order_.now + day_ms);
    std::vector<piece> unused;
    clock.add_lines(last, unused);
    if (!clock.shown()) return false;
    return state_.dates.learn(*clock.shown() / 1000, static_cast<std::int64_t>(order_.now / 1000),
                              *here);
  }

  // New lines must not use the last millisecond of the previous stream, which may itself have been
  // raised by one, or they would be interleaved with that stream's lines.
  void put_in_order(std::vector<piece>& pieces) {
    const std::uint64_t now = order_.stamp != 0 ? order_.stamp : order_.now;
    for (piece& p : pieces) {
      if (dates_itself()) {
        p.ms = state_.dates.next(p.ms != 0 ? p.ms : now, by_, now);
        continue;
      }
      // The container runtime has already timestamped the lines of both streams.
      const std::uint64_t floor = state_.dates.floor;
      if (p.ms != 0 && p.ms < floor && p.ms + 2 >= floor) p.ms = floor;
      state_.dates.last = std::max(state_.dates.last, p.ms);
    }
  }

  void take(cut_text cut, std::string_view window, std::uint64_t from) {
    const auto move_to = [&](const cut_position& to) {
      const bool moved = to.offset != state_.offset;
      state_.offset = to.offset;
      state_.ahead_stream = to.ahead_stream;
      state_.ahead = to.ahead;
      state_.within_line = to.within_line;
      for (std::size_t i = 0; i < to.taken.size(); ++i) {
        if (to.taken[i] == state_.taken[i].bytes) continue;
        state_.taken[i] = hash_of(std::string_view(next_).substr(0, to.taken[i]));
      }
      state_.modified = ms_of(out_.facts.modified);
      state_.booted = order_.booted;
      state_.device = out_.facts.device;
      state_.inode = out_.facts.inode;
      // The file must be recognisable even while its first record is held back.
      if (from == 0) {
        state_.head =
            to.offset == 0
                ? unread_head(window)
                : hash_of(window.substr(0, std::min<std::uint64_t>(to.offset, known_bytes)));
      }
      if (moved) state_.note(window.substr(0, to.offset - from), order_.now);
    };
    const auto name = [](const stream_format& one) { return name_of(one.format()); };
    const bool same_labels =
        std::ranges::equal(cut.formats, order_.state->log_formats, {}, name, name);
    state_.log_formats = cut.formats;
    const bool anew = (order_.anew || !same_labels) && !cut.parts.empty();
    if (anew) state_.dates.begin_stream();
    if (anew && !dates_itself()) state_.dates.floor = state_.dates.last;
    for (cut_part& part : cut.parts) {
      put_in_order(part.pieces);
      move_to(part.after);
      out_.parts.push_back(
          {std::move(part.pieces), part.stream, std::make_shared<const file_state>(state_)});
    }
    move_to(cut.after);
    out_.after = std::make_shared<const file_state>(state_);
    out_.made = std::move(cut.made);
  }

  // Verifies that the file was not rewritten during the read.
  result<> check_again() {
    if (out_.parts.empty() || out_.opened->text->packed()) return {};
    if (order_.state->offset == 0 || order_.state->notes.empty() || went_back_) return {};
    const file_checkpoint& n = order_.state->notes.back();
    std::string buffer;
    TRY_LET(const std::string_view before,
            out_.opened->text->load(n.offset - n.before.bytes, n.before.bytes, buffer));
    return n.before.fits(before) ? result<>() : other_text();
  }

  static constexpr std::size_t line_bytes_max = std::size_t{1024} * 1024;

  env::filesystem& fs_;
  const read_order& order_;
  file_state state_;
  file_reading out_;
  bool full_ = false;  // True if the read filled its buffer.
  bool went_back_ = false;
  by_stream<std::uint64_t> skip_{};  // See cut_rules.
  std::string next_;
  std::optional<std::int64_t> previous_time_of_day_;  // From the last call to cut_by().
  file_dates::source by_ = file_dates::source::none;  // Where the latest timestamps came from.
};

// Version 0.5.0 saved no hashes after the first read of a container's log if only stdout had lines.
// The timestamps identify such a file instead.
bool has_timestamps_of(file_text& text, const file_state& known) {
  constexpr std::uint64_t disorder_ms = 1000;
  constexpr std::uint64_t line_max = std::uint64_t{128} * 1024;
  if (opening_of(text, wall_time()).ms > known.dates.last) return false;
  const std::uint64_t size = std::min(known.ahead, line_max);
  std::string buffer;
  const auto before = text.load(known.ahead - size, size, buffer);
  if (!before || before->size() < size || !before->ends_with('\n')) return false;
  std::string_view line = before->substr(0, size - 1);
  line.remove_prefix(line.rfind('\n') + 1);
  std::string unused;
  const std::uint64_t ms = container_lines(known.format).read(line, unused).ms;
  return ms == 0 || ms + disorder_ms >= known.dates.last;
}

}  // namespace

std::shared_ptr<open_file> open_known(env::filesystem& fs,
                                      const std::optional<allowed_paths>& within,
                                      const file_state& known) {
  auto file = open_place(fs, within, known.place);
  if (!file) return nullptr;
  auto opened = std::make_shared<open_file>();
  opened->file = std::move(*file);
  const auto facts = opened->file->facts();
  if (!facts || facts->inode != known.inode) return nullptr;
  auto text = open_text(opened->file);
  if (!text) return nullptr;
  opened->text = std::move(*text);
  return opened;
}

file_reading read_more(env::filesystem& fs, const read_order& order, std::string buffer) {
  return reader(fs, order, std::move(buffer)).run();
}

text_likeness compare_text(file_text& text, const file_state& known) {
  using degree = text_likeness::degree;
  if (!known.has_text()) return {};
  if (known.offset == 0 && known.head.bytes == 0) {
    return has_timestamps_of(text, known) ? text_likeness{degree::whole, 0} : text_likeness{};
  }
  std::string buffer;
  const auto head = text.load(0, known.head.bytes, buffer);
  if (!head) return {};
  const bool short_head = head->size() < known.head.bytes;
  if (short_head ? known.offset == 0 : !known.head.fits(*head)) return {};
  bool fits = !short_head && known.head.bytes == known_bytes;
  for (const file_checkpoint& n : known.notes) {
    if (n.offset == 0) continue;
    const auto before = text.load(n.offset - n.before.bytes, n.before.bytes, buffer);
    if (!before || before->size() < n.before.bytes) {
      return fits ? text_likeness{degree::beginning, 0} : text_likeness{};
    }
    if (!n.before.fits(*before)) return {};
    fits = true;
  }
  return {degree::whole, known.offset};
}

file_opening opening_of(file_text& text, wall_time written) {
  // Enough for two parts of a split container line.
  constexpr std::size_t opening_bytes = std::size_t{32} * 1024;
  std::string buffer;
  const auto first = text.load(0, opening_bytes, buffer);
  if (!first) return {};
  file_opening out{detect_format(*first), 0, unread_head(*first)};
  std::string decoded;
  std::string_view lines = *first;
  if (out.format == file_format::docker || out.format == file_format::cri) {
    container_lines wrapped(out.format);
    while (!lines.empty() && out.ms == 0) out.ms = wrapped.take(lines, decoded).ms;
    return out;
  }
  if (is_wide(out.format)) lines = decoded = decode_utf16(lines, out.format);
  if (lines.starts_with(byte_order_mark)) lines.remove_prefix(byte_order_mark.size());
  // Allow an extra day, because the file's time zone may be ahead of UTC.
  event_time dates(ms_of(written) + day_ms);
  while (!lines.empty() && out.ms == 0) {
    out.ms = dates.own_date(take_until(lines, '\n')).value_or(0);
  }
  return out;
}

std::uint64_t first_date_in(env::filesystem& fs, const std::string& path) {
  auto file = fs.open_given(path);
  if (!file) return 0;
  const auto facts = (*file)->facts();
  const auto text = open_text(std::move(*file));
  return facts && text ? opening_of(**text, facts->modified).ms : 0;
}

date_text::order date_order_in(env::filesystem& fs, const std::string& path,
                               const env::zone_ptr& zone) {
  const auto find = [&]() -> result<date_order_search> {
    TRY_LET(const env::file_facts facts, fs.facts_of(path));
    if (facts.bytes == 0) return date_order_search();  // A pipe can be read only once.
    TRY_LET(auto file, fs.open_given(path));
    TRY_LET(const auto text, open_text(std::move(file)));
    std::string buffer;
    TRY_LET(const std::string_view first, text->load(0, 64 * known_bytes, buffer));
    const file_format format = detect_format(first);
    event_time dates(ms_of(facts.modified), zone);
    const std::string top = is_wide(format) ? decode_utf16(first, format) : std::string(first);
    for (std::string_view rest = top; !rest.empty() && !dates.unclear();) {
      dates.own_date(take_until(rest, '\n'));
    }
    if (!dates.unclear()) return date_order_search();
    return find_date_order(*text, format, 0, ms_of(facts.modified), zone);
  };
  const auto found = find();
  return found ? found->order : date_text::order::unsaid;
}

result<file_state> state_at_end(env::filesystem& fs, const std::optional<allowed_paths>& within,
                                const std::string& place) {
  TRY_LET(std::shared_ptr<env::file> file, open_place(fs, within, place));
  TRY_LET(const env::file_facts facts, file->facts());
  TRY_LET(const auto text, open_text(file));
  file_state s;
  s.place = place;
  s.device = facts.device;
  s.inode = facts.inode;
  s.modified = ms_of(facts.modified);
  std::string buffer;
  TRY_LET(const std::string_view first, text->load(0, 64 * known_bytes, buffer));
  s.format = detect_format(first);
  s.head = hash_of(first.substr(0, known_bytes));
  s.complete = text->packed();
  if (s.complete) {
    s.offset = s.head.bytes;
    s.note(first.substr(0, known_bytes), s.modified);
    return s;
  }
  TRY(move_to_end(*text, facts.bytes, s));
  return s;
}

result<file_state> state_of_copy(file_text& text, const file_state& known, std::uint64_t end,
                                 std::uint64_t now) {
  file_state s = known;
  const std::uint64_t from = end - std::min<std::uint64_t>(end, known_bytes);
  std::string buffer;
  TRY_LET(const std::string_view before, text.load(from, end - from, buffer));
  if (end < s.head.bytes) s.head = hash_of(before);
  s.offset = end;
  s.ahead_stream = 0;
  s.ahead = 0;
  s.within_line = false;
  s.complete = text.packed();
  s.note(before, now);
  return s;
}

}  // namespace oklog::input
