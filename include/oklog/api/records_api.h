// Matches for programs: whole records, with ids, topics and labels, a block at a time. The
// parameters are those of /store/query (query/query.h), in the URL or, where they are long, as a
// form in the body. Those that say how lines look (format, fields, summary, ...) are ignored; what
// asks for something else than records in order of time is refused: `count`, `before`, `after` and
// order=desc; of a stream `limit`, too.
//
//   GET, POST /store/records          all matches in order, then the end
//   GET, POST /store/records/follow   what comes in from now on; with `from`, what is stored from
//                                     there on before it, without a gap. It never ends by itself
//   GET /store/hours?from=&to=        a digest of each hour, which changes with every record
//                                     that is added to that hour anywhere in the cluster. Times
//                                     as in a query; they are widened to whole hours
//
//   {"floor":N,"hours":[{"hour":N,"digest":"<hex>"} ...],"answer":{...}}
//
// Hours are counted from 1970. `answer` is a summary (query/coverage.h). What ingesters hold does
// not count before a store has it, seconds later. Hours in the bucket count like those on disk. If
// topics have floors of their own, these are in "floors" (catalogue_api.h); `floor` is the lowest.
//
// The answer to the others is a row of frames (part_frames.h): begun, blocks, `covers` (what the
// answer lacks by now; of a stream every 5 s, also where nothing has come), end. A stream leaves
// out lines that come in over ten minutes after their date, and says so once, in the next `covers`;
// missing nodes are named in every one. A node that is older answers 404.
//
// Users who may see only some topics get the digests, too. These show that something has changed,
// but not what or how much.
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

// Has records, or a summary, or neither as a keep-alive.
struct records_piece {
  std::optional<batch> records;        // by id, except for late lines in a stream
  std::optional<answer_summary> said;  // the coverage so far
  bool past_given = false;             // with a stream's summary: all stored history has been sent
};

class records_answer {
 public:
  records_answer(env::scheduler& loop, http::client_response answer)
      : loop_(&loop), answer_(std::move(answer)) {}
  // The next piece; nothing at the end, after a summary of the whole. Errors: closed (it broke
  // off), timeout (silent for part_gap), corruption, cancelled.
  env::awaitable<result<std::optional<records_piece>>> next();

 private:
  env::awaitable<result<std::optional<part_frame>>> next_frame();

  env::scheduler* loop_;  // its pool decodes the blocks
  http::client_response answer_;
  part_reader frames_;
};

// `node` is the base URL, such as "http://localhost:7650". Errors: invalid (with the node's
// reason), not_found (an older version), busy (429, 503), unavailable, timeout, cancelled.
env::awaitable<result<records_answer>> ask_records(http::client by, std::string node, query q);
env::awaitable<result<records_answer>> follow_records(http::client by, std::string node, query q);

struct hour_digest {
  std::uint64_t hour = 0;  // since 1970 (base/window.h)
  hash128 digest;
  friend bool operator==(const hour_digest&, const hour_digest&) = default;
};
struct hour_digests {
  std::vector<hour_digest> hours;  // ascending; only hours with records
  std::uint64_t floor = 0;         // earlier hours have been deleted
  coverage covered;                // if partial, hours may have records that were not seen
  std::optional<topic_floors> by_topic = {};
};
// The same errors, and corruption.
env::awaitable<result<hour_digests>> ask_hours(http::client by, std::string node,
                                               std::uint64_t first_hour, std::uint64_t last_hour);

std::string to_json(const hour_digests& all);
// Validates everything. Error: corruption.
result<hour_digests> parse_hours(std::string_view json);

// What the routes need of a node. Called on the loop; each answers through `out`.
class records_service {
 public:
  virtual ~records_service() = default;
  virtual env::awaitable<void> answer_records(query q, http::responder& out) = 0;
  // q.from_given says whether stored records are wanted first.
  virtual env::awaitable<void> follow_records(query q, http::responder& out) = 0;
  // Hours since 1970, both included. The answer covers all topics. Error: cancelled.
  virtual env::awaitable<result<hour_digests>> digests_of(std::uint64_t first,
                                                          std::uint64_t last) = 0;
};

// All outlive the router. Without `lists`, list= is refused.
void add_records_routes(http::router& routes, records_service& service, const env::clock& clock,
                        list_service* lists = nullptr);

}  // namespace oklog::api
