// Sends the spool to an external system such as Kafka instead of an ingester. Blocks go out in
// order, and are done once that system has them.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>

#include "agent/session_lane.h"
#include "oklog/output/batch_sender.h"
#include "oklog/output/refused.h"

namespace oklog::node {

class output_lane {
 public:
  // `shown`: the output's address, for people.
  output_lane(agent_parts& parts, std::unique_ptr<output::output> to, std::string shown);

  env::awaitable<void> run();

  // The output accepts records, or has not been sent any yet.
  bool answers() const { return !batch_sender_.state().trouble; }
  std::string error() const;
  const std::string& shown() const { return shown_; }
  // Records that it has refused permanently.
  std::uint64_t refused() const { return batch_sender_.state().refused; }

 private:
  struct given_block {
    std::uint64_t number;
    std::uint64_t mark;  // the sender's mark after its records
  };

  env::awaitable<void> send_blocks();
  env::awaitable<void> give(std::uint64_t number);
  env::awaitable<void> settle();
  env::awaitable<result<>> keep(const batch& from,
                                const std::vector<output::refused_record>& which);

  agent_parts& parts_;
  std::unique_ptr<output::output> to_;
  std::string shown_;
  std::unique_ptr<output::refused_records> refused_;  // null: the spool is in memory
  output::batch_sender batch_sender_;
  std::deque<given_block> given_;
  env::event more_given_;
};

}  // namespace oklog::node
