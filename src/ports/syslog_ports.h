// Implements the syslog and GELF ports, for connections (TCP and RELP) and for datagrams (UDP and
// Unix sockets).
#pragma once

#include <list>
#include <map>
#include <memory>
#include <string>

#include "oklog/env/task_group.h"
#include "ports/port.h"
#include "ports/syslog_connection.h"

namespace oklog::node {

// Returns text such as "-ingest.syslog tcp://0.0.0.0:5514" for use in error messages.
std::string flag_of(const syslog_listen& at);
// Returns a name such as "syslog tcp", "gelf udp" or "relp".
std::string name_of(const syslog_listen& at);

class syslog_stream_port final : public port {
 public:
  // `to` and `tls` must outlive this object.
  syslog_stream_port(inlet& to, tls_ports& tls, const syslog_listen& at);

  result<> listen() override;
  void add_addresses(named_addresses& to) const override;
  env::awaitable<void> run() override;
  env::awaitable<void> drain(duration longest) override;

 private:
  env::awaitable<void> serve(std::unique_ptr<env::stream> from,
                             std::unique_ptr<connection_slots::place> slot);

  const env::environment& env_;
  tls_ports& tls_;
  syslog_listen at_;
  syslog_port_state shared_;
  std::unique_ptr<env::listener> listener_;
  std::list<syslog_connection*> connected_;
};

class syslog_datagram_port final : public port {
 public:
  // `to` must outlive this object. Local senders get the machine name in `options` as their host.
  syslog_datagram_port(inlet& to, const syslog_listen& at, const ingest_options& options);

  result<> listen() override;
  void add_addresses(named_addresses& to) const override;
  env::awaitable<void> run() override;

 private:
  struct sender {
    std::string peer;                    // The source address, which may be a proxy's.
    std::string client;                  // The address in the PROXY header, if any.
    std::optional<admitted_sender> who;  // Unset if the sender was rejected.
    std::string refusal;
    boot_time asked{};
    std::vector<std::string> messages;  // The messages in the current batch.
    std::size_t bytes = 0;
  };

  // Removes a PROXY header and returns the client that it names. Fails if the datagram is refused.
  result<std::string> unwrap(env::packet& p) const;
  void collect(env::packet p);
  // Collects the datagrams that are waiting, and returns their number.
  std::size_t collect_all();
  void keep_collected();
  void keep(sender& from);
  void ask_for(sender& from);
  void count_lost();
  void expire_chunks();

  inlet& to_;
  const env::environment& env_;
  syslog_listen at_;
  std::string machine_;
  std::function<std::string()> host_name_;
  std::string input_;  // The port's name in the `input_book`.
  std::unique_ptr<intake::message_reader> reader_;
  std::unique_ptr<env::datagram> socket_;
  std::map<std::string, sender> senders_;
  std::size_t collected_bytes_ = 0;
  std::uint32_t lost_ = 0;
};

}  // namespace oklog::node
