#include "output/kafka_producer.h"

#include <algorithm>
#include <array>
#include <optional>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/input/kafka_settings.h"

namespace oklog::output {
namespace {

constexpr int poll_ms = 100;
// These are librdkafka's defaults for batch.size and batch.num.messages.
constexpr std::size_t request_bytes_default = 1'000'000;
constexpr std::size_t request_records_default = 10'000;
// These are upper bounds for the framing in Kafka's protocol.
constexpr std::size_t request_overhead = 1024;
constexpr std::size_t message_overhead = 160;  // Includes the key and the two fixed headers.
constexpr std::size_t header_overhead = 8;
// After this many accepted groups, a reduced group size is doubled.
constexpr std::size_t groups_before_growth = 8;

constexpr std::array retried_errors{
    RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND,
    RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR, RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT};

// A stream ID changes whenever an agent restarts, so it is used only for lines without labels.
std::uint64_t hash_of_source(const record_view& r) {
  if (r.labels == nullptr || (*r.labels)->empty()) return xxh3_64("", r.id.stream());
  const label_set& labels = (*r.labels)->as_sent();
  const std::string* const host = labels.find(host_label);
  const std::string* const source = labels.find(source_label);
  if (host != nullptr && source != nullptr) return xxh3_64(*source, xxh3_64(*host));
  std::uint64_t hash = 0;
  for (const label& l : labels.all()) hash = xxh3_64(l.value, xxh3_64(l.name, hash));
  return hash;
}

// A message's opaque pointer holds the hash of its source in the upper half, and its number in the
// lower half.
constexpr unsigned source_shift = 32;
static_assert(sizeof(void*) == sizeof(std::uint64_t));

std::int32_t partition_of_source(const rd_kafka_topic_t*, const void*, std::size_t,
                                 std::int32_t partitions, void*, void* message) {
  const std::uint64_t source = reinterpret_cast<std::uintptr_t>(message) >> source_shift;
  return static_cast<std::int32_t>(source % static_cast<std::uint64_t>(partitions));
}

std::size_t message_bytes_max(const record_view& r) {
  std::size_t bytes = message_overhead + r.topic.size() + r.text.size();
  if (r.labels == nullptr) return bytes;
  for (const label& l : (*r.labels)->all())
    bytes += header_overhead + l.name.size() + l.value.size();
  return bytes;
}

std::size_t size_setting(const std::vector<input::kafka_setting>& settings, std::string_view name,
                         std::size_t otherwise) {
  return parse_number<std::size_t>(input::chosen_value(settings, name)).value_or(otherwise);
}

// The value of RD_KAFKA_RESP_ERR__INVALID_DIFFERENT_RECORD, which older headers do not define.
constexpr int another_record_is_invalid = -138;

// Returns true if the error was caused by the records rather than by the connection.
bool is_about_records(rd_kafka_resp_err_t what) {
  switch (static_cast<int>(what)) {
    case RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE:
    case RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE:
    case RD_KAFKA_RESP_ERR_INVALID_MSG:
    case RD_KAFKA_RESP_ERR_INVALID_MSG_SIZE:
    case RD_KAFKA_RESP_ERR_INVALID_RECORD:
    case RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP:
    case another_record_is_invalid:
      return true;
    default:
      return false;
  }
}

bool is_lasting(rd_kafka_resp_err_t what) {
  switch (what) {
    case RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
    case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART:
    case RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION:
    case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
      return true;
    default:
      return false;
  }
}

rd_kafka_vu_t part(rd_kafka_vtype_t type) {
  rd_kafka_vu_t v{};
  v.vtype = type;
  return v;
}

rd_kafka_vu_t bytes_part(rd_kafka_vtype_t type, std::string_view bytes) {
  rd_kafka_vu_t v = part(type);
  // librdkafka requires a non-const pointer, but it only copies the bytes.
  v.u.mem.ptr = const_cast<char*>(bytes.data());
  v.u.mem.size = bytes.size();
  return v;
}

rd_kafka_vu_t header_part(const char* name, std::string_view value) {
  rd_kafka_vu_t v = part(RD_KAFKA_VTYPE_HEADER);
  v.u.header.name = name;
  v.u.header.val = value.data();
  v.u.header.size = static_cast<ssize_t>(value.size());
  return v;
}

result<rd_kafka_conf_t*> producer_conf(const input::kafka_library& library,
                                       const std::vector<input::kafka_setting>& settings) {
  rd_kafka_conf_t* const conf = library.conf_new();
  bool other_order = false;
  for (const input::kafka_setting& s : settings) other_order |= s.name == "partitioner";
  if (!other_order) {
    rd_kafka_topic_conf_t* const topics = library.topic_conf_new();
    library.topic_conf_set_partitioner_cb(topics, &partition_of_source);
    library.conf_set_default_topic_conf(conf, topics);  // `conf` takes ownership of `topics`.
  }
  auto set = input::set_all(library, conf, settings);
  // librdkafka reveals the errors that it retries only in these debug messages (see on_log()).
  if (set) set = input::set_all(library, conf, {{"debug", "msg"}});
  if (set) return conf;
  library.conf_destroy(conf);
  return std::move(set).error();
}

}  // namespace

// Collects the brokers' delivery reports for one group of records.
struct kafka_producer::under_way {
  std::vector<bool>& done;
  std::size_t left = 0;                        // The number of records that have no report yet.
  std::vector<refused_record> refused = {};    // The broker rejected the request of these records.
  std::vector<refused_record> oversized = {};  // librdkafka did not send these records.
  std::optional<rd_kafka_resp_err_t> failure = {};
  std::string failed_topic = {};
};

kafka_producer::kafka_producer(const input::kafka_library& library,
                               const std::vector<input::kafka_setting>& settings)
    : library_(library),
      failure_(library, settings),
      group_bytes_max_(
          std::min(size_setting(settings, "batch.size", request_bytes_default),
                   size_setting(settings, "message.max.bytes", request_bytes_default))),
      group_records_max_(size_setting(settings, "batch.num.messages", request_records_default)),
      group_records_(group_records_max_) {}

result<std::unique_ptr<kafka_producer>> kafka_producer::open(
    const input::kafka_library& library, const std::vector<input::kafka_setting>& settings) {
  std::unique_ptr<kafka_producer> made(new kafka_producer(library, settings));
  TRY_LET(rd_kafka_conf_t* const conf, producer_conf(library, settings));
  library.conf_set_opaque(conf, made.get());
  library.conf_set_dr_msg_cb(conf, &kafka_producer::on_delivery_report);
  library.conf_set_error_cb(conf, &kafka_producer::on_error);
  library.conf_set_log_cb(conf, &kafka_producer::on_log);
  std::array<char, input::kafka_why_bytes_max> why{};
  made->handle_ = library.make(RD_KAFKA_PRODUCER, conf, why.data(), why.size());
  if (made->handle_ != nullptr) return made;
  library.conf_destroy(conf);
  return fail(errc::invalid, "librdkafka: " + std::string(why.data()));
}

kafka_producer::~kafka_producer() {
  if (handle_ == nullptr) return;
  (void)library_.purge(handle_, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
  library_.destroy_flags(handle_, 0);
}

void kafka_producer::on_delivery_report(rd_kafka_t*, const rd_kafka_message_t* message,
                                        void* self) {
  auto& here = *static_cast<kafka_producer*>(self);
  here.note(static_cast<std::uint32_t>(reinterpret_cast<std::uintptr_t>(message->_private)),
            message->err, here.library_.topic_name(message->rkt));
}

void kafka_producer::on_error(rd_kafka_t*, int code, const char* why, void* self) {
  static_cast<kafka_producer*>(self)->failure_.note(code, why);
}

// librdkafka retries an error such as "Not enough in-sync replicas", and then reports a timeout.
void kafka_producer::on_log(const rd_kafka_t* of, int, const char* where, const char* text) {
  if (of == nullptr || std::string_view(where) != "MSGSET") return;
  const std::string_view said(text);
  if (!said.contains("encountered error: ")) return;
  static const result<const input::kafka_library*> library = input::load_kafka_library();
  for (const rd_kafka_resp_err_t what : retried_errors) {
    if (said.find((*library)->err2str(what)) == said.npos) continue;
    static_cast<kafka_producer*>((*library)->opaque(of))->retried_ = what;
  }
}

void kafka_producer::note(std::uint32_t number, rd_kafka_resp_err_t what, std::string_view topic) {
  if (now_ == nullptr) return;
  --now_->left;
  if (what == RD_KAFKA_RESP_ERR_NO_ERROR) {
    now_->done[number] = true;
    failure_.clear();
  } else if (is_about_records(what)) {
    now_->refused.push_back({number, library_.err2str(what)});
  } else if (!now_->failure || is_lasting(what)) {
    now_->failure = what;
    now_->failed_topic = topic;
  }
}

result<> kafka_producer::add(const record_view& r, const std::string& topic, std::uint32_t number,
                             const std::function<bool()>& stopping) {
  const std::string id = format(r.id);
  const std::string own_topic(r.topic);
  std::vector<rd_kafka_vu_t> parts;
  parts.reserve(16);
  parts.push_back(part(RD_KAFKA_VTYPE_TOPIC));
  parts.back().u.cstr = topic.c_str();
  parts.push_back(part(RD_KAFKA_VTYPE_MSGFLAGS));
  parts.back().u.i = RD_KAFKA_MSG_F_COPY;
  parts.push_back(part(RD_KAFKA_VTYPE_TIMESTAMP));
  parts.back().u.i64 = static_cast<std::int64_t>(r.id.ms());
  parts.push_back(part(RD_KAFKA_VTYPE_OPAQUE));
  // The library hands it back with its report, and never dereferences it.
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  parts.back().u.ptr = reinterpret_cast<void*>(hash_of_source(r) << source_shift | number);
  parts.push_back(bytes_part(RD_KAFKA_VTYPE_KEY, id));
  parts.push_back(bytes_part(RD_KAFKA_VTYPE_VALUE, r.text));
  parts.push_back(header_part("ulid", id));
  parts.push_back(header_part("topic", own_topic));
  if (r.continuation) parts.push_back(header_part(input::kafka_continuation_header, "1"));
  if (r.labels != nullptr) {
    for (const label& l : (*r.labels)->all()) {
      parts.push_back(header_part(l.name.c_str(), l.value));
    }
  }
  while (true) {
    rd_kafka_error_t* const refused = library_.produceva(handle_, parts.data(), parts.size());
    ++now_->left;
    if (refused == nullptr) return {};
    const rd_kafka_resp_err_t what = library_.error_code(refused);
    library_.error_destroy(refused);
    if (what == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE) {
      --now_->left;
      now_->oversized.push_back(
          {number, "the line exceeds the output's setting message.max.bytes"});
      return {};
    }
    if (what != RD_KAFKA_RESP_ERR__QUEUE_FULL) {
      note(number, what, topic);
      return {};
    }
    --now_->left;
    if (stopping()) return fail(errc::cancelled, "stopped");
    (void)library_.flush(handle_, poll_ms);
  }
}

result<std::vector<refused_record>> kafka_producer::write(const batch& records, time_name& topic,
                                                          std::vector<bool>& done,
                                                          const std::function<bool()>& stopping) {
  std::vector<numbered_record> all;
  std::uint32_t number = 0;
  records.for_each([&](const record_view& r) {
    if (!done[number]) all.push_back({r, number});
    ++number;
  });
  std::vector<refused_record> refused;
  for (std::span<numbered_record> rest(all); !rest.empty();) {
    const std::span<numbered_record> group = rest.first(group_size(rest));
    under_way reports{done};
    TRY(send(group, topic, reports, stopping));
    const bool rejected = !reports.refused.empty();
    adapt_group_size(group.size(), rejected);
    if (rejected && group.size() > 1) {
      // Skip the records that other partitions have accepted, and resend the others.
      const auto accepted = [&](const numbered_record& r) -> bool { return done[r.number]; };
      const auto first_left = std::stable_partition(group.begin(), group.end(), accepted);
      rest = rest.subspan(static_cast<std::size_t>(first_left - group.begin()));
      continue;
    }
    const std::vector<refused_record>& bad = rejected ? reports.refused : reports.oversized;
    refused.insert(refused.end(), bad.begin(), bad.end());
    rest = rest.subspan(group.size());
  }
  return refused;
}

std::size_t kafka_producer::group_size(std::span<const numbered_record> rest) const {
  std::size_t count = 1;
  std::size_t bytes = request_overhead + message_bytes_max(rest.front().record);
  for (; count < std::min(rest.size(), group_records_); ++count) {
    bytes += message_bytes_max(rest[count].record);
    if (bytes > group_bytes_max_) break;
  }
  return count;
}

void kafka_producer::adapt_group_size(std::size_t sent, bool rejected) {
  if (rejected) {
    group_records_ = std::max<std::size_t>(sent / 2, 1);
    accepted_groups_ = 0;
  } else if (++accepted_groups_ >= groups_before_growth) {
    group_records_ = std::min(2 * group_records_, group_records_max_);
    accepted_groups_ = 0;
  }
}

result<> kafka_producer::send(std::span<const numbered_record> group, time_name& topic,
                              under_way& reports, const std::function<bool()>& stopping) {
  retried_ = RD_KAFKA_RESP_ERR_NO_ERROR;
  now_ = &reports;
  result<> sent;
  std::string name;
  for (const auto& [r, number] : group) {
    if (!sent || reports.failure) break;
    name = topic.of(r.id.ms(), r.topic);
    sent = add(r, name, number, stopping);
  }
  while (sent && reports.left > 0) {
    (void)library_.flush(handle_, poll_ms);
    if (stopping()) sent = fail(errc::cancelled, "stopped");
    // There is no need to wait for the timeout if the brokers reject the login or a certificate.
    const bool shut_out = failure_.lasting() && failure_.all_down();
    if (sent && shut_out) sent = explain(RD_KAFKA_RESP_ERR__MSG_TIMED_OUT, name);
  }
  now_ = nullptr;
  if (sent && reports.failure) return explain(*reports.failure, reports.failed_topic);
  return sent;
}

error kafka_producer::explain(rd_kafka_resp_err_t what, const std::string& topic) {
  const auto failure = [&](bool lasting, const std::string& why) -> error {
    return fail(lasting ? errc::invalid : errc::unavailable, "Kafka, topic " + topic + ": " + why);
  };
  // After a fatal error, the delivery reports only show that the messages were discarded.
  std::array<char, input::kafka_why_bytes_max> details{};
  const auto fatal = library_.fatal_error(handle_, details.data(), details.size());
  if (fatal != RD_KAFKA_RESP_ERR_NO_ERROR) what = fatal;
  const std::string why = library_.err2str(what);
  // Kafka denies a producer ID with the second code if the user may not write to any topic.
  if (what == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ||
      what == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED) {
    return failure(true, "the Kafka user needs the Write permission for this topic (" + why + ")");
  }
  if (what == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE) {
    return failure(true, why + ". Check that the address is a broker's, not a controller's");
  }
  if (what != RD_KAFKA_RESP_ERR__MSG_TIMED_OUT) return failure(is_lasting(what), why);
  if (retried_ != RD_KAFKA_RESP_ERR_NO_ERROR) return failure(false, library_.err2str(retried_));
  if (!failure_.text().empty()) return failure(failure_.lasting(), failure_.text());
  return failure(false, "no broker responded in time. Check that each partition has a leader");
}

}  // namespace oklog::output
