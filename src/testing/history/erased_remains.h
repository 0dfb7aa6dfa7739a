// Searches disks and the bucket for erased lines as somebody with zstdcat and grep would: in every
// file, whatever its name, and in every block of a damaged file that can still be read.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "oklog/base/hash.h"
#include "testing/history/erasure_judge.h"

namespace oklog::history {

class erased_remains {
 public:
  erased_remains(fleet& nodes, const plan& p, ledger& book, erasure_judge& erasures)
      : nodes_(nodes), plan_(p), book_(book), erasures_(erasures) {}

  // The files of that disk with a record of the list that the erasure began with. True for those
  // whose records may all have returned later: from a backup, or because they were sent again.
  using files = std::map<std::string, bool>;
  files files_with_erased(std::size_t node, const ulid& erasure);
  void note_restored(std::size_t node) { restored_.insert(node); }
  // A file or object with a record that is listed, or that an open question takes; empty: none.
  std::string on_disks();
  std::string in_bucket();

 private:
  struct content {
    std::vector<ulid> records;
    std::vector<std::uint64_t> plain_lines;  // whose text is there outside any block
  };
  const content& read(const std::string& bytes);
  std::string erased_in(const std::string& bytes);

  fleet& nodes_;
  const plan& plan_;
  ledger& book_;
  erasure_judge& erasures_;
  std::set<std::size_t> restored_;
  std::map<hash128, content> contents_;  // by the hash of a file's bytes
};

}  // namespace oklog::history
