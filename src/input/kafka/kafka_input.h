// Adds Kafka messages to the sink, and commits them after an ingester has acknowledged them.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "input/kafka/kafka_source.h"
#include "input/kafka/kafka_start_offsets.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/input/input.h"
#include "oklog/loss/kinds.h"

namespace oklog::input {

class kafka_input final : public input {
 public:
  struct settings {
    std::string broker;               // Used in messages.
    std::vector<std::string> topics;  // The configured topic names and patterns.
    std::string topic;                // The oklog topic. If empty, the sink's default is used.
    std::vector<label> labels;
    bool label_partition = false;
    std::string name = {};  // The input's name. May be empty.
  };
  using starter = std::function<result<std::unique_ptr<kafka_source>>(kafka_start_offsets known)>;
  kafka_input(env::environment env, settings how, starter start);

  env::awaitable<result<>> run(sink& to) override;
  std::vector<source_status> status() const override;

 private:
  struct taken {
    kafka_partition_ptr of;
    std::uint64_t end;  // The offset after the last message.
    mark in_sink;
  };
  struct open_stream {
    stream_number is = 0;
    std::uint64_t used = 0;  // The last batch that used the stream.
  };
  struct counts {
    std::uint64_t lines = 0;
    std::uint64_t bytes = 0;
    std::uint64_t deleted = 0;  // The number of messages deleted before they were read.
  };
  // The part of a batch that goes to one stream.
  struct share {
    kafka_partition_ptr of;
    std::vector<piece> pieces;
  };

  env::awaitable<result<>> take_news(sink& to);
  env::awaitable<void> take_notes(sink& to);
  void hear(sink& to, const kafka_event& news);
  void note(const sink& to, const kafka_event& news);
  void note_trouble(const std::string& why);
  void note_warning(const std::string& said);
  void report(const sink& to, loss::kind_code code, const kafka_event& news, std::string reason);
  void log_partitions(std::size_t before);
  env::awaitable<result<>> take_messages(sink& to, std::vector<kafka_event> messages);
  env::awaitable<result<>> add(sink& to, stream_number stream, std::vector<piece> pieces,
                               position after);
  stream_number stream_of(sink& to, const kafka_event& message);
  stream_number restored_stream_of(sink& to, const kafka_event& message);
  void close_unused(sink& to);
  void leave(sink& to, const kafka_partition_ptr& of);
  void leave_all(sink& to);
  env::awaitable<void> commit_safe(sink& to);
  void commit_up_to(mark safe);

  env::environment env_;
  settings how_;
  starter start_;
  std::unique_ptr<kafka_source> source_;
  std::set<kafka_partition_ptr> ours_;
  // The key consists of the partition, the `key` label, and a hash of any restored properties.
  std::map<std::tuple<kafka_partition_ptr, std::string, std::uint64_t>, open_stream> streams_;
  // Maps each restored stream ID to a hash of the topic and labels that it was first used with.
  std::unordered_map<std::uint64_t, std::uint64_t> restored_;
  std::uint64_t batches_ = 0;
  std::deque<taken> taken_;  // Batches that await acknowledgement, in order of their marks.
  env::event more_taken_;
  mark last_ = 0;                           // The mark that the last add() returned.
  std::map<std::string, counts> by_topic_;  // Includes configured topics that do not exist.
  // The number of unread messages, by topic and partition.
  std::map<std::pair<std::string, std::int32_t>, std::uint64_t> behind_;
  std::string trouble_;
  std::map<std::string, boot_time> warnings_;  // When each librdkafka warning was last logged.
};

}  // namespace oklog::input
