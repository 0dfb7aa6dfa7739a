// Defines the HTTP routes and the client for erasures and their receipts. All routes except the
// last require the admin permission for all topics.
//
//   POST /-/erase/find[?dry-run=1]
//     Searches for lines to erase. The query parameters, and optionally once=1, are form-encoded in
//     the body, so that the query appears in no URL or audit line (rule E13). The response is 200
//     with JSON lines: {"progress":...} periodically, then {"preview":...} or {"error":...}. Unless
//     this is a dry run, the node keeps the preview for half an hour.
//   POST /-/erase?id=ULID[&allow-partial=1]
//     Confirms a preview on the node that made it, and is safe to repeat. The erasure gets the
//     preview's ID. Returns an erase_confirmation, 404 for an unknown preview, 409 if the search
//     was partial or a node is too old, or 504 if the erasure is in effect but too few nodes have
//     saved it for it to be confirmed (rules E4 and E20).
//   POST /-/erase/end?id=ULID
//     Stops an erasure from matching new lines. Its query is deleted once all disks have been
//     searched with it. A closed range that extends into the future is shortened to the present.
//     Returns an erase_confirmation, 404 for an unknown erasure, 409 if a node is too old or the
//     closed range cannot be shortened, or 504 if too few disks have the change yet or the erasure
//     itself is not confirmed.
//   GET /-/erase[?id=ULID]
//     Returns {"erasures":[erase_receipt, ...]}, oldest first. Without `id`, the receipts omit the
//     counts by day and the disks that are already clean.
//   POST /-/erase/_own
//     Returns a node_remains to another node. The body lists IDs with commas, or is empty for all.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/erasure/erasure.h"
#include "oklog/erasure/erasure_question.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

struct erase_progress {
  std::uint64_t lines = 0;       // Lines found so far.
  std::uint64_t text_bytes = 0;  // Bytes searched so far.
};

// Describes lines that contain a condition's text, such as "user=1042", but not as a field, and
// that are therefore not erased.
struct other_lines {
  std::uint64_t lines = 0;  // Counting stops above `erasure_records_max`.
  std::string question;     // The flags of an erasure that would remove these lines.
};

// Only `found` is saved with the erasure. The rest must never be stored or logged (rule E13).
struct erase_preview {
  ulid id;
  erasure_findings found;
  std::vector<std::string> beyond_reach;  // Describes copies that the cluster cannot erase.
  std::vector<std::string> samples;       // The escaped beginnings of the first few lines.
  std::uint64_t parts =
      0;  // How many of `found.lines` are non-matching parts of a matching long line.
  std::optional<other_lines> others;
  std::optional<other_lines> spelled;  // More lines that contain the text escaped or %-encoded.
  std::optional<other_lines> hidden;   // Lines in which a log format hides a matching value.
  std::optional<other_lines> with_value;  // Further lines that contain a condition's value.
  bool once = false;
  std::vector<std::string> closed;  // Topics whose whole time range would be erased (rule E18).
};

// The error_cause of a 504 response about an erasure that is in effect but not confirmed.
inline constexpr const char* erasure_unconfirmed_cause = "erasure_unconfirmed";

struct erase_confirmation {
  ulid id;
  std::uint64_t lines = 0;
  std::vector<std::string> untold;  // Nodes that are down or did not respond.
  bool stopped = false;   // True if the erasure matches no new lines but still has its query.
  bool reopened = false;  // True if the end of a closed range (rule E18) was moved back to now.
};

// The values of location_receipt::state.
inline constexpr std::string_view erase_gone = "gone";
inline constexpr std::string_view erase_working = "working";  // Some files are not clean yet.
// The node's list of erased records is out of date or missing.
inline constexpr std::string_view erase_behind = "behind";
inline constexpr std::string_view erase_away = "away";
inline constexpr std::string_view erase_silent = "silent";  // The node is up but did not respond.
inline constexpr std::string_view erase_older = "older";    // The node's version cannot erase.

// The progress of an erasure on one node's disk or in the bucket.
struct location_receipt {
  ulid node;  // Zero for the bucket.
  std::string name;
  std::string state;
  std::optional<wall_time> away_since;
  std::uint64_t unchecked = 0;  // Files that have not been checked against the erasure yet.
  std::uint64_t holding = 0;    // Files that still contain erased lines.
  std::vector<std::string> obstacles;

  bool gone() const { return state == erase_gone; }
};

// Explains why an erasure is not confirmed yet (rules E4 and E20).
struct erase_shortfall {
  std::string reason;                // A clause that can follow "because".
  std::vector<std::string> lacking;  // The nodes that are not known to have the erasure.
};

