// Serves one syslog or GELF connection. With RELP, messages are acknowledged once their lines are
// on disk. Use this class only on the event loop thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "node/ingest/input_stats.h"
#include "node/intake/inlet.h"
#include "oklog/base/upload_pace.h"
#include "oklog/intake/frames.h"
#include "oklog/intake/message_reader.h"
#include "oklog/intake/syslog_stream.h"

namespace oklog::node {

// The state that all connections to one port share.
struct syslog_port_state {
  syslog_port_state(inlet& t, const syslog_listen& at);

  inlet& to;
  std::string input;  // The port's name in the `input_book`.
  bool relp;
  bool gelf;
  std::unique_ptr<intake::message_reader> reader;
  std::string buffer;                      // The read buffer that all connections share.
  std::size_t held_bytes = 0;              // The total size of all incomplete messages.
  std::optional<connection_slots> places;  // Set by listen().
  bool leaving = false;                    // True if the node is stopping.
};

std::unique_ptr<intake::message_reader> make_message_reader(const syslog_listen& at);

class syslog_connection {
 public:
  // Both arguments must outlive this object.
  syslog_connection(syslog_port_state& shared, env::stream& from);
  ~syslog_connection();
  syslog_connection(const syslog_connection&) = delete;
  syslog_connection& operator=(const syslog_connection&) = delete;

  // Runs until the sender disconnects or sends invalid data, or the task is cancelled, then stores
  // the received data. Returns false if the connection must be reset to alert the sender.
  env::awaitable<bool> run();
  // Notifies the sender that the node is stopping. Data that arrives afterwards is still stored.
  void begin_graceful_close();

 private:
  struct turn {
    bool ended = false;  // True at the end of the stream.
    bool all = false;    // True if all available data was read.
    std::size_t bytes = 0;
    std::optional<kept_mark> kept;
  };

  env::awaitable<result<>> until_readable();
  env::awaitable<result<>> serve();
  // Fills `first_bytes_`, and returns false if the connection ends without any data.
  env::awaitable<result<bool>> read_first_bytes();
  result<> admit();
  result<std::size_t> read_into_buffer();
  result<turn> read_what_is_there();
  // If the first bytes belong to another protocol, reports the problem and returns false.
  bool speaks_our_protocol(std::string_view first_bytes);
  result<> take(std::string_view bytes);
  void take_relp(const intake::relp_frame& frame);
  // Passes on the buffered messages that have waited long enough, or all of them if `at_end`.
  void take_rest(bool at_end);
  std::string_view held() const { return cutter_ ? cutter_->held() : syslog_.held(); }
  void count_held();
  env::awaitable<result<>> answer(const turn& last);

  syslog_port_state& shared_;
  env::stream& from_;
  const env::environment& env_;
  std::string peer_;  // This remains the proxy's address even if a PROXY header names the client.
  tracked_sender noted_;
  std::optional<admitted_sender> who_;          // Set when the first bytes arrive.
  std::unique_ptr<intake::frame_rule> rule_;    // Set for RELP and GELF.
  std::optional<intake::frame_cutter> cutter_;  // Set if `rule_` is.
  intake::syslog_stream syslog_;                // Used if there is no `cutter_`.
  std::size_t held_ = 0;                        // This connection's share of `shared_.held_bytes`.
  std::string answers_;      // RELP responses to send once the lines are on disk.
  std::string first_bytes_;  // These were read before the sender was admitted.
  upload_pace pace_;         // Applies while a large message is incomplete.
  bool has_read_ = false;
  std::string http_refusal_;  // The response for a client that sent an HTTP request.
  bool closing_ = false;      // If true, the connection closes after the pending responses.
  bool busy_ = false;         // True while responses are pending.
};

}  // namespace oklog::node
