// One connection to a broker that consumes one queue. It blocks, and belongs to one thread.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "input/amqp/amqp_library.h"
#include "input/amqp/amqp_url.h"
#include "oklog/base/result.h"

namespace oklog::input {

struct amqp_queue {
  std::string name;
  std::string exchange;  // to bind the queue to; empty: none
  std::string routing_key;
  bool declare = true;  // where it does not exist
  // Where to start in a stream; if unset, at its first message.
  std::optional<std::uint64_t> offset = {};
};

// What a broker sends.
struct amqp_delivery {
  enum class kind {
    message,
    settled,  // it has processed all that preceded the oldest unanswered settle()
    waiting,  // `number` messages wait in the queue
  };
  kind is = kind::message;
  std::uint64_t number = 0;  // of a message: its tag, which counts from 1 on each connection

  // Of a message.
  bool again = false;         // it was delivered before, perhaps to somebody else
  std::uint64_t content = 0;  // a hash that is the same whenever this message is delivered
  std::uint64_t ms = 0;       // the sender's timestamp, unix; 0: none
  std::uint64_t returns = 0;  // how often it went back to the queue, as quorum queues count
  std::optional<std::uint64_t> offset = {};  // of a stream
  std::uint64_t deleted = 0;  // messages of a stream before this one, that were never read
  std::string encoding;       // of the body, as its sender says
  std::string body;
};

class amqp_connection {
 public:
  // Connects and logs in. Errors: unavailable, timeout; invalid if retrying cannot help, as with a
  // wrong password.
  static result<std::unique_ptr<amqp_connection>> open(const amqp_library& library,
                                                       const amqp_address& at,
                                                       const amqp_queue& queue);
  ~amqp_connection();
  amqp_connection(const amqp_connection&) = delete;
  amqp_connection& operator=(const amqp_connection&) = delete;

  // Readable when next() may have something.
  int descriptor() const;
  // Does not block, and answers heartbeats. Returns nothing if nothing has arrived. Any error, here
  // or below, ends the connection.
  result<std::optional<amqp_delivery>> next();
  // Sets the limit of unacknowledged messages. With 0, the initial value, none are delivered.
  result<> allow(std::uint16_t messages);
  // Acknowledges all messages up to this one that were not rejected.
  result<> acknowledge(std::uint64_t tag);
  // To the queue's dead letters, if it has any.
  result<> reject(std::uint64_t tag);
  // Asks the broker to confirm that it has processed everything so far. Does not wait, since large
  // messages may arrive before the answer.
  result<> settle();
  // Asks for the number of undelivered messages. Only if we may declare the queue: otherwise a
  // broker may close the channel.
  result<> count_waiting();
  // Sends a heartbeat, for times when next() is not called.
  result<> beat();

 private:
  amqp_connection(const amqp_library& library, amqp_queue queue);

  result<> connect(const amqp_address& at);
  result<amqp_socket_t*> make_socket(const amqp_address& at);
  result<> prepare_queue();
  result<> declare_queue();
  result<> begin();
  result<> consume();
  amqp_basic_consume_t next_consumer();
  result<> open_channel();
  std::optional<amqp_delivery> in_stream(amqp_delivery message);
  result<> ask(amqp_method_number_t method, void* arguments);
  result<> replied(const std::string& what);
  result<> written(const std::string& what, int status);
  result<std::optional<amqp_delivery>> read_other();

  const amqp_library& library_;
  amqp_queue queue_;
  amqp_connection_state_t state_ = nullptr;
  amqp_channel_t channel_ = 0;
  bool open_ = false;
  std::uint16_t allowed_ = 0;
  std::string consumer_;         // the tag of the last one
  std::uint64_t consumers_ = 0;  // so far
  bool as_stream_ = false;       // the consumer has a start offset
  amqp_table_entry_t from_{};    // that offset
  bool streaming_ = false;       // a message of a stream has come
  std::deque<bool> limits_;      // unanswered basic.qos requests; true: from settle()
};

}  // namespace oklog::input
