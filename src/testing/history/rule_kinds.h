// Describes the rules that the simulated admin saves. Each rule contains a serial number, by which
// the oracle recognizes it on any disk. No rule applies to the lines or agents of a history.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "oklog/document/document.h"
#include "oklog/http/client.h"
#include "testing/history/plan.h"

namespace oklog::history {

// This serial number stands for the removal of a rule.
inline constexpr std::uint64_t removed_rule = 0;

// Returns the name of one rule of each kind that the history's cluster supports.
std::vector<document::title> possible_rule_titles(const plan& settings);

// Drop rules have their own routes, which neither take nor return versions.
inline bool is_drop_rule(const document::title& title) {
  return title.kind == "drop";
}

// Returns a request that saves or removes a rule. Its URL has only the path and the parameters.
http::client_request rule_request(const document::title& title, std::uint64_t serial,
                                  const document::version& replaced);

// Returns true if the edition is the rule with this serial number, or the removal of a rule.
bool is_rule(const document::title& title, const document::edition& edition, std::uint64_t serial);

}  // namespace oklog::history
