#include "features/keep/node/cluster_keeping.h"

#include <algorithm>
#include <set>

#include "features/keep/node/keep_notices.h"
#include "features/keep/node/topic_usage.h"
#include "oklog/store/bucket_options.h"

namespace oklog::node {
namespace {

// Rates are averaged over at least this period, so that an initial burst does not skew them.
constexpr duration rate_measured_least = std::chrono::hours(1);
constexpr double estimate_bytes_max = 1e18;

double in_days(duration d) {
  return std::chrono::duration<double, std::chrono::days::period>(d).count();
}

std::uint64_t whole_bytes(double estimate) {
  return static_cast<std::uint64_t>(std::min(estimate, estimate_bytes_max));
}

double monthly_dollars(std::uint64_t bytes) {
  return static_cast<double>(bytes) / 1e9 * bucket::price_of_gb_month;
}

}  // namespace

cluster_keeping::cluster_keeping(const std::vector<api::store_keeping>& stores,
                                 std::vector<std::string> missing, wall_time now)
    : missing_(std::move(missing)), now_(now) {
  all_.waits_for = stores.front().waits_for;
  for (const api::rule_state& rule : stores.front().rules) rules_.emplace(rule.topic, rule);
  for (const api::store_keeping& store : stores) {
    add_settings(store);
    add_usage(store);
  }
  all_.copies = std::min(all_.copies, static_cast<unsigned>(stores.size()));
  for (std::uint64_t* lines : {&all_.outlasting.lines, &all_.outlasting.overdue_lines}) {
    *lines = (*lines + all_.copies - 1) / all_.copies;
  }
}

void cluster_keeping::add_settings(const api::store_keeping& store) {
  for (const auto place : {&keep_time::disk, &keep_time::bucket}) {
    all_.others.*place = std::max(all_.others.*place, store.others.*place);
    all_.delay.*place = std::max(all_.delay.*place, store.delay.*place);
  }
  all_.trash = std::max(all_.trash, store.trash);
  all_.copies = std::max(all_.copies, store.copies);
  if (all_.bucket.empty()) all_.bucket = store.bucket;
}

// Disk usage is summed, but bucket usage is not, because all stores list the same bucket.
void cluster_keeping::add_usage(const api::store_keeping& store) {
  all_.free_bytes += store.free_bytes;
  all_.capacity_bytes += store.capacity_bytes;
  all_.stored.bytes += store.stored.bytes;
  all_.stored.until = std::max(all_.stored.until, store.stored.until);
  all_.stored.overdue_bytes += store.stored.overdue_bytes;
  all_.stored.shared_bytes += store.stored.shared_bytes;
  all_.stored.held_bytes += store.stored.held_bytes;
  all_.outlasting.lines += store.outlasting.lines;
  all_.outlasting.overdue_lines += store.outlasting.overdue_lines;
  all_.outlasting.objects = std::max(all_.outlasting.objects, store.outlasting.objects);
  all_.outlasting.until = std::max(all_.outlasting.until, store.outlasting.until);
  all_.shortened_objects = std::max(all_.shortened_objects, store.shortened_objects);
  for (const api::topic_usage& one : store.usage) {
    api::topic_usage& sum = usage_[one.topic];
    sum.disk_bytes += one.disk_bytes;
    sum.recent_bytes += one.recent_bytes;
    sum.bucket_bytes = std::max(sum.bucket_bytes, one.bucket_bytes);
    keep_older(sum.disk_since, one.disk_since);
    keep_older(sum.recent_since, one.recent_since);
    keep_older(sum.bucket_since, one.bucket_since);
  }
}

keep_time cluster_keeping::in_force(const std::string& topic) const {
  const auto at = rules_.find(topic);
  return at == rules_.end() ? all_.others : at->second.in_force;
}

std::vector<api::pending_time> cluster_keeping::pending(const std::string& topic) const {
  const auto at = rules_.find(topic);
  return at == rules_.end() ? std::vector<api::pending_time>() : at->second.pending;
}

duration cluster_keeping::measured(const std::string& topic) const {
  const auto at = usage_.find(topic);
  if (at == usage_.end() || !at->second.recent_since) return {};
  return std::max(now_ - *at->second.recent_since, rate_measured_least);
}

std::uint64_t cluster_keeping::bytes_a_day(const std::string& topic) const {
  const duration over = measured(topic);
  if (over == duration::zero()) return 0;
  return whole_bytes(static_cast<double>(usage_.at(topic).recent_bytes) / in_days(over));
}

api::keep_cost cluster_keeping::cost_of(const std::string& topic, const keep_time& time) const {
  const auto rate = static_cast<double>(bytes_a_day(topic));
  const bool uploaded = has_bucket() && time.bucket > duration::zero();
  const duration on_disk = uploaded ? std::max(time.disk, disk_wait_for_bucket) : time.disk;
  api::keep_cost cost;
  cost.disk_bytes = whole_bytes(rate * (in_days(on_disk) + in_days(all_.trash)));
  if (uploaded) cost.bucket_bytes = whole_bytes(rate / all_.copies * in_days(time.bucket));
  cost.dollars_a_month = monthly_dollars(cost.bucket_bytes);
  return cost;
}

std::uint64_t cluster_keeping::disk_bytes_without(const std::string& topic) const {
  double sum = 0;
  for (const auto& [name, usage] : usage_) {
    if (name != topic) sum += static_cast<double>(cost_of(name, in_force(name)).disk_bytes);
  }
  return whole_bytes(sum);
}

api::kept_topic cluster_keeping::describe(const std::string& topic) const {
  api::kept_topic t;
  t.topic = topic;
  t.in_force = in_force(topic);
  t.pending = pending(topic);
  if (!t.pending.empty()) {
    t.undo_rule = undoing_rule(t.in_force, all_.others);
    // Scripts may run this with an older oklog, which knows the command only by its older name.
    constexpr std::string_view current_name = "oklog retention";
    t.undo = "oklog keep" + keep_command(topic, t.undo_rule).substr(current_name.size());
  }
  const auto at = usage_.find(topic);
  if (at == usage_.end()) return t;
  t.disk_bytes = at->second.disk_bytes;
  t.disk_since = at->second.disk_since;
  t.bucket_bytes = at->second.bucket_bytes;
  t.bucket_since = at->second.bucket_since;
  t.dollars_a_month = monthly_dollars(t.bucket_bytes);
  t.bytes_a_day = bytes_a_day(topic);
  return t;
}

api::keep_list cluster_keeping::list(const keep_rules::by_topic& written) const {
  std::set<std::string> topics;
  for (const auto& [topic, usage] : usage_) topics.insert(topic);
  for (const auto& [topic, rule] : written) topics.insert(topic);
  for (const auto& [topic, rule] : rules_) {
    if (rule.in_force != all_.others) topics.insert(topic);
  }
  api::keep_list list{all_.others,    all_.bucket, all_.waits_for.empty(),
                      all_.waits_for, missing_,    {}};
  for (const std::string& topic : topics) {
    list.topics.push_back(describe(topic));
    if (const auto at = written.find(topic); at != written.end()) {
      list.topics.back().rule = at->second;
    }
  }
  return list;
}

}  // namespace oklog::node
