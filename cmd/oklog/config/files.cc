#include "cmd/oklog/config/files.h"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <span>

#include "cmd/oklog/agents/file.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/spelling.h"
#include "features/formats/format_document.h"
#include "oklog/api/hashed_files_api.h"
#include "oklog/api/list_api.h"
#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/base/utf8.h"
#include "oklog/query/list_file.h"
#include "oklog/query/terminal.h"
#include "oklog/query/yaml/yaml.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t yaml_bytes_max = std::size_t{32} << 20;
constexpr int yaml_folder_depth_max = 8;

error yaml_mistake(const yaml_node& node, const std::string& why) {
  return invalid_line(node.line, why);
}

// Returns the key and adds it to `seen`. Fails if the key is unknown.
result<std::string> known_key(const yaml_node& node, const std::string& keys,
                              std::map<std::string, int>& seen) {
  const std::string key = node.text;
  seen.emplace(key, node.line);
  const std::vector<std::string_view> words = split(trim(keys), ' ');
  const std::vector<std::string> known(words.begin(), words.end());
  if (std::ranges::count(known, key) > 0) return key;
  const std::vector<std::string> meant = names_meant(key, known);
  std::string hint = "Valid keys are: " + std::string(trim(keys));
  if (!meant.empty()) hint = "Did you mean \"" + meant.front() + "\"?";
  return yaml_mistake(node, "unknown key \"" + excerpt(key) + "\". " + hint);
}

result<> check_not_state(const yaml_node& object) {
  for (const auto& entry : object.entries) {
    const std::string key = entry.key.text;
    if (std::ranges::count(split("paused paused_until mutes switched percent resets", ' '), key) >
        0) {
      return yaml_mistake(entry.key,
                          key +
                              ": this is runtime state and cannot be set in a file. Change it with "
                              "`oklog alert`, `oklog output` or `oklog agents`.");
    }
  }
  return {};
}

result<std::string> yaml_text(const yaml_node& key, const yaml_node& value) {
  const std::string name = excerpt(key.text);
  if (value.is_null()) return yaml_mistake(key, name + ": " + yaml_value_missing);
  if (!value.is_scalar()) {
    return yaml_mistake(key, name +
                                 ": expected a single value. Put it in quotes if it contains "
                                 "brackets or a colon followed by a space.");
  }
  if (valid_utf8(value.text)) return value.text;
  return yaml_mistake(key, name + ": the value is not UTF-8. Save the file as UTF-8.");
}

std::span<const yaml_node> yaml_values(const yaml_node& value) {
  return value.is_list() ? std::span(value.items) : std::span(&value, 1);
}

result<> read_log_format(const yaml_node& node, typed_object& object) {
  TRY_LET(const std::string text, json_on_same_lines(node));
  TRY_LET(const format_ptr parsed, parse_format(text));
  if (const result<> allowed = formats::check_custom_name(parsed->name()); !allowed) {
    return yaml_mistake(node["name"], allowed.error().what);
  }
  object.name = parsed->name();
  object.form = parse_ordered_json(text);
  object.form.erase("name");
  object.lines[""] = node.line;
  return {};
}

// Parses the objects in one YAML file. Every error message begins with "line N: ".
class config_reader {
 public:
  config_reader(env::filesystem& fs, std::string file, config_files& into)
      : fs_(fs), file_(std::move(file)), into_(into) {}

  void read(std::string bytes) {
    const auto documents = load_yaml_strictly(std::move(bytes));
    if (!documents) return note(documents.error());
    for (const yaml_node& document : *documents) note(read_sections(document));
  }

 private:
  void note(const result<>& outcome) {
    if (outcome) return;
    const int line = error_position_of(outcome.error()).line;
    const std::string place = line == 0 ? file_ : file_ + ":" + std::to_string(line);
    into_.mistakes.push_back(place + ": " + message_without_line(outcome.error()));
  }

  std::string path_beside(const std::string& path) const {
    return path.starts_with('/') ? path : file_.substr(0, file_.rfind('/') + 1) + path;
  }

