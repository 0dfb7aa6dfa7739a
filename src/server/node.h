// A node: the loops of an ingester, a store, or both, over one environment.
//
//   process node(env, config);
//   exit code = co_await node.run();     // until stop()
//
// run() opens the directories, listens, says in one log line which addresses it has, serves, and
// when stopped drains: no new connections, everything received is put on disk, and for at most
// drain_timeout what is on the ingester is handed over to the store. Exit codes: 0 drained, 1
// failed.
#pragma once

#include <memory>

#include "agent/forward.h"
#include "oklog/env/env.h"
#include "oklog/http/router.h"
#include "oklog/node/config.h"
#include "server/config_state.h"

namespace oklog::node {

class process {
 public:
  process(env::environment env, config c);
  ~process();

  // Returns a copy of `env` that reports to this node's loss log. Create local inputs with it.
  env::environment with_loss_log(env::environment env);
  // Adds the built-in agent. Call this before run(). REQUIRES: the node has an ingester.
  void read_locally(local_inputs what);

  env::awaitable<int> run();
  // May be called again; loop thread.
  void stop();
  // Reads again what may change while it runs: the keyring, the access file. Loop thread.
  void reload();
  // Makes the status show `state`, which must outlive the process. Call this before run().
  void report_config(const config_state& state);

  // Once ready: the addresses in use, by flag ("api", "cluster", "fast", "durable").
  const std::vector<std::pair<std::string, env::endpoint>>& addresses() const;
  bool ready() const;
  // What it can be asked over HTTP, and what whoever asks must be allowed.
  const http::router& routes() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

// How many threads the pool of a real node should have.
unsigned pool_threads();

}  // namespace oklog::node
