// Wraps a libsystemd journal, which is a sequence of entries with a current position. Each object
// must be used from a single thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "input/journal/journal_entry.h"
#include "input/journal/journal_library.h"
#include "oklog/base/time.h"

namespace oklog::input {

class journal_files {
 public:
  // See journal_rule for `place`. All functions here can fail with `corruption` or `unavailable`.
  static result<std::unique_ptr<journal_files>> open(const journal_library& library,
                                                     const std::string& place);
  // Returns an error if libsystemd cannot open this file, and so would skip it in a directory.
  static result<> check(const journal_library& library, const std::string& file);
  // Opens a single file for a short search. Changes are not reported, so do not call process().
  static result<std::unique_ptr<journal_files>> open_once(const journal_library& library,
                                                          const std::string& file);
  ~journal_files();
  journal_files(const journal_files&) = delete;
  journal_files& operator=(const journal_files&) = delete;

  // Returns a file descriptor that becomes readable when process() should be called.
  int descriptor() const { return descriptor_; }
  // Returns false if changes are not notified, as on NFS. In that case, call process() regularly.
  bool tells_of_changes() const;
  result<> process();

  // Returns the sorted IDs of the machines that have entries in the journal.
  result<std::vector<std::string>> machines();
  // Limits reading to this machine's entries, or to all entries if `id` is empty. Seek afterwards.
  result<> show_machine(const std::string& id);
  // Limits reading to the entries of this boot. Seek afterwards.
  result<> show_boot(const std::string& id);
  // Limits reading to the entries that have exactly this message. Seek afterwards.
  result<> show_message(const std::string& text);

  result<> go_to_beginning();
  result<> go_to_time(wall_time first);
  // Seeks to the end. Returns the cursor of the last entry, or "" if the journal is empty.
  result<std::string> go_to_end();
  // Seeks to just after the entry at `cursor`, or to the next remaining entry if that entry was
  // removed. Returns true if entries may be missing in between.
  result<bool> go_behind(const std::string& cursor);

  // Advances to the next entry. Returns false if there is none yet.
  result<bool> next();
  // Reads the entry that next() has advanced to.
  result<> read(journal_entry& to);

 private:
  explicit journal_files(const journal_library& library) : library_(library) {}
  result<std::string> cursor() const;
  result<> read_fields(journal_entry& to);

  const journal_library& library_;
  sd_journal* journal_ = nullptr;
  int descriptor_ = -1;
  bool arrived_ = false;  // True if positioned at an entry that next() has not returned yet.
};

}  // namespace oklog::input
