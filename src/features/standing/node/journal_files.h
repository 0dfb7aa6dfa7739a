// The state journal of one standing query on disk: files of pieces, named "notes.1" and so on, of
// which the newest is appended to.
//
// What append() has confirmed survives any crash. A new file is started when a piece replaces
// others, or when a write has failed (rule C5). All files are read together until the old ones are
// removed.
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

// A set of pieces (state_journal.h). Each piece has its own id, on disk and between nodes, so a
// duplicate is recognised. A piece that replaces others lists them in `holds`. An id is a writer
// and a counter from 1, so a set costs only a few bytes.
using piece_set = standing::sent_set;

inline ulid piece_id(std::uint64_t writer, std::uint64_t number) {
  return ulid::make(0, writer, number);
}

struct journal_piece {
  ulid id;
  std::string holds;  // encoded piece_set of those it replaces; may be empty
  std::string bytes;
};

// Length, XXH3 of the rest, id, `holds`, bytes.
void put_piece(std::string& to, const journal_piece& piece);

// Reads pieces from `bytes`, which it borrows.
class piece_reader {
 public:
  explicit piece_reader(std::string_view bytes) : rest_(bytes) {}
  // Skips damaged pieces. Null at the end, or when nothing more can be read.
  std::unique_ptr<journal_piece> next();
  // Bytes after the last good piece.
  std::size_t torn() const { return torn_; }
  // Unreadable pieces before the last good one.
  std::size_t damaged() const { return damaged_; }

 private:
  std::string_view rest_;
  std::size_t torn_ = 0;
  std::size_t damaged_ = 0;
  std::size_t bad_ = 0;  // since the last good one
};

// All pieces that can be read.
std::vector<journal_piece> read_pieces(std::string_view bytes);

// Changes the bytes of a piece, and returns whether it has. Runs on the pool.
using piece_filter = std::function<bool(std::string& bytes)>;

class journal_files {
 public:
  // Blocking; one thread at a time. `name`: the prefix of the files' names.
  journal_files(env::filesystem& fs, std::string directory, std::string name = "notes");

  // Creates the directory if it is missing. Errors: io, no_space; invalid, if a later version of
  // oklog wrote the files.
  result<> open();
  bool is_open() const { return open_; }
  // Skips pieces that are already known. Success: all are on disk. Errors: io, no_space.
  result<> append(std::vector<journal_piece> pieces);
  // All pieces that have not been replaced. Errors: io.
  result<std::vector<journal_piece>> read();

  // Writes the journal again if `filter` changes a piece, or if part of it is unreadable. The
  // pieces keep their ids. Success: no file has the old bytes. Errors: io, no_space.
  result<> rewrite(const piece_filter& filter);

  // Deletes all files, and closes the journal.
  result<> remove();

  // All pieces that are stored, or replaced by one that is.
  const piece_set& known() const { return known_; }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t damaged() const { return damaged_; }  // pieces that were lost
  // Why obsolete files could not be removed. Returns each error once.
  std::optional<error> take_left() { return std::exchange(left_, std::nullopt); }

 private:
  struct old_file {
    std::uint64_t number;
    std::uint64_t bytes;
  };

  std::string path(std::uint64_t number) const;
  result<std::string> read_file(const old_file& f);
  result<> note(const journal_piece& piece);
  result<> open_file(const old_file& f);
  result<> write(const std::string& bytes);
  result<> begin_file();
  result<> replace_all(const std::vector<journal_piece>& pieces);
  error too_many() const;
  void remove_files(std::size_t count);

  env::filesystem& fs_;
  std::string directory_;
  std::string name_;
  std::vector<old_file> files_;  // ascending; none is kept open, as there are thousands of journals
  bool appendable_ = false;      // otherwise the next write begins a new file
  piece_set known_;
  piece_set held_;  // replaced by other pieces
  std::uint64_t bytes_ = 0;
  std::uint64_t damaged_ = 0;
  std::optional<error> left_;
  bool open_ = false;
};

// Runs journal_files on the pool. Pieces that are added while the disk is busy share one sync.
class journal_disk {
 public:
  journal_disk(env::environment env, std::string directory, std::string name = "notes");

  // `make` is asked on the loop for a filter, which may be empty. All pieces pass it before they
  // are written.
  void set_filter(std::function<piece_filter()> make) { make_filter_ = std::move(make); }

  // Each function opens the journal if necessary. Errors: as journal_files, and cancelled.
  // Success: on disk.
  env::awaitable<result<>> add(std::vector<journal_piece> pieces);
  env::awaitable<result<std::vector<journal_piece>>> read();
  env::awaitable<result<>> remove();
  // Applies the filter to what is on disk.
  env::awaitable<result<>> rewrite();
  // journal_files::known(), encoded.
  env::awaitable<result<std::string>> known();

 private:
  struct waiting {
    std::vector<journal_piece> pieces;
    std::optional<result<>> outcome;
  };

  // Takes the lock on the journal. False if the caller was stopped.
  env::awaitable<bool> take();
  void give_back(const result<>& outcome);
  env::awaitable<result<>> write_waiting();

  env::environment env_;
  journal_files journal_;
  std::function<piece_filter()> make_filter_ = [] { return piece_filter(); };
  std::deque<std::shared_ptr<waiting>> queue_;
  std::uint64_t damaged_ = 0;  // lost pieces that were already logged
  bool busy_ = false;
  env::event free_;
};

// A journal on this disk only, for a transfer that runs in the foreground. Creates the directory if
// it is missing; the caller must hold its lock.
std::unique_ptr<state_journal> open_local_journal(env::environment env,
                                                  const std::string& directory);

}  // namespace oklog::node
