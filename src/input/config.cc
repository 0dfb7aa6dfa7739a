#include "oklog/input/config.h"

#include <algorithm>
#include <set>

#include "input/config_entry.h"
#include "input/config_values.h"
#include "input/config_variables.h"
#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"

namespace oklog::input {
namespace {

// An input reads all of its paths. Only the command knows which of its flags may be repeated.
bool may_repeat_key(std::size_t depth, std::string_view key) {
  return depth == 0 || key == "path" || key == "paths";
}

// Some settings, such as those of a Kafka client, are checked only when the input is created.
void add_place_to_errors(configured_input& configured, std::string place) {
  configured.make = [make = std::move(configured.make), place = std::move(place)](
                        env::environment env) -> result<std::unique_ptr<input>> {
    auto made = make(env);
    if (!made) return with_context(place, made.error());
    return made;
  };
}

// `names` holds the names of all inputs that have been parsed so far.
result<> read_inputs(const yaml_node& node, agent_config& to, std::set<std::string>& names) {
  if (!node.is_list()) return wrong(node, "inputs", "expected a list of inputs, each with a path");
  std::size_t number = 0;
  for (const yaml_node& one : node.items) {
    const std::string where = "inputs[" + std::to_string(number++) + "]";
    const std::size_t others_before = to.others.size();
    TRY(read_entry(one, where, to));
    if (to.variables.local && to.others.size() > others_before) {
      add_place_to_errors(to.others.back(), "line " + std::to_string(one.line) + ": " + where);
    }
    if (!one.is_map() || !one["name"]) continue;
    const std::string name = one["name"].text;
    if (!names.insert(name).second) {
      return wrong(one["name"], part_of(where, "name"), "duplicate input name \"" + name + "\"");
    }
  }
  return {};
}

result<> read_flag(const std::string& name, const yaml_node& node, agent_config& to) {
  if (node.is_map() && name == "label") {  // label: {env: prod}
    TRY_LET(const std::vector<label> all, read_labels(node, name));
    for (const label& l : all) {
      to.flags.push_back({name, l.name + "=" + l.value, node[l.name].line});
    }
    return {};
  }
  if (node.is_map() && name == "topic") return read_topic(node, name).error();
  if (node.is_map()) {  // tls: {ca: FILE}
    for (const auto& entry : node.entries) {
      TRY_LET(const std::string key, read_word(entry.key, name));
      TRY_LET(const std::string value, read_word(entry.value, part_of(name, key)));
      to.flags.push_back({part_of(name, key), value, entry.key.line});
    }
    return {};
  }
  TRY_LET(const std::vector<std::string> words, read_words(node, name));
  const bool ingester = name == "ingesters" || name == "ingester";
  for (std::size_t i = 0; i < words.size(); ++i) {
    const int line = node.is_list() ? node.items[i].line : node.line;
    to.flags.push_back({ingester ? "" : name, words[i], line});
  }
  return {};
}

result<> read_document(const yaml_node& all, agent_config& out, std::set<std::string>& names) {
  if (all.is_null()) return {};
  if (all.is_list()) return read_inputs(all, out, names);  // This is LogAgent's format.
  if (!all.is_map())
    return wrong(all, "the file", "expected a YAML mapping with keys such as inputs:");
  if (all["senders"] || all["reader"]) {
    return wrong(all, "the file",
                 "this looks like a logkit runner config, which oklog cannot read. An oklog input "
                 "looks like {path: /var/log/*.log, topic: web}");
  }
  for (const auto& entry : all.entries) {
    const std::string name = entry.key.text;
    if (name == "inputs") {
      TRY(read_inputs(entry.value, out, names));
    } else {
      TRY(read_flag(name, entry.value, out));
    }
  }
  return {};
}

struct config_part {
  std::string_view file;  // The file's name within the directory. Empty for a single file.
  std::string_view text;
};

std::vector<config_part> parts_of(std::string_view text) {
  std::vector<config_part> out;
  if (!text.starts_with(config_part_mark)) out.push_back({"", text});
  if (!out.empty()) return out;
  while (!text.empty()) {
    const std::string_view part = text.substr(1, text.find(config_part_mark, 1) - 1);
    const std::size_t line = std::min(part.find('\n'), part.size());
    out.push_back({part.substr(0, line), part.substr(std::min(line + 1, part.size()))});
    text.remove_prefix(1 + part.size());
  }
  return out;
}

// Returns true if the text starts with "[section]" or "name = value", which YAML would also accept.
bool is_ini(std::string_view text) {
  constexpr std::string_view of_yaml = "{}[],:\"'";
  while (!text.empty()) {
    std::string_view line = trim(take_until(text, '\n'));
    if (line.empty() || line[0] == '#' || line[0] == ';') continue;
    if (line[0] == '[' && line.back() == ']') {
      line = trim(line.substr(1, line.size() - 2));
      return !line.empty() && line.find_first_of(of_yaml) == line.npos;
    }
    const std::size_t equals = line.find('=');
    return equals != line.npos && line.substr(0, equals).find_first_of(of_yaml) == line.npos;
  }
  return false;
}

result<> read_config_part(const config_part& part, agent_config& to, std::set<std::string>& names) {
  if (is_ini(part.text)) {
    return fail(errc::invalid,
                "this looks like an INI file, such as LogAgent's, but the config must be YAML or "
                "JSON. To use the tasks that LogAgent's console stores in etcd, specify their key: "
                "-config 'etcd://HOST:2379/logagent/%s/collect_config'");
  }
  const std::size_t flags_before = to.flags.size();
  const std::size_t others_before = to.others.size();
  TRY_LET(yaml_file file, load_yaml(std::string(part.text), may_repeat_key));
  for (yaml_node& document : file.documents) {
    result<> read = apply_variables(document, part.file, to);
    if (read) read = read_document(document, to, names);
    // A mistake is the likely cause of the error.
    if (!read) return file.mistakes.empty() ? read : file.mistakes.front();
  }
  const std::string place = part.file.empty() ? "" : std::string(part.file) + ": ";
  for (const error& mistake : file.mistakes) to.mistakes.push_back(place + mistake.what);
  for (std::size_t i = flags_before; i < to.flags.size(); ++i) to.flags[i].file = part.file;
  for (std::size_t i = others_before; !part.file.empty() && i < to.others.size(); ++i) {
    add_place_to_errors(to.others[i], std::string(part.file));
  }
  return {};
}

template <class T>
result<T> choose(std::string_view word, std::initializer_list<std::pair<std::string_view, T>> of) {
  std::string expected;
  for (const auto& [name, value] : of) {
    if (word == name) return value;
    expected += (expected.empty() ? "" : ", ") + std::string(name);
  }
  return fail(errc::invalid, "\"" + std::string(word) + "\" is not one of " + expected);
}

}  // namespace

result<agent_config> read_config(std::string_view text, const config_variables& variables) {
  agent_config out;
  out.variables = variables;
  std::set<std::string> names;
  for (const config_part& part : parts_of(text)) {
    if (is_leftover_name(part.file)) {
      out.doubts.push_back(std::string(part.file) +
                           " is skipped because its name marks it as a backup or as disabled");
    }
    const auto read = read_config_part(part, out, names);
    if (read) continue;
    const error why = with_variable_hint(read.error(), part.text, variables);
    return part.file.empty() ? why : with_context(std::string(part.file), why);
  }
  out.text = text;
  return out;
}

error without_input_index(const error& failure) {
  constexpr std::string_view first_input = "inputs[0]";
  const error_position& position = error_position_of(failure);
  if (!position.key.starts_with(first_input)) return failure;
  const std::string key(trim_left(std::string_view(position.key).substr(first_input.size()), "."));
  if (key.empty()) return invalid_line(position.line, position.reason);
  return at_line(position.line, invalid_key(key, position.reason));
}

std::string place_of_input_value(const agent_config& config, std::string_view key,
                                 std::string_view value) {
  agent_config scratch;
  scratch.variables = config.variables;
  for (const config_part& part : parts_of(config.text)) {
    auto file = load_yaml(std::string(part.text), may_repeat_key);
    if (!file) continue;
    for (yaml_node& document : file->documents) {
      if (!apply_variables(document, part.file, scratch)) continue;
      for (const yaml_node& one : (document.is_list() ? document : document["inputs"]).items) {
        if (!one[key] || one[key].text != value) continue;
        return (part.file.empty() ? "" : ": " + std::string(part.file)) + ": line " +
               std::to_string(one[key].line);
      }
    }
  }
  return "";
}

std::vector<config_flag> peek_flags(std::string_view text) {
  agent_config out;
  for (const config_part& part : parts_of(text)) {
    const auto file = load_yaml(std::string(part.text));
    if (!file) continue;
    for (const yaml_node& document : file->documents) {
      for (const auto& entry : document.entries) (void)read_flag(entry.key.text, entry.value, out);
    }
  }
  return std::move(out.flags);
}

std::string parse_multiline(std::string_view word) {
  const std::string folded = fold_ascii(word);
  for (const char* const no : {"false", "no", "none", "off"}) {
    if (folded == no) return std::string(no_multiline);
  }
  for (const char* const yes : {"true", "yes", "on"}) {
    if (folded == yes) return "auto";
  }
  return std::string(word);
}

result<file_start> parse_file_start(std::string_view word) {
  return choose<file_start>(word, {{"auto", file_start::automatic},
                                   {"beginning", file_start::beginning},
                                   {"end", file_start::end}});
}

result<line_time> parse_line_time(std::string_view word) {
  return choose<line_time>(
      word, {{"auto", line_time::automatic}, {"line", line_time::line}, {"now", line_time::now}});
}

}  // namespace oklog::input
