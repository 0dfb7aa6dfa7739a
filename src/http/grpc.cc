#include "http/grpc.h"

#include <cstdint>
#include <string>
#include <utility>

#include "oklog/base/base64.h"
#include "oklog/base/bytes.h"
#include "oklog/base/percent.h"

namespace oklog::http {
namespace {

constexpr std::string_view grpc_type = "application/grpc";
// These are the formats that the handlers can decompress (see intake/unpack.h).
constexpr const char* grpc_encodings = "gzip,deflate,zstd,snappy,lz4";
// Some clients reject more than 8 KiB of metadata, and the message is encoded in it twice.
constexpr std::size_t grpc_message_bytes_max = 1024;

enum class grpc_code : std::uint8_t {
  invalid_argument = 3,
  permission_denied = 7,
  resource_exhausted = 8,
  unimplemented = 12,
  internal = 13,
  unavailable = 14,
  unauthenticated = 16,
};

grpc_code grpc_code_of(unsigned http_status) {
  switch (http_status) {
    case 401:
      return grpc_code::unauthenticated;
    case 403:
    case 421:
      return grpc_code::permission_denied;
    case 404:
    case 405:
    case 415:
      return grpc_code::unimplemented;
    case 413:
    case 414:
    case 431:
      return grpc_code::resource_exhausted;
    case 429:  // Some clients would drop the batch after RESOURCE_EXHAUSTED.
      return grpc_code::unavailable;
    case 500:
      return grpc_code::internal;
    default:
      return http_status > 500 ? grpc_code::unavailable : grpc_code::invalid_argument;
  }
}

void put_protobuf_number(std::string& out, std::uint64_t field, std::uint64_t value) {
  put_varint(out, field << 3U);
  put_varint(out, value);
}

void put_protobuf_bytes(std::string& out, std::uint64_t field, std::string_view bytes) {
  put_varint(out, field << 3U | 2U);
  put_varint(out, bytes.size());
  out.append(bytes);
}

// Returns a google.rpc.Status whose details are a google.rpc.RetryInfo, in unpadded base64.
std::string status_with_retry_info(std::string_view message, std::uint64_t retry_seconds) {
  std::string delay;
  put_protobuf_number(delay, 1, retry_seconds);
  std::string retry_info;
  put_protobuf_bytes(retry_info, 1, delay);
  std::string detail;
  put_protobuf_bytes(detail, 1, "type.googleapis.com/google.rpc.RetryInfo");
  put_protobuf_bytes(detail, 2, retry_info);
  std::string status;
  put_protobuf_number(status, 1, static_cast<std::uint64_t>(grpc_code::unavailable));
  put_protobuf_bytes(status, 2, message);
  put_protobuf_bytes(status, 3, detail);
  std::string text;
  append_base64(text, status);
  text.erase(text.find_last_not_of('=') + 1);
  return text;
}

// Truncates between characters, because protobuf rejects a string that is not valid UTF-8.
std::string_view truncate_grpc_message(std::string_view text) {
  if (text.size() <= grpc_message_bytes_max) return text;
  std::size_t size = grpc_message_bytes_max;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xc0U) == 0x80U) --size;
  return text.substr(0, size);
}

whole_response empty_grpc_response() {
  whole_response response;
  response.status = 200;
  response.headers = {{"Content-Type", std::string(grpc_type)},
                      {"grpc-accept-encoding", grpc_encodings}};
  return response;
}

}  // namespace

bool is_grpc(const request& r) {
  const std::string_view type = r.header("Content-Type").value_or("");
  // This excludes application/grpc-web, which is a different protocol.
  return same_name(type.substr(0, type.find_first_of("+; ")), grpc_type);
}

std::optional<refusal> unwrap_grpc_message(request& call) {
  constexpr refusal not_one_message{400, "a gRPC call must contain exactly one complete message"};
  if (call.body.size() < grpc_prefix_bytes) return not_one_message;
  std::size_t length = 0;
  for (const char byte : std::string_view(call.body).substr(1, grpc_prefix_bytes - 1)) {
    length = length << 8U | static_cast<unsigned char>(byte);
  }
  const char flag = call.body.front();
  if (length != call.body.size() - grpc_prefix_bytes || (flag != 0 && flag != 1)) {
    return not_one_message;
  }
  std::erase_if(call.headers,
                [](const header& h) { return same_name(h.name, "Content-Encoding"); });
  if (flag == 1) {
    std::string encoding(call.header("grpc-encoding").value_or(""));
    if (encoding.empty() || same_name(encoding, "identity")) {
      return refusal{400, "the gRPC message is compressed, but grpc-encoding names no format"};
    }
    call.headers.push_back({"Content-Encoding", std::move(encoding)});
  }
  call.body.erase(0, grpc_prefix_bytes);
  return std::nullopt;
}

void infer_grpc_from_path(request& r) {
  if (r.header("Content-Type") || !r.path.starts_with("/opentelemetry.proto.collector.")) return;
  r.headers.push_back({"Content-Type", std::string(grpc_type)});
}

void repeat_grpc_status(whole_response& response) {
  response.headers.insert(response.headers.end(), response.trailers.begin(),
                          response.trailers.end());
  response.trailers.clear();
  for (const header& h : response.headers) {
    if (h.name.starts_with("grpc-status") || h.name == "grpc-message")
      response.trailers.push_back(h);
  }
}

whole_response grpc_success(std::string_view message) {
  whole_response response = empty_grpc_response();
  response.body.push_back('\0');
  for (const unsigned shift : {24U, 16U, 8U, 0U}) {
    response.body.push_back(static_cast<char>(message.size() >> shift));
  }
  response.body.append(message);
  response.trailers.push_back({"grpc-status", "0"});
  return response;
}

whole_response grpc_error(unsigned http_status, std::string_view sentence,
                          std::uint64_t retry_seconds) {
  const grpc_code code = grpc_code_of(http_status);
  const std::string_view message = truncate_grpc_message(sentence);
  whole_response response = empty_grpc_response();
  response.headers.push_back({"grpc-status", std::to_string(static_cast<unsigned>(code))});
  response.headers.push_back(
      {"grpc-message", percent_encode(message, " !\"#$&'()*+,/:;<=>?@[\\]^`{|}")});
  if (code == grpc_code::unavailable) {
    response.headers.push_back(
        {"grpc-status-details-bin", status_with_retry_info(message, retry_seconds)});
  }
  return response;
}

}  // namespace oklog::http
