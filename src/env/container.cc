#include "oklog/env/container.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/datagram_protocol.hpp>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "env/posix_error.h"

namespace oklog::env {
namespace {

using health_protocol = boost::asio::local::datagram_protocol;

constexpr int health_reply_seconds = 4;
constexpr std::string_view started_reply = "started";
constexpr std::string_view starting_reply = "starting";

// An abstract socket needs no writable directory and disappears with its process. Containers that
// share a network also share these sockets, so the name includes the container's other namespaces.
health_protocol::endpoint health_socket_address() {
  std::string name = std::string(1, '\0') + "oklog-health";
  for (const char* path : {"/proc/self/ns/mnt", "/proc/self/ns/pid"}) {
    struct stat facts {};
    if (::stat(path, &facts) == 0) name += "-" + std::to_string(facts.st_ino);
  }
  return {name};
}

// Datagrams let a process respond even if it has no file descriptor left for a connection.
struct health_responder {
  health_protocol::socket socket;
  std::function<bool()> has_started;
  health_protocol::endpoint client = {};
  char request = 0;
};

void await_health_check(const std::shared_ptr<health_responder>& responder) {
  responder->socket.async_receive_from(
      boost::asio::buffer(&responder->request, 1), responder->client,
      [responder](boost::system::error_code ec, std::size_t) {
        if (ec == boost::asio::error::operation_aborted) return;
        const std::string_view reply = responder->has_started() ? started_reply : starting_reply;
        // This fails if the client has stopped waiting, in which case it has reported the timeout.
        if (!ec) responder->socket.send_to(boost::asio::buffer(reply), responder->client, 0, ec);
        await_health_check(responder);
      });
}

// An empty address makes the kernel choose one.
boost::system::error_code open_health_socket(health_protocol::socket& socket,
                                             const health_protocol::endpoint& address) {
  boost::system::error_code ec;
  // A command that inherited the socket would keep its name in use after this process has ended.
  const int fd = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return {errno, boost::system::system_category()};
  socket.assign(health_protocol(), fd, ec);
  if (ec) ::close(fd);
  if (!ec) socket.non_blocking(true, ec);
  if (!ec) socket.bind(address, ec);
  return ec;
}

}  // namespace

bool in_container() {
  const char* const value = std::getenv(container_variable);
  return ::getpid() == 1 || (value != nullptr && *value != '\0');
}

void respond_to_health_checks(environment env, std::function<bool()> has_started) {
  if (!in_container()) return;
  const auto responder = std::make_shared<health_responder>(
      health_responder{health_protocol::socket(env.loop.executor()), std::move(has_started)});
  const auto ec = open_health_socket(responder->socket, health_socket_address());
  if (!ec) return await_health_check(responder);
  // A command that is run with `docker exec` finds that the main process has the socket.
  if (ec == boost::asio::error::address_in_use && ::getpid() != 1) return;
  env.log.warn("cannot open the socket for `oklog health -self`, so that check will be wrong",
               {{"error", ec.message()}});
}

result<> check_container_process() {
  boost::asio::io_context context;
  health_protocol::socket socket(context);
  auto ec = open_health_socket(socket, {});
  if (!ec) socket.connect(health_socket_address(), ec);
  if (ec == boost::asio::error::connection_refused) {
    return fail(errc::unavailable,
                "No node, agent or output is running in this container. Outside a container, use "
                "`oklog health` without -self.");
  }
  if (!ec) socket.send(boost::asio::buffer("?", 1), 0, ec);
  pollfd readable{socket.native_handle(), POLLIN, 0};
  const auto wait = [&readable] { return ::poll(&readable, 1, health_reply_seconds * 1000); };
  if (!ec) (void)uninterrupted(wait);
  std::array<char, starting_reply.size()> reply{};
  const std::size_t size = ec ? 0 : socket.receive(boost::asio::buffer(reply), 0, ec);
  // Sending fails in the same way once unread checks have filled the process's queue.
  if (ec == boost::asio::error::would_block) {
    return fail(errc::unavailable, "The oklog process has not responded for at least " +
                                       std::to_string(health_reply_seconds) +
                                       " seconds. If this continues, restart the container.");
  }
  if (ec) return fail(errc::io, "The oklog process cannot be reached: " + ec.message() + ".");
  if (std::string_view(reply.data(), size) == started_reply) return {};
  return fail(errc::unavailable, "The node is still starting.");
}

}  // namespace oklog::env
