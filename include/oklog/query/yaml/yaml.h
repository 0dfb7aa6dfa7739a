// Loads the YAML or JSON of oklog.yaml, of agents' inputs and of `oklog config apply`. Every error
// and mistake begins with "line N: ". docs/reference/yaml.md describes the rules.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog {

struct yaml_entry;

// A value in which aliases and merge keys have been resolved.
struct yaml_node {
  enum class kind : std::uint8_t { absent, null, scalar, list, map };
  kind type = kind::absent;
  bool plain = false;  // True for a scalar that is neither quoted nor a block of text.
  int line = 1;
  std::string text;                 // Empty unless the node is a scalar.
  std::vector<yaml_node> items;     // Empty unless the node is a list.
  std::vector<yaml_entry> entries;  // Empty unless the node is a map.

  bool is_null() const { return type == kind::null; }
  bool is_scalar() const { return type == kind::scalar; }
  bool is_list() const { return type == kind::list; }
  bool is_map() const { return type == kind::map; }
  explicit operator bool() const { return type != kind::absent; }
  // Returns the key's first value, or an absent node.
  const yaml_node& operator[](std::string_view key) const;
};

struct yaml_entry {
  yaml_node key;
  yaml_node value;
};

struct yaml_file {
  std::vector<yaml_node> documents;
  // Describes the first few places that probably do not mean what they seem to mean. The documents
  // still contain what yaml-cpp reads there, because running systems may depend on it.
  std::vector<error> mistakes;
};

// Returns true if a map may repeat the key. `depth` is 0 for the keys of the document itself.
using yaml_repeat_rule = bool (*)(std::size_t depth, std::string_view key);

// Fails if the syntax is invalid, or if the documents would need too much memory.
result<yaml_file> load_yaml(std::string text, yaml_repeat_rule may_repeat = nullptr);
// Also fails at the first mistake. Unlike load_yaml(), it accepts classic Mac OS line endings.
result<std::vector<yaml_node>> load_yaml_strictly(std::string text);

// Returns a string that is equal for nodes with the same contents, regardless of their layout.
std::string yaml_identity(const yaml_node& node);

inline constexpr const char* yaml_value_missing =
    "the value is missing. If it is null or ~, or begins with #, put it in quotes";

}  // namespace oklog
