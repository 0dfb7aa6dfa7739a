#include "store/scan/columns/valid_columns.h"

#include <algorithm>
#include <string>

#include "oklog/columns/line_forms.h"
#include "oklog/query/fields.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/visitor_text.h"

namespace oklog {
namespace {

using columns::value_kind;

// Returns true for the forms that version 7 certainly reads as earlier versions did. These are JSON
// objects, and access lines with the client first, the request after the time, and then the status.
// Lines that were not split have no columns of fields.
bool is_usual_form(const columns::reader& block, std::span<const columns::form_fragment> form) {
  if (form.empty() || form.front().literal.starts_with("{\"")) return true;
  int usual_parts = 0;
  for (const columns::form_fragment& part : form) {
    if (part.column == columns::form_fragment::no_column) break;
    const columns::column_info& column = block.columns()[part.column];
    if (column.kind == value_kind::line) return true;
    if (column.kind != value_kind::head) {
      // A visitor may have written this pair.
      if (is_protected_field(column.name) || is_wrapper(column.name)) return false;
      continue;
    }
    if ((column.name == "client" && &part == form.data() && part.literal.empty()) ||
        (column.name == "method" && part.literal.ends_with("] \"")) ||
        (column.name == "status" && part.literal == "\" ")) {
      ++usual_parts;
    }
  }
  return usual_parts == 3;
}

result<bool> has_only_usual_forms(columns::reader& block) {
  columns::line_forms forms;
  TRY_LET(const bool has_forms, block.forms(block.lines(), forms));
  return has_forms && std::ranges::all_of(
                          forms.all, [&](const auto& form) { return is_usual_form(block, form); });
}

// Returns true if version 6 may have taken one of the user names in this column for a level.
result<bool> may_name_levels(columns::reader& block, std::uint32_t column) {
  if (!has_dictionary(block.columns()[column].type)) return true;
  TRY_LET(const auto users, block.dictionary(column));
  field_reader reader;
  return std::ranges::any_of(users, [&](const columns::dictionary_entry& user) {
    const std::string line = "10.0.0.1 - " + std::string(user.text) + " [01/Jan/2027:00:00:00] x";
    return added_formats::without([&] { return reader.stated_level(line); }, 6) != line_level::none;
  });
}

// Only the levels of access lines have changed. They stay valid if usual statuses decided them.
result<bool> has_valid_levels(columns::reader& block) {
  TRY_LET(const auto wrappers, block.optional_bytes(columns::wrappers_stream));
  bool hides_lines = wrappers.has_value();
  bool has_status = false;
  bool has_stated_levels = false;
  bool lacks_levels = false;
  for (std::uint32_t i = 0; i < block.columns().size(); ++i) {
    const columns::column_info& column = block.columns()[i];
    hides_lines = hides_lines || column.kind == value_kind::line;
    has_status = has_status || (column.kind == value_kind::head && column.name == "status");
    if (column.kind == value_kind::head && column.name == "user") {
      TRY_LET(const bool names_levels, may_name_levels(block, i));
      if (names_levels) return false;
    }
    if (column.kind != value_kind::level || !has_dictionary(column.type)) continue;
    TRY_LET(const auto entries, block.dictionary(i));
    for (const columns::dictionary_entry& entry : entries) {
      const line_level level = level_of_word(entry.text);
      lacks_levels = lacks_levels || level == line_level::none;
      has_stated_levels |= level != line_level::none && level != line_level::error;
    }
  }
  if (hides_lines || (has_status && has_stated_levels)) return false;
  if (!lacks_levels && !has_status) return true;
  return has_only_usual_forms(block);
}

}  // namespace

result<bool> has_valid_columns(columns::reader& block, std::string_view name) {
  if (is_valid_for(name, block.rules())) return true;
  if (!has_valid_stated_levels(block.rules())) return false;
  return name == "level" ? has_valid_levels(block) : has_only_usual_forms(block);
}

}  // namespace oklog
