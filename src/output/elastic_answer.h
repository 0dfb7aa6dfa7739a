// Parses a _bulk response, which has status 200 even after failures and lists documents in order.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::output {

enum class verdict : std::uint8_t {
  taken,    // Includes conflicts, which mean that the document was already stored.
  later,    // The server is busy or partly unavailable.
  stuck,    // The index will accept nothing until an operator fixes it.
  refused,  // The index rejected the document, but may accept the line in another form.
  // A pipeline rejected the document or may have done so. Another form of the line could evade the
  // pipeline's checks or its redaction, so the line must not be sent again.
  withheld,
  needs_text,  // A pipeline cannot parse the document, or needs its missing `message`.
};

struct bulk_item {
  verdict what = verdict::taken;
  std::string why;  // The server's escaped reason, such as "403 cluster_block_exception: ...".
  // True if the index is closed or read-only, which is how lifecycle policies leave old indices.
  bool retired = false;
  bool age_or_size = false;  // True if the document is too old or has a value that is too long.
  bool misnamed = false;     // True if the name of the index is invalid.
  // True if the error may belong to another document. If OpenSearch cannot pass one document to a
  // pipeline, it returns that error for every document in the request.
  bool shared = false;
  bool internal = false;   // True for an unknown error with status 500.
  std::string field = {};  // The field that a mapping error names, if any.
  std::string status = {};  // The status and the error type, such as "403 cluster_block_exception".
};

// Returns no items if all documents were accepted. Fails with `corruption` if `body` is not a
// response for that number of documents.
result<std::vector<bulk_item>> read_bulk_answer(std::string_view body, std::size_t documents);

}  // namespace oklog::output
