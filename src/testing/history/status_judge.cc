#include "testing/history/status_judge.h"

#include <algorithm>

namespace oklog::history {
namespace {

constexpr duration stuck_after = std::chrono::seconds(90);
constexpr duration status_reply_wait = std::chrono::seconds(10);

bool has_code(const json& s, std::string_view begins) {
  const auto is_it = [begins](const json& n) { return text_in(n, "code").starts_with(begins); };
  return std::ranges::any_of(list_in(s, "attention_codes"), is_it);
}

bool tells_of_anything(const json& s) {
  return s.is_null() || !list_in(s, "attention").empty() ||
         !list_in(member_in(s, "answers"), "missing").empty();
}

bool tells_of_lost_queue(const json& s) {
  const bool partial = text_in(member_in(s, "answers"), "coverage") == "partial";
  return partial || has_code(s, "queue_") || has_code(s, "member_");
}

// If the bucket is unreachable, lost objects cannot be detected, so that warning is also accepted.
bool tells_of_lost_object(const json& s) {
  return has_code(s, "bucket_objects_") || has_code(s, "bucket_lists_lost") ||
         has_code(s, "bucket_away");
}

}  // namespace

status_judge::status_judge(sim::world& world, fleet& nodes, disk_judge& disks,
                           bucket_judge& objects, std::function<void(std::string)> wrong)
    : world_(world), nodes_(nodes), disks_(disks), objects_(objects), wrong_(std::move(wrong)) {}

void status_judge::expect_losses_told() {
  if (const std::string line = disks_.lost_line(); !line.empty()) {
    losses_.push_back({"the line \"" + line + "\" is lost", tells_of_lost_queue});
  }
  const auto is_last_copy = [this](const ulid& id) { return disks_.only_in_bucket(id); };
  if (const std::string key = objects_.vanished_object(is_last_copy); !key.empty()) {
    losses_.push_back({"the bucket has lost " + key, tells_of_lost_object});
  }
}

env::awaitable<void> status_judge::look_for_ever(duration every) {
  while (true) {
    co_await world_.loop().sleep(every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    for (std::size_t i = 0; i < nodes_.size(); ++i) co_await check_queue(i);
    if (losses_.empty()) continue;
    const auto all = co_await ask_all();
    std::erase_if(losses_,
                  [&all](const finding& f) { return std::ranges::any_of(all, f.told_by); });
  }
}

// Returns a segment that has been queued for too long without a restart, or an empty string.
std::string status_judge::stuck_segment(std::size_t node) {
  const bool runs = nodes_.serves(node) && !nodes_.host(node).paused();
  const std::string id = runs ? disks_.oldest_waiting(node) : "";
  waiting_segment& known = oldest_[node];
  if (known.id != id || known.starts != nodes_.starts(node)) {
    known = {id, nodes_.starts(node), world_.elapsed()};
  }
  return world_.elapsed() - known.since >= stuck_after ? id : "";
}

env::awaitable<void> status_judge::check_queue(std::size_t node) {
  const std::string stuck = stuck_segment(node);
  if (stuck.empty()) co_return;
  const auto all = co_await ask_all();
  const bool is_unreported = std::ranges::none_of(all, tells_of_anything);
  if (is_unreported) co_await world_.loop().sleep(queue_drains_within);
  if (is_unreported && stuck_segment(node) == stuck) {
    wrong_("R11: the segment " + stuck + " of " + text_of(node) + " has waited for " +
           format_duration(stuck_after) + ", and the status says that all is well");
  }
  oldest_[node].since += status_reply_wait;  // Postpone the next check.
}

env::awaitable<std::vector<json>> status_judge::ask_all() {
  std::vector<json> all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!nodes_.serves(i)) continue;
    const reply r =
        co_await nodes_.ask(http::method::get, nodes_.url(i, "/-/status"), status_reply_wait);
    all.push_back(r.status == 200 ? parse_json(r.body) : json());
  }
  co_return all;
}

}  // namespace oklog::history
