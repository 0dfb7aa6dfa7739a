// Splits a line into plain text and any leading or trailing JSON object (or array of objects).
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
  // Like read(), but recognizes JSON only if it is valid and ends the line.
  void read_strictly(std::string_view text, field_texts& texts);

  // Returns the text before the JSON (or else after it), or the whole line if !has_json().
  std::string_view front() const { return front_; }
  bool has_json() const { return has_json_; }
  // Returns true if json() is an object in the middle of the text. Its fields have lowest priority.
  bool has_json_within() const { return has_json_within_; }
  // Returns true if front() follows the JSON.
  bool json_is_first() const { return json_is_first_; }
  const json_object& json() const { return json_; }
  // If json() was read from a repaired copy, these return the copy and the text that it came from.
  std::string_view mended() const { return mended_; }
  std::string_view unmended() const { return unmended_; }

 private:
  void read_valid(std::string_view text);
  void read_loose(std::string_view text, field_texts& texts);
  void take_json(std::string_view front);

  std::string_view front_;
  std::string_view mended_;
  std::string_view unmended_;
  bool has_json_ = false;
  bool has_json_within_ = false;
  bool json_is_first_ = false;
  json_object json_;
};

}  // namespace oklog
