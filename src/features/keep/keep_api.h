// Defines the routes that show, preview and change retention by topic. Each rule is a document of
// the kind "keep". The JSON is described in docs/reference/protocol.md ("Retention by topic").
//
//   GET /-/keep
//       Lists the topics that the client may see, with their retention periods and sizes.
//   GET /-/keep/plan?topic=T&disk=D[&bucket=B]
//       Previews the rule. With remove=1 instead of the periods, previews removing the rule.
//   PUT /-/keep?topic=T&disk=D[&bucket=B][&anyway=1]
//   DELETE /-/keep?topic=T[&anyway=1]
//       Responds with the plan and status 200 if saved, or 409 if an error or warning blocks it.
//   GET /-/keep/_own[?usage=1[&topic=T&disk=D&bucket=B]]
//       Returns one store's rules and disk usage. Only other nodes call this route.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "oklog/api/status_api.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"
#include "oklog/store/keep_rules.h"

namespace oklog::api {

// A shorter retention period that has not taken effect yet.
struct pending_time {
  std::string where;  // "disk" or "bucket"
  duration to{};
  duration in{};
  friend bool operator==(const pending_time&, const pending_time&) = default;
};

struct kept_topic {
  std::string topic;
  std::optional<keep_time> rule;  // The saved rule. Unset if the topic uses the default.
  keep_time in_force;
  std::vector<pending_time> pending;   // Earliest first, for the disk and then the bucket.
  std::string undo;                    // The command that cancels the pending changes.
  std::optional<keep_time> undo_rule;  // The rule that `undo` sets. Unset if it removes the rule.
  std::uint64_t disk_bytes = 0;        // Includes all replicas, but not the trash.
  std::optional<wall_time> disk_since;
  std::uint64_t bucket_bytes = 0;  // An estimate if several topics share objects.
  std::optional<wall_time> bucket_since;
  double dollars_a_month = 0;
  std::uint64_t bytes_a_day = 0;  // Daily growth on disk, including all replicas.
};

struct keep_list {
  keep_time others;
  std::string bucket;  // Empty if there is no bucket.
  bool in_force = true;
  std::vector<std::string> waits_for;  // The nodes that must be upgraded first.
  std::vector<std::string> missing;    // One message for each store whose data is missing.
  std::vector<kept_topic> topics;      // Sorted by name.
};

struct keep_change {
  std::string topic;
  std::optional<keep_time> rule;  // If unset, the rule is removed.
  bool anyway = false;            // If true, save the change despite warnings.
};

// Describes how a change affects lines that are already on disk, which expire with their partition.
struct stored_lines {
  std::uint64_t bytes = 0;
  std::optional<wall_time> until;   // The time when the last of these lines expires.
  std::uint64_t overdue_bytes = 0;  // Partitions that expire as soon as the change takes effect.
  std::uint64_t shared_bytes = 0;   // The part of `bytes` kept longer by other topics' retention.
  std::uint64_t held_bytes = 0;     // Other topics' bytes kept longer by this topic's retention.
};

// Counts a topic's lines, on disk and in the bucket, that will outlast its new rule because they
// share a partition with topics that have longer retention.
struct outlasting_lines {
  std::uint64_t lines = 0;          // The number of such lines on disk.
  std::uint64_t overdue_lines = 0;  // How many of `lines` are older than the new period.
  std::uint64_t objects = 0;        // The number of such objects in the bucket.
  std::optional<wall_time> until;   // The time when the last of these lines expires.
};

// The storage that a topic uses in the steady state.
struct keep_cost {
  std::uint64_t disk_bytes = 0;  // Includes all replicas and the trash.
  std::uint64_t bucket_bytes = 0;
  double dollars_a_month = 0;
};

struct keep_plan {
  std::string topic;
  bool saved = false;
  bool removes = false;
  keep_time before;  // The retention periods currently in effect.
  keep_time after;
  std::optional<notice> refusal;
  std::vector<notice> objections;
  std::vector<notice> notes;
  std::uint64_t bytes_a_day = 0;
  // The period over which `bytes_a_day` was measured. 0 if there are no recent lines.
  duration measured{};
  keep_cost cost_before;
  keep_cost cost_after;
  duration trash{};
  std::uint64_t disk_free_bytes = 0;
  bool fits = true;
  keep_time delay;  // The delay before each new retention period takes effect.
  stored_lines stored;
  // The number of objects that would be deleted from the bucket sooner. Unset if this is unknown.
  std::optional<std::uint64_t> shortened_objects;
};

// The size of a topic on one store's disk and in that store's view of the bucket.
struct topic_usage {
  std::string topic;
  std::uint64_t disk_bytes = 0;
  std::optional<wall_time> disk_since;
  std::uint64_t recent_bytes = 0;  // Bytes from the last week.
  std::optional<wall_time> recent_since;
  std::uint64_t bucket_bytes = 0;
  std::optional<wall_time> bucket_since;
};

// The state of a topic's retention rule on one store.
struct rule_state {
  std::string topic;
  std::string version;  // The version of the rule's document.
  duration known_for{};
  keep_time in_force;
  std::vector<pending_time> pending;
};

struct store_keeping {
  keep_time others;
  keep_time delay;  // The delay before a shorter retention period takes effect.
  duration trash{};
  std::string bucket;
  std::vector<std::string> waits_for;
  std::vector<rule_state> rules;
  // The following fields are set only with usage=1.
  unsigned copies = 1;
  std::uint64_t free_bytes = 0;
  std::uint64_t capacity_bytes = 0;  // The store's maximum size, including its trash.
  std::vector<topic_usage> usage;
  // The following fields describe the requested topic.
  stored_lines stored;
  outlasting_lines outlasting;
  std::optional<std::uint64_t> shortened_objects;  // Unset until the store has listed the bucket.
};

struct retention_request {
  bool usage = false;
  std::string topic;  // Empty if no particular topic is requested.
  keep_time time;     // The proposed rule. A disk period of 0 means the default.
};

std::string to_json(const keep_list& list);
std::string to_json(const keep_plan& plan);
std::string to_json(const store_keeping& store);
// Missing or invalid keys keep their defaults. Unrelated text fails with errc::corruption.
result<keep_list> parse_keep_list(std::string_view text);
result<keep_plan> parse_keep_plan(std::string_view text);
// Parses strictly, because deletions may depend on the result. Fails with errc::corruption.
result<store_keeping> parse_store_keeping(std::string_view text);

// Parses a change from user input. `bucket` may be empty, and an empty `disk` removes the rule.
// Fails with errc::invalid and a message that describes the expected input.
result<keep_change> read_keep_change(std::string_view topic, std::string_view disk,
                                     std::string_view bucket);

// Use only on the event loop. Methods fail with errc::unavailable if no store responds.
class keep_service {
 public:
  virtual ~keep_service() = default;
  virtual ulid node() const = 0;
  virtual env::awaitable<result<keep_list>> list() = 0;
  // Fails with errc::not_found if asked to remove a rule that does not exist.
  virtual env::awaitable<result<keep_plan>> plan(keep_change change) = 0;
  // The returned plan shows whether the change was saved. May fail like document_service::write().
  virtual env::awaitable<result<keep_plan>> save(const http::request& by, keep_change change) = 0;
  // Fails with errc::not_found if this node has no store.
  virtual env::awaitable<result<store_keeping>> own(retention_request what) = 0;
};

// `service` must outlive the router.
void add_keep_routes(http::router& routes, keep_service& service);

// Builds the request that saves a change or, with `dry_run`, previews it. `node` is the base URL.
http::client_request keep_request(const std::string& node, const keep_change& change, bool dry_run);

// Queries the store `of` at `api` ("host:port"). Fails with conflict if another node is at that
// address, not_found if the store is too old, or unavailable, timeout, closed, corruption or
// cancelled.
env::awaitable<result<store_keeping>> ask_keeping(env::environment env, std::string api, ulid of,
                                                  retention_request what);

}  // namespace oklog::api
