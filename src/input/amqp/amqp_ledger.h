// Tracks messages that are in the sink but not yet settled with the broker, to recognise them if
// they are redelivered. No I/O.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "input/amqp/amqp_source.h"
#include "oklog/base/time.h"
#include "oklog/input/input.h"

namespace oklog::input {

// The most recently acknowledged messages. A broker that crashes may forget this and redeliver
// them: in their old order, before all others, and marked as redelivered.
class amqp_history {
 public:
  // RabbitMQ writes acknowledgements to disk after 32,768 at the latest.
  static constexpr std::size_t messages_max = 65'536;

  void add(std::uint64_t content);

  // The broker may have crashed: what it redelivers from now on may be in here.
  void begin_replay();
  void end_replay();

  // Whether a redelivered message is one of these. Each is found once. Equal messages are told
  // apart by their order: is_next() accepts only the one behind the last that was found, and
  // is_earlier() any that is in here exactly once.
  bool is_next(std::uint64_t content);
  bool is_earlier(std::uint64_t content);
  bool has_equal(std::uint64_t content) const { return places_.contains(content); }

 private:
  struct place {
    std::uint64_t at = 0;
    std::uint32_t times = 0;
  };

  static constexpr std::uint64_t found = 0;  // in place of a content

  std::deque<std::uint64_t> contents_;
  std::uint64_t first_ = 0;  // the number of the first of them
  // While a replay lasts:
  std::unordered_map<std::uint64_t, place> places_;
  std::uint64_t next_ = 0;
  std::uint64_t end_ = 0;  // of what was there when it began
};

class amqp_ledger {
 public:
  // A broker redelivers once it notices that a connection is gone, which takes two heartbeats.
  // After this long, an equal message counts as a new one.
  static constexpr duration again_max = std::chrono::minutes(10);

  // `state`: that of an earlier run, whose last messages the broker may deliver again.
  explicit amqp_ledger(std::string_view state = {});

  void connected(boot_time now);
  // Unsettled messages will be redelivered. If the next attempt fails too, the broker may have
  // crashed and forgotten acknowledgements.
  void broken();
  // True if a redelivered message is already in the sink. Each stored copy matches once.
  bool has(std::uint64_t content, boot_time now);
  // A first delivery has arrived, so the replay after a broker's crash is over.
  void has_new() { history_.end_replay(); }

  // A message is in the sink under this mark, or was there before. In the order of tags.
  void took(amqp_tag tag, std::uint64_t content, mark in_sink);
  // The lowest mark of a message that is not acknowledged.
  std::optional<mark> waits_for() const;
  // The last message that can be acknowledged now. Each is returned once.
  std::optional<amqp_tag> acknowledge(mark safe);
  void settled(amqp_tag up_to);
  std::size_t open() const { return open_.size(); }

  // Nothing can come again.
  bool empty(boot_time now);
  // For the constructor, with messages that are on their way into the sink.
  std::string state(const std::vector<std::uint64_t>& arriving) const;

 private:
  void forget_late(boot_time now);

  struct message {
    amqp_tag tag;
    std::uint64_t content;
    mark in_sink;
  };
  std::deque<message> open_;                                   // of this connection
  std::size_t acknowledged_ = 0;                               // the first so many of them
  std::unordered_map<std::uint64_t, std::uint32_t> expected_;  // content -> how often
  boot_time expected_until_ = boot_time::max();
  amqp_history history_;
  bool connected_ = false;
  bool unreachable_ = false;  // since the last connection
  bool open_came_ = false;    // since the broker may have crashed
};

}  // namespace oklog::input
