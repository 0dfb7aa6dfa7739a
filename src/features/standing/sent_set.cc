#include "features/standing/sent_set.h"

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

#include "features/standing/sent_hour.h"
#include "oklog/base/bytes.h"
#include "oklog/base/window.h"

namespace oklog::standing {
namespace {

constexpr std::uint8_t sent_set_format = 1;
// At most this many hours are decoded at once. The rest stay encoded, using a tenth of the memory.
constexpr std::size_t open_hours_max = 6;
constexpr std::size_t places_max = 100'000;
// The backlog is stored as a digest of the last possible hour, so that older versions can read the
// set. The upper half of that digest is a version number.
constexpr std::uint64_t backlog_hour = ulid::ms_max / window_ms;
// The fallback start is stored in the same way, with the time in the upper half.
constexpr std::uint64_t fallback_hour = backlog_hour - 1;

hash128 newest_backlog(const sent_hour* hour) {
  if (hour == nullptr || hour->digests().empty()) return {0, ~0ULL};
  return std::ranges::max(hour->digests(), {}, &hash128::hi);
}

// At least one of `open` and `bytes` is set.
struct hour_slot {
  std::optional<sent_hour> open;
  std::string bytes;  // The encoded hour, or empty if the decoded hour has changed since.
  std::uint64_t ids = 0;
  std::uint64_t used = 0;

  const std::string& encoded() {
    if (bytes.empty()) bytes = open->encode();
    return bytes;
  }
};

}  // namespace

struct sent_set::state {
  std::map<std::uint64_t, hour_slot> hours;
  // The positions of counting streams in hours that are not currently decoded.
  std::unordered_map<std::uint64_t, stream_position> places;
  std::uint64_t uses = 0;
  std::uint64_t last_hour = 0;
  hour_slot* last = nullptr;  // The most recently used hour, which is always decoded.

