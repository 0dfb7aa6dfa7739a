// Loads librdkafka on first use, so that only users of Kafka have to install it.
#pragma once

#include <librdkafka/rdkafka.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/input/kafka.h"

// The functions that oklog uses in addition to rd_kafka_new, without their "rd_kafka_" prefix.
#define OKLOG_KAFKA_FUNCTIONS(USE)     \
  USE(version)                         \
  USE(version_str)                     \
  USE(conf_new)                        \
  USE(conf_destroy)                    \
  USE(opaque)                          \
  USE(conf_set)                        \
  USE(conf_set_opaque)                 \
  USE(conf_set_rebalance_cb)           \
  USE(conf_set_error_cb)               \
  USE(conf_set_consume_cb)             \
  USE(conf_set_log_cb)                 \
  USE(conf_set_dr_msg_cb)              \
  USE(conf_set_default_topic_conf)     \
  USE(topic_conf_new)                  \
  USE(topic_conf_set_partitioner_cb)   \
  USE(produceva)                       \
  USE(poll)                            \
  USE(flush)                           \
  USE(purge)                           \
  USE(error_code)                      \
  USE(destroy_flags)                   \
  USE(set_log_queue)                   \
  USE(poll_set_consumer)               \
  USE(clusterid)                       \
  USE(mem_free)                        \
  USE(err2str)                         \
  USE(fatal_error)                     \
  USE(error_string)                    \
  USE(error_destroy)                   \
  USE(commit)                          \
  USE(seek_partitions)                 \
  USE(committed)                       \
  USE(topic_partition_list_new)        \
  USE(topic_partition_list_copy)       \
  USE(topic_partition_list_add)        \
  USE(topic_partition_list_destroy)    \
  USE(subscribe)                       \
  USE(consumer_group_metadata)         \
  USE(consumer_group_metadata_destroy) \
  USE(rebalance_protocol)              \
  USE(assign)                          \
  USE(incremental_assign)              \
  USE(incremental_unassign)            \
  USE(pause_partitions)                \
  USE(resume_partitions)               \
  USE(offsets_store)                   \
  USE(get_watermark_offsets)           \
  USE(query_watermark_offsets)         \
  USE(offsets_for_times)               \
  USE(consumer_poll)                   \
  USE(message_destroy)                 \
  USE(message_errstr)                  \
  USE(message_timestamp)               \
  USE(message_headers)                 \
  USE(header_get_all)                  \
  USE(topic_name)                      \
  USE(topic_new)                       \
  USE(topic_destroy)                   \
  USE(metadata)                        \
  USE(metadata_destroy)                \
  USE(queue_new)                       \
  USE(queue_destroy)                   \
  USE(queue_poll_callback)             \
  USE(consumer_close_queue)            \
  USE(consumer_closed)

namespace oklog::input {

struct kafka_library {
// The macro argument is a member name, so it cannot be put in parentheses.
// NOLINTNEXTLINE(bugprone-macro-parentheses)
#define OKLOG_KAFKA_MEMBER(name) decltype(&::rd_kafka_##name) name = nullptr;
  OKLOG_KAFKA_FUNCTIONS(OKLOG_KAFKA_MEMBER)
#undef OKLOG_KAFKA_MEMBER
  decltype(&::rd_kafka_new) make = nullptr;  // Renamed because `new` is a keyword.
  // This is rd_kafka_consumer_group_metadata_generation_id, or null if the library is too old.
  std::int32_t (*generation_id)(const rd_kafka_consumer_group_metadata_t*) = nullptr;
};

inline constexpr std::size_t kafka_why_bytes_max = 512;  // The size of an error message buffer.

// Loads the library once. Thread-safe. On failure, the `unavailable` error names the package.
result<const kafka_library*> load_kafka_library();

// Applies the settings to `conf`, which the caller still owns. Fails with `invalid` if librdkafka
// rejects a setting. The error message never contains a secret.
result<> set_all(const kafka_library& library, rd_kafka_conf_t* conf,
                 const std::vector<kafka_setting>& settings);
// Returns a new configuration with these settings, which the caller owns. Fails like set_all().
result<rd_kafka_conf_t*> make_kafka_conf(const kafka_library& library,
                                         const std::vector<kafka_setting>& settings);

// Destroys a consumer without closing it. librdkafka 2.0 never finishes doing so if one of the
// consumer's topics was deleted, so this function abandons the consumer after a few seconds.
void destroy_consumer(const kafka_library& library, rd_kafka_t* consumer);

using kafka_list = std::unique_ptr<rd_kafka_topic_partition_list_t,
                                   decltype(kafka_library::topic_partition_list_destroy)>;
// Returns a list that contains one partition.
kafka_list list_of(const kafka_library& library, const std::string& topic, std::int32_t partition,
                   std::int64_t offset);

}  // namespace oklog::input
