// Finds the message of a line, whatever its format, and makes the shape of that.
#pragma once

#include <string_view>

#include "oklog/query/field_heads.h"
#include "oklog/query/field_texts.h"
#include "query/fields/field_line.h"
#include "query/shapes/shape_writer.h"

namespace oklog {

// Keeps buffers: one for each thread.
class line_shaper {
 public:
  // `parsed` has read `text`. The result is valid until the next call.
  std::string_view shape(std::string_view text, const field_line& parsed);

 private:
  void add_line(std::string_view text, const field_line& parsed, int depth);
  void add_message(std::string_view message, int depth);
  void add_member_names(const json_object& json);
  void add_plain(std::string_view text);
  void add_request(const access_line& request);

  shape_writer out_;
  field_line message_;  // of a JSON line; it may be JSON itself
  field_texts texts_;
};

}  // namespace oklog
