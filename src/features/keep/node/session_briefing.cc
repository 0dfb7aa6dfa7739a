#include "features/keep/node/session_briefing.h"

#include <algorithm>

#include "features/keep/keep_api.h"
#include "features/keep/node/retention_rule_manager.h"
#include "features/keep/node/rule_document.h"
#include "features/standing/alert_rule.h"
#include "node/documents/document_keeper.h"
#include "node/ingest/session_updates.h"
#include "node/store/storer.h"
#include "oklog/base/backoff.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration briefing_every = std::chrono::seconds(1);
constexpr duration briefing_asks_every = std::chrono::minutes(1);
// While the default period is unknown, pushed lines keep only timestamps from the last hour.
constexpr duration assumed_retention = std::chrono::hours(2);

std::uint64_t briefed_ms(duration d) {
  return static_cast<std::uint64_t>(std::max(d, duration::zero()) / std::chrono::milliseconds(1));
}

duration longest_alert(const document::document_set& documents) {
  duration longest{};
  for (const auto& [name, is] : documents.all("alert")) {
    const auto rule = standing::parse_alert(is->text);
    if (rule) longest = std::max(longest, rule->over + rule->delay);
  }
  return longest;
}

class briefing {
 public:
  briefing(env::environment env, membership& members, const document_keeper& documents,
           storer* store)
      : env_(env), members_(members), documents_(documents), store_(store) {}

  // Uses the saved rules rather than those in effect, because a pending shorter period will also
  // apply to lines that are sent now.
  std::optional<session::kept_times> kept() {
    if (members_.hold().on) return session::kept_times();  // No lines expire during a hold.
    if (store_ != nullptr) others_ = store_->log().rules().others();
    if (std::exchange(read_version_, documents_.version()) != documents_.version()) {
      kept_.topics.clear();
      for (const auto& [topic, time] : written_rules(documents_.document_set())) {
        kept_.topics.emplace(topic, briefed_ms(time.longest()));
      }
      kept_.alerts_ms = briefed_ms(longest_alert(documents_.document_set()));
    }
    if (!others_) return std::nullopt;
    kept_.others_ms = briefed_ms(others_->longest());
    return kept_;
  }

  void brief(session_updates& sessions) {
    std::optional<session::kept_times> periods = kept();
    push_retention pushes{periods.value_or(kept_), documents_.caught_up()};
    // With rules, the stores advertise only their longest period, so the default is still unknown.
    if (!periods && !kept_.topics.empty()) {
      pushes.periods.others_ms = briefed_ms(assumed_retention);
      pushes.is_settled = false;
    }
    sessions.set_retention(std::move(pushes));
    sessions.look(members_, std::move(periods));
  }

  // Fetches the default retention from a store, because only stores have that flag. Returns the
  // delay before the next request. Until it succeeds, agents use `since` from the welcome message.
  env::awaitable<duration> ask_store() {
    std::vector<cluster::member> stores = members_.others(serves_store_now);
    if (stores.empty()) co_return briefing_every;
    const cluster::member& one = stores[env_.random.below(stores.size())];
    api::retention_request only_rules;
    auto asking = api::ask_keeping(env_, format(one.data.api()), one.id, std::move(only_rules));
    const auto theirs = co_await std::move(asking);
    if (theirs) others_ = theirs->others;
    co_return others_ ? briefing_asks_every : retries_.next();
  }

 private:
  env::environment env_;
  membership& members_;
  const document_keeper& documents_;
  storer* store_;
  std::optional<keep_time> others_;
  std::optional<std::uint64_t> read_version_;  // The version of the documents that was last read.
  session::kept_times kept_;
  backoff retries_{briefing_every, briefing_asks_every};
};

// A new rule must apply to a push that follows it immediately.
env::awaitable<void> brief_on_changes(document_keeper& documents, briefing& known,
                                      session_updates& sessions) {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    known.brief(sessions);
    co_await documents.changed().wait();
  }
}

}  // namespace

env::awaitable<void> brief_sessions(env::environment env, membership& members,
                                    document_keeper& documents, storer* store,
                                    session_updates& sessions) {
  briefing known(env, members, documents, store);
  env::task_group asking(env.loop);
  if (store == nullptr) asking.spawn(env::repeat(env.loop, [&known] { return known.ask_store(); }));
  asking.spawn(brief_on_changes(documents, known, sessions));
  while (true) {
    known.brief(sessions);
    (void)co_await members.changed().wait_for(briefing_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  asking.stop();
  co_await asking.join();
}

}  // namespace oklog::node
