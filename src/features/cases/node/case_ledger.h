// The open cases, as the documents of the cluster describe them. Pure.
//
// Each addition is a document of its own that is never changed, or several if it has many files. So
// additions on both sides of a network split cannot overrule each other. A case is the union of its
// additions, and closing it deletes them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "features/cases/case_api.h"
#include "oklog/document/document.h"

namespace oklog::node {

inline constexpr const char* case_kind = "case";
// Of all open cases together, since they share the room for documents with alerts and inputs.
inline constexpr std::size_t case_files_max = 10'000;
inline constexpr std::size_t case_documents_bytes_max = std::size_t{4} << 20;

struct case_file {
  std::string hash;
  std::uint64_t bytes = 0;
  std::uint64_t lines = 0;
  ulid first;
  ulid last;
};
using case_file_map = std::map<std::string, case_file>;  // by hash

struct open_case {
  std::string name;
  std::vector<api::case_addition> additions;  // oldest first
  case_file_map files;
  std::vector<std::string> documents;  // their names
  std::vector<std::string> gaps;       // sentences: parts of its description that are missing

  std::uint64_t lines() const;
  std::uint64_t bytes() const;
  // Of its lines.
  ulid first() const;
  ulid last() const;
};

struct case_ledger {
  std::map<std::string, open_case> open;
  std::set<std::string> needed;  // files of open cases
  std::set<std::string> closed;  // files of deleted additions, as far as their history is kept
  std::uint64_t bytes = 0;       // of the needed files
  std::size_t document_bytes = 0;
  bool ever_used = false;
  // Some documents cannot be read by this version, so any file may be needed.
  bool has_unreadable = false;

  // Null if no such case is open.
  const open_case* find(const std::string& name) const;
};
case_ledger read_case_ledger(const document::shelf& all);

// The documents of an addition, by name. `files` hold all lines that it found, new or not.
std::map<std::string, std::string> addition_documents(const std::string& case_name,
                                                      const api::case_addition& addition,
                                                      const case_file_map& files);

}  // namespace oklog::node
