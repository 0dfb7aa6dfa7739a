#include "oklog/segment/ingest_segment.h"

#include <algorithm>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "oklog/segment/file_header.h"
#include "segment/file_window.h"
#include "segment/frames.h"
#include "segment/ingest_labels.h"

namespace oklog {

namespace {

// The flush trailer: see docs/dev/format.md.
constexpr std::size_t trailer_bytes = flush_trailer_bytes;
constexpr std::uint16_t trailer_version = 1;
constexpr std::size_t trailer_at_offset = 40;
constexpr std::size_t trailer_at_hash = trailer_bytes - 8;

std::string put_trailer(const flush_trailer& t, std::uint64_t offset) {
  std::string out;
  put_int(out, about_magic);
  put_int(out, static_cast<std::uint32_t>(trailer_bytes - frame_prefix_bytes));
  out.append(trailer_tag);
  put_int(out, trailer_version);
  put_int(out, std::uint16_t{0});
  put_int(out, t.shard);
  put_int(out, t.blocks);
  put_int(out, t.records);
  put_int(out, t.raw_bytes);
  put_int(out, offset);
  put_int(out, std::uint64_t{0});
  put_int(out, xxh3_64(out, offset));
  ASSERT(out.size() == trailer_bytes, "size of the trailer");
  return out;
}

// Nothing unless these bytes are an intact trailer that was written for `offset`.
std::optional<flush_trailer> read_trailer(std::string_view bytes, std::uint64_t offset) {
  if (bytes.size() < trailer_bytes) return std::nullopt;
  bytes_reader in(bytes.substr(0, trailer_bytes));
  const bool ours = in.take_int<std::uint32_t>() == about_magic &&
                    in.take_int<std::uint32_t>() == trailer_bytes - frame_prefix_bytes &&
                    in.take(trailer_tag.size()) == trailer_tag &&
                    in.take_int<std::uint16_t>() == trailer_version &&
                    in.take_int<std::uint16_t>() == 0;
  if (!ours) return std::nullopt;
  flush_trailer t;
  t.shard = in.take_int<std::uint32_t>();
  t.blocks = in.take_int<std::uint32_t>();
  t.records = in.take_int<std::uint64_t>();
  t.raw_bytes = in.take_int<std::uint64_t>();
  if (in.take_int<std::uint64_t>() != offset) return std::nullopt;
  if (get_int<std::uint64_t>(bytes.data() + trailer_at_hash) !=
      xxh3_64(bytes.substr(0, trailer_at_hash), offset)) {
    return std::nullopt;
  }
  return t;
}

// Whether these bytes are the remains of a damaged trailer.
bool was_trailer(std::string_view bytes, std::uint64_t offset) {
  if (bytes.size() < trailer_bytes) return false;
  const std::string expected = put_trailer({}, offset);
  const auto same = [&](std::size_t at) { return bytes.substr(at, 8) == expected.substr(at, 8); };
  return same(0) + same(8) + same(trailer_at_offset) >= 2;
}

}  // namespace

namespace {

block_ref ref_of(const block_header& h, std::uint64_t offset,
                 const std::shared_ptr<data_file>& file) {
  block_ref r;
  r.min = h.min;
  r.max = h.max;
  r.records = h.records;
  r.raw_bytes = h.raw_bytes;
  r.file = file;
  r.offset = offset;
  r.header_frame_bytes = h.header_frame_bytes;
  r.text_frame_bytes = h.text_frame_bytes;
  return r;
}

}  // namespace

result<std::unique_ptr<ingest_segment_writer>> ingest_segment_writer::create(
    env::filesystem& fs, const std::string& dir, const std::string& name,
    std::uint64_t preallocate_bytes) {
  const std::string path = dir + "/" + name;
  std::unique_ptr<ingest_segment_writer> w(new ingest_segment_writer);
  w->file_ = std::make_shared<data_file>();
  w->file_->path = path;
  w->labels_ = std::make_shared<ingest_labels>(w->file_);
  auto created = fs.create(path);
  if (!created) return with_context(path, created.error());
  w->file_->file = std::move(*created);
  auto ready = w->file_->file->preallocate(preallocate_bytes);
  if (ready) ready = w->append_bytes(file_header(segment_kind::ingest));
  // At once: were the sync of another's name in the directory to fail before ours, ours would be
  // dropped with it, and the next sync would succeed all the same.
  if (ready) ready = fs.sync_dir(dir);
  if (!ready) {
    // A file without records: nothing is lost with it, and a failure to remove it is recovery's.
    (void)fs.remove(path);
    return with_context(path, ready.error());
  }
  return w;
}

result<> ingest_segment_writer::append_bytes(std::string_view bytes) {
  auto appended = file_->file->append(bytes);
  if (!appended) return take_back(appended.error());
  size_ += bytes.size();
  return {};
}

// What was half written would lie between good blocks.
error ingest_segment_writer::take_back(const error& why) {
  auto cut = file_->file->truncate(size_);
  if (!cut) poisoned_ = true;
  return with_context(file_->path, why);
}

result<std::vector<block_ref>> ingest_segment_writer::append(
    const std::vector<encoded_block*>& blocks) {
  ASSERT(!finished_, "a finished segment is appended to");
  if (poisoned_)
    return fail(errc::io, file_->path + ": cannot write to the file after a failed sync");
  std::vector<block_ref> refs;
  refs.reserve(blocks.size());
  flush_trailer sum = totals_;
  std::uint64_t offset = size_;
  for (encoded_block* b : blocks) {
    place_block(b->bytes, offset, synced_);
    auto appended = file_->file->append(b->bytes);
    if (!appended) return take_back(appended.error());
    refs.push_back(ref_of(b->header, offset, file_));
    refs.back().labels = labels_;
    offset += b->bytes.size();
    ++sum.blocks;
    sum.records += b->header.records;
    sum.raw_bytes += b->header.raw_bytes;
  }
  size_ = offset;
  totals_ = sum;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    const block_ref& r = refs[i];
    if (has_labels(blocks[i]->bytes)) labels_->add(r.offset, r.header_frame_bytes);
  }
  return refs;
}

