#include "cmd/oklog/config/secrets.h"

#include <algorithm>

#include "cmd/oklog/config/object.h"
#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/secret_names.h"
#include "oklog/base/text.h"
#include "oklog/output/output.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr const char* omitted_mark = "...";

// Maps each key to its values, in order. Nested keys look like "set.header" and "panels[2].q".
using flat_form = nlohmann::ordered_map<std::string, std::vector<std::string>>;

// Converts all values to strings, so that a single value equals a list containing only that value.
void add_flat(flat_form& all, const std::string& key, const ordered_json& value) {
  if (!value.is_structured()) {
    all[key].push_back(value.is_string() ? value.get<std::string>() : json_text(value));
  } else if (value.empty() && !key.empty()) {
    all[key].push_back(json_text(value));
  } else if (value.is_object()) {
    for (const auto& one : value.items()) {
      add_flat(all, (key.empty() ? key : key + ".") + one.key(), one.value());
    }
  } else {
    for (std::size_t i = 0; i < value.size(); ++i) {
      const std::string place = "[" + std::to_string(i + 1) + "]";
      add_flat(all, value[i].is_structured() ? key + place : key, value[i]);
    }
  }
}

flat_form flattened(const ordered_json& form) {
  flat_form all;
  add_flat(all, "", form);
  return all;
}

bool holds_address(std::string_view key) {
  return key == "notify" || key == "to" || key == "set.proxy";
}

// Returns the address without its password and query string, and without its path if that is a
// webhook's or has a part such as "/api-key/VALUE".
std::string hidden_address(const std::string& address) {
  std::string shown = output::shown(address);
  const std::size_t host = shown.find("://");
  const std::size_t path = host == shown.npos ? host : shown.find('/', host + 3);
  if (path != shown.npos) {
    const std::string_view rest = std::string_view(shown).substr(path);
    const auto folders = split(rest.substr(0, rest.rfind('/')), '/');
    if (std::ranges::any_of(folders, is_secret_name) || assigns_secret(rest))
      shown.resize(path + 1);
  }
  return shown == address || shown.ends_with(omitted_mark) ? shown : shown + omitted_mark;
}

// Recognizes the short options for passwords, as in `curl -u USER:PASSWORD` and `mysql -pPASSWORD`.
bool has_login_option(std::string_view command) {
  const bool is_mysql =
      command.contains("mysql") || command.contains("mariadb");
  std::string_view previous;
  for (const std::string_view word : split(command, ' ')) {
    const bool is_user = previous == "-u" || previous == "--user" || word.starts_with("-u") ||
                         word.starts_with("--user=");
    if (is_user && word.contains(':')) return true;
    if (is_mysql && word.size() > 2 && word.starts_with("-p")) return true;
    if (!word.empty()) previous = word;
  }
  return false;
}

// Returns the value with its secret redacted, or unchanged if it contains no secret.
std::string hidden_value(const std::string& key, const std::string& value) {
  if (holds_address(key)) return hidden_address(value);
  if (key == "set.header") {
    const std::string name = value.substr(0, value.find(':'));
    if (name == value) return omitted_mark;
    return fold_ascii(name) == "content-type" ? value : name + ": " + omitted_mark;
  }
  // Some services expect an API key in the request body, and commands take one as an argument.
  if (key == "exec" && has_login_option(value)) return omitted_mark;
  if (key == "template" || key == "exec") return mentions_secret(value) ? omitted_mark : value;
  if (!key.starts_with("set.") && !key.starts_with("labels.")) return value;
  const bool secret = is_secret_name(key.substr(key.find('.') + 1)) || assigns_secret(value);
  return secret && !value.empty() ? omitted_mark : value;
}

bool is_omitted_value(const std::string& key, const std::string& value) {
  if (holds_address(key)) return value.ends_with(omitted_mark);
  return value == omitted_mark || (key == "set.header" && value.ends_with(": ..."));
}

// Returns the members of `form` that may contain secrets. Each is a scalar or an array of strings.
std::vector<std::pair<std::string, ordered_json*>> secret_members(ordered_json& form) {
  std::vector<std::pair<std::string, ordered_json*>> all;
  for (const char* key : {"notify", "to", "template", "exec"}) {
    if (form.contains(key)) all.emplace_back(key, &form[key]);
  }
  for (const std::string map : {"set", "labels"}) {
    if (!member_in(form, map).is_object()) continue;
    for (const auto& one : form[map].items()) all.emplace_back(map + "." + one.key(), &one.value());
  }
  return all;
}

