// Applies the rules to the batches that one ingester receives (rule K36). Pure.
#pragma once

#include <memory>

#include "features/drop/selector.h"
#include "features/drop/takings.h"

namespace oklog::drop {

class dropper {
 public:
  // It counts in `book`, which outlives it. `salt` is random.
  dropper(takings& book, std::uint64_t salt) : book_(book), salt_(salt) {}

  void follow(const rules& all);
  // See ingest::line_screen.
  bool concerns(const ulid& id) const;
  std::optional<batch> apply(const batch& records, bool again);

  // Lines that tell what `above` has dropped since the last call: one for each rule and topic.
  std::map<std::string, std::vector<batch>> take_markers();  // by rule
  // From now on `above` drops nothing, since nobody would take its markers.
  void end_caps() { capping_ = false; }

 private:
  // A table that remembers at least the `Most` keys that were used last.
  template <class Key, class Value, std::size_t Most>
  class recent {
   public:
    bool has(const Key& key) const { return young_.contains(key) || old_.contains(key); }
    Value& operator[](const Key& key) {
      if (const auto at = young_.find(key); at != young_.end()) return at->second;
      auto known = old_.extract(key);
      if (young_.size() == Most) old_ = std::exchange(young_, {});
      return young_[key] = known ? std::move(known.mapped()) : Value{};
    }

   private:
    std::map<Key, Value> young_;
    std::map<Key, Value> old_;
  };

  // One period of a rule.
  struct taker : std::enable_shared_from_this<taker> {
    std::string name;
    period when;
    std::optional<selector> lines;  // made when it is first needed
    std::optional<field_name> by;
    recent<std::uint64_t, std::uint64_t, 4096> bytes_by_second;
  };
  using fates = std::vector<taker*>;  // who takes each row; null: it stays

  struct gap {
    taken size;
    ulid first = ulid_max;
    std::uint64_t last_ms = 0;
    std::uint64_t above = 0;
    labels_ptr labels;  // of the first line
  };

  void judge(taker& t, const batch_rows& in, bool again, fates& of);
  bool is_sampled(const taker& t, const record_view& r);
  std::vector<std::shared_ptr<taker>> join_parts(const batch_rows& in, fates& of);
  void count(const taker& t, const record_view& r);

  takings& book_;
  std::uint64_t salt_;
  std::vector<std::shared_ptr<taker>> takers_;  // those with `above` last
  std::uint64_t end_ms_ = 0;                    // of all periods
  // Who takes a record, by its stream and sequence, if it continues a line of an earlier batch.
  recent<std::pair<std::uint64_t, std::uint64_t>, std::shared_ptr<taker>, 32'768> next_parts_;
  std::map<std::string, std::map<std::string, gap>> gaps_;  // by rule and topic
  std::uint64_t markers_ = 0;
  bool capping_ = true;
  field_reader fields_;
};

}  // namespace oklog::drop
