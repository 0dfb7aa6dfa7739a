// Sends an admin's requests from a machine that no fault cuts off, so that they reach both sides of
// a network split.
#pragma once

#include <string>

#include "testing/history/fleet.h"

namespace oklog::history {

class admin_machine {
 public:
  admin_machine(sim::world& world, fleet& nodes) : nodes_(nodes), host_(world.add_host("laptop")) {}

  // The reply has the status 0 if no complete response arrived in time.
  env::awaitable<reply> send(http::client_request request);
  env::awaitable<reply> get(std::string url);
  env::awaitable<reply> post(std::string url);
  logger& log() { return host_.env().log; }

 private:
  fleet& nodes_;
  sim::host& host_;
};

}  // namespace oklog::history
