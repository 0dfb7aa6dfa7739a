// Turns a broken INVARIANT into the failure of the running history, so that the simulator can
// report its seed, reduce it and continue with other seeds.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace oklog::history {

// Enables the checks. Only one watch can exist at a time.
class violation_watch {
 public:
  violation_watch(std::uint64_t seed, std::function<void(std::string)> fail);
  ~violation_watch();
  violation_watch(const violation_watch&) = delete;
  violation_watch& operator=(const violation_watch&) = delete;

 private:
  static void report(const std::string& description);

  const std::uint64_t seed_;
  const std::function<void(std::string)> fail_;
  bool has_reported_ = false;
};

}  // namespace oklog::history
