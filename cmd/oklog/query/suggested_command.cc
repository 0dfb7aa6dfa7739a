#include "cmd/oklog/query/suggested_command.h"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/query/search.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// A suggested search includes the conditions of all these flags.
constexpr std::string_view condition_flags =
    "search where container namespace selector unit priority dmesg";
// These flags of `oklog grep` mean the same in `oklog query`.
constexpr std::string_view flags_shared_with_grep =
    "store token.file token.plain tls.ca from to topic i c m A B C H color json";

struct command_line {
  std::string verb;
  std::vector<std::string> words;
  std::map<std::string, std::vector<std::string>> values;  // A switch has no values.

  std::string text() const {
    std::string flags;
    for (const auto& [name, all] : values) {
      if (all.empty()) flags.append(" -").append(name);
      for (const std::string& value : all) {
        // As in GNU grep, the value of -color must be in the same argument.
        flags.append(" -").append(name).append(name == "color" ? "=" : " ");
        flags.append(shell_word(value));
      }
    }
    std::string bare;
    for (const std::string& word : words) bare.append(" ").append(shell_word(word));
    const auto is_flag = [](const std::string& word) { return word.starts_with('-'); };
    return "oklog " + verb +
           (std::ranges::any_of(words, is_flag) ? flags + " --" + bare : bare + flags);
  }
};

// Corrects a flag such as --unit in place, if its value is the only mistake.
bool correct_in_place(const no_match_answer& why, command_line& line) {
  const auto changed = parse_search(why.changed);
  if (why.reasons.size() != 1 || why.reasons.front().code != "similar" || !changed ||
      changed->children.size() != 1) {
    return false;
  }
  const search_term& term = changed->children.front();
  const std::string name = term.name.substr(term.name.starts_with("label.") ? 6 : 0);
  const bool selects =
      name == "topic" || name == "unit" || name == "container" || name == "namespace";
  if (!selects || !line.values.contains(name)) return false;
  line.values[name] = term.values;
  return true;
}

// `oklog grep` has no -search, so the suggestion uses `oklog query`.
void turn_grep_into_query(const pattern_flags& p, bool keep_patterns, command_line& line) {
  line.verb = "query";
  std::erase_if(line.values, [](const auto& flag) {
    return std::ranges::count(split(flags_shared_with_grep, ' '), flag.first) == 0;
  });
  if (!keep_patterns) return;
  line.values["q"] = p.patterns;
  if (p.regex) line.values["regex"] = {};
  if (p.invert) line.values["invert"] = {};
}

}  // namespace

std::string suggested_command(const flags& f, const query_options& o, const no_match_answer& why) {
  command_line line{f.verb(), f.words(), {}};
  for (const std::string& name : f.typed_names()) line.values[name] = f.values(name);
  if (why.search.empty()) {
    if (why.reasons.front().code == "any_case") {
      line.values.erase("no-ignore-case");
      line.values["i"] = {};
    }
    if (!why.from.empty()) line.values["from"] = {why.from};
    return printable(line.text());
  }
  // Words outside -search are case-sensitive, but the node has tested them as part of a search.
  const bool has_patterns = !f.has("search") || !o.words.empty() || f.value("q") || f.value("and");
  if (!has_patterns && correct_in_place(why, line)) return printable(line.text());
  std::string replaced(condition_flags);
  if (why.has_words) replaced += " q and regex";
  if (why.has_topics) replaced += " topic";
  if (!f.has("search")) turn_grep_into_query(o.pattern, !why.has_words, line);
  for (const std::string_view part : split(replaced, ' ')) {
    const std::string name(part);
    if (!f.typed(name) && std::getenv(f.variable(name).c_str()) != nullptr) return "";
    line.values.erase(name);
  }
  line.words = why.has_words ? std::vector<std::string>() : o.words;
  line.values["search"] = {why.search};
  if (!o.files.empty()) {
    std::vector<std::string>& files = line.values["files"] = o.files;
    files.insert(files.end(), o.more_files.begin(), o.more_files.end());
  }
  return printable(line.text());
}

}  // namespace oklog::cmd
