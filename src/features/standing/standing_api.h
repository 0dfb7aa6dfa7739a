// GET /standing returns the status of the cluster's managed outputs and alerts, and is the same on
// every node. Documents (document_api.h) of the kinds "transfer" and "alert" configure these jobs.
//
//   {"standing":[{"kind":"transfer","name":"to-es","version":"3.01K...",
//      "state":"running",              Can also be "paused", "waiting" (no node can run the job
//                                      now) or "retrying" (the destination is rejecting records).
//      "node":ULID,                    The node that runs the job.
//      "to":"es://search:9200/...",    The destination, with passwords removed.
//      "behind_s":N,                   The age of the oldest match that has not been sent yet.
//      "given":N,"given_a_second":N,   The records sent since this node took the job over.
//      "refused":N,                    Permanently rejected records, which that node keeps.
//      "refused_in":"a directory",     Their location, or empty if none are kept.
//      "error":"a sentence","error_s":N or null,
//      "alerts":[{"by":"web1","state":"firing",    Or "resolved", or "unjudged" (partial results).
//         "since":RFC 3339,"count":N,"error":""} ...]} ...],   Only alert rules have "alerts".
//    "missing":["a sentence" ...]}     The nodes that did not respond.
//
// A rule for new patterns has "shapes_known":N. Its state is "learning" until it can report
// patterns, and "begins" gives that time (RFC 3339) once there is a first line. One entry in
// "alerts" covers the last hour's new patterns. It has their "count" and the latest 20 "shapes".
//
// If matches arrived too late for a rule, it has "late":{"lines":N,"age_s":N,"from":RFC 3339,
// "to":RFC 3339,"arrived":RFC 3339}. With "late_unchecked":true, there may have been more. A rule
// has "missed":{"from":RFC 3339,"to":RFC 3339} if it may have missed an incident in that period,
// and "interrupted", with the same keys, if it has recently been unable to read all lines for a
// while.
//
// A paused alert has "paused_by", and "paused_until" if it resumes automatically. A muted alert has
// "mutes", as in its document. The response has "controls":true if the node supports these keys.
//
// A rule that is outside its working hours has "hours_begin":RFC 3339. A rule or an alert whose
// last window had fewer than "min_lines" has "too_few_lines":true. An alert may also have the
// "amount" and "reason" of its alert_record. A node that supports these keys sends
// "shares_and_hours":true.
//
// The route requires access to all topics, except that a client with the `alert` permission sees
// the alerts for its own topics. Nodes use the following routes among themselves:
//
//   GET /standing/_own             Returns the status of only the jobs that run on this node.
//   POST /standing/_end?for=ULID   Stops the jobs in {"duties":[{"kind":...,"name":...} ...]} so
//                                  that the higher-ranked node `for` can take them over. Returns
//                                  the jobs that this node is no longer running.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "features/standing/alert_rule.h"
#include "oklog/api/document_api.h"
#include "oklog/base/time.h"
#include "oklog/document/document.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

struct alert_status {
  std::string by;  // The value of the grouping field, or empty if there is none.
  std::string state;
  wall_time since;
  std::uint64_t count = 0;  // The number of matches in the window at the last evaluation.
  std::string error;        // The reason why the notification failed.
  std::vector<std::string> shapes = {};
  std::string amount = {};
  std::string reason = {};
  bool too_few_lines = false;
};

// Describes the matches that arrived too late to count.
struct late_status {
  std::uint64_t lines = 0;
  duration age{};  // The highest age that any of them had on arrival.
  wall_time from;  // The range of their timestamps.
  wall_time to;
  wall_time arrived;  // When the last of them arrived.
};

struct rule_period {
  wall_time from;
  wall_time to;
};

struct standing_status {
  std::string kind;
  std::string name;
  std::string version;
  std::string state;
  std::string node;
  std::string to;
  duration behind{};
  std::uint64_t given = 0;
  double given_a_second = 0;
  std::uint64_t refused = 0;
  std::string refused_in;
  std::string error;
  std::optional<duration> error_ago;
  std::vector<alert_status> alerts;
  std::optional<std::uint64_t> shapes_known;
  std::optional<wall_time> begins;
  std::string paused_by = {};
  std::optional<wall_time> paused_until = {};
  std::vector<standing::alert_mute> mutes = {};
  std::optional<late_status> late = {};
  bool late_unchecked = false;  // True if some late lines of the last day were not examined.
  std::optional<rule_period> missed = {};
  std::optional<rule_period> interrupted = {};
  std::optional<wall_time> hours_begin = {};
  bool too_few_lines = false;
};

struct standing_report {
  std::vector<standing_status> standing;
  std::vector<std::string> missing;
  bool controls = false;  // True if the node supports mutes, reminders and timed pauses.
  bool shares_and_hours = false;
};

std::string to_json(const standing_report& r);
// Treats missing and invalid fields as empty. Returns `corruption` if the list of jobs is missing.
result<standing_report> parse_standing(std::string_view json);

class standing_service {
 public:
  virtual ~standing_service() = default;
  virtual ulid node() const = 0;
  // Returns the status of all jobs in the cluster.
  virtual env::awaitable<standing_report> report() = 0;
  // Returns the status of the jobs that run on this node.
  virtual std::vector<standing_status> own() const = 0;
  // Stops the jobs in `which`, and returns those that are not running on this node afterwards.
  virtual env::awaitable<std::vector<document::title>> hand_over(
      ulid taker, std::vector<document::title> which) = 0;
};

// `service` and `documents` must outlive the router.
void add_standing_routes(http::router& routes, standing_service& service,
                         const document_service& documents);

// Fetches the status for a CLI command. `node` is the base URL. Errors: not_found (an older node),
// invalid (with the node's reason), unavailable, timeout, corruption.
env::awaitable<result<standing_report>> ask_standing(http::client by, std::string node);

// Calls the job API of other nodes. Errors: conflict (a different node is at that address),
// not_found (an older node), unavailable, timeout, closed, corruption, cancelled.
class standing_peer_client {
 public:
  explicit standing_peer_client(env::environment env);
  // Fetches the jobs of the node with ID `of` at the address `api` ("host:port").
  env::awaitable<result<standing_report>> own(std::string api, ulid of);
  env::awaitable<result<std::vector<document::title>>> end(std::string api, ulid of, ulid taker,
                                                           std::vector<document::title> which);

 private:
  http::client client_;
};

}  // namespace oklog::api
