// The ingester's side of a session. It parses the sender's input and formats replies, but does no
// I/O and uses no clock. Create one object per connection.
//
//   while (auto e = s.next(bytes)) ...   if the event is a refusal, send it and close
//   check_block(...)                     run on the thread pool (block_check.h)
//   answers a;
//   a.refuse(...); a.keep(n);            then write a.take()
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

#include "oklog/session/holdings.h"
#include "oklog/session/losses.h"
#include "oklog/session/reply.h"

namespace oklog::session {

class server {
 public:
  // A chunk of the stream of plain lines. The text points into the input.
  struct lines {
    std::string_view text;
  };
  struct block {
    std::uint64_t n = 0;  // Blocks are numbered from 1.
    bool again = false;   // True if the block is being resent.
    std::string bytes;
  };
  using event = std::variant<greeting, lines, block, holdings, losses, refusal>;

  // Consumes and returns the next event in `bytes`, or returns nullopt once `bytes` is used up. No
  // events follow a refusal.
  std::optional<event> next(std::string_view& bytes);

  // Returns null if the stream was not announced in this session.
  const origin* find(std::uint64_t stream) const;
  // Returns true if the input so far ends at a message boundary.
  bool between() const { return line_.empty() && block_left_ == 0; }
  // Returns the number of buffered bytes of an incomplete block.
  std::size_t held_bytes() const { return block_.bytes.size(); }

 private:
  enum class state { greeting, lines, commands, block, losses, over };

  std::optional<event> next_line(std::string_view& bytes);
  std::optional<event> next_block(std::string_view& bytes);
  std::optional<event> obey(std::string_view line);
  std::optional<event> greet(std::string_view line);
  std::optional<event> announce(std::string_view line);
  std::optional<event> read_holdings(std::string_view line);
  std::optional<event> begin_block(std::string_view size, bool again);
  std::optional<event> begin_losses(std::string_view size);
  event refuse(reason why, std::string text);

  state state_ = state::greeting;
  std::string line_;  // The start of an incomplete line.
  block block_;       // The part of a block or LOSSES message that has arrived so far.
  std::uint64_t block_left_ = 0;
  std::uint64_t blocks_ = 0;
  std::unordered_map<std::uint64_t, origin> streams_;
  std::size_t stream_lines_bytes_ = 0;
};

// Buffers unsent replies, in the order that rule K3 requires.
class answers {
 public:
  // Call this before calling keep() with a number that covers the block.
  void refuse(const nak& why) { refusals_ += format(reply(why)); }
  // Records that all blocks up to n have the promised durability, unless they were rejected.
  void keep(std::uint64_t n) { kept_ = n; }
  // Returns the pending replies, or an empty string if there are none.
  std::string take();

 private:
  std::string refusals_;
  std::uint64_t kept_ = 0;
  std::uint64_t said_ = 0;
};

}  // namespace oklog::session
