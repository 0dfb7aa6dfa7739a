#include "ingest/recovery.h"

#include <algorithm>
#include <set>
#include <sstream>
#include <tuple>
#include <utility>

#include "oklog/base/invariant.h"
#include "oklog/ingest/ingest_log.h"
#include "oklog/segment/file_header.h"
#include "oklog/segment/names.h"
#include "oklog/segment/store_segment.h"

namespace oklog::ingest {
namespace {

constexpr std::size_t read_bytes = 256 * 1024;
// Each line of this file has a segment's ID and the number of its missing lines.
constexpr const char* missing_lines_name = "segments/missing";

struct found_file {
  ingest_name name;
  std::string file_name;
};

class recovery {
 public:
  recovery(env::filesystem& fs, data_directory& dir, shard_counter& shards, ingest_metrics& metrics,
           logger& log)
      : fs_(fs), dir_(dir), shards_(shards), metrics_(metrics), log_(log), counts_(fs, dir, log) {}

  result<recovered> run() {
    TRY(list());
    TRY(drop_second_names());
    notes_ = counts_.open();
    report_missing();
    for (const found_file& f : files_) {
      if (const auto done = examine(f); !done) leave_alone(f, done.error());
    }
    std::sort(found_.begin(), found_.end(), [](const scanned& a, const scanned& b) {
      return std::tie(a.contents.min, a.file.name.id) < std::tie(b.contents.min, b.file.name.id);
    });
    for (const scanned& s : found_) {
      if (s.contents.trailer) {
        shards_.note(window_of(s.contents.min), s.contents.trailer->shard, s.contents.good_bytes);
      }
    }
    recovered out;
    for (scanned& s : found_) {
      auto r = adopt(s);
      if (!r) r = adopt(s);  // a disk may refuse once
      if (r) {
        out.segments.push_back(std::move(*r));
      } else {
        leave_alone(s.file, r.error());
      }
    }
    out.unreadable = std::move(unreadable_);
    if (changed_) {
      TRY(fs_.sync_dir(dir_.path()));
    }
    return out;
  }

 private:
  struct scanned {
    found_file file;
    ingest_segment_contents contents;
  };

  result<> list() {
    TRY_LET(const std::vector<env::dir_entry> entries, fs_.list(dir_.path()));
    std::size_t foreign = 0;
    for (const env::dir_entry& e : entries) {
      if (data_directory::is_housekeeping(e.name)) continue;
      if (e.name == local_spool_name && e.kind == env::file_kind::directory) continue;
      const auto name = parse_ingest_name(e.name);
      const bool ours = name && e.kind == env::file_kind::regular &&
                        name->state != segment_state::trashed && parse_ulid(name->id);
      if (ours) {
        files_.push_back({*name, e.name});
        continue;
      }
      ++foreign;
      log_.warn("ignoring an unrecognized file in the ingest directory",
                {{"path", dir_.file(e.name)}});
    }
    metrics_.foreign_files.set(static_cast<double>(foreign));
    return {};
  }

  std::uint64_t noted_lines(const std::string& id) const {
    return notes_ && notes_->contains(id) ? notes_->at(id).lines : 0;
  }

  // Errors are ignored, because the loss is reported even without its count.
  void note_missing_lines(const std::string& id, std::uint64_t lines) {
    if (lines == 0) return;
    auto file = fs_.open_append(dir_.file(missing_lines_name));
    if (!file) file = fs_.create(dir_.file(missing_lines_name));
    if (file) (void)(*file)->append(id + " " + std::to_string(lines) + "\n");
  }

