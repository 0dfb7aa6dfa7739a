#include "store/scan/series/stream_classes.h"

namespace oklog {

std::optional<stream_class> stream_classes::of(std::string_view topic, const labels_ptr* labels) {
  constexpr std::size_t known_sets_max = 8192;
  if (known_.size() >= known_sets_max) known_.clear();
  const auto [at, fresh] = known_.try_emplace(origin(topic, labels != nullptr ? *labels : nullptr));
  if (!fresh) return at->second;
  if (const auto traits = question_.traits_of({topic, at->first.second.get()})) {
    at->second =
        stream_class{signatures_.add(traits->signature), traits->has_level, traits->needs_text};
  }
  return at->second;
}

}  // namespace oklog
