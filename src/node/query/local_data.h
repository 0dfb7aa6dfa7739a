// Pins this node's unconsumed records and stored segments for queries. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "node/cluster/membership.h"
#include "node/ingest/ingester.h"
#include "node/query/backlog_poller.h"
#include "node/query/match_source.h"
#include "node/query/own_part.h"
#include "node/query/pinned_data.h"
#include "node/store/storer.h"
#include "oklog/api/store_api.h"
#include "oklog/store/scan.h"

namespace oklog::node {

class data_searcher;

class local_data final : public own_parts {
 public:
  // `in` or `st` is null if the node does not have that role.
  local_data(env::environment env, ingester* in, storer* st, const membership& members,
             metrics_registry& registry);
  ~local_data() override;

  bool alone() const;  // True if no other node can hold data, so none needs to be queried.
  // Returns true if read() would stay within its memory limit (rule K23).
  bool can_read_directly(const query& q) const;
  // Reads this node's matches. breadth::cluster reports cluster-wide coverage and REQUIRES alone().
  std::unique_ptr<match_source> read(query q, match_form form, std::size_t memory, api::breadth b);

  pinned_data pin_ingester(ulid from, ulid to) const;
  pinned_data pin_store(ulid from, ulid to) const;
  // Pins both the ingester and the store, including the extra time range that context lines need.
  pinned_data pin_all(const query& q, api::breadth b) const;
  // Predicts the coverage of a cluster query that starts at q.from, without contacting any node.
  coverage expected_coverage_from(const query& q) const;

  std::shared_ptr<own_part> pin(api::half h, ulid from, ulid to, std::size_t memory) override;
  const cluster::roster& roster() const override;
  std::optional<hash128> roster_hash() const override;
  duration round_max() const override;
  env::awaitable<source_coverage> sources(query q) override;
  old_hours* bucket() const override { return bucket_.get(); }
  known_erasures erasures() const override { return erasures_; }
  shortcut_set disabled() const override {
    return st_ ? st_->options().disabled_shortcuts : shortcut_set();
  }
  day_cache* remote_days() override {
    return disabled().has(shortcut::cached_catalogs) ? nullptr : &remote_days_;
  }
  void add_notes(const query& q, coverage& to) const override;

  // Makes cluster queries also read this bucket.
  void use_bucket(std::shared_ptr<old_hours> b) { bucket_ = std::move(b); }
  // Makes read() search only these segments, such as those of a case.
  void read_only(pinned_data p) { only_ = std::move(p); }
  // Hides the erased records from all later results. `source` must outlive this object.
  void use_erasures(erasure_source& source) { erasures_ = known_erasures(source); }
  // Later results include the messages from `notes` in coverage::given_up.
  using note_source = std::function<coverage_gaps(const query&)>;
  void use_notes(note_source notes) { notes_ = std::move(notes); }
  // Sets the cluster's log formats. `version` increases with every change, on all nodes alike.
  void use_formats(format_set formats, std::uint64_t version) {
    formats_ = std::move(formats);
    formats_version_ = version;
  }
  // `is_current` returns false while this node may be missing formats that other nodes have.
  void use_formats_check(std::function<bool()> is_current) {
    has_current_formats_ = std::move(is_current);
  }
  bool may_lack_formats() const { return has_current_formats_ && !has_current_formats_(); }
  const format_set& formats() const { return formats_; }
  std::uint64_t formats_version() const { return formats_version_; }
  data_searcher& searcher() { return *searcher_; }
  // REQUIRES: the node has a store.
  storer& store() { return *st_; }
  // The caller must start the poller's run() together with the node's other loops.
  backlog_poller& holdings() { return holdings_; }

 private:
  class reader;

  void add_ingester(ulid from, ulid to, pinned_data& p) const;
  void add_store(ulid from, ulid to, pinned_data& p) const;
  void add_doubt(coverage& covered) const;

  env::environment env_;
  ingester* in_;
  storer* st_;
  const membership& members_;
  backlog_poller holdings_;
  std::unique_ptr<data_searcher> searcher_;
  std::shared_ptr<old_hours> bucket_;
  known_erasures erasures_;
  std::optional<pinned_data> only_;
  note_source notes_;
  format_set formats_;
  std::function<bool()> has_current_formats_;
  std::uint64_t formats_version_ = 0;
  day_cache remote_days_;
};

}  // namespace oklog::node
