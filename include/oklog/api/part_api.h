// What a node asks of the others to answer a query of the whole cluster: POST /ingest/_query of the
// unconsumed records of an ingester, POST /store/_query of what a store holds. The body is a form
// with the parameters of the query (query/query.h), and `hashes=1` for a count; `by=NAME` and
// `measured=NAME`, repeated, where that is one by fields (query/grouping.h). An ingester is told by
// `node=ID` whom the question is for: another one, at the address of one that is no more, gives no
// answer in its place, but a 409. A store is told by `pin=TOKEN` through which pin (pin_api.h) it
// is to read, and by `partitions=LIST` (partition_list.h) what of it: all, where that is left out.
// An unknown token is a 410. The answer, in frames (part_frames.h), begins when everything is
// pinned (rule K17).
//
// `sums=BEFORE_MS,BEGIN_MS,WIDTH_MS,SPANS`, with `sums_calc=FUNCTIONS` for a calculation, allows a
// store to count the matches before that time by itself. It may send their hashes all the same.
// It is called `uneven_sums` if the spans differ in width (histogram_axis::text()).
//
// `estimate=1` asks only for the first frame. The node confirms this with the estimate_header, and
// ends its response without reading any records. An older node sends its matches as usual.
//
// `series=QUESTION`, in place of `by`, asks for the samples of a metric query
// (query/series_question.h). `table=QUESTION` asks for a block_table (query/tables/block_table.h).
//
// `sightings=1`, in place of `by`, asks for the entries of the query's list
// (query/lists/sightings.h).
//
// POST /ingest/_stream: the same parameters, and `history=1` where `from` counts; in frames,
// without an end, the matches that the ingester takes in.
//
// What came in too long after its date is left out, and an `unread` frame says late_lines, again
// whenever there was more of it. With `late_max=MS`, and optionally `late_min=MS`, the stream has
// `late_block` and `late_tally` frames instead (late_matches.h). Nodes up to 0.6.0 ignore both.
//
// POST /ingest/_context, /store/_context: for each `near=TOPIC,STREAM,ULID,BEFORE,AFTER` (the
// stream in hexadecimal, both empty for all) the nearest records below and above the id, in any
// order, each once; at most near_bytes_max, and where that cuts it short the summary says so. A
// store is told `pin` and `partitions` here as well. A node that stops looking before it has found
// enough records reports how far it looked (pack_stops() in part_frames.h).
//
// POST /ingest/_labels, /store/_labels: what labels cost (query/line_costs.h), one JSON object;
// `label=NAME`: of that one alone. `streams=BEGIN_MS,WIDTH_MS,SPANS`: of whole streams instead, in
// these spans of time (query/stream_costs.h).
//
// Each half apart: a node that has both is asked twice, first its ingester, then its store.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "oklog/api/part_frames.h"
#include "oklog/api/partition_list.h"
#include "oklog/env/env.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"
#include "oklog/query/grouping.h"
#include "oklog/query/line_costs.h"
#include "oklog/query/query.h"
#include "oklog/query/tables/table_question.h"
#include "oklog/store/neighbour_finder.h"
#include "oklog/store/stretches.h"

namespace oklog::api {

class list_service;

enum class half { ingest, store };

// Nodes up to 0.5.0 recognize `late_lines` and `near_cut` by their text, so do not reword them.
inline constexpr std::string_view late_lines =
    "lines that came in over ten minutes after their date are not shown live: query for them";

// Of an ingester's answer with hashes: the stretches of time that cover its matches.
inline constexpr const char* queued_header = "X-Oklog-Queued";
// Of an answer from a node that knows the question in `table`.
inline constexpr const char* table_header = "X-Oklog-Table";
inline constexpr const char* estimate_header = "X-Oklog-Estimate";

// A node that sends no response header within this time counts as missing.
inline constexpr duration part_head_wait = std::chrono::seconds(5);

inline constexpr std::size_t near_asks_max = 256;
inline constexpr std::uint32_t near_records_max = 4096;  // of one ask, in each direction
inline constexpr std::size_t near_bytes_max = 4 * 1024 * 1024;
inline constexpr std::string_view near_cut = "context: more than fits one answer";

// One value of `near`, as the form has it. Error: invalid.
result<neighbour_ask> parse_near(std::string_view text);
std::string format_near(const neighbour_ask& ask);

// No other source has any of a store's matches before that time.
struct sums_ask {
  std::uint64_t before_ms = 0;
  histogram_axis axis;
  std::shared_ptr<const calculation> calc;  // may be null
};

// What one half is asked for. Pin and partitions are a store's.
struct part_ask {
  query q;
  std::string node;  // whose answer is wanted; empty: that of whoever is there
  bool hashes = false;
  bool shape_services = false;                  // the asker can read them behind the sums of shapes
  std::shared_ptr<const grouping> by;           // beside the hashes; may be null
  std::shared_ptr<const table_question> table;  // in place of `by`; may be null
  std::shared_ptr<table_memory> memory;         // for its sums, on the node that answers
  std::optional<sums_ask> sums;                 // only with hashes
  std::string pin;
  std::vector<partition> partitions;  // ascending; empty: all

