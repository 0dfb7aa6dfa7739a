// A line, split into the JSON object (or array of objects) that it may end with, and the text
// before.
#pragma once

#include <string_view>

#include "oklog/query/field_texts.h"
#include "oklog/query/json_object.h"

namespace oklog {

class field_line {
 public:
  // Ignores colour sequences, a byte order mark and a CR. `text` and `texts` must outlive the
  // results.
  void read(std::string_view text, field_texts& texts);

  // The text before the JSON; the whole line if it has none.
  std::string_view front() const { return front_; }
  bool has_json() const { return has_json_; }
  const json_object& json() const { return json_; }

 private:
  void take_json(std::string_view front);

  std::string_view front_;
  bool has_json_ = false;
  json_object json_;
};

}  // namespace oklog
