#include "oklog/forward/spool.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "forward/spool_entry.h"
#include "oklog/base/hash.h"

namespace oklog {

// Recovers a spool from its directory. It keeps all data that has valid checksums, and truncates an
// unfinished write.
class spool_recovery {
 public:
  explicit spool_recovery(spool& into) : s_(into), fs_(*into.fs_) {}
  result<> run();

 private:
  struct found_entry {
    std::uint64_t offset = 0;
    entry_head head;
    spool_entry what;
  };

  struct found_file {
    std::uint64_t number = 0;
    std::unique_ptr<env::file> file;
    std::uint64_t size = 0;
    std::vector<found_entry> entries;
  };

  result<found_file> read_file(std::uint64_t number);
  result<> take_file(found_file& f);
  result<std::vector<found_entry>> find_entries(env::file& file, std::uint64_t size);
  result<std::optional<found_entry>> entry_at(env::file& file, std::uint64_t offset,
                                              std::uint64_t size);
  result<std::uint64_t> next_entry(env::file& file, std::uint64_t from, std::uint64_t size);
  result<bool> block_is_whole(env::file& file, std::uint64_t offset, const entry_block& b);
  result<bool> is_whole(env::file& file, const found_entry& e);
  result<> settle_end(found_file& f);
  result<> take(found_file& f, const found_entry& e, std::vector<sent_stream_ptr>& streams);
  result<> read_aside();
  void finish();

