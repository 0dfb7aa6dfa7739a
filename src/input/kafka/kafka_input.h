// The loop's side of a consumer: adds messages to the sink, and commits them once they are safe.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "input/kafka/kafka_places.h"
#include "input/kafka/kafka_source.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/input/input.h"

namespace oklog::input {

class kafka_input final : public input {
 public:
  struct settings {
    std::string broker;               // for people
    std::vector<std::string> topics;  // as they were asked for
    std::string topic;                // the oklog topic; empty: the sink's
    std::vector<label> labels;
    bool label_partition = false;
    std::string name = {};  // of this input; may be empty
  };
  using starter = std::function<result<std::unique_ptr<kafka_source>>(kafka_places known)>;
  kafka_input(env::environment env, settings how, starter start);

  env::awaitable<result<>> run(sink& to) override;
  std::vector<source_status> status() const override;

 private:
  struct taken {
    kafka_partition_ptr of;
    std::uint64_t end;  // the offset behind it
    mark in_sink;
  };
  struct open_stream {
    stream_number is = 0;
    std::uint64_t used = 0;  // the batch that needed it last
  };
  struct counts {
    std::uint64_t lines = 0;
    std::uint64_t bytes = 0;
    std::uint64_t deleted = 0;  // before they were read
  };
  // What one stream gets of a batch.
  struct share {
    kafka_partition_ptr of;
    std::vector<piece> pieces;
  };

  env::awaitable<result<>> take_news(sink& to);
  env::awaitable<void> take_notes();
  void hear(sink& to, const kafka_event& news);
  void note(const kafka_event& news);
  void note_trouble(const std::string& why);
  void note_warning(const std::string& said);
  void note_deleted(const kafka_event& news);
  void log_partitions(std::size_t before);
  env::awaitable<result<>> take_messages(sink& to, std::vector<kafka_event> messages);
  env::awaitable<result<>> add(sink& to, stream_number stream, std::vector<piece> pieces,
                               position after);
  stream_number stream_of(sink& to, const kafka_event& message);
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
  std::map<std::pair<kafka_partition_ptr, std::string>, open_stream> streams_;  // and by key
  std::uint64_t batches_ = 0;
  std::deque<taken> taken_;  // and not known to be safe; marks go up
  env::event more_taken_;
  mark last_ = 0;                           // of our last add()
  std::map<std::string, counts> by_topic_;  // also what was asked for and is not there
  // Messages that wait, by topic and partition.
  std::map<std::pair<std::string, std::int32_t>, std::uint64_t> behind_;
  std::string trouble_;
  std::map<std::string, boot_time> warnings_;  // of the library, and when they were logged
};

}  // namespace oklog::input
