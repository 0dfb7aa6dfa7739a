// The world that a node lives in: handed to constructors, never global.
#pragma once

#include <memory>

#include "oklog/base/log.h"
#include "oklog/base/prng.h"
#include "oklog/env/clock.h"
#include "oklog/env/fs.h"
#include "oklog/env/net.h"
#include "oklog/env/scheduler.h"

namespace oklog::loss {
class log;
}

namespace oklog::env {

class caller;

struct environment {
  env::clock& clock;
  filesystem& fs;
  network& net;
  scheduler& loop;
  prng& random;
  logger& log;
  // Who we are to those we call. Null: nobody, and all connections are plain.
  caller* self = nullptr;
  // Receives the reports of loss/report.h. If it is null, they are only logged.
  loss::log* losses = nullptr;
};

}  // namespace oklog::env
