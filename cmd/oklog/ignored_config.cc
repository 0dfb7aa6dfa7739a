#include "cmd/oklog/ignored_config.h"

#include <cstdlib>
#include <filesystem>
#include <string>

#include "oklog/env/container.h"

namespace oklog::cmd {

void warn_of_ignored_config(env::environment env, const flags& f, const configured_words& given) {
  const std::string own_variable = f.variable("config");
  const std::string in_effect = given.path.empty() ? f.value("config").value_or("") : given.path;
  const auto is_read = [&in_effect](const std::filesystem::path& path) {
    std::error_code missing;
    return path == in_effect || std::filesystem::equivalent(path, in_effect, missing) ||
           std::filesystem::equivalent(path.parent_path(), in_effect, missing);
  };
  const bool is_node = f.verb() != "forward";
  for (const std::string name :
       {"OKLOG_CONFIG", "OKLOG_INGESTSTORE_CONFIG", "OKLOG_INGEST_CONFIG", "OKLOG_STORE_CONFIG"}) {
    const char* const value = std::getenv(name.c_str());
    if (!is_node || name == own_variable || value == nullptr || *value == '\0') continue;
    // Nodes with different roles may share an environment that has a variable for each of them.
    if (is_read(value) || (name != "OKLOG_CONFIG" && !in_effect.empty())) continue;
    // The value is not logged, because an etcd address may contain a password.
    std::string warning = "this node ignores " + name;
    warning.append(", which is for another command. To apply those settings, use -config or ");
    env.log.warn(warning.append(own_variable));
  }
  const std::string usual = is_node ? "/etc/oklog/oklog.yaml" : "/etc/oklog/agent.yaml";
  std::error_code unknown;
  if (!env::in_container() || !std::filesystem::exists(usual, unknown) || is_read(usual)) return;
  env.log.warn("this container has the file " + usual +
               ", but oklog ignores it. To apply its settings, set " + own_variable + "=" + usual);
}

}  // namespace oklog::cmd
