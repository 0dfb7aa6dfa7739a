// The HTTP routes that receive lines from log shippers, and the interface that a node implements
// for them. Each route handles one protocol. The Elasticsearch routes are in elastic_api.h.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "oklog/env/scheduler.h"
#include "oklog/http/router.h"
#include "oklog/intake/delivery.h"

namespace oklog::api {

inline constexpr std::uint64_t pushed_bytes_max = 32ULL * 1024 * 1024;  // Before decompression.

// The names of the inputs that can derive a line's topic from its labels.
inline constexpr const char* loki_input = "loki";
inline constexpr const char* otlp_input = "otlp";
inline constexpr const char* tenant_header = "X-Scope-OrgID";

struct push_response {
  // 200 means that every valid entry was stored with the requested durability. Any other status
  // rejects the whole request. The client should retry after 429 and 503.
  unsigned status = 200;
  std::string why;  // The reason for a rejection.
  std::uint64_t entries = 0;
  std::vector<intake::fault> faults;  // The invalid entries, in request order.
  std::string warning;                // An optional warning about entries that were stored.
  std::uint64_t forbidden = 0;        // Entries whose topic the client may not write to. See `why`.
  std::uint64_t received_ms = 0;      // In Unix time.
  duration retry_after{};             // How long the rate limit will still reject the client.
};

// Frees the body of a request that is waiting for its replicas. If it is empty, the body is kept.
using body_release = std::function<void()>;

class intake_service {
 public:
  virtual ~intake_service() = default;
  // Performs the steps common to all formats: decompression, topic selection, access control,
  // limits and deduplication. Then waits up to 10 s until the lines are on disk, or as durable as
  // ?ack= and -ingest.min-ack require. `input` is a display name such as "loki". `decode` runs in
  // the thread pool.
  virtual env::awaitable<push_response> take(const http::request& r, std::string input,
                                             intake::decoder decode, body_release release) = 0;
};

// Calls service.take(). If the rate limit rejects the request, also sets Retry-After in `out`.
// After a success, the body of `r` may be gone, unless `needs_body` returned true after decoding.
env::awaitable<push_response> take_push(intake_service& service, const http::request& r,
                                        http::responder& out, std::string input,
                                        intake::decoder decode,
                                        std::function<bool()> needs_body = {});

// In all of the following functions, `service` must outlive the router.

// Adds POST and PUT /ingest/lines, which accept text or JSON lines from curl, scripts and shippers.
// The route responds with 200 and the number of lines once they are on disk.
//
//   topic=T           Sets the topic of all lines.
//   label.NAME=VALUE  Adds a label to all lines. `host` defaults to the sender's address.
//   time=line|now     Parses timestamps in all lines, or in none. The default is JSON lines only.
//   ack=fast          Responds before the lines are on disk.
//   ack=replicated    Responds only once the lines are replicated.
//   format=json       Responds in JSON. The Accept header can also request this.
//
// Requests from Heroku and Firehose get the response formats that those services require. This
// function also adds POST /gelf, which responds with 202.
void add_lines_route(http::router& routes, intake_service& service);

// Adds POST /loki/api/v1/push, which Promtail, Alloy, Vector, Fluent Bit and many libraries use.
// The route responds with 204 once the lines are on disk.
void add_loki_routes(http::router& routes, intake_service& service);

// Adds POST /v1/logs for OTLP over HTTP, and the gRPC method that exports logs. Responses and
// errors use the request's encoding, because collectors ignore a body that they cannot decode.
void add_otlp_route(http::router& routes, intake_service& service);
// For a node without an ingester, makes the OTLP paths explain where to send logs instead.
void explain_missing_otlp_route(http::router& routes);

}  // namespace oklog::api
