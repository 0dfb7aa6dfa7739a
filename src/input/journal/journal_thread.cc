// Runs a thread that reads a journal's entries and turns them into records.
//
// libsystemd merges a journal's files by time, and skips any entry that arrives with a time before
// the current position. This can happen only if several machines write to the directory, so each
// machine's entries are read separately, with their own cursor.
//
// The same happens if this machine boots with an earlier clock and starts a new sequence of
// entries, as after a power failure without a hardware clock. The thread then finishes the earlier
// boots first, and afterwards reads only the current boot (see boot_filter).

#include <algorithm>
#include <atomic>
#include <list>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "input/journal/journal_access.h"
#include "input/journal/journal_files.h"
#include "input/journal/journal_hash.h"
#include "input/journal/journal_input.h"
#include "input/journal/journal_joiner.h"
#include "input/journal/journal_library.h"
#include "input/journal/journal_parts.h"
#include "input/journal/journal_record.h"
#include "input/journal/journal_source.h"
#include "oklog/base/text.h"
#include "oklog/env/env.h"
#include "oklog/env/side_thread.h"
#include "oklog/env/task_group.h"

namespace oklog::input {

class journal_thread final : public journal_source {
 public:
  // All `rules` must refer to the same journal. `places` holds the saved cursors.
  journal_thread(env::environment env, const journal_library& library,
                 std::vector<journal_rule> rules, const journal_cursors& places);
  result<> start(const journal_settings& settings) override;
  void configure(const journal_settings& settings) override { new_settings_.put(settings, 0); }

  env::awaitable<std::vector<journal_event>> news() override { return thread_.take(); }
  std::uint64_t waiting() const override { return waiting_; }
  void stop() override { thread_.join(); }

 private:
  struct row {
    std::string machine;
    std::string cursor;      // The cursor of the last entry that was read.
    std::string told;        // The last cursor that was passed to the event loop.
    std::uint64_t usec = 0;  // The timestamp of the last entry that was read.
    bool late = false;       // If true, read from the start, as for a newly added machine.
    bool removed = false;    // True if entries after `cursor` may have been removed.
    journal_joiner joiner = journal_joiner();
  };

  // Selects the boots to read. It applies only if the journal has a single machine.
  enum class boot_filter { all, earlier, current };

  // The following functions run on the reader thread.
  result<> open_and_read();
  result<> keep_reading(journal_files& files);
  result<> list_rows(journal_files& files);
  void add_row(std::string machine);
  result<> choose_boots(journal_files& files);
  bool reads(boot_filter which) const { return rows_.size() == 1 && boots_ == which; }
  result<bool> read_some(journal_files& files);
  result<bool> read_row(journal_files& files, row& r);
  result<> read_whole_entry(journal_files& files);
  result<> place(journal_files& files, row& r);
  result<> begin(journal_files& files, row& r);
  void take(row& r);
  void tell_entry(row& r, const journal_entry& entry, bool may_be_joined = true);
  void tell_in_order(row& r, journal_event news);
  void tell_finished(row& r);
  void tell_cursor(row& r);
  void tell_old_parts();
  void tell_passed();
  void tell_reached(boot_time at);
  result<> count_waiting(journal_files& files);
  // Checks for unreadable files. Returns true if the problem differs from the previous check.
  bool look_for_trouble();
  void look_for_skipped();
  void tell(journal_event news);
  void tell_of(journal_event::kind what, std::string text);

