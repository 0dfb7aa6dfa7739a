#include "features/loki/logql/stages/stream_cache.h"

#include "oklog/base/hash.h"

namespace oklog::logql {

const stream_cache::stream& stream_cache::look_up(const record_view& r, const pipeline& p) {
  constexpr std::size_t streams_max = 4096;
  if (streams_.size() > streams_max) streams_.clear();
  const label_set* const labels = r.labels != nullptr ? r.labels->get() : nullptr;
  const auto [at, fresh] =
      streams_.try_emplace(xxh3_64(r.topic, reinterpret_cast<std::uintptr_t>(labels)));
  stream& s = at->second;
  last_ = &s;
  if (!fresh && s.source.get() == labels && s.topic == r.topic) return s;
  s.source = labels != nullptr ? *r.labels : nullptr;
  s.topic = r.topic;
  label_list all = stream_of(r.topic, labels);
  s.selected = p.selects(all, former_service_name(r.topic, labels));
  s.staged = stage_stream(std::move(all), labels);
  s.level = detected_level_of_stream(s.staged.labels);
  return s;
}

}  // namespace oklog::logql
