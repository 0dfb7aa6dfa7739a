// Turns records into the samples of one sample_question: the key of a series, and a value.
// Immutable and thread-safe; each thread runs it through a sampler_run.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/metrics/sample_question.h"
#include "features/loki/logql/stages/pipeline.h"
#include "oklog/base/result.h"
#include "oklog/query/level.h"

namespace oklog::logql {

// What a line adds to its series.
enum class sample_source : std::uint8_t { one, line_bytes, unwrapped };

struct sample {
  std::string_view key;
  double value = 0;
  bool fails = false;  // the line has an error that fails the query, and `key` has all its labels
};

class sampler {
 public:
  // `tenants`, `now_ns` and `zones`: as in pipeline_options. Error: as pipeline::make's.
  static result<sampler> make(const sample_question& q, std::vector<std::string> tenants,
                              std::int64_t now_ns, const zone_finder& zones = {});

  const sample_question& question() const;
  const pipeline& stages() const;
  const pipeline_options& options() const;  // with which they were made
  sample_source source() const;

  // The labels that decide a line's key, ascending; nothing if any label may.
  const std::optional<std::vector<std::string>>& key_names() const;

 private:
  friend class sampler_run;
  struct rules;
  std::shared_ptr<const rules> rules_;
};

class sampler_run {
 public:
  explicit sampler_run(sampler s);

  // Nothing if the selector or a stage rejects the record; its time is not looked at. The key is
  // valid until the next call. `level`: that of its text, if the caller knows it already.
  std::optional<sample> sample_of(const record_view& r, std::optional<line_level> level = {});
  // Adds the record's sample or failure, if it has one and lies in a used span, and says so.
  bool add(const record_view& r, series_table& table);

 private:
  std::optional<std::uint32_t> span_of(std::int64_t ms);

  sampler sampler_;
  pipeline_run run_;
  std::string key_;
  std::optional<std::uint32_t> recent_span_;
};

}  // namespace oklog::logql
