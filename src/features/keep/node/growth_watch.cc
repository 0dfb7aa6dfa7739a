#include "features/keep/node/growth_watch.h"

#include <algorithm>

#include "features/keep/node/topic_growth.h"
#include "node/disk/fill_forecast.h"
#include "node/notices.h"
#include "oklog/base/size_text.h"
#include "oklog/env/repeat.h"
#include "oklog/store/find_streams.h"
#include "store/scan/scan_labels.h"

namespace oklog::node {
namespace {

constexpr duration growth_checked_every = std::chrono::seconds(1);
constexpr duration growth_pause_least = std::chrono::seconds(5);
constexpr duration growth_pause_most = std::chrono::minutes(5);
constexpr int growth_pause_factor = 50;  // Limits the analysis to 2% of one thread.
// If other files use this many times more space than the node's lines, they are the likely cause.
constexpr std::uint64_t others_dominant_factor = 10;
// Only this many of the newest store segments and queue blocks are read.
constexpr std::size_t growth_segments_max = 2000;
constexpr std::size_t growth_blocks_max = 2000;

template <class T>
void keep_last(std::vector<T>& all, std::size_t most) {
  all.erase(all.begin(), all.end() - static_cast<std::ptrdiff_t>(std::min(all.size(), most)));
}

// Repetitive lines compress so well that erasing the topic with the most text may free nothing.
topic_densities measure_densities(const std::vector<segment_ptr>& segments,
                                  const std::vector<block_ref>& queued) {
  topic_densities on_disk;
  std::map<std::string, double> text;
  const auto add = [&](const std::string& topic, const auto& block, double share) {
    if (block.raw_bytes == 0 || block.text_frame_bytes == 0) return;
    on_disk[topic] += share * block.header_frame_bytes + share * block.text_frame_bytes;
    text[topic] += share * block.raw_bytes;
  };
  for (const segment_ptr& s : segments) {
    for (const store_block& b : s->footer.blocks) add(s->footer.topics[b.topic], b.header, 1);
  }
  std::string buffer;
  for (const block_ref& block : queued) {
    const auto columns = ids_of_block(block, buffer);
    if (!columns) continue;
    for (const id_run& run : columns->runs) {
      add(columns->topics[run.topic], block, static_cast<double>(run.count) / block.records);
    }
  }
  for (auto& [topic, bytes] : on_disk) bytes /= text[topic];
  return on_disk;
}

}  // namespace

std::vector<api::notice> find_growth(const std::vector<segment_ptr>& segments,
                                     const std::vector<block_ref>& queued, const ulid& latest,
                                     double least_share) {
  std::uint64_t first = window_of(latest);
  std::uint64_t last = 0;
  const auto include = [&](const ulid& min, const ulid& max) {
    first = std::min(first, window_of(min));
    last = std::max(last, window_of(std::min(max, latest)));
  };
  for (const segment_ptr& s : segments) include(s->footer.min, s->footer.max);
  for (const block_ref& block : queued) include(block.min, block.max);
  if (last < first) return {};
  histogram_axis hours;
  const auto count = [&](std::vector<std::string> topics, std::uint32_t since) {
    query q;
    q.topics = std::move(topics);
    q.from = ulid::lowest(hours.begin_ms + since * window_ms);
    q.to = latest;
    stream_finder finder(q, hours, {.text_bytes = 0, .stream_tables = !q.topics.empty()});
    for (const block_ref& block : queued) finder.add(block);
    for (auto s = segments.rbegin(); s != segments.rend(); ++s) finder.add(**s);
    return finder.take();
  };
  const auto lookup = [&](const std::string& topic, std::uint32_t since) {
    return count({topic}, since);
  };
  // If the counts were truncated, old hours would seem empty and every topic would seem to have
  // grown. A shorter period is examined instead.
  for (auto n = std::min<std::uint64_t>(last - first + 1, stream_spans_max);; n /= 2) {
    hours = {(last + 1 - n) * window_ms, window_ms, static_cast<std::uint32_t>(n)};
    const stream_costs topics = count({}, 0);
    if (topics.cut() && n > 1) continue;
    const topic_densities densities =
        least_share > 0 ? measure_densities(segments, queued) : topic_densities();
    return growth_notices(topics, hours, lookup, least_share, densities);
  }
}

bool growth_watch::is_short_of_room() const {
  const std::optional<duration> left = disk_.full_in();
  if (disk_.full() || (left && *left <= full_soon)) return true;
  if (std::ranges::any_of(disk_.paths(), &disk_watch::data_path::out_of_space)) return true;
  if (st_ == nullptr) return false;
  const store_log& log = st_->log();
  return std::ranges::any_of(log.sizes().cut_times(log.rules(), env_.clock.now()),
                             &cut_time::alarming);
}

std::optional<growth_watch::full_disk> growth_watch::fullest_disk() const {
  const std::vector<disk_watch::data_path>& paths = disk_.paths();
  std::optional<full_disk> fullest;
  for (const disk_watch::data_path& p : paths) {
    if (!p.is_full()) continue;
    full_disk d{p.path};
    std::uint64_t overhead = 0;  // This node's trash and preallocated space.
    if (in_ != nullptr && paths.front().space.device == p.space.device) {
      d.own += in_->log().queue().bytes + in_->log().fresh_bytes();
      if (in_->log().fresh_bytes() > 0) overhead += preallocated_;
    }
    if (st_ != nullptr && paths.back().space.device == p.space.device) {
      d.own += st_->log().bytes();
      overhead += st_->log().trash_bytes();
    }
    d.others = p.space.used_bytes - std::min(p.space.used_bytes, d.own + overhead);
    // Add a margin, because otherwise the next few lines would fill the disk again.
    const std::uint64_t margin = std::min(p.reserve / 20, std::uint64_t{64} * 1024);
    // The space that the ingester preallocates may exceed the reserve. That figure is used only if
    // there are enough other files to delete, because erasing lines is otherwise the only remedy.
    const bool needs_segment = p.out_of_space && d.others > d.own;
    const std::uint64_t goal = needs_segment ? std::max(p.reserve, preallocated_) : p.reserve;
    d.needed = goal - std::min(goal, p.space.free_bytes) + margin;
    if (!fullest || d.needed > fullest->needed) fullest = std::move(d);
  }
  return fullest;
}

env::awaitable<duration> growth_watch::look() {
  if (!is_short_of_room()) {
    found_.clear();
    co_return growth_checked_every;
  }
  // Ignore lines with timestamps far in the future, which would otherwise look like the newest.
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  const ulid latest = ulid::lowest(now_ms + window_ms);
  std::vector<segment_ptr> segments;
  std::vector<block_ref> queued;
  if (st_ != nullptr) segments = st_->log().snapshot(ulid_min, latest).segments;
  if (in_ != nullptr) queued = in_->log().snapshot(ulid_min, latest);
  keep_last(segments, growth_segments_max);
  keep_last(queued, growth_blocks_max);
  const boot_time began = env_.clock.boot();
  const std::optional<full_disk> full = fullest_disk();
  const double share =
      full ? static_cast<double>(full->needed) / static_cast<double>(full->own + 1) : 0;
  const auto find = [&] { return find_growth(segments, queued, latest, share); };
  found_ = co_await env::offload(env_.loop, find);
  // This node never writes into the disk reserve, so only another program can have used it up.
  const bool holds_little = full && full->others / others_dominant_factor > full->own;
  if (full && full->others > full->own &&
      (found_.empty() || disk_.reserve_used() || holds_little)) {
    found_.insert(found_.begin(),
                  make_notice("disk_used_by_others", {{"path", full->path},
                                                      {"others", bytes_text(full->others)},
                                                      {"own", bytes_text(full->own)}}));
  }
  co_return std::clamp((env_.clock.boot() - began) * growth_pause_factor, growth_pause_least,
                       growth_pause_most);
}

env::awaitable<void> growth_watch::run() {
  return env::repeat(env_.loop, [this] { return look(); });
}

void growth_watch::add_status(api::node_status& s) const {
  if (is_short_of_room()) s.attention.insert(s.attention.end(), found_.begin(), found_.end());
}

}  // namespace oklog::node
