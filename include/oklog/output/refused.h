// Keeps the records that a destination refused permanently, with its reason. They go to a file of
// JSON lines, which grep and `oklog query -files` can read:
//
//   {"time":"...","why":"...","record":{...}}
//
// `record` is as `oklog query -o json` prints it; `time` is when it was refused. Loop thread only.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/output/output.h"
#include "oklog/query/query.h"
#include "oklog/record/erased_records.h"

namespace oklog::output {

class refused_records {
 public:
  virtual ~refused_records() = default;
  // Writes the records of `from` that `which` names, in ascending order. Success: on disk. Errors:
  // io, no_space; the caller logs them and continues.
  virtual env::awaitable<result<>> keep(const batch& from,
                                        const std::vector<refused_record>& which) = 0;
  // The newer file, whether it exists or not.
  virtual std::string path() const = 0;
  // How many records this object has deleted to make room.
  virtual std::uint64_t dropped() const = 0;
};

// Uses two files in `directory`, of at most 64 MiB together: NAME.refused.jsonl, which replaces
// NAME.refused.old.jsonl when it is full. REQUIRES: `name` is a valid file name; one object per
// name.
std::unique_ptr<refused_records> refused_in(env::environment env, std::string directory,
                                            const std::string& name);

// Rewrites the files in `directory` that have a record whose id is listed. The id has to do, since
// JSON does not keep every text byte for byte. Blocking; nobody may write there meanwhile. Errors:
// io, no_space.
result<> drop_erased_refusals(env::filesystem& fs, const std::string& directory,
                              const erased_records& list);
// The same for the records that any of these questions matches in its range.
result<> drop_matching_refusals(env::filesystem& fs, const std::string& directory,
                                const std::vector<std::shared_ptr<const query>>& questions);

}  // namespace oklog::output
