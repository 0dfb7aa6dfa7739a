// Implements `oklog output run`, which sends a query's stored matches to an output and then follows
// new matches. It reads from the cluster over HTTP, through a single node.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/output/output.h"
#include "oklog/query/query.h"

namespace oklog::node {

struct transfer_config {
  std::string node;  // The node's base URL.
  query question;    // The query's time range is ignored.
  std::uint64_t from_ms = 0;
  std::optional<std::uint64_t> to_ms;  // Inclusive. If unset, the output never ends.
  std::string to;                      // output/output.h
  output::settings settings;
  // The directory for saved progress and rejected records. If it is empty, nothing is saved.
  std::string directory;
};

struct transfer_state {
  std::uint64_t given = 0;  // The number of records sent.
  std::uint64_t refused = 0;
  std::uint64_t given_bytes = 0;
  double given_a_second = 0;
  std::uint64_t reached_ms = 0;  // All older records have been read.
  bool live = false;             // True while following new records.
  duration behind{};
  std::optional<error> node_trouble;
  std::optional<error> output_trouble;
  std::string note_trouble;
  std::string refused_path;
  std::vector<std::string> missing;  // Warnings about records that may be missing.
  bool expired = false;              // True if records may have expired before they were sent.
};

class transfer {
 public:
  transfer(env::environment env, transfer_config config);
  ~transfer();

  // Opens the output and the directory, and may block. Errors: invalid (bad output address or
  // settings), busy (another `oklog output run` is using the directory), io.
  result<> open();
  // Runs until stop() is called or the whole range is delivered. Errors: invalid or not_found (the
  // node rejects the query), io or corruption (unreadable progress). REQUIRES: open() succeeded.
  env::awaitable<result<>> run();
  // Makes run() save the progress and return within a few seconds.
  void stop();
  transfer_state state() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::node
