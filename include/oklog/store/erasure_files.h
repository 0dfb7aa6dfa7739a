// The directory `erasures` of a node: `ID.erasure` for each erasure, and `ID.erasure.damaged` for a
// file that failed its check, until another node has sent it again. Blocking; one call at a time.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "oklog/env/fs.h"
#include "oklog/erasure/erasure.h"

namespace oklog {

inline constexpr const char* erasures_directory = "erasures";

class erasure_files {
 public:
  // `home`: the data directory.
  erasure_files(env::filesystem& fs, const std::string& home)
      : fs_(fs), dir_(home + "/" + erasures_directory) {}

  struct contents {
    std::vector<erasure> intact;
    std::set<ulid> damaged;  // and not intact
  };
  // Changes nothing, so the data directory need not be locked. Errors: io; invalid, for a file of a
  // newer version.
  result<contents> read() const;
  // Renames the files of `damaged`, and removes what holds a question for no reason: interrupted
  // writes, and damaged files that were replaced.
  result<> tidy(const std::set<ulid>& damaged) const;
  // Success: on disk.
  result<> write(const erasure& e) const;

  std::string damaged_path(const ulid& id) const;

 private:
  result<std::vector<env::dir_entry>> entries() const;

  env::filesystem& fs_;
  std::string dir_;
};

// The union of the lists in the data directory `home`, for reading it without its node. Errors:
// those of read(); corruption, if a file is damaged.
result<erased_ptr> read_erased(env::filesystem& fs, const std::string& home);

}  // namespace oklog
