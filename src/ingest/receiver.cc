#include "oklog/ingest/receiver.h"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/window.h"
#include "oklog/ingest/line_screen.h"

namespace oklog::ingest {

// How many topics may come up within an hour. Each has blocks of its own for as long as its lines
// are kept, and what stands in their index stays in memory: a sender that begins each line with
// another word (a request's id) would fill it. Memory: a name for each topic of the hour.
class topic_quota {
 public:
  explicit topic_quota(std::size_t most) : most_(most) {}

  bool admits(std::string_view topic, std::uint64_t hour) {
    if (hour != hour_) known_.clear();
    hour_ = hour;
    if (known_.contains(topic)) return true;
    if (known_.size() >= most_) return false;
    known_.emplace(topic);
    return true;
  }

 private:
  struct by_text : std::hash<std::string_view> {
    using is_transparent = void;
  };

  std::size_t most_;
  std::uint64_t hour_ = 0;
  std::unordered_set<std::string, by_text, std::equal_to<>> known_;
};

namespace {

std::uint64_t weight(const batch& b) {
  return b.bytes() + b.runs().size() * sizeof(id_run) + b.topics().size() * sizeof(std::string);
}

std::uint64_t weight(const sealed_batch& b) {
  return weight(*b.records) + (b.text_frame ? b.text_frame->size() : 0);
}

}  // namespace

receiver::receiver(receiver_options options, ingest_metrics& metrics)
    : options_(std::move(options)),
      metrics_(&metrics),
      topics_(std::make_unique<topic_quota>(options_.topics_an_hour)),
      open_(std::make_unique<batch>()) {}
receiver::~receiver() = default;

bool receiver::reserve_topic(std::string_view topic, std::uint64_t ms) {
  return topics_->admits(topic, ms / window_ms);
}

bool receiver::admits_topic(std::string_view topic, std::uint64_t ms) {
  if (reserve_topic(topic, ms)) return true;
  metrics_->surplus_topics.add();
  return false;
}

std::uint64_t receiver::unwritten_bytes() const {
  return sealed_bytes_ + weight(*open_);
}

void receiver::push_sealed(batch_ptr records, bool durable,
                           std::shared_ptr<const std::string> text_frame) {
  sealed_.push_back({open_serial_, std::move(records), durable, std::move(text_frame)});
  sealed_bytes_ += weight(sealed_.back());
  if (durable) ++sealed_durable_;
  ++open_serial_;
  if (screen_ != nullptr) screen_->note_kept(*sealed_.back().records);
  if (watch_) watch_(sealed_.back().records);
}

void receiver::seal() {
  if (open_->empty()) return;
  const batch_ptr sealed = std::move(open_);
  open_ = std::make_unique<batch>();
  open_->reserve_like(*sealed);
  push_sealed(sealed, std::exchange(open_durable_, false), nullptr);
}

void receiver::seal_aged(boot_time now) {
  if (now >= seal_due()) seal();
}

void receiver::seal_waiting(boot_time now) {
  if (open_durable_ && now >= sync_due()) seal();
}

boot_time receiver::sync_due() const {
  if (sealed_durable_ > 0) return boot_time::min();
  if (!open_durable_) return boot_time::max();
  return unwritten_bytes() >= group_bytes_max ? boot_time::min() : open_sync_due_;
}

boot_time receiver::seal_due() const {
  return open_->empty() ? boot_time::max() : open_due_;
}

void receiver::drop_written(std::uint64_t serial) {
  while (!sealed_.empty() && sealed_.front().serial <= serial) {
    sealed_bytes_ -= weight(sealed_.front());
    if (sealed_.front().durable) --sealed_durable_;
    sealed_.pop_front();
  }
}

batch_ptr receiver::copy_open() const {
  return open_->empty() ? nullptr : std::make_shared<const batch>(*open_);
}

void receiver::begin_record(modality how, boot_time now) {
  if (open_->empty()) open_due_ = now + batch_age_max;
  if (how == modality::fast) return;
  const boot_time due = how == modality::grouped ? now + group_age_max : now;
  open_sync_due_ = open_durable_ ? std::min(open_sync_due_, due) : due;
  open_durable_ = true;
}

void receiver::begin_record(const ulid& id, std::string_view topic, const sender_terms& from,
                            boot_time now) {
  begin_record(from.how, now);
  if (from.labels) open_->label(topic, id.stream(), from.labels);
}

std::uint64_t receiver::add_lines(const ulid& first, std::string_view topic, std::string_view lines,
                                  std::uint32_t count, const sender_terms& from, boot_time now) {
  ASSERT(!lines.empty() && lines.back() == '\n', "whole lines only");
  std::uint64_t seq = first.seq();
  std::uint64_t serial = open_serial_;
  while (!lines.empty()) {
    const std::size_t room = block_bytes_target - open_->bytes();  // > 0: a full one was sealed
    std::size_t size = lines.size();
    std::uint32_t n = count;
    if (size > room) {
      const void* cut = memrchr(lines.data(), '\n', room);
      if (cut == nullptr && !open_->empty()) {
        seal();
        continue;
      }
      if (cut == nullptr) cut = std::memchr(lines.data(), '\n', lines.size());
      size = static_cast<std::size_t>(static_cast<const char*>(cut) - lines.data()) + 1;
      n = count_line_feeds(lines.substr(0, size));
    }
    begin_record(first, topic, from, now);
    open_->add_lines(first.ms(), first.stream(), seq, open_->topic_index(topic),
                     lines.substr(0, size), n);
    serial = open_serial_;
    seq += n;
    count -= n;
    lines.remove_prefix(size);
    if (open_->full()) seal();
  }
  ASSERT(count == 0, "the caller counted its lines");
  return serial;
}

std::uint64_t receiver::add_record(const ulid& id, std::string_view topic, std::string_view text,
                                   bool continuation, const sender_terms& from, boot_time now) {
  if (!open_->empty() && open_->bytes() + text.size() + 1 > block_bytes_target) seal();
  begin_record(id, topic, from, now);
  open_->add(id, open_->topic_index(topic), text, continuation);
  const std::uint64_t serial = open_serial_;
  if (open_->full()) seal();
  return serial;
}

bool receiver::screens(const ulid& first) const {
  return screen_ != nullptr && screen_->concerns(first);
}

std::uint64_t receiver::add_block(batch records, std::string text_frame, modality how,
                                  boot_time now, bool again) {
  ASSERT(!records.empty(), "a block of records");
  if (auto rest = screen_ != nullptr ? screen_->apply(records, again) : std::nullopt) {
    if (rest->empty()) return 0;
    records = std::move(*rest);
    text_frame.clear();
  }
  const bool whole = records.bytes() >= whole_block_bytes_min;
  if (whole || open_->bytes() + records.bytes() > block_bytes_target) seal();
  const std::uint64_t serial = open_serial_;
  if (whole) {
    auto frame =
        text_frame.empty() ? nullptr : std::make_shared<const std::string>(std::move(text_frame));
    push_sealed(std::make_shared<const batch>(std::move(records)), how != modality::fast,
                std::move(frame));
    return serial;
  }
  begin_record(how, now);
  records.for_each([this](const record_view& r) { open_->add(r); });
  if (open_->full()) seal();
  return serial;
}

}  // namespace oklog::ingest
