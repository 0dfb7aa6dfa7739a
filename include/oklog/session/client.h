// The sender's side of a session that carries blocks. It formats requests and interprets replies,
// but does no I/O and uses no clock. Create one object per connection.
//
//   client c({.ack = promise::durable});
//   c.greet(out);                         write `out`, then read until next() returns `welcome`
//   c.announce(out, stream, origin);      call for each stream (duplicates are skipped)
//   c.begin_block(out, size, again);      write `out`, then the block's bytes
//   c.feed(bytes);
//   while (auto r = c.next()) ...         after an ack, blocks up to n may be discarded
//
// Wait for the welcome before sending a block, or a connection reset could hide an ERR reply.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>

#include "oklog/session/holdings.h"
#include "oklog/session/losses.h"
#include "oklog/session/reply.h"

namespace oklog::session {

class client {
 public:
  // The greeting's `enc` and `from` are ignored, because this class always sends blocks.
  explicit client(greeting how);

  // --- Writing. Each function appends to `out`, and the output must be sent in the same order.

  void greet(std::string& out) const;
  // Call this before sending the first block that holds records of the stream.
  void announce(std::string& out, std::uint64_t stream, const origin& from);
  // Writes a block's header line, which its bytes must directly follow. Set `again` if any session
  // sent the block before. Returns the block number for ACK and NAK. REQUIRES: welcomed().
  std::uint64_t begin_block(std::string& out, std::uint64_t bytes, bool again);

  // These write a HELD or LOSSES report if the ingester supports it. The ingester does not reply.
  void tell(std::string& out, const holdings& h) const;
  void tell(std::string& out, const losses& l) const;

  // Returns true if another block may be sent before the next ACK. One block is always allowed.
  bool has_room() const { return in_flight_.empty() || unanswered_bytes_ < window_; }
  // Returns true if so many streams were announced that the session should end. The caller should
  // then stop sending, wait for all outstanding replies, and start a new session.
  bool worn() const;

  // --- Reading

  void feed(std::string_view bytes) { heard_ += bytes; }
  // Returns the next reply and updates the state, or returns nullopt if more bytes are needed. If a
  // protocol violation causes errc::corruption, close the connection and resend elsewhere.
  result<std::optional<reply>> next();

  bool welcomed() const { return host_.has_value(); }
  const std::optional<welcome>& host() const { return host_; }
  std::uint64_t sent() const { return sent_; }          // The number of the last block sent.
  std::uint64_t answered() const { return answered_; }  // The last block covered by an ACK.
  std::uint64_t unanswered_bytes() const { return unanswered_bytes_; }
  bool leaving() const { return leaving_; }  // True once BYE has been received.

 private:
  result<> apply(const reply& r);
  result<> apply_ack(const ack& a);

  greeting how_;
  std::string heard_;
  std::optional<welcome> host_;
  std::unordered_set<std::uint64_t> streams_;
  std::size_t stream_lines_bytes_ = 0;
  std::deque<std::uint64_t> in_flight_;  // The sizes of the blocks after `answered_`.
  std::uint64_t unanswered_bytes_ = 0;
  std::uint64_t window_ = 0;
  std::uint64_t sent_ = 0;
  std::uint64_t answered_ = 0;
  std::uint64_t refused_ = 0;  // The number of the last rejected block.
  bool leaving_ = false;
};

}  // namespace oklog::session
