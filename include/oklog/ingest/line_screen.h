// Decides which records the receiver takes, before any is written, streamed or acknowledged (rule
// K36). Loop thread only.
#pragma once

#include <optional>

#include "oklog/record/batch.h"

namespace oklog::ingest {

class line_screen {
 public:
  virtual ~line_screen() = default;

  // False if this record, and those that follow it with the same date, would certainly stay.
  virtual bool concerns(const ulid& id) = 0;
  // The records that stay, which may be none; nothing if all do. `again`: they were sent before,
  // perhaps to another node.
  virtual std::optional<batch> apply(const batch& records, bool again) = 0;
  // Told of everything that the receiver has taken.
  virtual void note_kept(const batch& records) = 0;
};

}  // namespace oklog::ingest
