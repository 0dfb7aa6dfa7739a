// Counts the lines that each input has accepted and rejected, to help users debug missing logs. It
// covers the ingest ports, agent sessions and shipper protocols, and passes their rejections and
// changes to the loss log. Use only on the event loop thread.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/ingest/known_senders.h"
#include "oklog/api/status_api.h"
#include "oklog/base/fill_in.h"
#include "oklog/base/metrics.h"
#include "oklog/env/env.h"
#include "oklog/env/tls.h"
#include "oklog/ingest/line_source.h"
#include "oklog/loss/kinds.h"

namespace oklog::node {

// The names of the HTTP ports, which are not inputs themselves.
inline constexpr std::string_view api_port_name = "API port";
inline constexpr std::string_view otlp_port_name = "OTLP port";

// Measures a rate over the last minute, using ten-second buckets.
class recent_rate {
 public:
  void add(std::uint64_t n, boot_time now);
  double per_second(boot_time now) const;

 private:
  static constexpr std::size_t parts = 7;  // Six full buckets and the current one.
  std::array<std::uint64_t, parts> counts_{};
  std::int64_t part_ = 0;  // The number of the current bucket, counted from boot.
  boot_time since_{};      // The time of the first add().
};

class input_stats {
 public:
  // Inputs and peers beyond these limits are counted as "others". All inputs share `peers_max`.
  static constexpr std::size_t inputs_max = 50;
  static constexpr std::size_t peers_max = 2000;
  static constexpr std::size_t name_bytes_max = 100;
  static constexpr std::size_t error_bytes_max = 300;
  // A peer is removed after it has been inactive for this long.
  static constexpr duration remembered = std::chrono::hours(24);
  // The status lists this many peers per input, sorted by last rejection and then last activity.
  static constexpr std::size_t peers_told = 10;

  input_stats(env::environment env, metrics_registry& registry)
      : env_(env), registry_(registry), known_(env) {}

  // Counts accepted lines. `input` is a name that is the same on all nodes, such as "loki" or
  // "syslog udp :5514".
  void note(std::string_view input, const sender_id& from, std::uint64_t lines,
            std::uint64_t bytes);
  // Counts a rejection. `why` should explain the fix, and must not contain data from the sender.
  // If `lines` is 0, their number is unknown and the rejection counts once.
  void note_refused(std::string_view input, const sender_id& from, std::string_view why,
                    rejection how = rejection::whole, std::uint64_t lines = 0);
  // Sets the name under which note_tls_failure() reports a TCP port. This is the name of its input,
  // unless it is an HTTP port.
  void name_port(std::uint16_t number, std::string_view name) { port_names_[number] = name; }
  void note_tls_failure(const env::tls_failure& failure);
  // Reports something that happened to a sender's lines.
  void report(loss::kind_code code, std::string_view input, const sender_id& from,
              std::uint64_t lines, named_values values = {});
  // Reports that a sender's labels were dropped or truncated because they exceeded a limit.
  void note_cut_labels(std::string_view input, const sender_id& from,
                       const std::vector<std::string>& names);
  // Makes a port appear in the status even before any lines arrive.
  void note_open(std::string_view input);
  // `change` is +1 when a connection opens and -1 when it closes.
  void note_connected(std::string_view input, int change);

  std::vector<api::input_status> now() const;
  known_senders& known() { return known_; }

 private:
  struct peer {
    std::uint64_t lines = 0;
    std::uint64_t refused = 0;  // Counts requests, messages or lines.
    std::string error;          // The most recent error, or empty.
    std::optional<boot_time> error_at;
    std::optional<boot_time> last;  // When lines last arrived.
    std::string address;            // Where they came from.
    boot_time heard{};
    recent_rate recent;
  };
  struct input {
    std::map<std::string, peer, std::less<>> peers;
    std::int64_t connected = 0;
    std::uint64_t all_lines = 0;  // Includes the lines of expired peers.
    std::uint64_t all_refused = 0;
    std::optional<boot_time> last;
    recent_rate recent;
    counter lines;
    counter bytes;
    counter refused;
  };

  input& of(std::string_view name);
  peer& of(input& in, std::string_view from);
  void forget_old();
  api::input_status status_of(const std::string& name, const input& in) const;

  env::environment env_;
  metrics_registry& registry_;
  known_senders known_;
  std::map<std::string, input, std::less<>> inputs_;
  std::map<std::uint16_t, std::string> port_names_;
  std::size_t peers_ = 0;
  boot_time cleaned_{};
};

// Counts one open connection in `input_stats` for as long as this object exists.
class tracked_sender {
 public:
  // `book` must outlive this object.
  tracked_sender(input_stats& book, std::string input, sender_id from)
      : book_(book), input_(std::move(input)), from_(std::move(from)) {
    book_.note_connected(input_, 1);
  }
  ~tracked_sender() { book_.note_connected(input_, -1); }
  tracked_sender(const tracked_sender&) = delete;
  tracked_sender& operator=(const tracked_sender&) = delete;

  // The caller completes this once the sender has identified itself.
  sender_id& id() { return from_; }
  void note(std::uint64_t lines, std::uint64_t bytes) { book_.note(input_, from_, lines, bytes); }
  // Counts the lines that `source` has accepted, rejected or split since the previous call.
  void note_lines(const ingest::line_source& source, std::uint64_t bytes);
  void note_cut_labels(const std::vector<std::string>& names) {
    book_.note_cut_labels(input_, from_, names);
  }
  void note_cut_off();
  void refuse(std::string_view why, rejection how = rejection::whole) {
    book_.note_refused(input_, from_, why, how);
  }

 private:
  input_stats& book_;
  std::string input_;
  sender_id from_;
  // These are the totals that note_lines() has counted.
  std::uint64_t accepted_ = 0;
  std::uint64_t forbidden_ = 0;
  std::uint64_t split_ = 0;
};

}  // namespace oklog::node
