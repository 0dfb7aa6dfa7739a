#include "env/socket_owner.h"

#include <array>
#include <boost/asio/ip/address_v6.hpp>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <sstream>
#include <string>

namespace oklog::env {
namespace {

// Formats an address as the kernel does. An IPv6 socket may have an IPv4 connection.
std::string socket_table_address(const boost::asio::ip::tcp::endpoint& at, bool v6_table) {
  namespace ip = boost::asio::ip;
  const ip::address_v6 address = at.address().is_v6()
                                     ? at.address().to_v6()
                                     : ip::make_address_v6(ip::v4_mapped, at.address().to_v4());
  std::array<std::uint32_t, 4> words{};
  std::memcpy(words.data(), address.to_bytes().data(), sizeof words);
  std::array<char, 40> text{};
  (void)std::snprintf(text.data(), text.size(), "%08X%08X%08X%08X:%04X", words[0], words[1],
                      words[2], words[3], unsigned{at.port()});
  return text.data() + (!v6_table && address.is_v4_mapped() ? 24 : 0);
}

}  // namespace

bool is_socket_of_root(const boost::asio::ip::tcp::endpoint& source,
                       const boost::asio::ip::tcp::endpoint& destination) {
  for (const bool v6_table : {false, true}) {
    // State 01 is ESTABLISHED. The kernel may report user 0 for a socket that is closing.
    const std::string key = " " + socket_table_address(source, v6_table) + " " +
                            socket_table_address(destination, v6_table) + " 01 ";
    std::ifstream table(v6_table ? "/proc/self/net/tcp6" : "/proc/self/net/tcp");
    for (std::string row; std::getline(table, row);) {
      const std::size_t at = row.find(key);
      if (at == std::string::npos) continue;
      std::istringstream columns(row.substr(at + key.size()));
      std::string skipped;
      std::string user;
      std::string inode;
      columns >> skipped >> skipped >> skipped >> user >> skipped >> inode;
      return user == "0" && inode != "0";
    }
  }
  return false;
}

}  // namespace oklog::env
