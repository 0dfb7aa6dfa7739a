// Changes the text of records before they are stored: masks secrets, removes color codes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "oklog/record/batch.h"

namespace oklog {

// Immutable and thread-safe.
class text_filter {
 public:
  virtual ~text_filter() = default;
  // Returns the text to store: `text` itself if nothing changes, else a view into `room`. It is
  // never longer, and has no new line feeds.
  virtual std::string_view apply(std::string_view text, std::string& room) const = 0;
};

// The same for whole lines, each with its line feed.
std::string_view apply_to_lines(const text_filter& filter, std::string_view lines,
                                std::string& room);

// Where the added part of `text` lies in `changed`, which the filter has made of it. None if the
// filter has joined it with the message.
added_part filtered_part(const text_filter& filter, std::string_view text, added_part part,
                         std::string_view changed);

// The filtered batch, or nothing if no record changes.
std::optional<batch> filtered(const text_filter& filter, const batch& records);

}  // namespace oklog
