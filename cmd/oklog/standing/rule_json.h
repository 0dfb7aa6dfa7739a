// Formats the -json output of `oklog alert` and `oklog output` (see document_json.h). Passwords,
// webhook paths and the values of -set are redacted.
#pragma once

#include <string>
#include <vector>

#include "features/standing/standing_api.h"

namespace oklog::cmd {

// Each returns one line of JSON. Its "status" key matches GET /standing, and is omitted if unknown.
std::string rule_json(const api::named_edition& rule, const api::standing_status* status = nullptr,
                      const std::vector<document::edition>* history = nullptr);
std::string rules_json(const std::vector<api::named_edition>& rules, std::string_view kind,
                       const api::standing_report* now);

// Returns the rule's status, or null if the report does not include the rule.
const api::standing_status* status_in(const api::standing_report& all, std::string_view kind,
                                      const std::string& name);

// Aligns the rows in columns. The header is added only on a terminal, because scripts read the
// rows from a pipe.
std::string rule_table(std::vector<std::string> header, std::vector<std::vector<std::string>> rows);

}  // namespace oklog::cmd
