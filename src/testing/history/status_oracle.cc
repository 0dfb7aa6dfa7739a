#include "testing/history/status_oracle.h"

namespace oklog::history {

class status_oracle::state {};

status_oracle::status_oracle(const participants&) {}
status_oracle::~status_oracle() = default;

env::awaitable<void> status_oracle::run() {
  co_return;
}

void status_oracle::heal() {}

env::awaitable<void> status_oracle::settle() {
  co_return;
}

}  // namespace oklog::history