result<std::vector<block_ref>> ingest_segment_writer::append(std::vector<encoded_block> blocks) {
  std::vector<encoded_block*> all;
  all.reserve(blocks.size());
  for (encoded_block& b : blocks) all.push_back(&b);
  return append(all);
}

result<> ingest_segment_writer::sync() {
  if (poisoned_)
    return fail(errc::io, file_->path + ": cannot sync the file again after a failed sync");
  if (synced_ == size_) return {};
  const std::uint64_t size = size_;
  const auto done = file_->file->sync();
  if (!done) {
    poisoned_ = true;
    // What was preallocated goes back at once: the next file wants as much. Where that fails, too,
    // it goes with the file.
    (void)file_->file->truncate(size_);
    return with_context(file_->path, done.error());
  }
  synced_ = size;
  return {};
}

result<> ingest_segment_writer::finish(std::uint32_t shard) {
  ASSERT(!finished_, "a segment is finished twice");
  TRY(sync());
  totals_.shard = shard;
  TRY(append_bytes(put_trailer(totals_, size_)));
  // Gives back what was preallocated and not used: a segment may wait for long, beside many.
  auto trimmed = file_->file->truncate(size_);
  if (!trimmed) return with_context(file_->path, trimmed.error());
  finished_ = true;
  return sync();
}

namespace {

constexpr std::size_t damage_sentences_max = 100;

struct bad_piece {
  std::uint64_t offset;
  std::string why;
};

struct block_header_place {
  std::uint64_t offset;
  std::uint32_t bytes;
};

// Walks one file. A block counts only where its header was written for the very offset at which it
// lies: what looks like a block within another's text does not.
class scanner {
 public:
  scanner(env::file& file, std::uint64_t file_bytes, bool fully)
      : window_(file, file_bytes), file_bytes_(file_bytes), fully_(fully) {}

  result<> walk() {
    std::uint64_t at = file_header_bytes;
    while (at < file_bytes_ && !trailer_) {
      TRY_LET(const std::uint64_t next, step(at));
      at = next;
    }
    if (at < file_bytes_) bad_.push_back({at, "unexpected data after the flush trailer"});
    return look_for_lost_trailer();
  }