// Fills in redacted values from `unclaimed`, the stored values that do not appear in the file.
result<> restore_values(const std::string& key, const std::vector<ordered_json*>& omitted,
                        std::vector<std::string> unclaimed) {
  for (ordered_json* const value : omitted) {
    const std::string look = value->get<std::string>();
    const auto fits = [&](const std::string& one) { return hidden_value(key, one) == look; };
    const auto stored = std::ranges::count_if(unclaimed, fits);
    const auto wanted =
        std::ranges::count_if(omitted, [value](const ordered_json* one) { return *one == *value; });
    if (stored != wanted) {
      const char* const why = stored < wanted ? "the cluster has no stored value for it"
                                              : "it matches several stored values";
      return invalid_key(key, "the secret in \"" + excerpt(look) + "\" is omitted, but " + why +
                                  ". Use {file: PATH} or {env: NAME} to supply it.");
    }
    const auto found = std::ranges::find_if(unclaimed, fits);
    *value = *found;
    unclaimed.erase(found);
  }
  return {};
}

}  // namespace

bool hide_form_secrets(ordered_json& form) {
  const ordered_json before = form;
  for (const auto& [key, values] : secret_members(form)) {
    for (ordered_json& value : *values) {
      if (!value.is_string() && !value.is_number()) continue;
      const std::string text = value.is_string() ? value.get<std::string>() : json_text(value);
      if (const std::string shown = hidden_value(key, text); shown != text) value = shown;
    }
  }
  return form != before;
}

result<> restore_form_secrets(ordered_json& form, const ordered_json& stored) {
  flat_form before = flattened(stored);
  for (const auto& [key, values] : secret_members(form)) {
    std::vector<std::string> unclaimed = before[key];
    std::vector<ordered_json*> omitted;
    for (ordered_json& value : *values) {
      if (!value.is_string()) continue;
      const auto same = std::ranges::find(unclaimed, value.get<std::string>());
      if (same != unclaimed.end()) {
        unclaimed.erase(same);
      } else if (is_omitted_value(key, value.get<std::string>())) {
        omitted.push_back(&value);
      }
    }
    TRY(restore_values(key, omitted, std::move(unclaimed)));
  }
  return {};
}

std::vector<setting_change> form_difference(const ordered_json& from, const ordered_json& to,
                                            const referenced_secrets& referenced) {
  flat_form before = flattened(from);
  flat_form after = flattened(to);
  for (const auto& one : before) after.emplace(one.first, std::vector<std::string>());
  const auto is_referenced = [&](const std::string& value) { return referenced.contains(value); };
  std::vector<setting_change> all;
  for (const auto& entry : after) {
    const std::string& key = entry.first;
    const std::vector<std::string>& fresh = entry.second;
    const std::vector<std::string>& old = before[key];
    if (old == fresh) continue;
    const bool reordered = std::ranges::is_permutation(old, fresh);
    const auto add = [&](char sign, const auto& values, const auto& others) {
      for (const std::string& value : values) {
        const bool kept = std::ranges::count(values, value) <= std::ranges::count(others, value);
        if (kept && !reordered) continue;
        std::string shown = hidden_value(key, value);
        // If the new value is a secret from a file or variable, the old value was probably one too.
        const bool replaced =
            sign == '-' && shown == value && std::ranges::any_of(fresh, is_referenced);
        if (is_referenced(value) || replaced) shown = omitted_mark;
        if (shown != value) shown += sign == '+' ? " (new secret)" : " (old secret)";
        // Separate lines would look like the items of a list.
        if (is_repeatable_key(key) && shown.contains('\n'))
          shown = json_text(json(shown));
        for (const std::string_view line : split(trim_right(shown, "\n"), '\n')) {
          all.push_back({sign, printable(key), printable(line)});
        }
      }
    };
    add('-', old, fresh);
    add('+', fresh, old);
  }
  return all;
}

std::string without_form_secrets(std::string message, const ordered_json& form,
                                 const referenced_secrets& referenced) {
  for (const auto& [key, values] : flattened(form)) {
    for (const std::string& value : values) {
      const std::string shown =
          referenced.contains(value) ? omitted_mark : hidden_value(key, value);
      if (shown == value) continue;
      for (const std::string& quoted : {value, excerpt(value)}) {
        for (std::size_t at = message.find(quoted); at != message.npos;
             at = message.find(quoted, at + shown.size())) {
          message.replace(at, quoted.size(), shown);
        }
      }
    }
  }
  return message;
}

}  // namespace oklog::cmd
