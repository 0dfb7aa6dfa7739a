// Finds the drop rules, alerts and managed outputs that have lost a field because a custom log
// format was changed or removed. The result depends only on the documents and their history, so it
// is the same for every client and on every node. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "oklog/document/document.h"

namespace oklog::formats {

struct field_loss {
  document::title rule;
  std::string format;
  std::vector<std::string> fields;  // Sorted, and never empty.
};

// Returns at most 20 losses. Paused rules are left out.
std::vector<field_loss> find_field_losses(const document::document_set& documents);

}  // namespace oklog::formats
