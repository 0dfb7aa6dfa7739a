// The answer of /store/changes as text, for terminals, assistants and alerts. All results are safe
// to print. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/base/time.h"

namespace oklog::changes {

inline constexpr std::uint64_t report_bytes_max = std::uint64_t{1024} * 1024;

using time_writer = std::function<std::string(wall_time)>;

// The time in this member, in whole seconds.
std::string time_in(const json& object, std::string_view member, const time_writer& write);

// "checkout: a new error since 00:16; 58 lines, usually none"
std::string finding_headline(const json& finding, const time_writer& write);

struct detail_row {
  std::string label;  // "just before"
  std::string text;
};
// Its example, shared values, what happened just before, and its first symptoms.
std::vector<detail_row> finding_details(const json& finding, const time_writer& write);

// What to say if an answer has no findings: "Nothing stands out", without a full stop.
std::string without_findings(const json& answer);

}  // namespace oklog::changes
