#include "cmd/oklog/query/file_output.h"

#include <algorithm>

#include "cmd/oklog/machine_zones.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/request.h"
#include "oklog/input/first_date.h"
#include "oklog/query/json_line.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

piece_wants wants_of(const query_options& o, std::uint64_t skip) {
  if (o.count) return piece_wants::count;
  const bool limited = o.first || o.last || skip > 0;
  const bool in_order = o.pattern.json() || o.context_wanted().wanted() || limited;
  return in_order ? piece_wants::hits : piece_wants::lines;
}

grep::hit_lines_options lines_of(const query_options& o, std::uint64_t skip) {
  const context_lines c = o.context_wanted();
  grep::hit_lines_options l;
  l.before = c.before;
  l.after = c.after;
  l.skip = skip;
  // Also of the last ones: the file may have grown since they were counted.
  l.limit = o.first ? *o.first : o.last.value_or(no_limit);
  l.numbers = o.pattern.json();
  return l;
}

}  // namespace

file_output::file_output(env::environment e, const query_options& o, std::vector<named_file> files,
                         bool names, std::uint64_t skip)
    : env_(e),
      options_(o),
      look_(make_painter(o.pattern)),
      files_(std::move(files)),
      names_(names),
      wants_(wants_of(o, skip)),
      lines_(lines_of(o, skip), [this](const grep::shown_line& line) { show(line); }) {
  if (!o.table.rows) return;
  const auto now = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(e.clock.now()), 1));
  zone_ = machine_zones(e)->local();
  auto times = std::make_unique<intake::event_time>(now, zone_);
  table_.emplace(o, std::move(times));
}

void file_output::append_name(std::string& out, std::size_t file, char separator) const {
  if (!names_) return;
  look_.part(out, files_[file].name, line_part::name);
  look_.separator(out, separator);
}

void file_output::print(std::size_t file, searched_piece& found) const {
  const std::string_view text = found.text;
  if (!names_ && look_.plain()) {
    // Lines that follow each other are copied at once.
    for (std::size_t i = 0; i < found.hits.size();) {
      const std::size_t begin = found.hits[i].begin;
      std::size_t end = begin;
      while (i < found.hits.size() && found.hits[i].begin == end) {
        end += found.hits[i++].size + std::size_t{1};
      }
      found.lines.append(text, begin, end - begin);
    }
    return;
  }
  for (const line_hit& hit : found.hits) {
    append_name(found.lines, file, ':');
    look_.line(found.lines, text.substr(hit.begin, hit.size), false);
    found.lines += '\n';
  }
}

bool file_output::begin_file(std::size_t file) {
  select_file(file);
  in_file_ = 0;
  lines_.begin_file();
  return true;
}

void file_output::select_file(std::size_t file) {
  file_ = file;
  if (!table_ || files_[file].is != named_file::kind::plain) return;
  const auto [known, is_new] = date_orders_.try_emplace(file);
  if (is_new) known->second = input::date_order_in(env_.fs, files_[file].path, zone_);
  if (known->second != date_text::order::unsaid) table_->set_slashes(known->second);
}

bool file_output::show_match(std::size_t file, const grep::shown_line& line, labels_ptr labels) {
  select_file(file);
  labels_ = std::move(labels);
  ++matches_;
  show(line);
  return flush(write_bytes);
}

bool file_output::take(std::size_t, const searched_piece& found) {
  labels_ = found.labels;
  // Whoever reads along with a pipe waits for each line. (What is packed comes in large pieces.)
  const std::size_t least = found.piece.file == nullptr ? 1 : write_bytes;
  if (wants_ == piece_wants::hits) {
    lines_.feed(found.text, found.hits);
    matches_ = lines_.shown();
    // Of the last ones all were counted, and what could not be read then is to be told of now.
    return flush(least) && (options_.last || !lines_.done());
  }
  const std::uint64_t left = options_.first.value_or(no_limit) - matches_;
  const std::uint64_t counted = std::min(found.matches, left);
  matches_ += counted;
  in_file_ += counted;
  out_ += found.lines;
  return flush(least);
}

void file_output::show(const grep::shown_line& line) {
  if (table_) {
    table_->add_line(line.text, files_[file_].name, labels_, out_);
    return;
  }
  if (options_.pattern.json()) {
    append_file_json(out_, files_[file_].name, line);
    return;
  }
  if (line.after_gap) look_.gap(out_);
  append_name(out_, file_, line.context ? '-' : ':');
  look_.line(out_, line.text, line.context);
  out_ += '\n';
}

void append_file_json(std::string& out, std::string_view file, const grep::shown_line& line) {
  out += "{\"file\":";
  append_json_text(out, file);
  out += ",\"number\":" + std::to_string(line.number) + ",";
  append_json_line(out, line.text);
  out += line.context ? ",\"context\":true}\n" : "}\n";
}

bool file_output::end_file(std::size_t file) {
  const bool read = std::exchange(failed_, std::nullopt) != file;
  if (options_.count && read) {
    append_name(out_, file, ':');
    out_ += std::to_string(in_file_) + "\n";
  }
  const bool pipe_next = file + 1 < files_.size() && files_[file + 1].is == named_file::kind::pipe;
  return flush(pipe_next ? 1 : write_bytes);
}

void file_output::trouble(std::size_t file, const std::string& why) {
  (void)flush(1);  // in order, where both go to a terminal
  partial_ = true;
  if (in_file_ == 0) failed_ = file;
  (void)complain(printable(files_[file].name) + ": " + printable(why));
}

void file_output::warn(std::size_t file, const std::string& warning) {
  (void)flush(1);
  warn_about_file(files_[file], warning);
}

bool file_output::flush(std::size_t least) {
  if (table_ && least == 1) table_->flush(out_);
  unread_ = unread_ || output_unread();
  if (unread_ || out_.size() < least) return !unread_;
  unread_ = !write_out(out_);
  out_.clear();
  return !unread_;
}

int file_output::finish() {
  if (!flush(1)) return exit_done;
  if (partial_ && !options_.allow_partial) return exit_partial;
  return matches_ > 0 ? exit_done : exit_failed;
}

}  // namespace oklog::cmd
