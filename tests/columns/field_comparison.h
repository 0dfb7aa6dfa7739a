// Compares the fields that `column_field` reads from a block with the fields that `field_reader`
// reads from the block's lines.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/text.h"
#include "store/scan/columns/column_field.h"

namespace oklog::test {

// The values that one line has for one field name.
struct line_field {
  int parts = 0;  // The number of parts that contain the line.
  std::vector<std::string> values;
};

// Returns the value of each item in `part`, or nullopt if the item is missing or has no value.
inline result<std::vector<std::optional<std::string>>> items_of(column_field& field,
                                                                const field_part& part) {
  std::vector<std::optional<std::string>> items;
  items.reserve(part.size);
  if (part.shape == field_layout::coded) {
    TRY_LET(const auto entries, field.entries(part));
    TRY_LET(const auto codes, field.codes(part));
    std::vector<std::uint32_t> counts(entries.size());
    for (const std::uint16_t code : codes) {
      ++counts[code];
      items.emplace_back();
      if (!entries[code].missing) items.back() = entries[code].text;
    }
    if (!std::ranges::equal(counts, entries, {}, {}, &field_entry::count)) {
      return fail(errc::corruption, "the counts differ from the codes");
    }
  } else if (part.shape == field_layout::integers) {
    TRY_LET(const auto integers, field.integers(part));
    columns::integer_formatter formatter(*part.form);
    for (const std::int64_t value : integers) items.emplace_back(formatter.format(value));
  } else if (part.shape == field_layout::texts) {
    for (const std::string_view text : field.texts(part)) items.emplace_back(text);
  } else {
    items.resize(part.size);
  }
  return items;
}

inline result<std::vector<line_field>> field_by_line(columns::reader& block, column_field& field,
                                                     const field_name& name) {
  TRY(field.read(block, name));
  std::vector<line_field> out(block.lines());
  for (const field_part& part : field.parts()) {
    TRY_LET(const auto items, items_of(field, part));
    TRY_LET(const auto lines, field.lines(part));
    if (items.size() != part.size || lines.size() != part.size) {
      return fail(errc::corruption, "a part has not its size");
    }
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (!items[i] && part.shape != field_layout::no_value) continue;
      if (!part.repeats || i == 0 || lines[i] != lines[i - 1]) ++out[lines[i]].parts;
      if (items[i]) out[lines[i]].values.push_back(*items[i]);
    }
  }
  return out;
}

class field_comparison {
 public:
  // Returns the first difference, or "" if there is none. `block` must be open and contain `text`.
  std::string difference(columns::reader& block, std::string_view text,
                         std::span<const std::string> names) {
    for (const std::string& name : names) {
      const field_name wanted("text." + name);
      const auto said = field_by_line(block, field_, wanted);
      if (!said) return said.error().what;
      std::string_view rest = text;
      for (const line_field& f : *said) {
        const std::string_view line = take_until(rest, '\n');
        const field_values found = reader_.find(wanted, {}, line);
        const int parts = found.there == truth::yes ? 1 : 0;
        if (f.parts == parts && std::ranges::equal(f.values, found.values)) continue;
        return std::string("field ").append(name).append(" of ").append(line);
      }
    }
    return {};
  }

 private:
  column_field field_;
  field_reader reader_;
};

}  // namespace oklog::test
