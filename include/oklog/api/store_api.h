// What people and programs ask of a store: /store/query and /store/stream for the whole cluster,
// /store/_query and /store/_stream for this node alone. Parameters: query/query.h.
// /store/labels says which labels there are, and what they cost (query/line_costs.h); with
// `label=NAME` of that one alone, which may be `topic`. A stream that is given `from` begins with
// what is stored from there on.
//
// /store/histogram counts the matches over time: one JSON object (query/histogram.h), exact.
//   buckets=60             so many spans of equal width
//   every=1d, zone=3600    or of this width, by clocks that are so many seconds ahead of UTC;
//                          also zone=Europe/Berlin, or with zone_changes (base/time_zone.h)
//   by=NAME, limit=10      also by the values of that field, the most frequent ones
//   progress=1             the object again and again as the search gets on, one a line, the last
//                          with "done":true
//
// /store/fields says which fields the newest matches have: `sample=1000` of them.
//   name=NAME, limit=20    how many of all matches each value of that one has
//   by=NAME                and of another one under each
//
// /store/calc computes numbers from the fields of the matches (query/calc_table.h).
//   calc=avg(bytes),count  query/calculation.h
//   by=NAME, limit=20      for each value of that field, the highest results first
//   every, zone, buckets   over time, as above
//
// /store/sorted returns the matches with the highest values of a field (query/sort/sort_table.h).
//   sort=took, limit=20    or took:asc for the lowest
//
// /store/patterns groups the matches by their shapes (query/shape_table.h).
//   sort=rare, limit=100   or frequent, or growth
//   new_since=1d           only new ones; also a time, a condition, or a value of `version`
//
// /store/sightings says which entries of `list` (list_api.h) the matches have
// (query/lists/sightings.h).
//
// GET answers 200 at once with X-Oklog-* headers, then records as they are found; what the answer
// covers stands in X-Oklog-Coverage and, once known for sure, in a trailer of the same name. HEAD
// answers the headers alone. An answer that breaks off is a reset, never a clean end.
#pragma once

#include "oklog/env/scheduler.h"
#include "oklog/env/time_zones.h"
#include "oklog/http/router.h"
#include "oklog/query/grouping.h"
#include "oklog/query/histogram.h"
#include "oklog/query/pattern_question.h"
#include "oklog/query/query.h"

namespace oklog::api {

class list_service;

enum class breadth { cluster, this_node };

struct count_ask {
  count_question asked;
  bool over_time = true;  // else in all
  histogram_axis axis;
  std::size_t values_max = 10;  // of each, in the answer
  bool progress = false;
  pattern_question patterns;  // if lines are counted by their shapes
  std::uint64_t min_lines = 0;  // See count_report.
};

// What the routes need of a node. Called on the loop; each answers through `out`.
class query_service {
 public:
  virtual ~query_service() = default;
  // Returns the log formats of the cluster. The reference stays valid when they change.
  virtual const format_set& formats() const = 0;
  virtual env::awaitable<void> answer_query(query q, breadth b, http::responder& out) = 0;
  // Fails with `conflict` if a node of the cluster is too old to sort and to compute shares.
  virtual result<> check_sorting_support(std::string_view feature) const = 0;
  virtual env::awaitable<void> answer_sorted(query q, sort_request sorting,
                                             http::responder& out) = 0;
  virtual env::awaitable<void> answer_histogram(query q, count_ask how, http::responder& out) = 0;
  virtual env::awaitable<void> answer_fields(query q, std::uint64_t sample, std::size_t values_max,
                                             http::responder& out) = 0;
  virtual env::awaitable<void> answer_stream(query q, breadth b, http::responder& out) = 0;
  virtual env::awaitable<void> answer_labels(query q, std::string name, http::responder& out) = 0;
  // As env::time_zones::named().
  virtual env::awaitable<result<env::zone_ptr>> find_zone(std::string name) = 0;
};

// Answers `r` as if its path were "/store/WORD": for "query", "histogram", "fields", "calc",
// "sorted" and "patterns". Error: also not_found, for any other word.
env::awaitable<result<>> answer_store_route(std::string_view word, query_service& service,
                                            const env::clock& clock, const http::request& r,
                                            http::responder& out, list_service* lists = nullptr);

// All outlive the router. Without `lists`, list= is refused.
void add_store_routes(http::router& routes, query_service& service, const env::clock& clock,
                      list_service* lists = nullptr);

}  // namespace oklog::api
