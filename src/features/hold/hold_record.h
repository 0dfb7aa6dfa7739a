// Defines the document that puts a restored cluster on hold and later records its resumption.
#pragma once

#include <optional>
#include <string>

#include "oklog/base/time.h"
#include "oklog/document/document.h"

namespace oklog::restore_hold {

struct record {
  bool paused = true;     // True until the cluster is resumed.
  ulid cluster;           // The new ID of the restored cluster.
  ulid node;              // The ID of the directory into which the backup was restored.
  ulid old_cluster;       // The cluster whose data in the bucket can be adopted. May be 0.
  ulid old_agents_know;   // The cluster ID that the old cluster's agents expect. May be 0.
  bool old_gone = false;  // True if an admin has confirmed that the old cluster is gone.
  bool had_bucket = false;  // True if the old cluster used a bucket. 0.7.0 did not record this.
  std::optional<wall_time> backup_to;  // The time up to which the backup was complete.
  std::optional<wall_time> resumed;
};

// This name hashes to the first group of documents that nodes exchange when they synchronize. A
// node therefore learns of the hold before it gets any of the restored alerts or rules (rule K42).
inline document::title record_title() {
  return {"hold", "restore-263"};
}

std::string to_json(const record& r);
// Returns nullopt if the cluster has no such document.
std::optional<record> find_record(const document::document_set& all);

// Adds a hold to the documents from a backup of `old_cluster`. `next` has the new IDs and the
// backup's time, and `version_id` is a fresh ID. Fails if the document limits have been reached.
result<record> put_on_hold(document::document_set& all, record next, const ulid& old_cluster,
                           const ulid& version_id);

}  // namespace oklog::restore_hold