  // An empty segment in the quarantine stands for a missing one, until an admin removes it.
  void report_missing() {
    if (!notes_) return;
    std::set<std::string_view> present;
    for (const found_file& f : files_) present.insert(f.name.id);
    for (const auto& [id, note] : *notes_) {
      if (present.contains(id)) continue;
      result<> settled;
      if (note.current) {
        const std::string name = format(ingest_name{id, segment_state::flushed});
        log_.error("a segment is missing from the queue",
                   {{"path", dir_.file(name)}, {"lines", note.lines}});
        note_missing_lines(id, note.lines);
        const std::string aside = dir_.file("quarantine");
        settled = fs_.make_dirs(aside);
        const std::string empty = file_header(segment_kind::ingest);
        if (settled) settled = env::write_file(fs_, aside, name + ".missing", empty);
      }
      if (settled) {
        (void)counts_.release(id);  // Otherwise the next start tries again.
      } else {
        unreadable_.push_back(id);
        counts_.record(id, note.lines);
      }
    }
  }

  // Returns a lower bound for the number of lines that were synced to the file.
  std::uint64_t synced_lines(const found_file& f, const ingest_segment_contents& c) const {
    if (notes_) return noted_lines(f.name.id);
    // An older version wrote the file, and synced it before it gave it one of these names.
    const bool finished =
        f.name.state == segment_state::flushed || f.name.state == segment_state::pending;
    const bool cut = !c.trailer && c.tail_bytes > 0 && c.tail_bytes != flush_trailer_bytes;
    return finished && (cut || c.records == 0) ? c.records + 1 : 0;
  }

  // A crash within a rename may leave both names. The one further on is kept.
  result<> drop_second_names() {
    const auto rank = [](segment_state s) {
      return s == segment_state::flushed ? 0 : s == segment_state::pending ? 1 : 2;
    };
    std::sort(files_.begin(), files_.end(), [&](const found_file& a, const found_file& b) {
      return std::pair(a.name.id, rank(a.name.state)) < std::pair(b.name.id, rank(b.name.state));
    });
    for (std::size_t i = 1; i < files_.size();) {
      if (files_[i].name.id != files_[i - 1].name.id) {
        ++i;
        continue;
      }
      REACHED("C14: recovery found a queue file under two names");
      TRY_LET(const bool same, same_bytes(files_[i - 1].file_name, files_[i].file_name));
      if (same) {
        TRY(remove(files_[i].file_name,
                   "removing a duplicate segment file that has an outdated name"));
      } else {
        TRY(quarantine(files_[i].file_name, "another file has the same segment ID"));
      }
      files_.erase(files_.begin() + static_cast<std::ptrdiff_t>(i));
    }
    return {};
  }

  result<bool> same_bytes(const std::string& a, const std::string& b) {
    auto one = fs_.open_read(dir_.file(a));
    auto two = fs_.open_read(dir_.file(b));
    if (!one || !two) return false;
    std::string left(read_bytes, '\0');
    std::string right(read_bytes, '\0');
    for (std::uint64_t at = 0;; at += read_bytes) {
      TRY_LET(const std::size_t n, (*one)->read_at(at, left.data(), left.size()));
      TRY_LET(const std::size_t m, (*two)->read_at(at, right.data(), right.size()));
      if (n != m || std::string_view(left.data(), n) != std::string_view(right.data(), m)) {
        return false;
      }
      if (n < left.size()) return true;
    }
  }

  // What is not whole is read again, since disks give wrong bytes once in a while. Of two readings
  // the one holds that found more: blocks prove themselves. What was flushed may be a day's queue,
  // and its hashes prove it; its text need not be decompressed before anybody can send lines.
  result<ingest_segment_contents> scan_carefully(const found_file& f) {
    const std::string path = dir_.file(f.file_name);
    const bool fully = f.name.state == segment_state::active;
    auto scan = scan_ingest_segment(fs_, path, fully);
    const bool whole = scan && scan->damaged_blocks == 0 && scan->tail_bytes == 0;
    if (whole || (!scan && scan.error().code != errc::corruption)) return scan;
    auto again = scan_ingest_segment(fs_, path, fully);
    const auto rank = [](const ingest_segment_contents& c) {
      return std::make_pair(c.records, c.good_bytes);
    };
    const bool better = again && (!scan || rank(*again) > rank(*scan));
    return better ? std::move(again) : std::move(scan);
  }

