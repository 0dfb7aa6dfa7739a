#include "cmd/oklog/query/log_choice.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/input/journal.h"
#include "oklog/input/journal_words.h"
#include "oklog/query/derived_labels.h"
#include "oklog/query/field_condition.h"
#include "oklog/query/formats/service_names.h"
#include "oklog/query/level.h"
#include "oklog/query/terminal.h"
#include "oklog/record/pushed_labels.h"
#include "query/search/syntax.h"

namespace oklog::cmd {
namespace {

std::string glob_regex(std::string_view pattern) {
  std::string out;
  for (const char c : pattern) {
    if (c == '*' || c == '?') {
      out += c == '*' ? ".*" : ".";
    } else {
      out += c == '[' || c == ']' || c == '-' ? std::string(1, c) : literal_regex({&c, 1});
    }
  }
  return out;
}

// Returns a condition that holds if the value of `name` matches any of the regular expressions.
std::string one_of(const std::string& name, const std::vector<std::string>& regexes) {
  std::string all;
  for (const std::string& one : regexes) all += (all.empty() ? "" : "|") + one;
  return name + "~^(" + all + ")$";
}

void add_values(std::vector<std::string>& to, const std::string& name,
                const std::vector<std::string>& values) {
  if (values.empty()) return;
  if (values.size() == 1) {
    to.push_back(name + "=" + values.front());
    return;
  }
  std::vector<std::string> regexes;
  regexes.reserve(values.size());
  for (const std::string& value : values) regexes.push_back(literal_regex(value));
  to.push_back(one_of(name, regexes));
}

std::string label_term(std::string_view name, const std::string& regex) {
  return std::string("label.").append(name).append("~").append(grammar::in_search_quotes(regex));
}

// Returns a search term for the files of the programs that these units run. The second alternative
// finds files whose service has another name, such as those that an earlier agent read.
std::string files_of_units(const std::vector<std::string>& units) {
  std::vector<std::string> programs;
  for (const std::string& unit : units) {
    for (const std::string& name : file_services_of_unit(unit)) {
      programs.push_back(glob_regex(name));
    }
  }
  const std::string any = "(" + join_with(programs, "|") + ")";
  return label_term(inferred_service_label, "^" + any + "$") + " OR " +
         label_term(source_label, "^/var/log/" + any + "[/.]");
}

// A service's lines may be in the journal or in files. The instances of a template often share a
// directory, so the path of an instance's file must contain the name of the instance.
void add_units(std::vector<std::string>& to, std::vector<std::string>& searches,
               const std::vector<std::string>& units) {
  if (units.empty()) return;
  std::vector<std::string> regexes;
  std::vector<std::string> services;
  std::vector<std::string> templates;
  std::vector<std::string> instances;
  for (const std::string& unit : units) {
    const std::string whole = input::whole_unit_name(unit);
    regexes.push_back(glob_regex(whole));
    std::string_view rest = whole;
    if (!rest.ends_with(".service") && !rest.ends_with('*')) continue;
    if (rest.ends_with(".service")) rest.remove_suffix(std::string_view(".service").size());
    const std::string_view name = take_until(rest, '@');
    if (name.empty()) continue;
    (rest.empty() ? services : templates).emplace_back(name);
    std::string instance(rest);
    std::ranges::replace(instance, '-', '?');  // PostgreSQL's 15-main may be the directory 15/main.
    if (!instance.empty()) instances.push_back(glob_regex(instance));
  }
  const bool pattern = units.front().find_first_of("*?[") != std::string::npos;
  const bool plain = units.size() == 1 && !pattern;
  const std::string journal =
      plain ? "unit=" + input::whole_unit_name(units.front()) : one_of("unit", regexes);
  if (services.empty() && templates.empty()) return to.push_back(journal);
  const condition_text unit = split_condition(journal);
  std::string search = "(unit" + unit.op + grammar::spell(unit.value);
  if (!services.empty()) search.append(" OR ").append(files_of_units(services));
  if (!templates.empty()) {
    const std::string instance = "[-_./](" + join_with(instances, "|") + ")[-_./]";
    search.append(" OR ((").append(files_of_units(templates)).append(") ");
    search.append(label_term(source_label, instance)).append(")");
  }
  searches.push_back(search + ")");
}

// Parses a priority such as "err", "4" or "err..crit". Several priorities map to the same level.
result<void> add_priority(std::vector<std::string>& to, const std::string& priority) {
  if (priority.empty()) return {};
  const std::size_t dots = priority.find("..");
  const auto level_of = [](const std::string& word) -> result<std::string> {
    auto number = input::parse_journal_priority(word);
    if (!number) return with_context("-priority", number.error());
    return std::string(name(level_of_syslog(*number)));
  };
  TRY_LET(const std::string one, level_of(priority.substr(0, dots)));
  if (dots == priority.npos) {
    to.push_back("level>=" + one);
    return {};
  }
  TRY_LET(const std::string other, level_of(priority.substr(dots + 2)));
  const bool graver = level_of_word(one) > level_of_word(other);
  to.push_back("level>=" + (graver ? other : one));
  to.push_back("level<=" + (graver ? one : other));
  return {};
}

// Returns true if `text` is a valid Docker container name or pod label.
bool is_container_word(std::string_view text) {
  return !text.empty() && is_alphanumeric(text.front()) && std::ranges::all_of(text, [](char c) {
    return is_alphanumeric(c) || c == '.' || c == '_' || c == '-';
  });
}

// Returns a search term that tests the labels with these names, and tests fields only if a line has
// none of the labels. -where would let a field override a label that the agent added.
std::string label_first(const std::vector<std::string>& names,
                        const std::vector<std::string>& values) {
  std::string list;
  for (const std::string& value : values) list.append(list.empty() ? "=" : ",").append(value);
  std::string labels;
  std::string no_labels;
  std::string fields;
  for (const std::string& name : names) {
    labels.append("label.").append(name).append(list).append(" OR ");
    no_labels.append("-label.").append(name).append("=* ");
    fields.append(fields.empty() ? "" : " OR ").append(name).append(list);
  }
  return "(" + labels + "(" + no_labels + "(" + fields + ")))";
}

void add_pod_values(std::vector<std::string>& to, std::vector<std::string>& searches,
                    const std::string& name, const std::vector<std::string>& values) {
  if (!values.empty() && std::ranges::all_of(values, is_container_word)) {
    searches.push_back(label_first(kubernetes_label_names(name), values));
  } else {
    add_values(to, name, values);
  }
}

std::vector<std::string> with_opentelemetry_name(const std::string& ours,
                                                 const std::string& theirs) {
  return {ours, theirs, clean_name(theirs)};
}

// "app=web,tier!=test,!canary".
result<void> add_selector(std::vector<std::string>& to, std::vector<std::string>& searches,
                          const std::string& selector) {
  if (selector.contains('(')) {
    return fail(
        errc::invalid,
        "-selector: " + excerpt(selector) +
            " is not supported. To match one of several values, use -where 'app~^(web|db)$'");
  }
  for (const std::string_view part : split(selector, ',')) {
    std::string term(trim(part, " "));
    if (term.empty())
      return fail(
          errc::invalid,
          "-selector: a condition is empty. Write the selector like this: app=web,tier!=test");
    if (const std::size_t twice = term.find("=="); twice != term.npos) term.erase(twice, 1);
    // Stored label names have "_" instead of "/", as in app.kubernetes.io_name.
    const auto name_end =
        term.begin() + static_cast<std::ptrdiff_t>(std::min(term.find('='), term.size()));
    std::replace(term.begin(), name_end, '/', '_');
    const condition_text c = split_condition(term);
    if (c.op == "=" && c.name != "topic" && is_container_word(c.name) &&
        is_container_word(c.value)) {
      const auto names = with_opentelemetry_name(c.name, "k8s.pod.label." + c.name);
      searches.push_back((c.negated ? "-" : "") + label_first(names, {c.value}));
    } else {
      to.push_back(std::move(term));
    }
  }
  return {};
}

}  // namespace

std::vector<std::string> kubernetes_label_names(const std::string& name) {
  return with_opentelemetry_name(name, "k8s." + name + ".name");
}

std::string literal_regex(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (std::string_view("\\.+*?()|[]{}^$").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

std::string any_value_condition(const std::string& name, const std::vector<std::string>& values) {
  const auto is_glob = [](const std::string& v) { return v.find_first_of("*?") != v.npos; };
  if (values.size() == 1 && !is_glob(values.front())) return name + "=" + values.front();
  std::vector<std::string> regexes;
  regexes.reserve(values.size());
  for (const std::string& v : values) {
    regexes.push_back(is_glob(v) ? glob_regex(v) : literal_regex(v));
  }
  return one_of(name, regexes);
}

result<std::vector<std::string>> log_choice::conditions(std::vector<std::string>& searches) const {
  std::vector<std::string> all;
  add_pod_values(all, searches, "container", containers);
  add_pod_values(all, searches, "namespace", namespaces);
  for (const std::string& selector : selectors) {
    TRY(add_selector(all, searches, selector));
  }
  add_units(all, searches, units);
  TRY(add_priority(all, priority));
  if (!boot.empty()) all.push_back("boot=" + boot);
  if (dmesg) all.emplace_back("source=kernel");
  return all;
}

}  // namespace oklog::cmd
