#include "input/config_values.h"

#include "oklog/base/error_cause.h"
#include "oklog/input/topics.h"

namespace oklog::input {

error wrong(const yaml_node& node, const std::string& key, const std::string& expected) {
  return at_line(node.line, invalid_key(key, expected));
}

error wrong_input(const yaml_node& input, const std::string& where, const error& failure) {
  const yaml_node& blamed = input[error_position_of(failure).key];
  return wrong(blamed ? blamed : input, where, failure.what);
}

std::string part_of(const std::string& whole, const std::string& name) {
  return whole + "." + name;
}

result<std::string> read_word(const yaml_node& node, const std::string& key) {
  if (node.is_null()) return wrong(node, key, yaml_value_missing);
  if (!node.is_scalar()) return wrong(node, key, "expected a single value");
  return node.text;
}

result<std::vector<std::string>> read_words(const yaml_node& node, const std::string& key) {
  std::vector<std::string> out;
  if (node.is_null()) return wrong(node, key, yaml_value_missing);
  if (node.is_scalar()) return std::vector<std::string>{node.text};
  if (!node.is_list()) return wrong(node, key, "expected a value or a list of values");
  for (const yaml_node& one : node.items) {
    TRY_LET(std::string word, read_word(one, key));
    out.push_back(std::move(word));
  }
  return out;
}

result<bool> read_flag_word(const yaml_node& node, const std::string& key) {
  TRY_LET(const std::string word, read_word(node, key));
  if (word == "true") return true;
  if (word == "false") return false;
  return wrong(node, key, "expected true or false");
}

result<std::string> read_name(const yaml_node& node, const std::string& key) {
  TRY_LET(std::string name, read_word(node, key));
  if (name.empty()) return wrong(node, key, "the name is empty");
  return name;
}

result<std::string> read_topic(const yaml_node& node, const std::string& key) {
  if (node.is_map())
    return wrong(node, key, "YAML requires quotes around braces, as in '{namespace}'");
  TRY_LET(std::string topic, read_word(node, key));
  if (const auto valid = check_topic(topic); !valid) return wrong(node, key, valid.error().what);
  return topic;
}

result<std::vector<label>> read_labels(const yaml_node& node, const std::string& key) {
  std::vector<label> out;
  if (!node.is_map())
    return wrong(node, key, "expected a mapping of names to values, such as {env: prod}");
  for (const auto& entry : node.entries) {
    const std::string name = entry.key.text;
    if (!valid_label_name(name)) {
      return wrong(
          entry.key, part_of(key, name),
          "a label name must begin with a letter or _ and contain only letters, digits, _ . and -");
    }
    TRY_LET(std::string value, read_word(entry.value, part_of(key, name)));
    out.push_back({name, std::move(value)});
  }
  return out;
}

}  // namespace oklog::input
