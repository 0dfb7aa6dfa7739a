// Connections of a client that have been used and may be used again: of each server the last one.
// The one that was used longest ago goes first where there are too many; none rests for longer than
// half of what a server bears, so that it hardly ever closes while a request is on its way.
#pragma once

#include <list>
#include <memory>
#include <string>

#include "oklog/env/env.h"

namespace oklog::http {

inline constexpr duration kept_idle_max = std::chrono::seconds(30);

class kept_connections {
 public:
  // `most`: at least one. With `one_server` all of them may lead to the same server.
  kept_connections(const env::clock& clock, std::size_t most, bool one_server = false)
      : clock_(clock), most_(most), one_server_(one_server) {}

  // Null where there is none that can be used.
  std::unique_ptr<env::stream> take(const std::string& origin);
  void keep(std::string origin, std::unique_ptr<env::stream> stream);

 private:
  struct kept {
    std::string origin;
    std::unique_ptr<env::stream> stream;
    boot_time since;
  };
  void drop_old();

  const env::clock& clock_;
  const std::size_t most_;
  const bool one_server_;
  std::list<kept> all_;  // the last used last
};

}  // namespace oklog::http
