#include "oklog/intake/drains.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "intake/date_fields.h"
#include "intake/json_body.h"
#include "oklog/base/ascii.h"
#include "oklog/base/base64.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/intake/event_time.h"
#include "oklog/intake/logfmt.h"
#include "oklog/intake/syslog.h"
#include "oklog/intake/unpack.h"

namespace oklog::intake {
namespace {

bool has_binary_bytes(std::string_view body) {
  const auto is_control = [](char c) {
    return static_cast<unsigned char>(c) < ' ' && c != '\t' && c != '\n' && c != '\r' &&
           c != '\x1b';
  };
  return std::ranges::any_of(body, is_control) || !valid_utf8(body);
}

// Some clients send text with the wrong Content-Type, so also check that the body is binary.
result<> check_posted_type(std::string_view content_type, std::string_view body) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> binary_types{{
      {"protobuf", "protobuf; send OTLP to /v1/logs, and Loki pushes to /loki/api/v1/push"},
      {"msgpack", "MessagePack; send text or JSON (in Fluent Bit, set format to json_lines)"},
      {"cbor", "CBOR; send text or JSON"},
      {"avro", "Avro; send text or JSON"},
  }};
  const std::string type = fold_ascii(content_type);
  if (type.starts_with("multipart/") && trim_left(body).starts_with("--")) {
    return fail(errc::not_found,
                "this route does not accept multipart forms; send the file as the body, for "
                "example with curl -T FILE");
  }
  for (const auto& [name, advice] : binary_types) {
    if (type.find(name) == std::string::npos || !has_binary_bytes(body)) continue;
    return fail(errc::not_found, "this route does not accept " + std::string(advice));
  }
  return {};
}

// Returns the messages if the whole body consists of frames such as "11 <13>a message".
std::optional<std::vector<std::string_view>> split_counted_frames(std::string_view body) {
  std::vector<std::string_view> messages;
  for (body = trim_left(body); !body.empty(); body = trim_left(body)) {
    const auto size = take_number<std::size_t>(body);
    if (!size || *size < 3 || *size >= body.size()) return std::nullopt;
    if (!body.starts_with(" <") || !is_digit(body[2])) return std::nullopt;
    messages.push_back(body.substr(1, *size));
    body.remove_prefix(1 + *size);
  }
  return messages;
}

void add_syslog_frames(const std::vector<std::string_view>& messages, const post_options& terms,
                       delivery& to) {
  syslog_parse_options how;
  how.logplex = is_logplex(terms.content_type);
  how.dates = terms.dates == line_dates::now ? syslog_dates::ignored : syslog_dates::as_written;
  how.labels = terms.labels;
  syslog_reader reader(std::move(how));
  const std::chrono::milliseconds now(static_cast<std::int64_t>(to.now_ms()));
  reader.begin(to, "", wall_time(now));
  to.set_key(terms.frame_id);
  for (const std::string_view message : messages) reader.read(message);
}

enum class envelope_kind : std::uint8_t { none, firehose, cloudwatch, pubsub, azure, loki, otlp };

// Recognises a body that is a JSON envelope containing lines. The checks are strict, because any
// other JSON object is stored as a single line.
class drain_envelope {
 public:
  explicit drain_envelope(std::string_view body) {
    body = trim(body);
    std::string_view rest = body;
    const bool first_line_ends = trim_right(take_until(rest, '\n')).ends_with('}');
    const bool json_lines = first_line_ends && trim_left(rest).starts_with('{');
    if (body.starts_with('{') && !json_lines && json_.read(body)) kind_ = find_kind();
  }

  envelope_kind kind() const { return kind_; }
  json_body& json() { return json_; }
  // Returns the children of a top-level JSON member, or an empty range.
  json_body::range inside(std::string_view name) {
    const auto node = json_.find(json_.all(), name);
    return node ? json_.inside(*node) : json_body::range();
  }

