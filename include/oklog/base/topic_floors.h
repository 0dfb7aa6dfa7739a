// The floor of a topic is the oldest window that is left of it (rule K12). Topics with a rule of
// their own have one each, and all others share one. Floors go by topic and not by class, because a
// topic's lines stay in their old partitions when its rule changes. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

// The topics in a partition, as far as retention tells them apart.
struct topic_set {
  std::vector<std::string> named;  // those with a floor of their own; sorted
  bool others = true;              // whether it has any other

  void add(const topic_set& more);
  friend bool operator==(const topic_set&, const topic_set&) = default;
};

class topic_floors {
 public:
  using by_topic = std::map<std::string, std::uint64_t, std::less<>>;

  topic_floors() = default;
  explicit topic_floors(std::uint64_t others, by_topic named = {})
      : others_(others), named_(std::move(named)) {}

  std::uint64_t others() const { return others_; }
  const by_topic& named() const { return named_; }
  std::uint64_t of(std::string_view topic) const;
  // Of any topic that there may be.
  std::uint64_t lowest() const;
  std::uint64_t highest() const;
  // Whether that window is below the floor of each of these topics.
  bool passed(std::uint64_t window, const topic_set& topics) const;

  // Gives a topic a floor of its own, which begins where the shared one is.
  void name(const std::string& topic) { named_.emplace(topic, others_); }
  void forget(const std::string& topic) { named_.erase(topic); }
  // A floor never goes down. A topic without a floor of its own raises the shared one.
  void raise(std::string_view topic, std::uint64_t window);
  void raise(const topic_set& topics, std::uint64_t window);
  // Each topic gets the higher of its two floors.
  void raise(const topic_floors& other);

  friend bool operator==(const topic_floors&, const topic_floors&) = default;

 private:
  std::uint64_t others_ = 0;
  by_topic named_;
};

// What retention has removed. The two differ only where there is a bucket.
struct removal_floors {
  topic_floors off_disk;   // below these, hours have left a disk
  topic_floors discarded;  // below these, hours were deleted although no bucket had them

  static removal_floors all_below(std::uint64_t window) {
    return {topic_floors(window), topic_floors(window)};
  }
  void raise(const removal_floors& other) {
    off_disk.raise(other.off_disk);
    discarded.raise(other.discarded);
  }
  void discard(const topic_set& topics, std::uint64_t below) {
    off_disk.raise(topics, below);
    discarded.raise(topics, below);
  }
  friend bool operator==(const removal_floors&, const removal_floors&) = default;
};

// What a store has deleted before its time, to stay within its limit on size (rule K34).
struct size_cuts {
  topic_floors floors;
  // When a cut last called for a warning, in unix ms. The empty name stands for the shared floor.
  std::map<std::string, std::uint64_t> alarms;
  friend bool operator==(const size_cuts&, const size_cuts&) = default;
};

}  // namespace oklog
