#include "testing/history/rules_oracle.h"

namespace oklog::history {

class rules_oracle::state {};

rules_oracle::rules_oracle(const participants&) {}
rules_oracle::~rules_oracle() = default;

env::awaitable<void> rules_oracle::run() {
  co_return;
}

void rules_oracle::heal() {}

env::awaitable<void> rules_oracle::settle() {
  co_return;
}

}  // namespace oklog::history
