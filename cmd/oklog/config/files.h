// Reads and writes the YAML files of `oklog config`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cmd/oklog/config/object.h"
#include "cmd/oklog/config/secrets.h"
#include "oklog/env/fs.h"
#include "oklog/query/entry_list.h"

namespace oklog::cmd {

// A configuration object as it is written in a file.
struct typed_object {
  const config_kind* kind = nullptr;
  std::string name;
  ordered_json form;
  list_ptr list;  // Null unless the object refers to a list file.
  std::string file;
  std::map<std::string, int> lines;  // Each key's line number. "" is the whole object.

  // Formats an error as "FILE:LINE: KIND NAME: MESSAGE", where LINE locates the error's key.
  std::string mistake(const error& failure) const;
};

struct config_files {
  std::vector<typed_object> objects;
  referenced_secrets secrets;
  std::vector<std::string> mistakes;  // Errors, prefixed with the file name and line if known.
};

// Reads the given files, searching directories recursively for *.yaml and *.yml. The path "-" means
// standard input. This function blocks.
config_files read_config_files(env::filesystem& fs, const std::vector<std::string>& paths);

// Formats the members of a JSON object as a YAML mapping.
std::string config_yaml(const ordered_json& members);

}  // namespace oklog::cmd
