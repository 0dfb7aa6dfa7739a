// Reads the members of a JSON object, or the elements of an array, one at a time. Unlike
// query/json_object.h it gives what precedes a fault, lets the caller stop early, and checks no
// more than Loki does: nested values only need to be closed, and anything may follow the end.
#pragma once

#include <string_view>

#include "oklog/query/json_object.h"

namespace oklog::logql {

struct json_member {
  std::string_view name;   // as written, without its quotes; empty for an element
  std::string_view value;  // as written; a string without its quotes
  json_kind kind = json_kind::null;
  bool name_escaped = false;  // it has a backslash
  bool value_escaped = false;
};

class json_members {
 public:
  // `kind`: object or array. If the text begins with anything else, that is a fault.
  explicit json_members(std::string_view text, json_kind kind = json_kind::object);

  // False at the end, or at a fault. If the fault is in a value, `out` still gets its name.
  bool next(json_member& out);
  // Empty if there is none.
  std::string_view fault() const { return fault_; }

 private:
  bool stop(std::string_view fault);
  bool skip_space();
  bool take_string(std::string_view& text, bool& escaped);
  bool take_nested(json_member& out);
  bool take_word(json_member& out);
  bool take_name(json_member& out);

  const char* at_;
  const char* end_;
  char closing_;
  bool first_ = true;
  std::string_view fault_;
};

}  // namespace oklog::logql
