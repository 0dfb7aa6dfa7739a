#include "node/ingest/connection_slots.h"

#include <algorithm>

#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

// Agents send data every second, so they are never idle for this long.
constexpr duration idle_least = std::chrono::seconds(3);
constexpr duration eviction_grace = std::chrono::seconds(1);
// Above this limit, evicted connections are reset immediately instead of being half-closed.
constexpr std::size_t evicted_max = 256;
constexpr duration refusal_counts_for = std::chrono::minutes(1);

}  // namespace

connection_slots::place::place(connection_slots& all, env::stream& from) : all_(all), from_(&from) {
  const auto at = all.addresses_.try_emplace(from.remote().ip).first;
  ++at->second.present;
  ++at->second.all;
  all.found_[from_] = all.all_.insert(all.all_.end(), {&from, at, false, {}, {}, {}});
}

connection_slots::place::~place() {
  const auto found = all_.found_.find(from_);
  const auto at = found->second->at;
  if (found->second->evicted) {
    --all_.evicted_;
  } else {
    --at->second.present;
  }
  if (--at->second.all == 0) all_.addresses_.erase(at);
  all_.all_.erase(found->second);
  all_.found_.erase(found);
}

env::awaitable<result<>> connection_slots::wait(env::stream& from, std::function<bool()> answered) {
  const auto found = found_.find(&from);
  if (found == found_.end()) co_return co_await from.wait_readable();
  const auto s = found->second;
  all_.splice(all_.end(), all_, s);
  s->idle = env_.clock.boot();
  s->answered = std::move(answered);
  const result<> ready = co_await from.wait_readable();
  s->idle.reset();
  s->answered = {};
  s->has_sent = s->has_sent || ready.has_value();
  co_return ready;
}

bool connection_slots::may_evict(const sender& s, boot_time now) const {
  const bool idle = s.idle && (!s.has_sent || now - *s.idle >= idle_least);
  return idle && (!s.answered || s.answered());
}

connection_slots::sender* connection_slots::choose_victim(const std::string& ip) {
  const auto own = addresses_.find(ip);
  const std::size_t has = own == addresses_.end() ? 0 : own->second.present;
  const std::size_t each = most_ / std::max<std::size_t>(addresses_.size(), 1);
  const std::size_t share = std::max<std::size_t>(each, 1);
  std::size_t highest = 0;
  for (const auto& [name, a] : addresses_) highest = std::max(highest, a.present);
  const boot_time now = env_.clock.boot();
  sender* busy = nullptr;  // An active connection of the address with the most connections.
  sender* idle = nullptr;  // An idle connection of an address with more connections than `ip`.
  for (sender& s : all_) {
    if (s.evicted) continue;
    const bool may = may_evict(s, now);
    const std::size_t theirs = s.at->second.present;
    const bool foremost = has >= share ? s.at == own : theirs == highest;
    if (may && foremost) return &s;
    if (has >= share) continue;
    if (busy == nullptr && foremost && theirs > std::max(share, has + 1)) busy = &s;
    if (idle == nullptr && may && theirs > has) idle = &s;
  }
  return busy != nullptr ? busy : idle;
}

std::unique_ptr<connection_slots::place> connection_slots::admit(env::stream& from) {
  if (all_.size() - evicted_ >= most_) {
    sender* const victim = choose_victim(from.remote().ip);
    const std::string detail =
        taken() +
        ", so the connections that have been idle longest are being closed to admit new ones";
    loss::report(env_, "port_crowded", {.subject = what_, .values = {{"detail", detail}}});
    if (victim == nullptr) {
      refused_ = env_.clock.boot();
      return nullptr;
    }
    evict(*victim);
  }
  return std::make_unique<place>(*this, from);
}

// Evicts a connection. If it has sent data, a normal close would look like an acknowledgement.
void connection_slots::evict(sender& s) {
  s.evicted = env_.clock.boot();
  ++evicted_;
  --s.at->second.present;
  const bool gracefully =
      how_ == eviction::half_close && s.has_sent && s.idle && evicted_ <= evicted_max;
  if (gracefully && s.from->shutdown_send()) return;
  s.from->close(s.has_sent || !s.idle);
}

void connection_slots::close_evicted() {
  if (evicted_ == 0) return;
  const boot_time now = env_.clock.boot();
  for (sender& s : all_) {
    if (s.evicted && now - *s.evicted >= eviction_grace) s.from->close(true);
  }
}

std::string connection_slots::taken() const {
  const auto fewer = [](const auto& a, const auto& b) { return a.second.all < b.second.all; };
  const auto most = std::max_element(addresses_.begin(), addresses_.end(), fewer);
  std::string text =
      "all " + std::to_string(most_) + " connections allowed on the " + what_ + " are in use";
  if (most == addresses_.end()) return text;
  return text + ", " + std::to_string(most->second.all) + " of them by " + most->first;
}

std::string connection_slots::refusals() const {
  const bool late = refused_ && env_.clock.boot() - *refused_ < refusal_counts_for;
  return late ? "new senders are being refused because " + taken() : "";
}

}  // namespace oklog::node
