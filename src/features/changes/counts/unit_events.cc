#include "features/changes/counts/unit_events.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "oklog/query/pattern_list.h"

namespace oklog::changes {
namespace {

struct unit_message {
  std::string_view text;  // This follows the unit's name.
  unit_event_kind kind;
};

constexpr auto unit_messages = std::to_array<unit_message>({
    {": Main process exited, code=", unit_event_kind::exit},
    {": Failed with result '", unit_event_kind::failure},
    {": Unit entered failed state", unit_event_kind::failure},
    {": Watchdog timeout", unit_event_kind::kill},
    {": A process of this unit has been killed by the OOM killer", unit_event_kind::kill},
    {": The kernel OOM killer killed some processes", unit_event_kind::kill},
    {": systemd-oomd killed", unit_event_kind::kill},
});
constexpr std::size_t unit_name_bytes_max = 255;

// Slices are left out, because they repeat the events of the units that they contain.
bool is_unit_name(std::string_view name) {
  constexpr auto types = std::to_array<std::string_view>(
      {".service", ".scope", ".socket", ".mount", ".automount", ".swap", ".timer", ".path"});
  const auto is_allowed = [](char c) {
    return is_alphanumeric(c) || std::string_view(":-_.\\@").find(c) != std::string_view::npos;
  };
  const auto is_its_type = [name](std::string_view type) {
    return name.size() > type.size() && name.ends_with(type);
  };
  return name.size() <= unit_name_bytes_max && std::ranges::all_of(name, is_allowed) &&
         std::ranges::any_of(types, is_its_type);
}

// Parses a text such as "killed, status=11/SEGV". Shells and Java exit with 128 plus the number of
// the signal that stopped them.
unit_event_kind kind_of_exit(std::string_view text) {
  const bool has_exited = take_until(text, ',') == "exited";
  take_until(text, '=');
  const std::string_view status = text.substr(0, text.find_first_not_of("0123456789"));
  if (has_exited) {
    return status == "143" || status == "130" ? unit_event_kind::termination
                                              : unit_event_kind::exit;
  }
  return status == "15" || status == "2" ? unit_event_kind::termination : unit_event_kind::kill;
}

// Gives all runs of a transient unit the same name, so that a run is compared with earlier ones.
std::string without_generated_part(std::string_view unit) {
  constexpr std::size_t id_digits_min = 12;
  const std::string type(unit.substr(unit.rfind('.')));
  const std::string name(unit.substr(0, unit.rfind('.')));
  for (const std::string_view prefix : {"run-r", "run-u", "run-p", "session-"}) {
    const bool is_transient = name.starts_with(prefix) && type != ".mount" &&
                              name.find_first_of("0123456789") != std::string::npos;
    if (is_transient) return name.substr(0, name.find('-')) + "-*" + type;
  }
  // A socket starts instances such as sshd@7-10.0.0.1:22-10.0.0.2:5000.service.
  const std::size_t at = name.find('@');
  if (at != std::string::npos && is_digit(name[at + 1]) &&
      std::ranges::count(std::string_view(name).substr(at), '-') >= 2) {
    return name.substr(0, at) + "@*" + type;
  }
  for (std::size_t begin = 0; begin < name.size(); ++begin) {
    const std::size_t end =
        std::min(name.find_first_not_of("0123456789abcdef", begin), name.size());
    if (end - begin >= id_digits_min) return name.substr(0, begin) + "*" + type;
    begin = end;
  }
  return name + type;
}

}  // namespace

bool may_be_unit_event(std::string_view pattern) {
  return std::ranges::any_of(unit_messages, [pattern](const unit_message& message) {
    return pattern.contains(message.text);
  });
}

std::optional<unit_event> unit_event_in(std::string_view line) {
  for (const unit_message& message : unit_messages) {
    const std::size_t end = line.find(message.text);
    if (end == std::string_view::npos) continue;
    const std::size_t begin = line.substr(0, end).find_last_of(" \"") + 1;
    const std::string_view header = line.substr(0, begin);
    const std::string_view unit = line.substr(begin, end - begin);
    // Another program may quote such a message, for example in the output of `systemctl status`.
    const bool is_own =
        header.empty() || header.ends_with('"') || header.contains("systemd");
    if (!is_own || !is_unit_name(unit)) return std::nullopt;
    const std::string_view rest = line.substr(end + message.text.size());
    return unit_event{without_generated_part(unit),
                      message.kind == unit_event_kind::exit ? kind_of_exit(rest) : message.kind};
  }
  return std::nullopt;
}

std::string search_for_unit(std::string_view unit) {
  std::string regex = escape_regex(take_until(unit, '*'));
  if (!unit.empty()) regex += "\\S+" + escape_regex(unit);
  return R"(/(^|[^\w@.-]))" + regex + ":/";
}

}  // namespace oklog::changes