 private:
  bool has(std::string_view name) { return json_.find(json_.all(), name).has_value(); }
  bool has_only(std::string_view name) { return has(name) && json_.next(0) == json_.all().end; }
  bool first_has(std::string_view list, std::string_view name) {
    const json_body::range all = inside(list);
    return all.first < all.end && json_.find(json_.inside(all.first), name).has_value();
  }

  envelope_kind find_kind() {
    if (has("requestId") && has("timestamp") && first_has("records", "data")) {
      return envelope_kind::firehose;
    }
    if (has("messageType") && has("logGroup") && has("logEvents")) return envelope_kind::cloudwatch;
    if (json_.text(json_.all(), "subscription").value_or("").starts_with("projects/") &&
        json_.find(inside("message"), "data")) {
      return envelope_kind::pubsub;
    }
    if (has_only("records") && first_has("records", "resourceId")) return envelope_kind::azure;
    if (has_only("streams") &&
        (first_has("streams", "values") || first_has("streams", "entries"))) {
      return envelope_kind::loki;
    }
    if (has_only("resourceLogs") && first_has("resourceLogs", "scopeLogs")) {
      return envelope_kind::otlp;
    }
    return envelope_kind::none;
  }

  json_body json_;
  envelope_kind kind_ = envelope_kind::none;
};

error envelope_on_wrong_route(envelope_kind kind) {
  if (kind == envelope_kind::loki) {
    return fail(errc::invalid, "this is a Loki push; send it to /loki/api/v1/push");
  }
  if (kind == envelope_kind::otlp) {
    return fail(errc::invalid, "this is an OTLP request; send it to /v1/logs");
  }
  return fail(errc::invalid,
              "this is a batch from Firehose, CloudWatch Logs, Pub/Sub or Azure Monitor; send it "
              "to /ingest/lines");
}

class envelope_reader {
 public:
  envelope_reader(const post_options& terms, delivery& to, firehose_progress* progress)
      : terms_(terms), to_(to), progress_(progress) {}

  result<> read(drain_envelope& from) {
    switch (from.kind()) {
      case envelope_kind::firehose:
        return read_firehose(from);
      case envelope_kind::cloudwatch:
        read_cloudwatch(from);
        return {};
      case envelope_kind::pubsub:
        return read_pubsub(from);
      case envelope_kind::azure:
        return decode_lines(from.json().written(0), terms_.dates, to_);
      default:
        return envelope_on_wrong_route(from.kind());
    }
  }

 private:
  std::uint64_t time_in(json_body& json, json_body::range object, std::string_view name) {
    if (terms_.dates == line_dates::now) return 0;
    return entry_time(json.text(object, name).value_or(""), to_);
  }

  // Decodes and decompresses the member "data". All records of a delivery share one size limit.
  result<std::string> data_in(json_body& json, json_body::range object) {
    const auto encoded = json.text(object, "data");
    std::optional<std::string> data = encoded ? from_base64(*encoded) : std::nullopt;
    if (!data) return fail(errc::invalid, "a record's data is missing or is not base64");
    const std::string packing = packing_of("", *data);
    if (packing.empty()) return std::move(*data);
    TRY_LET(std::string text, unpack(packing, *data, unpacked_bytes_left_));
    unpacked_bytes_left_ -= text.size();
    return text;
  }

  // Each record holds either lines or a batch from CloudWatch Logs.
  result<> read_firehose(drain_envelope& from) {
    json_body& json = from.json();
    const std::size_t first = progress_ != nullptr ? progress_->records : 0;
    std::string key(json.text(json.all(), "requestId").value_or(""));
    if (first > 0) key += "\n" + std::to_string(first);
    to_.set_key(key);
    const std::uint64_t sent = time_in(json, json.all(), "timestamp");
    const json_body::range records = from.inside("records");
    std::size_t position = 0;
    for (std::size_t n = records.first; n < records.end; n = json.next(n), ++position) {
      if (position < first) continue;
      const result<std::string> read = data_in(json, json.inside(n));
      const bool is_full = !read && read.error().code == errc::no_space;
      if (is_full && progress_ != nullptr && position > first) {
        *progress_ = {position, true};
        return {};
      }
      if (!read) return read.error();
      const std::string& data = *read;
      drain_envelope inner(data);
      if (inner.kind() == envelope_kind::cloudwatch) {
        read_cloudwatch(inner);
        continue;
      }
      to_.set_labels(terms_.labels);
      TRY(decode_lines(data, terms_.dates, to_, body_charset::unknown, sent));
    }
    if (progress_ != nullptr) *progress_ = {position, false};
    return {};
  }

