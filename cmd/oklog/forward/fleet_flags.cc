#include "cmd/oklog/forward/fleet_flags.h"

#include "cmd/oklog/machine_name.h"
#include "features/fleet/selection.h"
#include "oklog/document/document.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint16_t node_port = 7650;

}  // namespace

void fleet_flags::declare(flags& to) {
  to.add_names("fleet", nodes_,
               "let the cluster manage this agent's inputs and list it in `oklog agents`; give the "
               "address of any node, such as n1 or n1:7650 (repeatable)");
  to.add_names("tags", tags_,
               "tags that select this machine for fleet inputs, such as web,eu (repeatable)");
  to.add("agent.id", id_,
         "permanent ID of this agent (default: derived from the host name and saved in the -spool "
         "directory)");
  to.add_names("fleet.allow", allow_,
               "allow inputs from the fleet or etcd to read more than the default, which is files "
               "under /var/log, containers, the journal and host metrics. Give a directory, a "
               "pattern, kafka, socket (ports that other machines can reach), exec (any command), "
               "all (everything except exec) or none (not even the default)");
}

std::optional<int> fleet_flags::apply(const flags& from, node::forward_config& config) const {
  node::fleet_options& fleet = config.fleet;
  for (const std::string& word : nodes_) {
    auto at = env::parse_api_address(word, node_port);
    if (!at) return from.wrong_value("fleet", word, at.error().what);
    if (at->lookup != env::lookup_kind::system) {
      return from.wrong_value(
          "fleet", word,
          excerpt(word) +
              " is not supported here. Give a host name, such as n1 or https://n1:7650");
    }
    fleet.nodes.push_back(std::move(*at));
  }
  for (const std::string& tag : tags_) {
    if (fleet::valid_tag(tag)) continue;
    return from.wrong_value(
        "tags", tag,
        "\"" + excerpt(tag) +
            "\" is not a valid tag: use at most 64 letters, digits and _ . : / -, beginning with a "
            "letter or digit. Separate tags with commas and no spaces, as in web,eu");
  }
  fleet.tags = tags_;
  if (!id_.empty() && !document::valid_name(id_)) {
    return from.wrong("agent.id", excerpt(id_) +
                                      " is not a valid name: use at most 64 letters, digits and _ "
                                      ". -, beginning with a letter or digit");
  }
  fleet.id = id_;
  fleet.host = machine_name();
  auto allow = input::parse_allowance(allow_);
  if (!allow) return from.wrong("fleet.allow", allow.error().what);
  fleet.allow = std::move(*allow);
  for (const char* name : {"tags", "fleet.allow"}) {
    const bool for_config = name == std::string_view("fleet.allow") && from.given("config");
    if (!wanted() && !for_config && from.typed(name)) {
      return from.wrong(name, "has no effect without -fleet NODE");
    }
  }
  return std::nullopt;
}

}  // namespace oklog::cmd
