// Builds the text of a record from a message and its metadata: see with_fields(). Metadata that the
// message already has, in a JSON object at its end, is not repeated: some clients send it twice.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "oklog/query/field_texts.h"
#include "oklog/query/json_object.h"
#include "oklog/record/added_part.h"

namespace oklog::intake {

class message_text {
 public:
  // Starts a new record. `message` must live as long as text() is used.
  void begin(std::string_view message);
  void add(std::string_view name, std::string_view value);
  // The unchanged message if nothing was added. Valid until the next begin().
  std::string_view text();
  // Where the metadata lies in what text() has returned.
  const added_part& added() const { return added_; }

 private:
  void read_object();
  // The number of the member that has this name and value.
  std::optional<unsigned> find_member(std::string_view name, std::string_view value);

  std::string_view message_;
  std::string fields_;
  std::string text_;
  added_part added_;
  bool looked_ = false;  // read_object() has run
  bool has_object_ = false;
  json_object json_;
  field_texts texts_;
};

}  // namespace oklog::intake
