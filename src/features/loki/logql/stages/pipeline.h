// The selector and stages of a log query, compiled: a record goes in, and a line with labels comes
// out, or nothing does. Immutable and thread-safe; each thread runs it through a pipeline_run.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/stages/stream.h"
#include "features/loki/logql/syntax/tree.h"
#include "features/loki/logql/template/line_template.h"
#include "oklog/base/result.h"
#include "oklog/query/level.h"

namespace oklog::logql {

inline constexpr std::string_view error_label = "__error__";
inline constexpr std::string_view error_details_label = "__error_details__";

// Of one pipeline.
inline constexpr std::size_t stages_max = 1000;
inline constexpr std::size_t regexes_max = 100;
inline constexpr std::size_t templates_max = 100;

enum class label_type : std::uint8_t { stream, metadata, parsed };

struct line_label {
  std::string_view name;
  std::string_view value;
  label_type type = label_type::stream;
};

struct pipeline_options {
  // The labels that the caller reads; nothing: all. A parser stops once it has these and the ones
  // that later stages use, and does not run at all if there are none.
  std::optional<std::vector<std::string>> labels = {};
  bool reads_line = true;  // the caller reads line()
  // Runs after the stages; its conditions see whether the value could be read.
  std::optional<unwrapping> unwrap = {};
  // X-Scope-OrgID: only streams whose label `tenant` is one of these, or is missing. Empty: all.
  std::vector<std::string> tenants = {};
  std::int64_t now_ns = 0;  // for templates
  zone_finder zones = {};   // for templates; used only during pipeline::make()
};

// The detected_level of all lines of a stream that has a label such as `level`. Otherwise empty:
// then a line's metadata decides in the same way, or else the level of its text.
std::string_view detected_level_of_stream(const label_list& stream);
// "unknown" for none.
std::string_view detected_level_of(line_level level);

class pipeline {
 public:
  // Error: invalid, as query_error() words it.
  static result<pipeline> make(const log_query& q, const pipeline_options& options);

  // Whether the selector and the tenants admit a stream.
  bool selects(const label_list& stream) const;

 private:
  friend class pipeline_run;
  struct steps;
  std::shared_ptr<const steps> steps_;
};

// What it returns is valid until the next run(), and only while the record is.
class pipeline_run {
 public:
  explicit pipeline_run(pipeline p);
  ~pipeline_run();
  pipeline_run(pipeline_run&&) noexcept;

  // False if the selector or a stage rejects the record. `level`: that of its text, if the caller
  // knows it already.
  bool run(const record_view& r, std::optional<line_level> level = {});

  std::string_view line() const;
  // Ascending by name, each name once, the unwrapped one included. Only those of
  // pipeline_options::labels, unless the line has an error.
  std::span<const line_label> labels();
  double value() const;  // that was unwrapped
  // Whether the line has an error that fails a metric query. A parser's error does not if the
  // caller lists its labels, and these or a stage name __error__: then it was asked for.
  bool fails() const;

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::logql
