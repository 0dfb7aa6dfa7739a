// Gives the same number to streams that a query cannot distinguish. The class is not thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/query/series_question.h"
#include "oklog/query/value_dictionary.h"

namespace oklog {

struct stream_class {
  std::uint32_t number = 0;
  bool has_level = false;  // See stream_traits for these two members.
  bool needs_text = false;
};

class stream_classes {
 public:
  // `question` must outlive this object.
  explicit stream_classes(const series_question& question) : question_(question) {}

  // Returns nullopt if none of the stream's lines has a sample. `labels` is null if unknown.
  std::optional<stream_class> of(std::string_view topic, const labels_ptr* labels);

  std::uint32_t size() const { return signatures_.size(); }
  std::size_t bytes() const { return signatures_.text_bytes(); }  // This is an estimate.

 private:
  // Files share their label sets, so comparing addresses finds nearly all equal sets.
  using origin = std::pair<std::string, labels_ptr>;
  struct by_address {
    std::size_t operator()(const origin& o) const {
      return std::hash<labels_ptr>()(o.second) ^ xxh3_64(o.first);
    }
  };

  const series_question& question_;
  value_dictionary signatures_;
  std::unordered_map<origin, std::optional<stream_class>, by_address> known_;
};

}  // namespace oklog
