// Computes the sample of each outline (see value_classifier.h) once for all blocks. Not
// thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "oklog/query/series_counts.h"
#include "store/scan/series/block_outlines.h"

namespace oklog {

// The result for all lines that share an outline, a stream class and a level.
struct outline_sample {
  enum class kind : std::uint8_t {
    none,
    value,
    number,      // The value comes from block_outlines::passed_number().
    needs_text,  // Each line must be sampled individually.
  };
  kind is = kind::none;
  std::uint32_t series = 0;  // See outline_samples::key_of().
  double value = 0;
};

class outline_samples {
 public:
  explicit outline_samples(const series_question& question) : sampler_(question.make_sampler()) {}

  // Returns the sample for the current line of `outlines`, which is null if neither the text nor
  // the metadata matters. `line` supplies the topic and labels.
  outline_sample of(record_view line, std::uint32_t stream_class, line_level level,
                    block_outlines* outlines);

  // Returns the key of the sample's series, which is valid until the next call of of().
  std::string_view key_of(const outline_sample& sample) const {
    return sample.series < series_.size() ? series_[sample.series] : "";
  }
  std::size_t bytes() const;  // This is an estimate.

 private:
  struct known_sample {
    outline_sample sample;
    std::uint32_t key = no_key;  // An index into key_forms_, if the series uses a passed text.
  };
  // The parts of a series key that come before and after the passed text.
  struct key_form {
    std::string before;
    std::string after;
  };
  static constexpr std::uint32_t no_key = ~0U;

  known_sample ask(record_view line, line_level level, block_outlines* outlines, bool passes_text);
  known_sample find_key_form(std::string_view key, std::string_view second_key,
                             std::string_view second_passed);

  std::unique_ptr<series_sampler> sampler_;
  value_dictionary series_;
  value_dictionary outlines_;
  std::vector<known_sample> samples_;  // There is one for each of outlines_.
  std::vector<key_form> key_forms_;
  std::size_t key_form_bytes_ = 0;
  std::string passed_;
  std::string key_;
  std::string text_;
};

}  // namespace oklog
