// A queue as the loop sees it: events, and its replies. The real one is a thread with a connection;
// tests use a fake broker.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "oklog/env/scheduler.h"

namespace oklog::input {

// Delivery tags hold for one connection.
struct amqp_tag {
  std::uint64_t connection = 0;
  std::uint64_t number = 0;
  friend bool operator==(const amqp_tag&, const amqp_tag&) = default;
};

struct amqp_event {
  enum class kind {
    connected,
    message,
    settled,  // the broker knows that all up to `tag` are acknowledged
    waiting,  // `tag.number` messages lie in the queue
    deleted,  // a stream lacks `tag.number` messages that were not read yet
    packed,   // the next message cannot be decompressed; `text` says why
    broken,   // what was not settled will be delivered again, here or elsewhere
  };
  kind is = kind::message;
  amqp_tag tag;
  std::string text;  // a message's body; why it broke, or where we are connected to

  // Of a message.
  bool again = false;         // it was delivered before, perhaps to somebody else
  std::uint64_t content = 0;  // a hash that is the same whenever it is delivered
  std::uint64_t ms = 0;       // when it was sent, unix; 0: not known
  std::uint64_t returns = 0;  // how often it went back to the queue, where the broker counts
  std::optional<std::uint64_t> offset = {};  // where the queue is a stream
};

// Loop thread only.
class amqp_source {
 public:
  virtual ~amqp_source() = default;
  // Waits for events, in order. Empty if the task was stopped.
  virtual env::awaitable<std::vector<amqp_event>> news() = 0;
  // Sets the limit of unacknowledged messages, initially 0. Lowering it does not requeue delivered
  // ones.
  virtual void allow(std::uint16_t messages) = 0;
  // Acknowledges all messages up to this one, except rejected ones. Does nothing if the tag is from
  // an earlier connection.
  virtual void acknowledge(amqp_tag up_to) = 0;
  virtual void reject(amqp_tag one) = 0;
  // Closes the connection, which may take seconds: call it on the pool.
  virtual void stop() = 0;
};

}  // namespace oklog::input
