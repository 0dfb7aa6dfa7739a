// Reads the values in a config file. Errors include the line, the key and the expected value.
#pragma once

#include <string>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/yaml/yaml.h"
#include "oklog/record/labels.h"

namespace oklog::input {

// Returns an `invalid` error such as "line 3: inputs[0].start: <expected>".
error wrong(const yaml_node& node, const std::string& key, const std::string& expected);
// Reports an error of check_rule() at the line of the key that it blames, if the input has it.
error wrong_input(const yaml_node& input, const std::string& where, const error& failure);

// Joins nested keys for use in messages, as in "limit.rate".
std::string part_of(const std::string& whole, const std::string& name);

result<std::string> read_word(const yaml_node& node, const std::string& key);
// Reads a single value or a list of values.
result<std::vector<std::string>> read_words(const yaml_node& node, const std::string& key);
result<bool> read_flag_word(const yaml_node& node, const std::string& key);
result<std::string> read_name(const yaml_node& node, const std::string& key);  // Never empty.
result<std::string> read_topic(const yaml_node& node, const std::string& key);
result<std::vector<label>> read_labels(const yaml_node& node, const std::string& key);

// Stores the parsed value in `to`, or returns the error with the line and key added.
template <class T>
result<> take(T& to, result<T> read, const yaml_node& node, const std::string& key) {
  if (!read) return wrong(node, key, read.error().what);
  to = std::move(*read);
  return {};
}

}  // namespace oklog::input
