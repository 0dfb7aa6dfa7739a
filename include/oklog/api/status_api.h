// GET /-/status: the state of one node, for `oklog status` and the page. With ?nodes=1 it includes
// that of all other members, since a browser may only reach one node. The JSON is described in
// docs/reference/protocol.md ("Status"), and its fields are listed in status_api.cc.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/base/time.h"
#include "oklog/cluster/member.h"
#include "oklog/env/env.h"
#include "oklog/http/router.h"
#include "oklog/loss/entry.h"
#include "oklog/query/coverage.h"
#include "oklog/store/share.h"

namespace oklog::api {

struct disk_status {
  std::string path;
  std::uint64_t total = 0;
  std::uint64_t free = 0;
  std::uint64_t reserve = 0;
  std::optional<duration> full_in;  // at the rate at which this node fills it
  // Older nodes do not send it. The share in use, as df shows it, is used / (used + free).
  std::optional<std::uint64_t> used = {};
  std::string problem = {};  // why it cannot be written to, and what to do
};

struct ingest_status {
  std::uint64_t segments = 0;
  std::uint64_t bytes = 0;
  std::uint64_t pending = 0;
  std::uint64_t lost = 0;  // segments that cannot be read in full, including quarantined ones
  bool refused = false;    // the last write failed, and is being retried
  std::optional<wall_time> oldest;
  std::uint64_t senders = 0;        // connected now
  std::uint64_t sender_errors = 0;  // in the last minute
  double lines_a_second = 0;        // received in the last minute
};

// One sender of an input.
struct input_peer {
  std::string from;
  std::uint64_t lines = 0;
  double lines_a_second = 0;
  std::optional<duration> last;  // ago
  std::uint64_t refused = 0;
  std::string error;  // the last one, and what to do; empty: none
  std::optional<duration> error_ago;
  std::string address = {};  // The IP address of its last delivery, or empty.
};

// A port or route that receives lines.
struct input_status {
  std::string name;
  std::uint64_t connected = 0;    // now, if it has a port of its own
  std::uint64_t senders = 0;      // in the last day
  std::uint64_t lines = 0;        // since the node started
  std::uint64_t refused = 0;      // likewise
  double lines_a_second = 0;      // in the last minute
  std::optional<duration> last;   // ago
  std::vector<input_peer> peers;  // the most recent ones
};

struct store_status {
  std::uint64_t segments = 0;
  std::uint64_t bytes = 0;
  std::uint64_t partitions = 0;
  std::uint64_t records = 0;
  std::optional<wall_time> oldest;  // the start of that partition's hour
  std::optional<wall_time> newest;
  std::uint64_t trash_bytes = 0;
  std::uint64_t quarantined = 0;
  std::uint64_t damaged = 0;
  std::uint64_t unreadable = 0;              // files that could not be read at the start
  std::uint64_t missing_segments = 0;        // whose files are gone
  std::optional<duration> retention_frozen;  // after a clock jump, nothing is deleted for this long
  unsigned factor = 1;                       // as configured
  unsigned factor_in_force = 1;
  unsigned stores_alive = 1;
  bool consuming = true;
  bool lone = false;
  std::uint64_t known_partitions = 0;  // of all stores
  std::uint64_t under_replicated = 0;
  std::optional<wall_time> oldest_under_replicated;
  bool verifying = false;  // True if those partitions are only waiting to be verified.
  bool draining = false;
  std::uint64_t case_files = 0;  // of open cases, on this store
  // The number of alerts and outputs whose saved state a draining store has yet to hand over.
  std::uint64_t pending_journals = 0;
  double lines_a_second = 0;     // consumed in the last minute
};

// The bucket, as one store sees it.
struct bucket_status {
  std::string where;    // s3://BUCKET/PREFIX
  std::string problem;  // why it cannot be reached or written to, and what to do; empty: it can
  std::optional<duration> listed_ago;  // none: not listed yet, so the next five are unknown
  std::uint64_t objects = 0;
  std::uint64_t bytes = 0;
  std::optional<wall_time> oldest;  // the start of that object's hour
  std::optional<wall_time> newest;
  double dollars_a_month = 0;            // at AWS's list prices
  std::uint64_t waiting_partitions = 0;  // of this store: due for upload, and not in the bucket
  std::uint64_t waiting_bytes = 0;
  std::optional<wall_time> waiting_since;  // the start of the oldest one's hour
};

struct member_counts {
  std::uint64_t alive = 0;
  std::uint64_t suspect = 0;
  std::uint64_t dead = 0;
  std::uint64_t left_with_records = 0;
  std::vector<std::string> missing;  // at most missing_names_max of those that are not alive
};
inline constexpr std::size_t missing_names_max = 100;
inline constexpr std::size_t missing_sentences_max = 100;

// A recent client.
struct access_visit {
  std::string name;  // in the access file; may be empty
  std::string from;
  std::string does;
  duration ago{};
  std::uint64_t times = 0;
};
struct held_sender {
  std::string name;
  std::uint64_t bytes = 0;
};
struct access_status {
  bool open = false;                          // there is no access file
  std::string file_error;                     // why the current file is not in force
  std::vector<access_visit> by_open_line;     // clients that would be refused without the open line
  std::vector<std::string> without_proof;     // nodes that would be
  std::vector<access_visit> tokens_in_clear;  // sent without TLS
  std::vector<held_sender> held_back;         // senders over their limit
};

// A warning or a note. Nodes make them from the tables in node/notices.h and loss/kind_table.h.
struct notice {
  using value_map = named_values;

