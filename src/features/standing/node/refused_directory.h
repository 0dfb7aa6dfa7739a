// The directory in which a store's transfers keep what their destinations refused. It is kept free
// of erased records (rule E10). Loop thread only.
#pragma once

#include <memory>
#include <string>

#include "node/erasures/erasure_source.h"
#include "oklog/output/refused.h"

namespace oklog::node {

class refused_directory {
 public:
  // `erasures` outlives it.
  refused_directory(env::environment env, std::string path, const erasure_source& erasures)
      : env_(env), path_(std::move(path)), erasures_(erasures), freed_(env.loop) {}

  const std::string& path() const { return path_; }
  // The files of one transfer. This object outlives the result.
  std::unique_ptr<output::refused_records> open(const std::string& name);
  // Removes the erased records from all files, also those of transfers that are gone. Errors: io,
  // no_space, cancelled.
  env::awaitable<result<>> scrub();
  // The same for the records that these questions match.
  env::awaitable<result<>> drop_matching(std::vector<std::shared_ptr<const query>> questions);

 private:
  class files;

  // Appending and rewriting take turns. Error: cancelled.
  env::awaitable<result<>> take_turn();
  void end_turn();

  env::environment env_;
  const std::string path_;
  const erasure_source& erasures_;
  bool busy_ = false;
  env::event freed_;
};

}  // namespace oklog::node
