// Serves one Fluent Forward connection. Loop thread only.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/ingest/input_stats.h"
#include "node/intake/inlet.h"
#include "oklog/base/seldom.h"
#include "oklog/env/event.h"
#include "oklog/intake/fluent.h"
#include "oklog/intake/msgpack.h"

namespace oklog::node {

// What the connections of one port share.
struct fluent_port_state {
  explicit fluent_port_state(inlet& t) : to(t), freed(t.environment().loop) {}

  inlet& to;
  std::string input;                       // its name in the input_book
  std::string key;                         // shared with clients; empty: none
  bool tls_alone = false;                  // plain connections are refused
  std::optional<connection_slots> places;  // set by listen()
  unsigned large = 0;                      // places taken by large messages
  env::event freed;                        // such a place was given back
  seldom complaints;                       // limits the warnings
};

class fluent_connection {
 public:
  // Both outlive it.
  fluent_connection(fluent_port_state& shared, env::stream& from);
  ~fluent_connection();
  fluent_connection(const fluent_connection&) = delete;
  fluent_connection& operator=(const fluent_connection&) = delete;

  // Runs until the client disconnects or sends something invalid, or the task is stopped; what has
  // arrived is then stored. False: reset the connection, so that the client's next message fails
  // and is sent again.
  env::awaitable<bool> run();

 private:
  using messages = std::vector<intake::fluent_message>;

  env::awaitable<result<>> serve();
  env::awaitable<void> until_kind_known();
  env::awaitable<result<>> greet();
  std::string nonce() const;
  result<> admit();
  // False at the end of the stream.
  env::awaitable<result<bool>> read_more();
  env::awaitable<result<>> until_readable();
  void read_rest();
  env::awaitable<result<>> take_messages();
  // `end`: the offset in held_ after these messages.
  env::awaitable<result<>> keep(messages all, std::size_t end);
  env::awaitable<result<>> acknowledge(std::string_view chunk);
  void put_lines(std::vector<intake::fluent_line> lines);
  env::awaitable<result<>> until_place();
  void give_place_back();

  fluent_port_state& shared_;
  env::stream& from_;
  const env::environment& env_;
  tracked_sender noted_;
  std::optional<admitted_sender> who_;  // set with the first bytes
  std::string held_;                    // the receive buffer
  std::size_t used_ = 0;                // bytes of held_ that are already stored
  intake::msgpack_end end_;             // of the incoming message
  boot_time begun_{};                   // when its first byte arrived
  intake::fluent_sender sender_;
  bool has_place_ = false;
};

}  // namespace oklog::node
