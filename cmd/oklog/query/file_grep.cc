#include "cmd/oklog/query/file_grep.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "cmd/oklog/query/pipe_input.h"
#include "cmd/oklog/query/request.h"
#include "cmd/oklog/query/sorted_segment.h"
#include "oklog/base/line_ends.h"
#include "oklog/base/text.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/grep/text_source.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/formats/format_recognizer.h"
#include "oklog/query/search_filter.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t pieces_a_thread = 4;     // of the file whose turn it is
constexpr std::size_t waiting_pieces_max = 4;  // of each file that waits for its turn
constexpr std::size_t cr_sample_bytes = std::size_t{16} * 1024;

result<grep::text_pieces> open_pieces(const env::environment& env, const named_file& f,
                                      const reading_end& end) {
  if (f.is == named_file::kind::pipe) {
    TRY_LET(auto input, open_pipe(f.path, env.clock, end));
    return grep::text_pieces::open(std::move(input));
  }
  TRY_LET(auto file, env.fs.open_read(f.path));
  TRY_LET(const std::uint64_t bytes, file->size());
  // Some files in /proc, which have no size, can be read only once.
  if (auto sorted = bytes > 0 ? open_sorted_segment(env.fs, f.path) : nullptr)
    return grep::text_pieces::open(std::move(sorted));
  return grep::text_pieces::open(std::move(file));
}

// Where no word is searched for, those are that the conditions need.
std::optional<matcher> words_of_conditions(const grep_task& task) {
  if (!task.match->everything()) return std::nullopt;
  if (auto words = task.where.finder(~where_clause::condition_bits{0})) return words;
  const search_filter* const search = task.where.search();
  const label_set none;
  return search != nullptr ? search->finder(search->by_labels(&none)) : std::nullopt;
}

// What all files of one run share. Loop thread, except where it is said.
struct run_state {
  run_state(env::environment e, const grep_task& t, grep_sink& s)
      : env(e), task(t), sink(s), turn_moved(e.loop) {}

  // In this process nothing else waits, so searches need no lane of their own.
  std::size_t threads() const { return env.loop.pool_threads(env::lane::prompt); }

  // Of what the sink says: whether it wants more.
  void heed(bool wanted) {
    if (wanted) return;
    stopped = true;
    end.set();
  }

  env::environment env;
  const grep_task& task;
  grep_sink& sink;
  const std::optional<matcher> words = words_of_conditions(task);
  std::size_t next = 0;  // file that nobody has begun
  std::size_t turn = 0;  // file whose finds are handed out
  std::uint64_t text_bytes = 0;
  bool stopped = false;
  reading_end end;  // for who waits for a pipe
  env::event turn_moved;
};

// Works like matcher::find_in_lines(), but treats each of the piece's CSV rows as one line.
void find_in_rows(const matcher& match, searched_piece& p) {
  std::size_t at = 0;
  const auto find_before = [&](std::size_t end) {
    std::size_t hit = p.hits.size();
    if (at < end) match.find_in_lines(p.text.substr(at, end - at), p.hits);
    for (; at > 0 && hit < p.hits.size(); ++hit)
      p.hits[hit].begin += static_cast<std::uint32_t>(at);
  };
  for (const auto [begin, end] : p.rows) {
    find_before(begin);
    const line_hit row{static_cast<std::uint32_t>(begin),
                       static_cast<std::uint32_t>(end - begin - 1)};
    if (match.matches(p.text.substr(row.begin, row.size))) p.hits.push_back(row);
    at = end;
  }
  find_before(p.text.size());
}

// On the pool.
void search(const run_state& run, std::size_t file, searched_piece& p) {
  p.hits.clear();
  p.lines.clear();
  p.failed.reset();
  p.matches = 0;
  const auto text = p.piece.load(p.buffer);
  if (!text) {
    p.failed = text.error();
    return;
  }
  p.text = *text;
  // Only the first and last lines are checked, so that the search stays fast.
  const std::size_t written = p.piece.file != nullptr ? p.piece.size : p.piece.text.size();
  const std::string_view lines = p.text.substr(0, written);  // load() may have added a line feed.
  p.has_cr_lines = has_cr_lines(lines.substr(0, cr_sample_bytes)) ||
                   (lines.size() > cr_sample_bytes &&
                    has_cr_lines(lines.substr(lines.size() - cr_sample_bytes)));
  const where_clause& where = run.task.where;
  if (run.task.wants == piece_wants::count && where.empty() && p.rows.empty()) {
    p.matches = run.task.match->count_in_lines(p.text);
    return;
  }
  // Rows and the entries of a log format do not hold the names of their fields.
  const auto has_format = [&p](const field_name* name) { return name->format_for(p.labels.get()); };
  const bool by_words = run.words && p.labels->find(columns_label) == nullptr &&
                        std::ranges::none_of(where.fields(), has_format);
  find_in_rows(by_words ? *run.words : *run.task.match, p);
  if (!where.empty()) {
    const where_clause::choice of_file = where.narrow(where.decide(p.labels.get()), {});
    std::erase_if(p.hits, [&](const line_hit& hit) {
      return where.decide(of_file, p.text.substr(hit.begin, hit.size)) != wanted::yes;
    });
  }
  p.matches = p.hits.size();
  if (run.task.wants == piece_wants::lines) run.sink.print(file, p);
}

