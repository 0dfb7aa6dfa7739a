// Declares the state of a file_input. file_input_scans.cc finds the files, file_input_reads.cc
// reads them, file_holds.cc keeps waiting files open, file_status.cc and file_unseen.cc report
// their status and losses, and file_input.cc runs these tasks.
#pragma once

#include <algorithm>
#include <deque>
#include <set>

#include "input/file/file_agenda.h"
#include "input/file/file_losses.h"
#include "input/file/file_order.h"
#include "input/file/file_origins.h"
#include "input/file/file_table.h"
#include "input/file/journal_copies.h"
#include "input/file/unfollowed_files.h"
#include "oklog/base/seldom.h"
#include "oklog/env/event.h"
#include "oklog/env/watch.h"
#include "oklog/input/files.h"
#include "oklog/loss/report.h"

namespace oklog::input {

// While lines arrive slowly, wait this long to collect a larger batch.
inline constexpr duration gather_time = std::chrono::milliseconds(20);
// How often timeouts are checked.
inline constexpr duration follow_tick = std::chrono::milliseconds(250);
// Files are closed after each read while this many are open.
inline constexpr std::size_t open_files_max = 512;
// Lines older than this get the timestamp in their text instead of the current time.
inline constexpr duration just_written = std::chrono::minutes(1);

// The name prefixes of the saved states for files and for previously used patterns.
inline constexpr std::string_view file_prefix = "file:";
inline constexpr std::string_view pattern_prefix = "files:";
// Precedes the ID of a waiting or deleted file with unread lines. The state is the file's size.
inline constexpr std::string_view unread_prefix = "unread:";

struct active_rule {
  file_rule is;
  std::shared_ptr<const record_starts> starts;  // See general_rule_of().
  double room = 0;                              // The bytes that the rate limit allows now.
  boot_time filled{};
};

class file_input::impl {
 public:
  impl(env::environment env, std::vector<file_rule> rules, std::vector<std::string> own,
       std::shared_ptr<env::time_zones> zones, std::shared_ptr<pod_table> pods)
      : env_(env),
        own_(std::move(own)),
        zones_(zones ? std::move(zones) : std::make_shared<env::time_zones>(env.fs)),
        agenda_news_(env.loop),
        live_news_(env.loop),
        backlog_news_(env.loop),
        read_one_(env.loop),
        settled_(env.loop),
        origins_(env, std::move(pods), [this] { wake_readers(); }) {
    configure(std::move(rules));
  }

  env::awaitable<result<>> run(sink& to);
  std::vector<source_status> status() const;
  std::vector<source_status> busy_status() const;
  bool has_found_sources() const { return surveyed_; }
  void configure(std::vector<file_rule> rules);
  env::awaitable<result<>> reset(std::string name);
  std::uint64_t read_until_ms() const;

 private:
  using files = std::vector<followed_file*>;

  env::awaitable<bool> until_surveyed();
  env::awaitable<void> begin_anew(followed_file& f);

  std::optional<source_status> status_of(const followed_file& f) const;
  std::vector<pattern_number> unused_patterns() const;
  void log_unused_patterns();
  void take_skipped(const file_scope& scope, const skipped_paths& found);
  void add_skipped(std::vector<source_status>& all) const;
  void report(loss::kind_code code, std::size_t rule, loss::event e);
  void report_skipped(std::size_t rule, const std::string& path, const std::string& reason);

  // These functions are in file_system_logs.cc.
  env::awaitable<bool> remove_journal_copies(followed_file& f, file_reading& reading);
  std::string topic_of_rule(const file_rule& rule) const;
  env::awaitable<void> report_unfollowed_files();

  void restore();
  env::awaitable<void> follow();
  void take_changes();

  // These functions are in file_holds.cc.
  bool stays_open(const followed_file& f) const;
  env::awaitable<void> hold_files();
  files files_to_measure() const;
  env::awaitable<void> measure_waiting_files(bool stopping);
  void release_large_files();
  env::awaitable<void> save_unread_size(std::string id, bool exact);
  void forget_unread_size(const followed_file& f);

  // These functions are in file_unseen.cc.
  void take_event(const env::dir_changes::event& event, boot_time earliest);
  bool may_be_new_log(const std::string& path, bool is_directory) const;
  void report_overflow();
  void report_uncounted_rotations(const std::vector<scanned_file>& found);
  env::awaitable<void> report_missed_files(const file_scope& scope);
  void report_unseen(const std::string& path, std::string reason);

  // These functions are in file_input_scans.cc.
  env::awaitable<void> look_around();
  env::awaitable<void> survey(file_scope scope);
  file_scan_request order_survey(file_scope scope);
  std::set<std::string> read_since(const std::vector<known_file>& known) const;
  env::awaitable<void> take_directories(file_scope scope, std::vector<std::string> found,
                                        std::set<std::string> silent);
  env::awaitable<void> take_findings(const file_scan_request& order, file_scan_result found);
  std::vector<scanned_file> take_known(const file_scan_request& order,
                                       std::vector<scanned_file> files,
                                       std::set<std::string>& held);
  void note_useless(const file_scope& asked);
  env::awaitable<bool> take_fresh(std::vector<scanned_file> fresh, std::uint64_t begun_ms);
  env::awaitable<void> note_looks(std::uint64_t until_ms);
  followed_file& add_fresh(const scanned_file& s, std::optional<file_state> at_end);
  env::awaitable<void> note(position at);
  bool outdated(const scanned_file& s, const std::vector<known_file>& known);
  bool is_first(const scanned_file& s) const;
  bool starts_at_end(const scanned_file& s) const;
  void log_old_files(const std::vector<scanned_file>& fresh,
                     const std::vector<std::size_t>& at_end);

