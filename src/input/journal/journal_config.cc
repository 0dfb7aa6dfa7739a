
#include <algorithm>
#include <array>

#include "input/config_entry.h"

namespace oklog::input {
namespace {

struct journal_key {
  std::string_view name;
  result<> (*read)(journal_rule& rule, const yaml_node& node, const std::string& key);
};

template <std::vector<std::string> journal_rule::*Member>
result<> read_journal_words(journal_rule& rule, const yaml_node& node, const std::string& key) {
  TRY_LET(rule.*Member, read_words(node, key));
  return {};
}

constexpr std::array<journal_key, 12> journal_keys{{
    {"name",
     [](journal_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.name, read_name(node, key));
       return {};
     }},
    {"journal", [](journal_rule&, const yaml_node&, const std::string&) { return result<>(); }},
    {"unit", read_journal_words<&journal_rule::units>},
    {"match", read_journal_words<&journal_rule::matches>},
    {"fields", read_journal_words<&journal_rule::fields>},
    {"priority",
     [](journal_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       unsigned priority = 0;
       TRY(take(priority, parse_journal_priority(word), node, key));
       rule.priority = priority;
       return {};
     }},
    {"boot",
     [](journal_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.this_boot, read_flag_word(node, key));
       return {};
     }},
    {"start",
     [](journal_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       return take(rule.start, parse_file_start(word), node, key);
     }},
    {"format",
     [](journal_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.format, read_word(node, key));
       return {};
     }},
    {"multiline",
     [](journal_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       rule.multiline = parse_multiline(word);
       return {};
     }},
    {"topic",
     [](journal_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.topic, read_topic(node, key));
       return {};
     }},
    {"labels",
     [](journal_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.labels, read_labels(node, key));
       return {};
     }},
}};

// Serialises all the fields that distinguish one rule from another.
std::string text_of(const journal_rule& rule) {
  std::string out;
  const auto add = [&out](std::string_view part) {
    out += std::to_string(part.size()) + ":";
    out += part;
  };
  for (const auto& words : {rule.units, rule.matches, rule.fields}) {
    add(std::to_string(words.size()));
    for (const std::string& word : words) add(word);
  }
  for (const label& l : rule.labels) add(l.name + "=" + l.value);
  add(rule.name);
  add(rule.topic);
  add(rule.format);
  add(rule.multiline);
  add(rule.priority ? std::to_string(*rule.priority) : "");
  add(rule.this_boot ? "boot" : "");
  add(std::to_string(static_cast<int>(rule.start)));
  return out;
}

}  // namespace

result<std::vector<journal_rule>> read_journal_rules(const yaml_node& node,
                                                     const std::string& where) {
  journal_rule rule;
  for (const auto& entry : node.entries) {
    const std::string name = entry.key.text;
    const auto known = std::find_if(journal_keys.begin(), journal_keys.end(),
                                    [&](const journal_key& k) { return k.name == name; });
    if (known == journal_keys.end()) {
      return wrong(entry.key, part_of(where, name),
                   "unknown key. A journal input accepts name, unit, priority, match, boot, "
                   "fields, start, format, multiline, topic and labels");
    }
    TRY(known->read(rule, entry.value, part_of(where, name)));
  }
  if (auto checked = check_rule(rule); !checked) return wrong_input(node, where, checked.error());
  std::vector<journal_rule> out;
  const std::string key = part_of(where, "journal");
  TRY_LET(const std::vector<std::string> places, read_words(node["journal"], key));
  for (const std::string& place : places) {
    TRY(take(rule.place, parse_journal_place(place), node["journal"], key));
    out.push_back(rule);
  }
  return out;
}

std::vector<configured_input> configured_journals(std::vector<journal_rule> rules) {
  std::vector<configured_input> out;
  for (std::vector<journal_rule>& of_one : by_place(std::move(rules))) {
    std::string key = "journal " + of_one.front().place;
    for (const journal_rule& rule : of_one) key += "\n" + text_of(rule);
    const auto make = [of_one = std::move(of_one)](env::environment env) {
      return make_journal_input(env, of_one);
    };
    out.push_back({std::move(key), make});
  }
  return out;
}

}  // namespace oklog::input
