// Translates between gRPC calls with one message and ordinary HTTP requests and responses, so that
// a route's handler can serve both. These functions do no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "oklog/http/gate.h"
#include "oklog/http/responder.h"

namespace oklog::http {

// A message is preceded by a compression flag and its length.
inline constexpr std::size_t grpc_prefix_bytes = 5;

bool is_grpc(const request& r);

// Replaces the body of `call` with its message, and declares the message's compression in
// Content-Encoding. Returns a refusal unless the body is exactly one message.
std::optional<refusal> unwrap_grpc_message(request& call);

// Marks a request as a gRPC call if only its path shows that it is one. Use this for a request
// whose headers were rejected, and may therefore be incomplete.
void infer_grpc_from_path(request& r);

// Repeats the status so that it is both in the headers and in the trailers.
void repeat_grpc_status(whole_response& response);
whole_response grpc_success(std::string_view message);
// Returns a response without a body, whose headers carry the equivalent of `http_status`. After a
// temporary failure, the client is asked to wait for `retry_seconds`.
whole_response grpc_error(unsigned http_status, std::string_view sentence,
                          std::uint64_t retry_seconds = 1);

}  // namespace oklog::http
