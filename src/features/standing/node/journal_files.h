// Stores one job's state journal on disk, in files named "notes.1", "notes.2" and so on. New
// entries ("pieces") are appended to the newest file.
//
// Entries that append() has confirmed survive any crash. A new file is started when an entry
// replaces others or a write has failed (rule C5). Old files are still read until they are removed.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "features/standing/node/state_journal.h"
#include "features/standing/sent_set.h"
#include "oklog/base/result.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/env/fs.h"

namespace oklog::node {

// A set of journal entry IDs (state_journal.h). An entry has the same ID on every node, so
// duplicates can be detected. An entry that replaces others lists them in `holds`. An ID consists
// of a writer ID and a counter that starts at 1, so a set of them takes only a few bytes.
using checkpoint_id_set = standing::sent_set;

inline ulid piece_id(std::uint64_t writer, std::uint64_t number) {
  return ulid::make(0, writer, number);
}

struct checkpoint_entry {
  ulid id;
  std::string holds;  // The encoded `checkpoint_id_set` of entries that this one replaces, if any.
  std::string bytes;
};

// Appends the entry's length, an XXH3 checksum of the rest, the ID, `holds` and the payload.
void put_piece(std::string& to, const checkpoint_entry& piece);

// Reads journal entries from `bytes`, which must outlive the reader.
class checkpoint_reader {
 public:
  explicit checkpoint_reader(std::string_view bytes) : rest_(bytes) {}
  // Returns the next entry, skipping damaged ones, or null if no more entries can be read.
  std::unique_ptr<checkpoint_entry> next();
  // Returns the number of bytes after the last valid entry.
  std::size_t torn() const { return torn_; }
  // Returns the number of unreadable entries before the last valid entry.
  std::size_t damaged() const { return damaged_; }

 private:
  std::string_view rest_;
  std::size_t torn_ = 0;
  std::size_t damaged_ = 0;
  std::size_t bad_ = 0;  // The number of unreadable entries since the last valid one.
};

// Returns all entries in `bytes` that can be read.
std::vector<checkpoint_entry> read_pieces(std::string_view bytes);

// May modify an entry's payload, and returns true if it did. Runs in the thread pool.
using checkpoint_filter = std::function<bool(std::string& bytes)>;

class journal_files {
 public:
  // This class blocks and is not thread-safe. `name` is the prefix of the file names.
  journal_files(env::filesystem& fs, std::string directory, std::string name = "notes");

  // Creates the directory if it is missing. Errors: io, no_space, or invalid if a later version of
  // oklog wrote the files.
  result<> open();
  bool is_open() const { return open_; }
  // Skips known entries, and returns once all others are on disk. Errors: io, no_space.
  result<> append(std::vector<checkpoint_entry> pieces);
  // Returns all entries that have not been replaced. Error: io.
  result<std::vector<checkpoint_entry>> read();

  // Rewrites the journal if `filter` changes an entry or part of the journal is unreadable. Entries
  // keep their IDs. On success, no file contains the old bytes. Errors: io, no_space.
  result<> rewrite(const checkpoint_filter& filter);

  // Deletes all files and closes the journal.
  result<> remove();

  // Returns the IDs of all entries that are stored or were replaced by a stored entry.
  const checkpoint_id_set& known() const { return known_; }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t damaged() const { return damaged_; }  // The number of lost entries.
  // Returns the error from removing obsolete files, if any. Each error is returned only once.
  std::optional<error> take_left() { return std::exchange(left_, std::nullopt); }

 private:
  struct old_file {
    std::uint64_t number;
    std::uint64_t bytes;
  };

  std::string path(std::uint64_t number) const;
  result<std::string> read_file(const old_file& f);
  result<> note(const checkpoint_entry& piece);
  result<> open_file(const old_file& f);
  result<> write(const std::string& bytes);
  result<> begin_file();
  result<> replace_all(const std::vector<checkpoint_entry>& pieces);
  error too_many() const;
  void remove_files(std::size_t count);

  env::filesystem& fs_;
  std::string directory_;
  std::string name_;
  std::vector<old_file> files_;  // Sorted. Kept closed, because there are thousands of journals.
  bool appendable_ = false;      // If false, the next write starts a new file.
  checkpoint_id_set known_;
  checkpoint_id_set held_;  // The entries that other entries have replaced.
  std::uint64_t bytes_ = 0;
  std::uint64_t damaged_ = 0;
  std::optional<error> left_;
  bool open_ = false;
};

// Runs `journal_files` in the thread pool. Entries added while the disk is busy share one sync.
class journal_disk {
 public:
  journal_disk(env::environment env, std::string directory, std::string name = "notes");

  // `make` runs on the event loop and returns an optional filter to apply before each write.
  void set_filter(std::function<checkpoint_filter()> make) { make_filter_ = std::move(make); }

  // Each function opens the journal if necessary, and can fail like `journal_files` or with
  // `cancelled`. When add() succeeds, the entries are on disk.
  env::awaitable<result<>> add(std::vector<checkpoint_entry> pieces, bool from_peer = false);
  env::awaitable<result<std::vector<checkpoint_entry>>> read();
  env::awaitable<result<>> remove();
  // Applies the filter to the entries that are already on disk.
  env::awaitable<result<>> rewrite();
  // journal_files::known(), encoded.
  env::awaitable<result<std::string>> known();
  // Return how many calls of add() have written this node's entries, and those of other nodes.
  std::uint64_t own_writes() const { return own_writes_; }
  std::uint64_t peer_writes() const { return peer_writes_; }

 private:
  struct waiting {
    std::vector<checkpoint_entry> pieces;
    bool from_peer = false;
    std::optional<result<>> outcome;
  };

  // Acquires the lock on the journal. Returns false if the caller was cancelled.
  env::awaitable<bool> take();
  void give_back(const result<>& outcome);
  env::awaitable<result<>> write_waiting();

  env::environment env_;
  journal_files journal_;
  std::function<checkpoint_filter()> make_filter_ = [] { return checkpoint_filter(); };
  std::deque<std::shared_ptr<waiting>> queue_;
  std::uint64_t damaged_ = 0;  // The number of lost entries that have already been logged.
  std::uint64_t own_writes_ = 0;
  std::uint64_t peer_writes_ = 0;
  bool busy_ = false;
  env::event free_;
};

// Opens an unreplicated journal for `oklog output run`, which runs in the foreground. Creates the
// directory if it is missing. The caller must hold the directory's lock.
std::unique_ptr<state_journal> open_local_journal(env::environment env,
                                                  const std::string& directory);

}  // namespace oklog::node
