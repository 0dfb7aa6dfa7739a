// A member of a Kafka consumer group. Calls may block and must come from one thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "input/kafka/kafka_checker.h"
#include "input/kafka/kafka_source.h"
#include "input/kafka/kafka_start_offsets.h"
#include "input/kafka/kafka_text.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/env/env.h"
#include "oklog/input/kafka.h"
#include "oklog/input/kafka_failure.h"
#include "oklog/input/kafka_library.h"
#include "oklog/input/kafka_settings.h"

namespace oklog::input {

// Specifies a consumer's topics and settings, and how it converts messages.
struct kafka_subscription {
  std::vector<std::string> topics;
  std::vector<kafka_setting> settings;
  kafka_key key = kafka_key::none;
  bool headers = true;
  std::vector<std::string> restore = {};
  std::string trouble = {};  // An error that was already reported and may be resolved by now.
};

class kafka_consumer {
 public:
  // Fails with `invalid` if librdkafka rejects a setting. The error never contains a secret.
  static result<> check(const kafka_library& library, const std::vector<kafka_setting>& settings);
  // Creates a consumer, which connects and reconnects automatically. `places` must outlive the
  // consumer. Fails with `invalid` if librdkafka rejects the subscription or a setting.
  static result<std::unique_ptr<kafka_consumer>> open(const kafka_library& library,
                                                      kafka_subscription what,
                                                      kafka_start_offsets& places,
                                                      const env::clock& clock);
  // Commits the stored offsets and leaves the group, but gives up after a few seconds.
  ~kafka_consumer();
  kafka_consumer(const kafka_consumer&) = delete;
  kafka_consumer& operator=(const kafka_consumer&) = delete;

  // Waits up to `limit` for an event. Call this regularly, or the group will evict the consumer.
  std::optional<kafka_event> next(duration limit);
  // Returns an error if this consumer has failed permanently and must be replaced.
  result<> sound() const;
  // Stores the next offset to read. It is committed within a second, or on revocation.
  void store(const kafka_partition_ptr& of, std::uint64_t offset);
  // Stops fetching until resume(), without losing messages. Other events can still be read.
  void pause();
  void resume();
  // Acts on the checks of the partitions (see kafka_checker). Call this often.
  void check_partitions();
  // Updates the lag of each partition, and checks that the consumer is in its group.
  void look_around();

 private:
  struct assigned {
    kafka_partition_ptr is;
    std::int64_t next = -1;  // The next offset to read. Negative if not known yet.
    std::int64_t end = -1;   // The last known offset after the final message.
    std::uint64_t behind = 0;
    bool may_lack = true;  // True if messages before the next one may have been deleted.
  };
  using place = kafka_partition_key;

  kafka_consumer(const kafka_library& library, kafka_subscription what, kafka_start_offsets& places,
                 const env::clock& clock);

  static void rebalance(rd_kafka_t* of, rd_kafka_resp_err_t what,
                        rd_kafka_topic_partition_list_t* partitions, void* self);
  static void on_error(rd_kafka_t* of, int code, const char* why, void* self);
  static void on_log(const rd_kafka_t* of, int level, const char* where, const char* text);

  void assign(rd_kafka_topic_partition_list_t& offered, bool some);
  std::string cluster_id();
  kafka_partition partition_of(const std::string& cluster,
                               const rd_kafka_topic_partition_t& p) const;
  result<> find_places(const std::string& cluster, rd_kafka_topic_partition_list_t& partitions);
  result<std::int64_t> begin_anew(const kafka_partition& is);
  void note_place(const std::string& name, const std::string& state);
  void take_partitions(const std::string& cluster,
                       const rd_kafka_topic_partition_list_t& partitions);
  void lose_partitions(const rd_kafka_topic_partition_list_t& partitions);
  void note_landmark(const place& at, const assigned& p);
  void rewind(const place& at, assigned& p);
  void restart_at(const place& at, assigned& p, std::int64_t offset);
  void read(const rd_kafka_message_t& message);
  void read_error(const rd_kafka_message_t& message, const place& at);
  void convert(const rd_kafka_message_t& message, kafka_event& to) const;
  void look_for_deleted(const place& at, assigned& p, std::int64_t offset);
  std::vector<kafka_field> headers_of(const rd_kafka_message_t& message) const;
  void complain_of(rd_kafka_error_t* failed);
  void note_joined();
  void note_fetched(const place& at);
  void check_membership();
  void check_unassigned_topics();
  bool is_available(const std::string& topic);
  bool patterns_match_nothing();
  bool has_member_epoch() const;
  void report_trouble();
  void update_lag();
  void set_paused(bool paused);
  void leave();

  const kafka_library& library_;
  kafka_subscription what_;
  kafka_start_offsets& places_;
  const env::clock& clock_;
  kafka_start start_;
  kafka_checker checker_;
  rd_kafka_t* handle_ = nullptr;
  std::map<place, assigned> partitions_;
  std::map<place, std::int64_t> begins_;  // Start offsets during assignment. Negative if unknown.
  std::deque<kafka_event> news_;
  bool paused_ = false;
  kafka_failure failure_;  // The last connection error, which may affect only one broker.
  std::optional<boot_time> joining_since_;  // Empty while the consumer is in its group.
  // Each kind of error is cleared only by a success of the same kind.
  std::string connection_error_;  // Cleared by any join or fetch.
  std::string group_error_;       // Cleared by a join.
  std::string join_overdue_;      // Cleared by a join.
  // Cleared by a fetch from the partition. The number is negative for an error of a whole topic.
  std::map<place, std::string> fetch_errors_;
  std::string trouble_;  // The error that was last reported, or empty if there is none.
  std::string lost_;     // If not empty, the reason why the consumer cannot continue.
  place asked_;          // The last partition whose end offset was requested.
};

}  // namespace oklog::input