  void read_cloudwatch(drain_envelope& from) {
    json_body& json = from.json();
    // CloudWatch Logs sends control messages only to check that the destination is reachable.
    if (json.text(json.all(), "messageType") == "CONTROL_MESSAGE") return;
    const std::string group(json.text(json.all(), "logGroup").value_or(""));
    const std::string stream(json.text(json.all(), "logStream").value_or(""));
    std::vector<label> labels{
        {std::string(source_label), group}, {"log_group", group}, {"log_stream", stream}};
    labels.insert(labels.end(), terms_.labels.begin(), terms_.labels.end());
    to_.set_labels(std::move(labels));
    const json_body::range events = from.inside("logEvents");
    for (std::size_t n = events.first; n < events.end; n = json.next(n)) {
      if (const auto message = json.text(json.inside(n), "message")) {
        to_.add(*message, time_in(json, json.inside(n), "timestamp"));
      } else {
        to_.refuse("a log event has no message");
      }
    }
  }

  result<> read_pubsub(drain_envelope& from) {
    json_body& json = from.json();
    const json_body::range message = from.inside("message");
    TRY_LET(const std::string data, data_in(json, message));
    const std::string_view text = trim_right(data, "\r\n");
    std::string fields;
    const auto node = json.find(message, "attributes");
    const json_body::range attributes = node ? json.inside(*node) : json_body::range();
    for (std::size_t n = attributes.first; n < attributes.end; n = json.next(n)) {
      // Cloud Logging repeats the entry's own timestamp in this attribute.
      if (json.name(n) == "logging.googleapis.com/timestamp") continue;
      append_field(fields, json.name(n), json.value(n));
    }
    std::uint64_t ns = time_in(json, message, "publishTime");
    if (has_own_date(terms_.dates, text)) {
      event_time written(to_.now_ms());
      const auto ms = written.own_date(text);
      if (ms) ns = std::max(*ms, written.future_date()) * ns_per_ms;
    }
    to_.add(with_fields(text, fields), ns, json.text(message, "messageId").value_or(""));
    return {};
  }

  const post_options& terms_;
  delivery& to_;
  firehose_progress* progress_;
  std::uint64_t unpacked_bytes_left_ = unpacked_bytes_max;
};

}  // namespace

bool is_logplex(std::string_view content_type) {
  return fold_ascii(content_type).starts_with("application/logplex-");
}

result<> decode_posted(std::string_view body, const post_options& terms, delivery& to,
                       firehose_progress* progress) {
  TRY(check_posted_type(terms.content_type, body));
  if (terms.dates == line_dates::now) to.use_exact_arrival_time();
  if (const auto messages = split_counted_frames(body); messages && !messages->empty()) {
    add_syslog_frames(*messages, terms, to);
    return {};
  }
  if (is_logplex(terms.content_type) && !trim(body).empty()) {
    return fail(errc::invalid,
                "the body of a Logplex request must consist of syslog messages, each preceded by "
                "its length");
  }
  if (!terms.labels.empty()) to.set_labels(terms.labels);
  if (drain_envelope envelope(body); envelope.kind() != envelope_kind::none) {
    return envelope_reader(terms, to, progress).read(envelope);
  }
  return decode_lines(body, terms.dates, to, charset_of(terms.content_type));
}

result<> check_not_envelope(std::string_view body) {
  const envelope_kind kind = drain_envelope(body).kind();
  if (kind == envelope_kind::none) return {};
  return envelope_on_wrong_route(kind);
}

}  // namespace oklog::intake