env::awaitable<void> search_on_pool(const run_state& run, std::size_t file, searched_piece& p) {
  co_await env::offload(run.env.loop, [&] { search(run, file, p); });
}

// Reads one file and hands it out when its turn comes.
class file_search {
 public:
  file_search(run_state& run, std::size_t file) : run_(run), file_(file) {}

  env::awaitable<void> go() {
    co_await env::offload(run_.env.loop, [&] {
      const named_file& f = run_.task.files[file_];
      awaits_header_ = f.is == named_file::kind::pipe;
      set_columns(awaits_header_ ? "" : columns_of_file(run_.env.fs, f.path));
      if (run_.task.recognized) recognizer_.emplace(*run_.task.recognized, f.path);
      if (run_.task.joins_csv_rows && !awaits_header_) csv_ = csv_layout_of(f.path, columns_);
      auto opened = open_pieces(run_.env, run_.task.files[file_], run_.end);
      if (opened) {
        pieces_.emplace(std::move(*opened));
      } else {
        trouble_ = opened.error().what;
      }
    });
    ended_ = !pieces_;
    while (!ended_ && !run_.stopped) {
      const std::size_t at_once = my_turn() ? pieces_a_thread * run_.threads() : 1;
      const std::size_t before = used_;
      co_await search_some(at_once);
      const bool idle = used_ == before && !ended_;
      if (my_turn()) hand_out();
      while (!my_turn() && !run_.stopped && (idle || used_ >= waiting_pieces_max)) {
        co_await run_.turn_moved.wait();
      }
    }
    while (!my_turn() && !run_.stopped) co_await run_.turn_moved.wait();
    finish();
  }

 private:
  bool my_turn() const { return run_.turn == file_; }

  // Reads up to `count` pieces and searches them at the same time.
  env::awaitable<void> search_some(std::size_t count) {
    const std::size_t begin = used_;
    co_await env::offload(run_.env.loop, [&] { read_some(count); });
    std::vector<env::awaitable<void>> running;
    for (std::size_t i = begin; i < used_; ++i) {
      running.push_back(search_on_pool(run_, file_, found_[i]));
    }
    co_await env::all(run_.env.loop, std::move(running));
  }

  // On the pool.
  void read_some(std::size_t count) {
    while (count-- > 0) {
      if (used_ > 0 && pieces_->idle()) return;  // what was found is not kept back
      auto piece = pieces_->next();
      if (!piece) trouble_ = piece.error().what;
      ended_ = !piece || !*piece;
      if (ended_) return add_rows({}, text_end::closed);
      // A piece is cut at a line's end: one that is much shorter is all that an idle pipe had.
      const std::size_t size = (*piece)->text.size();
      const bool idle = (*piece)->file == nullptr && size < grep::piece_bytes / 2;
      recognize_format_in(**piece);
      add_by_columns(std::move(**piece));
      if (idle) return;
    }
  }

  void set_columns(std::string columns) {
    columns_ = std::move(columns);
    std::vector<label> all{{std::string(columns_label), columns_}};
    if (recognizer_ && recognizer_->format())
      all.push_back({std::string(format_label), recognizer_->format()->name()});
    labels_ = std::make_shared<const label_set>(std::move(all));
  }

  // Labels this piece and all later ones as soon as a line identifies the file's format.
  void recognize_format_in(const grep::text_piece& piece) {
    const auto is_open = [this] { return !recognizer_->format() && !recognizer_->is_finished(); };
    if (!recognizer_ || !is_open()) return;
    std::string buffer;
    const auto text = piece.load(buffer);
    if (!text) return;  // The search reports the error.
    for (std::string_view rest = *text; !rest.empty() && is_open();)
      recognizer_->add(take_until(rest, '\n'));
    if (recognizer_->format()) set_columns(columns_);
  }

  // Each line `#Fields` holds up to the next one, so the piece is divided there.
  void add_by_columns(grep::text_piece piece) {
    if (awaits_header_) {
      set_columns(csv_columns({}, piece.text));
      awaits_header_ = columns_.empty() && may_precede_header(piece.text);
    }
    if (!csv_ && !is_fields_line(columns_)) return add(std::move(piece));
    std::string buffer;
    const auto text = piece.load(buffer);
    if (!text) return add(std::move(piece));  // the search reports it
    if (csv_) return add_rows(*text, text_end::open);
    for (std::string_view rest = *text; !rest.empty();) {
      if (is_fields_line(rest)) set_columns(csv_columns({}, rest));
      grep::text_piece part;
      part.text = rest.substr(0, next_fields_line(rest));
      rest.remove_prefix(part.text.size());
      add(std::move(part));
    }
  }

