#include "oklog/store/consume.h"

#include <algorithm>
#include <cstring>
#include <deque>
#include <optional>
#include <string_view>
#include <tuple>

#include "oklog/base/assert.h"
#include "oklog/env/fs.h"
#include "oklog/record/merge.h"
#include "oklog/store/removal_plan.h"
#include "oklog/store/segment_erasure.h"
#include "oklog/store/slices.h"
#include "store/write/piece_writer.h"
#include "store/write/service_census.h"
#include "store/write/unconverted_files.h"

namespace oklog {

// One read-only file that is a view of bytes in memory, under any name: so that an ingest segment
// that came over the network is read by the same code as one on disk.
class view_filesystem final : public env::filesystem {
 public:
  // `bytes` must outlive every file opened here.
  explicit view_filesystem(std::string_view bytes) : bytes_(bytes) {}

  result<std::unique_ptr<env::file>> open_read(const std::string& path) override;
  result<std::unique_ptr<env::file>> create(const std::string& path) override;
  result<std::unique_ptr<env::file>> open_append(const std::string& path) override;
  result<> rename(const std::string& from, const std::string& to) override;
  result<> remove(const std::string& path) override;
  result<> sync_dir(const std::string& path) override;
  result<> make_dirs(const std::string& path) override;
  result<std::vector<env::dir_entry>> list(const std::string& path) override;
  result<bool> readable_by_others(const std::string& path) override;
  result<env::disk_space> space(const std::string& path) override;
  result<std::unique_ptr<env::file_lock>> lock(const std::string& path) override;

 private:
  std::string_view bytes_;
};

namespace {

// What is in memory at once: text, what a merge needs a record (its reference and half as much
// again to sort it) and a run, and blocks to be copied. What is beyond goes to pieces of its own.
constexpr std::uint64_t decoded_bytes_max = claim_raw_bytes_max + claim_raw_bytes_max / 4;
constexpr std::uint64_t bytes_a_record = 48;
constexpr std::uint64_t bytes_a_topic = 128;  // a block's own name for it, and its way to it
// A block of at least this much text is worth taking over as it is.
constexpr std::size_t copied_block_bytes_min = block_bytes_target * 3 / 4;

std::uint64_t decoded_bytes(const batch& b) {
  return b.text().capacity() + b.records() * bytes_a_record + b.runs().size() * sizeof(id_run) +
         b.topics().size() * bytes_a_topic;
}

// One topic, ids strictly ascending, one window: as a store segment wants its blocks.
bool is_in_store_order(const block_ref& ref, const block_columns& b) {
  if (b.topics.size() != 1 || window_of(ref.min) != window_of(ref.max)) return false;
  std::optional<ulid> last;
  for (const id_run& run : b.runs) {
    const ulid first = ulid::make(run.ms, run.stream, run.seq);
    if (last && first <= *last) return false;
    last = ulid::make(run.ms, run.stream, run.seq + run.count - 1);
  }
  return true;
}

// Neighbours in the merge lie anywhere in the decoded texts, and a record is short: its text is on
// its way from memory to the cache while those before it are written.
constexpr std::size_t fetched_ahead = 12;
constexpr std::size_t fetched_bytes_max = 256;  // the processor sees by itself where that leads

void fetch_text(const merge_ref& r, const std::vector<const batch*>& batches) {
  const char* const text = batches[r.batch]->text().data() + r.offset;
  const std::size_t size = std::min<std::size_t>(r.size(), fetched_bytes_max);
  for (std::size_t at = 0; at <= size; at += 64) __builtin_prefetch(text + at);
}

// A block of an input, and whether no other block of any input meets its range.
struct source_block {
  block_ref ref;
  std::size_t input = 0;
  bool alone = false;
};

// What the rules say about the new lines of one topic.
struct topic_terms {
  std::uint32_t shard = 0;   // with its class
  std::uint64_t oldest = 0;  // window; older lines are not stored
  const slice_plan* slices = nullptr;

