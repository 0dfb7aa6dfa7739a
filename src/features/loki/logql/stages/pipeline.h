// A compiled log query, which either rejects a record or turns it into a line with labels. A
// pipeline is immutable and thread-safe, and each thread uses it through its own `pipeline_run`.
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
#include "oklog/query/formats/format_set.h"
#include "oklog/query/level.h"

namespace oklog::logql {

inline constexpr std::string_view error_label = "__error__";
inline constexpr std::string_view error_details_label = "__error_details__";

// These limits apply to each pipeline.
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
  // The labels that the caller reads, or nullopt for all. A parser stops once it has found these
  // labels and those that later stages use. It does not run at all if no labels are needed.
  std::optional<std::vector<std::string>> labels = {};
  bool reads_line = true;  // True if the caller reads line().
  // Unwrapping runs after the stages, so its filters can check whether the value was parsed.
  std::optional<unwrapping> unwrap = {};
  // From X-Scope-OrgID. If not empty, a stream's `tenant` label must be listed here or missing.
  std::vector<std::string> tenants = {};
  std::int64_t now_ns = 0;  // Used by templates.
  zone_finder zones = {};   // Used by templates, and only during pipeline::make().
  format_choice formats = {};  // A stream's log format may set the detected_level.
};

// Returns the detected_level of a stream that has a label such as `level`, or else an empty string.
// In that case, each line's level comes from its metadata or, failing that, from its text.
std::string_view detected_level_of_stream(const label_list& stream);
// Returns "unknown" if the line has no level.
std::string_view detected_level_of(line_level level);

class pipeline {
 public:
  // Fails with errc::invalid and a message in the format of query_error().
  static result<pipeline> make(const log_query& q, const pipeline_options& options);

  // Returns true if the stream matches the selector and the tenants. A matcher on `service_name`
  // also matches `former_service`, which is the stream's former_service_name().
  bool selects(const label_list& stream, std::string_view former_service = {}) const;

 private:
  friend class pipeline_run;
  struct steps;
  std::shared_ptr<const steps> steps_;
};

// Returned values are valid until the next run(), and only as long as the record is valid.
class pipeline_run {
 public:
  explicit pipeline_run(pipeline p);
  ~pipeline_run();
  pipeline_run(pipeline_run&&) noexcept;

  // Returns false if the selector or a stage rejects the record. Pass `level` if the text's log
  // level is already known.
  bool run(const record_view& r, std::optional<line_level> level = {});

  std::string_view line() const;
  // Returns the labels, including the unwrapped label, sorted by name and without duplicates. Only
  // those in pipeline_options::labels are returned, unless the line has an error.
  std::span<const line_label> labels();
  // Like labels(), but restores each stream label that a field overrides, provided that the field
  // is also listed as NAME_extracted. Use this for clients that distinguish labels from fields.
  std::span<const line_label> typed_labels();
  double value() const;
  // Returns true if the line has an error that fails a metric query. Parser errors are allowed if
  // the caller lists its labels and either that list or a stage mentions __error__.
  bool fails() const;

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::logql
