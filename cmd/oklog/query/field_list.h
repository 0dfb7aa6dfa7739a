// Implements `oklog fields`, which lists the fields in a sample of the matching lines.
#pragma once

#include <string>

#include "cmd/oklog/query/file_output.h"
#include "oklog/query/field_sample.h"

namespace oklog::cmd {

// Prints the list, and returns true if it has any fields. `position` is "newest" or "first".
bool print_field_sample(const query_options& o, const field_sample& sample, const coverage& covered,
                        std::string_view position);

// Lists the fields of the first matches in text files. Returns the exit code.
env::awaitable<int> list_fields_in_files(env::environment e, const query_options& o,
                                         grep_task task);

}  // namespace oklog::cmd
