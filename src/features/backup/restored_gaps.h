// Defines the document in which a restored cluster records the gaps of its backup. Only `oklog
// restore` writes it. Version 0.5.0 ignores the document, but replicates it and backs it up.
#pragma once

#include "features/backup/gaps.h"
#include "oklog/document/document.h"

namespace oklog::backup {

inline constexpr const char* restored_gaps_kind = "gaps";

// Returns an empty list if there is no such document.
gap_list restored_gaps(const document::document_set& all);
// Replaces the recorded gaps. Neighbouring gaps are joined if the list is too long for a document.
// `version_id` is a fresh ID. Fails if the document limits have been reached.
result<> record_restored_gaps(document::document_set& all, gap_list gaps, const ulid& version_id);
// Returns the note for query results and for the status, or nothing if `gaps` is empty.
std::vector<std::string> restored_gap_notes(gap_list gaps);

}  // namespace oklog::backup
