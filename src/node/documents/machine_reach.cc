#include "node/documents/machine_reach.h"

#include <algorithm>
#include <array>

#include "oklog/base/ascii.h"
#include "oklog/base/json.h"

namespace oklog::node {
namespace {

// Returns true for settings that name a file or command, including Kafka's settings for kinit.
bool is_reaching_name(const std::string& setting) {
  constexpr std::array<std::string_view, 6> parts{".file",   ".location", ".path",
                                                  "plugin.", "kerberos",  ".cmd"};
  const std::string name = fold_ascii(setting);
  if (setting.starts_with("label.")) return false;  // A label may have any name.
  return std::any_of(parts.begin(), parts.end(),
                     [&name](std::string_view part) { return name.contains(part); });
}

bool is_remote_url(const json& address) {
  if (!address.is_string()) return false;
  const std::string text = fold_ascii(address.get<std::string>());
  return text.contains("://") && !text.starts_with("file:");
}

}  // namespace

bool reaches_machine(std::string_view text) {
  const json j = parse_json(text);
  if (!j.is_object()) return true;
  if (j.contains("to") && !is_remote_url(j["to"])) return true;
  const json targets = j.value("notify", json::array());
  if (!targets.is_array() || !std::all_of(targets.begin(), targets.end(), is_remote_url)) {
    return true;
  }
  const json settings = j.value("settings", json::object());
  if (!settings.is_object()) return true;
  const auto items = settings.items();
  return std::any_of(items.begin(), items.end(),
                     [](const auto& one) { return is_reaching_name(one.key()); });
}

bool same_but_paused(std::string_view a, std::string_view b) {
  json one = parse_json(a);
  json other = parse_json(b);
  if (!one.is_object() || !other.is_object()) return false;
  for (const char* name : {"paused", "paused_until", "mutes"}) {
    one.erase(name);
    other.erase(name);
  }
  return one == other;
}

}  // namespace oklog::node
