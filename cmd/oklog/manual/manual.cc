
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <map>

#include "cmd/oklog/manual/commands.h"
#include "cmd/oklog/manual/guide.h"
#include "cmd/oklog/manual/help.h"
#include "oklog/base/fill_in.h"
#include "oklog/base/text.h"
#include "oklog/base/version.h"
#include "oklog/loss/kinds.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Escapes text for Markdown.
std::string markdown_text(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '|' || c == '<' || c == '*') out += '\\';
    out += c == '\n' ? ' ' : c;
  }
  return out;
}

std::string code(std::string_view text) {
  return text.empty() ? "" : "`" + std::string(text) + "`";
}

// "-from=1h", "-case=VALUE", "-and=VALUE...", "-i".
std::string flag_as_typed(const command_facts::flag& f) {
  if (!f.takes_value) return "-" + f.name + (f.preset == "true" ? "=true" : "");
  const bool has_default = !f.preset.empty() && f.preset != repeatable_preset;
  return "-" + f.name + (has_default ? "=" : "=VALUE") + f.preset;
}

// Returns a command's name as it appears in anchors and in the names of man pages.
std::string hyphenated(std::string name) {
  std::ranges::replace(name, ' ', '-');
  return name;
}

std::string link_to_command(const std::string& name) {
  return "[" + name + "](#" + hyphenated(name) + ")";
}

// `first_with` maps each flag description to the first command that listed it.
std::string flag_list(const command_facts& facts, std::map<std::string, std::string>& first_with) {
  constexpr std::string_view repeatable_suffix = " (repeatable)";
  std::string rows;
  std::map<std::string, std::string> shared;  // Flags, by the command that documents them.
  for (const command_facts::flag& f : facts.flags) {
    std::string help = markdown_text(f.help);
    if (const auto at = help.find(repeatable_suffix); at != help.npos)
      help.erase(at, repeatable_suffix.size());
    const std::string row = "* " + code(flag_as_typed(f)) + ": " + help + "\n";
    if (const auto [at, is_new] = first_with.emplace(row, facts.verb); is_new) {
      rows += row;
    } else {
      std::string& names = shared[at->second];
      names += (names.empty() ? "" : ", ") + code("-" + f.name);
    }
  }
  std::string out = facts.flags.empty() ? "" : "\n" + rows;
  for (const auto& [verb, names] : shared) {
    out += "* Described under " + link_to_command(verb) + ": " + names + ".\n";
  }
  return out;
}

std::string section_of(const described_command& one,
                       std::map<std::string, std::string>& first_with) {
  const command_facts& facts = one.facts;
  std::string out = "\n## " + one.name + "\n\n";
  if (one.name != facts.verb)
    return out + "This command is a variant of " + link_to_command(facts.verb) + ".\n";
  out += code("oklog " + facts.verb + " " + facts.arguments) + "\n\n" +
         markdown_text(facts.summary) + "\n";
  const std::string_view words = guide_of(facts.verb).words;
  if (!words.empty()) out += markdown_text(words) + "\n";
  out += flag_list(facts, first_with);
  const std::vector<std::string> notes = notes_on_flags(facts, "`");
  if (!notes.empty()) out += "\n";
  for (const std::string& note : notes) out += note + "\n";
  return out;
}

// Shows each placeholder of a template in italics, and uses the plural where it offers a choice.
std::string template_markdown(std::string_view text) {
  named_values values;
  for (const std::string_view part : split(text, '{')) {
    const std::string name(part.substr(0, part.find_first_of("|}")));
    values[name] = "_" + name + "_";
  }
  return markdown_text(fill_in(text, values));
}

std::string loss_kinds_markdown() {
  std::string out = "| Kind | Effect | Problem | Meaning | Remedy |\n|---|---|---|---|---|\n";
  for (const loss::kind& k : loss::all_kinds()) {
    std::string when = k.problem_after ? "at once" : "never";
    if (k.problem_after > duration::zero())
      when = "after " + format_long_duration(*k.problem_after);
    if (k.ends_after != loss::kind{}.ends_after) {
      when += ", until " + format_long_duration(k.ends_after) + " after the last event";
    }
    for (const std::string& cell : {code(k.code), std::string(name(k.effect)), when,
                                    template_markdown(k.sentence), template_markdown(k.remedy)}) {
      out.append("| ").append(cell).append(" ");
    }
    out += "|\n";
  }
  return out;
}

// Escapes text for roff, in which a dot or quote at the start of a line is a command.
std::string roff(std::string_view text) {
  std::string out;
  bool begins = true;
  for (const char c : text) {
    if (begins && (c == '.' || c == '\'')) out += "\\&";
    if (c == '\\') {
      out += "\\e";
    } else if (c == '-') {
      out += "\\-";
    } else {
      out += c;
    }
    begins = c == '\n';
  }
  return out;
}

std::string head(const std::string& name, std::string_view what, std::string_view version) {
  std::string title;
  for (const char c : name) title += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return ".TH " + title + " 1 \"\" \"oklog " + std::string(version) + "\" \"oklog\"\n.SH NAME\n" +
         roff(name) + " \\- " + roff(what) + "\n";
}

