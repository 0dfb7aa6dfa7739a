// Decodes the bodies that are posted to /ingest/lines. Most are plain text or JSON (lines.h), but
// some hosted log drains wrap their lines in syslog frames or in a JSON envelope.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/intake/delivery.h"
#include "oklog/intake/lines.h"

namespace oklog::intake {

// Holds the values from a request's headers and parameters.
struct post_options {
  std::string content_type;
  std::string frame_id;       // Heroku sends the same ID in a retry.
  std::vector<label> labels;  // These override the labels that the body implies.
  line_dates dates = line_dates::json;
};

// Tracks the progress through a Firehose batch that is too large to decompress at once. Each call
// of decode_posted() decodes one part, and the parts are the same in every retry.
struct firehose_progress {
  std::size_t records = 0;  // The number of records in the parts that have been decoded.
  bool has_more = false;
};

// Returns true for the Content-Type of Heroku's HTTPS drains.
bool is_logplex(std::string_view content_type);

// Fails with errc::not_found if the body's format is not supported, and with errc::invalid if the
// body is malformed or should have been sent to another route. Without `progress`, a Firehose batch
// that needs several parts fails with errc::no_space.
result<> decode_posted(std::string_view body, const post_options& terms, delivery& to,
                       firehose_progress* progress = nullptr);

// Fails with a message that names the correct route if the body is an envelope that contains lines,
// because an envelope must not be stored as a single document.
result<> check_not_envelope(std::string_view body);

}  // namespace oklog::intake