  ingest_segment_contents contents(const std::shared_ptr<data_file>& file) && {
    ingest_segment_contents c;
    c.file_bytes = file_bytes_;
    std::uint64_t tail = file_bytes_;
    for (const bad_piece& b : bad_) {
      if (b.offset < synced_) {
        ++c.damaged_blocks;
        if (c.damage.size() < damage_sentences_max) {
          c.damage.push_back("block at offset " + std::to_string(b.offset) + ": " + b.why);
        }
      } else {
        tail = std::min(tail, b.offset);
      }
    }
    // What is torn may be cut off.
    const auto labels = std::make_shared<ingest_labels>(file);
    for (const block_header_place& p : labelled_) {
      if (p.offset < tail) labels->add(p.offset, p.bytes);
    }
    if (!labels->empty()) c.labels = labels;
    c.good_bytes = file_header_bytes;
    for (block_ref& b : blocks_) {
      if (b.offset >= tail) break;
      c.good_bytes = b.offset + b.header_frame_bytes + b.text_frame_bytes;
      c.min = std::min(c.min, b.min);
      c.max = std::max(c.max, b.max);
      c.records += b.records;
      c.raw_bytes += b.raw_bytes;
      b.file = file;
      b.labels = c.labels;
      c.blocks.push_back(std::move(b));
    }
    if (lost_trailer_ && c.damaged_blocks > 0) c.good_bytes = tail;  // damage stays to be seen
    if (trailer_ && trailer_at_ < tail) {
      c.trailer = trailer_;
      c.good_bytes = trailer_at_ + trailer_bytes;
    }
    c.tail_bytes = file_bytes_ - tail;
    return c;
  }

 private:
  // Damaged itself, it still proves that everything before it was synced.
  result<> look_for_lost_trailer() {
    if (trailer_ || file_bytes_ < file_header_bytes + trailer_bytes) return {};
    const std::uint64_t at = file_bytes_ - trailer_bytes;
    TRY_LET(const std::string_view bytes, window_.view(at, trailer_bytes));
    lost_trailer_ = was_trailer(bytes, at);
    if (lost_trailer_) synced_ = std::max(synced_, at);
    return {};
  }

  // Takes what lies at `at`; returns where to go on, always beyond.
  result<std::uint64_t> step(std::uint64_t at) {
    TRY_LET(const bool trailer, take_trailer(at));
    if (trailer) return at + trailer_bytes;
    TRY_LET(const std::uint64_t whole, take_block(at));
    if (whole > at) return whole;
    return next_frame(window_, file_bytes_, at + 1,
                      [this](std::uint64_t from) { return begins_at(from); });
  }

  result<bool> take_trailer(std::uint64_t at) {
    TRY_LET(const std::string_view bytes, window_.view(at, trailer_bytes));
    trailer_ = read_trailer(bytes, at);
    if (!trailer_) return false;
    trailer_at_ = at;
    synced_ = std::max(synced_, at);
    return true;
  }

  // The end of the block at `at`, good or bad, or `at` where its length cannot be trusted. A bad
  // one is noted.
  result<std::uint64_t> take_block(std::uint64_t at) {
    const auto bad = [&](std::string why, std::uint64_t next) {
      bad_.push_back({at, std::move(why)});
      return next;
    };
    TRY_LET(const found_header found, header_at(at));
    if (!found.header) return bad(found.why, at);
    const block_header* const header = &*found.header;
    const std::uint64_t end = at + header->bytes();
    if (end > file_bytes_) return bad("the file ends in the middle of the block", at);
    // Its hash holds, so its length does.
    if (!header->placed) return bad("the block was written for a different file position", end);
    TRY_LET(const std::string_view bytes, window_.view(at, header->bytes()));
    auto good = check(bytes, *header);
    synced_ = std::max(synced_, header->synced);
    if (!good && good.error().code == errc::invalid) return std::move(good).error();
    if (!good) return bad(good.error().what, end);
    block_ref r;
    r.min = header->min;
    r.max = header->max;
    r.records = header->records;
    r.raw_bytes = header->raw_bytes;
    r.offset = at;
    r.header_frame_bytes = header->header_frame_bytes;
    r.text_frame_bytes = header->text_frame_bytes;
    blocks_.push_back(std::move(r));
    return end;
  }

  struct found_header {
    std::optional<block_header> header;
    std::string why;  // there is none
  };

