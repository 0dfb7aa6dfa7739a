#include "input/journal/journal_files.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "input/journal/journal_record.h"

namespace oklog::input {
namespace {

// Converts a libsystemd return value, which is a negative errno on failure.
result<int> outcome_of(const char* what, int status) {
  if (status >= 0) return status;
  const bool damaged = status == -EBADMSG || status == -EADDRNOTAVAIL || status == -EIO;
  return fail(damaged ? errc::corruption : errc::unavailable,
              std::string(what) + ": " + std::generic_category().message(-status));
}

}  // namespace

result<std::unique_ptr<journal_files>> journal_files::open(const journal_library& library,
                                                           const std::string& place) {
  std::unique_ptr<journal_files> made(new journal_files(library));
  sd_journal** const to = &made->journal_;
  int status = 0;
  if (place.empty()) {
    status = library.open(to, SD_JOURNAL_LOCAL_ONLY);
  } else {
    status = library.open_directory(to, place.c_str(), 0);
    std::array<const char*, 2> file{place.c_str(), nullptr};
    if (status == -ENOTDIR) status = library.open_files(to, file.data(), 0);
  }
  if (status < 0) made->journal_ = nullptr;
  const std::string what = "cannot open the journal" + (place.empty() ? "" : " " + place);
  TRY(outcome_of(what.c_str(), status));
  TRY(outcome_of("cannot set the journal's field size limit",
                 library.set_data_threshold(made->journal_, journal_entry::value_bytes_max)));
  // Get the descriptor before reading any entry, or libsystemd will not notice new files.
  TRY_LET(made->descriptor_,
          outcome_of("cannot watch the journal", library.get_fd(made->journal_)));
  return made;
}

result<> journal_files::check(const journal_library& library, const std::string& file) {
  TRY(open_once(library, file));
  return {};
}

result<std::unique_ptr<journal_files>> journal_files::open_once(const journal_library& library,
                                                                const std::string& file) {
  sd_journal* journal = nullptr;
  std::array<const char*, 2> files{file.c_str(), nullptr};
  TRY(outcome_of("the journal file is damaged or was written by a newer version of systemd",
                 library.open_files(&journal, files.data(), 0)));
  std::unique_ptr<journal_files> made(new journal_files(library));
  made->journal_ = journal;
  return made;
}

journal_files::~journal_files() {
  if (journal_ != nullptr) library_.close(journal_);
}

bool journal_files::tells_of_changes() const {
  return library_.reliable_fd(journal_) > 0;
}

result<> journal_files::process() {
  TRY(outcome_of("cannot watch the journal", library_.process(journal_)));
  return {};
}

result<std::vector<std::string>> journal_files::machines() {
  constexpr std::string_view prefix = "_MACHINE_ID=";
  std::vector<std::string> out;
  TRY(outcome_of("cannot list the machines in the journal",
                 library_.query_unique(journal_, "_MACHINE_ID")));
  while (true) {
    const void* data = nullptr;
    std::size_t size = 0;
    TRY_LET(const int more, outcome_of("cannot list the machines in the journal",
                                       library_.enumerate_unique(journal_, &data, &size)));
    if (more == 0) break;
    const std::string_view field(static_cast<const char*>(data), size);
    if (field.starts_with(prefix)) out.emplace_back(field.substr(prefix.size()));
  }
  std::sort(out.begin(), out.end());
  return out;
}

result<> journal_files::show_machine(const std::string& id) {
  library_.flush_matches(journal_);
  arrived_ = false;
  if (id.empty()) return {};
  const std::string match = "_MACHINE_ID=" + id;
  TRY(outcome_of("cannot filter the journal by machine",
                 library_.add_match(journal_, match.data(), match.size())));
  return {};
}

result<> journal_files::show_boot(const std::string& id) {
  TRY(show_machine(""));
  const std::string match = "_BOOT_ID=" + id;
  TRY(outcome_of("cannot filter the journal by boot",
                 library_.add_match(journal_, match.data(), match.size())));
  return {};
}

result<> journal_files::show_message(const std::string& text) {
  TRY(show_machine(""));
  const std::string match = "MESSAGE=" + text;
  TRY(outcome_of("cannot search the journal for a message",
                 library_.add_match(journal_, match.data(), match.size())));
  return {};
}

result<> journal_files::go_to_beginning() {
  arrived_ = false;
  TRY(outcome_of("cannot seek to the start of the journal", library_.seek_head(journal_)));
  return {};
}

result<> journal_files::go_to_time(wall_time first) {
  arrived_ = false;
  const auto usec = std::chrono::duration_cast<std::chrono::microseconds>(first.time_since_epoch());
  TRY(outcome_of("cannot seek to a time in the journal",
                 library_.seek_realtime_usec(journal_, static_cast<std::uint64_t>(usec.count()))));
  return {};
}

result<std::string> journal_files::go_to_end() {
  arrived_ = false;
  TRY(outcome_of("cannot seek to the end of the journal", library_.seek_tail(journal_)));
  // Step back to the last entry, because a cursor must refer to an existing entry.
  TRY_LET(const int found,
          outcome_of("cannot seek to the end of the journal", library_.previous(journal_)));
  if (found > 0) return cursor();
  TRY(go_to_beginning());
  return std::string();
}

result<bool> journal_files::go_behind(const std::string& cursor_before) {
  arrived_ = false;
  const char* const before = cursor_before.c_str();
  TRY(outcome_of("cannot resume after the last journal entry that was read",
                 library_.seek_cursor(journal_, before)));
  TRY_LET(const int found, outcome_of("cannot resume after the last journal entry that was read",
                                      library_.next(journal_)));
  if (found == 0) return false;
  TRY_LET(const int same,
          outcome_of("cannot read an entry", library_.test_cursor(journal_, before)));
  if (same > 0) return false;
  arrived_ = true;
  TRY_LET(const std::string here, cursor());
  const journal_number last = number_of(cursor_before);
  const journal_number next = number_of(here);
  return next.series != last.series || next.number != last.number + 1;
}

result<bool> journal_files::next() {
  if (std::exchange(arrived_, false)) return true;
  TRY_LET(const int found, outcome_of("cannot read the journal", library_.next(journal_)));
  return found > 0;
}

result<std::string> journal_files::cursor() const {
  char* text = nullptr;
  TRY(outcome_of("cannot read an entry's cursor", library_.get_cursor(journal_, &text)));
  std::string out(text);
  std::free(text);
  return out;
}

result<> journal_files::read(journal_entry& to) {
  to.clear();
  TRY_LET(to.cursor, cursor());
  TRY(outcome_of("cannot read an entry's time", library_.get_realtime_usec(journal_, &to.usec)));
  return read_fields(to);
}

result<> journal_files::read_fields(journal_entry& to) {
  const auto next_field = library_.enumerate_available_data != nullptr
                              ? library_.enumerate_available_data
                              : library_.enumerate_data;
  library_.restart_data(journal_);
  while (true) {
    const void* data = nullptr;
    std::size_t size = 0;
    TRY_LET(const int more, outcome_of("cannot read an entry", next_field(journal_, &data, &size)));
    if (more == 0) return {};
    // Truncate the value here, because libsystemd treats its own size limit only as a hint.
    to.add({static_cast<const char*>(data), std::min(size, journal_entry::value_bytes_max)});
  }
}

}  // namespace oklog::input
