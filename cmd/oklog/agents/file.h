// Reads one or more fleet inputs from a YAML or JSON file, such as the following.
//
//   name: nginx
//   tags: [web]                 # Selects agents, as do hosts, except and percent.
//   path: /var/log/nginx/*.log  # Any other input setting of an agent's config is allowed.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "features/fleet/input_document.h"
#include "oklog/query/yaml/yaml.h"

namespace oklog::cmd {

struct typed_input {
  std::string name;
  fleet::input_document is;
  std::set<std::string> members;  // The keys that are present in the file.
};

// Each YAML document is an input, a list of inputs, or a map with such a list under `inputs`. On
// failure, returns errc::invalid with the line, the key and the expected value.
result<std::vector<typed_input>> read_typed_inputs(std::string_view text);
// Reads one input. It fails like read_typed_inputs().
result<typed_input> read_typed_input(const yaml_node& node);

// Converts YAML to JSON with every value on its original line. Fails with errc::invalid.
result<std::string> json_on_same_lines(const yaml_node& node);

}  // namespace oklog::cmd
