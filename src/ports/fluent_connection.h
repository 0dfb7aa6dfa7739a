// Serves one Fluent Forward connection. Use it only on the event loop thread.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/ingest/input_stats.h"
#include "node/intake/inlet.h"
#include "oklog/base/hash.h"
#include "oklog/base/seldom.h"
#include "oklog/base/upload_pace.h"
#include "oklog/env/event.h"
#include "oklog/intake/fluent.h"
#include "oklog/intake/fluent_json.h"
#include "oklog/intake/msgpack.h"

namespace oklog::node {

// The state that all connections to one port share.
struct fluent_port_state {
  explicit fluent_port_state(inlet& t) : to(t), freed(t.environment().loop) {}

  inlet& to;
  std::string input;                       // The port's name in the `input_book`.
  std::string key;                         // The key shared with clients, or empty for none.
  bool tls_alone = false;                  // If true, plaintext connections are rejected.
  std::optional<connection_slots> places;  // Set by listen().
  unsigned large = 0;                      // The number of large-message slots in use.
  bool has_huge_message = false;           // True while the only huge-message slot is in use.
  env::event freed;                        // Signalled when a slot is released.
  seldom complaints;                       // Rate-limits the warnings.
  seldom silent_clients{std::chrono::minutes(10)};  // Rate-limits the warnings about silence.
  // The addresses that have sent lines. It is cleared when it reaches input_stats::peers_max.
  std::set<std::string> senders;
  // The hashes of the latest chunks that were stored in pieces. Storing such a chunk can take
  // longer than its sender waits, so a retry must be acknowledged without storing the chunk again.
  std::deque<hash128> stored_chunks;
};

struct decoded_messages;

class fluent_connection {
 public:
  // Both arguments must outlive this object.
  fluent_connection(fluent_port_state& shared, env::stream& from);
  ~fluent_connection();
  fluent_connection(const fluent_connection&) = delete;
  fluent_connection& operator=(const fluent_connection&) = delete;

  // Runs until the client disconnects or sends invalid data, or the task is cancelled, and then
  // stores the received data. Returns false if the caller should reset the connection, so that the
  // client's next write fails and is retried.
  env::awaitable<bool> run();

 private:
  using messages = std::vector<intake::fluent_message>;

  env::awaitable<result<>> serve();
  env::awaitable<void> until_kind_known();
  env::awaitable<result<>> greet();
  // Waits briefly for the first bytes, and reports a client that may be waiting for a handshake.
  env::awaitable<void> check_for_silence();
  std::string nonce() const;
  result<> admit();
  // Returns false at the end of the stream.
  env::awaitable<result<bool>> read_more();
  env::awaitable<result<>> until_readable();
  void read_rest();
  env::awaitable<result<>> take_messages();
  // `end` is the offset in `held_` just after these messages.
  env::awaitable<result<>> keep(messages all, std::size_t end);
  env::awaitable<result<>> keep_in_pieces(const intake::fluent_message& message);
  // Fails if some entries of the chunk cannot be read.
  env::awaitable<result<>> check_pieces(const intake::fluent_message& message);
  decoded_messages new_job(messages all);
  // Writes the job's lines to the log, and waits until they are safe if the sender wants an ack.
  env::awaitable<result<>> store(decoded_messages& job);
  env::awaitable<result<>> acknowledge(std::string_view chunk);
  void put_lines(std::vector<intake::fluent_line> lines);
  env::awaitable<result<>> until_place();
  env::awaitable<result<>> until_huge_place();
  void give_place_back();
  duration message_time_left() const;

  fluent_port_state& shared_;
  env::stream& from_;
  const env::environment& env_;
  tracked_sender noted_;
  std::optional<admitted_sender> who_;              // Set when the first bytes arrive.
  std::string held_;                                // The receive buffer.
  std::size_t used_ = 0;                            // The bytes of `held_` that are already stored.
  std::optional<intake::json_array_end> json_end_;  // Replaces `end_` if the client sends JSON.
  intake::msgpack_end end_;                         // Finds the end of the incoming message.
  boot_time begun_{};  // When the incoming message's first byte arrived.
  intake::fluent_sender sender_;
  std::uint64_t rejected_lines_ = 0;  // The size of the chunk that is being rejected, if known.
  bool has_place_ = false;
  bool has_huge_place_ = false;
  upload_pace pace_;  // Applies while the connection has a large-message slot.
};

}  // namespace oklog::node