struct erase_receipt {
  erasure_facts facts;
  // Exactly one of these two fields is set, unless the receipt comes from an older node.
  std::optional<wall_time> confirmed_at;
  std::optional<erase_shortfall> unconfirmed;
  std::string question;  // The query as flags. Empty if it was deleted or this node never had it.
  bool question_deleted = false;
  std::vector<std::string> closed;  // Topics whose whole time range is erased (rule E18).
  std::uint64_t lines = 0;          // Includes late lines.
  std::uint64_t late_lines = 0;     // How many of `lines` were added after the initial search.
  bool takes_late_lines = false;    // True if late lines are currently being erased.
  bool once = false;     // True if the query is deleted as soon as all disks have been searched.
  bool stopped = false;  // True if an admin ended the erasure but its query is still needed.
  bool full = false;     // True if a size limit prevents late lines from being erased.
  // True if changed parsing rules keep late lines from being erased (E19).
  bool other_reading = false;
  bool gone = false;  // True if the lines are gone from all disks and from the bucket.
  // True if all disks are clean except for the ingest queues, which may always hold unchecked new
  // lines. This field is not part of the JSON.
  bool settled = false;
  std::optional<erasure_end> end;
  std::uint64_t disks = 0;
  std::uint64_t gone_from = 0;  // How many of the disks are clean.
  std::vector<location_receipt> nodes;
  std::optional<location_receipt> bucket;
  std::vector<ulid> other_clusters;  // Clusters in the same bucket that were not searched.
  std::vector<std::string> beyond_reach;
};

// One node's progress on one erasure. In `disk` and `bucket`, only counts and obstacles are set.
struct erasure_on_node {
  ulid id;
  std::string list;  // The digest of the node's list of erased records.
  location_receipt disk;
  std::optional<location_receipt> bucket;
  std::optional<bool> has_question;  // Nullopt if the node's version does not support -once.
  bool settled = false;    // True if the node's disk is clean, except possibly for the queue.
  bool has_lists = false;  // True if the node has the -list file of a query, alert or output.
};
using node_remains = std::vector<erasure_on_node>;

std::string to_json(const erase_preview& preview);
std::string to_json(const erase_confirmation& done);
std::string to_json(const std::vector<erase_receipt>& receipts);

class erase_service {
 public:
  virtual ~erase_service() = default;
  // Sends the response itself, using the three functions below, unless it returns an error first.
  virtual env::awaitable<result<>> find(erasure_request what, bool dry_run,
                                        http::responder& out) = 0;
  virtual env::awaitable<result<erase_confirmation>> confirm(const http::request& by, ulid id,
                                                             bool allow_partial) = 0;
  // Fails with `not_found`, `conflict` or `timeout`.
  virtual env::awaitable<result<erase_confirmation>> end(const http::request& by, ulid id) = 0;
};
env::awaitable<result<>> begin_erase_search(http::responder& out);
env::awaitable<result<>> send_erase_progress(http::responder& out, erase_progress now);
env::awaitable<result<>> end_erase_search(http::responder& out, result<erase_preview> preview);

class receipt_service {
 public:
  virtual ~receipt_service() = default;
  // Returns the receipts of all erasures if `id` is not set. Fails with `not_found`.
  virtual env::awaitable<result<std::vector<erase_receipt>>> receipts(std::optional<ulid> id) = 0;
};
// Returns this node's progress on the given erasures, or on all erasures if `ids` is empty. Unknown
// IDs are skipped.
using remains_finder = std::function<node_remains(const std::vector<ulid>& ids)>;

// The arguments must outlive the router. Only stores serve the first four routes.
void add_erase_routes(http::router& routes, erase_service& service, receipt_service& receipts,
                      const env::clock& clock);
void add_erase_remains_route(http::router& routes, ulid node, remains_finder find);

// `api` is "host:port". Fails with `corruption` or with an error from body_by_peer().
env::awaitable<result<node_remains>> ask_remains(env::environment env, std::string api, ulid of,
                                                 std::vector<ulid> ids);

// Calls fail with `invalid`, `not_found` or `conflict` (each with the node's message), with
// `timeout` or `unavailable`, or with another connection error.
class erase_client {
 public:
  using progress_fn = std::function<void(const erase_progress&)>;

  // `base` has the form "http://host:port".
  erase_client(env::environment env, std::string base);

  env::awaitable<result<erase_preview>> find(parameters question, bool dry_run = false,
                                             progress_fn on_progress = {});
  env::awaitable<result<erase_confirmation>> confirm(ulid id, bool allow_partial = false);
  env::awaitable<result<erase_confirmation>> end(ulid id);
  env::awaitable<result<std::vector<erase_receipt>>> receipts(std::optional<ulid> id);

 private:
  env::awaitable<result<erase_confirmation>> post(std::string target);
  env::awaitable<result<http::client_response>> ask(http::method how, std::string target,
                                                    std::string body);

  http::client client_;
  std::string base_;
};

}  // namespace oklog::api