  std::optional<histogram_axis> streams;  // only for costs: those of whole streams are wanted
  bool estimate_only = false;

  count_question counted() const;
};

class part_service {
 public:
  virtual ~part_service() = default;
  virtual env::awaitable<void> answer_part(part_ask what, half h, http::responder& out) = 0;
  virtual env::awaitable<void> answer_near(part_ask what, half h, std::vector<neighbour_ask> asks,
                                           http::responder& out) = 0;
  virtual env::awaitable<void> answer_live(query q, late_request late, http::responder& out) = 0;
  virtual env::awaitable<void> answer_costs(part_ask what, half h, std::string name,
                                            http::responder& out) = 0;
};

// Reads what series_question::text() has written. The question is null if only the node that asks
// can find its samples.
using series_parser = std::function<result<std::shared_ptr<const series_question>>(
    std::string_view, const format_choice&)>;
// The same for a block_question. Null if this node does not know it.
using table_parser =
    std::function<std::shared_ptr<const table_question>(std::string_view, const format_choice&)>;

// The service, the clock and the lists outlive the router. Without `lists`, list= is refused.
// half::ingest has /ingest/_stream, too.
void add_part_routes(http::router& routes, half h, part_service& service, const env::clock& clock,
                     series_parser parse_series, list_service* lists = nullptr,
                     table_parser parse_table = {});

// The answer of one half of one node. Dropping it ends the work there.
class part_answer {
 public:
  explicit part_answer(http::client_response answer) : answer_(std::move(answer)) {}
  // The next frame; nothing after `end`. Errors: closed (it broke off), timeout (silent for
  // part_gap), corruption, cancelled.
  env::awaitable<result<std::optional<part_frame>>> next();
  // Bytes that have come, of frames that are not whole, too.
  std::uint64_t heard() const { return heard_; }
  // Covers the matches of an ingester, whose first summary this is (rule L11).
  id_stretches queued(const answer_summary& first) const;
  bool knows_table() const { return answer_.header(table_header).has_value(); }
  bool is_estimate() const { return answer_.header(estimate_header).has_value(); }

 private:
  http::client_response answer_;
  part_reader frames_;
  std::uint64_t heard_ = 0;
};

// `address` is "host:port". One `by` for all questions of a query: connections, and with them
// handshakes, are shared. Success: the head has come. Errors: unavailable (refused; a status other
// than 200), timeout (2 s to connect, 5 s for the head), closed, cancelled.
env::awaitable<result<part_answer>> ask_part(http::client by, std::string address, half h,
                                             part_ask what);
struct near_answer {
  std::vector<batch> records;
  coverage covered;
  bool cut = false;  // more than near_bytes_max: less is to be asked for at once
  std::vector<neighbour_stop> stops = {};
};
// Whole. The same errors.
env::awaitable<result<near_answer>> ask_near(http::client by, std::string address, half h,
                                             part_ask what, std::vector<neighbour_ask> asks);
// Fails with `timeout` if the node sends nothing for as long as `silence`.
env::awaitable<result<said_costs>> ask_costs(http::client by, std::string address, half h,
                                             part_ask what, std::string name, duration silence);
// What an ingester takes in from now on, and before that, where q.from_given, what it holds from
// there on, unconsumed. It never ends by itself.
env::awaitable<result<part_answer>> ask_live(http::client by, std::string address, query q,
                                             late_request late = {});

}  // namespace oklog::api
