// Adds a queue's messages to the sink, and acknowledges them after an ingester has done so.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "input/amqp/amqp_ledger.h"
#include "input/amqp/amqp_source.h"
#include "oklog/base/seldom.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/input/input.h"

namespace oklog::input {

class amqp_input final : public input {
 public:
  // Longer messages could exhaust the agent's memory.
  static constexpr std::size_t message_bytes_max = std::size_t{16} << 20;

  // `offset` is the position at which to resume if the queue is a stream that was read before.
  using starter =
      std::function<result<std::unique_ptr<amqp_source>>(std::optional<std::uint64_t> offset)>;

  // `set_aside` is a directory for messages that cannot be stored. If it is empty, such messages
  // are rejected. `prefetch` is the limit on unacknowledged messages.
  amqp_input(env::environment env, std::string queue, std::string set_aside, starter start,
             std::uint16_t prefetch);

  env::awaitable<result<>> run(sink& to) override;
  std::vector<source_status> status() const override { return {status_}; }

 private:
  struct arrival {
    amqp_event message;
    bool known = false;  // True if the message is already in the sink or was set aside.
  };

  env::awaitable<result<>> take_news(sink& to);
  env::awaitable<void> limit_messages(const sink& to);
  std::uint16_t wanted_messages(std::uint64_t room) const;
  void note(const sink& to, const amqp_event& news);
  void note_returns(const amqp_event& message);
  position position_of(const std::vector<arrival>& some,
                       const std::vector<std::uint64_t>& contents);
  env::awaitable<result<>> take_messages(sink& to, std::vector<amqp_event> messages);
  piece make_piece(const amqp_event& message) const;
  env::awaitable<result<>> add(sink& to, std::vector<arrival> some);
  env::awaitable<result<>> add_each(sink& to, std::vector<arrival> some, std::string why);
  env::awaitable<result<>> refuse(sink& to, arrival one, std::string why);
  env::awaitable<void> acknowledge_safe(sink& to);

  env::environment env_;
  std::string queue_;
  std::string set_aside_;
  std::string name_;         // The name under which the position is saved.
  std::string stream_name_;  // Used instead of `name_` if the queue is a stream.
  starter start_;
  std::uint16_t prefetch_;
  std::uint16_t allowed_ = 0;  // The current limit on unacknowledged messages.
  std::unique_ptr<amqp_source> source_;
  stream_number stream_ = 0;
  amqp_ledger ledger_;
  mark last_ = 0;        // The mark that the last add() returned.
  bool adding_ = false;  // True while an add() is in progress.
  bool noted_ = false;   // True if the sink has a non-empty saved state for this input.
  env::event taken_;     // Notified when messages are added to the ledger.
  source_status status_;
  seldom returns_;
};

}  // namespace oklog::input