  partition place(const ulid& id) const {
    const partition stamped{window_of(id), shard};
    if (slices == nullptr) return stamped;
    const std::uint32_t planned = slices->shard_of(id, shard_in_class(shard, 0));
    return {stamped.window, shard_in_class(planned, class_of(stamped))};
  }
};

partition partition_of(const merge_ref& ref, const std::vector<topic_terms>& terms) {
  return terms[ref.topic].place(ref.id);
}

// Records are written in this order.
using write_order = std::tuple<partition, std::string_view, ulid>;

// A block that needs no merge. It is decoded when it is written.
struct copied_block {
  encoded_block block;
  std::string topic;
  std::size_t input = 0;
  partition where;

  write_order order() const { return {where, topic, block.header.min}; }
};

// A block that a helper may decode.
struct decoding_block {
  std::string bytes;
  std::size_t input = 0;
  result<batch> records = batch();
};

// The labels of all inputs, for the questions of erasures.
class gathered_labels final : public file_labels {
 public:
  explicit gathered_labels(const stream_labels& all)
      : all_(std::make_shared<const stream_labels>(all)) {}
  result<std::shared_ptr<const stream_labels>> get() const override { return all_; }

 private:
  std::shared_ptr<const stream_labels> all_;
};

// One run of the job. Blocks that lie alone in their range, as those of one busy connection do, are
// checked and written whole; the others are decoded, merged and encoded once.
class consume_run {
 public:
  consume_run(env::filesystem& fs, data_directory& home, piece_placement placement, ulid unique,
              column_maker* maker, const keep_rules& rules, wall_time old_by,
              const erasures_in_force& erasures, const write_options& options)
      : home_(home),
        rules_(rules),
        old_by_(old_by),
        erasures_(erasures),
        ids_(unique),
        writer_(fs, home.path(), ids_, ~std::uint64_t{0}, std::move(placement), labels_, maker,
                options),
        decoders_(options.helpers) {}

  // `input` is borrowed until finish(), which frees its bytes as soon as it can.
  result<> take(consume_input& input);
  result<> finish();
  piece_writer& writer() { return writer_; }
  consumed& done() { return done_; }
  // Pieces are by service if they gain from that (L5). If so, the small pieces of windows before
  // `drafts_below` are written as drafts.
  void allow_sorting(service_sizes sizes, column_maker& maker, std::uint64_t drafts_below) {
    sorting_ = sizes;
    maker_ = &maker;
    drafts_below_ = drafts_below;
    census_.emplace(labels_, maker);
  }
  void slice_by(const slice_plan* plan) { slices_ = plan; }

 private:
  void find_lonely_blocks();
  result<> load(const source_block& from);
  result<bool> keep_whole(const source_block& from, std::string_view bytes);
  result<> collect_decoded();
  result<std::optional<batch>> count_decoded(result<batch> records, std::size_t input);
  result<> flush();
  topic_terms terms_of(std::string_view topic) const;
  void drop_too_old(merged& m, const std::vector<topic_terms>& terms);
  bool has_question_for(const ulid& min, const ulid& max) const;
  result<erased_records> find_late();
  void drop_erased(merged& m, const std::vector<const batch*>& batches,
                   const erased_records& listed);
  result<> write(const merged& m, const std::vector<topic_terms>& terms,
                 const std::vector<const batch*>& batches);
  result<> write_copied(copied_block& c);
  result<> choose_order(const merged& m);
  void choose_drafts(const merged& m, const std::vector<topic_terms>& terms);

