// One connection of plain lines: cuts them, gives each its ULID, and puts them into the receiver.
//
// Loop thread only; pure memory; at most twice the line limit of it, next to nothing while idle. It
// never blocks and never fails: bytes are lines, whatever they are. A connection that begins an
// acknowledged session ("OKLOG/2 ...") is reported; the lines of one come here again behind that.
//
// ULIDs: the caller's clock, clamped so that it never goes back within a stream; a clock that goes
// back by more than a second begins a new stream (rule K5).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "oklog/ingest/receiver.h"

namespace oklog::ingest {

inline constexpr std::string_view session_greeting = "OKLOG/2 ";

// What is known of a connection's lines.
struct line_origin {
  std::string topic;        // of all of them; empty: as the receiver's options say
  labels_ptr labels;        // may be null
  bool in_session = false;  // what begins like a session is a line like any other
  // To which topics they may go; empty: to all. A line of another one is counted, and no record.
  std::function<bool(std::string_view)> may_write = {};
};

class line_source {
 public:
  // `stream`: 40 random bits, fresh for each connection. The receiver must outlive it.
  line_source(receiver& into, modality how, std::uint64_t stream, line_origin from = {});

  enum class verdict {
    lines,
    session,  // the connection begins with "OKLOG/2 ": nothing was or will be stored
    request,  // ... with a question for the API of a node, which is at another port: the same
  };
  // Takes all of `bytes`. Fast: cost is a copy and a count of line feeds where the topic is fixed.
  verdict feed(std::string_view bytes, wall_time now, boot_time boot);
  // The connection has ended: a last line without a line feed is stored.
  void finish(wall_time now, boot_time boot);
  // The connection broke: the beginning of a line that it holds is counted, and no record. The
  // sender has died in the middle of it, or sends the whole line again.
  void abandon();

  // The serial of the batch that holds its last stored line; 0 before the first.
  std::uint64_t last_serial() const { return last_serial_; }
  // Lines that have come whole, however many records they became.
  std::uint64_t lines() const { return lines_; }
  // Of them, those of topics that they may not write to.
  std::uint64_t forbidden() const { return forbidden_; }
  // The number of lines that were split because they exceeded the length limit.
  std::uint64_t split() const { return split_; }
  std::size_t held_bytes() const { return splitter_.held_bytes(); }
  // Where feed() has said `session`: what came before those bytes.
  std::string_view held() const { return splitter_.held(); }

 private:
  enum class greeting { undecided, none, session, request };
  void decide_greeting(std::string_view bytes);
  void take(const line_piece& piece, boot_time boot);
  void count_lines(std::string_view used, const line_piece* piece);
  void take_lines(std::string_view lines, boot_time boot);
  void take_topic_lines(std::string_view lines, boot_time boot);
  void take_record(std::string_view text, bool continuation, boot_time boot);
  // False: the topic is not for them.
  bool choose_topic(std::string_view& text);
  batch* screened_batch(const ulid& first, std::string_view topic, std::size_t bytes,
                        boot_time boot);
  void pass_screened(boot_time boot);
  void tick(wall_time now);
  ulid next_ids(std::uint32_t count);
  void change_stream();

  receiver* into_;
  sender_terms terms_;
  std::string fixed_topic_;  // of all lines; empty: each may name its own
  greeting greeting_ = greeting::undecided;
  line_splitter splitter_;
  std::string topic_;  // of the line that is being split, in dynamic mode
  bool splitting_ = false;
  bool dropping_ = false;  // the line that is being split
  std::function<bool(std::string_view)> may_write_;
  std::uint64_t forbidden_ = 0;
  std::uint64_t split_ = 0;
  std::uint64_t stream_;
  std::uint64_t ms_ = 0;
  std::uint64_t seq_ = 1;
  std::uint64_t last_serial_ = 0;
  std::uint64_t lines_ = 0;
  bool within_line_ = false;         // the last byte did not end one
  std::string filtered_;             // room of the receiver's filter
  std::unique_ptr<batch> screened_;  // gathers the lines of one call for the receiver's screen
};

}  // namespace oklog::ingest
