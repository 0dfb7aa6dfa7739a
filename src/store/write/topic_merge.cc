#include "store/write/topic_merge.h"

#include <algorithm>
#include <map>

#include "oklog/columns/encoder.h"
#include "oklog/record/without_erased.h"
#include "oklog/segment/block_values.h"
#include "store/write/merge_layout.h"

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
bool behind(const merge_cursor& a, const merge_cursor& b) {
  return before(b.records.get(), a.records.get());
}

// The most memory that the blocks around one id take when they are decoded.
std::uint64_t deepest_overlap(const std::vector<topic_block>& blocks) {
  std::multimap<ulid, std::uint64_t> by_end;
  std::uint64_t now = 0;
  std::uint64_t most = 0;
  for (const topic_block& at : blocks) {
    const block_header& header = at.block->header;
    for (; !by_end.empty() && by_end.begin()->first < header.min; by_end.erase(by_end.begin())) {
      now -= by_end.begin()->second;
    }
    now += by_end.emplace(header.max, header.raw_bytes + header.records * sizeof(id_run))->second;
    most = std::max(most, now);
  }
  return most;
}

// The records that begin in one of so many equal parts of the text. There may be none.
batch records_in_part(const batch& all, std::uint32_t part, std::uint32_t parts) {
  batch some;
  all.for_each([&](const record_view& r) {
    const auto offset = static_cast<std::uint64_t>(r.text.data() - all.text().data());
    if (offset * parts / all.bytes() == part) some.add(r);
  });
  return some;
}

}  // namespace

result<> topic_merge::run() {
  keeps_time_order_ = is_one_ordered_service(topic_, blocks_, target_->main->labels());
  target_->main->keep_time_order(keeps_time_order_);
  target_->tail->keep_time_order(keeps_time_order_);
  parts_ = static_cast<std::uint32_t>(deepest_overlap(blocks_) / target_->decoded_bytes_max + 1);
  while (next_ < blocks_.size() || !active_.empty()) {
    while (next_ < blocks_.size() && (active_.empty() || blocks_[next_].block->header.min <=
                                                             active_.front().records.get().id)) {
      TRY(take_next());
    }
    TRY(drain());
  }
  TRY(target_->main->flush_block());
  return target_->tail->flush_block();
}

result<decoded_block> topic_merge::load(const topic_block& at) {
  const block_header& header = at.block->header;
  const block_ref ref = at.ref();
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
    if (!as_indexed) return fail(errc::corruption, "the block does not match the footer");
    l.encoded.header = header;
    return l;
  };
  auto l = checked();
  if (l) return l;
  counts_->damaged = at.segment;
  return with_context(at.name(), l.error());
}

result<> topic_merge::take_next() {
  TRY_LET(const bool may_copy, can_copy(blocks_[next_]));
  const topic_block& at = blocks_[next_++];
  TRY_LET(decoded_block block, load(at));
  std::optional<batch> rest;
  if (target_->listed != nullptr) {
    rest = without_erased(block.records, *target_->listed, &counts_->erased);
  }
  TRY_LET(const bool copied, may_copy && !rest ? copy(at, block) : result<bool>(false));
  if (target_->indexes != nullptr) target_->indexes->pass_block(*at.segment);
  if (copied) return {};
  activate(at, rest ? std::move(*rest) : std::move(block.records), 0);
  return {};
}

// Full, alone in its range, on one side of the seam, and not in the way of a block being filled.
result<bool> topic_merge::can_copy(const topic_block& at) const {
  const block_header& header = at.block->header;
  if (header.min < target_->seam && target_->seam <= header.max) return false;
  if (const auto& sizes = writer(header.min).sorting()) return can_copy_by_service(at, *sizes);
  const bool full = header.raw_bytes >= (header.columnar ? full_columnar_bytes : full_block_bytes);
  if (!full || !is_alone(at)) return false;
  // One short block costs less than encoding all the columnar blocks behind it again.
  if (header.columnar) return true;
  const std::size_t pending = writer(header.min).pending_bytes();
  return pending == 0 || pending >= full_block_bytes;
}

// REQUIRES: `at` is the next block.
bool topic_merge::is_alone(const topic_block& at) const {
  const block_header& header = at.block->header;
  const bool before_next =
      next_ + 1 == blocks_.size() || header.max < blocks_[next_ + 1].block->header.min;
  return before_next && active_.empty() && (!any_ || last_ < header.min);
}

// Rules L2 and L5. The short blocks of a ripe file would gain little from another try.
result<bool> topic_merge::can_copy_by_service(const topic_block& at,
                                              const service_sizes& sizes) const {
  const block_header& header = at.block->header;
  const bool may_grow = header.columnar && !sizes.is_ripe(at.segment->footer);
  if (header.raw_bytes < (may_grow ? sizes.long_block() : sizes.copied_block())) return false;
  if (writer(header.min).is_cut(topic_, header)) return false;
  if (keeps_time_order_) return is_alone(at);
  return has_ids_of_its_own(at, blocks_, counts_->damaged);
}

result<bool> topic_merge::copy(const topic_block& at, decoded_block& l) {
  // What somebody has asked about it goes with it.
  file_texts* const texts = at.segment->file->texts.get();
  const bool has_fields = l.encoded.header.columnar && l.details.rules != columns::template_rules;
  if (texts != nullptr && !has_fields) {
    const std::string values = texts->find_values(at.block->offset);
    if (!values.empty()) set_values(l.encoded, values);
  }
  if (input_indexes* const indexes = target_->indexes) {
    l.find_indexes = [indexes, &at] { return indexes->take(*at.segment, at.number()); };
  }
  piece_writer& to = writer(l.records.min());
  return to.copy_block(l, target_->where,
                       to.sorting() && to.sorting()->is_ripe(at.segment->footer));
}

void topic_merge::activate(const topic_block& at, batch records, std::uint32_t part) {
  batch some;
  if (parts_ == 1) {
    some = std::move(records);
  } else {
    some = records_in_part(records, part, parts_);
    while (some.empty() && ++part < parts_) some = records_in_part(records, part, parts_);
  }
  if (some.empty()) return;
  active_.push_back({record_cursor(std::move(some)), &at, part});
  std::push_heap(active_.begin(), active_.end(), behind);
}

result<> topic_merge::refill() {
  const topic_block& at = *active_.back().from;
  const std::uint32_t part = active_.back().part + 1;
  active_.pop_back();
  if (part == parts_) return {};
  TRY_LET(decoded_block block, load(at));
  const erased_records* const listed = target_->listed;  // they were counted with the first part
  auto rest = listed != nullptr ? without_erased(block.records, *listed, nullptr) : std::nullopt;
  activate(at, rest ? std::move(*rest) : std::move(block.records), part);
  return {};
}

result<> topic_merge::drain() {
  const bool bounded = next_ < blocks_.size();
  const ulid bound = bounded ? blocks_[next_].block->header.min : ulid_max;
  while (!active_.empty()) {
    std::pop_heap(active_.begin(), active_.end(), behind);
    record_cursor& lowest = active_.back().records;
    const bool alone = active_.size() == 1;
    bool more = true;
    do {
      if (bounded && lowest.get().id >= bound) break;
      TRY(emit(lowest.get()));
      more = lowest.next();
    } while (more && (alone || before(lowest.get(), active_.front().records.get())));
    if (!more) {
      TRY(refill());
      continue;
    }
    std::push_heap(active_.begin(), active_.end(), behind);
    if (bounded && active_.front().records.get().id >= bound) break;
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
