// Removes erased lines from the files that jobs keep on this store (rule E10). This covers sample
// lines and patterns in alert journals, and rejected records. Use it only on the event loop thread.
#pragma once

#include <string>
#include <vector>

#include "features/standing/node/journal_service.h"
#include "features/standing/node/refused_directory.h"
#include "node/erasures/erasure_location.h"

namespace oklog::node {

class job_scrubber final : public erasure_location {
 public:
  // `erasures` and `journals` must outlive this object.
  job_scrubber(env::environment env, erasure_source& erasures, journal_service& journals,
               const std::string& store_directory);

  refused_directory& refused() { return refused_; }
  env::awaitable<void> run();

  std::string name() const override { return "alerts and transfers"; }
  erasure_remains remains_of(const erasure_in_force& e) const override;

 private:
  env::awaitable<void> scrub();

  env::environment env_;
  erasure_source& erasures_;
  journal_service& journals_;
  refused_directory refused_;
  erasures_ptr done_ = std::make_shared<erasures_in_force>();  // Erasures that are fully applied.
  std::vector<std::string> obstacles_;                         // Errors from the last attempt.
};

}  // namespace oklog::node