  boot_time all_seen(boot_time told) const;
  void look_at_clocks();
  boot_time look_at(followed_file& f, boot_time now);
  void report_misread(const followed_file& f, const file_reading& reading);
  void report_gone(followed_file& f);
  std::size_t first_rule_of(const std::string& source) const;
  env::awaitable<void> add_loss_notices();
  std::optional<boot_time> read_to(const followed_file& f, boot_time now) const;

  // Most of these functions are in file_input_reads.cc.
  void look_again_at(followed_file& f);
  env::awaitable<void> read_live();
  env::awaitable<void> read_backlog();
  files oldest_backlog();
  bool joins_lines(const followed_file& f) const;
  log_order order_of_log(const followed_file& f) const;
  bool waits_for_older(const followed_file& f) const { return order_of_log(f).must_wait(f); }
  env::awaitable<bool> read_news();
  env::awaitable<void> read(files which);
  read_order order_for(const followed_file& f, boot_time now) const;
  env::awaitable<bool> take(followed_file& f, file_reading& reading);
  void take_outcome(followed_file& f, const file_reading& reading, std::uint64_t before);
  void take_other_text(followed_file& f);
  void move_on(followed_file& f, state_ptr to);
  void add_taken_starts(const followed_file& f, read_order& order) const;
  std::string lend_next(const followed_file& f, read_order& order);
  env::awaitable<void> settle_taken(const followed_file& f, const file_reading& reading);
  bool has_room(followed_file& f);
  bool may_send(followed_file& f);
  void wake_readers();
  std::uint64_t stream_of(followed_file& f, std::uint8_t stream);
  void close_streams(followed_file& f);

  // These functions are in file_formats.cc.
  bool reads_by_format(const file_rule& rule) const;
  bool joins_by_format(const file_rule& rule) const;
  // Returns the rule for lines without a format, or null if each of them is a record.
  std::shared_ptr<const record_starts> general_rule_of(const active_rule& rule) const;
  void add_format_order(const followed_file& f, read_order& order) const;
  // Begins new streams if a read has changed the file's formats.
  void take_formats(followed_file& f, const file_reading& reading);
  std::string format_names_of(const followed_file& f) const;
  void add_unknown_formats(std::vector<source_status>& all) const;

  std::string new_id() { return std::string(file_prefix) + std::to_string(env_.random.next()); }
  std::uint64_t wall_ms_of(boot_time when) const;
  std::uint64_t now_ms() const {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now()), 1));
  }
  std::uint64_t booted() const {
    const duration up = env_.clock.boot().time_since_epoch();
    const auto since = env_.clock.now() - up;
    return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(since) / 1000, 1));
  }

  env::environment env_;
  std::vector<std::string> own_;
  std::shared_ptr<env::time_zones> zones_;
  own_process process_;
  std::vector<active_rule> rules_;
  std::uint64_t rules_version_ = 0;
  sink* sink_ = nullptr;
  file_table table_;
  std::unique_ptr<env::dir_watch> watch_;
  std::vector<outside_path> outside_;
  skipped_paths skipped_;
  file_doubts doubts_;
  file_losses losses_;
  journal_copies copies_{env_};
  unfollowed_files unfollowed_{env_};
  std::set<pattern_number> used_;              // The patterns that matched a file.
  std::map<std::string, pattern_look> looks_;  // Has an entry for every pattern ever used.

  file_agenda agenda_;
  std::set<std::string> watched_;  // The directories that have change notifications.
  boot_time told_{};               // Change notifications have been processed up to this time.
  std::optional<boot_time> overflowed_;  // When change notifications were last lost.
  boot_time measured_at_{};
  bool surveyed_ = false;
  std::uint64_t surveyed_version_ = 0;  // The version of the rules that the last scan used.
  bool surveying_ = false;
  bool reading_waits_ = false;  // True while reads are paused for a scan.
  bool moved_ = false;          // True if a file was renamed during the last scan.
  bool found_all_ = false;      // True if the last scan classified every file that it found.
  boot_time no_other_{};        // All files written before this time are known.
  std::optional<boot_time> read_until_;
  boot_time ticked_{};
  std::deque<std::string> lost_;  // The IDs of deleted files whose unread bytes must be reported.
  std::deque<std::string> gone_;  // The IDs of files whose disappearance has yet to be saved.
  std::size_t open_files_ = 0;
  std::deque<std::string> backlog_;  // File IDs, in the order in which to read them.
  std::vector<std::string> buffers_;
  std::string last_read_;  // The ID of the last file read. The next batch of reads starts after it.
  bool reading_live_ = false;
  env::event agenda_news_;
  env::event live_news_;
  env::event backlog_news_;
  env::event read_one_;
  env::event settled_;  // Notified when a scan ends or a file has been rewound.
  file_origins origins_;
  mark anew_noted_ = 0;
  std::set<std::pair<std::string, std::string>> misread_;  // The reported paths and problems.
  std::set<std::string> told_unused_;  // The patterns that were logged as matching no file.
  seldom failures_;
};

}  // namespace oklog::input
