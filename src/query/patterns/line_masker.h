// Builds a line's pattern from its message and its error, in any log format. Every value that this
// code reads must also be handled in store/scan/columns/pattern_plan.cc.
#pragma once

#include <string_view>

#include "oklog/query/field_heads.h"
#include "oklog/query/field_texts.h"
#include "query/fields/field_line.h"
#include "query/patterns/line_failure.h"
#include "query/patterns/pattern_builder.h"

namespace oklog {

// The shaper reuses its buffers, so each thread needs its own.
class line_masker {
 public:
  // `parsed` must have read `text`. The result is valid until the next call.
  std::string_view shape(std::string_view text, const field_line& parsed, line_level level);
  // Applies `old_shape_rules`, which use only the message and look for it in fewer places.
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

  pattern_builder out_;
  field_line message_;  // The message of a JSON line, which may itself be JSON.
  field_texts texts_;
  line_failure failure_;
  bool old_rules_ = false;
};

}  // namespace oklog
