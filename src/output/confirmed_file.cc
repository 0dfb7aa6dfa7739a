#include "output/confirmed_file.h"

#include <cerrno>
#include <optional>
#include <system_error>

#include "oklog/base/error_cause.h"
#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/env/container.h"

namespace oklog::output {
namespace {

// The size file (see confirmed_file.h) is rewritten once it reaches this many bytes.
constexpr std::uint64_t note_bytes_max = std::uint64_t{64} * 1024;

// Returns the line "SIZE HASH". The hash allows a torn write to be detected.
std::string note_line(std::uint64_t size) {
  const std::string text = std::to_string(size);
  return text + ' ' + to_hex(xxh3_128(text)) + '\n';
}

// Returns the size that the last intact line records.
std::optional<std::uint64_t> noted_size(std::string_view note) {
  std::optional<std::uint64_t> found;
  while (true) {
    std::string_view rest = note;
    const auto size = take_number<std::uint64_t>(rest);
    const std::string line = note_line(size.value_or(0));
    if (!size || !note.starts_with(line)) break;
    found = size;
    note.remove_prefix(line.size());
  }
  return found;
}

// systemd can make a directory read-only for a service even though other processes can write to it.
error with_read_only_advice(error e, const std::string& directory) {
  if (system_error_of(e) != EROFS) return e;
  if (env::in_container()) {
    e.what += ". Mount a volume at " + directory + " that the container's user can write to";
    return e;
  }
  e.what +=
      ". If oklog runs under systemd, run: mkdir -p " + directory + "; chown oklog " + directory +
      "; then run `systemctl edit oklog` and add this under [Service]: ReadWritePaths=" + directory;
  return e;
}

}  // namespace

confirmed_file::confirmed_file(env::filesystem& fs, std::string path)
    : fs_(fs), path_(std::move(path)) {
  const std::size_t slash = path_.rfind('/');
  const std::string name = slash == std::string::npos ? path_ : path_.substr(slash + 1);
  directory_ = slash == std::string::npos ? "." : path_.substr(0, slash);
  if (directory_.empty()) directory_ = "/";
  note_name_ = "." + name + ".oklog";
}

result<std::unique_ptr<confirmed_file>> confirmed_file::open(env::filesystem& fs,
                                                             std::string path) {
  std::unique_ptr<confirmed_file> out(new confirmed_file(fs, std::move(path)));
  if (const auto made = fs.make_dirs(out->directory_); !made) {
    return with_read_only_advice(made.error(), out->directory_);
  }
  auto lock = fs.lock(out->path_);  // This creates the file if necessary.
  if (!lock && lock.error().code == errc::busy) {
    return fail(errc::busy, out->path_ + " is being written by another output");
  }
  if (!lock) return with_read_only_advice(lock.error(), out->directory_);
  out->lock_ = std::move(*lock);
  TRY_LET(out->file_, fs.open_append(out->path_));
  TRY(out->recover());
  TRY(out->begin_note());
  return out;
}

result<> confirmed_file::recover() {
  TRY_LET(size_, file_->size());
  confirmed_ = size_;
  const auto note = env::read_file(fs_, directory_ + "/" + note_name_, 2 * note_bytes_max);
  if (!note && note.error().code == errc::not_found) return {};
  if (!note) return note.error();
  const std::optional<std::uint64_t> noted = noted_size(*note);
  // If the file is smaller than the recorded size, another process has truncated or replaced it.
  if (!noted || *noted >= size_) return {};
  TRY(file_->truncate(*noted));
  size_ = confirmed_ = *noted;
  return {};
}

// Makes the size file and the data file's directory entry durable before anything is appended.
result<> confirmed_file::begin_note() {
  const std::string line = note_line(confirmed_);
  TRY(env::write_file(fs_, directory_, note_name_, line));
  TRY_LET(note_, fs_.open_append(directory_ + "/" + note_name_));
  note_bytes_ = line.size();
  return {};
}

result<> confirmed_file::append(std::string_view bytes) {
  TRY(file_->append(bytes));
  size_ += bytes.size();
  return {};
}

result<> confirmed_file::sync() {
  return file_->sync();
}

result<> confirmed_file::confirm() {
  if (size_ == confirmed_) return {};
  const std::string line = note_line(size_);
  TRY(note_->append(line));
  TRY(note_->sync());
  confirmed_ = size_;
  note_bytes_ += line.size();
  return note_bytes_ < note_bytes_max ? result<>{} : begin_note();
}

void confirmed_file::take_back() {
  // If truncation fails, the size file still records how much of the data is valid.
  (void)file_->truncate(confirmed_);
  size_ = confirmed_;
}

void confirmed_file::complete() {
  // A leftover size file is harmless, because the size that it records covers all the data.
  (void)fs_.remove(directory_ + "/" + note_name_);
}

bool confirmed_file::is_in_place() const {
  const auto named = fs_.facts_of(path_);
  const auto ours = file_->facts();
  return named && ours && named->device == ours->device && named->inode == ours->inode;
}

}  // namespace oklog::output
