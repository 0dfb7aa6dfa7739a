// The parser of the access file.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/access/network.h"
#include "oklog/access/principal.h"
#include "oklog/access/signing_keys.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"

namespace oklog::access {

struct access_line {
  principal_ptr who;  // principal::by says which of the next four fields applies
  bytes32 token{};
  std::string certificate;  // in lower case
  network from;
  std::string group;
  std::optional<wall_time> until;  // when it expires

  bool is_over(wall_time now) const { return until && now >= *until; }
};

// As rules::parse().
result<std::vector<access_line>> read_access_lines(std::string_view text);

}  // namespace oklog::access
