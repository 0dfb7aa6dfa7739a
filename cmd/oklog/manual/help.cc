#include "cmd/oklog/manual/help.h"

#include <algorithm>

#include "cmd/oklog/human.h"
#include "cmd/oklog/manual/guide.h"
#include "oklog/base/assert.h"
#include "oklog/base/text.h"

namespace oklog::cmd {
namespace {

std::string help_section(flag_section section, bool all) {
  std::size_t name_width = 0;
  std::size_t preset_width = 0;
  for (command_facts::flag& f : section.flags) {
    if (!all && (f.preset == "false" || f.preset == repeatable_preset)) f.preset.clear();
    name_width = std::max(name_width, f.name.size());
    preset_width = std::max(preset_width, f.preset.size());
  }
  std::string out = "\n" + section.title + "\n";
  for (command_facts::flag& f : section.flags) {
    f.name.resize(name_width + 2, ' ');
    f.preset.resize(preset_width + 2, ' ');
    out += wrapped(f.help, "  -" + f.name + f.preset);
  }
  return out;
}

std::string help_footer(const command_facts& facts, bool all, std::size_t flags_shown) {
  std::string out;
  if (std::ranges::count(facts.flags, "store", &command_facts::flag::name) > 0) {
    out +=
        "To connect to another node, use -store HOST[,HOST...] or set OKLOG_STORE=HOST.\n"
        "If the cluster requires an access token, use -token.file FILE or set OKLOG_TOKEN.\n";
  }
  if (flags_shown < facts.flags.size()) {
    out += "'oklog help " + facts.verb + " -all' shows all " + std::to_string(facts.flags.size()) +
           " flags.\n";
  }
  if (all && !facts.flags.empty()) {
    out += wrapped(variable_rule);
    for (const std::string& note : notes_on_flags(facts, "")) out += "\n" + wrapped(note);
  }
  return out.empty() ? out : "\n" + out;
}

}  // namespace

std::vector<flag_section> flag_sections(const command_facts& facts, bool all) {
  std::vector<flag_section> sections;
  std::vector<command_facts::flag> rest = facts.flags;
  const command_guide guide = guide_of(facts.verb);
  for (const command_guide::group& group : guide.groups) {
    if (group.title.empty()) break;
    sections.push_back({std::string(group.title), {}});
    for (const std::string_view name : split(group.flags, ' ')) {
      const auto at = std::ranges::find(rest, name, &command_facts::flag::name);
      ASSERT(at != rest.end(), "the guide names a flag twice, or one that the command lacks");
      sections.back().flags.push_back(*at);
      rest.erase(at);
    }
  }
  if (!rest.empty() && (all || sections.empty())) {
    sections.push_back({sections.empty() ? "FLAGS" : "OTHER FLAGS", std::move(rest)});
  }
  return sections;
}

std::vector<std::string> notes_on_flags(const command_facts& facts, const std::string& quote) {
  const auto shown = [&quote](const std::string& name) { return quote + name + quote; };
  const auto add = [](std::string& list, const std::string& one) {
    list.append(list.empty() ? "" : ", ").append(one);
  };
  std::string prefix;
  std::string prefixed;
  std::string without;
  std::string others;
  for (const command_facts::flag& f : facts.flags) {
    const std::string name = shown("-" + f.name);
    for (const std::string& other : f.also) add(others, shown(other) + " (" + name + ")");
    if (f.variable.empty()) {
      add(without, name);
    } else if (auto own = f.variable.substr(0, f.variable.size() - f.name.size());
               own != "OKLOG_") {
      prefix = std::move(own);
      add(prefixed, name);
    }
  }
  std::vector<std::string> notes;
  if (!prefix.empty())
    notes.push_back("These flags use the prefix " + shown(prefix) +
                    " for their environment variables: " + prefixed + ".");
  if (!without.empty())
    notes.push_back("These flags have no environment variable: " + without + ".");
  if (!others.empty()) notes.push_back("These aliases are also accepted: " + others + ".");
  return notes;
}

std::string help_of(const command_facts& facts, bool all) {
  const command_guide guide = guide_of(facts.verb);
  std::string out = guide.examples.empty() ? "" : "EXAMPLES" + std::string(guide.examples) + "\n";
  out += "USAGE\n" + wrapped(facts.arguments, "  oklog " + facts.verb + " ");
  if (!guide.words.empty()) out += wrapped(guide.words, "    ");
  out += "\n" + wrapped(facts.summary);
  std::size_t shown = 0;
  for (const flag_section& section : flag_sections(facts, all)) {
    out += help_section(section, all);
    shown += section.flags.size();
  }
  return out + help_footer(facts, all, shown);
}

}  // namespace oklog::cmd
