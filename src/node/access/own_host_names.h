// Recognizes the host names under which an open node on loopback may be reached. Under any other
// name, the client may be a browser that a website has redirected here by DNS rebinding.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "oklog/env/env.h"
#include "oklog/node/config.h"

namespace oklog::node {

class own_host_names {
 public:
  // `port` is the port of the node's API.
  own_host_names(env::environment env, const config& settings, std::uint16_t port);

  // Reads the hosts file and the DNS search domains if they have changed.
  env::awaitable<void> refresh();
  // Returns true if a Host header has the node's port and a name that a website could control. A
  // different port means that a proxy or tunnel has forwarded the request.
  bool is_foreign(std::string_view host) const;
  // Returns localhost and the host of -ui.url, separated by a comma.
  std::string usual() const { return ui_host_.empty() ? "localhost" : "localhost," + ui_host_; }

 private:
  using name_set = std::set<std::string, std::less<>>;
  std::optional<name_set> read_if_changed();

  env::environment env_;
  std::uint16_t port_;
  std::uint16_t published_port_;  // With -api.local, this is the port of a -ui.url on localhost.
  std::string machine_;
  std::string ui_host_;
  name_set listed_;
  std::string files_version_;  // Holds the sizes and times of the files that `listed_` came from.
};

}  // namespace oklog::node