  result<> read_sections(const yaml_node& document) {
    if (document.is_null()) return {};
    if (!document.is_map()) return yaml_mistake(document, "expected a section such as `alerts:`");
    std::string sections;
    for (const config_kind& kind : config_kinds) sections.append(kind.section) += ' ';
    std::map<std::string, int> seen;
    for (const auto& entry : document.entries) {
      TRY_LET(const std::string key, known_key(entry.key, sections, seen));
      const config_kind& kind = *std::ranges::find(config_kinds, key, &config_kind::section);
      if (entry.value.is_null()) continue;
      if (!entry.value.is_list()) {
        return yaml_mistake(entry.key, key + ": expected a list whose items begin with `- " +
                                           kind.name_key() + ":`");
      }
      for (const yaml_node& one : entry.value.items) note(read_object(kind, one));
    }
    return {};
  }

  result<> read_object(const config_kind& kind, const yaml_node& node) {
    const std::string name_key = kind.name_key();
    const error unnamed = yaml_mistake(node, "expected an object with a `" + name_key + "`");
    if (!node.is_map()) return unnamed;
    TRY(check_not_state(node));
    typed_object object;
    object.kind = &kind;
    object.file = file_;
    if (kind.document == fleet::input_kind) {
      TRY_LET(const typed_input typed, read_typed_input(node));
      object.form = parse_ordered_json(fleet::to_json(typed.is));
      object.name = typed.name;
      object.lines[""] = node.line;
    } else if (kind.document == formats::format_kind) {
      TRY(read_log_format(node, object));
    } else {
      TRY(read_members(kind, node, object));
      object.name = text_in(object.form, name_key);
      object.form.erase(name_key);
      if (object.name.empty()) return unnamed;
      TRY(read_list_of(node, object));
    }
    if (name_key == "name" && !document::valid_name(object.name)) {
      return yaml_mistake(node["name"],
                          "name: expected up to 64 letters, digits, _, . and -, "
                          "beginning with a letter or digit");
    }
    for (const typed_object& other : into_.objects) {
      if (other.kind != &kind || other.name != object.name) continue;
      return yaml_mistake(node, std::string(kind.noun) + " " + excerpt(object.name) +
                                    " is already defined at " + other.file + ":" +
                                    std::to_string(other.lines.at("")));
    }
    into_.objects.push_back(std::move(object));
    return {};
  }

  result<> read_members(const config_kind& kind, const yaml_node& node, typed_object& object) {
    const std::string name_key = &kind == &config_panel ? "" : kind.name_key();
    std::string keys = name_key;
    if (!kind.query.empty()) keys.append(" ").append(kind.query);
    keys.append(" ").append(kind.others);
    object.form = ordered_json::object();
    object.lines[""] = node.line;
    for (const auto& entry : node.entries) {
      TRY_LET(const std::string key, known_key(entry.key, keys, object.lines));
      if (key == "panels") {
        TRY(read_panels(entry.key, entry.value, object));
      } else if (key == "set") {
        TRY(read_set(entry.key, entry.value, object.form["set"]));
      } else if ((is_repeatable_key(key) && key != name_key) || key == "by") {
        TRY(read_repeated(entry.key, entry.value, object.form));
      } else {
        TRY(read_single(entry.key, entry.value, object.form));
      }
    }
    return {};
  }

  result<> read_panels(const yaml_node& key, const yaml_node& value, typed_object& dashboard) {
    if (!value.is_list()) return yaml_mistake(key, "panels: expected a list");
    for (const yaml_node& one : value.items) {
      if (!one.is_map()) return yaml_mistake(one, "expected a panel, such as `- title: Errors`");
      typed_object panel;
      TRY(read_members(config_panel, one, panel));
      dashboard.form["panels"].push_back(std::move(panel.form));
      dashboard.lines["panel " + std::to_string(dashboard.form["panels"].size())] = panel.lines[""];
    }
    return {};
  }

