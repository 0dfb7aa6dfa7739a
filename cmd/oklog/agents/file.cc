#include "cmd/oklog/agents/file.h"

#include <algorithm>

#include "cmd/oklog/flags.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/document/document.h"
#include "oklog/input/config.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr int nesting_max = 20;
// These keys control the rollout to agents, and are not settings of the input itself.
constexpr std::string_view about_agents[] = {"tags",   "hosts",    "except", "percent",
                                             "paused", "switched", "resets"};

bool is_about_agents(const std::string& key) {
  return std::find(std::begin(about_agents), std::end(about_agents), key) != std::end(about_agents);
}

error wrong_at(const yaml_node& node, const std::string& what) {
  return invalid_line(node.line, what);
}

// Returns true for booleans and integers. Other values stay strings, so that they are not altered.
bool is_plain_value(const yaml_node& node) {
  if (!node.plain) return false;
  const std::string& text = node.text;
  if (text == "true" || text == "false" || text == "0") return true;
  return all_digits(text) && text.size() <= 15 && text[0] != '0';
}

// Converts YAML to JSON with every value on its original line, so that errors name the right lines.
class json_in_lines {
 public:
  result<> add(const yaml_node& node, int depth = 0) {
    if (depth > nesting_max || text_.size() > document::text_bytes_max) {
      return wrong_at(node, "this definition is too large or nested too deeply");
    }
    go_to(node);
    if (node.is_map()) return add_map(node, depth);
    if (node.is_list()) return add_list(node, depth);
    if (!node.is_scalar()) {
      text_ += "null";
      return {};
    }
    if (is_plain_value(node)) {
      text_ += node.text;
      return {};
    }
    return add_string(node);
  }
  // Adds only those keys of a map for which `wanted` returns true.
  template <class Wanted>
  result<> add_members(const yaml_node& node, int depth, Wanted wanted) {
    char before = '{';
    for (const auto& entry : node.entries) {
      if (!wanted(entry.key.text)) continue;
      text_ += before;
      before = ',';
      go_to(entry.key);
      TRY(add_string(entry.key));
      text_ += ':';
      TRY(add(entry.value, depth + 1));
    }
    text_ += before == '{' ? "{}" : "}";
    return {};
  }
  void add_text(std::string_view text) { text_ += text; }
  const std::string& text() const { return text_; }

 private:
  void go_to(const yaml_node& node) {
    for (; line_ < node.line; ++line_) text_ += '\n';
  }
  result<> add_string(const yaml_node& node) {
    if (!valid_utf8(node.text)) {
      return wrong_at(
          node, "\"" + excerpt(node.text, 60) + "\" is not valid UTF-8. Save the file as UTF-8");
    }
    text_ += json_text(json(node.text));
    return {};
  }
  result<> add_map(const yaml_node& node, int depth) {
    return add_members(node, depth, [](const std::string&) { return true; });
  }
  result<> add_list(const yaml_node& node, int depth) {
    text_ += '[';
    bool first = true;
    for (const yaml_node& one : node.items) {
      if (!first) text_ += ',';
      first = false;
      TRY(add(one, depth + 1));
    }
    text_ += ']';
    return {};
  }

  std::string text_;
  int line_ = 1;
};

// Validates the input in the same way as an agent does.
result<> check_typed(const yaml_node& node) {
  json_in_lines text;
  text.add_text("[");
  TRY(text.add_members(node, 0, [](const std::string& key) { return !is_about_agents(key); }));
  text.add_text("]");
  const auto read = input::read_config(text.text());
  if (read) {
    for (const std::string& doubt : read->doubts)
      say(running_verb(), "warning: " + doubt, exit_done);
    return {};
  }
  return input::without_input_index(read.error());
}

// Adds the line number of the error's key.
error with_line(const yaml_node& node, const error& failure) {
  const std::string& key_path = error_position_of(failure).key;
  const std::string member = key_path.substr(0, key_path.find_first_of(".["));
  for (const auto& entry : node.entries) {
    if (entry.key.text == member) return wrong_at(entry.key, failure.what);
  }
  return wrong_at(node, failure.what);
}

result<typed_input> read_typed(const yaml_node& node) {
  if (!node.is_map()) return wrong_at(node, "expected an input, such as {name: nginx, path: ...}");
  typed_input out;
  for (const auto& entry : node.entries) {
    const std::string key = entry.key.text;
    out.members.insert(key);
    // Reject an empty value, because an empty "percent:" would otherwise mean 100.
    if (entry.value.is_null()) return wrong_at(entry.key, key + ": this key has no value");
  }
  if (!node["name"] || !node["name"].is_scalar()) {
    return wrong_at(node, "name: every fleet input requires a name, such as name: nginx");
  }
  out.name = node["name"].text;
  if (!document::valid_name(out.name)) {
    return wrong_at(node["name"],
                    "name: use at most 64 letters, digits, \"_\", \".\" and \"-\", beginning with "
                    "a letter or digit");
  }
  json_in_lines all;
  TRY(all.add_members(node, 0, [](const std::string& key) { return key != "name"; }));
  auto read = fleet::parse_input_document(json_text(parse_ordered_json(all.text())));
  if (!read) return with_line(node, read.error());
  if (auto open = fleet::check_no_secrets(*read); !open) return with_line(node, open.error());
  TRY(check_typed(node));
  out.is = std::move(*read);
  return out;
}

result<> read_all_of(const yaml_node& node, std::vector<typed_input>& to) {
  if (node.is_null()) return {};
  if (node.is_map() && node["inputs"]) {
    for (const auto& entry : node.entries) {
      if (entry.key.text == "inputs") continue;
      return wrong_at(entry.key, excerpt(entry.key.text, 60) +
                                     ": this file may contain only inputs. Put this setting in "
                                     "the agent's own configuration file");
    }
    return read_all_of(node["inputs"], to);
  }
  if (!node.is_list()) {
    TRY_LET(typed_input one, read_typed(node));
    const auto same = [&one](const typed_input& other) { return other.name == one.name; };
    if (std::any_of(to.begin(), to.end(), same)) {
      return wrong_at(node["name"], "name: two inputs are named " + one.name);
    }
    to.push_back(std::move(one));
    return {};
  }
  for (const yaml_node& one : node.items) {
    if (one.is_list()) return wrong_at(one, "expected an input, not a list");
    TRY(read_all_of(one, to));
  }
  return {};
}

}  // namespace

result<std::string> json_on_same_lines(const yaml_node& node) {
  json_in_lines text;
  TRY(text.add(node));
  return text.text();
}

result<typed_input> read_typed_input(const yaml_node& node) {
  return read_typed(node);
}

result<std::vector<typed_input>> read_typed_inputs(std::string_view text) {
  TRY_LET(const std::vector<yaml_node> documents, load_yaml_strictly(std::string(text)));
  std::vector<typed_input> all;
  for (const yaml_node& one : documents) {
    TRY(read_all_of(one, all));
  }
  if (all.empty()) return fail(errc::invalid, "the file contains no inputs");
  return all;
}

}  // namespace oklog::cmd
