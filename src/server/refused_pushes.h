// Counts the pushes that the HTTP server rejects before they reach the inlet, which counts its own
// rejections. Use only on the event loop thread.
#pragma once

#include <string>
#include <utility>

#include "node/access/authorizer.h"
#include "node/access/client_addresses.h"
#include "node/ingest/input_stats.h"
#include "oklog/http/server.h"

namespace oklog::node {

class refused_pushes {
 public:
  // `stats` is null if the node has no ingester. It must outlive this object, as must `auth`.
  refused_pushes(env::environment env, input_stats* stats, const authorizer& auth,
                 client_addresses addresses)
      : env_(env), stats_(stats), authorizer_(auth), addresses_(std::move(addresses)) {}

  // Counts the request if it was meant to deliver lines and the inlet has not seen it.
  void operator()(const http::failed_request& failed) const;

 private:
  // Returns the identity under which the sender's lines would have been counted.
  sender_id sender_of(const http::request& r) const;

  env::environment env_;
  input_stats* stats_;
  const authorizer& authorizer_;
  client_addresses addresses_;
};

}  // namespace oklog::node
