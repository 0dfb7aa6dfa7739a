#include "features/standing/announcement_log.h"

#include <algorithm>
#include <set>
#include <utility>

#include "oklog/base/invariant.h"

namespace oklog::standing {

bool announcement_log::sent_alert::has_stage(std::uint64_t stage) const {
  return std::ranges::any_of(stages, [stage](const auto& one) { return one.second == stage; });
}

announcement_log::announcement_log(const alert_source& source, std::uint64_t writer)
    : source_(source), key_prefix_(std::to_string(writer) + ".") {
  for (const std::string& address : source.rule().notify) targets_.push_back(target_key(address));
}

announcement_log::alert_id announcement_log::id_of(const pending_notice& news,
                                                   std::int64_t since) const {
  return {news.about, targets_.at(news.target), since};
}

void announcement_log::load(const announcement_map& saved) {
  for (const auto& [key, one] : saved) {
    const alert_id& id = ids_.try_emplace(key, one.about, one.target, one.since).first->second;
    std::uint64_t& stage = alerts_[id].stages[key];
    stage = std::max(stage, one.stage);
  }
}

void announcement_log::set_stage(const alert_id& id, const std::string& key, std::uint64_t stage) {
  const auto& [about, target, since] = id;
  ids_[key] = id;
  alerts_[id].stages[key] = stage;
  changes_[key] = {about, since, target, stage};
}

void announcement_log::set_open_stages(const alert_id& id, std::uint64_t stage) {
  for (const auto& [key, current] : alerts_[id].stages) {
    if (current == announcement::open) set_stage(id, key, stage);
  }
}

// A resolution from this version leaves an announcement with the stage `resolved`.
void announcement_log::close_resolved_by_older_version() {
  for (const auto& [id, sent] : alerts_) {
    const auto& [about, target, since] = id;
    const alert_record* const record = source_.find_record(about);
    if (record == nullptr || record->since != since || record->ended_muted) continue;
    if (sent.has_stage(announcement::resolved)) continue;
    const auto told = record->told.find(target);
    if (told != record->told.end() && told->second > record->fired &&
        !was_told_firing(told->second)) {
      set_open_stages(id, announcement::superseded);
    }
  }
}

bool announcement_log::announce(const pending_notice& firing) {
  INVARIANT(firing.fires, "A2: only a firing alert is announced");
  // A message about new patterns is never resolved.
  if (source_.rule().of_shapes()) return false;
  const alert_id id = id_of(firing, source_.record(firing.about).since);
  sent_alert& sent = alerts_[id];
  const auto own = sent.stages.find(sent.undelivered_key);
  if (own != sent.stages.end() && own->second == announcement::open) return false;
  set_open_stages(id, announcement::superseded);
  sent.undelivered_key = key_prefix_ + std::to_string(++announcements_);
  set_stage(id, sent.undelivered_key, announcement::open);
  unwritten_[sent.undelivered_key] = changes_.at(sent.undelivered_key);
  return true;
}

void announcement_log::note_delivered(const pending_notice& firing, std::int64_t since) {
  const auto sent = alerts_.find(id_of(firing, since));
  if (sent != alerts_.end()) sent->second.undelivered_key.clear();
}

std::vector<std::string> announcement_log::open_keys(const pending_notice& resolution,
                                                     std::int64_t since) const {
  std::vector<std::string> keys;
  const auto sent = alerts_.find(id_of(resolution, since));
  if (sent == alerts_.end()) return keys;
  for (const auto& [key, stage] : sent->second.stages) {
    if (stage == announcement::open) keys.push_back(key);
  }
  return keys;
}

void announcement_log::close(const std::vector<std::string>& keys) {
  for (const std::string& key : keys) {
    const auto id = ids_.find(key);
    if (id != ids_.end()) set_stage(alert_id(id->second), key, announcement::resolved);
  }
}

// Alertmanager identifies an alert by its labels and ignores the start time. Resolving an earlier
// alert would therefore also resolve the current one, if the receiver may already have that.
bool announcement_log::is_covered_by_firing_alert(const alert_id& id) const {
  const auto& [about, target, since] = id;
  const alert_record* const record = source_.find_record(about);
  if (record == nullptr || !record->fires()) return false;
  const auto told = record->told.find(target);
  return (told != record->told.end() && told->second >= record->fired) ||
         alerts_.contains({about, target, record->since});
}

std::vector<pending_notice> announcement_log::leftovers(
    const std::vector<pending_notice>& pending) const {
  std::set<alert_id> handled;
  for (const pending_notice& news : pending) {
    handled.insert(id_of(news, source_.record(news.about).since));
  }
  std::vector<pending_notice> due;
  for (const auto& [id, sent] : alerts_) {
    const auto& [about, target, since] = id;
    const auto receiver = std::ranges::find(targets_, target);
    if (receiver == targets_.end() || !sent.has_stage(announcement::open)) continue;
    if (handled.contains(id) || is_covered_by_firing_alert(id)) continue;
    due.push_back({.about = about,
                   .target = static_cast<std::size_t>(receiver - targets_.begin()),
                   .earlier_since = since});
  }
  return due;
}

void announcement_log::forget_old(std::int64_t now) {
  for (auto at = alerts_.begin(); at != alerts_.end();) {
    auto& [id, sent] = *at;
    const alert_record* const record = source_.find_record(std::get<0>(id));
    const bool is_current = record != nullptr && record->since == std::get<2>(id);
    if (record != nullptr && record->fires()) {
      sent.ended_ms = 0;
    } else if (sent.ended_ms == 0) {
      sent.ended_ms = is_current ? std::min(record->resolved, now) : now;
    } else if (sent.ended_ms + undelivered_resolution_kept_ms < now) {
      set_open_stages(id, announcement::superseded);
    }
    const bool is_needed = is_current || sent.has_stage(announcement::open);
    std::erase_if(sent.stages, [&](const auto& one) {
      const bool is_obsolete = !is_needed || one.second == announcement::superseded;
      if (is_obsolete) ids_.erase(one.first);
      return is_obsolete;
    });
    at = sent.stages.empty() ? alerts_.erase(at) : std::next(at);
  }
}

announcement_map announcement_log::take_unwritten() {
  is_writing_ = is_writing_ || !unwritten_.empty();
  return std::exchange(unwritten_, {});
}

announcement_map announcement_log::take_changes() {
  is_saving_ = is_saving_ || !changes_.empty();
  return std::exchange(changes_, {});
}

announcement_map announcement_log::everything() const {
  announcement_map all;
  for (const auto& [id, sent] : alerts_) {
    const auto& [about, target, since] = id;
    for (const auto& [key, stage] : sent.stages) all[key] = {about, since, target, stage};
  }
  return all;
}

}  // namespace oklog::standing
