// Groups the lines of a template block that the code for patterns and levels cannot tell apart
// (rule K64). If that code starts to depend on the digits of a line in a new way, it needs a rule
// in query/fields/digit_rules.h.
//
// The lines of a group have the same template, and their variables have the same sizes and letters.
// They differ only in hexadecimal IDs and in digits that no parser interprets. The parsers take the
// same path through all of them, except in the cases that may_differ_in_group() reports.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/columns/reader.h"
#include "oklog/query/fields.h"

namespace oklog {

struct template_groups {
  std::vector<std::uint32_t> of_line;     // The group of each selected line, in the same order.
  std::vector<std::uint32_t> last_lines;  // The last selected line of each group.
};

// Returns nullopt if the block has too many templates, and fails if it is unreadable. REQUIRES: the
// block is a template block, and `lines` is in ascending order.
result<std::optional<template_groups>> group_by_template(columns::reader& block,
                                                         std::span<const std::uint32_t> lines);

// Returns true if each line in the group of `line`, which has this pattern and level, must be
// parsed.
bool may_differ_in_group(std::string_view line, const masked_line& shape);

// Returns the offsets of the variables in `line` that may have been copied into its pattern, as the
// status of a request is. Lines of the group that have the same bytes there have the same pattern.
std::vector<std::uint32_t> find_copied_bytes(std::string_view line, std::string_view pattern);

}  // namespace oklog
