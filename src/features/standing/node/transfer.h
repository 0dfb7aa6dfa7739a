// What `oklog transfer` runs: sends all stored matches of a query to an output, and then new ones.
// It reads the cluster over HTTP, through one node.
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
  std::string node;  // base URL
  query question;    // its time range is ignored
  std::uint64_t from_ms = 0;
  std::optional<std::uint64_t> to_ms;  // inclusive; none: no end
  std::string to;                      // output/output.h
  output::settings settings;
  // Holds the progress for the next start, and refused records. Empty: nothing is saved.
  std::string directory;
};

struct transfer_state {
  std::uint64_t given = 0;  // records that were sent
  std::uint64_t refused = 0;
  std::uint64_t given_bytes = 0;
  double given_a_second = 0;
  std::uint64_t reached_ms = 0;  // everything older has been read
  bool live = false;             // it is following new records
  duration behind{};
  std::optional<error> node_trouble;
  std::optional<error> output_trouble;
  std::string note_trouble;
  std::string refused_path;
  std::vector<std::string> missing;  // sentences about records that may be missing
};

class transfer {
 public:
  transfer(env::environment env, transfer_config config);
  ~transfer();

  // Opens the output and the directory. Blocks. Errors: invalid (the output's address or settings);
  // busy: another transfer has the directory; io.
  result<> open();
  // Runs until stop(), or until the whole range is delivered. Errors: invalid, not_found: the node
  // rejects the query; io, corruption: the progress cannot be read. REQUIRES: open().
  env::awaitable<result<>> run();
  // run() returns within a few seconds, once the progress is saved.
  void stop();
  transfer_state state() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::node
