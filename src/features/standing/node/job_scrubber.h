// Removes erased lines from what standing jobs keep on this store's disk: the sample lines and
// patterns in the journals of alerts, and refused records (rule E10). Loop thread only.
#pragma once

#include <string>
#include <vector>

#include "features/standing/node/journal_service.h"
#include "features/standing/node/refused_directory.h"
#include "node/erasures/erasure_place.h"

namespace oklog::node {

class job_scrubber final : public erasure_place {
 public:
  // `erasures` and `journals` outlive it.
  job_scrubber(env::environment env, erasure_source& erasures, journal_service& journals,
               const std::string& store_directory);

  refused_directory& refused() { return refused_; }
  // Until its task is stopped.
  env::awaitable<void> run();

  std::string name() const override { return "alerts and transfers"; }
  erasure_remains remains_of(const erasure_in_force& e) const override;

 private:
  env::awaitable<void> scrub();

  env::environment env_;
  erasure_source& erasures_;
  journal_service& journals_;
  refused_directory refused_;
  erasures_ptr done_ = std::make_shared<erasures_in_force>();  // no file has any of their lines
  std::vector<std::string> obstacles_;                         // of the last attempt
};

}  // namespace oklog::node
