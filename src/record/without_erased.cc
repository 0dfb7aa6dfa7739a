#include "oklog/record/without_erased.h"

namespace oklog {

std::optional<batch> without_erased(const batch& records, const erased_records& listed,
                                    set_digest* erased) {
  if (records.empty() || !listed.meets(records.min(), records.max())) return std::nullopt;
  batch rest;
  records.for_each([&](const record_view& r) {
    if (!listed.has(r)) {
      rest.add(r);
    } else if (erased != nullptr) {
      erased->add(r);
    }
  });
  if (rest.records() == records.records()) return std::nullopt;
  return rest;
}

}  // namespace oklog
