#include "store/write/piece_writer.h"

#include <algorithm>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/query/fields.h"

namespace oklog {
namespace {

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
                           const stream_labels& labels, column_maker* maker,
                           const write_options& options)
    : fs_(&fs),
      dir_(std::move(dir)),
      ids_(&ids),
      file_bytes_max_(file_bytes_max),
      placement_(std::move(placement)),
      labels_(&labels),
      maker_(maker),
      disabled_(options.disabled),
      work_(options.helpers) {}

void piece_writer::sort_by_service(service_sizes sizes, std::vector<file_cut> cuts) {
  ASSERT(maker_ != nullptr && !where_, "L3: whole files are by service, and only with columns");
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
  const bool new_file = at_cut || where != where_;
  if (!new_file && topic == topic_) return {};
  TRY(flush_block());
  std::erase_if(cuts_, is_passed);
  pending_.source = topic_ = topic;
  where_ = where;
  begins_file_ = begins_file_ || new_file;
  return {};
}

result<> piece_writer::add(const record_view& r, const partition& where) {
  TRY(move_to(where, r.topic, r.id));
  filling_block& block = sorter_ ? sorter_->block_for(r) : pending_;
  if (!block.records.empty() && ends_before(block.records, r, block.for_columns)) {
    TRY(write(block));
    std::swap(block.records, spare_);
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
  TRY(keeps_time_order_ ? flush_block() : write(pending_));
  auto task = std::make_unique<block_task>();
  task->records = std::move(block.records);
  task->source = source;
  task->copy = std::move(block.encoded);
  task->copied_ids = std::move(block.details.ids);
  if (block.find_indexes) task->indexes = block.find_indexes();
  ++copied_blocks_;
  if (!task->indexes.filter.words.empty() && (task->indexes.summary || !sorter_)) ++reused_indexes_;
  TRY(submit(std::move(task)));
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
                                            : is_valid_for("level", rules);
  }
  if (sorter_ && !block.records.lengths().empty()) return header.packed_ids;  // L4
  return maker_ == nullptr || !source || !maker_->wants(block.records, *source);
}

result<> piece_writer::flush_block() {
  if (!sorter_) return write(pending_);
  return sorter_->drain([this](filling_block& block) { return write(block); });
}

result<> piece_writer::write(filling_block& block) {
  if (block.records.empty()) return {};
  auto task = std::make_unique<block_task>();
  task->records = std::exchange(block.records, batch());
  task->source = block.source;
  task->is_long = block.for_columns;
  if (block.for_columns && !writes_draft()) {
    task->attempt = maker_->begin_attempt(block.source);
    // A merge would encode so short a block again.
    task->attempt->defers_templates =
        sizes_ && task->records.bytes() < sizes_->long_block() && maker_->expects_merge(*where_);
  }
  return submit(std::move(task));
}

result<> piece_writer::submit(std::unique_ptr<block_task> task) {
  task->needs_summary = sorter_ && !writes_draft();
  if (task->needs_summary && !task->indexes.summary)
    task->formats = level_formats_of(task->records, *labels_);
  task->packs_ids = sorter_.has_value();
  task->needs_shares = !labels_->empty();
  task->disabled = disabled_;
  block_task* const queued = task.get();
  tasks_.push_back({std::move(task), *where_, std::exchange(begins_file_, false)});
  const bool goes_to_open_file = sorter_ && std::ranges::none_of(tasks_, &queued_task::begins_file);
  queued->needs_patterns = shapes_ && (shapes_->wants_more() || !goes_to_open_file);
  work_.add([queued, maker = maker_] { queued->run(maker); },
            queued->records.bytes() < shared_block_bytes_min);
  return work_.is_full() ? write_oldest() : result<>();
}

result<> piece_writer::write_oldest() {
  work_.finish_oldest();
  const auto [task, where, begins_file] = std::move(tasks_.front());
  tasks_.pop_front();
  if (task->attempt) maker_->end_attempt(*task->source, *task->attempt);
  TRY(task->outcome);
  if (begins_file) {
    TRY(open(where));
  }
  if (maker_ != nullptr && task->source && !task->blocks.front().encoded.header.columnar) {
    maker_->note_text(*task->source, task->records.bytes());
  }
  for (finished_block& block : task->blocks) {
    TRY(append(std::move(block), task->records.topics().front(), where));
  }
  if (task->copy) return {};
  encoded_blocks_ += task->blocks.size();
  spare_ = std::move(task->records);
  spare_.clear();
  return {};
}

// A file is closed before the block that would make it too large.
result<> piece_writer::append(finished_block block, const std::string& topic,
                              const partition& where) {
  const std::size_t size = block.encoded.bytes.size() + block.filter.bytes();
  if (!writer_->empty() && writer_->file_bytes() + size > file_bytes_max_) {
    TRY(open(where));
  }
  if (shapes_) shapes_->add(block.patterns);
  TRY(writer_->append(std::move(block.encoded), topic, block.digest, std::move(block.filter),
                      block.shares));
  writer_->keep_summary(block.summary);
  return {};
}

result<> piece_writer::open(const partition& where) {
  TRY(publish());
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
  while (!tasks_.empty()) {
    TRY(write_oldest());
  }
  where_.reset();
  return publish();
}

error piece_writer::abandon(error why) {
  work_.clear();
  tasks_.clear();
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
