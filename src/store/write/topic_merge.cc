#include "store/write/topic_merge.h"

#include <algorithm>

#include "oklog/columns/encoder.h"
#include "oklog/record/without_erased.h"
#include "oklog/segment/block_values.h"

namespace oklog {

namespace {

// A block of at least this much text is not worth encoding again.
constexpr std::size_t full_block_bytes = block_bytes_target * 3 / 4;
constexpr std::size_t full_columnar_bytes = columns::text_bytes_target * 3 / 4;

// Ids by order, then text (K1). Of equal records the first is kept.
bool before(const record_view& a, const record_view& b) {
  if (a.id != b.id) return a.id < b.id;
  const auto order = a.text <=> b.text;
  return order != 0 ? order < 0 : knows_more(a, b);
}
bool behind(const record_cursor& a, const record_cursor& b) {
  return before(b.get(), a.get());
}

}  // namespace

result<> topic_merge::run() {
  while (next_ < blocks_.size() || !active_.empty()) {
    if (active_.empty()) {
      TRY(take_next(can_copy(blocks_[next_])));
      if (active_.empty()) continue;
    }
    while (next_ < blocks_.size() && blocks_[next_].block->header.min <= active_.front().get().id) {
      TRY(take_next(false));
    }
    TRY(drain());
  }
  TRY(target_->main->flush_block());
  return target_->tail->flush_block();
}

result<decoded_block> topic_merge::load(const topic_block& at) {
  const block_header& header = at.block->header;
  const block_ref ref =
      at.segment->block(static_cast<std::size_t>(at.block - at.segment->footer.blocks.data()));
  const auto checked = [&]() -> result<decoded_block> {
    decoded_block l;
    TRY_LET(const std::string_view bytes, read_block(ref, l.encoded.bytes));
    // It was checked whole when it came in, and the digests of what is written are compared.
    TRY_LET(l.records, decode_block(bytes, text_check::frame, {}, &l.details));
    const bool as_indexed = l.records.records() == header.records &&
                            l.records.topics().size() == 1 && l.records.topics()[0] == topic_ &&
                            l.records.min() == header.min && l.records.max() == header.max &&
                            window_of(header.min) == target_->where.window &&
                            window_of(header.max) == target_->where.window;
    if (!as_indexed) return fail(errc::corruption, "the block is not what the footer says");
    l.encoded.header = header;
    return l;
  };
  auto l = checked();
  if (l) return l;
  counts_->damaged = at.segment;
  const std::string where = at.segment->name + ": block at " + std::to_string(at.block->offset);
  return with_context(where, l.error());
}

result<> topic_merge::take_next(bool may_copy) {
  const topic_block& at = blocks_[next_++];
  TRY_LET(decoded_block block, load(at));
  std::optional<batch> rest;
  if (target_->listed != nullptr) {
    rest = without_erased(block.records, *target_->listed, &counts_->erased);
  }
  if (may_copy && !rest) return copy(at, std::move(block));
  activate(rest ? std::move(*rest) : std::move(block.records));
  return {};
}

// Full, alone in its range, on one side of the seam, and not in the way of a block being filled.
bool topic_merge::can_copy(const topic_block& at) const {
  const block_header& header = at.block->header;
  const bool full = header.raw_bytes >= (header.columnar ? full_columnar_bytes : full_block_bytes);
  const bool alone =
      next_ + 1 == blocks_.size() || header.max < blocks_[next_ + 1].block->header.min;
  const bool one_side = header.max < target_->seam || target_->seam <= header.min;
  const bool after = !any_ || last_ < header.min;
  if (!full || !alone || !one_side || !after) return false;
  // One short block costs less than encoding all the columnar blocks behind it again.
  if (header.columnar) return true;
  const std::size_t pending = writer(header.min).pending_bytes();
  return pending == 0 || pending >= full_block_bytes;
}

result<> topic_merge::copy(const topic_block& at, decoded_block l) {
  any_ = true;
  last_ = l.records.max();
  last_text_.clear();  // nothing that follows has this id
  // What somebody has asked about it goes with it.
  file_texts* const texts = at.segment->file->texts.get();
  if (texts != nullptr && !l.encoded.header.columnar) {
    const std::string values = texts->find_values(at.block->offset);
    if (!values.empty()) set_values(l.encoded, values);
  }
  return writer(last_).add_block(l, target_->where);
}

void topic_merge::activate(batch records) {
  if (records.empty()) return;
  active_.emplace_back(std::move(records));
  std::push_heap(active_.begin(), active_.end(), behind);
}

result<> topic_merge::drain() {
  const bool bounded = next_ < blocks_.size();
  const ulid bound = bounded ? blocks_[next_].block->header.min : ulid_max;
  while (!active_.empty()) {
    std::pop_heap(active_.begin(), active_.end(), behind);
    record_cursor& lowest = active_.back();
    const bool alone = active_.size() == 1;
    bool more = true;
    do {
      if (bounded && lowest.get().id >= bound) break;
      TRY(emit(lowest.get()));
      more = lowest.next();
    } while (more && (alone || before(lowest.get(), active_.front().get())));
    if (!more) {
      active_.pop_back();
      continue;
    }
    std::push_heap(active_.begin(), active_.end(), behind);
    if (bounded && active_.front().get().id >= bound) break;
  }
  return {};
}

result<> topic_merge::emit(const record_view& r) {
  if (any_ && r.id <= last_) {
    if (r.id < last_ || r.text < last_text_) {
      return fail(errc::corruption, "topic " + topic_ + ": a block's records are out of order");
    }
    if (r.text == last_text_) {
      counts_->dropped.add(r);
      return {};
    }
    ++counts_->conflicts;
  }
  any_ = true;
  last_ = r.id;
  last_text_.assign(r.text);
  return writer(r.id).add(r, target_->where);
}

}  // namespace oklog
