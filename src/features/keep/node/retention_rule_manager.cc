#include "features/keep/node/retention_rule_manager.h"

#include <algorithm>
#include <utility>

#include "features/keep/node/keep_notices.h"
#include "features/keep/node/rule_document.h"
#include "features/keep/node/topic_usage.h"
#include "node/notices.h"
#include "oklog/base/invariant.h"
#include "oklog/base/size_text.h"
#include "oklog/env/state_file.h"

namespace oklog::node {
namespace {

constexpr duration rules_refresh_every = std::chrono::seconds(1);
constexpr duration rules_unsure_refresh_every = std::chrono::milliseconds(100);
constexpr duration rules_unsure_told_after = std::chrono::minutes(1);
// A crash loses up to this much progress, which only postpones a shorter retention period.
constexpr duration ledger_saved_every = std::chrono::minutes(5);
constexpr duration ledger_retry_after = std::chrono::seconds(10);
constexpr duration ledger_compared_every = std::chrono::minutes(1);
constexpr std::uint64_t ledger_bytes_max = std::uint64_t{64} << 20;

keep_time default_times(const store_options& options) {
  return {options.log.retention.retain,
          options.bucket.on() ? options.bucket.keep : duration::zero()};
}

// Writes a document for each rule that only `keep.json` still has. Otherwise such a rule could not
// be removed, and its lines would expire if that file were lost too.
env::awaitable<void> recreate_rules(document_keeper& documents, keep_rules rules, logger& log) {
  for (const auto& [topic, time] : rules.topics()) {
    if (!documents.document_set().history(rule_title(topic)).empty()) continue;
    auto writing = documents.write_own(rule_title(topic), rule_text({topic, time}));
    const result<> written = co_await std::move(writing);
    if (!written) break;  // The error has been logged, and the caller tries again.
    REACHED("a lost retention rule was recreated");
    log.info("recreated a lost retention rule from keep.json", {{"topic", topic}});
  }
}

}  // namespace

bool serves_store_now(const cluster::member& m) {
  return in_service(m) && has_store(m.data.role);
}

retention_rule_manager::retention_rule_manager(env::environment env, const membership& members,
                                               new_formats& formats, document_keeper& documents,
                                               storer& store)
    : env_(env),
      members_(members),
      formats_(formats),
      documents_(documents),
      store_(store),
      others_(default_times(store.options())),
      delay_{store.options().keep_delay, store.options().bucket.timing.day()},
      ledger_(others_, delay_),
      counted_until_(env.clock.boot()) {}

env::awaitable<void> retention_rule_manager::open() {
  const std::string path = store_.options().log.path + "/" + rule_ledger_name;
  const auto read = [&] { return env::read_state(env_.fs, path, ledger_bytes_max); };
  const result<state_text> text = co_await env::offload(env_.loop, read);
  const result<> loaded = text ? ledger_.load(text->json) : result<>(text.error());
  if (!loaded && loaded.error().code != errc::not_found) {
    env_.log.warn(
        "cannot read which retention rules were in effect, so the delay before shorter periods "
        "apply starts again",
        {{"file", path}, {"err", loaded.error().what}});
  }
  if (loaded && !text->verified) save_at_ = env_.clock.boot();
  has_saved_rules_ = !ledger_.empty();
  unsure_until_ = env_.clock.boot() + delay_.disk;
  store_.log().hold_retention(true);
  take_documents();
  hand_over();
}

bool retention_rule_manager::has_heard_others() const {
  if (!documents_.caught_up()) return false;
  if (std::ranges::any_of(members_.others(), in_service)) return true;
  return members_.doubt().empty() && store_.roster().roster().counted().size() <= 1;
}

bool retention_rule_manager::has_lost_rules() const {
  return !has_saved_rules_ && !documents_.damaged_file().empty();
}

// Once enabled, the rules stay in effect even if an older node joins later (rule K30).
bool retention_rule_manager::may_begin() const {
  return !ledger_.empty() || formats_.enabled(cluster::classes_format);
}

void retention_rule_manager::take_documents() {
  if (learned_ == documents_.version()) return;
  has_documents_ = !documents_.document_set().all(keep_kind).empty();
  if (has_documents_) formats_.want(cluster::classes_format);
  if (!may_begin()) return;
  learned_ = documents_.version();
  if (!ledger_.learn(documents_.document_set())) return;
  save_at_ = ask_at_ = env_.clock.boot();
}

void retention_rule_manager::refresh() {
  const boot_time now = env_.clock.boot();
  const duration passed = now - std::exchange(counted_until_, now);
  // Delay timers run only once this node is up to date, as it may have missed a cancelled change.
  if (!unsure_until_ && ledger_.counting()) {
    ledger_.advance(passed);
    if (!save_at_) save_at_ = now + ledger_saved_every;
  }
  take_documents();
  hand_over();
  store_.log().pause_expiry(has_lost_rules());
  store_.log().hold_retention(unsure_until_ || members_.hold().on);
  if (!unsure_until_) return;
  // Keep retention paused while it is unknown whether other stores already apply the rules.
  const bool undecided =
      has_documents_ && !may_begin() && formats_.outdated(cluster::classes_format).empty();
  if (now < *unsure_until_ && (undecided || !has_heard_others())) return;
  unsure_until_.reset();
  store_.log().hold_retention(members_.hold().on);
}

env::awaitable<void> retention_rule_manager::update() {
  refresh();
  if (!has_documents_ || may_begin()) co_return;
  co_await formats_.look();
  refresh();
}

void retention_rule_manager::hand_over() {
  keep_rules next = ledger_.in_force();
  if (next == handed_) return;
  for (const api::rule_state& rule : ledger_.states()) {
    if (handed_ == keep_rules() || handed_.of(rule.topic) == rule.in_force) continue;
    env_.log.info("a topic's new retention period is now in effect",
                  {{"topic", rule.topic},
                   {"disk", format_long_duration(rule.in_force.disk)},
                   {"bucket", format_long_duration(rule.in_force.bucket)}});
    save_at_ = env_.clock.boot();
  }
  handed_ = std::move(next);
  store_.log().set_keep_rules(handed_);
}

env::awaitable<void> retention_rule_manager::run() {
  boot_time recreate_at{};
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const std::uint64_t seen = documents_.version();
    co_await update();
    const bool has_all_documents = !unsure_until_ && documents_.damaged_file().empty();
    if (has_all_documents && env_.clock.boot() >= recreate_at) {
      recreate_at = env_.clock.boot() + ledger_retry_after;
      co_await recreate_rules(documents_, ledger_.coming(), env_.log);
    }
    if (save_at_ && env_.clock.boot() >= *save_at_) co_await save();
    if (env_.clock.boot() >= ask_at_ && ledger_.has_pending()) co_await ask_another_store();
    const duration pause = unsure_until_ ? rules_unsure_refresh_every : rules_refresh_every;
    if (documents_.version() == seen) co_await documents_.changed().wait_for(pause);
  }
  if (save_at_) co_await save();
}

