#include "testing/history/rules_oracle.h"

#include <algorithm>

#include "testing/history/backup_drills.h"
#include "testing/history/disk_judge.h"
#include "testing/history/rule_admin.h"
#include "testing/history/state_damage.h"

namespace oklog::history {
namespace {

constexpr duration agreement_patience = std::chrono::minutes(1);

}  // namespace

class rules_oracle::state {
 public:
  explicit state(const participants& parts)
      : parts_(parts),
        machine_(parts.world, parts.nodes),
        replicas_(parts.nodes),
        admin_(parts, machine_, replicas_, changes_),
        damage_(parts, machine_, replicas_),
        backups_(parts, machine_, replicas_, changes_),
        tasks_(parts.world.loop()) {}

  env::awaitable<void> run() {
    for (std::size_t i = 0; i < parts_.nodes.size(); ++i) (void)replicas_.generation(i);
    tasks_.spawn(admin_.run());
    tasks_.spawn(backups_.run());
    for (const fault_event& event : parts_.settings.events) {
      if (event.what == fault::state_file) tasks_.spawn(damage_.inflict(event));
    }
    co_await backups_.watch_clocks();
    tasks_.stop();
    co_await tasks_.join();
  }

  void heal() {
    admin_.stop();
    damage_.heal();
  }

  env::awaitable<void> settle() {
    while (tasks_.size() > 0) {
      const bool goes_on = co_await pause();
      if (!goes_on) co_return;
    }
    co_await wait_for_agreement();
    check_final_rules();
    co_await admin_.change_healthy_cluster();
    co_await backups_.back_up_healthy_cluster();
  }

 private:
  // Returns false if the task has been cancelled.
  env::awaitable<bool> pause() {
    co_await parts_.world.loop().sleep(std::chrono::seconds(1));
    const bool cancelled = co_await env::is_cancelled();
    co_return !cancelled;
  }

  env::awaitable<std::string> find_disagreement() {
    for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
      if (parts_.nodes.gone(i)) continue;
      document::document_set own = replicas_.durable(i);
      if (own.merge(replicas_.durable_elsewhere(i))) {
        co_return "K80: " + text_of(i) + " lacks changes to the rules that other nodes have";
      }
      const std::string difference = co_await admin_.compare_with_disk(i);
      if (!difference.empty()) co_return "K80: " + difference;
      const std::string remains = co_await damage_.find_remains(i);
      if (!remains.empty()) co_return "K81: " + remains;
    }
    co_return "";
  }

  env::awaitable<void> wait_for_agreement() {
    const duration deadline = parts_.world.elapsed() + agreement_patience;
    while (true) {
      const std::string disagreement = co_await find_disagreement();
      if (disagreement.empty()) co_return;
      if (parts_.world.elapsed() > deadline) co_return parts_.fail(disagreement);
      const bool goes_on = co_await pause();
      if (!goes_on) co_return;
    }
  }

  // A change may be lost only if every disk that had it when it was acknowledged has been lost too.
  void check_final_rules() {
    const auto is_intact = [this](const auto& holder) {
      return replicas_.generation(holder.first) == holder.second;
    };
    const auto has_survived = [&is_intact](const saved_change& change) {
      return std::ranges::any_of(change.holders, is_intact);
    };
    for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
      if (parts_.nodes.gone(i)) continue;
      const std::string violation = changes_.check(replicas_.durable(i), has_survived);
      if (!violation.empty()) parts_.fail("K80: on " + text_of(i) + ", " + violation);
    }
  }

  participants parts_;
  admin_machine machine_;
  rule_replicas replicas_;
  rule_changes changes_;
  rule_admin admin_;
  state_damage damage_;
  backup_drills backups_;
  env::task_group tasks_;
};

rules_oracle::rules_oracle(const participants& parts) : state_(std::make_unique<state>(parts)) {}
rules_oracle::~rules_oracle() = default;

env::awaitable<void> rules_oracle::run() {
  return state_->run();
}

void rules_oracle::heal() {
  state_->heal();
}

env::awaitable<void> rules_oracle::settle() {
  return state_->settle();
}

}  // namespace oklog::history
