#include "testing/history/violation_watch.h"

#include <cstdio>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/base/invariant.h"

namespace oklog::history {
namespace {

violation_watch* active_violation_watch = nullptr;

}  // namespace

violation_watch::violation_watch(std::uint64_t seed, std::function<void(std::string)> fail)
    : seed_(seed), fail_(std::move(fail)) {
  ASSERT(active_violation_watch == nullptr, "only one history runs at a time");
  active_violation_watch = this;
  set_violation_handler(report);
  checks_enabled = true;
}

violation_watch::~violation_watch() {
  set_violation_handler(nullptr);
  active_violation_watch = nullptr;
}

void violation_watch::report(const std::string& description) {
  violation_watch& watch = *active_violation_watch;
  if (std::exchange(watch.has_reported_, true)) return;
  // The node keeps running until the history notices the failure, and may crash before that.
  std::fprintf(stderr, "seed %s: %s\n", std::to_string(watch.seed_).c_str(), description.c_str());
  watch.fail_(description);
}

}  // namespace oklog::history
