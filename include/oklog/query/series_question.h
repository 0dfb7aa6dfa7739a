// The interface between metric queries and the search engine. The engine finds the lines and
// aggregates their samples, while the query language defines how a line becomes a sample.
//
// Only the `series_question` decides which lines have a sample. The text filters and conditions of
// the accompanying `query` are only an optimization, so a scan may ignore them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/query/fields.h"
#include "oklog/query/line_reading.h"
#include "oklog/query/series_table.h"
#include "oklog/query/tables/table_question.h"

namespace oklog {

// Samples from different nodes are merged only if the nodes have the same version. Increase this
// number whenever a line's sample, or the encoding of a table or a stand-in, may change.
inline constexpr std::uint32_t series_rules = 3;

struct series_sample {
  std::string_view key;  // Identifies the series.
  double value = 0;
  bool fails = false;  // If true, the line has an error that fails the whole query.
};

// Each thread needs its own sampler.
class series_sampler {
 public:
  virtual ~series_sampler() = default;
  // Returns the line's sample, or nullopt if it has none. `level` is the level in the line's text,
  // if known. The sample's key is valid until the next call.
  virtual std::optional<series_sample> sample_of(const record_view& r,
                                                 std::optional<line_level> level) = 0;
};

// The properties of a stream that affect a metric query.
struct stream_traits {
  std::string signature;   // Streams with equal signatures give equal samples for equal lines.
  bool has_level = false;  // If true, the labels set the level of all lines.
  bool needs_text = false;  // If true, the stream's log format may set a line's level.
};

// Immutable and thread-safe.
class series_question : public table_question {
 public:
  virtual const series_axis& axis() const = 0;
  virtual cell_needs needs() const = 0;
  // Returns true if a result is still useful when some of its series are omitted.
  virtual bool may_cut() const = 0;

  virtual std::unique_ptr<series_sampler> make_sampler() const = 0;
  virtual std::int64_t time_ns(const ulid& id) const = 0;
  virtual const line_reading& reading() const = 0;
  // Returns nullopt if no line of such a stream can have a sample.
  virtual std::optional<stream_traits> traits_of(const record_origin& origin) const = 0;
};

}  // namespace oklog
