// Splits lines of free text into templates (their constant text) and variables, without parsing
// their fields (docs/dev/format.md, "Template blocks").
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "columns/text_table.h"
#include "oklog/columns/text_span.h"

namespace oklog::columns {

enum class variable_class : std::uint8_t { word, number, time, id };

// Describes a position in a template at which each line has a variable.
struct template_slot {
  variable_class type = variable_class::word;
  std::uint8_t format = 0;  // Distinguishes values of one class that cannot share a typed column.
  bool varies = false;      // False if all lines of the template have the same value here.
};

struct line_template {
  text_span example;  // The first line that uses the template, without its line feed.
  std::uint32_t first_variable = 0;  // The index of the example's first variable.
  std::uint32_t first_slot = 0;
  std::uint32_t slots = 0;
  std::uint32_t uses = 0;
};

struct template_text {
  std::string_view text;
  std::vector<line_template> templates;
  std::vector<template_slot> slots;  // The slots of all templates, concatenated.
  std::vector<std::uint32_t> lines;  // The number of each line's template.
  std::vector<text_span> variables;  // The variables of all lines, concatenated.

  std::string_view view(text_span span) const { return {text.data() + span.begin, span.size}; }
};

class template_cutter {
 public:
  explicit template_cutter(std::uint64_t seed) : keys_(seed) {}

  // Returns the result, which is valid until the next call. REQUIRES: `text` ends in a line feed.
  const template_text& cut(std::string_view text);

 private:
  void add_line(const char* begin, const char* end);
  void count_use(const line_template& line, std::string_view key);
  text_span span_of(const char* begin, const char* end) const {
    return {static_cast<std::uint32_t>(begin - out_.text.data()),
            static_cast<std::uint32_t>(end - begin)};
  }

  template_text out_;
  owning_text_table keys_;  // A key is a line in which each variable is replaced with its slot.
  std::string key_;
};

}  // namespace oklog::columns