  data_directory& home_;
  const keep_rules& rules_;
  wall_time old_by_;
  const erasures_in_force& erasures_;
  id_source ids_;
  stream_labels labels_;  // of all inputs
  piece_writer writer_;
  std::optional<service_sizes> sorting_;
  std::optional<service_census> census_;  // with sorting_
  column_maker* maker_ = nullptr;         // likewise
  std::uint64_t drafts_below_ = 0;
  consumed done_;
  std::vector<source_block> sources_;
  struct borrowed_input {
    consume_input* input;
    std::size_t blocks_left = 0;
  };
  std::vector<borrowed_input> inputs_;
  std::deque<batch> decoded_;
  std::vector<copied_block> copied_;
  std::uint64_t decoded_bytes_ = 0;
  std::string buffer_;
  std::optional<std::uint32_t> shard_;
  const slice_plan* slices_ = nullptr;
  std::deque<decoding_block> decoding_;
  env::work_queue decoders_;  // It works on `decoding_`, so it is destroyed first.
};

result<> consume_run::take(consume_input& input) {
  consumed_segment segment;
  segment.what = input.what;
  segment.hash = xxh3_128(input.bytes);
  segment.file_bytes = input.bytes.size();
  view_filesystem view(input.bytes);
  auto scanned = scan_ingest_segment(view, input.what.id, false);
  if (scanned) {
    segment.damaged_blocks = scanned->damaged_blocks + (scanned->tail_bytes > 0 ? 1 : 0);
    const std::uint32_t shard = scanned->trailer ? scanned->trailer->shard : 0;
    if (shard_.value_or(shard) != shard)
      return fail(errc::invalid, "the input segments belong to different shards");
    shard_ = shard;
    if (scanned->labels) {
      TRY_LET(const auto known, scanned->labels->get());
      labels_.add(*known);
    }
    for (block_ref& ref : scanned->blocks) {
      sources_.push_back({std::move(ref), done_.segments.size(), false});
    }
  } else if (scanned.error().code == errc::corruption) {
    segment.damaged_blocks = 1;
  } else {
    return std::move(scanned).error();  // of a newer version: not ours to throw away
  }
  done_.segments.push_back(std::move(segment));
  inputs_.push_back({&input, scanned ? scanned->blocks.size() : 0});
  return {};
}

void consume_run::find_lonely_blocks() {
  std::stable_sort(
      sources_.begin(), sources_.end(),
      [](const source_block& a, const source_block& b) { return a.ref.min < b.ref.min; });
  std::optional<ulid> reached;
  for (std::size_t i = 0; i < sources_.size(); ++i) {
    const block_ref& ref = sources_[i].ref;
    const bool after = !reached || *reached < ref.min;
    const bool last = i + 1 == sources_.size();
    sources_[i].alone = after && (last || ref.max < sources_[i + 1].ref.min);
    reached = std::max(reached.value_or(ulid_min), ref.max);
  }
}

// Reads one block: to be copied, or to be merged.
result<> consume_run::load(const source_block& from) {
  const auto bytes = read_block(from.ref, buffer_);
  if (!bytes && bytes.error().code != errc::corruption) return bytes.error();
  if (!bytes) {
    ++done_.segments[from.input].damaged_blocks;
    return {};
  }
  TRY_LET(const bool whole, keep_whole(from, *bytes));
  if (!whole) {
    decoding_.push_back({std::string(*bytes), from.input});
    decoders_.add(
        [block = &decoding_.back()] {
          block->records = decode_block(block->bytes, text_check::whole);
        },
        from.ref.raw_bytes < shared_block_bytes_min);
  }
  if (decoders_.is_full()) {
    TRY(collect_decoded());
  }
  if (decoded_bytes_ < decoded_bytes_max) return {};
  return flush();
}

// Moves the oldest block of `decoding_` to `decoded_`.
result<> consume_run::collect_decoded() {
  decoders_.finish_oldest();
  decoding_block block = std::move(decoding_.front());
  decoding_.pop_front();
  TRY_LET(std::optional<batch> records, count_decoded(std::move(block.records), block.input));
  if (!records) return {};
  decoded_bytes_ += decoded_bytes(*records);
  decoded_.push_back(std::move(*records));
  return {};
}

// False if the block has to be merged.
result<bool> consume_run::keep_whole(const source_block& from, std::string_view bytes) {
  if (!from.alone || from.ref.raw_bytes < copied_block_bytes_min) return false;
  const block_ref& ref = from.ref;
  if (erasures_.listed->meets(ref.min, ref.max, ref.topic) || has_question_for(ref.min, ref.max))
    return false;
  const auto ids = decode_columns(bytes);
  if (!ids || !is_in_store_order(from.ref, *ids)) return false;
  const topic_terms terms = terms_of(ids->topics.front());
  const partition where = terms.place(ref.min);
  if (where.window < terms.oldest || where != terms.place(ref.max)) return false;
  copied_block copy{{std::string(bytes), {}}, ids->topics.front(), from.input, where};
  TRY_LET(copy.block.header,
          read_block_header(bytes.substr(0, from.ref.header_frame_bytes), from.ref.offset));
  if (census_) {
    for (const id_run& run : ids->runs) census_->add_stream(copy.topic, run.stream);
    census_->add_encoded_lines(copy.topic, bytes);
    census_->add_text_size(ref.raw_bytes);
  }
  decoded_bytes_ += bytes.size();
  copied_.push_back(std::move(copy));
  return true;
}

// Counts the records of a block. Nothing if it is damaged, which is counted, too.
result<std::optional<batch>> consume_run::count_decoded(result<batch> records, std::size_t input) {
  consumed_segment& segment = done_.segments[input];
  if (!records && records.error().code != errc::corruption) return std::move(records).error();
  if (!records) {
    ++segment.damaged_blocks;
    return std::optional<batch>();
  }
  segment.records += records->records();
  done_.records_in += records->records();
  return std::optional(std::move(*records));
}

topic_terms consume_run::terms_of(std::string_view topic) const {
  return {shard_in_class(shard_.value_or(0), rules_.class_for(topic)),
          oldest_window(old_by_, rules_.of(topic).longest()), slices_};
}

void consume_run::drop_too_old(merged& m, const std::vector<topic_terms>& terms) {
  if (std::ranges::all_of(terms, [](const topic_terms& t) { return t.oldest == 0; })) return;
  done_.too_old += std::erase_if(m.refs, [&](const merge_ref& ref) {
    const std::uint64_t window = window_of(ref.id);
    if (window >= terms[ref.topic].oldest) return false;
    std::uint64_t& below = done_.too_old_below[std::string(m.topics[ref.topic])];
    below = std::max(below, window + 1);
    return true;
  });
}

bool consume_run::has_question_for(const ulid& min, const ulid& max) const {
  return std::ranges::any_of(erasures_.each,
                             [&](const erasure_in_force& e) { return asks_about(e, min, max); });
}

// Rule E2: the decoded records that are on no list, and that a question matches.
result<erased_records> consume_run::find_late() {
  std::vector<block_ref> blocks;
  std::shared_ptr<const file_labels> labels;
  for (const batch& b : decoded_) {
    if (b.empty() || !has_question_for(b.min(), b.max())) continue;
    if (!labels) labels = std::make_shared<gathered_labels>(labels_);
    block_ref& ref = blocks.emplace_back();
    ref.min = b.min();
    ref.max = b.max();
    ref.records = b.records();
    ref.raw_bytes = static_cast<std::uint32_t>(b.bytes());
    ref.memory = std::shared_ptr<const batch>(labels, &b);  // borrowed
    ref.labels = labels;
  }
  late_records found;
  TRY(ask_questions(blocks, erasures_.each, *erasures_.listed, found));
  std::vector<record_key> all;
  for (const auto& [erasure, keys] : found) {
    all.insert(all.end(), keys.begin(), keys.end());
    std::vector<record_key>& late = done_.late[erasure];
    late.insert(late.end(), keys.begin(), keys.end());
  }
  return erased_records(std::move(all));
}

void consume_run::drop_erased(merged& m, const std::vector<const batch*>& batches,
                              const erased_records& listed) {
  const auto meets = [&](const batch* b) {
    return !b->empty() && listed.meets(b->min(), b->max());
  };
  if (std::ranges::none_of(batches, meets)) return;
  done_.erased += std::erase_if(
      m.refs, [&](const merge_ref& ref) { return listed.has(view(m, ref, batches)); });
}

// Merges and writes what is decoded, between what is copied, and frees both.
result<> consume_run::flush() {
  while (!decoding_.empty()) {
    TRY(collect_decoded());
  }
  std::vector<const batch*> batches;
  batches.reserve(decoded_.size());
  for (const batch& b : decoded_) batches.push_back(&b);
  merged m = merge(batches);
  std::vector<topic_terms> terms;
  terms.reserve(m.topics.size());
  for (const auto& topic : m.topics) terms.push_back(terms_of(topic));
  drop_too_old(m, terms);
  TRY_LET(const erased_records late, find_late());
  drop_erased(m, batches, *erasures_.listed);
  drop_erased(m, batches, late);
  done_.records_out += m.refs.size();
  done_.dropped += m.equal_dropped;
  done_.conflicts += m.conflicts;
  const auto earlier_partition = [&terms](const merge_ref& a, const merge_ref& b) {
    return partition_of(a, terms) < partition_of(b, terms);
  };
  // Nearly always one partition; the order within each is kept.
  if (!std::is_sorted(m.refs.begin(), m.refs.end(), earlier_partition)) {
    std::stable_sort(m.refs.begin(), m.refs.end(), earlier_partition);
  }
  std::sort(copied_.begin(), copied_.end(),
            [](const copied_block& a, const copied_block& b) { return a.order() < b.order(); });
  TRY(choose_order(m));
  choose_drafts(m, terms);
  TRY(write(m, terms, batches));
  TRY(writer_.finish());
  decoded_.clear();
  copied_.clear();
  decoded_bytes_ = 0;
  return {};
}

result<> consume_run::choose_order(const merged& m) {
  if (!census_) return {};
  const merge_ref* last = nullptr;
  for (const merge_ref& ref : m.refs) {
    if (last == nullptr || last->topic != ref.topic || last->id.stream() != ref.id.stream())
      census_->add_stream(m.topics[ref.topic], ref.id.stream());
    last = &ref;
  }
  for (const batch& b : decoded_) census_->add_lines(b);
  TRY_LET(const bool sorts, census_->decide(home_));
  if (sorts) writer_.sort_by_service(*sorting_);
  writer_.keep_time_order(!census_->separates_records());
  return {};
}

void consume_run::choose_drafts(const merged& m, const std::vector<topic_terms>& terms) {
  if (drafts_below_ == 0 || !writer_.sorting()) return;
  std::map<partition, std::uint64_t> text;
  for (const merge_ref& ref : m.refs) text[partition_of(ref, terms)] += ref.size() + 1;
  for (const copied_block& c : copied_) text[c.where] += c.block.header.raw_bytes;
  std::set<partition> drafts;
  for (const auto& [where, bytes] : text) {
    if (where.window < drafts_below_ && bytes < draft_bytes_max) drafts.insert(where);
  }
  writer_.write_drafts_of(std::move(drafts));
}

result<> consume_run::write_copied(copied_block& c) {
  TRY_LET(std::optional<batch> records,
          count_decoded(decode_block(c.block.bytes, text_check::whole), c.input));
  if (!records) return {};
  done_.records_out += records->records();
  decoded_block whole{std::move(c.block), std::move(*records), {}};
  return writer_.add_block(whole, c.where);
}

result<> consume_run::write(const merged& m, const std::vector<topic_terms>& terms,
                            const std::vector<const batch*>& batches) {
  std::vector<std::uint32_t> unwritten(batches.size());
  for (const merge_ref& ref : m.refs) ++unwritten[ref.batch];
  auto copy = copied_.begin();
  for (std::size_t i = 0; i < m.refs.size(); ++i) {
    const merge_ref& ref = m.refs[i];
    if (i + fetched_ahead < m.refs.size()) fetch_text(m.refs[i + fetched_ahead], batches);
    const partition where = partition_of(ref, terms);
    while (copy != copied_.end() &&
           copy->order() < write_order(where, m.topics[ref.topic], ref.id)) {
      TRY(write_copied(*copy++));
    }
    TRY(writer_.add(view(m, ref, batches), where));
    // Freeing the text early makes room for the blocks that are being built.
    if (--unwritten[ref.batch] == 0) (void)std::move(decoded_[ref.batch]).take_text();
  }
  while (copy != copied_.end()) {
    TRY(write_copied(*copy++));
  }
  return {};
}

result<> consume_run::finish() {
  if (!labels_.empty()) {
    TRY(home_.allow_labels());
  }
  if (!rules_.topics().empty()) {
    TRY(home_.allow_classes());
  }
  store_footer largest;  // No file that this job writes has more text.
  largest.by_service = true;
  for (const source_block& s : sources_) largest.raw_bytes += s.ref.raw_bytes;
  // The blocks of a ripe file may never be encoded again.
  if (sorting_ && sorting_->is_ripe(largest)) maker_->expect_merges({});
  find_lonely_blocks();
  for (const source_block& s : sources_) {
    TRY(load(s));
    borrowed_input& from = inputs_[s.input];
    if (--from.blocks_left == 0) from.input->bytes = std::string();
  }
  TRY(flush());
  std::uint64_t published = 0;
  for (const auto& p : writer_.published()) {
    published += p.footer.digest.count;
    done_.pieces.push_back({p.name, p.footer.partition, p.footer.piece_hash(), p.footer.write_set});
  }
  done_.written_bytes = writer_.written_bytes();
  done_.label_conflicts = labels_.conflicts();
  // K8: nothing may have gone missing between what was read and what is on disk.
  const std::uint64_t left_out = done_.dropped + done_.too_old + done_.erased;
  if (published != done_.records_out || done_.records_in != done_.records_out + left_out) {
    return fail(errc::corruption,
                "merging ingest segments: the number of lines read does not match the number "
                "written or dropped");
  }
  return {};
}

}  // namespace

result<ingest_summary> summarize_ingest_segment(std::string_view bytes) {
  view_filesystem view(bytes);
  TRY_LET(const ingest_segment_contents contents, scan_ingest_segment(view, "fetched", false));
  ingest_summary summary;
  summary.shard = contents.trailer ? contents.trailer->shard : 0;
  summary.raw_bytes = contents.raw_bytes;
  summary.records = contents.records;
  return summary;
}

consume_job::consume_job(env::filesystem& fs, data_directory& home, ulid unique,
                         store_placement placement, std::vector<consume_input> inputs)
    : fs_(&fs),
      home_(&home),
      placement_(std::move(placement)),
      unique_(unique),
      inputs_(std::move(inputs)) {}

void consume_job::run() {
  const auto holders = [this](const partition& where) {
    return write_set(where, placement_.accepting, placement_.factor, placement_.sites);
  };
  consume_run run(*fs_, *home_, {holders, home_->id()}, unique_, maker_.get(), rules_, old_by_,
                  *erasures_, writing_);
  const auto all = [&]() -> result<> {
    if (sorting_) run.allow_sorting(*sorting_, *maker_, drafts_below_);
    run.slice_by(slices_.get());
    for (consume_input& input : inputs_) {
      TRY(run.take(input));
    }
    TRY(run.finish());
    TRY_LET(opened_, open_published(*fs_, home_->path(), run.writer().published()));
    return {};
  };
  const result<> ended = all();
  inputs_.clear();
  if (ended) {
    done_ = std::move(run.done());
    return;
  }
  opened_.clear();
  done_ = with_context("consume", run.writer().abandon(ended.error()));
}

namespace {

error read_only() {
  return fail(errc::invalid, "a view of bytes in memory is read-only");
}

class view_file final : public env::file {
 public:
  explicit view_file(std::string_view bytes) : bytes_(bytes) {}