  result<> read_set(const yaml_node& key, const yaml_node& value, ordered_json& set) {
    if (!value.is_map()) return yaml_mistake(key, "set: expected lines such as `token.file: PATH`");
    set = ordered_json::object();
    for (const auto& entry : value.entries) {
      TRY_LET(const std::string name, yaml_text(key, entry.key));
      for (const yaml_node& one : yaml_values(entry.value)) {
        TRY_LET(const std::string text, text_or_reference(entry.key, one));
        set[name].push_back(text);
      }
    }
    return {};
  }

  result<> read_repeated(const yaml_node& key, const yaml_node& value, ordered_json& form) {
    const std::string& name = key.text;
    for (const yaml_node& one : yaml_values(value)) {
      TRY_LET(const std::string text,
              name == "notify" ? text_or_reference(key, one) : yaml_text(key, one));
      if (name == "by" && form.contains(name)) {
        form[name].get_ref<std::string&>().append(",").append(text);
      } else if (name == "by") {
        form[name] = text;
      } else {
        form[name].push_back(text);
      }
    }
    return {};
  }

  result<> read_single(const yaml_node& key, const yaml_node& value, ordered_json& form) {
    const std::string& name = key.text;
    const bool may_refer = name == "template" || name == "to";
    TRY_LET(const std::string text,
            may_refer ? text_or_reference(key, value) : yaml_text(key, value));
    if (name == "template" && value.is_scalar() && !text.empty() &&
        fs_.facts_of(path_beside(text)).has_value()) {
      return yaml_mistake(key, "template: to use a file, write `template: {file: " + text + "}`");
    }
    if (is_switch_key(name) && !(name == "i" && text == "fold")) {
      const std::string word = fold_ascii(text);
      if (word == "true" || word == "yes") {
        form[name] = true;
      } else if (word != "false" && word != "no") {
        return yaml_mistake(key, name + ": expected true or false");
      }
    } else if (name.ends_with("-than") || name == "min-lines") {
      const auto number = parse_number<std::uint64_t>(text);
      if (!number) return yaml_mistake(key, name + ": expected a whole number");
      form[name] = *number;
    } else {
      form[name] = text;
    }
    return {};
  }

  // Returns a value that is given literally or as a reference: {file: PATH} or {env: NAME}.
  result<std::string> text_or_reference(const yaml_node& key, const yaml_node& value) {
    if (!value.is_map() || value.entries.size() != 1 || !(value["file"] || value["env"])) {
      return yaml_text(key, value);
    }
    const bool from_file = !value["env"];
    TRY_LET(const std::string source, yaml_text(key, value[from_file ? "file" : "env"]));
    const std::string name = excerpt(key.text);
    std::string text;
    if (from_file) {
      auto bytes = env::read_given_file(fs_, path_beside(source), document::text_bytes_max);
      if (!bytes) return yaml_mistake(value, name + ": " + printable(bytes.error().what));
      text = saved_text(std::move(*bytes));
    } else if (const char* const set = std::getenv(source.c_str())) {
      text = set;
    }
    if (trim(text).empty() || !valid_utf8(text)) {
      return yaml_mistake(value, name + (from_file ? ": the file " : ": the variable ") +
                                     excerpt(source) + " is missing, empty or not UTF-8");
    }
    if (name != "template") text = std::string(trim(text));
    // A template from a file is not treated as a secret, because it is often just long.
    if (name != "template" || !from_file) into_.secrets.insert(text);
    return text;
  }

