// The network: byte streams, listeners, datagrams, names. Nothing above env knows a socket, so TLS
// is one more stream. Loop thread only. All operations can be cancelled (errc::cancelled).
//
// Errors: closed (the peer ended or reset the connection), unavailable (refused, unreachable,
// unknown name), timeout, cancelled, busy (out of descriptors), conflict (the port is taken),
// invalid, io.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/env/scheduler.h"

namespace oklog::env {

// An IP address in text and a port; IPv6 without brackets.
struct endpoint {
  std::string ip;
  std::uint16_t port = 0;
  friend auto operator<=>(const endpoint&, const endpoint&) = default;
};
std::string format(const endpoint& e);  // "127.0.0.1:7650", "[::1]:7650"

// A place to listen: 127.0.0.1 and ::1, whichever of the two a program tries.
inline constexpr const char* both_loopbacks = "localhost";

class stream {
 public:
  virtual ~stream() = default;
  // At least one byte; 0 at the end of the stream (half-close).
  virtual awaitable<result<std::size_t>> read_some(char* out, std::size_t size) = 0;
  // Waits until read_now has something to say, without owning a buffer meanwhile.
  virtual awaitable<result<>> wait_readable() = 0;
  // What is there now, without waiting: bytes read, 0 at the end, or busy when there is nothing.
  virtual result<std::size_t> read_now(char* out, std::size_t size) = 0;
  // As much of it as the kernel takes without waiting: bytes taken, or busy when there is no room.
  virtual result<std::size_t> write_now(std::string_view bytes) = 0;
  // All of it. Success: with the kernel.
  virtual awaitable<result<>> write(std::string_view bytes) = 0;
  // Half-close: the peer reads the end, we can still read.
  virtual result<> shutdown_send() = 0;
  // From now on the peer sees a reset, not an orderly end, where our process dies before close().
  // For who means something by its close. (What lives in memory has no process to lose.)
  virtual void reset_unless_closed() {}
  // Whether what was sent is on its way for a minute or so, and the peer's machine says nothing.
  // The kernel itself gives up after a quarter of an hour, and takes what is written until then.
  virtual bool deserted() const { return false; }
  // Whether the peer's machine has confirmed all that was written, with its end. REQUIRES:
  // shutdown_send(). Error: closed: the connection was lost before that.
  virtual result<bool> delivered() const { return true; }
  // Ends it; pending operations fail with cancelled. A reset where bytes were lost or `abort`.
  virtual void close(bool abort = false) = 0;
  // Of a stream that was accepted: 127.0.0.1 also for who came over ::1.
  virtual endpoint remote() const = 0;
  // Whether nobody on the way can read or change what goes over it (tls.h). Known, as the name
  // below is, once anything was read.
  virtual bool secure() const { return false; }
  // Whom the certificate names by which the peer has proved itself; empty: it has not.
  virtual std::string certified_name() const { return {}; }
  // Returns true if the other end is an open socket on this machine that belongs to root. This
  // reads a table from the kernel, so call it only for rare requests.
  virtual bool peer_is_root() { return false; }
};

class listener {
 public:
  virtual ~listener() = default;
  virtual awaitable<result<std::unique_ptr<stream>>> accept() = 0;
  virtual endpoint local() const = 0;
  virtual void close() = 0;
};

// What one datagram may hold: the most that IPv4 carries.
inline constexpr std::size_t datagram_bytes_max = 65507;

struct packet {
  endpoint from;  // an IPv4 sender is shown as IPv4, also by a socket of "::"
  std::string bytes;
};

// A port for datagrams, each of which arrives whole, or twice, or late, or never. That nobody
// listens at a peer is no error of this port. A sender who wants to know whether anything arrived
// asks for an answer.
class datagram {
 public:
  virtual ~datagram() = default;
  // Waits for the next one, and always gives other tasks their turn before.
  virtual awaitable<result<packet>> receive() = 0;
  // What is there now; busy when there is nothing. Whoever drains sets himself a limit.
  virtual result<packet> receive_now() = 0;
  // Never waits. Success: with the kernel. Errors: busy (its buffer is full), invalid (no IP, the
  // wrong family, over datagram_bytes_max), closed, unavailable.
  virtual result<> send(const endpoint& to, std::string_view bytes) = 0;
  virtual endpoint local() const = 0;
  // Asks for room for what has come and was not received yet; how many bytes there are now.
  virtual std::size_t reserve(std::size_t bytes) = 0;
  // Datagrams that came and found no room there, modulo 2^32.
  virtual std::uint32_t lost() const = 0;
  // A pending receive fails with cancelled.
  virtual void close() = 0;
};

struct srv_target {
  std::string host;
  std::uint16_t port;
  std::uint16_t priority = 0;  // the lowest goes first
  std::uint16_t weight = 0;    // its share among those of one priority
};

class network {
 public:
  virtual ~network() = default;
  // Port 0 takes a free one. "::" takes IPv4 as well, and IPv4 alone where the machine has no IPv6.
  // Also at both_loopbacks. Error: the sentence names the address.
  virtual result<std::unique_ptr<listener>> listen(const endpoint& at) = 0;
  virtual awaitable<result<std::unique_ptr<stream>>> connect(const endpoint& to) = 0;
  // As listen(); ports of datagrams are other ports than a listener's. A path instead of an IP
  // ("/run/oklog/log") is a socket for all programs of this machine, as /dev/log is: who sends
  // there has no address, and waits while there is no room.
  virtual result<std::unique_ptr<datagram>> bind_datagram(const endpoint& at) = 0;
  // The IPs under which other machines may know this one: of all interfaces that are up, in the
  // system's order, without loopback and link-local ones; those of bridges only where there are no
  // others. Maybe none.
  virtual std::vector<std::string> local_addresses() = 0;
  // The IP of this machine that packets to `to` come from, by its routes: nobody is asked. Empty
  // where no route leads there.
  virtual std::string address_towards(const endpoint& to) = 0;

  // A and AAAA, in the system's order; an IP literal answers itself. Errors: not_found, if there is
  // no such host; unavailable, if no DNS server answers.
  virtual awaitable<result<std::vector<std::string>>> resolve(std::string host) = 0;
  // By priority, weight not applied. `name`: "_oklog._tcp.example.org", or without its end where
  // the system's search domains have it.
  virtual awaitable<result<std::vector<srv_target>>> resolve_srv(std::string name) = 0;
  virtual awaitable<result<std::vector<std::string>>> resolve_ptr(std::string ip) = 0;
};

}  // namespace oklog::env
