// What Docker calls the container of a log. No socket is needed: it keeps that in config.v2.json,
// beside the log. That file also has the container's environment, of which nothing is taken.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/env/fs.h"
#include "oklog/record/labels.h"

namespace oklog::input {

// The last two are Compose's.
inline constexpr std::array<std::string_view, 4> docker_label_names{"container", "image", "project",
                                                                    "service"};

struct docker_names {
  std::vector<label> labels;
  // Why the file cannot be read. Then the labels are from the log's `attrs`, or the short id.
  std::string trouble;
};

// Whether the file is called ID-json.log.
bool is_docker_log(std::string_view path);
// Blocks. REQUIRES: is_docker_log(log).
docker_names read_docker_names(env::filesystem& fs, const std::string& log);

}  // namespace oklog::input
