// The files of a data directory that can hold lines, but that no query reads. Blocking.
#pragma once

#include <string>
#include <vector>

#include "oklog/base/ulid.h"
#include "oklog/env/fs.h"

namespace oklog::node {

struct unused_file {
  enum class kind {
    trash,        // *.trashed and *.released: people may rename them back
    quarantined,  // it may be the only copy of something
    compared,     // in quarantine, and nothing of it is missing elsewhere
    stray,        // named like a segment. Unless the node uses it, something has left it behind
    foreign,      // any other name, such as that of somebody's copy of a segment
  };
  kind is = kind::foreign;
  std::string dir;
  std::string name;
  std::uint64_t bytes = 0;
  ulid min = ulid_min;  // as far as its name says
  ulid max = ulid_max;

  std::string path() const { return dir + "/" + name; }
};

// Of the directory and its quarantine/, live segments included. Error: io.
result<std::vector<unused_file>> list_unused_files(env::filesystem& fs, const std::string& dir);

}  // namespace oklog::node
