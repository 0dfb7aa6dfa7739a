// The parameters of a tool. One declaration gives both the JSON Schema and the checks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/base/result.h"

namespace oklog::mcp {

struct number_range {
  std::uint64_t min;
  std::uint64_t max;
  std::uint64_t preset;
};

// A string, unless it has a `range`.
struct tool_parameter {
  std::string_view name;
  std::string_view description;
  std::vector<std::string_view> choices = {};  // the first is the default; none: any string
  std::optional<number_range> range = {};
  bool required = false;
};

ordered_json input_schema(const std::vector<tool_parameter>& parameters);

// The checked arguments of a call, with the defaults filled in.
class arguments {
 public:
  // Null and "" count as left out. Error: invalid, saying what is expected.
  static result<arguments> read(const std::vector<tool_parameter>& parameters, const json& given);

  bool has(std::string_view name) const { return values_.contains(name); }
  std::string text(std::string_view name) const { return text_in(values_, name); }
  std::uint64_t number(std::string_view name) const { return count_in(values_, name); }

 private:
  json values_ = json::object();
};

}  // namespace oklog::mcp