// Copies the elapsed part of each delay from another store, so that this store does not start over.
env::awaitable<void> retention_rule_manager::ask_another_store() {
  std::vector<cluster::member> stores = members_.others(serves_store_now);
  if (stores.empty() || unsure_until_) co_return;
  ask_at_ = env_.clock.boot() + ledger_compared_every;
  env_.random.shuffle(stores);
  const cluster::member& other = stores.front();
  api::retention_request only_rules;
  auto asking = api::ask_keeping(env_, format(other.data.api()), other.id, std::move(only_rules));
  const auto theirs = co_await std::move(asking);
  if (!theirs) co_return;  // Waiting for the full delay is safe.
  refresh();               // Apply our own elapsed time first, so that it is not counted twice.
  ledger_.catch_up(theirs->rules);
  hand_over();
}

env::awaitable<void> retention_rule_manager::save() {
  // The next start would mistake the rules that were added since the loss for all of the rules.
  if (has_lost_rules()) co_return;
  const std::string text = ledger_.to_json();
  const std::string dir = store_.options().log.path;
  save_at_.reset();
  const auto write = [&] { return env::write_state(env_.fs, dir, rule_ledger_name, text); };
  const result<> written = co_await env::offload(env_.loop, write);
  const bool failed_before = std::exchange(save_failing_, !written);
  if (written) co_return;
  save_at_ = env_.clock.boot() + ledger_retry_after;
  if (failed_before) co_return;
  env_.log.warn(
      "cannot save which retention rules are in effect, so after a restart the delay before "
      "shorter periods apply will start again",
      {{"err", written.error().what}});
}

