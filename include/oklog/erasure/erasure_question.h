// What an erasure may ask, and whether that stays in force for late lines (rule E2). Pure.
#pragma once

#include <string>

#include "oklog/query/query.h"

namespace oklog {

struct erasure_request {
  parameters question;  // those that choose lines, without the range
  query asked;          // with the range, and the audit topic
};

// Takes the parameters of a query that choose lines. Without `from` it covers all that is stored.
// Error: invalid, also for any other parameter, an empty pattern, or no condition at all.
result<erasure_request> parse_erasure_request(const parameters& params, wall_time now);

// The question for that range, without the audit topic. Error: invalid.
result<query> erasure_query(parameters question, const ulid& from, const ulid& to);

// Whether any part of it chooses lines by what they lack. Nobody can foresee which late lines that
// would match.
bool excludes(const query& q);

// As the flags of a command, for people: "-where user=1042".
std::string question_flags(const parameters& question);

}  // namespace oklog
