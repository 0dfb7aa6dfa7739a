#include "oklog/cluster/node_name.h"

#include <algorithm>

namespace oklog::cluster {
namespace {

void replace_outside_commands(std::string& sentence, std::string_view id, std::string_view name) {
  bool in_command = false;
  for (std::size_t at = 0; at < sentence.size(); ++at) {
    if (sentence[at] == '`') in_command = !in_command;
    const bool begins_word = at == 0 || sentence[at - 1] == ' ';
    if (in_command || !begins_word || sentence.compare(at, id.size(), id) != 0) continue;
    sentence.replace(at, id.size(), name);
    at += name.size() - 1;
  }
}

std::string id_and_name(const member& m) {
  const std::string name = node_name_of(m.data);
  return format(m.id) + (name.empty() ? "" : " (" + name + ")");
}

}  // namespace

std::string describe_member(const member& m) {
  return id_and_name(m) + " at " + format(m.data.api());
}

std::string with_node_names(std::string sentence, std::span<const member> members) {
  for (const member& m : members) {
    const std::string id = format(m.id);
    if (!sentence.contains(id)) continue;
    const std::string name = node_name_of(m.data);
    const auto has_name = [&name](const member& other) { return node_name_of(other.data) == name; };
    const bool usable = !name.empty() && !name.contains('`');
    if (!usable || std::ranges::count_if(members, has_name) > 1) continue;
    replace_outside_commands(sentence, id_and_name(m), name);
    replace_outside_commands(sentence, id, name);
  }
  return sentence;
}

}  // namespace oklog::cluster