  hour_slot& open(std::uint64_t hour);
  const sent_hour* find(std::uint64_t hour);
  sent_hour& change(std::uint64_t hour) {
    hour_slot& slot = open(hour);
    slot.bytes.clear();
    return *slot.open;
  }
  void close(hour_slot& slot);
  void close_some(const hour_slot& but);
  stream_position place(std::uint64_t stream) const;
};

void sent_set::state::close(hour_slot& slot) {
  (void)slot.encoded();
  slot.ids = slot.open->size();
  if (places.size() > places_max) places.clear();
  slot.open->for_each_place(
      [this](std::uint64_t stream, const stream_position& at) { places[stream] = at; });
  slot.open.reset();
}

void sent_set::state::close_some(const hour_slot& but) {
  hour_slot* oldest = nullptr;
  std::size_t open = 0;
  for (auto& [hour, slot] : hours) {
    if (!slot.open) continue;
    ++open;
    if (&slot != &but && (oldest == nullptr || slot.used < oldest->used)) oldest = &slot;
  }
  if (open > open_hours_max) close(*oldest);
}

hour_slot& sent_set::state::open(std::uint64_t hour) {
  if (last != nullptr && last_hour == hour) return *last;
  hour_slot& slot = hours[hour];
  slot.used = ++uses;
  if (!slot.open) {
    // Decoding cannot fail, because this process has already decoded or encoded these bytes.
    if (!slot.bytes.empty()) slot.open = sent_hour::decode(hour, slot.bytes);
    if (!slot.open) slot.open.emplace(hour);
    close_some(slot);
  }
  last_hour = hour;
  last = &slot;
  return slot;
}

const sent_hour* sent_set::state::find(std::uint64_t hour) {
  const bool known = (last != nullptr && last_hour == hour) || hours.contains(hour);
  return known ? &*open(hour).open : nullptr;
}

stream_position sent_set::state::place(std::uint64_t stream) const {
  stream_position found;
  for (const auto& [hour, slot] : hours) {
    if (!slot.open) continue;
    const std::optional<stream_position> here = slot.open->place(stream);
    if (here && here->counts) found = *here;
  }
  if (found.counts) return found;
  const auto at = places.find(stream);
  return at == places.end() ? found : at->second;
}

sent_set::sent_set() : state_(std::make_unique<state>()) {}
sent_set::~sent_set() = default;
sent_set::sent_set(sent_set&&) noexcept = default;
sent_set& sent_set::operator=(sent_set&&) noexcept = default;

bool sent_set::add(const ulid& id) {
  return add_run(id, 1) == 1;
}

std::uint32_t sent_set::add_run(const ulid& first, std::uint32_t count) {
  return state_->change(window_of(first)).add_run(first, count, [this](std::uint64_t stream) {
    return state_->place(stream);
  });
}

bool sent_set::has(const ulid& id) const {
  const sent_hour* const hour = state_->find(window_of(id));
  return hour != nullptr && hour->has(id);
}

std::uint32_t sent_set::missing(const ulid& first, std::uint32_t count) const {
  const sent_hour* const hour = state_->find(window_of(first));
  return hour == nullptr ? count : hour->missing(first, count);
}

void sent_set::merge(const sent_set& other) {
  for (auto& [hour, theirs] : other.state_->hours) {
    const auto at = state_->hours.find(hour);
    if (at != state_->hours.end() && at->second.encoded() == theirs.encoded()) continue;
    if (theirs.open) {
      state_->change(hour).merge(*theirs.open);
    } else if (const auto read = sent_hour::decode(hour, theirs.bytes)) {
      state_->change(hour).merge(*read);
    }
  }
}

void sent_set::note_looked_at(std::uint64_t hour, const hash128& digest) {
  state_->change(hour).note_looked_at(digest);
}

bool sent_set::looked_at(std::uint64_t hour, const hash128& digest) const {
  const sent_hour* const at = state_->find(hour);
  return at != nullptr && at->looked_at(digest);
}

void sent_set::set_backlog(const backlog& hours, sent_set& news) {
  const hash128 next{newest_backlog(state_->find(backlog_hour)).hi + 1,
                     std::uint64_t{hours[0]} << 32 | hours[1]};
  note_looked_at(backlog_hour, next);
  news.note_looked_at(backlog_hour, next);
}

backlog sent_set::last_backlog() const {
  const std::uint64_t both = newest_backlog(state_->find(backlog_hour)).lo;
  return {static_cast<std::uint32_t>(both >> 32), static_cast<std::uint32_t>(both)};
}

void sent_set::set_fallback(const fallback_start& start) {
  note_looked_at(fallback_hour, {start.ms, start.permanent ? 1U : 0U});
}

std::optional<fallback_start> sent_set::fallback() const {
  const sent_hour* const hour = state_->find(fallback_hour);
  if (hour == nullptr || hour->digests().empty()) return std::nullopt;
  return fallback_start{std::ranges::min(hour->digests(), {}, &hash128::hi).hi,
                        std::ranges::max(hour->digests(), {}, &hash128::lo).lo != 0};
}

bool sent_set::has_hours_before(std::uint64_t hour) const {
  return !state_->hours.empty() && state_->hours.begin()->first < hour;
}

void sent_set::forget_before(std::uint64_t hour,
                             const std::function<bool(std::uint64_t)>& is_kept) {
  state_->last = nullptr;
  for (auto at = state_->hours.begin(); at != state_->hours.end() && at->first < hour;) {
    at = is_kept && is_kept(at->first) ? std::next(at) : state_->hours.erase(at);
  }
}

void sent_set::forget_ids(std::uint64_t hour) {
  const sent_hour* const old = state_->find(hour);
  if (old == nullptr || old->size() == 0) return;
  sent_hour empty(hour);
  for (const hash128& digest : old->digests()) empty.note_looked_at(digest);
  state_->change(hour) = std::move(empty);
}

std::uint64_t sent_set::size() const {
  std::uint64_t ids = 0;
  for (const auto& [hour, slot] : state_->hours) ids += slot.open ? slot.open->size() : slot.ids;
  return ids;
}

std::size_t sent_set::memory() const {
  constexpr std::size_t map_node = 48;
  std::size_t bytes = sizeof(state) + state_->places.size() * (map_node + sizeof(stream_position));
  for (const auto& [hour, slot] : state_->hours) {
    bytes += map_node + sizeof(slot) + slot.bytes.capacity();
    if (slot.open) bytes += slot.open->memory();
  }
  return bytes;
}

// Writes the format version, and then each hour's number, size and bytes in ascending order.
std::string sent_set::encode() const {
  std::string out;
  put_int(out, sent_set_format);
  for (auto& [hour, slot] : state_->hours) {
    put_varint(out, hour);
    put_varint(out, slot.encoded().size());
    out += slot.encoded();
  }
  return out;
}

result<sent_set> sent_set::decode(std::string_view bytes) {
  const auto damaged = [] {
    return fail(errc::corruption, "the saved progress of a managed output is damaged");
  };
  bytes_reader from(bytes);
  if (from.take_int<std::uint8_t>() != sent_set_format) return damaged();
  sent_set out;
  std::uint64_t next = 0;
  while (!from.at_end()) {
    const std::uint64_t hour = from.take_varint();
    const std::string_view its = from.take(from.take_varint());
    if (!from.ok() || hour < next || hour > ulid::ms_max / window_ms) return damaged();
    next = hour + 1;
    std::optional<sent_hour> read = sent_hour::decode(hour, its);
    if (!read) return damaged();
    hour_slot& slot = out.state_->hours[hour];
    slot.open = std::move(*read);
    slot.bytes = its;
    slot.used = ++out.state_->uses;
    out.state_->close_some(slot);
  }
  return out;
}

}  // namespace oklog::standing
