// The fields that a line has without any parser being named, for Loki's detected_fields.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "features/loki/logql/stages/pipeline.h"

namespace oklog::logql {

// The parser that reads the line; none for metadata.
enum class field_parser : std::uint8_t { none, json, logfmt };

struct detected_field {
  std::string_view name;
  std::string_view value;
  field_parser parser = field_parser::none;
  std::span<const std::string_view> json_path = {};  // empty unless `| json` finds it
};

// One for each thread.
class field_detector {
 public:
  field_detector();
  ~field_detector();

  // The line's metadata, its fields as JSON or else as logfmt, and the other labels that stages
  // made. Each name comes once; errors and the stream's labels do not. Valid until the next call
  // of this or of run.run(). REQUIRES: `run` has just accepted a record.
  std::span<const detected_field> of(pipeline_run& run);

 private:
  struct buffers;
  std::unique_ptr<buffers> b_;
};

}  // namespace oklog::logql
