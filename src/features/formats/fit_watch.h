// Samples the incoming lines of streams that have a log format, and finds the streams in which many
// lines do not fit it. This code does no I/O.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/query/formats/format_set.h"
#include "oklog/query/formats/log_format.h"
#include "oklog/record/batch.h"
#include "oklog/record/stream_labels.h"

namespace oklog::formats {

struct misfit_stream {
  std::string stream;  // Names the source and the host, or else the topic.
  std::string format;
  std::size_t misfits = 0;
  std::size_t sampled = 0;
};

class fit_watch {
 public:
  void add(const batch& records, const format_set& known, boot_time now);
  // Returns at most a few streams. A stream is omitted once its format has changed, it has been
  // silent for an hour, or few of its latest samples are misfits.
  std::vector<misfit_stream> misfits(const format_set& known, boot_time now) const;

 private:
  static constexpr std::size_t samples_max = 200;

  struct stream_samples {
    format_ptr format;
    std::bitset<samples_max> misfits = {};  // The newest sample is the lowest bit.
    std::size_t sampled = 0;
    bool has_fitted = false;
    boot_time last_line = {};
    boot_time minute_start = {};
    std::uint64_t sampled_in_minute = 0;
    std::uint64_t lines_to_skip = 0;
  };

  // Returns null if the stream is not watched. Clears the samples if its format has changed.
  stream_samples* samples_of(const stream_labels::entry& stream, const format_set& known,
                             boot_time now);

  std::map<std::string, stream_samples> streams_;  // Keyed by misfit_stream::stream.
  boot_time next_sweep_ = {};
};

}  // namespace oklog::formats
