// Opens the segments of a case on this node. Loop thread only.
#pragma once

#include "features/cases/node/case_ledger.h"
#include "node/lists/hashed_files.h"
#include "node/query/pinned_data.h"

namespace oklog::node {

inline constexpr const char* case_file_suffix = ".flushed";

// Each file is checked against its hash. Those that are damaged or not here are fetched from other
// stores, and the coverage names those that none could give. A segment's name begins with its hash.
env::awaitable<pinned_data> open_case_files(env::environment env, hashed_files& store,
                                            const case_file_map& files);

}  // namespace oklog::node
