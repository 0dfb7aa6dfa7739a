#include "store/scan/series/stream_classes.h"

namespace oklog {

std::optional<stream_class> stream_classes::of(std::string_view topic, const labels_ptr* labels) {
  constexpr std::size_t known_sets_max = 1024;
  if (known_.size() >= known_sets_max) known_.clear();
  const label_set* const set = labels != nullptr ? labels->get() : nullptr;
  const auto [at, fresh] = known_.try_emplace(set);
  known_set& known = at->second;
  if (!fresh && known.topic == topic) return known.found;
  known = {labels != nullptr ? *labels : nullptr, std::string(topic), std::nullopt};
  if (const std::optional<stream_traits> traits = question_.traits_of({topic, set})) {
    known.found = stream_class{signatures_.add(traits->signature), traits->has_level};
  }
  return known.found;
}

}  // namespace oklog
