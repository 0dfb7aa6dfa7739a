// Searches the cluster for one addition to a case, and writes the lines that are new to the case
// into files on this node. Loop thread only.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "features/cases/node/case_ledger.h"
#include "node/erasures/erasure_source.h"
#include "node/lists/hashed_files.h"
#include "node/query/match_sources.h"
#include "oklog/store/record_buffer.h"

namespace oklog::node {

// Lines become files whenever this much is in memory. One more step of the search may follow.
inline constexpr std::size_t case_buffer_bytes = std::size_t{8} << 20;
inline constexpr std::uint64_t case_file_bytes_max = std::uint64_t{64} << 20;

class case_collector {
 public:
  struct order {
    ulid id;                          // of the addition
    std::string work_dir;             // for temporary files
    case_file_map known;              // what the case has
    std::vector<segment_ptr> opened;  // those of them that could be read
    std::uint64_t bytes_used = 0;     // by all open cases
    std::uint64_t bytes_max = 0;
    std::size_t files_used = 0;
  };
  // The references outlive it.
  case_collector(env::environment env, hashed_files& files, const erasure_source& erasures,
                 order what);

  // Errors: no_space (a limit, with what to do), io, cancelled.
  env::awaitable<result<>> collect(const match_sources& matches, query q, std::size_t memory);

  // All files with lines that were found, also those that the case had before.
  const case_file_map& files() const { return files_; }
  // Those that were written now, even after an error.
  const std::set<std::string>& written() const { return written_; }
  std::uint64_t found() const { return found_; }
  std::uint64_t added() const { return added_; }
  const coverage& covered() const { return covered_; }

 private:
  env::awaitable<result<>> read_all(match_source& matches, bool with_context);
  void keep(const record_view& r);
  env::awaitable<result<>> flush();
  result<> check_room(const loose_segment& next) const;

  env::environment env_;
  hashed_files& store_;
  const erasure_source& erasures_;
  order what_;
  erased_ptr erased_;  // as of the current step
  record_buffer buffer_;
  case_file_map files_;
  std::set<std::string> written_;
  std::uint64_t bytes_ = 0;
  std::uint64_t found_ = 0;
  std::uint64_t added_ = 0;
  coverage covered_;
};

}  // namespace oklog::node
