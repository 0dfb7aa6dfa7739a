// Measures how many of the branches that are marked with REACHED the histories have taken.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace oklog::simulate {

// For every mark in the program, the number of histories that reached it.
using branch_counts = std::map<std::string, std::uint64_t>;

// Returns 1 for each mark that was reached since the last call, and 0 for all others.
branch_counts take_branch_counts();

void print_reached_share(const branch_counts& counts);

// Lists every mark, beginning with those that were never reached. Returns false if fewer than
// `percent_min` percent were reached.
bool report_branches(const branch_counts& counts, unsigned percent_min);

// Returns seeds from all ranges in turn, beginning `offset` seeds into each range.
std::vector<std::uint64_t> mixed_seeds(std::uint64_t offset, std::uint64_t count);

}  // namespace oklog::simulate