  result<> read_list_of(const yaml_node& node, typed_object& object) {
    const std::string given = text_in(object.form, "list");
    const bool by_hash = given.starts_with(list_reference) &&
                         api::is_hashed_name(std::string_view(given).substr(list_reference.size()));
    const bool exact = flag_in(object.form, "list-exact");
    const list_format format{exact ? list_mode::exact : list_mode::words,
                             text_in(object.form, "list-column")};
    for (const char* key : {"list-column", "list-exact"}) {
      if (object.form.erase(key) == 0 || (!given.empty() && !by_hash)) continue;
      return yaml_mistake(node[key],
                          std::string(key) + ": this key requires `list` to name a file");
    }
    if (by_hash || !object.form.contains("list")) return {};
    const auto wrong = [&](const error& why) {
      return yaml_mistake(node["list"], "list: " + printable(why.what));
    };
    auto bytes = env::read_given_file(fs_, path_beside(given), list_file_bytes_max);
    if (!bytes) return wrong(bytes.error());
    // An export uses the canonical list format if the entries would be misread as plain lines.
    auto list = api::named_list(*bytes);
    if (!list) {
      auto file = read_list_file(std::move(*bytes), format);
      if (!file) return wrong(file.error());
      for (const std::string& remark : file->notes) {
        (void)say("config", excerpt(given).append(": ").append(remark), exit_done);
      }
      list = api::named_list(std::move(file->text));
      if (!list) return wrong(list.error());
    }
    object.list = *list;
    object.form["list"] = std::string(list_reference) + object.list->name();
    return {};
  }

  env::filesystem& fs_;
  std::string file_;
  config_files& into_;
};

// Finds YAML files recursively, skipping hidden entries such as .git and the internal directories
// of a Kubernetes volume.
result<> find_yaml_files(env::filesystem& fs, const std::string& folder, int depth,
                         std::vector<std::string>& found) {
  if (depth > yaml_folder_depth_max) return fail(errc::invalid, folder + " is nested too deeply");
  TRY_LET(const std::vector<env::dir_entry> entries, fs.list(folder));
  for (const env::dir_entry& entry : entries) {
    if (entry.name.starts_with('.')) continue;
    const std::string path = std::string(trim_right(folder, "/")) + "/" + entry.name;
    const auto facts = fs.facts_of(path);
    if (facts && facts->kind == env::file_kind::directory) {
      TRY(find_yaml_files(fs, path, depth + 1, found));
    } else if (path.ends_with(".yaml") || path.ends_with(".yml")) {
      found.push_back(path);
    }
  }
  return {};
}

result<std::string> read_yaml_from_stdin() {
  std::string bytes;
  for (char c = 0; std::cin.get(c); bytes += c) {
    if (bytes.size() == yaml_bytes_max)
      return fail(errc::invalid, "stdin: the file is larger than 32 MiB");
  }
  return bytes;
}

result<> read_config_path(env::filesystem& fs, const std::string& path, config_files& into) {
  std::vector<std::string> files;
  const auto facts = fs.facts_of(path);
  if (path != "-" && facts && facts->kind == env::file_kind::directory) {
    TRY(find_yaml_files(fs, path, 0, files));
    if (files.empty())
      return fail(errc::invalid, path + ": the directory has no *.yaml or *.yml files");
  } else {
    files.push_back(path);
  }
  for (const std::string& file : files) {
    TRY_LET(std::string bytes,
            file == "-" ? read_yaml_from_stdin() : env::read_given_file(fs, file, yaml_bytes_max));
    config_reader(fs, file == "-" ? "stdin" : file, into).read(std::move(bytes));
  }
  return {};
}

// Writing.

// Returns true if every YAML parser reads the unquoted text as this same string.
bool needs_no_quotes(const std::string& text) {
  const auto harmless = [](char c) {
    return is_alphanumeric(c) || std::string_view(" _./=-+@:%<>()~").find(c) != std::string::npos;
  };
  if (text.empty() || !std::ranges::all_of(text, harmless)) return false;
  if (text.back() == ' ' || text.back() == ':' || text.contains(": ")) return false;
  if (is_digit(text[0]))
    return std::string_view("smhy%").find(text.back()) != text.npos ||
           (text.back() == 'd' && !text.starts_with("0x"));
  const auto reserved = split("true false null yes no on off y n", ' ');
  return (is_letter(text[0]) || text[0] == '/') &&
         std::ranges::count(reserved, fold_ascii(text)) == 0;
}

