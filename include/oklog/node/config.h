// What a node is told when it starts: the flags of ingest, store and ingeststore, checked.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/base/time_zone.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/packet_guard.h"
#include "oklog/cluster/rules.h"
#include "oklog/env/address.h"
#include "oklog/env/net.h"
#include "oklog/ingest/ingest_log.h"
#include "oklog/node/access_options.h"
#include "oklog/query/shortcuts.h"
#include "oklog/session/greeting.h"
#include "oklog/store/bucket_options.h"
#include "oklog/store/neighbour_finder.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

// Where syslog comes in, or GELF, which is its like.
enum class syslog_way { udp, tcp, relp, local };
struct syslog_listen {
  syslog_way by = syslog_way::tcp;
  env::endpoint at;  // local: the path of a socket as its IP
  bool gelf = false;
  time_zone node_zone = {};
};
// "udp://0.0.0.0:5514", "unix:///run/oklog/log"
std::string format(const syslog_listen& l);
result<syslog_listen> parse_syslog_listen(const std::string& text);
result<syslog_listen> parse_gelf_listen(const std::string& text);

struct ingest_options {
  env::endpoint fast;
  env::endpoint durable;
  // Nobody has named that port: where another node has it, any free one will do.
  bool fast_anywhere = false;
  bool durable_anywhere = false;
  std::optional<env::endpoint> bulk;    // lines that are acknowledged once N stores have them
  std::optional<env::endpoint> otlp;    // a port that serves only OTLP
  std::optional<env::endpoint> fluent;  // Fluent Forward
  std::string fluent_key;               // a file with the key that its clients share; empty: none
  bool tls_alone = false;               // as tls_options::require, for ports that speak first
  std::vector<syslog_listen> syslog;    // and GELF
  std::string machine;                  // this one's name, for what its programs say
  // Returns the current host name, which replaces `machine`. It is null if -name was given.
  std::function<std::string()> host_name;
  std::string topic_template;  // for pushes that name no topic, such as "{namespace}"; or empty
  // The weakest acknowledgement that a push over HTTP or gRPC can get.
  session::promise min_ack = session::promise::fast;
  std::string path = "data/ingest";
  ingest::ingest_config log;
};

struct store_options {
  store_config log;
  consumer_config consume;
  std::uint8_t replication_factor = 2;               // copies of what is consumed
  std::uint8_t first_slice_bits = 0;                 // tests: k until the plan has an entry
  std::uint32_t slice_bytes = 512U << 20;            // of files in a slice, roughly (rule L9)
  duration repair_every = std::chrono::seconds(10);  // stores compare what they hold
  duration repair_after = std::chrono::minutes(10);  // a store's copies are made anew elsewhere
  // Between the yes of others and the end of a copy that is let go of (rule K13). The same in all
  // nodes.
  duration release_hold = std::chrono::minutes(2);
  // What a query takes at most to ask all stores what they hold (rule K17): an answer could lack
  // what was let go of meanwhile.
  duration round_max() const { return release_hold / 2; }
  std::uint64_t repair_bytes_per_second = 50ULL * 1024 * 1024;  // 0: any
  duration scrub_every = std::chrono::hours(7 * 24);            // 0: never
  std::uint64_t scrub_bytes_per_second = 5ULL * 1024 * 1024;    // 0: any
  // Of decoded blocks that are kept for the next search. Nothing: a tenth of the memory; 0: none.
  std::optional<std::uint64_t> cache_bytes;
  std::size_t search_blocks_max = 100'000;  // of a query, listed at once: some 50 MB
  std::size_t context_blocks_max = oklog::context_blocks_max;  // Only tests change this.
  shortcut_set disabled_shortcuts;
  // The node logs each query that takes longer than this. Zero turns the log off.
  duration slow_query = std::chrono::seconds(10);
  std::optional<bool> columns;              // nothing: as at the last start, or as the cluster does
  bool templates = false;  // True for -store.columns=all, which also sets `columns`.
  duration keep_delay = std::chrono::hours(1);  // before a shorter time on disk takes effect
  // Files are rewritten this long after the last new erasure, so that each is written once for all.
  duration erase_delay = std::chrono::seconds(20);
  // Tests: whole topics with so many lines are erased as closed ranges, although a list has room.
  std::uint64_t close_topics_from = ~0ULL;
  std::uint64_t cases_bytes_max = std::uint64_t{1} << 30;  // one copy of all open cases
  bucket::options bucket;
};

