#include <algorithm>

#include "cmd/oklog/manual/commands.h"
#include "cmd/oklog/manual/guide.h"

namespace oklog::cmd {
namespace {

// Quotes text for a shell.
std::string single_quoted(std::string_view text) {
  std::string out = "'";
  for (const char c : text) {
    if (c == '\'') {
      out += "'\\''";
    } else {
      out += c;
    }
  }
  return out + "'";
}

std::string flag_words(const described_command& one) {
  std::string out;
  for (const command_facts::flag& f : one.facts.flags) {
    out += (out.empty() ? "-" : " -") + f.name;
    for (const std::string& other : f.also) out += " " + other;
  }
  return out;
}

std::string action_words(const described_command& one) {
  return std::string(guide_of(one.facts.verb).actions);
}

bool is_subcommand(const described_command& one) {
  return one.name.contains(' ');
}

// Returns a `case` pattern for the first two words, each followed by a space. A parent's pattern
// also matches its subcommand, so the subcommand's branch must come first.
std::string case_pattern(const described_command& one) {
  const std::string pattern = single_quoted(one.name + " ") + "*";
  if (one.older_name.empty()) return pattern;
  return pattern + "|" + single_quoted(one.older_name + " ") + "*";
}

std::string for_bash(const command_list& all) {
  std::string names;
  std::string cases;
  for (const described_command& one : all) {
    if (!is_subcommand(one)) names += (names.empty() ? "" : " ") + one.name;
    cases.insert(0, "    " + case_pattern(one) + ") flags=" + single_quoted(flag_words(one)) +
                        " actions=" + single_quoted(action_words(one)) + " ;;\n");
  }
  return "_oklog() {\n"
         "  local word=${COMP_WORDS[COMP_CWORD]} flags='' actions='' second='' position=2\n"
         "  if [ \"$COMP_CWORD\" -eq 1 ]; then\n"
         "    mapfile -t COMPREPLY < <(compgen -W " +
         single_quoted(names + " help version completion") +
         " -- \"$word\")\n"
         "    return\n"
         "  fi\n"
         "  if [ \"$COMP_CWORD\" -gt 2 ]; then second=${COMP_WORDS[2]}; fi\n"
         "  case \"${COMP_WORDS[1]} $second \" in\n" +
         cases +
         "    'help output ') flags=-all actions=run position=3 ;;\n"
         "    'help '*) flags=-all actions=" +
         single_quoted(names) +
         " ;;\n"
         "  esac\n"
         "  if [[ $word == -* ]]; then\n"
         "    mapfile -t COMPREPLY < <(compgen -W \"$flags\" -- \"$word\")\n"
         "  elif [ \"$COMP_CWORD\" -eq $position ]; then\n"
         "    mapfile -t COMPREPLY < <(compgen -W \"$actions\" -- \"$word\")\n"
         "  fi\n"
         "}\n"
         "complete -o default -F _oklog oklog\n";
}

// Escapes colons, because zsh uses a colon to separate a word from its description.
std::string zsh_entry(std::string_view word, std::string_view said) {
  std::string out;
  for (const char c : word) {
    if (c == ':' || c == '\\') out += '\\';
    out += c;
  }
  return single_quoted(out + ":" + std::string(said));
}

std::string for_zsh(const command_list& all) {
  std::string commands;
  std::string cases;
  for (const described_command& one : all) {
    if (!is_subcommand(one)) commands += "    " + zsh_entry(one.name, one.help) + "\n";
    std::string branch =
        "    " + case_pattern(one) + ") actions=(" + action_words(one) + "); flags=(\n";
    for (const command_facts::flag& f : one.facts.flags) {
      branch += "      " + zsh_entry("-" + f.name, f.help) + "\n";
      for (const std::string& other : f.also) branch += "      " + zsh_entry(other, f.help) + "\n";
    }
    cases.insert(0, branch + "    ) ;;\n");
  }
  return "#compdef oklog\n"
         "_oklog() {\n"
         "  local -a commands flags actions\n"
         "  local second='' position=3\n"
         "  commands=(\n" +
         commands +
         "  )\n"
         "  if (( CURRENT == 2 )); then _describe command commands; return; fi\n"
         "  if (( CURRENT > 3 )); then second=$words[3]; fi\n"
         "  case \"$words[2] $second \" in\n" +
         cases +
         "    'help output ') actions=(run); flags=('-all:show every flag'); position=4 ;;\n"
         "    'help '*) actions=($commands); flags=('-all:show every command or flag') ;;\n"
         "  esac\n"
         "  if [[ $PREFIX == -* ]]; then _describe flag flags\n"
         "  elif (( CURRENT == position && $#actions )); then _describe command actions\n"
         "  else _files; fi\n"
         "}\n"
         "if [ \"$funcstack[1]\" = _oklog ]; then _oklog \"$@\"; else compdef _oklog oklog; fi\n";
}

// Returns the condition under which fish offers the command's actions and flags.
std::string fish_condition(const described_command& one) {
  const std::string seen = "__fish_seen_subcommand_from ";
  std::string condition = seen + one.name;
  if (is_subcommand(one)) condition.replace(condition.rfind(' '), 1, "; and " + seen);
  if (!one.older_name.empty()) condition += "; or " + seen + one.older_name;
  if (one.name == "output") condition += "; and not " + seen + "run";
  return single_quoted(condition);
}

std::string for_fish(const command_list& all) {
  std::string out;
  for (const described_command& one : all) {
    if (is_subcommand(one)) continue;
    out += "complete -c oklog -n __fish_use_subcommand -f -a " + one.name + " -d " +
           single_quoted(one.help) + "\n";
  }
  for (const described_command& one : all) {
    const std::string head = "complete -c oklog -n " + fish_condition(one);
    if (!action_words(one).empty()) out += head + " -a " + single_quoted(action_words(one)) + "\n";
    for (const command_facts::flag& f : one.facts.flags) {
      out += head + " -o " + f.name;
      for (const std::string& other : f.also) {
        out += other.starts_with("--") ? " -l " + other.substr(2) : " -o " + other.substr(1);
      }
      out += (f.takes_value ? " -r -d " : " -d ") + single_quoted(f.help) + "\n";
    }
  }
  return out + "complete -c oklog -n '__fish_seen_subcommand_from help' -o all\n";
}

}  // namespace

std::string completion_for(std::string_view shell, const command_list& all) {
  if (shell == "bash") return for_bash(all);
  if (shell == "zsh") return for_zsh(all);
  if (shell == "fish") return for_fish(all);
  return "";
}

}  // namespace oklog::cmd
