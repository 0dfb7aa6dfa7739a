// Defines the documents that record the cluster IDs under which a cluster's nodes have used the
// bucket (rule B11). Each document is named after an ID. When two clusters merge, their documents
// merge too, so every node learns both IDs. Older versions ignore the documents but replicate them.
#pragma once

#include <map>
#include <optional>

#include "oklog/base/time.h"
#include "oklog/document/document.h"

namespace oklog::bucket {

inline constexpr const char* id_record_kind = "cluster-id";

struct id_record {
  // The time when the only node that used this ID joined another cluster.
  std::optional<wall_time> ended;
  bool declined = false;  // True if an operator has chosen not to adopt the objects.
};

document::title id_record_title(const ulid& cluster);
std::string id_record_text(const id_record& record);
std::map<ulid, id_record> id_records(const document::document_set& all);
// Deletes every record, because a restored cluster does not continue the IDs of its backup.
// `version_id` is a fresh ID.
result<> delete_id_records(document::document_set& all, const ulid& version_id);

}  // namespace oklog::bucket
