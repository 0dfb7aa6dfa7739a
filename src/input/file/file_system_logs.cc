// Connects the file input with the checks that only -system needs.

#include <algorithm>
#include <utility>

#include "input/file/file_input_impl.h"
#include "oklog/env/task_group.h"

namespace oklog::input {

// Returns false if the text must be read again later. The file then keeps its position.
env::awaitable<bool> file_input::impl::remove_journal_copies(followed_file& f,
                                                             file_reading& reading) {
  std::shared_ptr<system_journal> journal = rules_[f.rule].is.journal;
  std::string topic = topic_of_rule(rules_[f.rule].is);
  const auto made = co_await copies_.examine(f, std::move(journal), std::move(topic), reading);
  if (made != journal_copies::decision::read_later) co_return true;
  // An open file can still be read if it is deleted in the meantime.
  f.opened = reading.opened;
  f.never_opened = false;
  co_return false;
}

std::string file_input::impl::topic_of_rule(const file_rule& rule) const {
  return rule.topic.empty() ? sink_->defaults().topic : rule.topic;
}

env::awaitable<void> file_input::impl::report_unfollowed_files() {
  for (;;) {
    unfollowed_files::search_order order{{}, 0, own_, process_};
    for (const active_rule& r : rules_) order.rules.push_back(r.is);
    const auto system = std::ranges::find_if(order.rules, &file_rule::is_system);
    if (system == order.rules.end()) co_return;  // Only a flag can add this rule.
    order.system_rule = static_cast<std::size_t>(system - order.rules.begin());
    if (system->journal) order.journal_since_ms = copies_.journal_since_ms(*system->journal);
    std::string topic = topic_of_rule(*system);
    std::function<bool(const std::string&)> is_followed = [this](const std::string& path) {
      return table_.is_there(path);
    };
    const duration pause =
        co_await unfollowed_.search(std::move(order), std::move(topic), std::move(is_followed));
    copies_.forget_idle_logs();
    co_await env_.loop.sleep(pause);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

}  // namespace oklog::input
