#include "input/kafka/kafka_checker.h"

#include <algorithm>

namespace oklog::input {
namespace {

constexpr duration schedule_checks_every = std::chrono::milliseconds(500);
constexpr duration check_busy_every = std::chrono::seconds(5);
constexpr duration check_idle_every = std::chrono::seconds(20);
constexpr duration compare_idle_every = std::chrono::hours(24);
constexpr duration check_time_max = std::chrono::seconds(30);

}  // namespace

void kafka_checker::add(const kafka_partition_key& of, std::int64_t next,
                        std::optional<kafka_landmark> saved) {
  remove(of);
  partition& p = partitions_[of];
  p.next = next;
  p.landmark = saved;
  schedule_due_ = {};
}

void kafka_checker::remove(const kafka_partition_key& of) {
  const auto found = partitions_.find(of);
  if (found == partitions_.end()) return;
  cancel(of, found->second);
  partitions_.erase(found);
}

void kafka_checker::cancel(const kafka_partition_key& of, partition& p) {
  if (std::exchange(p.checking, false)) probe_->cancel(of);
}

bool kafka_checker::saw(const kafka_partition_key& of, const kafka_landmark& message,
                        std::int64_t ms) {
  partition& p = partitions_[of];
  // An offset decreases only if the partition is being read from its beginning again.
  const bool anew = !p.landmark || message.offset < p.next;
  p.next = message.offset + 1;
  p.latest = message;
  p.newest_ms = std::max<std::int64_t>(anew ? 0 : p.newest_ms, ms);
  p.failed = false;
  if (!anew) return false;
  cancel(of, p);
  p.landmark = message;
  return true;
}

void kafka_checker::hurry(const kafka_partition_key& of, bool failed) {
  const auto found = partitions_.find(of);
  if (found == partitions_.end()) return;
  partition& p = found->second;
  p.hurried = true;
  p.comparison_due = {};
  if (failed && !std::exchange(p.failed, true)) cancel(of, p);
}

std::optional<kafka_landmark> kafka_checker::landmark(const kafka_partition_key& of) const {
  const auto found = partitions_.find(of);
  return found == partitions_.end() ? std::nullopt : found->second.landmark;
}

std::vector<kafka_checker::finding> kafka_checker::step(boot_time now) {
  std::vector<finding> out;
  while (probe_) {
    const std::optional<kafka_probe::response> got = probe_->poll();
    if (!got) break;
    const auto found = partitions_.find(got->of);
    if (found == partitions_.end() || !found->second.checking) continue;
    out.push_back({conclude(found->second, *got), got->of});
  }
  if (now < schedule_due_) return out;
  schedule_due_ = now + schedule_checks_every;
  end_overdue(now, out);
  if (probe_ && now >= lookup_due_) {
    lookup_due_ = now + check_idle_every;
    look_for_newer_timestamps();
  }
  begin_due(now, out);
  return out;
}

// This notices a recreated topic that ends at exactly the same offset as the old one.
void kafka_checker::look_for_newer_timestamps() {
  std::map<kafka_partition_key, std::int64_t> times;
  for (const auto& [of, p] : partitions_) {
    const bool is_idle = p.comparison_due != boot_time{} && (!p.latest || p.latest == p.landmark);
    if (is_idle && p.landmark) times[of] = std::min(p.newest_ms, INT64_MAX - 1) + 1;
  }
  if (times.empty()) return;
  for (const auto& [of, offset] : probe_->offsets_at(times)) {
    if (std::exchange(partitions_.at(of).newer_offset, offset) != offset) hurry(of, false);
  }
}

kafka_checker::finding::kind kafka_checker::conclude(partition& p,
                                                     const kafka_probe::response& response) {
  const std::optional<kafka_landmark>& found = response.found;
  p.checking = false;
  const bool failed = std::exchange(p.failed, false);
  if (p.at_end) return finding::kind::readable;
  if (!failed) p.comparison_due = *p.began + compare_idle_every;
  p.newest_ms = std::max(p.newest_ms, response.ms);
  if (!p.landmark) p.landmark = found;
  if (!p.compares) return finding::kind::readable;
  // The landmark stays until saw() shows that the consumer has gone back to the beginning.
  if (found && found->offset == p.landmark->offset && found != p.landmark) {
    p.next = std::max(p.next, found->offset + 1);
    p.comparison_due = {};
    return finding::kind::recreated;
  }
  if (p.candidate) {
    p.landmark = p.candidate;
  } else if (found) {
    p.landmark = found;
  }
  return finding::kind::readable;
}

void kafka_checker::end_overdue(boot_time now, std::vector<finding>& out) {
  for (auto& [of, p] : partitions_) {
    if (!p.checking || now - *p.began < check_time_max) continue;
    p.comparison_due = {};
    const std::string& why = probe_->failure();
    out.push_back({finding::kind::unreadable, of,
                   why.empty() ? "no fetch has succeeded for 30 seconds. Check that the partition "
                                 "has a leader"
                               : why});
  }
  const auto is_unreadable = [](const finding& f) { return f.is == finding::kind::unreadable; };
  if (std::ranges::none_of(out, is_unreadable)) return;
  // librdkafka reports some errors only once, so the next checks use a new client.
  probe_.reset();
  for (auto& [of, p] : partitions_) p.checking = false;
}

void kafka_checker::begin_due(boot_time now, std::vector<finding>& out) {
  for (auto& [of, p] : partitions_) {
    const bool busy = p.hurried || p.failed || (p.latest && p.latest != p.landmark);
    const duration interval = busy ? check_busy_every : check_idle_every;
    if (p.checking || (p.began && now - *p.began < interval)) continue;
    p.began = now;
    if (!probe_) {
      auto opened = kafka_probe::open(library_, settings_);
      if (!opened) {
        out.push_back({finding::kind::unreadable, of, opened.error().what});
        continue;
      }
      probe_ = std::move(*opened);
    }
    p.checking = true;
    p.hurried = false;
    p.at_end = !busy && now < p.comparison_due;
    if (p.at_end) {
      probe_->request(of, RD_KAFKA_OFFSET_END);
      continue;
    }
    p.comparison_due = {};
    p.compares = p.landmark && !p.failed;
    p.candidate = p.latest;
    // To find a first landmark, go back two offsets, since the last may be a transaction marker.
    std::int64_t offset = p.failed ? p.next : p.next - 2;
    if (offset < 0) offset = RD_KAFKA_OFFSET_BEGINNING;
    probe_->request(of, p.compares ? p.landmark->offset : offset);
  }
}

}  // namespace oklog::input
