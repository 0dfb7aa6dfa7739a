#include "oklog/ingest/synced_counts.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "oklog/base/ulid.h"

namespace oklog::ingest {
namespace {

constexpr std::size_t count_entry_bytes = 3 * sizeof(std::uint64_t);
constexpr std::uint64_t count_note_bytes_max = std::uint64_t{64} << 20;

std::string count_entry(const std::string& id, std::uint64_t start, std::uint64_t lines) {
  std::string entry;
  put_int(entry, start);
  put_int(entry, lines);
  put_int(entry, xxh3_64(id + entry));
  return entry;
}

}  // namespace

void synced_counts::warn(const error& failure) const {
  log_->warn("cannot use the note of a queue file's synced lines, so damage may go unnoticed",
             {{"err", failure.what}});
}

std::optional<synced_counts::notes> synced_counts::open() const {
  const auto files = fs_->list(dir_);
  notes all;
  if (!files && files.error().code != errc::not_found) {
    warn(files.error());
    return all;
  }
  if (!files) {
    if (const result<> made = fs_->make_dirs(dir_); !made) warn(made.error());
    return std::nullopt;
  }
  for (const env::dir_entry& file : *files) {
    if (!parse_ulid(file.name)) continue;
    note& found = all[file.name];
    const auto bytes = env::read_file(*fs_, dir_ + "/" + file.name, count_note_bytes_max);
    if (!bytes) {
      warn(bytes.error());
      continue;
    }
    for (std::size_t at = 0; at + count_entry_bytes <= bytes->size();) {
      const auto start = get_int<std::uint64_t>(bytes->data() + at);
      const auto lines = get_int<std::uint64_t>(bytes->data() + at + sizeof(start));
      const bool valid =
          bytes->compare(at, count_entry_bytes, count_entry(file.name, start, lines)) == 0;
      if (valid) found = {std::max(found.lines, lines), start + 1 >= start_};
      at += valid ? count_entry_bytes : 1;  // An interrupted write can leave a partial entry.
    }
  }
  return all;
}

void synced_counts::record(const std::string& id, std::uint64_t lines) const {
  const std::string path = dir_ + "/" + id;
  auto file = fs_->open_append(path);
  if (!file && file.error().code == errc::not_found) file = fs_->create(path);
  const result<> written = file ? (*file)->append(count_entry(id, start_, lines)) : file.error();
  if (!written) warn(written.error());
}

result<> synced_counts::release(const std::string& id) const {
  result<> done = fs_->remove(dir_ + "/" + id);
  if (!done && done.error().code == errc::not_found) return {};
  const bool is_removed = done.has_value();
  if (is_removed) done = fs_->sync_dir(dir_);
  if (!done) warn(done.error());
  // Deleting the queue file is what frees space on a full disk.
  return is_removed && !done && done.error().code == errc::no_space ? result<>{} : done;
}

}  // namespace oklog::ingest
