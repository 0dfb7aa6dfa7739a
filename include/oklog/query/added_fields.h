// Takes a record's text apart again into the message and the metadata that came with it
// (record/added_part.h).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/field_texts.h"
#include "oklog/query/json_object.h"
#include "oklog/record/record.h"

namespace oklog {

// The text that the record would have if its message had come without metadata. It is a view into
// the record's text if that has it in one piece, else into `room`.
std::string_view bare_line(const record_view& r, std::string& room);

struct added_field {
  std::string_view name;
  std::string_view value;  // decoded
  friend bool operator==(const added_field&, const added_field&) = default;
};

// One for each thread.
class added_fields {
 public:
  // Those in the added bytes, in their order, then those that only the message's JSON has. A name
  // may occur twice. Valid until the next call, and as long as the record's text.
  const std::vector<added_field>& of(const record_view& r);

  // Calls fn(name, value) for each.
  template <class Fn>
  void for_each(const record_view& r, Fn&& fn) {
    if (r.added.empty()) return;
    for (const added_field& field : of(r)) fn(field.name, field.value);
  }

 private:
  void read_written(std::string_view text);
  void read_repeated(const record_view& r);

  std::vector<added_field> fields_;
  field_texts texts_;
  json_object json_;
};

}  // namespace oklog
