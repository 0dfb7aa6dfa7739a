#include "store/write/piece_writer.h"

#include <algorithm>

#include "oklog/base/assert.h"
#include "oklog/query/fields.h"
#include "store/summary/summarize.h"
#include "store/write/column_maker.h"

namespace oklog {
namespace {

// Records of one ULID stay in one block, so that the ranges of neighbours never touch, unless a
// reader would refuse so large a block. REQUIRES: `block` is not empty.
bool ends_before(const batch& block, const record_view& next, bool columnar) {
  const std::size_t size = block.bytes() + next.text.size() + 1;
  const bool full = columnar
                        ? size > columns::text_bytes_target || block.records() >= columns::lines_max
                        : size > block_bytes_target;
  return (full && next.id != block.max()) || size > block_bytes_max;
}

// Calls fn(record) for each one until it fails.
template <class Fn>
result<> try_each(const batch& records, Fn&& fn) {
  result<> done;
  records.for_each([&](const record_view& r) {
    if (done) done = fn(r);
  });
  return done;
}

}  // namespace

piece_writer::piece_writer(env::filesystem& fs, std::string dir, id_source& ids,
                           std::uint64_t file_bytes_max, piece_placement placement,
                           const stream_labels& labels, column_maker* maker)
    : fs_(&fs),
      dir_(std::move(dir)),
      ids_(&ids),
      file_bytes_max_(file_bytes_max),
      placement_(std::move(placement)),
      labels_(&labels),
      maker_(maker) {}

void piece_writer::sort_by_service(service_sizes sizes, std::vector<file_cut> cuts) {
  ASSERT(maker_ != nullptr && !writer_, "L3: whole files are by service, and only with columns");
  sizes_ = sizes;
  sorter_.emplace(sizes.own_block, *labels_, *maker_);
  cuts_ = std::move(cuts);
  file_bytes_max_ = UINT64_MAX;
}

bool piece_writer::is_cut(std::string_view topic, const block_header& block) const {
  return std::ranges::any_of(cuts_, [&](const file_cut& cut) {
    return cut.topic == topic && block.min < cut.id && cut.id <= block.max;
  });
}

// Closes the blocks and the file that end before this record.
result<> piece_writer::move_to(const partition& where, std::string_view topic, const ulid& id) {
  const auto is_passed = [&](const file_cut& cut) {
    return cut.topic == topic ? cut.id <= id : cut.topic < topic;
  };
  const bool at_cut = !cuts_.empty() && is_passed(cuts_.front());
  const bool new_file = at_cut || !writer_ || where != where_;
  if (!new_file && topic == topic_) return {};
  TRY(flush_block());
  std::erase_if(cuts_, is_passed);
  pending_.source = topic_ = topic;
  return new_file ? open(where) : result<>();
}

result<> piece_writer::add(const record_view& r, const partition& where) {
  TRY(move_to(where, r.topic, r.id));
  filling_block& block = sorter_ ? sorter_->block_for(r) : pending_;
  if (!block.records.empty() && ends_before(block.records, r, block.for_columns)) {
    TRY(write(block));
  }
  if (block.records.empty()) {
    block.for_columns = maker_ != nullptr && !block.line_feeds && !writes_draft() &&
                        maker_->is_worth_trying(block.source);
  }
  block.records.add(r);
  return sorter_ && sorter_->is_full() ? flush_block() : result<>();
}

result<> piece_writer::add_block(decoded_block& block, const partition& where) {
  TRY_LET(const bool copied, copy_block(block, where));
  if (copied) return {};
  return try_each(block.records, [&](const record_view& r) { return add(r, where); });
}

result<bool> piece_writer::copy_block(decoded_block& block, const partition& where,
                                      bool mixed_too) {
  const batch& records = block.records;
  const std::string& topic = records.topics().front();
  const std::optional<std::string> source = sorter_ ? only_service(records, *labels_) : topic;
  if ((!source && !mixed_too) || !keeps_form(block, source)) return false;
  TRY(move_to(where, topic, records.min()));
  TRY(write(pending_));
  if (maker_ != nullptr && source && !block.encoded.header.columnar)
    maker_->note_text(*source, records.bytes());
  ++copied_blocks_;
  TRY(append(std::move(block.encoded), records, block.details.ids));
  return true;
}

bool piece_writer::keeps_form(const decoded_block& block,
                              const std::optional<std::string>& source) {
  const block_header& header = block.encoded.header;
  if (header.packed_ids && !sorter_) return false;  // nothing of that format may stay (L3)
  if (header.columnar && maker_ == nullptr) return false;
  if (header.columnar) {
    // Blocks with older field rules are encoded again, which gives them current levels.
    const std::uint32_t rules = block.details.rules;
    return rules == columns::template_rules ? maker_->allows_templates()
                                            : has_valid_line_levels(rules);
  }
  if (sorter_ && !block.records.lengths().empty()) return header.packed_ids;  // L4
  return maker_ == nullptr || !source || !maker_->wants(block.records, *source);
}

result<> piece_writer::flush_block() {
  if (!sorter_) return write(pending_);
  return sorter_->drain([this](filling_block& block) { return write(block); });
}

result<> piece_writer::write(filling_block& block) {
  batch& records = block.records;
  if (records.empty()) return {};
  const bool encodes = block.for_columns && !writes_draft();
  auto columnar = encodes ? maker_->make(records, block.source) : std::nullopt;
  if (columnar) {
    ++encoded_blocks_;
    TRY(append(std::move(*columnar), records, maker_->ids()));
  } else {
    if (maker_ != nullptr) maker_->note_text(block.source, records.bytes());
    TRY(block.for_columns ? write_as_text(records) : write_text_block(records));
  }
  records.clear();
  return {};
}

// In blocks of the usual size.
result<> piece_writer::write_as_text(const batch& records) {
  batch part;
  TRY(try_each(records, [&](const record_view& r) -> result<> {
    if (!part.empty() && ends_before(part, r, false)) {
      TRY(write_text_block(part));
      part.clear();
    }
    part.add(r);
    return {};
  }));
  return write_text_block(part);
}

result<> piece_writer::write_text_block(const batch& records) {
  ++encoded_blocks_;
  // The labels go to the file's index.
  return append(encode_block(records, block_compression_level, {}), records, {});
}

// A file is closed before the block that would make it too large.
result<> piece_writer::append(encoded_block block, const batch& records,
                              std::span<const columns::text_span> ids) {
  const std::string& topic = records.topics().front();
  set_digest digest;
  records.for_each([&digest](const record_view& r) { digest.add(r); });
  block_filter filter = build_filter(records.text(), block.bytes.size(), ids);
  const bool summarizes = sorter_ && !writes_draft();
  TRY_LET(const block_summary summary, summarizes ? summarize(block, records) : block_summary());
  const std::size_t size = block.bytes.size() + filter.bytes();
  if (!writer_->empty() && writer_->file_bytes() + size > file_bytes_max_) {
    TRY(open(where_));
  }
  if (shapes_) shapes_->add(records);
  std::vector<stream_share> shares;
  if (!labels_->empty()) shares = shares_of(records);
  TRY(writer_->append(std::move(block), topic, digest, std::move(filter), shares));
  writer_->keep_summary(summary);
  return {};
}

result<> piece_writer::open(const partition& where) {
  TRY(publish());
  where_ = where;
  std::vector<std::string> holders = placement_.write_set(where);
  ASSERT(!holders.empty(), "a piece is written for somebody");
  const std::string& self = placement_.self;
  staged_ = !self.empty() && std::find(holders.begin(), holders.end(), self) == holders.end();
  TRY_LET(writer_,
          store_segment_writer::create(*fs_, dir_, where, std::move(holders), ids_->next()));
  writer_->label(*labels_);
  if (sorter_) writer_->set_by_service();
  return {};
}

result<> piece_writer::publish() {
  if (!writer_) return {};
  std::unique_ptr<store_segment_writer> writer = std::move(writer_);
  if (writer->empty()) return {};
  if (shapes_) shapes_->finish(*writer);
  TRY_LET(auto published, staged_ ? writer->stage() : writer->publish());
  written_bytes_ += published.file_bytes;
  published_.push_back(std::move(published));
  return {};
}

result<> piece_writer::finish() {
  TRY(flush_block());
  return publish();
}

error piece_writer::abandon(error why) {
  writer_.reset();
  for (const auto& p : published_) {
    const auto removed = fs_->remove(dir_ + "/" + p.name);
    if (!removed) why.what += "; the file could not be removed: " + removed.error().what;
  }
  published_.clear();
  return why;
}

result<std::vector<segment_ptr>> open_published(
    env::filesystem& fs, const std::string& dir,
    const std::vector<store_segment_writer::published>& published) {
  std::vector<segment_ptr> opened;
  for (const auto& p : published) {
    TRY_LET(store_segment segment, open_store_segment(fs, dir, p.name));
    opened.push_back(std::make_shared<const store_segment>(std::move(segment)));
  }
  return opened;
}

}  // namespace oklog
