#include "input/config_variables.h"

#include <algorithm>
#include <string>
#include <utility>

#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::input {
namespace {

constexpr std::size_t variable_warnings_max = 20;

bool is_variable_char(char c) {
  return is_alphanumeric(c) || c == '_';
}

// Returns the first "${NAME...}" in `text`, or an empty view if there is none.
std::string_view find_variable(std::string_view text) {
  for (std::size_t at = text.find("${"); at != text.npos; at = text.find("${", at + 2)) {
    const std::size_t end = text.find('}', at);
    if (end == text.npos) break;
    if (is_letter(text[at + 2]) || text[at + 2] == '_') return text.substr(at, end + 1 - at);
  }
  return {};
}

result<std::string> value_of_variable(std::string_view variable, const variable_values& values) {
  const std::string_view inside = variable.substr(2, variable.size() - 3);
  const std::string_view name = inside.substr(0, inside.find(":-"));
  if (!std::ranges::all_of(name, is_variable_char) || inside.find("${") != inside.npos) {
    return fail(errc::invalid,
                excerpt(variable) + " is not supported: write ${NAME} or ${NAME:-default}");
  }
  const bool has_default = name.size() < inside.size();
  const auto found = values.find(name);
  if (found != values.end() && !(has_default && found->second.empty())) return found->second;
  if (has_default) return std::string(inside.substr(name.size() + 2));
  return fail(errc::invalid, "the environment variable " + excerpt(name) +
                                 " is not set: export it, or write ${" + excerpt(name) +
                                 ":-default}");
}

result<std::string> expand_variables(std::string_view rest, const variable_values& values) {
  std::string out;
  for (auto variable = find_variable(rest); !variable.empty(); variable = find_variable(rest)) {
    const auto before = rest.substr(0, static_cast<std::size_t>(variable.data() - rest.data()));
    out += before;
    if (before.ends_with('$')) {  // "$${NAME}" stands for the text "${NAME}".
      out += variable.substr(1);
    } else {
      TRY_LET(const std::string value, value_of_variable(variable, values));
      out += value;
    }
    rest.remove_prefix(before.size() + variable.size());
  }
  return out.append(rest);
}

std::string why_literal(std::string_view variable, const config_variables& variables) {
  return excerpt(variable) + " is not expanded" +
         (variables.local ? " unless you add -config.expand-env"
                          : ", because variables work only in an agent's own -config file");
}

class variable_walk {
 public:
  variable_walk(std::string_view file, agent_config& to) : file_(file), to_(to) {}

  result<> visit(yaml_node& node) {
    for (yaml_node& item : node.items) {
      TRY(visit(item));
    }
    for (yaml_entry& entry : node.entries) {
      if (entry.key.text == "exec") continue;
      TRY(visit(entry.value));
    }
    return visit_value(node);
  }

 private:
  result<> visit_value(yaml_node& node) {
    const std::string_view variable = find_variable(node.text);
    if (variable.empty()) return {};
    const std::string line = "line " + std::to_string(node.line);
    if (to_.variables.values) {
      const auto expanded = expand_variables(node.text, *to_.variables.values);
      if (!expanded) return at_line(node.line, expanded.error());
      // An empty value turns off settings such as `access`, which is rarely intended.
      if (expanded->empty() && variable.find(":-") == variable.npos) {
        const std::string name = excerpt(variable.substr(2, variable.size() - 3));
        warn(line, "the value is empty because the environment variable " + name +
                       " is empty. If this is intended, write ${" + name + ":-}");
      }
      node.text = *expanded;
    } else {
      warn(line, why_literal(variable, to_.variables));
    }
    return {};
  }

  void warn(const std::string& line, const std::string& what) {
    const std::string place = file_.empty() ? line : std::string(file_) + ": " + line;
    const std::string doubt = place + ": " + what;
    if (std::ranges::count(to_.doubts, doubt) > 0) return;  // An alias repeats the value.
    if (++warnings_ <= variable_warnings_max) to_.doubts.push_back(doubt);
  }

  std::string_view file_;
  agent_config& to_;
  std::size_t warnings_ = 0;
};

}  // namespace

result<> apply_variables(yaml_node& document, std::string_view file, agent_config& to) {
  return variable_walk(file, to).visit(document);
}

error with_variable_hint(error why, std::string_view text, const config_variables& variables) {
  std::string_view line;
  for (int left = error_position_of(why).line; left > 0; --left) {
    line = take_until(text, '\n');
  }
  const std::string_view variable = find_variable(line);
  if (variable.empty()) return why;
  const auto before = line.substr(0, static_cast<std::size_t>(variable.data() - line.data()));
  if (before.find_first_of("[{") != before.npos && before.find_first_of("\"'") == before.npos) {
    return with_hint(std::move(why), "; inside brackets or braces, a value with " +
                                         excerpt(variable) + " must be quoted");
  }
  return variables.values ? why
                          : with_hint(std::move(why), "; " + why_literal(variable, variables));
}

}  // namespace oklog::input