  // Keeps back a last row that may continue in the next piece.
  void add_rows(std::string_view lines, text_end end) {
    open_rows_ += lines;
    if (open_rows_.empty()) return;
    csv_rows rows = find_csv_rows(open_rows_, *csv_, end);
    has_unclosed_quote_ = has_unclosed_quote_ || rows.has_unclosed;
    if (rows.settled == 0) return;
    grep::text_piece piece;
    piece.text = std::exchange(open_rows_, open_rows_.substr(rows.settled));
    piece.text.resize(rows.settled);
    add(std::move(piece), std::move(rows.joined));
  }

  void add(grep::text_piece piece, std::vector<csv_rows::span> rows = {}) {
    if (used_ == found_.size()) found_.emplace_back();
    found_[used_].labels = labels_;
    found_[used_].rows = std::move(rows);
    found_[used_++].piece = std::move(piece);
  }

  void hand_out() {
    if (!begun_ && !run_.stopped) run_.heed(run_.sink.begin_file(file_));
    begun_ = true;
    for (std::size_t i = 0; i < used_ && !run_.stopped; ++i) {
      if (found_[i].failed) {
        trouble_ = found_[i].failed->what;
      } else {
        if (found_[i].has_cr_lines && !std::exchange(warned_of_cr_, true)) {
          run_.sink.warn(file_,
                         "lines end in a carriage return (CR) without a line feed, so several of "
                         "them count as one line. Convert them with tr '\\r' '\\n'");
        }
        run_.text_bytes += found_[i].text.size();
        run_.heed(run_.sink.take(file_, found_[i]));
      }
    }
    used_ = 0;
  }

  void finish() {
    if (!run_.stopped) {
      hand_out();
      if (trouble_.empty() && pieces_ && pieces_->lines_cut() > 0) {
        trouble_ = "lines longer than 16 MiB were split before they were searched";
      }
      if (has_unclosed_quote_) {
        run_.sink.warn(file_,
                       "a CSV row has a quote that is not closed, so its lines were searched "
                       "separately and its later columns could not be read");
      }
      if (!trouble_.empty()) run_.sink.trouble(file_, trouble_);
    }
    if (!run_.stopped) run_.heed(run_.sink.end_file(file_));
    if (my_turn()) ++run_.turn;
    run_.turn_moved.notify();
  }

  run_state& run_;
  std::size_t file_;
  std::optional<grep::text_pieces> pieces_;
  std::string columns_;
  std::optional<format_recognizer> recognizer_;
  labels_ptr labels_;
  std::optional<csv_layout> csv_;
  std::string open_rows_;
  bool has_unclosed_quote_ = false;
  bool warned_of_cr_ = false;
  bool awaits_header_ = false;        // a pipe cannot be read ahead
  std::deque<searched_piece> found_;  // used again, for their buffers
  std::size_t used_ = 0;              // of them
  bool ended_ = false;
  bool begun_ = false;
  std::string trouble_;
};

// One file after the other, in turn with others who do the same.
env::awaitable<void> search_files(run_state& run) {
  while (!run.stopped && run.next < run.task.files.size()) {
    file_search one(run, run.next++);
    co_await one.go();
  }
}

}  // namespace

void warn_about_file(const named_file& file, const std::string& warning) {
  (void)complain("warning: " + printable(file.name) + ": " + warning);
}

std::string columns_of_file(env::filesystem& fs, const std::string& path) {
  const auto read_top = [&]() -> result<std::string> {
    TRY_LET(auto file, fs.open_read(path));
    TRY_LET(const std::uint64_t bytes, file->size());
    if (bytes == 0) return std::string();  // some files in /proc can be read only once
    TRY_LET(const auto text, grep::unpack(grep::make_file_input(std::move(file))));
    std::string top(header_search_bytes, '\0');
    std::size_t size = 0;
    while (size < top.size()) {
      const auto more = text->read(top.data() + size, top.size() - size);
      if (!more || *more == 0) break;
      size += *more;
    }
    return top.substr(0, size);
  };
  // What cannot be read is reported when its lines are read.
  const auto top = read_top();
  return top ? csv_columns(path, *top) : std::string();
}

env::awaitable<std::uint64_t> grep_files(env::environment e, const grep_task& task,
                                         grep_sink& sink) {
  run_state run(e, task, sink);
  std::vector<env::awaitable<void>> workers;
  const std::size_t count = std::min(run.threads(), task.files.size());
  for (std::size_t i = 0; i < count; ++i) workers.push_back(search_files(run));
  co_await env::all(e.loop, std::move(workers));
  co_return run.text_bytes;
}

}  // namespace oklog::cmd
