// A line, split into the JSON object (or array of objects) that it may end or begin with, and the
// text beside it.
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
  // The same, but JSON counts only if it is valid, and ends the line.
  void read_strictly(std::string_view text, field_texts& texts);

  // The text before the JSON, or else after it. The whole line unless has_json().
  std::string_view front() const { return front_; }
  bool has_json() const { return has_json_; }
  // Whether json() is an object with text on both sides. It counts after all else in the line.
  bool has_json_within() const { return has_json_within_; }
  const json_object& json() const { return json_; }

 private:
  void read_valid(std::string_view text);
  void read_loose(std::string_view text, field_texts& texts);
  void take_json(std::string_view front);

  std::string_view front_;
  bool has_json_ = false;
  bool has_json_within_ = false;
  json_object json_;
};

}  // namespace oklog
