// Turns the records of an answer ("ULID SP line LF", '+' for SP where a record goes on the line
// before, '-' where it is there as context; record_writer.h has those of several lines; "--"
// between groups) into what a person or a pipe gets: the line alone, or with its ULID or time, or
// where it comes from, in front. The pieces of a line that was split by the ingester are put
// together again; on a terminal one whose beginning did not match says so.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "cmd/oklog/painter.h"
#include "oklog/base/ulid.h"
#include "oklog/env/real.h"

namespace oklog::cmd {

// Cuts what comes in pieces into lines.
class line_cutter {
 public:
  // fn(line without its line feed) for each that is complete.
  template <class Fn>
  void feed(std::string_view bytes, Fn&& fn) {
    while (!bytes.empty()) {
      const std::size_t lf = bytes.find('\n');
      if (lf == std::string_view::npos) {
        carry_.append(bytes);
        return;
      }
      if (carry_.empty()) {
        fn(bytes.substr(0, lf));
      } else {
        carry_.append(bytes.substr(0, lf));
        fn(std::string_view(carry_));
        carry_.clear();
      }
      bytes.remove_prefix(lf + 1);
    }
  }

  // What comes now does not go on where the last piece ended.
  void begin_anew() { carry_.clear(); }

 private:
  std::string carry_;
};

// The ULID of a record, as text ("ULID ..." or {"ulid":"ULID",...); empty where there is none.
inline std::string_view ulid_text_of(std::string_view line) {
  constexpr std::string_view json = "{\"ulid\":\"";
  if (line.starts_with(json)) line.remove_prefix(json.size());
  return line.size() > ulid::text_size ? line.substr(0, ulid::text_size) : std::string_view();
}

// Where a line comes from, as -H shows it in front: "web1 /var/log/nginx/access.log", its host and
// source. The wire has all labels there, as a JSON object, or "null" where nobody knows them.
class origin_reader {
 public:
  // Takes the labels and the space behind them off the line; the text to show, "?" where neither
  // host nor source is known. Valid until the next call.
  std::string_view take(std::string_view& line);

 private:
  std::unordered_map<std::string, std::string> known_;  // by the object
  std::string last_;
};

// Returns the prefix for a line with these labels, which are a JSON object. If the prefix is for
// people, the name of a container that is not part of a pod replaces the source.
std::string origin_of(const std::string& labels, bool for_people);

enum class line_prefix { none, ulid, time };
// Of the flags -ulid, which wins, and -time.
constexpr line_prefix prefix_of(bool ulid, bool time) {
  if (ulid) return line_prefix::ulid;
  return time ? line_prefix::time : line_prefix::none;
}

class record_printer {
 public:
  // `origins`: the answer has labels in front of each line (labels=1).
  record_printer(line_prefix prefix, painter look, bool origins = false)
      : prefix_(prefix), look_(std::move(look)), origins_(origins) {}

  // Takes the next bytes of the answer, cut anywhere; appends what they give to `out`.
  void feed(std::string_view bytes, std::string& out) {
    lines_.feed(bytes, [&](std::string_view line) { print(line, out); });
  }
  // One line of the answer, without its line feed.
  void print(std::string_view line, std::string& out);
  // What comes next is another answer: half a line of the last one is dropped.
  void begin_anew() { lines_.begin_anew(); }
  // The answer is complete: ends the last line.
  void finish(std::string& out);
  // Without context.
  std::uint64_t records() const { return records_; }

 private:
  void print_text(std::string_view text, bool escaped, bool context, std::string& out);
  bool goes_on(std::string_view record, const ulid& id) const;
  void print_prefix(std::string_view ulid_text, const ulid& id, bool context, std::string& out);

  line_prefix prefix_;
  painter look_;
  bool origins_;
  origin_reader origin_;
  line_cutter lines_;
  bool line_open_ = false;  // its line feed waits for the next record, which may go on
  ulid last_;
  std::string time_text_;
  std::uint64_t time_second_ = ~0ULL;
  std::uint64_t records_ = 0;
};

// "2026-11-20T21:46:46+01:00": the second in this machine's zone.
std::string format_local(std::uint64_t unix_ms);

// Each line made safe for a terminal.
std::string printable_lines(std::string_view text);

// Writes all of it to standard output. False where nobody reads any more.
bool write_out(std::string_view bytes);
// Whether nobody reads standard output any more, as behind `| head -1`: what comes next would be
// written for nobody. Never waits.
bool output_unread();
inline constexpr std::size_t write_bytes = 256 * 1024;  // that are gathered for one

// Like world.run(), but exits with 0 as soon as nobody reads standard output, without waiting for
// the next write: `oklog stream READY | head -1` ends when head does.
int run_while_read(env::real_world& world, env::awaitable<int> main,
                   std::function<void(int)> on_signal);

}  // namespace oklog::cmd
