#include "intake/document_origin.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "intake/json_body.h"
#include "oklog/query/formats/service_names.h"
#include "oklog/query/json_object.h"
#include "oklog/record/pushed_labels.h"

namespace oklog::intake {
namespace {

// Returns the string under a dotted name, whether its parts are nested or written in one key.
std::string_view text_at_path(json_body& json, json_body::range members, std::string_view path) {
  for (std::size_t n = members.first; n < members.end; n = json.next(n)) {
    const std::string_view name = json.name(n);
    if (!path.starts_with(name)) continue;
    if (name == path && json[n].kind == json_kind::text) return json.value(n);
    if (json[n].kind != json_kind::object || !path.substr(name.size()).starts_with('.')) continue;
    const std::string_view found = text_at_path(json, json.inside(n), path.substr(name.size() + 1));
    if (!found.empty()) return found;
  }
  return {};
}

// Filebeat 6, and Logstash without ECS, use names that other documents use for a URL or an address.
std::string_view legacy_file_path(json_body& json) {
  const json_body::range all = json.all();
  if (json.find(all, "beat") && json.find(all, "offset")) return text_at_path(json, all, "source");
  const std::string_view path = text_at_path(json, all, "path");
  const bool is_log = path.starts_with("/var/log/") || path.ends_with(".log");
  return is_log && json.find(all, "@version") && !json.find(all, "method") ? path : "";
}

}  // namespace

stated_origin find_origin(json_body& document) {
  stated_origin origin{text_at_path(document, document.all(), "log.file.path"), {}};
  if (origin.path.empty()) origin.path = legacy_file_path(document);
  for (const std::string_view name :
       {"service.name", "kubernetes.container.name", "container.name"}) {
    if (origin.service.empty()) origin.service = text_at_path(document, document.all(), name);
  }
  return origin;
}

pushed_origin complete_origin(const stated_origin& stated) {
  pushed_origin origin{std::string(stated.path.empty() ? stated.service : stated.path),
                       std::string(stated.service)};
  if (stated.path.empty() || !stated.service.empty()) return origin;
  std::string path(stated.path);
  if (path.find(":\\") == 1) std::ranges::replace(path.erase(0, 2), '\\', '/');  // Windows
  origin.service = service_of_file(path, nullptr);
  return origin;
}

}  // namespace oklog::intake