  std::string text;  // in English
  std::string code = {};
  value_map values = {};
};

// A notice that has this value exists only for programs. The value is the code of another notice,
// which tells people the same fact.
inline constexpr const char* covered_by_key = "covered_by";

struct node_status {
  std::string node;
  std::string role;
  std::string version;
  wall_time now;
  duration up{};
  std::string not_ready;
  std::optional<coverage>
      answers;  // what a query over everything would cover; none without a store
  member_counts members;
  std::vector<disk_status> disks;
  std::optional<ingest_status> ingest;
  std::vector<input_status> inputs;
  std::optional<store_status> store;
  std::optional<access_status> access;
  std::string agent;              // the status of the built-in agent, as JSON; empty: there is none
  std::vector<notice> attention;  // empty: all is well, as far as this node can see
  std::vector<notice> notes;      // worth knowing, but nothing is wrong
  std::optional<bucket_status> bucket;  // none without -bucket
  std::optional<store_share> share;  // none before the stores have compared, and from older nodes
  // The node's loss log. `attention` and `notes` include notices that are made from it.
  std::vector<loss::entry> losses;
};

// One entry of ?nodes=1.
struct member_status {
  cluster::member member;
  bool self = false;
  duration age{};       // of its state
  std::string said;     // its status, as JSON; empty: it gave none
  std::string failure;  // why it gave none
};

std::string to_json(const node_status& s);

// Reads the status of a node of any version. A missing or invalid field keeps its default.
node_status read_status(const json& from);

// Fetches the status of the node at `api` ("host:port"), as JSON.
env::awaitable<result<std::string>> ask_status(env::environment env, std::string api);

// Loop thread only.
class status_service {
 public:
  virtual ~status_service() = default;
  virtual node_status now() const = 0;
  virtual env::awaitable<std::vector<member_status>> all() = 0;
  // Works like all(), but does not use the responses that were collected for an earlier request.
  virtual env::awaitable<std::vector<member_status>> all_fresh() = 0;
};

// Selects all_fresh() for /-/status?nodes=1. Older nodes ignore this header.
inline constexpr const char* fresh_statuses_header = "X-Oklog-Fresh";
// The error in /-/status?nodes=1 for a node whose address leads to another node.
inline constexpr const char* other_process_failure = "a different process responds at its address";

// `service` outlives the router.
void add_status_route(http::router& routes, status_service& service);

}  // namespace oklog::api