  result<> examine(const found_file& f) {
    auto scan = scan_carefully(f);
    // Until it has its trailer, what it copies is in another file. From then on that one may be
    // gone, though its own rename never reached the disk.
    const bool unfinished = scan ? !scan->trailer : scan.error().code == errc::corruption;
    if (f.name.state == segment_state::packing && unfinished) {
      return remove(f.file_name, "removing an unfinished copy of a segment");
    }
    if (!scan) return examine_unreadable(f, scan.error());
    if (scan->records > 0) {
      found_.push_back({f, std::move(*scan)});
      return {};
    }
    // Where nothing can be read, zeros alone prove that nothing was there.
    if (scan->damaged_blocks == 0 && synced_lines(f, *scan) == 0) {
      TRY_LET(const bool empty, zeros(f.file_name, scan->good_bytes));
      if (empty) return remove(f.file_name, "removing an empty segment");
    }
    return give_up(f, "none of its lines can be read");
  }

  // Of a newer version, or on a disk that does not answer: neither is ours to move, nor a reason
  // not to start. It is missed until a start that can use it.
  void leave_alone(const found_file& f, const error& why) {
    metrics_.foreign_files.add(1);
    unreadable_.push_back(f.name.id);
    if (const std::uint64_t lines = noted_lines(f.name.id)) counts_.record(f.name.id, lines);
    log_.error("cannot use a segment; leaving the file unchanged",
               {{"path", dir_.file(f.file_name)}, {"err", why.what}});
  }

  result<> examine_unreadable(const found_file& f, const error& why) {
    if (why.code != errc::corruption) {
      leave_alone(f, why);
      return {};
    }
    if (f.name.state == segment_state::active && noted_lines(f.name.id) == 0) {
      TRY_LET(const bool empty, never_begun(f.file_name));
      if (empty) return remove(f.file_name, "removing a segment that was never written to");
    }
    return give_up(f, why.what);
  }

  // In the quarantine, a file that is named as active does not count as a loss.
  result<> give_up(const found_file& f, std::string_view reason) {
    std::string name = f.file_name;
    if (f.name.state == segment_state::active && noted_lines(f.name.id) > 0) {
      name = format(ingest_name{f.name.id, segment_state::flushed});
      TRY(fs_.rename(dir_.file(f.file_name), dir_.file(name)));
    }
    TRY(quarantine(name, reason));
    note_missing_lines(f.name.id, noted_lines(f.name.id));
    (void)counts_.release(f.name.id);  // Otherwise the next start reports the same loss again.
    return {};
  }

  // All bytes from `at` on are zero, as after a crash before any data reached the disk.
  result<bool> zeros(const std::string& name, std::uint64_t at) {
    TRY_LET(auto file, fs_.open_read(dir_.file(name)));
    std::string bytes(read_bytes, '\0');
    for (;; at += read_bytes) {
      TRY_LET(const std::size_t n, file->read_at(at, bytes.data(), bytes.size()));
      const std::string_view got(bytes.data(), n);
      if (got.find_first_not_of('\0') != std::string_view::npos) return false;
      if (n < bytes.size()) return true;
    }
  }

  // Nothing but a part of our file header, and zeros.
  result<bool> never_begun(const std::string& name) {
    TRY_LET(auto file, fs_.open_read(dir_.file(name)));
    const std::string header = file_header(segment_kind::ingest);
    std::string bytes(header.size(), '\0');
    TRY_LET(const std::size_t n, file->read_at(0, bytes.data(), bytes.size()));
    bytes.resize(n);
    std::size_t same = 0;
    while (same < n && bytes[same] == header[same]) ++same;
    return zeros(name, same);
  }

