// Turns records into samples (a series key and a value) for one `sample_request`. A sampler is
// immutable and thread-safe, and each thread uses it through its own `sampler_run`.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/metrics/sample_request.h"
#include "features/loki/logql/stages/pipeline.h"
#include "oklog/base/result.h"
#include "oklog/query/level.h"

namespace oklog::logql {

// The value that each line contributes to its series.
enum class sample_source : std::uint8_t { one, line_bytes, unwrapped };

struct sample {
  std::string_view key;
  double value = 0;
  bool fails = false;  // If true, the line's error fails the query, and `key` has all its labels.
};

class sampler {
 public:
  // See pipeline_options for `tenants`, `now_ns`, `zones` and `formats`. Fails if pipeline::make()
  // fails.
  static result<sampler> make(const sample_request& q, std::vector<std::string> tenants,
                              std::int64_t now_ns, const zone_finder& zones = {},
                              const format_choice& formats = {});

  const sample_request& question() const;
  const pipeline& stages() const;
  const pipeline_options& options() const;  // The options that stages() was built with.
  sample_source source() const;

  // Returns the sorted names of the labels in a line's key, or nullopt if any label may be in it.
  const std::optional<std::vector<std::string>>& key_names() const;

 private:
  friend class sampler_run;
  struct rules;
  std::shared_ptr<const rules> rules_;
};

class sampler_run {
 public:
  explicit sampler_run(sampler s);

  // Returns nullopt if the selector or a stage rejects the record. The timestamp is not checked.
  // The key is valid until the next call. Pass `level` if the text's log level is already known.
  std::optional<sample> sample_of(const record_view& r, std::optional<line_level> level = {});
  // Adds the record's sample or error, if any. Returns true if a window of the query covers it.
  bool add(const record_view& r, series_table& table);

 private:
  std::optional<std::uint32_t> span_of(std::int64_t ms);

  sampler sampler_;
  pipeline_run run_;
  std::string key_;
  std::optional<std::uint32_t> recent_span_;
};

}  // namespace oklog::logql
