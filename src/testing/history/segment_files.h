// The records in a node's files, read by the judge from their bytes alone.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/base/ulid.h"
#include "oklog/segment/store_segment.h"

namespace oklog::history {

struct file_record {
  ulid id;
  std::string topic;
  std::string text;
};

// Nothing where the footer cannot be read; blocks that are damaged are left out.
struct file_content {
  partition where;                   // of a store's
  std::vector<std::string> topics;   // of a store's
  std::vector<file_record> records;  // that somebody sent: without the audit
  bool damaged = false;
  bool by_service = false;
  bool overlapping = false;  // some blocks of one topic are
  std::size_t columnar_blocks = 0;
  std::size_t template_blocks = 0;
  std::vector<ulid> in_templates;  // The IDs of the records in template blocks.
};
std::optional<file_content> read_store_file(const std::string& name, std::string bytes);
std::optional<file_content> read_ingest_file(const std::string& name, std::string bytes);
// Of all blocks that can still be read anywhere in these bytes, whatever kind of file they are.
std::vector<file_record> salvage_records(std::string_view bytes);

}  // namespace oklog::history
