// Derives the open cases from the cluster's documents. This code does no I/O.
//
// Each addition is stored as its own immutable document, or as several if it has many files, so
// additions on both sides of a network split cannot overwrite each other. A case is the union of
// its additions, and closing the case deletes them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "features/cases/case_api.h"
#include "oklog/document/document.h"

namespace oklog::node {

inline constexpr const char* case_kind = "case";
// These limits cover all open cases together, because alerts and inputs also need document space.
inline constexpr std::size_t case_files_max = 10'000;
inline constexpr std::size_t case_documents_bytes_max = std::size_t{4} << 20;

struct case_file {
  std::string hash;
  std::uint64_t bytes = 0;
  std::uint64_t lines = 0;
  ulid first;
  ulid last;
};
using case_file_map = std::map<std::string, case_file>;  // Keyed by hash.

struct open_case {
  std::string name;
  std::vector<api::case_addition> additions;  // Oldest first.
  case_file_map files;
  std::vector<std::string> documents;  // The names of the case's documents.
  std::vector<std::string> gaps;       // Messages about missing parts of the case's description.

  std::uint64_t lines() const;
  std::uint64_t bytes() const;
  // Return the IDs of the case's oldest and newest lines.
  ulid first() const;
  ulid last() const;
};

struct case_ledger {
  std::map<std::string, open_case> open;
  std::set<std::string> needed;  // The files of open cases.
  std::set<std::string> closed;  // The files of deleted additions that are still in the history.
  std::uint64_t bytes = 0;       // The total size of the `needed` files.
  std::size_t document_bytes = 0;
  bool ever_used = false;
  // True if this version cannot read some documents, in which case any file may still be needed.
  bool has_unreadable = false;

  // Returns the open case with this name, or null if there is none.
  const open_case* find(const std::string& name) const;
};
case_ledger read_case_ledger(const document::document_set& all);

// Returns an addition's documents, keyed by name. `files` must hold every line that was found.
std::map<std::string, std::string> addition_documents(const std::string& case_name,
                                                      const api::case_addition& addition,
                                                      const case_file_map& files);

}  // namespace oklog::node
