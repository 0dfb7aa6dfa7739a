#include "oklog/store/keep_rules.h"

#include <algorithm>
#include <bit>

namespace oklog {
namespace {

constexpr unsigned class_digit_max = 15;
constexpr unsigned bucket_class_shift = 4;  // The smallest bucket class covers 16 hours.

// Returns 1 for periods of up to 2^shift hours, plus one for each doubling beyond that.
unsigned class_digit(duration time, unsigned shift) {
  const auto hours =
      static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::hours>(time).count());
  const std::uint64_t above = (std::max<std::uint64_t>(hours, 1) - 1) >> shift;
  return std::min(static_cast<unsigned>(std::bit_width(above)) + 1, class_digit_max);
}

keep_time longer_of(const keep_time& a, const keep_time& b) {
  return {std::max(a.disk, b.disk), std::max(a.bucket, b.bucket)};
}

}  // namespace

retention_class class_of(const keep_time& rule) {
  const bool uploaded = rule.bucket > duration::zero();
  const unsigned high = uploaded ? class_digit(rule.bucket, bucket_class_shift) : 0;
  return static_cast<retention_class>(high << 4 | class_digit(rule.disk, 0));
}

keep_time keep_rules::of(std::string_view topic) const {
  const auto at = topics_.find(topic);
  return at == topics_.end() ? others_ : at->second;
}

keep_time keep_rules::longest_of(const std::vector<std::string>& topics) const {
  keep_time most;
  for (const std::string& topic : topics) most = longer_of(most, of(topic));
  return most;
}

keep_time keep_rules::longest() const {
  keep_time most = others_;
  for (const auto& [topic, rule] : topics_) most = longer_of(most, rule);
  return most;
}

retention_class keep_rules::class_for(std::string_view topic) const {
  const auto at = topics_.find(topic);
  return at == topics_.end() ? 0 : class_of(at->second);
}

std::string keep_command(const std::string& topic, const std::optional<keep_time>& rule) {
  const std::string command = "oklog retention " + topic;
  if (!rule) return command + " -remove";
  return command + " -disk " + format_long_duration(rule->disk) + " -bucket " +
         (rule->bucket > duration::zero() ? format_long_duration(rule->bucket) : "none");
}

}  // namespace oklog