std::string flag_entry(const command_facts::flag& f) {
  std::string out = ".TP\n.B " + roff("-" + f.name) + "\n" + roff(f.help);
  const bool shown = !f.preset.empty() && f.preset != repeatable_preset && f.takes_value;
  if (shown) out += " (default: " + roff(f.preset) + ")";
  return out + "\n";
}

constexpr const char* completion_help =
    "Run 'oklog completion SHELL' to print a tab completion script. SHELL is bash, zsh or fish.\n"
    "To enable completion in the current bash session, run: source <(oklog completion bash)";
constexpr const char* manual_help =
    "usage: oklog manual markdown|routes|losses, or oklog manual man DIR";

bool write_page(const std::string& dir, const std::string& name, const std::string& text) {
  const std::string path = dir + "/" + name + ".1";
  std::ofstream file(path, std::ios::binary);
  file << text;
  file.close();
  if (file) return true;
  (void)say("manual", "cannot write " + excerpt(path), exit_failed);
  return false;
}

}  // namespace

std::string markdown_of(const command_list& all) {
  std::string out =
      "# Commands and flags\n\nThis page is generated by `scripts/reference`. Run `oklog help "
      "COMMAND -all` to see the same information with examples. Each flag is shown with its "
      "default value, or with `VALUE` if it has no default. A flag marked `...` can be repeated, "
      "and a flag shown without a value is a boolean switch. A flag that several commands share is "
      "described only under the first of them.\n\n" +
      std::string(variable_rule) + "\n";
  std::map<std::string, std::string> first_with;
  for (const described_command& one : all) out += section_of(one, first_with);
  return out;
}

std::string man_overview(const command_list& all, std::string_view version) {
  std::string out = head("oklog", "collect, store and search logs", version) +
                    ".SH SYNOPSIS\n.B oklog\n.I command\n[flags]\n.SH DESCRIPTION\noklog collects, "
                    "stores and searches logs on one machine or a cluster.\nTo get started, run a "
                    "node with oklog ingeststore, send logs to it with oklog forward, and search "
                    "them with oklog query.\n.SH COMMANDS\n";
  for (const described_command& one : all) {
    out += ".TP\n.BR " + roff("oklog-" + hyphenated(one.name)) + " (1)\n" + roff(one.help) + "\n";
  }
  return out;
}

std::string man_page(const described_command& one, std::string_view version) {
  const command_facts& facts = one.facts;
  std::string out = head("oklog-" + hyphenated(one.name), one.help, version) +
                    ".SH SYNOPSIS\n.B oklog " + roff(facts.verb) + "\n" + roff(facts.arguments) +
                    "\n.SH DESCRIPTION\n" + roff(facts.summary) + "\n";
  if (!one.older_name.empty())
    out += ".PP\nThis command also works under its older name, " + one.older_name + ".\n";
  const command_guide guide = guide_of(facts.verb);
  if (!guide.words.empty()) out += ".PP\n" + roff(guide.words) + "\n";
  if (!guide.examples.empty()) out += ".SH EXAMPLES\n.nf" + roff(guide.examples) + ".fi\n";
  if (!facts.flags.empty()) out += ".SH OPTIONS\n" + roff(variable_rule) + "\n";
  for (const flag_section& section : flag_sections(facts, true)) {
    out += ".SS " + section.title + "\n";
    for (const command_facts::flag& f : section.flags) out += flag_entry(f);
  }
  for (const std::string& note : notes_on_flags(facts, "")) out += ".PP\n" + roff(note) + "\n";
  return out + ".SH SEE ALSO\n.BR oklog (1)\n";
}

int run_completion(const std::vector<std::string>& args, const command_list& all) {
  if (!args.empty() && (args.front() == "--help" || args.front() == "-h")) {
    std::puts(completion_help);
    return exit_done;
  }
  const std::string script = args.size() == 1 ? completion_for(args.front(), all) : "";
  if (script.empty()) return say("completion", completion_help, exit_usage);
  std::fputs(script.c_str(), stdout);
  return exit_done;
}

int run_manual(const std::vector<std::string>& args, const command_list& all) {
  if (args.size() == 1 && args.front() == "markdown") {
    std::fputs(markdown_of(all).c_str(), stdout);
    return exit_done;
  }
  if (args.size() == 1 && args.front() == "routes") {
    std::fputs(routes_markdown().c_str(), stdout);
    return exit_done;
  }
  if (args.size() == 1 && args.front() == "losses") {
    std::fputs(loss_kinds_markdown().c_str(), stdout);
    return exit_done;
  }
  if (args.size() != 2 || args.front() != "man") return say("manual", manual_help, exit_usage);
  bool done = write_page(args[1], "oklog", man_overview(all, OKLOG_VERSION));
  for (const described_command& one : all) {
    const std::string page = man_page(one, OKLOG_VERSION);
    for (const std::string& name : {hyphenated(one.name), one.older_name}) {
      if (!name.empty()) done = done && write_page(args[1], "oklog-" + name, page);
    }
  }
  return done ? exit_done : exit_failed;
}

}  // namespace oklog::cmd
