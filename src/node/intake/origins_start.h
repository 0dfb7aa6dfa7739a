// Decides from which timestamp on a pushed line gets the stream of its file (rule K75). A line with
// an earlier timestamp may have been stored by an older version, and its retry must get the same
// ID. The time is saved once it has been used. Use this class only on the event loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "oklog/env/env.h"
#include "oklog/segment/directory.h"

namespace oklog::node {

class origins_start {
 public:
  explicit origins_start(env::environment env) : env_(env) {}

  // `directory` must outlive this object.
  env::awaitable<void> open(const data_directory& directory);
  // `is_supported` returns true if all nodes support the current label rules.
  void follow(std::function<bool()> is_supported) { is_supported_ = std::move(is_supported); }
  // Returns the time in Unix milliseconds. While the cluster has an older node, this advances the
  // time and returns nullopt, so call it regularly even if no lines arrive.
  std::optional<std::uint64_t> update();
  // Writes the time if it has changed. A failure is logged, and is not retried.
  env::awaitable<void> save();

 private:
  env::environment env_;
  std::string directory_;
  std::uint64_t since_ms_ = 0;
  std::optional<std::uint64_t> saved_ms_;
  std::function<bool()> is_supported_;
};

}  // namespace oklog::node
