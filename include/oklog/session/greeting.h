// Implements the handshake that begins a session (docs/reference/protocol.md, "Sessions"):
//
//   OKLOG/2 ack=durable enc=blocks
//   OK window=8388608 maxline=1048576 time=... since=... node=... sessions=3 ingesters=...
//
// Each line consists of NAME=VALUE pairs with percent-encoded values. Unknown names are ignored, so
// that later versions can add new ones.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/ulid.h"
#include "oklog/record/labels.h"

namespace oklog::session {

inline constexpr std::string_view greeting_begin = "OKLOG/2 ";
// A sender uses this deliberately invalid greeting to check that the other end understands
// greetings before it sends its token.
inline constexpr std::string_view probe_greeting = "OKLOG/2 enc=none\n";
inline constexpr std::string_view probe_refusal = "enc=none only checks the protocol version";
// The size limit for a protocol line, including its newline. It does not apply to log lines.
inline constexpr std::size_t line_bytes_max = 16ULL * 1024;

// Limits on the streams that one session may announce. Exceeding either causes reason::too_large.
inline constexpr std::size_t streams_max = 16'384;
inline constexpr std::size_t stream_lines_bytes_max = 4ULL * 1024 * 1024;
// Larger blocks are rejected. A block with `block_bytes_target` bytes of text, or with one long
// record, is always below this limit.
inline constexpr std::uint64_t wire_block_bytes_max = 8ULL * 1024 * 1024;

// The durability of acknowledged lines. They survive a process crash (fast), a machine crash
// (durable), or the loss of N - 1 stores (replicated). Stronger promises compare greater.
enum class promise { of_the_port, fast, durable, replicated };
// Parses the value of a flag. Fails with a message that lists the valid names.
result<promise> parse_promise(std::string_view name);

enum class encoding { lines, blocks };

// The topic and labels of a stream. They never change.
struct origin {
  std::string topic;  // If empty (encoding::lines only), the topic is chosen as for plain lines.
  labels_ptr labels;  // Never null after parsing.
};

struct greeting {
  promise ack = promise::of_the_port;
  encoding enc = encoding::lines;
  std::string token;
  origin from;                 // For encoding::lines. Blocks announce each stream separately.
  bool wants_updates = false;  // True if the sender accepts further welcomes during the session.
  bool has_labels = false;     // True if the sender has labels, which plain lines would lose.
};
// Returns the greeting with a trailing newline. REQUIRES: the labels fit within `line_bytes_max`,
// which is true for every `label_set`.
std::string format(const greeting& g);
// Parses a line without its newline. Fails with errc::invalid and a message for the sender.
result<greeting> parse_greeting(std::string_view line);

struct peer {
  ulid id;
  std::string address;  // "host:port" (IPv6 in brackets), for the same kind of port as this one.
  bool tls = false;     // True if the peer has a certificate and accepts TLS at this address.
};

// The retention periods that a sender needs in order to timestamp lines that have already expired.
struct kept_times {
  std::uint64_t others_ms = 0;  // The retention of topics without a rule. 0 means unlimited.
  // The retention of topics with a rule. If they do not all fit in a welcome, the longest periods
  // are omitted and `others_ms` is lowered, so that no topic appears to be kept longer than it is.
  std::map<std::string, std::uint64_t, std::less<>> topics;
  std::uint64_t alerts_ms = 0;  // Alerts count lines up to this age.
  friend bool operator==(const kept_times&, const kept_times&) = default;
};

// The reply to an accepted greeting. A sender that requested updates gets a new welcome whenever
// the list of ingesters or the retention periods change.
struct welcome {
  std::uint64_t window = 0;    // The maximum bytes of blocks that may be awaiting a reply.
  std::uint64_t max_line = 0;  // Longer lines are split, but blocks may hold longer records.
  std::uint64_t time_ms = 0;   // The ingester's Unix time. Senders must not use later timestamps.
  std::uint64_t since_ms = 0;  // Older lines have expired and are rejected. 0 if unknown.
  ulid node;                   // The node that replied, which may not be the expected one.
  std::uint64_t sessions = 0;  // The node's open sessions, including this one.
  std::string cluster;         // The cluster's ID, or empty if the node does not know it yet.
  // The topic for plain lines. With `dynamic_topics`, each line begins with its own topic instead.
  std::string topic;
  bool dynamic_topics = false;
  bool hears_holdings = false;  // True if the ingester supports HELD (holdings.h).
  bool hears_losses = false;    // True if the ingester supports LOSSES (losses.h).
  bool sends_updates = false;
  // Set if the sender wants updates and the node knows the retention periods.
  std::optional<kept_times> kept;
  std::vector<peer> ingesters;  // As many other ingesters as fit in the line.
};
std::string format(const welcome& w);
// Fails with errc::invalid.
result<welcome> parse_welcome(std::string_view line);

// Represents the line "STREAM <id> topic=web label.host=web1", where the ID is in decimal.
struct announcement {
  std::uint64_t stream = 0;
  origin from;
};
std::string format(const announcement& a);
result<announcement> parse_announcement(std::string_view line);

}  // namespace oklog::session
