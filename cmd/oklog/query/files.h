// oklog query -files: the same search in files that are no store's: plain, gzip and zstd text, the
// data directories of a node that does not run, and buckets.
#pragma once

#include "cmd/oklog/query/options.h"
#include "oklog/env/real.h"

namespace oklog::cmd {

inline constexpr unsigned file_threads = 4;  // each reads ahead: with more, a first match is late

int run_query_files(env::real_world& world, const flags& f, const query_options& o);

}  // namespace oklog::cmd