  env::environment env_;
  const journal_library& library_;
  std::string place_;
  file_start start_;
  std::string boot_;  // The ID of the current boot.
  journal_recorder recorder_;
  // The following fields belong to the reader thread.
  std::list<row> rows_;  // Has one row for each machine.
  bool placed_ = false;  // True if there is one row and `files` is at its cursor.
  bool listed_ = false;
  boot_filter boots_ = boot_filter::all;
  unsigned damaged_ = 0;  // How many times reading has failed at the same entry.
  journal_entry entry_;
  journal_parts parts_;
  std::string trouble_;
  std::vector<skipped_journal> skipped_;
  boot_time caught_up_{};  // All entries that were written before this time have been read.
  boot_time trouble_due_{};
  boot_time passed_due_{};
  boot_time reached_due_{};
  boot_time count_due_{};
  boot_time next_fields_wait_{};
  std::atomic<std::uint64_t> waiting_ = 0;  // The number of unread entries. Shared with the loop.
  env::mailbox<journal_settings> new_settings_;
  env::reader_thread<journal_event> thread_;
};

namespace {

constexpr std::size_t cursor_bytes = 200;  // The approximate size of a cursor.
constexpr backoff journal_retry(std::chrono::milliseconds(500), std::chrono::seconds(30));
constexpr duration look_again = std::chrono::seconds(10);
// How often the thread notifies the event loop that all entries have been read.
constexpr duration tell_reached_every = std::chrono::seconds(1);
// The polling interval for a journal without change notifications.
constexpr duration look_again_soon = std::chrono::seconds(2);
// With several machines, the pause between passes, because each machine requires a new seek.
constexpr duration round_pause = std::chrono::milliseconds(100);
// How often the thread checks whether a record that may continue has waited long enough.
constexpr duration joining_tick = std::chrono::milliseconds(100);
constexpr int entries_at_once = 1000;  // The most entries to read per machine in each pass.
constexpr duration note_passed_every = std::chrono::minutes(1);
constexpr duration count_waiting_every = std::chrono::seconds(5);
constexpr duration trouble_every = std::chrono::minutes(1);
constexpr duration recent = std::chrono::hours(24);  // How far back `start: auto` begins.
// How long an entry may lack fields before it is accepted as it is.
constexpr duration entry_fields_wait_max = std::chrono::seconds(5);
constexpr duration entry_fields_wait_every = std::chrono::minutes(1);
constexpr duration entry_fields_pause = std::chrono::milliseconds(20);
// An entry is skipped after reading it has failed this many times. Each further failure skips the
// entries of a longer time range.
constexpr unsigned damaged_max = 3;

// Returns the number of entries between these two cursors, or 0 if their numbers do not show it.
std::uint64_t entries_between(std::string_view before, std::string_view after) {
  const journal_number last = oklog::input::number_of(before);
  const journal_number next = oklog::input::number_of(after);
  const bool has_gap = last.number != 0 && last.series == next.series &&
                       next.number > last.number + 1 &&
                       cursor_part(before, "b=") == cursor_part(after, "b=");
  return has_gap ? next.number - last.number - 1 : 0;
}

// Warns about filters that are written in another tool's syntax, because they select nothing.
void warn_about_journal_filters(env::environment env, const journal_rule& rule) {
  for (const std::string& unit : rule.units) {
    // The names of the root slice and the root mount begin with "-.".
    if (unit.starts_with('!') || (unit.starts_with('-') && !unit.starts_with("-."))) {
      env.log.warn(
          "this journal filter matches no unit, because units cannot be excluded. List the units "
          "to read, or discard a unit's lines with `oklog drop`",
          {{"unit", unit}});
    } else if (unit.find_first_of(", ") != unit.npos) {
      env.log.warn(
          "this journal filter matches no unit, because it is treated as a single name. Repeat "
          "-journal.unit for each unit, or use a list in the config file",
          {{"unit", unit}});
    }
  }
  for (const std::string& match : rule.matches) {
    const std::size_t second = match.find('=', match.find('=') + 1);
    if (second == match.npos) continue;
    const std::size_t gap = match.find_last_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_", second - 1);
    if (gap + 1 == second || (match[gap] != ' ' && match[gap] != ',')) continue;
    env.log.warn(
        "this journal filter is treated as a single FIELD=value condition. To give several, repeat "
        "-journal.match, or use a list in the config file",
        {{"match", match}});
  }
}

}  // namespace

journal_thread::journal_thread(env::environment env, const journal_library& library,
                               std::vector<journal_rule> rules, const journal_cursors& places)
    : env_(env),
      library_(library),
      place_(rules.front().place),
      start_(rules.front().start),
      boot_(id_of_this_boot(env.fs)),
      recorder_(std::move(rules), boot_, find_own_process(env.fs)),
      listed_(!places.empty()) {
  for (const auto& [machine, cursor] : places) {
    const bool anew = cursor == journal_beginning;
    const std::string known = anew ? "" : journal_joiner::cursor_in(cursor);
    rows_.push_back({machine, known, known, 0, anew, false, journal_joiner(cursor)});
  }
}

result<> journal_thread::start(const journal_settings& settings) {
  recorder_.configure(settings);
  const auto failed = [this](const error& why) {
    if (why.code == errc::corruption) ++damaged_;
    for (row& r : rows_) {
      r.joiner.finish_all();
      tell_finished(r);
    }
    tell_of(journal_event::kind::broken, why.what);
  };
  return thread_.start(
      env_, journal_retry, [this] { return open_and_read(); }, failed);
}

void journal_thread::tell(journal_event news) {
  const std::size_t bytes = cursor_bytes + news.text.size() + news.record.text.size();
  thread_.put(std::move(news), bytes);
  thread_.wake_loop();
}

void journal_thread::tell_of(journal_event::kind what, std::string text) {
  journal_event news;
  news.is = what;
  news.text = std::move(text);
  tell(std::move(news));
}

result<> journal_thread::open_and_read() {
  (void)look_for_trouble();
  TRY_LET(const auto files, journal_files::open(library_, place_));
  placed_ = false;
  TRY(list_rows(*files));
  TRY(choose_boots(*files));
  tell_of(journal_event::kind::opened, "");
  return keep_reading(*files);
}

// Reads until the journal must be reopened or the thread is stopped.
result<> journal_thread::keep_reading(journal_files& files) {
  while (!thread_.stopping()) {
    const bool full = thread_.full();
    if (full) thread_.wait(-1, count_waiting_every);
    bool more = full;
    const boot_time at = env_.clock.boot();
    if (!full) {
      TRY_LET(more, read_some(files));
    }
    if (more) {
      TRY(count_waiting(files));
      continue;
    }
    waiting_ = 0;
    caught_up_ = at;
    tell_old_parts();
    tell_passed();
    tell_reached(at);
    if (look_for_trouble()) return {};
    // Check a directory less often than the local journal, because one with many machines is slow.
    const duration quiet = place_.empty() ? tell_reached_every : look_again;
    const duration pause = files.tells_of_changes() ? quiet : look_again_soon;
    const bool joining = std::ranges::any_of(rows_, [](const row& r) { return !r.joiner.empty(); });
    thread_.wait(files.descriptor(), joining ? joining_tick : pause);
    if (rows_.size() > 1) thread_.wait(-1, round_pause);
    TRY(files.process());
  }
  return {};
}

// Updates the list of machines, because new machines may appear at any time.
result<> journal_thread::list_rows(journal_files& files) {
  if (place_.empty()) {
    if (rows_.empty()) rows_.emplace_back();
    return {};
  }
  TRY_LET(const std::vector<std::string> machines, files.machines());
  for (const std::string& id : machines) add_row(id);
  if (rows_.empty()) rows_.emplace_back();
  listed_ = true;
  return {};
}

void journal_thread::add_row(std::string machine) {
  const auto known = std::find_if(rows_.begin(), rows_.end(),
                                  [&machine](const row& r) { return r.machine == machine; });
  if (known != rows_.end()) return;
  // The first entry of `rows_` may have been created before its machine's ID was known.
  if (rows_.size() == 1 && rows_.front().machine.empty()) {
    rows_.front().machine = std::move(machine);
  } else {
    rows_.push_back({std::move(machine), "", "", 0, listed_});
  }
}

// Checks whether libsystemd would sort entries of the current boot before those of an earlier boot.
result<> journal_thread::choose_boots(journal_files& files) {
  boots_ = boot_filter::all;
  const std::string& saved = rows_.front().cursor;
  if (rows_.size() > 1 || saved.empty() || boot_.empty()) return {};
  // Errors are ignored here, because the normal read reports damage and skips past it.
  if (cursor_part(saved, "b=") == boot_) {
    const auto last = files.go_to_end();
    if (last && !last->empty() && cursor_part(*last, "b=") != boot_) boots_ = boot_filter::current;
    return {};
  }
  TRY(files.show_boot(boot_));
  TRY(files.go_to_beginning());
  const auto found = files.next();
  if (!found || !*found || !files.read(entry_)) return {};
  const auto saved_usec = cursor_usec(saved);
  const bool same_series = number_of(entry_.cursor).series == number_of(saved).series;
  if (!same_series && saved_usec && entry_.usec <= *saved_usec) boots_ = boot_filter::earlier;
  return {};
}

result<bool> journal_thread::read_some(journal_files& files) {
  const boot_time at = env_.clock.boot();
  for (journal_settings& settings : new_settings_.take()) recorder_.configure(std::move(settings));
  TRY(list_rows(files));
  if (rows_.size() > 1) placed_ = false;
  bool more = false;
  for (row& r : rows_) {
    if (!placed_) {
      TRY(place(files, r));
    }
    TRY_LET(const bool unread, read_row(files, r));
    more = more || unread;
    r.joiner.settle();
    if (!unread) r.joiner.finish_idle(at);
    tell_finished(r);
  }
  return more;
}

result<> journal_thread::place(journal_files& files, row& r) {
  TRY(files.show_machine(rows_.size() > 1 ? r.machine : ""));
  const bool only_current = reads(boot_filter::current);
  if (only_current) {
    TRY(files.show_boot(boot_));
  }
  if (damaged_ >= damaged_max && r.usec != 0) {
    const duration step = std::chrono::milliseconds(1) * (1LL << std::min(damaged_, 30U));
    tell_of(journal_event::kind::missing, "some entries are damaged");
    TRY(files.go_to_time(wall_time(std::chrono::microseconds(r.usec)) + step));
  } else if (only_current && cursor_part(r.cursor, "b=") != boot_) {
    TRY(files.go_to_beginning());
  } else if (r.cursor.empty()) {
    TRY(begin(files, r));
  } else {
    TRY_LET(r.removed, files.go_behind(r.cursor));
  }
  placed_ = rows_.size() == 1;
  return {};
}

result<> journal_thread::begin(journal_files& files, row& r) {
  if (!r.late && start_ == file_start::automatic) {
    return files.go_to_time(env_.clock.now() - recent);
  }
  if (!r.late && start_ == file_start::end) {
    TRY_LET(r.cursor, files.go_to_end());
    r.late = true;  // If the journal is empty, all future entries must be read.
    tell_cursor(r);
    return {};
  }
  return files.go_to_beginning();
}

// Reads a batch of one machine's entries. Returns true if there may be more.
result<bool> journal_thread::read_row(journal_files& files, row& r) {
  for (int n = 0; n < entries_at_once;) {
    if (thread_.full() || thread_.stopping()) return true;
    TRY_LET(const bool found, files.next());
    if (!found && reads(boot_filter::earlier)) {
      boots_ = boot_filter::current;
      placed_ = false;
      return true;
    }
    if (!found) return false;
    TRY(read_whole_entry(files));
    if (thread_.stopping()) return true;
    const std::string_view machine = entry_.find("_MACHINE_ID");
    if (!place_.empty() && !machine.empty() && machine != r.machine) {
      // This machine appeared after the list was made, and needs its own cursor.
      add_row(std::string(machine));
      placed_ = false;
      return true;
    }
    // These entries do not count towards the batch, because the cursor does not advance past them.
    if (reads(boot_filter::earlier) && cursor_part(entry_.cursor, "b=") == boot_) continue;
    take(r);
    ++n;
  }
  return true;
}

// The journal's writer publishes an entry before it has linked the entry's fields, and libsystemd
// silently omits a field that is half linked. The checksum in the cursor reveals this. It also
// differs if a field is damaged, so the thread does not wait again soon after it waited in vain.
result<> journal_thread::read_whole_entry(journal_files& files) {
  TRY(files.read(entry_));
  const auto checksum = parse_number<std::uint64_t>(cursor_part(entry_.cursor, "x="), 16);
  if (!checksum || matches_journal_checksum(entry_, *checksum)) return {};
  const boot_time begun = env_.clock.boot();
  if (begun < next_fields_wait_) return files.read(entry_);
  while (env_.clock.boot() - begun < entry_fields_wait_max && !thread_.stopping()) {
    thread_.wait(-1, entry_fields_pause);
    TRY(files.read(entry_));
    if (matches_journal_checksum(entry_, *checksum)) return {};
  }
  next_fields_wait_ = env_.clock.boot() + entry_fields_wait_every;
  return {};
}

void journal_thread::take(row& r) {
  const std::string before = std::exchange(r.cursor, entry_.cursor);
  r.usec = entry_.usec;
  damaged_ = 0;
  // libsystemd skips damaged entries without an error. Gaps are expected if only a part of the
  // journal is being read.
  const bool reads_all = rows_.size() == 1 && trouble_.empty() && !place_.ends_with(".journal");
  const std::uint64_t missing = reads_all ? entries_between(before, r.cursor) : 0;
  if (std::exchange(r.removed, false) || missing > 0) {
    journal_event news;
    news.is = journal_event::kind::missing;
    news.text = missing > 0 ? "the entries were removed from the journal or are damaged"
                            : "the entries after its saved position may have been removed";
    news.missing = missing;
    const auto last_read = cursor_usec(before);
    news.from = wall_time(std::chrono::microseconds(last_read.value_or(r.usec)));
    news.to = wall_time(std::chrono::microseconds(r.usec));
    tell(std::move(news));
  }
  if (parts_.join(entry_, before, env_.clock.boot())) tell_entry(r, entry_);
}

void journal_thread::tell_entry(row& r, const journal_entry& entry, bool may_be_joined) {
  journal_event news;
  news.record = recorder_.record(entry);
  if (!news.record.from) return;
  if (!may_be_joined) news.record.writer = 0;
  tell_in_order(r, std::move(news));
}

// Gives the event the current cursor, and queues it behind the records that may still continue.
void journal_thread::tell_in_order(row& r, journal_event news) {
  news.machine = r.machine;
  news.cursor = parts_.safe_cursor(r.machine, r.cursor);
  r.told = news.cursor;
  r.joiner.add(std::move(news), env_.clock.boot(), caught_up_);
  tell_finished(r);
}

void journal_thread::tell_finished(row& r) {
  while (std::optional<journal_event> news = r.joiner.take()) tell(std::move(*news));
}

void journal_thread::tell_cursor(row& r) {
  if (r.told == parts_.safe_cursor(r.machine, r.cursor)) return;
  journal_event news;
  news.is = journal_event::kind::passed;
  tell_in_order(r, std::move(news));
}

void journal_thread::tell_old_parts() {
  if (parts_.empty()) return;
  for (const journal_entry& entry : parts_.take_old(env_.clock.boot())) {
    const std::string_view machine = entry.find("_MACHINE_ID");
    const auto of = std::find_if(rows_.begin(), rows_.end(),
                                 [machine](const row& r) { return r.machine == machine; });
    // Such a line is late, so it is not joined with the lines that have overtaken it.
    tell_entry(of == rows_.end() ? rows_.front() : *of, entry, false);
  }
}

// Saves the cursor past entries that match no rule, so that a restart does not scan them again.
void journal_thread::tell_passed() {
  if (env_.clock.boot() < passed_due_) return;
  passed_due_ = env_.clock.boot() + note_passed_every;
  for (row& r : rows_) tell_cursor(r);
}

void journal_thread::tell_reached(boot_time at) {
  if (at < reached_due_ || !parts_.empty()) return;
  reached_due_ = at + tell_reached_every * 9 / 10;
  journal_event news;
  news.is = journal_event::kind::reached;
  news.at = at;
  for (const row& r : rows_) news.at = std::min(news.at, r.joiner.read_until());
  if (news.at == boot_time()) return;
  tell(std::move(news));
}

// Counts unread entries from their sequence numbers. This moves the journal's position, so the next
// read must seek again.
result<> journal_thread::count_waiting(journal_files& files) {
  if (env_.clock.boot() < count_due_) return {};
  count_due_ = env_.clock.boot() + count_waiting_every;
  std::uint64_t entries = 0;
  placed_ = false;
  for (const row& r : rows_) {
    TRY(files.show_machine(rows_.size() > 1 ? r.machine : ""));
    TRY_LET(const std::string end, files.go_to_end());
    const journal_number last = number_of(end);
    const journal_number here = number_of(r.cursor);
    if (last.series == here.series && last.number > here.number) {
      entries += last.number - here.number;
    }
  }
  waiting_ = entries;
  return {};
}

void journal_thread::look_for_skipped() {
  const auto try_open = [this](const std::string& file) {
    return journal_files::check(library_, file);
  };
  std::vector<skipped_journal> now = skipped_journals(env_.fs, place_, try_open);
  if (now == skipped_) return;
  skipped_ = std::move(now);
  journal_event news;
  news.is = journal_event::kind::skipped;
  news.skipped = skipped_;
  tell(std::move(news));
}

bool journal_thread::look_for_trouble() {
  if (env_.clock.boot() < trouble_due_) return false;
  trouble_due_ = env_.clock.boot() + trouble_every;
  look_for_skipped();
  std::string now = journal_trouble(env_.fs, place_);
  if (now == trouble_) return false;
  trouble_ = std::move(now);
  tell_of(journal_event::kind::trouble, trouble_);
  return true;
}

result<std::unique_ptr<input>> make_journal_input(env::environment env,
                                                  std::vector<journal_rule> rules) {
  TRY_LET(const journal_library* const library, load_journal_library());
  const std::string place = rules.front().place;
  std::vector<std::string> names;
  names.reserve(rules.size());
  std::optional<std::string> topic = rules.front().topic;
  for (const journal_rule& r : rules) {
    names.push_back(r.name);
    if (r.topic != topic) topic.reset();
    warn_about_journal_filters(env, r);
  }
  auto start = [env, library,
                rules](const journal_cursors& places) -> result<std::unique_ptr<journal_source>> {
    return std::unique_ptr<journal_source>(
        std::make_unique<journal_thread>(env, *library, rules, places));
  };
  auto made =
      std::make_unique<journal_input>(env, place, std::move(start), std::move(names), topic);
  for (const journal_rule& r : rules) {
    if (!r.format.empty() && r.format != no_format) made->expect_format(r.format);
  }
  return std::unique_ptr<input>(std::move(made));
}

}  // namespace oklog::input
