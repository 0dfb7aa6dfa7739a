#include "oklog/store/file_restore_job.h"

#include "oklog/segment/directory.h"
#include "oklog/segment/names.h"
#include "oklog/store/erasure_checks.h"
#include "oklog/store/store_log.h"

namespace oklog {

result<> file_restore_job::write_copy() const {
  constexpr std::size_t chunk_bytes = std::size_t{1} << 20;
  TRY_LET(const auto copy, fs_->create(dir_ + "/" + temporary_));
  std::string chunk(chunk_bytes, '\0');
  for (std::uint64_t offset = 0; offset < source_->file_bytes;) {
    TRY_LET(const std::size_t size,
            source_->file->file->read_at(offset, chunk.data(), chunk.size()));
    if (size == 0) return fail(errc::corruption, "the deleted file was also truncated");
    TRY(copy->append(std::string_view(chunk).substr(0, size)));
    offset += size;
  }
  TRY(copy->sync());
  TRY(open_store_segment(*fs_, dir_, temporary_));
  return fs_->rename(dir_ + "/" + temporary_, dir_ + "/" + source_->name);
}

result<segment_ptr> file_restore_job::restore() const {
  // A node refuses to start in a directory that has segments but no oklog.json.
  TRY(read_directory_kind(*fs_, dir_));
  TRY_LET(const env::disk_space space, fs_->space(dir_));
  if (space.free_bytes < source_->file_bytes) {
    return fail(errc::no_space, "the disk does not have enough free space for the file");
  }
  if (const result<> written = write_copy(); !written) {
    (void)fs_->remove(dir_ + "/" + temporary_);
    return written.error();
  }
  TRY(fs_->sync_dir(dir_));
  TRY_LET(store_segment opened, open_store_segment(*fs_, dir_, source_->name));
  return std::make_shared<const store_segment>(std::move(opened));
}

void file_restore_job::run() {
  restored_ = restore();
}

result<file_restore_job> store_log::begin_restore(const segment_ptr& deleted) {
  const partition where = deleted->footer.partition;
  if (find(deleted->name) != deleted || rewriting_ || may_move_files_of(where)) {
    return fail(errc::busy, "another job is changing the segment's partition");
  }
  // This keeps erasure, compaction and retention away, whose work the copy would otherwise undo.
  rewriting_ = where;
  return file_restore_job(*fs_, config_.path, deleted,
                          format(store_name{where, format(unique()), segment_state::active, 0}));
}

result<> store_log::end_restore(const file_restore_job& job) {
  rewriting_.reset();
  TRY_LET(const segment_ptr restored, job.restored_);
  const std::string& name = restored->name;
  if (!live_.contains(name)) {  // It was released or quarantined in the meantime.
    erasures_->let_leave(restored);
    return {};
  }
  // The deleted file keeps using disk space until its last reader has closed it.
  auto damage = damaged_.extract(name);
  erase(name);
  insert(restored);
  damaged_.insert(std::move(damage));
  metrics_->written_bytes.add(static_cast<double>(restored->file_bytes));
  return {};
}

}  // namespace oklog