  result<> append(std::string_view) override { return read_only(); }
  result<std::size_t> read_at(std::uint64_t offset, char* out, std::size_t size) override {
    if (offset >= bytes_.size()) return std::size_t{0};
    const std::size_t at = static_cast<std::size_t>(offset);
    const std::size_t n = std::min(size, bytes_.size() - at);
    if (n > 0) std::memcpy(out, bytes_.data() + at, n);
    return n;
  }
  result<std::uint64_t> size() override { return std::uint64_t{bytes_.size()}; }
  result<> sync() override { return read_only(); }
  result<> truncate(std::uint64_t) override { return read_only(); }
  result<> preallocate(std::uint64_t) override { return read_only(); }

 private:
  std::string_view bytes_;
};

}  // namespace

result<std::unique_ptr<env::file>> view_filesystem::open_read(const std::string&) {
  return std::unique_ptr<env::file>(std::make_unique<view_file>(bytes_));
}
result<std::unique_ptr<env::file>> view_filesystem::create(const std::string&) {
  return read_only();
}
result<std::unique_ptr<env::file>> view_filesystem::open_append(const std::string&) {
  return read_only();
}
result<> view_filesystem::rename(const std::string&, const std::string&) {
  return read_only();
}
result<> view_filesystem::remove(const std::string&) {
  return read_only();
}
result<> view_filesystem::sync_dir(const std::string&) {
  return read_only();
}
result<> view_filesystem::make_dirs(const std::string&) {
  return read_only();
}
result<std::vector<env::dir_entry>> view_filesystem::list(const std::string&) {
  return read_only();
}
result<bool> view_filesystem::readable_by_others(const std::string&) {
  return read_only();
}

result<env::disk_space> view_filesystem::space(const std::string&) {
  return read_only();
}
result<std::unique_ptr<env::file_lock>> view_filesystem::lock(const std::string&) {
  return read_only();
}

}  // namespace oklog
