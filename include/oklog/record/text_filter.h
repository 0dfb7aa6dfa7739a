// Transforms the text of records before they are stored, to mask secrets or remove color codes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "oklog/record/batch.h"

namespace oklog {

// Implementations must be thread-safe, and must always give the same result for the same text.
class text_filter {
 public:
  virtual ~text_filter() = default;
  // Returns the text to store, which is `text` itself if nothing changes, or else a view into
  // `room`. The result is never longer than `text` and has no additional line feeds.
  virtual std::string_view apply(std::string_view text, std::string& room) const = 0;
  // Returns true if apply() has met text that is nested too deeply to examine since the last call.
  virtual bool take_depth_warning() const { return false; }
};

// Applies the filter to each line in `lines`. Every line must end in a line feed.
std::string_view apply_to_lines(const text_filter& filter, std::string_view lines,
                                std::string& room);

// Returns the position of the added part in `changed`, which is the filtered form of `text`.
// Returns an empty part if the filter merged the added part with the message.
added_part filtered_part(const text_filter& filter, std::string_view text, added_part part,
                         std::string_view changed);

// Returns the filtered batch, or nullopt if no record changes.
std::optional<batch> filtered(const text_filter& filter, const batch& records);

}  // namespace oklog
