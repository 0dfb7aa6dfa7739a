// Translates the filter flags of kubectl logs and journalctl to -where conditions. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::cmd {

struct log_choice {
  std::vector<std::string> containers;
  std::vector<std::string> namespaces;
  std::vector<std::string> selectors;  // in kubectl's syntax
  std::vector<std::string> units;      // in journalctl's syntax
  std::string priority;
  std::string boot;  // its id; empty: any
  bool dmesg = false;

  // Adds to `searches` what conditions cannot say. Error: invalid, naming the flag.
  result<std::vector<std::string>> conditions(std::vector<std::string>& searches) const;
};

// Escapes `text` for RE2.
std::string literal_regex(std::string_view text);

}  // namespace oklog::cmd
