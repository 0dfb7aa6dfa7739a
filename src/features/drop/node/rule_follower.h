// Applies the cluster's drop rules on this node's ingester, if it has one, and counts the dropped
// lines. Use only on the event loop.
#pragma once

#include "features/drop/dropper.h"
#include "features/drop/topic_bytes.h"
#include "node/feature.h"
#include "oklog/base/seldom.h"
#include "oklog/ingest/line_screen.h"

namespace oklog::node {

class rule_follower final : private ingest::line_screen {
 public:
  explicit rule_follower(const node_core& core);  // `core` must outlive this object.
  ~rule_follower() override;

  // See `drop_feature` for these two methods.
  const drop::rules& rules();
  std::map<std::string, drop::taken> counts() const;
  env::awaitable<result<>> open();
  void start(env::task_group& tasks);
  void add_status(api::node_status& s);
  void drain();

 private:
  bool concerns(const ulid& id) override;
  std::optional<batch> apply(const batch& records, bool again) override;
  void note_kept(const batch& records) override { topics_.add(records); }

  void add_metrics();
  void refresh();
  void read_rules();
  void follow_rules();
  std::uint64_t now_ms() const;
  env::awaitable<void> run();
  void note_informed();
  void write_markers();
  env::awaitable<void> report_traces();
  void report_drops();
  env::awaitable<void> save();
  void log_failure(const error& why);

  const node_core& core_;
  std::optional<std::uint64_t> documents_version_;
  std::string read_versions_;  // The versions of the rules and traces last read.
  drop::rules rules_;
  std::vector<std::string> unreadable_;
  bool traces_due_ = false;
  drop::takings book_;
  std::string saved_;
  std::map<std::string, drop::taken> reported_;  // The counts that the loss log has, by rule.
  seldom save_failures_;
  drop::dropper dropper_;
  std::uint64_t last_end_ms_ = 0;  // The latest end among the past periods that the dropper has.
  bool marking_ = false;  // True while writing gap markers, which must not be dropped.
  drop::topic_bytes topics_;
  std::map<std::string, boot_time> capped_at_;  // When each rule last hit its rate limit.
};

}  // namespace oklog::node
