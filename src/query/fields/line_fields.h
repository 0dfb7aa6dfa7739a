// Reads the fields in a line's text, followed by those of embedded lines (wrapped_line.h). Labels,
// CSV columns and the level are handled by `field_reader`.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "oklog/query/field_heads.h"
#include "oklog/query/field_pairs.h"
#include "oklog/query/wrapped_line.h"
#include "query/fields/field_line.h"
#include "query/fields/field_list.h"
#include "query/fields/field_members.h"

namespace oklog {

class line_fields {
 public:
  using value_list = std::vector<std::string_view>;

  // Works on the text that `line` has most recently read. Decoded strings are stored in `texts`.
  line_fields(const field_line& line, field_texts& texts, int depth = 0);
  ~line_fields();

  // Each of these appends the field's values to `out` and returns true if the field exists.
  bool find(const field_name& wanted, value_list& out) { return find(wanted, wanted.name(), out); }
  bool find_own(std::string_view name, value_list& out);
  // `name` is the name of `wanted`, or a suffix of that name.
  bool find_in(const wrapped_line& wrapped, const field_name& wanted, std::string_view name,
               value_list& out);

  // Overwrites `out`. An embedded field is named WRAPPER.NAME only if NAME is already in use.
  void list(field_list& out);
  // These append the names for a `field_name_lister`. survey() returns where the line's own names
  // end.
  std::size_t survey(field_list& out);
  void survey_in(const wrapped_line& wrapped, field_list& out);
  // Like find_own(), but reuses the work of survey(), which must have been called for this line.
  bool find_surveyed(std::string_view name, value_list& out);

 private:
  struct inner_line;

  bool find(const field_name& wanted, std::string_view name, value_list& out);
  bool find_written(std::string_view name, value_list& out);
  std::optional<std::string_view> derived_url_path();
  void list_url_path(field_list& out);
  bool find_pair(std::string_view name, value_list& out);
  bool find_in_head(std::string_view name, value_list& out);
  // These return true if a visitor's text would set a protected field (visitor_text.h).
  bool is_forged(std::string_view name, std::string_view source) const;
  bool is_forged_member(std::string_view name) const { return is_forged(name, line_.unmended()); }
  bool find_inner_member(std::string_view name, value_list& out);
  void list_own(field_list& out);
  void list_front(field_list& out);
  void list_wrapped(field_list& out);
  std::string_view value_of(const field_pair& pair);
  void note_wrapper(std::string_view name, std::string_view written);
  void complete_wrapped();
  inner_line& read_inner(std::string_view written);

  const field_line& line_;
  field_texts& texts_;
  int depth_;
  field_members members_;
  std::vector<head_field> heads_;
  value_list request_parts_;
  std::vector<text_field> surveyed_;   // The fields that survey() has found outside the JSON.
  bool has_surveyed_ = false;          // If false, `surveyed_` is not valid.
  std::vector<wrapped_line> wrapped_;  // Lines embedded in pairs are added as the pairs are read.
  std::unique_ptr<inner_line> inner_;
};

}  // namespace oklog