  result<recovered_segment> adopt(scanned& s) {
    const ingest_segment_contents& c = s.contents;
    recovered_segment r;
    r.content.id = s.file.name.id;
    r.content.bytes = c.file_bytes;
    const std::uint64_t synced = synced_lines(s.file, c);
    r.damaged = c.damaged_blocks > 0 || c.records < synced;
    if (c.records < synced) {
      REACHED("K25: recovery found fewer lines than had been synced");
      log_.error("a segment has fewer readable lines than were synced to it",
                 {{"path", dir_.file(s.file.file_name)}, {"missing_at_least", synced - c.records}});
      // The file is about to be made whole, after which only the note shows the damage.
      counts_.record(r.content.id, synced);
      // An earlier start has already counted the lines of a file that it made whole.
      if (notes_ && !c.trailer) note_missing_lines(r.content.id, synced - c.records);
    }
    report(s);
    const bool whole = c.trailer && c.tail_bytes == 0;
    r.content.shard =
        c.trailer ? c.trailer->shard : shards_.take(window_of(c.blocks.front().min), c.good_bytes);
    if (!whole || s.file.name.state == segment_state::active) {
      TRY_LET(r.content.bytes,
              complete_ingest_segment(fs_, dir_.file(s.file.file_name), c, r.content.shard));
      const bool stamped = c.trailer || r.content.bytes > c.good_bytes;
      if (!stamped) r.content.shard = 0;  // the disk is full: what its readers will take it for
    }
    const std::string name = format(ingest_name{s.file.name.id, segment_state::flushed});
    if (s.file.file_name != name) {
      TRY(fs_.rename(dir_.file(s.file.file_name), dir_.file(name)));
      changed_ = true;
    }
    counts_.record(r.content.id, std::max(synced, c.records));
    r.min = c.min;
    r.max = c.max;
    r.content.records = c.records;
    r.content.raw_bytes = c.raw_bytes;
    r.content.file = c.blocks.front().file;
    r.content.blocks = std::make_shared<const std::vector<block_ref>>(std::move(s.contents.blocks));
    return r;
  }

  void report(const scanned& s) {
    const ingest_segment_contents& c = s.contents;
    metrics_.recovered_tail_bytes.add(static_cast<double>(c.tail_bytes));
    metrics_.damaged_blocks.add(static_cast<double>(c.damaged_blocks));
    if (c.tail_bytes > 0) {
      REACHED("C4: recovery truncated an interrupted write");
      log_.warn("removed a partially written block from the end of a segment",
                {{"path", dir_.file(s.file.file_name)}, {"bytes", c.tail_bytes}});
    }
    if (c.damaged_header) {
      log_.warn("a segment's file header is damaged, but no lines were lost",
                {{"path", dir_.file(s.file.file_name)}});
    }
    if (c.damaged_blocks > 0) {
      log_.error("a segment is damaged; skipping its unreadable blocks",
                 {{"path", dir_.file(s.file.file_name)}, {"blocks", c.damaged_blocks}});
    }
  }

  result<> remove(const std::string& name, std::string_view why) {
    log_.warn(why, {{"path", dir_.file(name)}});
    changed_ = true;
    return fs_.remove(dir_.file(name));
  }

  result<> quarantine(const std::string& name, std::string_view why) {
    log_.error("moved a segment to quarantine", {{"path", dir_.file(name)}, {"why", why}});
    metrics_.quarantined_files.add();
    return dir_.quarantine(name);
  }

  env::filesystem& fs_;
  data_directory& dir_;
  shard_counter& shards_;
  ingest_metrics& metrics_;
  logger& log_;
  synced_counts counts_;
  std::optional<synced_counts::notes> notes_;
  std::vector<found_file> files_;
  std::vector<scanned> found_;
  bool changed_ = false;
  std::vector<std::string> unreadable_;
};

}  // namespace

result<recovered> recover(env::filesystem& fs, data_directory& dir, shard_counter& shards,
                          ingest_metrics& metrics, logger& log) {
  return recovery(fs, dir, shards, metrics, log).run();
}

std::map<std::string, std::uint64_t> take_missing_lines(env::filesystem& fs,
                                                        const data_directory& dir) {
  std::map<std::string, std::uint64_t> counts;
  const std::string path = dir.file(missing_lines_name);
  const auto text = env::read_file(fs, path, std::uint64_t{64} << 20);
  if (!text) return counts;
  std::istringstream entries(*text);
  std::string id;
  for (std::uint64_t lines = 0; entries >> id >> lines;) counts[id] = lines;
  (void)fs.remove(path);
  return counts;
}

}  // namespace oklog::ingest
