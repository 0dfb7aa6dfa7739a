// Looks up the owner of a TCP socket on this machine in the kernel's socket tables.
#pragma once

#include <boost/asio/ip/tcp.hpp>

namespace oklog::env {

// Returns true if root has an open socket that is connected from `source` to `destination`.
bool is_socket_of_root(const boost::asio::ip::tcp::endpoint& source,
                       const boost::asio::ip::tcp::endpoint& destination);

}  // namespace oklog::env
