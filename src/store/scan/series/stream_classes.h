// Numbers streams so that those which a question cannot tell apart have the same number. For one
// thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "oklog/query/series_question.h"
#include "oklog/query/value_dictionary.h"

namespace oklog {

struct stream_class {
  std::uint32_t number = 0;
  bool has_level = false;  // see stream_traits
};

class stream_classes {
 public:
  // `question` outlives it.
  explicit stream_classes(const series_question& question) : question_(question) {}

  // Nothing if none of its lines has a sample. `labels` is null if they are unknown.
  std::optional<stream_class> of(std::string_view topic, const labels_ptr* labels);

  std::uint32_t size() const { return signatures_.size(); }
  std::size_t bytes() const { return signatures_.text_bytes(); }  // roughly

 private:
  struct known_set {
    labels_ptr labels;  // keeps its address from being used again
    std::string topic;
    std::optional<stream_class> found;
  };

  const series_question& question_;
  value_dictionary signatures_;
  std::unordered_map<const label_set*, known_set> known_;
};

}  // namespace oklog
