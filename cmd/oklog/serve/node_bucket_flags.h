// The flags of a store that keeps old lines in a bucket.
#pragma once

#include <optional>
#include <string>

#include "cmd/oklog/bucket/bucket_flags.h"
#include "oklog/node/config.h"

namespace oklog::cmd {

class node_bucket_flags {
 public:
  // `options` outlives the parsing.
  void declare(flags& f, bucket::options& options);
  // Completes `config`. On failure it prints the error, and returns the exit code.
  std::optional<int> read(const flags& f, node::config& config) const;

 private:
  std::string url_;
  bucket_flags server_;
};

}  // namespace oklog::cmd
