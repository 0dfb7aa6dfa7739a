#include "oklog/base/topic_floors.h"

#include <algorithm>

namespace oklog {

void topic_set::add(const topic_set& more) {
  named.insert(named.end(), more.named.begin(), more.named.end());
  std::sort(named.begin(), named.end());
  named.erase(std::unique(named.begin(), named.end()), named.end());
  others = others || more.others;
}

std::uint64_t topic_floors::of(std::string_view topic) const {
  const auto at = named_.find(topic);
  return at == named_.end() ? others_ : at->second;
}

std::uint64_t topic_floors::lowest() const {
  std::uint64_t least = others_;
  for (const auto& [topic, floor] : named_) least = std::min(least, floor);
  return least;
}

std::uint64_t topic_floors::highest() const {
  std::uint64_t most = others_;
  for (const auto& [topic, floor] : named_) most = std::max(most, floor);
  return most;
}

bool topic_floors::passed(std::uint64_t window, const topic_set& topics) const {
  if (topics.others && window >= others_) return false;
  return std::ranges::all_of(topics.named, [&](const std::string& t) { return window < of(t); });
}

void topic_floors::raise(std::string_view topic, std::uint64_t window) {
  const auto at = named_.find(topic);
  std::uint64_t& floor = at == named_.end() ? others_ : at->second;
  floor = std::max(floor, window);
}

void topic_floors::raise(const topic_set& topics, std::uint64_t window) {
  for (const std::string& topic : topics.named) raise(topic, window);
  if (topics.others) others_ = std::max(others_, window);
}

void topic_floors::raise(const topic_floors& other) {
  for (const auto& [topic, floor] : other.named_) name(topic);
  for (auto& [topic, floor] : named_) floor = std::max(floor, other.of(topic));
  others_ = std::max(others_, other.others_);
}

}  // namespace oklog