  spool& s_;
  env::filesystem& fs_;
  std::set<std::uint64_t> done_;
  std::map<std::uint64_t, std::uint32_t> bad_;  // The record count of each damaged block.
};

namespace {

// A file is at least this many times the size of the read positions that it begins with.
constexpr std::uint64_t file_per_snapshot = 8;

}  // namespace

std::unique_ptr<spool_write> spool::begin_write(gathered what) {
  auto job = std::make_unique<spool_write>();
  job->fs_ = fs_;
  job->dir_ = dir_;
  job->raw_ = std::move(what.blocks);
  job->positions_ = std::move(what.positions);
  job->variety_ = variety_;
  job->next_number_ = last_number_ + 1;
  last_number_ += job->raw_.size();
  for (const open_block& b : job->raw_) {
    job->replaced_.insert(job->replaced_.end(), b.replaces.begin(), b.replaces.end());
  }
  if (!on_disk()) return job;
  job->done_ = std::exchange(marks_, {});
  job->done_.insert(job->done_.end(), job->replaced_.begin(), job->replaced_.end());
  job->gone_ = std::exchange(gone_, {});
  plan_carrying(*job);
  plan_removals(*job);
  aim(*job);
  return job;
}

void spool::begin_again(spool_write& job) {
  job.removals_.clear();
  if (on_disk()) aim(job);
}

void spool::aim(spool_write& job) {
  job.new_file_ = !active_ || files_.back().bytes >= file_bytes_;
  job.file_number_ = job.new_file_ ? ++last_file_ : files_.back().number;
  job.file_ = job.new_file_ ? nullptr : active_;
  job.offset_ = job.new_file_ ? 0 : files_.back().bytes;
  job.synced_ = job.new_file_ ? 0 : active_synced_;
  job.noted_ = job.positions_;
  job.complete_ = job.new_file_ || positions_said_once_;
  if (job.complete_) job.noted_.insert(positions_.begin(), positions_.end());
  job.old_streams_ = job.new_file_ ? std::vector<sent_stream_ptr>() : streams_said_once_;
  job.new_streams_.clear();
  job.places_.clear();
  auto next = static_cast<std::uint32_t>(job.new_file_ ? 0 : streams_.size());
  job.first_stream_ = next - static_cast<std::uint32_t>(job.old_streams_.size());
  const auto place = [&](const std::vector<sent_stream_ptr>& streams) {
    for (const sent_stream_ptr& s : streams) {
      const auto known = job.new_file_ ? streams_.end() : streams_.find(s);
      if (known != streams_.end()) {
        job.places_.insert(*known);
      } else if (job.places_.emplace(s, next).second) {
        job.new_streams_.push_back(s);
        ++next;
      }
    }
  };
  for (const open_block& b : job.raw_) place(b.streams);
  for (const spooled_block& b : job.fresh_) place(b.streams);
  for (const spooled_block& b : job.carried_) place(b.streams);
  job.sync_ = job.new_file_ || job.writes_blocks() || !job.positions_.empty() ||
              !job.carried_.empty() || !job.replaced_.empty();
}

// Plans to rewrite the waiting blocks of the oldest file so that the file can be deleted. Otherwise
// one stuck block could keep gigabytes of delivered data on disk.
void spool::plan_carrying(spool_write& job) {
  std::uint64_t on_disk = 0;
  for (const file_facts& f : files_) on_disk += f.bytes;
  if (files_.size() < 2 || on_disk <= 2 * bytes_ + sizes_.dead) return;
  const file_facts& oldest = files_.front();
  if (oldest.waiting == 0) return;
  std::uint64_t carried = 0;
  for (const auto& [number, b] : blocks_) {
    if (b.file != oldest.number) continue;
    job.carried_.push_back(b);
    carried += b.bytes;
    if (carried >= carried_bytes_max) break;
  }
}

// Files are deleted oldest first, because a newer file may mark an older file's blocks as done. A
// file is only deleted once a newer file contains the positions of all sources.
bool spool::removable() const {
  return active_ != nullptr && files_.size() > 1 && files_.front().waiting == 0;
}

void spool::plan_removals(spool_write& job) {
  if (!removable()) return;
  for (std::size_t i = 0; i + 1 < files_.size() && files_[i].waiting == 0; ++i) {
    job.removals_.push_back(spool_path(dir_, files_[i].number));
  }
}

result<std::vector<std::uint64_t>> spool::end_write(spool_write& job) {
  files_.erase(files_.begin(), files_.begin() + static_cast<std::ptrdiff_t>(job.removed_));
  job.removed_ = 0;
  if (!job.outcome_) {
    active_ = nullptr;  // Never append to this file again, because its contents are uncertain.
    return job.outcome_.error();
  }
  if (on_disk()) {
    if (job.new_file_) {
      files_.push_back({job.file_number_, 0, 0});
      streams_.clear();
      file_bytes_ = std::max(sizes_.file_min, file_per_snapshot * job.meta_bytes_);
    }
    active_ = job.file_;
    files_.back().bytes += job.written_;
    if (job.sync_) active_synced_ = files_.back().bytes;
    for (const sent_stream_ptr& s : job.new_streams_) streams_.emplace(s, job.places_.at(s));
    streams_said_once_ = std::move(job.new_streams_);
    positions_said_once_ = job.new_file_;
  }
  variety_ = job.variety_;
  take_positions(job.positions_);
  for (const std::uint64_t number : job.replaced_) done(number);
  std::vector<std::uint64_t> numbers;
  for (spooled_block& b : job.fresh_) {
    numbers.push_back(b.number);
    keep(std::move(b));
  }
  for (const spooled_block& b : job.carried_) {
    const auto found = blocks_.find(b.number);
    if (found == blocks_.end()) continue;  // The block was delivered during the write.
    leave_file(found->second.file);
    found->second.file = b.file;
    found->second.offset = b.offset;
    ++files_.back().waiting;
  }
  return numbers;
}

void spool::take_positions(const position_changes& changes) {
  for (const auto& [source, state] : changes) {
    if (state) {
      positions_.insert_or_assign(source, *state);
    } else {
      positions_.erase(source);
    }
  }
}

void spool::keep(spooled_block b) {
  if (b.data && on_disk() && in_memory_ + b.bytes > sizes_.in_memory) b.data = nullptr;
  if (b.data) in_memory_ += b.bytes;
  if (!b.aside) bytes_ += b.bytes;
  if (!b.aside && b.old) old_bytes_ += b.bytes;
  if (b.file != 0 && !files_.empty() && files_.back().number == b.file) ++files_.back().waiting;
  const std::uint64_t number = b.number;
  blocks_.insert_or_assign(number, std::move(b));
}

void spool::count_aside(const spooled_block& block, bool added) {
  aside_bytes_ = added ? aside_bytes_ + block.bytes : aside_bytes_ - block.bytes;
  const std::string topic = block.streams.empty() ? "" : block.streams.front()->topic;
  std::uint64_t& of_topic = aside_topics_[topic];
  of_topic = added ? of_topic + block.bytes : of_topic - block.bytes;
  if (of_topic == 0) aside_topics_.erase(topic);
}

void spool::leave_file(std::uint64_t number) {
  for (file_facts& f : files_) {
    if (f.number == number) --f.waiting;
  }
}

const spooled_block* spool::find(std::uint64_t number) const {
  const auto found = blocks_.find(number);
  return found == blocks_.end() ? nullptr : &found->second;
}

void spool::mark_sent(std::uint64_t number) {
  const auto found = blocks_.find(number);
  if (found != blocks_.end()) found->second.again = true;
}

void spool::done(std::uint64_t number) {
  const auto found = blocks_.find(number);
  if (found == blocks_.end()) return;
  const spooled_block& b = found->second;
  if (b.data) in_memory_ -= b.bytes;
  if (!b.aside) bytes_ -= b.bytes;
  if (!b.aside && b.old) old_bytes_ -= b.bytes;
  if (b.aside) count_aside(b, false);
  if (on_disk() && b.aside) gone_.push_back(aside_path(dir_, number));
  if (b.file != 0) {
    marks_.push_back(number);
    leave_file(b.file);
  }
  blocks_.erase(found);
}

void spool::set_aside(std::uint64_t number) {
  const auto found = blocks_.find(number);
  if (found == blocks_.end() || found->second.aside) return;
  spooled_block& b = found->second;
  bytes_ -= b.bytes;
  if (b.old) old_bytes_ -= b.bytes;
  b.aside = true;
  count_aside(b, true);
  if (b.file == 0) return;
  marks_.push_back(number);
  leave_file(std::exchange(b.file, 0));
  if (b.data) in_memory_ -= b.bytes;
  b.data = nullptr;
}

result<> spool::write_aside(const spooled_block& block) const {
  TRY_LET(const auto data, load(block));
  spool_entry e;
  e.streams = block.streams;
  entry_block b{block.number, block.oldest_ms, block.records,  block.text_bytes,
                block.bytes,  block.hash,      block.may_drop, {}};
  for (std::uint32_t i = 0; i < block.streams.size(); ++i) b.streams.push_back(i);
  e.blocks.push_back(std::move(b));
  return env::write_file(*fs_, dir_ + "/" + std::string(aside_directory),
                         numbered_name(block.number, aside_suffix), encode_entry(e, 0, 0) + *data);
}

result<std::shared_ptr<const std::string>> spool::load(const spooled_block& block) const {
  if (block.data) return block.data;
  const std::string path =
      block.aside ? aside_path(dir_, block.number) : spool_path(dir_, block.file);
  TRY_LET(auto file, fs_->open_read(path));
  auto bytes = std::make_shared<std::string>(block.bytes, '\0');
  std::uint64_t offset = block.offset;
  if (block.aside) {  // The block is at the end of its own file.
    TRY_LET(const std::uint64_t size, file->size());
    offset = size - std::min<std::uint64_t>(size, block.bytes);
  }
  TRY_LET(const std::size_t n, file->read_at(offset, bytes->data(), bytes->size()));
  if (n != block.bytes || xxh3_64(*bytes) != block.hash) {
    return fail(errc::corruption,
                path + ": the block at " + std::to_string(offset) + " is damaged");
  }
  return std::shared_ptr<const std::string>(std::move(bytes));
}

namespace {

constexpr std::uint64_t search_bytes = std::uint64_t{256} * 1024;
constexpr std::uint64_t aside_file_bytes_max = std::uint64_t{64} * 1024 * 1024;

result<std::string> read_part(env::file& file, std::uint64_t offset, std::uint64_t size) {
  std::string out(size, '\0');
  TRY_LET(const std::size_t n, file.read_at(offset, out.data(), out.size()));
  out.resize(n);
  return out;
}

spooled_block as_spooled(const entry_block& b, const std::vector<sent_stream_ptr>& streams) {
  spooled_block out;
  out.number = b.number;
  out.oldest_ms = b.oldest_ms;
  out.records = b.records;
  out.text_bytes = b.text_bytes;
  out.bytes = b.bytes;
  out.hash = b.hash;
  out.may_drop = b.may_drop;
  out.again = true;  // The previous run may have sent this block.
  for (const std::uint32_t i : b.streams) {
    if (i < streams.size() && streams[i]) out.streams.push_back(streams[i]);
  }
  return out;
}

}  // namespace

result<std::optional<spool_recovery::found_entry>> spool_recovery::entry_at(env::file& file,
                                                                            std::uint64_t offset,
                                                                            std::uint64_t size) {
  const std::optional<found_entry> none;
  TRY_LET(const std::string head, read_part(file, offset, entry_head_bytes));
  const auto h = read_entry_head(head);
  if (!h || offset + entry_head_bytes + h->meta_bytes > size) return none;
  TRY_LET(const std::string bytes, read_part(file, offset, entry_head_bytes + h->meta_bytes));
  auto what = decode_entry(bytes, offset);
  if (!what) return none;
  return std::optional<found_entry>(found_entry{offset, *h, std::move(*what)});
}

// Returns the first offset at or after `from` where an entry may begin, or `size` if none does.
result<std::uint64_t> spool_recovery::next_entry(env::file& file, std::uint64_t from,
                                                 std::uint64_t size) {
  while (from < size) {
    TRY_LET(const std::string part, read_part(file, from, std::min(search_bytes, size - from)));
    const std::size_t at = part.find(entry_magic);
    if (at != part.npos) return from + at;
    if (from + part.size() >= size || part.size() < entry_magic.size()) break;
    from += part.size() - entry_magic.size() + 1;  // The magic bytes may span two reads.
  }
  return size;
}

result<std::vector<spool_recovery::found_entry>> spool_recovery::find_entries(env::file& file,
                                                                              std::uint64_t size) {
  std::vector<found_entry> all;
  for (std::uint64_t at = 0; at < size;) {
    TRY_LET(auto entry, entry_at(file, at, size));
    if (entry) {
      at += entry->head.bytes();
      all.push_back(std::move(*entry));
    } else {
      TRY_LET(at, next_entry(file, at + 1, size));
    }
  }
  return all;
}

result<bool> spool_recovery::block_is_whole(env::file& file, std::uint64_t offset,
                                            const entry_block& b) {
  TRY_LET(const std::string bytes, read_part(file, offset, b.bytes));
  return bytes.size() == b.bytes && xxh3_64(bytes) == b.hash;
}

result<bool> spool_recovery::is_whole(env::file& file, const found_entry& e) {
  std::uint64_t offset = e.offset + entry_head_bytes + e.head.meta_bytes;
  for (const entry_block& b : e.what.blocks) {
    TRY_LET(const bool whole, block_is_whole(file, offset, b));
    if (!whole) return false;
    offset += b.bytes;
  }
  return true;
}

// Discards the last write in the newest file if it is incomplete. The file is also truncated on
// disk, because it will no longer be the newest file at the next start.
result<> spool_recovery::settle_end(found_file& f) {
  const auto end_of = [](const found_entry& e) { return e.offset + e.head.bytes(); };
  std::uint64_t synced = 0;
  for (const found_entry& e : f.entries) synced = std::max(synced, e.head.synced);
  std::uint64_t end = f.entries.empty() ? 0 : end_of(f.entries.back());
  if (!f.entries.empty() && f.entries.back().offset >= synced) {
    TRY_LET(const bool whole, is_whole(*f.file, f.entries.back()));
    if (!whole) {
      end = f.entries.back().offset;
      f.entries.pop_back();
    }
  }
  TRY_LET(auto out, fs_.open_append(spool_path(s_.dir_, f.number)));
  if (end < f.size) {
    s_.damage_.torn += f.size - end;
    TRY(out->truncate(end));
    f.size = end;
  }
  // If the process was killed, the data may still be only in the page cache.
  return out->sync();
}

result<> spool_recovery::take(found_file& f, const found_entry& e,
                              std::vector<sent_stream_ptr>& streams) {
  // Only the last entry is verified now. Earlier entries were synced, so their blocks are verified
  // only when they are sent.
  const bool check = &e == &f.entries.back();
  streams.resize(e.what.first_stream);  // Streams from damaged entries are null.
  streams.insert(streams.end(), e.what.streams.begin(), e.what.streams.end());
  if (e.what.complete) s_.positions_.clear();
  s_.take_positions(e.what.positions);
  done_.insert(e.what.done.begin(), e.what.done.end());
  std::uint64_t offset = e.offset + entry_head_bytes + e.head.meta_bytes;
  for (const entry_block& b : e.what.blocks) {
    spooled_block block = as_spooled(b, streams);
    block.file = f.number;
    block.offset = offset;
    offset += b.bytes;
    s_.last_number_ = std::max(s_.last_number_, b.number);
    // No ingester accepts a block whose streams are unknown.
    bool whole = block.streams.size() == b.streams.size() && offset <= f.size;
    if (check && whole) {
      TRY_LET(whole, block_is_whole(*f.file, block.offset, b));
    }
    if (whole) {
      bad_.erase(b.number);
      s_.blocks_.insert_or_assign(b.number, std::move(block));
    } else if (!s_.blocks_.contains(b.number)) {
      bad_.emplace(b.number, b.records);
    }
  }
  return {};
}

result<spool_recovery::found_file> spool_recovery::read_file(std::uint64_t number) {
  found_file f;
  f.number = number;
  TRY_LET(f.file, fs_.open_read(spool_path(s_.dir_, number)));
  TRY_LET(f.size, f.file->size());
  TRY_LET(f.entries, find_entries(*f.file, f.size));
  return f;
}

result<> spool_recovery::take_file(found_file& f) {
  std::vector<sent_stream_ptr> streams;
  std::uint64_t known = 0;
  for (const found_entry& e : f.entries) {
    TRY(take(f, e, streams));
    known += e.head.bytes();
  }
  if (f.entries.empty()) s_.damage_.empty_file = true;
  if (known < f.size) s_.damage_.bytes += f.size - known;
  s_.files_.push_back({f.number, f.size, 0});
  s_.last_file_ = f.number;
  return {};
}

result<> spool_recovery::read_aside() {
  const std::string dir = s_.dir_ + "/" + std::string(aside_directory);
  TRY_LET(const auto names, fs_.list(dir));
  for (const env::dir_entry& name : names) {
    const auto number = file_number(name.name, aside_suffix);
    if (!number) continue;
    auto bytes = env::read_file(fs_, dir + "/" + name.name, aside_file_bytes_max);
    const auto head = bytes ? read_entry_head(*bytes) : bytes.error();
    auto e = head ? decode_entry(
                        std::string_view(*bytes).substr(0, entry_head_bytes + head->meta_bytes), 0)
                  : head.error();
    if (!e || e->blocks.size() != 1) {
      s_.damage_.refused_files.push_back(dir + "/" + name.name);
      continue;
    }
    spooled_block block = as_spooled(e->blocks.front(), e->streams);
    block.aside = true;
    s_.last_number_ = std::max(s_.last_number_, *number);
    if (const auto twice = s_.blocks_.find(*number); twice != s_.blocks_.end()) {
      s_.blocks_.erase(twice);  // The process died before recording the move to refused/.
    }
    s_.blocks_.emplace(*number, std::move(block));
  }
  return {};
}

void spool_recovery::finish() {
  for (const auto& [number, records] : bad_) {
    if (done_.contains(number)) continue;
    ++s_.damage_.blocks;
    s_.damage_.records += records;
  }
  for (const auto& [number, b] : s_.blocks_) {
    if (b.aside) {
      s_.count_aside(b, true);
      continue;
    }
    s_.bytes_ += b.bytes;
    for (spool::file_facts& f : s_.files_) {
      if (f.number == b.file) ++f.waiting;
    }
  }
}

result<> spool_recovery::run() {
  TRY_LET(const auto names, fs_.list(s_.dir_));
  std::vector<std::uint64_t> numbers;
  for (const env::dir_entry& name : names) {
    if (const auto number = file_number(name.name, spool_suffix)) numbers.push_back(*number);
  }
  std::sort(numbers.begin(), numbers.end());
  s_.damage_.no_files = numbers.empty();
  std::vector<found_file> files;
  for (const std::uint64_t number : numbers) {
    TRY_LET(found_file f, read_file(number));
    files.push_back(std::move(f));
  }
  // Also check older files, because an empty file may have been created after a failed write.
  for (std::size_t i = files.size(); i > 0; --i) {
    TRY(settle_end(files[i - 1]));
    if (!files[i - 1].entries.empty()) break;
  }
  for (found_file& f : files) {
    TRY(take_file(f));
  }
  for (const std::uint64_t number : done_) {
    s_.blocks_.erase(number);
    s_.last_number_ = std::max(s_.last_number_, number);
  }
  TRY(read_aside());
  finish();
  return fs_.sync_dir(s_.dir_);
}

result<std::unique_ptr<spool>> spool::open(env::filesystem& fs, const std::string& dir,
                                           const spool_sizes& sizes) {
  auto s = std::make_unique<spool>();
  s->sizes_ = sizes;
  s->fs_ = &fs;
  s->dir_ = dir;
  TRY(fs.make_dirs(dir + "/" + std::string(aside_directory)));
  TRY_LET(s->lock_, fs.lock(dir + "/LOCK"));
  TRY(spool_recovery(*s).run());
  return s;
}

void spool_write::run() {
  encode();
  outcome_ = result<>{};
  if (fs_ == nullptr) return;
  load_carried();
  outcome_ = write();
  if (outcome_) remove_files();
}

// Blocks omit labels, because labels are sent once per session and saved once per spool file.
void spool_write::encode() {
  const stream_labels none;
  for (open_block& raw : raw_) {
    encoded_block e = encode_block(raw.records, block_compression_level, none, variety_);
    variety_ = variety_of(e.header);
    spooled_block b;
    b.number = next_number_++;
    b.oldest_ms = e.header.min.ms();
    b.records = e.header.records;
    b.text_bytes = e.header.raw_bytes;
    b.bytes = static_cast<std::uint32_t>(e.bytes.size());
    b.hash = xxh3_64(e.bytes);
    b.may_drop = raw.may_drop;
    b.old = raw.old;
    b.again = raw.again;
    b.redated = raw.redated;
    b.streams = std::move(raw.streams);
    b.data = std::make_shared<const std::string>(std::move(e.bytes));
    fresh_.push_back(std::move(b));
  }
  raw_.clear();
}

void spool_write::load_carried() {
  std::vector<spooled_block> sound;
  for (spooled_block& b : carried_) {
    if (!b.data) {
      auto file = fs_->open_read(spool_path(dir_, b.file));
      std::string bytes(b.bytes, '\0');
      const auto n = file ? (*file)->read_at(b.offset, bytes.data(), bytes.size()) : file.error();
      // Leave a damaged block in place, so that the sender finds and reports the damage.
      if (!n || *n != b.bytes || xxh3_64(bytes) != b.hash) continue;
      b.data = std::make_shared<const std::string>(std::move(bytes));
    }
    sound.push_back(std::move(b));
  }
  carried_ = std::move(sound);
}

std::string spool_write::entry_bytes() {
  spool_entry e;
  e.complete = complete_;
  e.first_stream = first_stream_;
  e.streams = old_streams_;
  e.streams.insert(e.streams.end(), new_streams_.begin(), new_streams_.end());
  e.positions = noted_;
  e.done = done_;
  std::string blocks;
  std::vector<std::uint64_t> offsets;
  const auto add = [&](const spooled_block& b) {
    entry_block in{b.number, b.oldest_ms, b.records, b.text_bytes, b.bytes, b.hash, b.may_drop, {}};
    for (const sent_stream_ptr& s : b.streams) in.streams.push_back(places_.at(s));
    e.blocks.push_back(std::move(in));
    offsets.push_back(blocks.size());
    blocks += *b.data;
  };
  for (const spooled_block& b : fresh_) add(b);
  for (const spooled_block& b : carried_) add(b);
  std::string out = encode_entry(e, offset_, synced_);
  meta_bytes_ = out.size();
  std::size_t i = 0;
  for (auto* all : {&fresh_, &carried_}) {
    for (spooled_block& b : *all) {
      b.file = file_number_;
      b.offset = offset_ + meta_bytes_ + offsets[i++];
    }
  }
  out += blocks;
  return out;
}

result<> spool_write::write() {
  const std::string path = spool_path(dir_, file_number_);
  if (new_file_) {
    TRY_LET(file_, fs_->create(path));
  }
  const std::string bytes = entry_bytes();
  result<> done = file_->append(bytes);
  if (done && sync_) done = file_->sync();
  if (done && new_file_) done = fs_->sync_dir(dir_);
  written_ = bytes.size();
  if (done) return done;
  // Remove the failed write, because the page cache may show data that is not on disk (rule C6).
  // The job is retried in another file. Errors are ignored here, because stores remove duplicates.
  if (new_file_) {
    (void)fs_->remove(path);
  } else {
    (void)file_->truncate(offset_);
  }
  return done;
}

// Deletes files in order and syncs after each one. If a file reappears after a crash, the newer
// files that mark its blocks as done therefore still exist.
void spool_write::remove_files() {
  for (const std::string& path : removals_) {
    const auto removed = fs_->remove(path);
    if (!removed && removed.error().code != errc::not_found) break;
    if (!fs_->sync_dir(dir_)) break;
    ++removed_;
  }
  for (const std::string& path : gone_) (void)fs_->remove(path);
}

}  // namespace oklog
