// oklog query -files s3://BUCKET/PREFIX: searches a bucket without any node.
#pragma once

#include "cmd/oklog/query/options.h"
#include "oklog/env/real.h"

namespace oklog::cmd {

// REQUIRES: o.reads_bucket(). Returns the exit code.
int run_query_bucket(env::real_world& world, const flags& f, const query_options& o);

}  // namespace oklog::cmd
