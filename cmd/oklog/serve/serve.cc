// oklog ingest, store, ingeststore: flags -> config -> node.

#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <optional>

#include "cmd/oklog/config_flags.h"
#include "cmd/oklog/config_watch.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/forward/local_flags.h"
#include "cmd/oklog/ignored_config.h"
#include "cmd/oklog/log_flags.h"
#include "cmd/oklog/machine_name.h"
#include "cmd/oklog/machine_zones.h"
#include "cmd/oklog/mask_flags.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/serve/node_bucket_flags.h"
#include "cmd/oklog/serve/oidc_flags.h"
#include "cmd/oklog/serve/welcome.h"
#include "cmd/oklog/verbs.h"
#include "oklog/access/network.h"
#include "oklog/base/byte_count.h"
#include "oklog/base/log.h"
#include "oklog/base/text.h"
#include "oklog/cluster/identity.h"
#include "oklog/cluster/node_name.h"
#include "oklog/cluster/sites.h"
#include "oklog/env/address.h"
#include "oklog/env/container.h"
#include "oklog/env/real.h"
#include "oklog/http/url.h"
#include "oklog/node/access_options.h"
#include "oklog/record/splitter.h"
#include "oklog/record/topic.h"
#include "oklog/record/topic_template.h"
#include "server/node.h"

namespace oklog::cmd {

// The flags of a node for TLS.
void declare_tls(flags& f, node::tls_options& tls);
// Nothing, or the exit code: everything has been said.
std::optional<int> check_tls(const flags& f, const node::tls_options& tls);

// The flags of a node that say who may come in.
void declare_access(flags& f, node::access_options& access);
// Nothing, or the exit code: everything has been said.
std::optional<int> check_access(const flags& f, const node::access_options& access);

namespace {

constexpr std::uint16_t cluster_port = 7659;
constexpr std::uint64_t open_files_wanted = 16 * 1024;
constexpr std::uint64_t factor_max = 16;
constexpr std::uint64_t segment_target_min = 64 * 1024;
// With filters and footer far below what other stores take as one piece.
constexpr std::uint64_t segment_target_max = piece_bytes_max / 2;

// What the flags say, in their own types.
struct serve_flags {
  flags f;
  node::config config;
  std::string listen;
  std::string api = "tcp://:7650";
  std::string fast = "tcp://:7651";
  std::string durable = "tcp://:7652";
  std::string bulk = "tcp://:7653";
  std::vector<std::string> syslog;
  std::vector<std::string> gelf;
  std::string otlp;
  std::string fluent;
  std::string min_ack = "fast";
  std::string cluster = "tcp://:7659";
  std::string encrypt = "require";
  std::vector<std::string> peers;
  std::string filesystem = "real";
  std::string topic_mode = "static";
  std::string topic_flag;  // Go's names differ between ingest and ingeststore
  std::string topic_mode_flag;
  std::uint64_t consumers = 1;
  std::uint64_t buffer_size = 1024 * 1024;
  std::uint64_t replication_factor = 2;
  std::string retain_size = "0";
  std::string cache;
  std::string columns;
  std::string disabled_shortcuts;
  node_bucket_flags bucket;
  text_rules masks;
  bool ui_local = false;
  log_flags logging;
  std::string file;                  // with flags
  std::optional<local_flags> local;  // what it reads of its own machine; declares -config, too

