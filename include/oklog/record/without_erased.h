// A batch without the records that are on the list of an erasure.
#pragma once

#include <optional>

#include "oklog/record/batch.h"
#include "oklog/record/erased_records.h"

namespace oklog {

// The other records in their order, with the labels of their streams alone; there may be none.
// Nothing if no record is listed. Those that are left out are added to `erased`.
std::optional<batch> without_erased(const batch& records, const erased_records& listed,
                                    set_digest* erased = nullptr);

}  // namespace oklog