std::vector<std::string> retention_rule_manager::outdated_nodes() const {
  std::vector<std::string> names;
  if (may_begin()) return names;
  for (const ulid& id : formats_.outdated(cluster::classes_format)) {
    names.push_back(formats_.name_of(id));
  }
  std::ranges::sort(names);
  if (formats_.knows_all()) return names;
  for (const std::string& peer : members_.unmet_peers()) {
    names.push_back(peer + " (a -peer address that has never been reached)");
  }
  return names;
}

api::store_keeping retention_rule_manager::state() const {
  const store_options& options = store_.options();
  api::store_keeping s;
  s.others = others_;
  s.delay = delay_;
  s.trash = options.log.retention.purge;
  if (options.bucket.on()) s.bucket = bucket::format(options.bucket.client.where);
  s.waits_for = outdated_nodes();
  s.rules = ledger_.states();
  return s;
}

// A cluster cannot have objects in the bucket until it has an ID.
bool retention_rule_manager::knows_objects(const bucket::contents_ptr& listed) const {
  return listed || !store_.options().bucket.on() ||
         identity_of(members_.self().data).cluster == ulid();
}

void retention_rule_manager::add_pending(api::node_status& s, const bucket::contents_ptr& listed) {
  if (!ledger_.has_pending()) return;
  const keep_rules after = ledger_.coming();
  if (listed && (shortened_.of.lock() != listed || shortened_.before != handed_ ||
                 shortened_.after != after)) {
    shortened_ = {listed, handed_, after,
                  count_shortened(store_.log().live(), live_objects(listed), handed_, after)};
  }
  for (const api::rule_state& rule : ledger_.states()) {
    if (rule.pending.empty()) continue;
    const keep_time time = after.of(rule.topic);
    const bool deletes = knows_objects(listed) ? shortened_.by_topic.contains(rule.topic)
                                               : time.longest() < rule.in_force.bucket;
    if (deletes) {
      s.attention.push_back(deletion_notice(rule, time, others_));
    } else {
      std::ranges::move(pending_notices(rule, others_), std::back_inserter(s.notes));
    }
  }
}

void retention_rule_manager::add_status(api::node_status& s, const bucket::contents_ptr& listed) {
  add_pending(s, listed);
  const duration trash = store_.options().log.retention.purge;
  for (const cut_time& cut : store_.log().sizes().cut_times(handed_, s.now)) {
    (cut.alarming ? s.attention : s.notes).push_back(size_notice(cut, s.now, trash));
  }
  const store_log::freed_trash& freed = store_.log().freed();
  if (freed.bytes > 0 && s.now - freed.last < size_alarm_lasts) {
    s.notes.push_back(make_notice("trash_freed_early", {{"size", bytes_text(freed.bytes)},
                                                        {"when", format_rfc3339(freed.last)}}));
  }
  for (const std::string& name : ledger_.unreadable()) {
    s.attention.push_back(make_notice("keep_rule_unreadable", {{"name", name}}));
  }
  if (has_lost_rules()) s.notes.push_back(make_notice("keep_rules_lost"));
  if (has_documents_) {
    const std::vector<std::string> outdated = outdated_nodes();
    if (!outdated.empty()) s.notes.push_back(upgrade_notice(outdated));
  }
  if (unsure_until_ && s.up >= rules_unsure_told_after) {
    const duration left = std::max(*unsure_until_ - env_.clock.boot(), rules_refresh_every);
    s.notes.push_back(make_notice("keep_rules_unsure", {{"time", rough_time(left)}}));
  }
}

}  // namespace oklog::node
