#include "source_path.h"

namespace oklog {

std::string source_path(std::string_view relative_path) {
  return std::string(OKLOG_SOURCE_DIR "/").append(relative_path);
}

}  // namespace oklog
