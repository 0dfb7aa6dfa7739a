// A member of a consumer group. It blocks, and belongs to one thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "input/kafka/kafka_places.h"
#include "input/kafka/kafka_source.h"
#include "input/kafka/kafka_text.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/input/kafka.h"
#include "oklog/input/kafka_library.h"
#include "oklog/input/kafka_settings.h"

namespace oklog::input {

// What a consumer is made of, and what it makes of messages.
struct kafka_subscription {
  std::vector<std::string> topics;
  std::vector<kafka_setting> settings;
  kafka_key key = kafka_key::none;
  bool headers = true;
  std::string trouble = {};  // already reported, and perhaps over
};

class kafka_consumer {
 public:
  // Whether the library takes these settings. Error: invalid; it repeats no secret.
  static result<> check(const kafka_library& library, const std::vector<kafka_setting>& settings);
  // Connects and reconnects by itself. `places` outlives it. Error: invalid, if the library rejects
  // something.
  static result<std::unique_ptr<kafka_consumer>> open(const kafka_library& library,
                                                      kafka_subscription what,
                                                      kafka_places& places);
  // Commits what was stored, and leaves the group; within seconds, or without.
  ~kafka_consumer();
  kafka_consumer(const kafka_consumer&) = delete;
  kafka_consumer& operator=(const kafka_consumer&) = delete;

  // Waits up to `limit`. Must be called regularly, or the group drops this member.
  std::optional<kafka_event> next(duration limit);
  // Returns an error if this consumer is beyond repair, and must be replaced.
  result<> sound() const;
  // The offset to go on at, to be committed within a second or when the partition goes.
  void store(const kafka_partition_ptr& of, std::uint64_t offset);
  // No messages until resume(), and none is lost; others may be read meanwhile.
  void pause();
  void resume();
  // Updates the lag of each partition, and checks whether a problem is over.
  void look_around();

 private:
  struct assigned {
    kafka_partition_ptr is;
    std::int64_t next = -1;  // to be read; below 0: not known yet
    std::int64_t end = -1;   // behind the last message, as far as we have heard
    std::uint64_t behind = 0;
    bool may_lack = true;  // before the next message some may have been deleted
  };
  using place = std::pair<std::string, std::int32_t>;  // topic and partition

  kafka_consumer(const kafka_library& library, kafka_subscription what, kafka_places& places);

  static void rebalance(rd_kafka_t* of, rd_kafka_resp_err_t what,
                        rd_kafka_topic_partition_list_t* partitions, void* self);
  static void on_error(rd_kafka_t* of, int code, const char* why, void* self);
  static void on_log(const rd_kafka_t* of, int level, const char* where, const char* text);

  void assign(rd_kafka_topic_partition_list_t& partitions, bool some);
  std::string cluster_id();
  kafka_partition partition_of(const std::string& cluster,
                               const rd_kafka_topic_partition_t& p) const;
  result<> find_places(const std::string& cluster, rd_kafka_topic_partition_list_t& partitions);
  result<std::int64_t> begin_anew(const kafka_partition& is);
  void note_place(const std::string& name, const std::string& state);
  void take_partitions(const std::string& cluster,
                       const rd_kafka_topic_partition_list_t& partitions);
  void lose_partitions(const rd_kafka_topic_partition_list_t& partitions);
  void read(const rd_kafka_message_t& message);
  void look_for_deleted(const place& at, assigned& p, std::int64_t offset);
  std::vector<kafka_field> fields_of(const rd_kafka_message_t& message) const;
  void complain(std::string why, std::string about_topic = {});
  void complain_of(rd_kafka_error_t* failed);
  void ask_after_trouble();
  void forget_trouble();
  void set_paused(bool paused);
  void leave();

  const kafka_library& library_;
  kafka_subscription what_;
  kafka_places& places_;
  kafka_start start_;
  rd_kafka_t* handle_ = nullptr;
  std::map<place, assigned> partitions_;
  std::map<place, std::int64_t> begins_;  // of those that are being assigned; below 0: not known
  std::deque<kafka_event> news_;
  bool paused_ = false;
  std::string last_failure_;   // of one broker
  std::string trouble_;        // already reported; empty: none
  std::string missing_topic_;  // which is the trouble
  bool refused_ = false;       // authentication failed
  std::string lost_;           // why it cannot go on; empty: it can
  place asked_;                // the last partition that was asked for its end
};

}  // namespace oklog::input
