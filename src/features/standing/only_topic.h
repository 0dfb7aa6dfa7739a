// Finds the topic for the loss log entries of an alert or managed output. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "oklog/api/saved_question.h"

namespace oklog::standing {

// Returns an empty string unless the saved query is limited to exactly one topic.
inline std::string only_topic(std::string_view question) {
  const auto q = api::parse_saved_query(question);
  return q && q->topics.size() == 1 ? q->topics.front() : "";
}

}  // namespace oklog::standing
