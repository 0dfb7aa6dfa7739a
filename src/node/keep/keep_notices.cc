#include "node/keep/keep_notices.h"

#include "node/notices.h"

namespace oklog::node {

std::optional<keep_time> undoing_rule(const keep_time& in_force, const keep_time& others) {
  if (in_force == others) return std::nullopt;
  // A rule's time in the bucket may not be shorter than that on disk.
  const bool uploaded = in_force.bucket > duration::zero();
  return keep_time{in_force.disk, uploaded ? in_force.longest() : duration::zero()};
}

std::string keep_command(const std::string& topic, const std::optional<keep_time>& rule) {
  std::string command = "oklog keep " + topic;
  if (!rule) return command + " -remove";
  command += " -disk " + format_long_duration(rule->disk);
  if (rule->bucket > duration::zero()) command += " -bucket " + format_long_duration(rule->bucket);
  return command;
}

std::string rough_time(duration d) {
  using namespace std::chrono;
  duration step = minutes(1);
  if (d > minutes(10)) step = minutes(5);
  if (d > hours(1)) step = hours(1);
  if (d > days(3)) step = days(1);
  return format_long_duration((d + step - duration(1)) / step * step);
}

std::vector<api::notice> pending_notices(const api::rule_state& rule, const keep_time& others) {
  std::vector<api::notice> all;
  for (const api::pending_time& next : rule.pending) {
    const bool disk = next.where == "disk";
    api::notice::value_map values{
        {"topic", rule.topic},
        {"from", format_long_duration(disk ? rule.in_force.disk : rule.in_force.bucket)},
        {"to", format_long_duration(next.to)},
        {"time", rough_time(next.in)},
        {"command", keep_command(rule.topic, undoing_rule(rule.in_force, others))}};
    if (disk) {
      all.push_back(make_notice("keep_disk_pending", std::move(values)));
    } else if (next.to > duration::zero()) {
      all.push_back(make_notice("keep_bucket_pending", std::move(values)));
    } else {
      all.push_back(make_notice("keep_bucket_ending", std::move(values)));
    }
  }
  return all;
}

api::notice upgrade_notice(const std::vector<std::string>& nodes) {
  std::string names;
  for (const std::string& node : nodes) {
    if (!names.empty()) names += ", ";
    names += node;
  }
  return make_notice("keep_waits_for_upgrade", {{"nodes", std::move(names)}});
}

}  // namespace oklog::node
