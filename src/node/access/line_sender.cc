#include "node/access/line_sender.h"

#include <algorithm>

#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"
#include "oklog/record/topic.h"

namespace oklog::node {
namespace {

constexpr duration look_after = std::chrono::seconds(1);

}  // namespace

line_sender::line_sender(const env::environment& env, authorizer* auth, access::principal_ptr who)
    : env_(env), auth_(auth), who_(std::move(who)), looked_at_(env.clock.boot()) {
  if (guarded() && who_->bytes_per_second > 0) pace_ = &auth_->pace_of(who_->name);
}

bool line_sender::may_write(std::string_view topic) const {
  if (!guarded()) return true;
  return topic != audit_topic && topic != nobodys_topic && who_->topics.allows(topic);
}

std::optional<std::string> line_sender::signature() const {
  if (!guarded()) return std::nullopt;
  // Clients that are admitted by the `open` line are anonymous.
  return who_->by == access::auth_method::open_line ? std::string() : who_->name;
}

labels_ptr line_sender::sign(const labels_ptr& labels) const {
  const auto name = signature();
  if (!name) return labels;
  std::vector<label> all = labels ? labels->all() : std::vector<label>();
  std::erase_if(all, [](const label& l) { return l.name == sender_label; });
  if (!name->empty()) all.push_back({std::string(sender_label), *name});
  if (!labels) return std::make_shared<const label_set>(std::move(all));
  return std::make_shared<const label_set>(std::move(all), labels->cut_names());
}

void line_sender::note(std::uint64_t bytes) {
  if (pace_ != nullptr) pace_->note(bytes, who_->bytes_per_second, env_.clock.boot());
}

bool line_sender::held_back() {
  if (!guarded()) return false;
  const boot_time now = env_.clock.boot();
  if (now - looked_at_ >= look_after) {
    looked_at_ = now;
    may_stay_ = auth_->may_stay(*who_);
  }
  return !may_stay_ || (pace_ != nullptr && pace_->wait(now) > duration::zero());
}

env::awaitable<result<>> line_sender::until_allowed() {
  while (held_back()) {
    if (!may_stay_) co_return fail(errc::conflict, "your entry was removed from the access file");
    const std::vector<std::string>& topics = who_->topics.names();
    loss::report(env_, "sender_limited",
                 {.subject = who_->name, .topic = topics.size() == 1 ? topics.front() : ""});
    const duration pause = std::min(pace_->wait(env_.clock.boot()), look_after);
    co_await env_.loop.sleep(pause);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
  }
  co_return result<>{};
}

}  // namespace oklog::node
