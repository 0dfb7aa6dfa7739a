// Collects the scenarios that loss_kinds_test.cc runs, one for each kind of loss.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/json.h"

namespace oklog::node_test {

// Every line that a scenario loses should contain this word, which must not reach the status.
inline constexpr std::string_view private_word = "s3cr3t";

// Declare one at namespace scope. `provoke` causes the condition in a simulated cluster as a user
// or a fault would, keeps it up for the kind's threshold if it has one, and returns the response to
// GET /-/status?nodes=1 from the node that knows of it.
struct loss_scenario {
  loss_scenario(std::string kind, std::function<json()> how)
      : code(std::move(kind)), provoke(std::move(how)) {
    all().push_back(this);
  }
  static std::vector<const loss_scenario*>& all() {
    static std::vector<const loss_scenario*> scenarios;
    return scenarios;
  }

  std::string code;
  std::function<json()> provoke;
};

}  // namespace oklog::node_test
