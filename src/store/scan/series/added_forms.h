// Divides the forms of a block's lines further, by where their metadata stands.
#pragma once

#include <cstddef>
#include <vector>

#include "oklog/columns/line_forms.h"
#include "oklog/columns/reader.h"
#include "oklog/record/added_parts.h"

namespace oklog {

struct added_forms : columns::line_forms {
  // For each form, as if every value had one byte. It is `cut` if an end lies within a value.
  std::vector<added_part> added;
};

// False if there are more than `forms_max`, which is below 2^16. Errors are those of the block.
result<bool> read_added_forms(columns::reader& block, const added_parts& parts,
                              std::size_t forms_max, added_forms& out);

}  // namespace oklog