  // Errors: io; invalid for an intact header of a newer version.
  result<found_header> header_at(std::uint64_t at) {
    TRY_LET(const std::string_view probe, window_.view(at, block_probe_bytes));
    if (probe.size() < block_probe_bytes)
      return found_header{{}, "the file ends in the middle of the block"};
    const std::uint64_t size = header_frame_size(probe);
    if (size == 0) return found_header{{}, "no block starts at this offset"};
    TRY_LET(const std::string_view frame, window_.view(at, size));
    auto header = read_block_header(frame, at);
    if (header && header->placed) note_labels(at, frame);
    if (header) return found_header{*header, {}};
    if (header.error().code == errc::invalid) return std::move(header).error();
    return found_header{{}, header.error().what};
  }

  result<> check(std::string_view bytes, const block_header& h) const {
    if (!fully_) {
      if (xxh3_64(bytes.substr(h.header_frame_bytes)) == h.text_hash) return {};
      return fail(errc::corruption, "text checksum mismatch");
    }
    auto records = decode_block(bytes);
    if (!records) return std::move(records).error();
    return {};
  }

  // Headers may be looked at twice.
  void note_labels(std::uint64_t at, std::string_view frame) {
    const bool known = !labelled_.empty() && labelled_.back().offset >= at;
    if (known || !has_labels(frame)) return;
    labelled_.push_back({at, static_cast<std::uint32_t>(frame.size())});
  }

  // Whether an intact header or trailer lies there.
  result<bool> begins_at(std::uint64_t at) {
    TRY_LET(const std::string_view bytes, window_.view(at, trailer_bytes));
    if (read_trailer(bytes, at)) return true;
    TRY_LET(const found_header found, header_at(at));
    return found.header && found.header->placed;
  }

  file_window window_;
  std::uint64_t file_bytes_;
  bool fully_;
  std::vector<block_ref> blocks_;
  std::vector<block_header_place> labelled_;  // headers with labels, ascending
  std::vector<bad_piece> bad_;
  std::optional<flush_trailer> trailer_;
  std::uint64_t trailer_at_ = 0;
  bool lost_trailer_ = false;  // there is one, damaged
  std::uint64_t synced_ = 0;   // the highest offset that is known to have been synced
};

}  // namespace

result<ingest_segment_contents> scan_ingest_segment(env::filesystem& fs, const std::string& path,
                                                    bool fully) {
  auto file = std::make_shared<data_file>();
  file->path = path;
  TRY_LET(file->file, fs.open_read(path));
  TRY_LET(const std::uint64_t size, file->file->size());
  std::string head(file_header_bytes, '\0');
  TRY_LET(const std::size_t got, file->file->read_at(0, head.data(), head.size()));
  head.resize(got);
  auto kind = read_file_header(head);
  const bool damaged_header = !kind && kind.error().code == errc::corruption;
  if (!kind && !damaged_header) return with_context(path, kind.error());
  if (kind && *kind != segment_kind::ingest)
    return fail(errc::corruption, path + ": not an ingest segment");
  scanner s(*file->file, size, fully);
  auto walked = s.walk();
  if (!walked) return with_context(path, walked.error());
  ingest_segment_contents found = std::move(s).contents(file);
  if (damaged_header && found.blocks.empty()) return with_context(path, kind.error());
  found.damaged_header = damaged_header;
  return found;
}

result<std::uint64_t> complete_ingest_segment(env::filesystem& fs, const std::string& path,
                                              const ingest_segment_contents& contents,
                                              std::uint32_t shard) {
  auto opened = fs.open_append(path);
  if (!opened) return with_context(path, opened.error());
  env::file& file = **opened;
  std::uint64_t size = contents.good_bytes;
  result<> done;
  // A trailer in the middle of an old tail, or in front of blocks that are still only in the page
  // cache, would say too much: what it covers is on disk before it is written.
  // Also where nothing is to be cut: what a dead process had preallocated is given back.
  done = file.truncate(size);
  if (done) done = file.sync();
  if (done && !contents.trailer) {
    flush_trailer t;
    t.shard = shard;
    t.blocks = static_cast<std::uint32_t>(contents.blocks.size());
    t.records = contents.records;
    t.raw_bytes = contents.raw_bytes;
    done = file.append(put_trailer(t, size));
    if (done) {
      size += trailer_bytes;
    } else if (done.error().code == errc::no_space) {
      done = file.truncate(size);  // a part of it may be there
    }
  }
  if (done) done = file.sync();
  if (!done) return with_context(path, done.error());
  return size;
}

}  // namespace oklog
