#include "oklog/store/segment_rewrite.h"

#include <algorithm>
#include <utility>

#include "oklog/query/fields.h"
#include "oklog/record/without_erased.h"
#include "oklog/segment/stored_filters.h"
#include "store/summary/summarize.h"
#include "store/write/column_maker.h"

namespace oklog {

// Copied blocks are not decoded, so their digests and streams are unknown. The new file's totals
// are therefore computed by subtracting the erased records from the old file's totals.
class segment_rewrite::work {
 public:
  work(env::filesystem& fs, rewrite_target to, segment_ptr from, holding_ptr held)
      : fs_(fs), to_(std::move(to)), from_(std::move(from)), held_(std::move(held)) {}

  result<bool> step() {
    if (held_->records.count == from_->footer.digest.count) return true;
    if (!writer_) {
      TRY(begin());
    }
    if (!has_filters_) {
      TRY_LET(has_filters_, filters_->read_some());
      return false;
    }
    if (next_ < from_->footer.blocks.size()) {
      TRY(write_blocks());
      return false;
    }
    TRY(finish());
    return true;
  }

  const segment_ptr& made() const { return made_; }

 private:
  static constexpr std::uint64_t copied_bytes_a_step = std::uint64_t{4} << 20;

  result<> begin() {
    const store_footer& f = from_->footer;
    filters_.emplace(*from_);
    TRY_LET(writer_,
            store_segment_writer::create(fs_, to_.dir, f.partition, f.write_set, to_.unique));
    if (f.by_service) writer_->set_by_service();
    TRY_LET(summaries_, load_summaries(*from_));
    if (!from_->streams) return {};
    TRY_LET(streams_, from_->streams->table());
    TRY_LET(shares_, shares_without(streams_->shares, held_->shares));
    writer_->label(streams_->labels);
    return {};
  }

  result<> write_blocks() {
    const std::vector<store_block>& blocks = from_->footer.blocks;
    for (std::uint64_t bytes = 0; next_ < blocks.size() && bytes < copied_bytes_a_step;) {
      const std::uint32_t number = next_++;
      if (is_closed_block(from_->footer, blocks[number], held_->which)) {
        unread_records_ += blocks[number].header.records;
        continue;
      }
      if (std::ranges::binary_search(held_->blocks, number)) return encode_again(number);
      TRY(copy(number));
      bytes += blocks[number].header.bytes();
    }
    return {};
  }

  result<> copy(std::uint32_t number) {
    const store_block& b = from_->footer.blocks[number];
    encoded_block block{{}, b.header};
    TRY_LET(const std::string_view bytes, read_block(from_->block(number), block.bytes));
    const std::size_t head = b.header.header_frame_bytes;
    TRY_LET(const block_header read, read_block_header(bytes.substr(0, head), b.offset));
    const bool as_indexed = read.records == b.header.records && read.min == b.header.min &&
                            read.max == b.header.max && read.bytes() == bytes.size();
    if (!as_indexed || xxh3_64(bytes.substr(head)) != read.text_hash) {
      return fail(errc::corruption, "block at offset " + std::to_string(b.offset) + " is damaged");
    }
    block.bytes.resize(bytes.size());
    return append(std::move(block), b.topic, filters_->take(number), summaries_.of(number));
  }

  result<> encode_again(std::uint32_t number) {
    const store_block& b = from_->footer.blocks[number];
    columnar_details details;
    TRY_LET(const batch records, load_block(from_->block(number), &details));
    const std::optional<batch> rest = without_erased(records, held_->which, &erased_);
    if (!rest)
      return fail(errc::corruption,
                  "a block no longer contains the records that were found in it earlier");
    if (rest->empty()) return {};
    // Each file gets a new `column_maker`, so that no state derived from erased records is reused.
    if (b.header.columnar && !maker_) maker_.emplace(from_->footer.file_hash.lo);
    if (maker_) maker_->allow_templates(to_.keeps_templates && details.rules == 0);
    std::optional<encoded_block> block = b.header.columnar ? maker_->make(*rest) : std::nullopt;
    std::span<const columns::text_span> ids;
    if (block) {
      ids = maker_->ids();
    } else {
      block = encode_block(*rest, block_compression_level, {});
    }
    block_filter filter = build_filter(rest->text(), block->bytes.size(), ids);
    block_summary summary;
    // A file cannot mix parser versions, so summarize only if the copied summaries are current.
    if (summaries_.rules == field_rules) {
      TRY_LET(summary, summarize_each_line(*block, *rest));
    }
    return append(std::move(*block), b.topic, std::move(filter), summary);
  }

  result<> append(encoded_block block, std::uint32_t topic, block_filter filter,
                  const block_summary& summary) {
    const set_digest digest{block.header.records, {}};  // finish() sets the real digest.
    TRY(writer_->append(std::move(block), from_->footer.topics[topic], digest, std::move(filter)));
    writer_->keep_summary(summary);
    return {};
  }

  result<> finish() {
    const bool as_found = unread_records_ == 0
                              ? erased_ == held_->records
                              : erased_.count + unread_records_ == held_->records.count;
    if (!as_found) {
      return fail(errc::corruption,
                  "the removed records do not match the records that were found earlier");
    }
    set_digest left = from_->footer.digest;
    left.subtract(held_->records);
    TRY(writer_->set_totals(left, from_->footer.topics, shares_));
    auto published = to_.replaces.empty() ? writer_->publish() : writer_->replace(to_.replaces);
    if (!published) return published.error();
    auto opened = open_store_segment(fs_, to_.dir, published->name);
    if (!opened) {
      if (to_.replaces.empty()) (void)fs_.remove(to_.dir + "/" + published->name);
      // Report an I/O error, because this failure does not mean that the old file is corrupt.
      return fail(errc::io, opened.error().what);
    }
    made_ = std::make_shared<const store_segment>(std::move(*opened));
    return {};
  }

  env::filesystem& fs_;
  rewrite_target to_;
  segment_ptr from_;
  holding_ptr held_;
  std::optional<stored_filters> filters_;
  bool has_filters_ = false;
  loaded_summaries summaries_;
  std::shared_ptr<const stream_table> streams_;
  std::vector<stream_share> shares_;
  std::optional<column_maker> maker_;
  std::unique_ptr<store_segment_writer> writer_;
  std::uint32_t next_ = 0;
  set_digest erased_;
  std::uint64_t unread_records_ = 0;  // Records in fully erased, unread blocks.
  segment_ptr made_;
};

segment_rewrite::segment_rewrite(env::filesystem& fs, rewrite_target to, segment_ptr from,
                                 holding_ptr held)
    : work_(std::make_unique<work>(fs, std::move(to), std::move(from), std::move(held))) {}

segment_rewrite::~segment_rewrite() = default;
segment_rewrite::segment_rewrite(segment_rewrite&&) noexcept = default;

result<bool> segment_rewrite::step() {
  return work_->step();
}

const segment_ptr& segment_rewrite::made() const {
  return work_->made();
}

result<segment_ptr> write_without(env::filesystem& fs, rewrite_target to, segment_ptr from,
                                  erased_holding held) {
  segment_rewrite rewrite(fs, std::move(to), std::move(from),
                          std::make_shared<const erased_holding>(std::move(held)));
  while (true) {
    TRY_LET(const bool finished, rewrite.step());
    if (finished) return rewrite.made();
  }
}

}  // namespace oklog
