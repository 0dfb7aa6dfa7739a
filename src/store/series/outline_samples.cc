#include "store/series/outline_samples.h"

namespace oklog {

outline_sample outline_samples::of(record_view line, std::uint32_t stream_class, line_level level,
                                   block_outlines* outlines) {
  key_.clear();
  put_varint(key_, std::uint64_t{stream_class} * line_levels + static_cast<std::size_t>(level));
  if (outlines != nullptr) outlines->append_key(key_);
  const std::uint32_t number = keys_.add(key_);
  if (number == samples_.size()) samples_.push_back(ask(line, level, outlines));
  return samples_[number];
}

// A number may not be the sample's value after all: a label of the stream may hide it, for
// instance. So it is tried with two digits.
outline_sample outline_samples::ask(record_view line, line_level level, block_outlines* outlines) {
  using kind = outline_sample::kind;
  double digit = 0;
  const auto sample_variant = [&](std::size_t variant) {
    if (outlines != nullptr) digit = outlines->write(text_, variant);
    line.text = text_;
    return counts_.sampler().sample_of(line, level);
  };
  const std::optional<series_sample> first = sample_variant(0);
  if (!first) return {};
  if (first->fails || first->key.size() > series_key_bytes_max) return {kind::needs_text};
  const outline_sample found{kind::value, counts_.table().series_of(first->key), first->value};
  if (outlines == nullptr || !outlines->number()) return found;
  const bool follows = found.value == digit;
  const std::optional<series_sample> second = sample_variant(1);
  if (!second || second->fails) return {kind::needs_text};
  if (follows && second->value == digit) return {kind::number, found.series};
  return second->value == found.value ? found : outline_sample{kind::needs_text};
}

std::size_t outline_samples::bytes() const {
  constexpr std::size_t per_key = sizeof(outline_sample) + 24;
  return keys_.text_bytes() + samples_.size() * per_key;
}

}  // namespace oklog
