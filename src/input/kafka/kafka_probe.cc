#include "input/kafka/kafka_probe.h"

#include <array>
#include <span>

#include "oklog/base/hash.h"

namespace oklog::input {
namespace {

constexpr int time_lookup_ms = 1000;

const std::vector<kafka_setting> probe_settings = {
    {"enable.auto.commit", "false"},
    {"enable.partition.eof", "true"},
    {"auto.offset.reset", "error"},
    // Fetch as little as possible. A broker still returns a batch that exceeds this size.
    {"queued.min.messages", "1"},
    {"max.partition.fetch.bytes", "16384"},
    {"fetch.min.bytes", "1"},
    {"log.queue", "false"},
};

void discard_probe_log(const rd_kafka_t*, int, const char*, const char*) {}

std::string_view bytes_at(const void* data, std::size_t size) {
  return data == nullptr ? "" : std::string_view(static_cast<const char*>(data), size);
}

}  // namespace

// The hash is saved in the spool, so its definition must not change.
kafka_landmark landmark_of(const kafka_library& library, const rd_kafka_message_t& message) {
  auto hash = static_cast<std::uint64_t>(library.message_timestamp(&message, nullptr));
  hash = xxh3_64(bytes_at(message.key, message.key_len), hash);
  return {message.offset, xxh3_64(bytes_at(message.payload, message.len), hash)};
}

result<std::unique_ptr<kafka_probe>> kafka_probe::open(const kafka_library& library,
                                                       std::vector<kafka_setting> settings) {
  settings.insert(settings.end(), probe_settings.begin(), probe_settings.end());
  std::unique_ptr<kafka_probe> made(new kafka_probe(library, settings));
  TRY_LET(rd_kafka_conf_t* const conf, make_kafka_conf(library, settings));
  library.conf_set_opaque(conf, made.get());
  library.conf_set_error_cb(conf, &kafka_probe::on_error);
  library.conf_set_log_cb(conf, &discard_probe_log);
  std::array<char, kafka_why_bytes_max> why{};
  made->handle_ = library.make(RD_KAFKA_CONSUMER, conf, why.data(), why.size());
  if (made->handle_ == nullptr) {
    library.conf_destroy(conf);
    return fail(errc::invalid, "librdkafka: " + std::string(why.data()));
  }
  (void)library.poll_set_consumer(made->handle_);
  return made;
}

kafka_probe::~kafka_probe() {
  if (handle_ != nullptr) destroy_consumer(library_, handle_);
}

void kafka_probe::on_error(rd_kafka_t*, int code, const char* why, void* self) {
  static_cast<kafka_probe*>(self)->failure_.note(code, why);
}

void kafka_probe::request(const kafka_partition_key& of, std::int64_t offset) {
  change(library_.incremental_assign, of, offset);
}

void kafka_probe::cancel(const kafka_partition_key& of) {
  change(library_.incremental_unassign, of, RD_KAFKA_OFFSET_INVALID);
}

void kafka_probe::change(decltype(kafka_library::incremental_assign) how,
                         const kafka_partition_key& of, std::int64_t offset) {
  const kafka_list one = list_of(library_, of.first, of.second, offset);
  rd_kafka_error_t* const failed = how(handle_, one.get());
  if (failed == nullptr) return;
  failure_.note(library_.error_code(failed), library_.error_string(failed));
  library_.error_destroy(failed);
}

std::map<kafka_partition_key, std::int64_t> kafka_probe::offsets_at(
    const std::map<kafka_partition_key, std::int64_t>& times) {
  const kafka_list list(library_.topic_partition_list_new(static_cast<int>(times.size())),
                        library_.topic_partition_list_destroy);
  for (const auto& [at, ms] : times) {
    library_.topic_partition_list_add(list.get(), at.first.c_str(), at.second)->offset = ms;
  }
  std::map<kafka_partition_key, std::int64_t> offsets;
  const auto outcome = library_.offsets_for_times(handle_, list.get(), time_lookup_ms);
  if (outcome != RD_KAFKA_RESP_ERR_NO_ERROR) return offsets;
  for (const auto& p : std::span(list->elems, static_cast<std::size_t>(list->cnt))) {
    if (p.err == RD_KAFKA_RESP_ERR_NO_ERROR)
      offsets[kafka_partition_key{p.topic, p.partition}] = p.offset;
  }
  return offsets;
}

std::optional<kafka_probe::response> kafka_probe::poll() {
  while (rd_kafka_message_t* const got = library_.consumer_poll(handle_, 0)) {
    std::optional<response> out = read(*got);
    library_.message_destroy(got);
    if (!out) continue;
    failure_.clear();
    cancel(out->of);
    return out;
  }
  return std::nullopt;
}

std::optional<kafka_probe::response> kafka_probe::read(const rd_kafka_message_t& message) {
  if (message.rkt == nullptr) return std::nullopt;
  const kafka_partition_key of{library_.topic_name(message.rkt), message.partition};
  switch (message.err) {
    case RD_KAFKA_RESP_ERR_NO_ERROR:
      return response{of, landmark_of(library_, message),
                      library_.message_timestamp(&message, nullptr)};
    case RD_KAFKA_RESP_ERR__PARTITION_EOF:
    case RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET:
      return response{of, std::nullopt};
    default:
      failure_.note(message.err, library_.err2str(message.err));
      return std::nullopt;
  }
}

}  // namespace oklog::input
