// A binary API that returns matching records to programs in blocks, with their IDs, topics and
// labels. The parameters are those of /store/query (see query/query.h), given in the URL or as a
// form in the body. Formatting parameters (format, fields, summary, ...) are ignored. Records
// always come in time order, so `count`, `before`, `after` and order=desc are rejected. Streams
// also reject `limit`.
//
//   GET, POST /store/records          Returns all matches in order.
//   GET, POST /store/records/follow   Streams new matches indefinitely. With `from`, it first sends
//                                     the stored matches since that time, without a gap.
//   GET /store/hours?from=&to=        Returns a digest for each hour, which changes whenever any
//                                     store adds a record to that hour. The times have the same
//                                     syntax as in a query, and are rounded out to whole hours.
//
//   {"floor":N,"hours":[{"hour":N,"digest":"<hex>"} ...],"answer":{...}}
//
// Hours are counted from 1970, and `answer` is a coverage summary (see query/coverage.h). Digests
// include data in the bucket, but not records that are still queued on ingesters. "floors" lists
// any per-topic retention cutoffs (see catalogue_api.h), and `floor` is the earliest cutoff.
//
// The first two routes respond with a sequence of frames (see part_frames.h): begun, blocks,
// `covers` and end. A `covers` frame reports which data is missing so far, including any
// unreachable nodes, and a stream sends one every 5 s even when idle. A stream skips lines that
// arrive over ten minutes late, and reports this in the next `covers` frame. Old nodes return 404.
//
// Clients with restricted topics may also read the digests, because a digest reveals only that
// something changed, not what or how much.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/api/part_frames.h"
#include "oklog/base/hash.h"
#include "oklog/base/topic_floors.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"
#include "oklog/query/coverage.h"
#include "oklog/query/query.h"
#include "oklog/record/batch.h"

namespace oklog::api {

class list_service;

// One chunk of a response, which holds records, a coverage summary, or nothing (a keep-alive).
struct response_chunk {
  std::optional<batch> records;        // Sorted by ID, except for late lines in a stream.
  std::optional<answer_summary> said;  // Reports which data is missing so far.
  bool past_given = false;  // True once a stream has sent all stored records. Set with `said`.
};

class records_response {
 public:
  records_response(env::scheduler& loop, http::client_response answer)
      : loop_(&loop), answer_(std::move(answer)) {}
  // Returns the next chunk, or nullopt after the final summary. Fails with `closed` if the response
  // is cut off, `timeout` if nothing arrives for `part_gap`, `corruption` or `cancelled`.
  env::awaitable<result<std::optional<response_chunk>>> next();

 private:
  env::awaitable<result<std::optional<part_frame>>> next_frame();

  env::scheduler* loop_;  // Blocks are decoded in this scheduler's thread pool.
  http::client_response answer_;
  part_reader frames_;
};

// `node` is a base URL such as "http://localhost:7650". Both functions fail with `invalid` (with
// the node's message), `not_found` (node too old), `busy` (429, 503), `unavailable`, `timeout` or
// `cancelled`.
env::awaitable<result<records_response>> ask_records(http::client by, std::string node, query q);
env::awaitable<result<records_response>> follow_records(http::client by, std::string node, query q);

struct hour_digest {
  std::uint64_t hour = 0;  // Counted from 1970 (see base/window.h).
  hash128 digest;
  friend bool operator==(const hour_digest&, const hour_digest&) = default;
};
struct hour_digests {
  std::vector<hour_digest> hours;  // In ascending order. Empty hours are omitted.
  std::uint64_t floor = 0;         // The retention cutoff. Earlier hours have been deleted.
  coverage covered;                // If coverage is partial, the digests may omit some records.
  std::optional<topic_floors> by_topic = {};
};
// Fetches the hourly digests. Fails like ask_records(), or with `corruption`.
env::awaitable<result<hour_digests>> ask_hours(http::client by, std::string node,
                                               std::uint64_t first_hour, std::uint64_t last_hour);

std::string to_json(const hour_digests& all);
// Parses and validates a /store/hours response. Fails with `corruption` if it is malformed.
result<hour_digests> parse_hours(std::string_view json);

// The interface that a node implements for these routes. Methods are called on the event loop.
class records_service {
 public:
  virtual ~records_service() = default;
  // Returns the log formats of the cluster. The reference stays valid when they change.
  virtual const format_set& formats() const = 0;
  virtual env::awaitable<void> answer_records(query q, http::responder& out) = 0;
  // Streams new records to `out`. If q.from_given is set, stored records are sent first.
  virtual env::awaitable<void> follow_records(query q, http::responder& out) = 0;
  // Returns digests over all topics for an inclusive range of hours, counted from 1970. The only
  // possible error is `cancelled`.
  virtual env::awaitable<result<hour_digests>> digests_of(std::uint64_t first,
                                                          std::uint64_t last) = 0;
};

// All arguments must outlive the router. If `lists` is null, the list= parameter is rejected.
void add_records_routes(http::router& routes, records_service& service, const env::clock& clock,
                        list_service* lists = nullptr);

}  // namespace oklog::api
