#include "cmd/oklog/manual/commands.h"
#include "oklog/api/route_list.h"

namespace oklog::cmd {
namespace {

std::string_view asked_for(http::scope needs) {
  switch (needs) {
    case http::scope::open:
      return "nothing";
    case http::scope::internal:
      return "node or admin";
    default:
      return access::name(needs);
  }
}

std::string_view nodes_with(api::answered_by by) {
  switch (by) {
    case api::answered_by::ingesters:
      return "ingest";
    case api::answered_by::stores:
      return "store";
    case api::answered_by::every_node:
      return "all";
  }
  return "";
}

// "from to" becomes "`from`, `to`".
std::string in_code(std::string_view names) {
  std::string out;
  for (const char c : names) out += c == ' ' ? "`, `" : std::string(1, c);
  return out.empty() ? out : "`" + out + "`";
}

std::string route_row(const api::route_entry& e) {
  return "| `" + format(e.methods) + "` | `" + std::string(e.path) + "` | " +
         std::string(asked_for(e.needs)) + " | " + std::string(nodes_with(e.by)) + " | " +
         std::string(e.about) + " | " + in_code(e.parameters) + " |\n";
}

}  // namespace

std::string routes_markdown() {
  std::string out =
      "# Routes\n\n"
      "Made by `scripts/reference` from the table by which a node answers. Formats of requests and "
      "answers are in [protocol](../protocol.md).\n\n"
      "* `*` in a path stands for anything. `HEAD` works wherever `GET` does, except between "
      "nodes.\n"
      "* **Needs**: what the [access file](../access.md) must allow, where there is one. `admin` "
      "may do everything, `read` includes `watch` and `save`.\n"
      "* **Nodes**: `oklog ingest` answers those with `ingest`, `oklog store` those with `store`, "
      "`oklog ingeststore` all.\n"
      "* An agent with `-api` answers `/-/healthy`, `/-/ready`, `/metrics` and `/-/status`.\n";
  for (const api::route_chapter& c : api::route_list()) {
    out += "\n## " + std::string(c.title) +
           "\n\n| method | path | needs | nodes | | parameters |\n|---|---|---|---|---|---|\n";
    for (const api::route_entry& e : c.routes) out += route_row(e);
  }
  return out;
}

}  // namespace oklog::cmd