std::string yaml_double_quoted(const std::string& text) {
  YAML::Emitter escaped;
  escaped << YAML::DoubleQuoted << text;
  std::string out = escaped.c_str();
  if (load_yaml_strictly(out)) return out;
  // Escapes such as \b would be mistaken for a regular expression or a Windows path.
  constexpr const char* codes[] = {"x08", "x09", "x0a", "x0c", "x0d"};
  for (std::size_t at = out.find('\\'); at != out.npos; at = out.find('\\', at + 2)) {
    const std::size_t which = std::string_view("btnfr").find(out[at + 1]);
    if (which != out.npos) out.replace(at + 1, 1, codes[which]);
  }
  return out;
}

std::string yaml_scalar(const std::string& text, std::size_t indent) {
  if (needs_no_quotes(text)) return text;
  const bool ends_line = text.ends_with('\n');
  const auto lines =
      split(std::string_view(text).substr(0, text.size() - (ends_line ? 1 : 0)), '\n');
  const bool readable = std::ranges::all_of(lines, [](std::string_view line) {
    return printable(line) == line && !line.contains("\xef\xbb\xbf");
  });
  std::string out;
  if (readable && !text.contains('\n')) {
    for (const char c : text) out.append(c == '\'' ? 2 : 1, c);
    return "'" + out + "'";
  }
  const bool block = readable && indent > 0 && !lines.front().empty() &&
                     lines.front() == trim_left(lines.front()) && !trim(lines.back()).empty();
  if (!block) return yaml_double_quoted(text);
  for (const std::string_view line : lines)
    out.append("\n").append(line.empty() ? 0 : indent, ' ') += line;
  return (ends_line ? "|" : "|-") + out;
}

// Appends a value after its key or dash. Nested lines are indented by `indent`.
void append_yaml(std::string& out, const ordered_json& value, std::size_t indent, bool in_list) {
  if (!value.is_structured() || value.empty()) {
    out += " " +
           (value.is_string() ? yaml_scalar(value.get<std::string>(), indent) : json_text(value));
    return;
  }
  bool same_line = in_list;
  for (const auto& one : value.items()) {
    out += std::exchange(same_line, false) ? " " : "\n" + std::string(indent, ' ');
    out += value.is_array() ? "-" : yaml_scalar(one.key(), 0) + ":";
    append_yaml(out, one.value(), indent + 2, value.is_array());
    if (indent == 2 && one.value().is_object()) out += '\n';  // Separate objects with a blank line.
  }
}

}  // namespace

std::string typed_object::mistake(const error& failure) const {
  // These keys have different names in a stored document and in a file.
  static const std::map<std::string_view, std::string> file_keys{
      {"settings", "set"},        {"min_lines", "min-lines"},   {"topics", "topic"},
      {"more_than", "more-than"}, {"fewer_than", "fewer-than"}, {"each_more_than", "more-than"}};
  const error_position& position = error_position_of(failure);
  const auto renamed = file_keys.find(position.key);
  const bool is_renamed = renamed != file_keys.end();
  const std::string& key = is_renamed ? renamed->second : position.key;
  const std::string message = is_renamed && !position.reason.empty()
                                  ? key + ": " + printable(position.reason)
                                  : failure.what;
  const int line = lines.at(lines.contains(key) ? key : "");
  return file + ":" + std::to_string(line) + ": " + std::string(kind->noun) + " " + excerpt(name) +
         ": " + message;
}

config_files read_config_files(env::filesystem& fs, const std::vector<std::string>& paths) {
  config_files all;
  for (const std::string& path : paths) {
    const result<> read = read_config_path(fs, path, all);
    if (!read) all.mistakes.push_back(read.error().what);
  }
  return all;
}

std::string config_yaml(const ordered_json& members) {
  std::string out;
  if (!members.empty()) append_yaml(out, members, 0, false);
  return out;
}

}  // namespace oklog::cmd
