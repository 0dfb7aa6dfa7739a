// Reads lines from standard input or another byte stream. Lines get either the current time or the
// timestamp in their text. The input saves no position, so lost lines cannot be read again.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/date_text.h"
#include "oklog/env/env.h"
#include "oklog/env/task_group.h"
#include "oklog/env/time_zones.h"
#include "oklog/input/input.h"
#include "oklog/loss/kinds.h"
#include "oklog/query/csv_rows.h"

namespace oklog::input {

// Options for taking timestamps from the text of lines.
struct own_dates {
  env::zone_ptr zone;         // The time zone of timestamps that do not specify one.
  std::uint64_t written = 0;  // The time of lines without a timestamp in Unix ms, or 0 for now.
  date_text::order slashes = date_text::order::unsaid;  // Applies to dates such as 03/04/2026.
};

// Options for the log format of piped lines.
struct piped_format {
  std::string format = {};     // A format's name, "none", or empty to recognize the format.
  std::string multiline = {};  // See parse_multiline(). It must be valid.
  // If files are sent, this returns the absolute path of the file that the last read came from.
  std::function<std::string()> current_file = {};

  // Unlike a followed file, a pipe has one record for each line unless the user asks otherwise.
  bool joins_lines() const;
};

class line_input final : public input {
 public:
  // `prefix` is prepended to each line. It may be empty, and must include any separating space.
  line_input(const env::environment& env, std::unique_ptr<env::stream> from, std::string prefix,
             std::optional<own_dates> dates = std::nullopt);
  ~line_input() override;
  // Sets the origin of lines that do not come from standard input. Call this before run().
  void set_origin(origin of) { of_ = std::move(of); }

  // Joins the lines of CSV rows. `may_pause` is true if the input is a pipe instead of a file. Call
  // this before run().
  void set_csv(const csv_layout& layout, bool may_pause);

  // Adds the label of the lines' format, and joins lines if requested. Call this before run(),
  // and do not combine it with set_origin().
  void set_format(piped_format format);

  // Returns an error if the input failed, or was stopped before its end.
  env::awaitable<result<>> run(sink& to) override;
  // Makes run() read the data that is already in the pipe and then return.
  bool finish() override;
  std::vector<source_status> status() const override;

 private:
  env::awaitable<void> read_all(sink* to);
  env::awaitable<result<std::size_t>> read_some(std::string* buffer, sink* to);
  env::awaitable<void> read_the_rest(sink* to);
  env::awaitable<void> take(std::string_view bytes, sink* to);
  env::awaitable<void> begin_source(std::string path, sink* to);
  void note_trace(std::string_view lines);
  env::awaitable<void> follow_format(std::string_view lines, sink* to);
  csv_rows find_rows(text_end end) const;
  env::awaitable<void> pass_on(line_piece next, sink* to);
  env::awaitable<void> pass_record(std::string_view text, bool continuation, sink* to);
  env::awaitable<void> pass_rows(text_end end, sink* to);
  env::awaitable<void> pass_lines(std::string_view lines, sink* to);
  env::awaitable<void> pass_dated(std::string_view lines, std::uint64_t ms, sink* to);
  std::uint64_t date(std::string_view record, bool continuation);
  env::awaitable<void> hand_over(piece p, sink* to);
  env::awaitable<void> hand_over_held(sink* to);
  void report(const sink& to, loss::kind_code code) const;

  struct held_chunk {
    std::string text;
    piece p;
  };

  struct dater;
  struct format_state;

  env::environment env_;
  std::unique_ptr<env::stream> from_;
  std::unique_ptr<dater> dater_;  // If null, lines get the time at which the sink accepts them.
  std::unique_ptr<format_state> format_;  // If null, the lines have no format.
  std::string prefix_;
  origin of_{.topic = {}, .labels = {}, .may_drop = true};
  env::task_group reading_;
  std::unique_ptr<line_splitter> splitter_;
  stream_number stream_ = 0;
  std::deque<held_chunk> held_;  // Lines that were read but not added because the task was stopped.
  std::string prefixed_;
  std::optional<csv_layout> csv_;
  text_end read_end_ = text_end::open;  // Describes what may follow each read.
  std::string open_rows_;               // Holds the lines of an incomplete CSV row or entry.
  bool reported_quote_ = false;
  bool reported_cr_ = false;
  bool ended_in_cr_ = false;  // True if the last byte that was read is a carriage return.
  bool finishing_ = false;
  bool ended_ = false;
  result<> outcome_;
  source_status status_;
};

}  // namespace oklog::input