struct gossip_options {
  env::endpoint listen;             // UDP and TCP
  bool anywhere = false;            // as ingest_options::fast_anywhere
  std::string advertise;            // host or host:port; empty: found out
  std::vector<env::address> peers;  // seeds
  std::string name;                 // of the cluster (cluster/identity.h); empty: not given
  std::string keyring;              // a file; empty: plain
  cluster::encrypt_mode encrypt = cluster::encrypt_mode::require;  // where there is a keyring
  cluster::rules rules;
  // A new node without peers may have lost its disk: it waits so long for the others to find it,
  // before it begins a cluster of its own.
  duration alone_after = std::chrono::minutes(10);
};

// Sign-on: who signs the tokens of people.
struct oidc_options {
  std::string issuer;  // a URL; empty: there is no sign-on
  std::string audience;
  std::string groups_claim = "groups";
  std::string ca_file;  // for the issuer's certificate; empty: the system's authorities

  // The web UI signs users in only if it has a client ID.
  std::string client_id;
  std::string client_secret_file;  // Empty for a public client.
  std::string scopes;              // Requested in addition to the standard ones.
  std::string cli_client_id;       // The public client that "oklog login" uses.

  std::string proxy;                  // The URL of an HTTP proxy, which may contain a password.
  bool groups_from_userinfo = false;  // This applies only to the web UI's sign-in.
  bool groups_from_keys = false;      // If true, an object's keys count as groups.
};

inline constexpr std::size_t stream_memory_default = 1'000'000;

struct config {
  bool ingest = false;
  bool store = false;
  env::endpoint api;
  bool api_anywhere = false;           // as ingest_options::fast_anywhere
  bool api_local = false;              // If true, a container's port is published only on loopback.
  std::vector<std::string> api_hosts;  // names that Host may have; empty: any
  std::string page_url;                // at which people find the page; empty: this node's own
  std::string addr_file;               // where the addresses in use are written; empty: nowhere
  std::string system_name;             // the machine's host name at startup
  bool runs_as_root = false;
  duration drain_timeout = std::chrono::seconds(10);
  std::uint64_t disk_reserve = 0;                 // bytes kept free; 0: min(5 % of the disk, 1 GiB)
  cluster::formats reads = cluster::all_formats;  // tests act as an older version with fewer
  std::string site;  // what may fail as a whole, such as a zone; or empty
  // A live stream remembers this many of the lines that it has sent, to avoid repeating them.
  // Beyond that, it reports the time range in which lines may be missing or repeated (rule K46).
  std::size_t stream_memory_max = stream_memory_default;
  gossip_options gossip;
  access_options access;
  oidc_options oidc;
  tls_options tls;
  ingest_options in;
  store_options st;
};

// Limits that are not flags. Bytes unless said otherwise.
inline constexpr std::size_t connections_max = 4096;  // senders of lines, on all ports together
inline constexpr std::size_t stream_queue_max = 4 * 1024 * 1024;  // others' matches, of a stream
inline constexpr std::size_t stream_shared_max =
    32 * 1024 * 1024;                                // this node's lines, of all streams together
inline constexpr std::size_t streams_max = 256;      // clients of /store/stream
inline constexpr std::size_t queries_max = 64;       // at once; more are told 429
inline constexpr std::size_t query_parts_max = 256;  // halves of other nodes' queries
inline constexpr std::size_t stream_parts_max =
    1024;  // other nodes that follow this one's ingester

}  // namespace oklog::node
