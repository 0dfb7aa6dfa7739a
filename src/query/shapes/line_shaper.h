// Finds the message of a line and what went wrong, whatever its format, and makes a shape of them.
// store/scan/columns/shape_plan.cc must know each value that it reads.
#pragma once

#include <string_view>

#include "oklog/query/field_heads.h"
#include "oklog/query/field_texts.h"
#include "query/fields/field_line.h"
#include "query/shapes/line_failure.h"
#include "query/shapes/shape_writer.h"

namespace oklog {

// Keeps buffers: one for each thread.
class line_shaper {
 public:
  // `parsed` has read `text`. The result is valid until the next call.
  std::string_view shape(std::string_view text, const field_line& parsed, line_level level);
  // By old_shape_rules: the message alone, which is found in fewer places.
  std::string_view old_shape(std::string_view text);
  // See shape_of_part().
  std::optional<std::string_view> part_shape(shaped_part part, std::string_view written);

 private:
  void begin(bool old_rules);
  void add_line(std::string_view text, const field_line& parsed, int depth);
  void add_message(std::string_view message, int depth);
  void add_member_names(const json_object& json);
  void add_plain(std::string_view text);
  void add_request(const access_line& request);
  void add_text(std::string_view text);
  void note(const line_failure& failure);
  void add_failure();
  void add_failure(const line_failure::part& part);

  shape_writer out_;
  field_line message_;  // of a JSON line; it may be JSON itself
  field_texts texts_;
  line_failure failure_;
  bool old_rules_ = false;
};

}  // namespace oklog