  serve_flags(const std::string& verb, const std::string& summary) : f(verb, summary) {}
};

void declare_common(serve_flags& s) {
  s.f.add("listen", s.listen,
          "listen on this IP address, or on localhost, for every port whose own flag gives no "
          "address (default: all addresses)");
  s.f.add("api", s.api, "listen address for the HTTP API");
  s.f.add_names("api.host", s.config.api_hosts,
                "host names that are allowed in HTTP requests, separated by commas (repeatable; "
                "default: any, except that a node on localhost without -access refuses unknown "
                "public names)");
  s.f.add("api.local", s.config.api_local,
          "refuse unknown public host names, as a node on localhost does, although the API listens "
          "on other addresses. Use this in a container whose port is published only on localhost. "
          "-access and -api.host replace this check");
  s.f.add("addr.file", s.config.addr_file,
          "write the listen addresses to this file once the node is ready");
  s.f.add("cluster", s.cluster, "listen address for gossip (UDP and TCP)");
  s.f.add("cluster.advertise-addr", s.config.gossip.advertise,
          "address that other nodes use to reach this node (default: detected automatically)");
  s.f.add("cluster.keyring", s.config.gossip.keyring,
          "file with one base64-encoded 32-byte key per line. The first key encrypts gossip, and "
          "any of them can decrypt it. The file is reloaded on SIGHUP");
  s.f.add("cluster.encrypt", s.encrypt,
          "how gossip uses the keyring: off (send unencrypted), send (send encrypted, but also "
          "accept unencrypted) or require (accept only encrypted)");
  s.f.add("cluster.name", s.config.gossip.name,
          "name of the cluster; nodes with different names never join each other");
  if (!s.local) {
    s.f.add("config", s.file,
            "YAML file that sets any of these flags by name, or a directory of such files; the "
            "command line takes precedence");
  }
  s.logging.declare(s.f);
  s.f.add_bytes("disk.reserve", s.config.disk_reserve,
                "disk space to keep free on each disk (0: 5% of the disk, up to 1 GiB)");
  s.f.add("drain-timeout", s.config.drain_timeout,
          "on SIGTERM, spend at most this long moving queued lines to the stores");
  s.f.add("filesystem", s.filesystem,
          "accepted only for compatibility; the value must be \"real\"");
  s.f.add("name", s.config.in.machine,
          "name of this node (default: the host name). It appears in `oklog members`, identifies "
          "the node in `oklog drain` and `oklog forget`, and is the `host` label of lines from "
          "local programs");
  s.f.add_names("peer", s.peers,
                "nodes of the cluster to join, separated by commas: host, host:port, "
                "dns+srv://name (repeatable)");
}

void declare_ingest(serve_flags& s) {
  node::ingest_options& in = s.config.in;
  s.f.add("ingest.fast", s.fast, "listen address for lines that need not survive a power failure");
  s.f.add("ingest.durable", s.durable, "listen address for lines that are synced to disk");
  s.f.add("ingest.bulk", s.bulk,
          "listen address for lines that are acknowledged only once all replicas are stored; the "
          "port is opened only if you set this flag");
  s.f.add("ingest.syslog", s.syslog,
          "listen address for syslog: udp://:5514, tcp://:5514, relp://:2514 (rsyslog's lossless "
          "protocol), unix:///run/oklog/log (repeatable)");
  s.f.add("ingest.gelf", s.gelf,
          "listen address for GELF: udp://:12201, tcp://:12201 (repeatable)");
  s.f.add("ingest.otlp", s.otlp,
          "additional listen address for OpenTelemetry logs over gRPC and HTTP, such as "
          "tcp://:4317; the -api port accepts them even without this flag");
  s.f.add("ingest.fluent", s.fluent,
          "listen address for Fluent Forward (Docker, Fluent Bit, Fluentd), such as tcp://:24224; "
          "the port is opened only if you set this flag");
  s.f.add("ingest.fluent-key", in.fluent_key,
          "file with the shared key that clients of -ingest.fluent must authenticate with");
  s.f.add("ingest.min-ack", s.min_ack,
          "weakest acknowledgement for pushes over HTTP and gRPC: fast (lines are on disk unless "
          "the push has ?ack=fast), durable (they are always on disk) or replicated (all replicas "
          "are stored, which takes about a second). Agents use their own -ack flag");
  s.f.add("ingest.path", in.path, "data directory of the ingester");
  s.f.add_bytes("ingest.max-line", in.log.receive.line_bytes_max,
                "maximum line length in bytes; longer lines are split");
  s.f.add("ingest.segment-flush-age", in.log.flush_age,
          "close a segment and make it available to the stores after this long");
  s.f.add_bytes("ingest.segment-flush-size", in.log.flush_bytes,
                "close a segment and make it available to the stores once it reaches this size");
  s.f.add("ingest.segment-pending-timeout", in.log.pending_timeout,
          "offer a segment to the stores again if the store that fetched it has not confirmed it "
          "within this time");
  const std::string dot = s.config.store ? "ingest." : "";
  s.topic_flag = dot + "topic";
  s.topic_mode_flag = dot + "topic-mode";
  s.f.add(s.topic_flag, in.log.receive.topic,
          "topic for lines that do not specify one. With a template such as {namespace} or "
          "{tenant}, Loki and OTLP lines use that label's value as their topic, and all other "
          "lines use \"default\"");
  s.f.add(s.topic_mode_flag, s.topic_mode,
          "how topics are assigned: static (all lines use the configured topic) or dynamic (the "
          "first word of each line is its topic)");
  declare_masks(s.f, s.masks);
}

void declare_store(serve_flags& s) {
  store_config& log = s.config.st.log;
  s.f.add("store.path", log.path, "data directory of the store");
  s.f.add("store.cache", s.cache,
          "memory for caching decoded blocks, which speeds up repeated searches, such as 2GB, "
          "512MiB or 0 for no cache. A second cache for indexes gets the same amount, but at least "
          "128MiB and at most 512MiB (default: a tenth of the machine's memory)");
  s.f.add("store.columns", s.columns,
          "store both structured lines and free text as columns (all), only structured lines (on), "
          "or no lines (off). zstdcat cannot print lines that are stored as columns. The setting "
          "is saved and applies to the whole cluster; if stores disagree, off overrides on, and on "
          "overrides all (default: the cluster's current setting, or all for a new cluster)");
  s.f.add("store.slow-query", s.config.st.slow_query,
          "log queries that take longer than this, without their search terms (0: never)");
  s.f.add_joined("store.disable-shortcuts", s.disabled_shortcuts,
                 "switch off these query shortcuts, such as prune-labels,count-index or all, to "
                 "diagnose a problem. `oklog query -explain` shows their names (repeatable)");
  s.f.add("store.segment-consumers", s.consumers, "accepted only for compatibility; has no effect");
  s.f.add_bytes("store.segment-target-size", log.compact.target_bytes,
                "merge small segments until they reach about this size");
  s.f.add("store.segment-target-age", s.config.st.consume.target_age,
          "collect lines from the ingesters for at most this long before storing them");
  s.f.add("store.segment-delay", s.config.st.consume.delay,
          "how long to wait before polling an idle ingester again");
  s.f.add_bytes("store.segment-buffer-size", s.buffer_size,
                "accepted only for compatibility; has no effect");
  s.f.add("site", s.config.site,
          "failure domain of this store, such as its zone or rack; replicas are placed in "
          "different sites");
  s.f.add("store.segment-replication-factor", s.replication_factor,
          "number of stores that keep a replica of each line");
  s.f.add("store.segment-retain", log.retention.retain,
          "delete lines after this long, unless their topic has its own retention rule (`oklog "
          "retention`)");
  s.f.add("store.segment-retain-size", s.retain_size,
          "delete the oldest partitions when stored data exceeds this size, such as 500GB, or this "
          "percentage of the disk, such as 80% (0: no limit). A topic with its own retention rule "
          "is protected while it uses less than an equal share of the limit");
  s.f.add("store.segment-purge", log.retention.purge,
          "keep deleted segments in the trash for this long");
  s.f.add("store.keep-delay", s.config.st.keep_delay,
          "delay before a shorter disk retention period set with `oklog retention` takes effect");
  s.f.add("store.erase-delay", s.config.st.erase_delay,
          "wait this long before rewriting files to remove erased lines, so that several erasures "
          "can share one rewrite");
  s.f.add_bytes(
      "store.cases-max", s.config.st.cases_bytes_max,
      "maximum total size of all open cases (`oklog case`), not counting additional replicas");
  s.f.add("store.repair-after", s.config.st.repair_after,
          "replace a store's replicas once it has been down for this long");
  s.f.add("store.scrub-every", s.config.st.scrub_every,
          "read and verify every segment at this interval (0: never)");
  s.f.add_bytes("store.repair-rate", s.config.st.repair_bytes_per_second,
                "maximum bytes per second for fetching missing replicas (0: no limit)");
  s.bucket.declare(s.f, s.config.st.bucket);
  s.f.add("ui.url", s.config.page_url,
          "public URL of the web UI, such as https://logs.example.com, used for links in alerts "
          "and for single sign-on (default: this node's own address)");
  s.f.add("ui.local", s.ui_local, "accepted only for compatibility; has no effect");
}

// Reads a number of bytes, or a percentage of the disk.
result<> read_size_limit(const std::string& verb, const std::string& text, retention_config& to) {
  if (text.ends_with('%')) {
    const std::string_view number = trim(std::string_view(text).substr(0, text.size() - 1));
    const char* const end = number.data() + number.size();
    const auto read =
        std::from_chars(number.data(), end, to.retain_percent, std::chars_format::fixed);
    if (read.ptr == end && to.retain_percent > 0 && to.retain_percent <= 100) return {};
    return fail(errc::invalid, "\"" + text +
                                   "\" is not a percentage above 0% and up to 100%. To remove the "
                                   "limit, use 0.");
  }
  const auto bytes = parse_bytes(text);
  if (!bytes) return fail(errc::invalid, bytes.error().what + ", or a percentage, such as 80%");
  to.retain_bytes = *bytes;
  if (*bytes > 0 && *bytes <= 100 && text == std::to_string(*bytes)) {
    (void)say(verb.c_str(),
              "warning: -store.segment-retain-size " + text + " means " + text +
                  " bytes, so nearly all lines will be deleted. For a percentage, write " + text +
                  "%.",
              exit_done);
  }
  return {};
}

// Values that are well written but not to be had. Nothing, or the exit code.
std::optional<int> check_values(serve_flags& s) {
  if (s.filesystem != "real") {
    return s.f.wrong("filesystem",
                     "\"" + s.filesystem + "\" is not supported; the only valid value is \"real\"");
  }
  const std::string& page = s.config.page_url;
  if (const auto url = http::parse_url(page); !page.empty() && !url) {
    return s.f.wrong("ui.url", url.error().what);
  }
  if (s.config.store && (s.replication_factor < 1 || s.replication_factor > factor_max)) {
    return s.f.wrong("store.segment-replication-factor",
                     "must be from 1 to " + std::to_string(factor_max));
  }
  s.config.st.replication_factor = static_cast<std::uint8_t>(s.replication_factor);
  const std::uint64_t target = s.config.st.log.compact.target_bytes;
  if (s.config.store && (target < segment_target_min || target > segment_target_max)) {
    return s.f.wrong("store.segment-target-size",
                     "must be from " + std::to_string(segment_target_min) + " to " +
                         std::to_string(segment_target_max) + " bytes");
  }
  const auto limit = read_size_limit(s.f.verb(), s.retain_size, s.config.st.log.retention);
  if (!limit) return s.f.wrong("store.segment-retain-size", limit.error().what);
  if (!s.cache.empty()) {
    const auto bytes = parse_bytes(s.cache);
    if (!bytes) return s.f.wrong("store.cache", bytes.error().what);
    s.config.st.cache_bytes = *bytes;
  }
  if (s.config.store && s.f.given("store.columns")) {
    if (s.columns != "all" && s.columns != "on" && s.columns != "off") {
      return s.f.wrong("store.columns", "\"" + s.columns + "\" is not valid: use all, on or off");
    }
    s.config.st.columns = s.columns != "off";
    s.config.st.templates = s.columns == "all";
  }
  const auto disabled = shortcut_set::parse(s.disabled_shortcuts);
  if (!disabled) return s.f.wrong("store.disable-shortcuts", disabled.error().what);
  s.config.st.disabled_shortcuts = *disabled;
  if (!s.config.ingest) return std::nullopt;
  const auto min_ack = session::parse_promise(s.min_ack);
  if (!min_ack) return s.f.wrong("ingest.min-ack", min_ack.error().what);
  s.config.in.min_ack = *min_ack;
  ingest::receiver_options& lines = s.config.in.log.receive;
  if (is_topic_template(lines.topic)) {
    const auto parsed = topic_template::parse(lines.topic);
    if (!parsed) return s.f.wrong(s.topic_flag, parsed.error().what);
    s.config.in.topic_template = lines.topic;
    lines.topic = default_topic;
  }
  if (!valid_topic(lines.topic))
    return s.f.wrong(s.topic_flag, "topic name \"" + lines.topic + "\" invalid");
  if (s.topic_mode != "static" && s.topic_mode != "dynamic" && s.topic_mode != "prefix") {
    return s.f.wrong(s.topic_mode_flag, "topic mode \"" + s.topic_mode +
                                            "\" invalid, must be \"static\" or \"dynamic\"");
  }
  lines.mode = s.topic_mode == "static" ? ingest::topic_mode::fixed : ingest::topic_mode::dynamic;
  if (lines.line_bytes_max < line_bytes_max_lowest ||
      lines.line_bytes_max > line_bytes_max_highest) {
    return s.f.wrong("ingest.max-line", "must be from " + std::to_string(line_bytes_max_lowest) +
                                            " to " + std::to_string(line_bytes_max_highest) +
                                            " bytes");
  }
  return std::nullopt;
}

std::optional<int> read_address(const serve_flags& s, const std::string& flag,
                                const std::string& text, std::uint16_t port, env::endpoint& out) {
  auto endpoint = env::parse_listen_address(text, port);
  if (!endpoint) return s.f.wrong(flag, endpoint.error().what);
  out = *endpoint;
  return std::nullopt;
}

std::optional<cluster::encrypt_mode> encrypt_mode_of(const std::string& text) {
  if (text == "off") return cluster::encrypt_mode::off;
  if (text == "send") return cluster::encrypt_mode::send;
  if (text == "require") return cluster::encrypt_mode::require;
  return std::nullopt;
}

std::optional<int> read_cluster(serve_flags& s) {
  node::gossip_options& g = s.config.gossip;
  if (auto code = read_address(s, "cluster", s.cluster, cluster_port, g.listen)) return code;
  for (const std::string& text : s.peers) {
    auto peer = env::parse_address(text, cluster_port);
    if (!peer) return s.f.wrong("peer", peer.error().what);
    g.peers.push_back(std::move(*peer));
  }
  if (const auto good = cluster::check_cluster_name(g.name); !good) {
    return s.f.wrong("cluster.name", good.error().what);
  }
  if (const auto good = cluster::check_site_name(s.config.site); !good) {
    return s.f.wrong("site", good.error().what);
  }
  s.config.runs_as_root = ::geteuid() == 0;
  s.config.system_name = machine_name();
  std::string& machine = s.config.in.machine;
  if (!s.f.given("name")) {
    machine = machine_name();
    s.config.in.host_name = machine_name;
  } else if (const auto good = cluster::check_node_name(machine, g.name); !good) {
    return s.f.wrong("name", good.error().what);
  }
  const auto mode = encrypt_mode_of(s.encrypt);
  if (!mode)
    return s.f.wrong("cluster.encrypt",
                     "\"" + s.encrypt + "\" is not valid: use off, send or require");
  g.encrypt = *mode;
  if (s.f.given("cluster.encrypt") && *mode != cluster::encrypt_mode::off && g.keyring.empty()) {
    return s.f.wrong("cluster.encrypt", "the value \"" + s.encrypt + "\" needs -cluster.keyring");
  }
  return std::nullopt;
}

// Puts the host of -listen into addresses such as tcp://:7650.
std::optional<int> apply_listen(serve_flags& s) {
  if (!s.f.given("listen")) return std::nullopt;
  const bool bare_v6 = s.listen.find(':') != s.listen.npos && !s.listen.starts_with('[');
  const std::string host = bare_v6 ? "[" + s.listen + "]" : s.listen;
  if (host.empty() || !env::parse_listen_address("tcp://" + host + ":0", 0)) {
    return s.f.wrong(
        "listen",
        "expected localhost or an IP address, without a port. To set the web UI's port, use -api");
  }
  bool used = false;
  const auto fill_in = [&host, &used](std::string& address) {
    const std::size_t scheme = address.find("://");
    const std::size_t at = scheme == address.npos ? 0 : scheme + 3;
    if (address.rfind(':') != at) return;
    address.insert(at, host);
    used = true;
  };
  for (auto* one : {&s.api, &s.cluster, &s.otlp, &s.fluent}) fill_in(*one);
  if (s.config.ingest) {
    for (auto* one : {&s.fast, &s.durable}) fill_in(*one);
    if (s.f.given("ingest.bulk")) fill_in(s.bulk);
  }
  std::ranges::for_each(s.syslog, fill_in);
  std::ranges::for_each(s.gelf, fill_in);
  if (used || !s.f.typed("listen")) return std::nullopt;
  return s.f.wrong("listen",
                   "has no effect, because -api and all other ports already have their own "
                   "addresses, set by flags or by variables such as OKLOG_API. Remove -listen");
}

std::optional<int> read_addresses(serve_flags& s) {
  if (auto code = apply_listen(s)) return code;
  if (auto code = read_address(s, "api", s.api, 7650, s.config.api)) return code;
  if (auto code = read_cluster(s)) return code;
  if (!s.config.ingest) return std::nullopt;
  if (auto code = read_address(s, "ingest.fast", s.fast, 7651, s.config.in.fast)) return code;
  if (auto code = read_address(s, "ingest.durable", s.durable, 7652, s.config.in.durable)) {
    return code;
  }
  for (const std::string& text : s.syslog) {
    auto at = node::parse_syslog_listen(text);
    if (!at) return s.f.wrong("ingest.syslog", at.error().what);
    s.config.in.syslog.push_back(std::move(*at));
  }
  for (const std::string& text : s.gelf) {
    auto at = node::parse_gelf_listen(text);
    if (!at) return s.f.wrong("ingest.gelf", at.error().what);
    s.config.in.syslog.push_back(std::move(*at));
  }
  if (s.f.given("ingest.otlp")) {
    env::endpoint& at = s.config.in.otlp.emplace();
    if (auto code = read_address(s, "ingest.otlp", s.otlp, 4317, at)) return code;
  }
  if (s.f.given("ingest.fluent")) {
    env::endpoint& at = s.config.in.fluent.emplace();
    if (auto code = read_address(s, "ingest.fluent", s.fluent, 24224, at)) return code;
  } else if (!s.config.in.fluent_key.empty()) {
    return s.f.wrong("ingest.fluent-key", "has no effect without -ingest.fluent");
  }
  if (!s.f.given("ingest.bulk")) return std::nullopt;
  return read_address(s, "ingest.bulk", s.bulk, 7653, s.config.in.bulk.emplace());
}

// Old scripts have these, and go on working.
void tell_useless(const serve_flags& s, logger& log) {
  constexpr std::array<const char*, 3> useless{"store.segment-consumers",
                                               "store.segment-buffer-size", "ui.local"};
  for (const char* name : useless) {
    if (!s.f.has(name) || !s.f.given(name)) continue;
    log.warn("this flag from the original OK Log has no effect any more. You can remove it",
             {{"flag", "-" + std::string(name)}});
  }
}

// Who names one port of a node runs several on this machine. The usual ones of the others may be
// taken then.
void leave_ports_open(serve_flags& s) {
  const auto given = [&s](const char* flag) { return s.f.given(flag); };
  const char* const all[] = {"api", "cluster", "ingest.fast", "ingest.durable"};
  if (std::none_of(std::begin(all), std::end(all),
                   [&](const char* flag) { return s.f.has(flag) && given(flag); })) {
    return;
  }
  s.config.api_anywhere = !given("api");
  s.config.gossip.anywhere = !given("cluster");
  if (!s.config.ingest) return;
  s.config.in.fast_anywhere = !given("ingest.fast");
  s.config.in.durable_anywhere = !given("ingest.durable");
}

// Declares, reads and checks the flags. If they are invalid, prints why and returns an exit code.
std::optional<int> read_node_flags(const std::vector<std::string>& args, serve_flags& s,
                                   configured_words& configured) {
  declare_common(s);
  if (s.config.ingest) declare_ingest(s);
  if (s.config.store) declare_store(s);
  declare_access(s.f, s.config.access);
  declare_oidc(s.f, s.config.oidc);
  declare_tls(s.f, s.config.tls);
  if (s.local) s.local->declare(s.f);
  const auto given = with_config(args, s.f, s.local.has_value());
  if (!given) return say(s.f.verb().c_str(), given.error().what, exit_usage);
  if (auto code = s.f.parse(given->args)) return *code;
  if (auto code = check_access(s.f, s.config.access)) return *code;
  if (auto code = check_oidc(s.f, s.config)) return *code;
  if (auto code = check_tls(s.f, s.config.tls)) return *code;
  if (auto code = read_masks(s.f, s.masks, s.config.in.log.receive.filter)) return *code;
  if (auto code = check_values(s)) return *code;
  if (auto code = read_addresses(s)) return *code;
  if (auto code = s.config.store ? s.bucket.read(s.f, s.config) : std::nullopt) return *code;
  configured = *given;
  return std::nullopt;
}

// Checks whether a node like `running` would accept its flags and -config as they are now.
std::optional<int> read_node_flags_again(const std::vector<std::string>& args,
                                         const serve_flags& running, configured_words& to) {
  serve_flags s(running.f.verb(), "");
  s.config.ingest = running.config.ingest;
  s.config.store = running.config.store;
  if (running.local) s.local.emplace();
  if (auto code = read_node_flags(args, s, to)) return code;
  if (auto code = s.logging.check(s.f)) return code;
  return s.local ? s.local->check(s.f, to) : std::nullopt;
}

int serve(const std::vector<std::string>& args, serve_flags& s) {
  configured_words given;
  if (auto code = read_node_flags(args, s, given)) return *code;
  leave_ports_open(s);
  env::share_one_heap();
  s.logging.only_checks = s.local && s.local->only_checks();
  std::unique_ptr<logger> log;
  if (auto code = s.logging.open(s.f, log)) return *code;
  start_log* const start =
      stderr_is_terminal() ? &start_log::wrap(log, s.logging.may_be_brief()) : nullptr;
  env::real_world world(std::move(log), node::pool_threads());
  const env::environment env = world.env();
  for (node::syslog_listen& port : s.config.in.syslog)
    port.node_zone = *machine_zones(env)->local();
  warn_of_ignored_config(env, s.f, given);
  node::process process(env, s.config);
  env::respond_to_health_checks(env, [&process] { return process.ready(); });
  std::unique_ptr<node::local_inputs> local;
  if (s.local) {
    const env::environment for_inputs = process.with_loss_log(env);
    if (auto code = s.local->apply(s.f, given, s.config, for_inputs, local)) return *code;
  }
  if (auto code = check_key_file(s.f, env.fs, s.config.st.bucket.client)) return *code;
  tell_useless(s, env.log);
  if (!s.config.st.disabled_shortcuts.empty()) {
    env.log.warn("-store.disable-shortcuts has switched off shortcuts, so queries may be slower",
                 {{"shortcuts", s.disabled_shortcuts}});
  }
  env.log.info("usable CPU cores", {{"cores", env.loop.pool_threads(env::lane::search)}});
  const std::uint64_t files = env::raise_open_files();
  env.log.info("limit of open files", {{"limit", files}});
  if (files < open_files_wanted) {
    env.log.warn(
        "the limit on open files is too low for a large store. Raise the hard limit (ulimit -Hn)",
        {{"wanted", open_files_wanted}});
  }
  std::vector<const input::input*> reading;
  if (local) {
    for (const auto& in : local->inputs) reading.push_back(in.get());
  }
  config_watch watch(env, s.f, given, local != nullptr, [&args, &s](configured_words& to) {
    return read_node_flags_again(args, s, to);
  });
  if (local) process.read_locally(std::move(*local));
  process.report_config(watch.state());
  int signals = 0;
  const auto on_signal = [&process, &signals, start](int) {
    if (signals++ > 0) std::_Exit(exit_failed);  // the second one means now
    if (start != nullptr) start->hide_info(false);
    process.stop();
  };
  const auto on_hangup = [&process, &watch, start] {
    if (start != nullptr) start->hide_info(false);
    process.reload();
    watch.reload();
  };
  if (start == nullptr) return world.run(watch.run_beside(process.run()), on_signal, on_hangup);
  starting_node starting{process, s.config, std::move(reading), *start, s.logging.file.path};
  return world.run(watch.run_beside(run_with_welcome(env.loop, std::move(starting))), on_signal,
                   on_hangup);
}

}  // namespace

int run_ingest(const std::vector<std::string>& args) {
  serve_flags s("ingest",
                "Runs an ingester, which receives lines on the fast and durable ports and keeps "
                "them until they have been moved to the stores.");
  s.config.ingest = true;
  return serve(args, s);
}

int run_store(const std::vector<std::string>& args) {
  serve_flags s(
      "store",
      "Runs a store, which fetches lines from the ingesters, stores them and runs queries.");
  s.config.store = true;
  return serve(args, s);
}

int run_ingeststore(const std::vector<std::string>& args) {
  serve_flags s("ingeststore",
                "Runs a node that receives, stores and searches logs. It combines an ingester and "
                "a store, so it is all that you need on a single machine. With -file, -journal or "
                "another input, it also reads this machine's logs, as `oklog forward` does.");
  s.config.ingest = true;
  s.config.store = true;
  s.local.emplace();
  return serve(args, s);
}

void declare_access(flags& f, node::access_options& access) {
  f.add("access", access.file,
        "access control file, which is reloaded when it changes; add entries with `oklog token`. "
        "Without this file, everyone has full access");
  f.add_names("proxy", access.proxies,
              "networks of trusted proxies, such as 10.1.0.0/16, separated by commas (repeatable). "
              "Proxies may use X-Forwarded-For, and the PROXY protocol on syslog and GELF ports");
  for (std::size_t at = 0; at < access.own_key.size(); at += sizeof(std::uint64_t)) {
    const std::uint64_t random = env::system_entropy();
    std::memcpy(access.own_key.data() + at, &random, sizeof random);
  }
}

std::optional<int> check_access(const flags& f, const node::access_options& access) {
  for (const std::string& proxy : access.proxies) {
    if (access::parse_network(proxy)) continue;
    return f.wrong("proxy", "\"" + proxy + "\" is not a network such as 10.1.0.0/16");
  }
  return std::nullopt;
}

void declare_tls(flags& f, node::tls_options& tls) {
  f.add("tls.cert", tls.cert,
        "PEM file with this node's certificate chain, which lets all ports except -cluster accept "
        "TLS as well as plain connections; TLS files are reloaded when they change");
  f.add("tls.key", tls.key,
        "PEM file with the certificate's private key (default: the -tls.cert file)");
  f.add("tls.ca", tls.ca,
        "PEM file with the certificate authorities that verify other nodes and clients, which can "
        "then authenticate with a certificate (default: those that this system trusts)");
  f.add("tls.require", tls.require, "refuse connections without TLS");
}

std::optional<int> check_tls(const flags& f, const node::tls_options& tls) {
  // A store asks ingesters, its own too, and would be refused itself.
  if (tls.require && !tls.cert.empty() && tls.ca.empty()) {
    return f.wrong("tls.require",
                   "requires -tls.ca, because nodes will connect to each other and to themselves "
                   "over TLS. Set -tls.ca to the authority that issued their certificates");
  }
  if (!tls.cert.empty()) return std::nullopt;
  constexpr const char* missing = "requires a certificate. Specify one with -tls.cert";
  if (!tls.key.empty()) return f.wrong("tls.key", missing);
  if (tls.require) return f.wrong("tls.require", missing);
  return std::nullopt;
}

}  // namespace oklog::cmd
