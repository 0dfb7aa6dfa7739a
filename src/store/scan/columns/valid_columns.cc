#include "store/scan/columns/valid_columns.h"

#include <algorithm>

#include "oklog/columns/line_forms.h"
#include "oklog/query/fields.h"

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
    if (column.kind != value_kind::head) continue;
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

// A request's status can only turn a line without a level into an error.
result<bool> has_valid_levels(columns::reader& block) {
  TRY_LET(const auto wrappers, block.optional_bytes(columns::wrappers_stream));
  bool hides_lines = wrappers.has_value();
  bool has_status = false;
  bool has_errors = false;
  bool lacks_levels = false;
  for (std::uint32_t i = 0; i < block.columns().size(); ++i) {
    const columns::column_info& column = block.columns()[i];
    hides_lines = hides_lines || column.kind == value_kind::line;
    has_status = has_status || (column.kind == value_kind::head && column.name == "status");
    if (column.kind != value_kind::level || !has_dictionary(column.type)) continue;
    TRY_LET(const auto entries, block.dictionary(i));
    for (const columns::dictionary_entry& entry : entries) {
      has_errors = has_errors || level_of_word(entry.text) == line_level::error;
      lacks_levels = lacks_levels || level_of_word(entry.text) == line_level::none;
    }
  }
  if (!lacks_levels && !(has_errors && (hides_lines || has_status))) return true;
  if (hides_lines) return false;
  return has_only_usual_forms(block);
}

}  // namespace

result<bool> has_valid_columns(columns::reader& block, std::string_view name) {
  if (is_valid_for(name, block.rules())) return true;
  if (!has_valid_stated_levels(block.rules())) return false;
  return name == "level" ? has_valid_levels(block) : has_only_usual_forms(block);
}

}  // namespace oklog
