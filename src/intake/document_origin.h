// Finds the file and the service that a document from Filebeat or Logstash names.
#pragma once

#include <string_view>

#include "intake/json_body.h"
#include "oklog/record/pushed_labels.h"

namespace oklog::intake {

// Both values may be empty. They point into the document.
struct stated_origin {
  std::string_view path;
  std::string_view service;
};

stated_origin find_origin(json_body& document);
// Infers a missing service from the path, as an agent does. Without a path, the source is the
// service's name.
pushed_origin complete_origin(const stated_origin& stated);

}  // namespace oklog::intake
