// What a store knows of its files and the erasures in force (rule E11): which listed records each
// file holds, and which questions it was asked. Loop thread only; jobs run on the pool.
//
// A file is *counted* if it was compared with all listed records in its range of ids. That needs no
// reading if there are none. What is known is kept by the file's hash in `erasure-checks`, so a
// start reads nothing again, and a file that was copied in is checked whatever its name.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/store/segment_erasure.h"

namespace oklog {

inline constexpr const char* erasure_checks_name = "erasure-checks";

// Where a store gets its erasures. Both are called often, on the loop.
struct erasure_feed {
  std::function<erasures_ptr()> in_force;
  std::function<bool()> caught_up = {};  // false: copying should wait a little
};

// The erasures whose questions a file was asked, ascending.
using asked_ptr = std::shared_ptr<const std::vector<ulid>>;

// Counts the listed records of one file, or asks it the questions that are open.
class check_job {
 public:
  void run();
  const segment_ptr& segment() const { return segment_; }
  bool asks() const { return !questions_.empty(); }
  // After run(): matches that are on no list. They must be in force before end_check().
  const late_records& found() const { return found_; }

 private:
  friend class erasure_checks;
  segment_ptr segment_;
  erased_ptr listed_;
  erased_ptr known_;  // what `held_` has counted already; may be null
  holding_ptr held_;
  std::vector<erasure_in_force> questions_;
  asked_ptr asked_;  // once these are answered
  late_records found_;
  result<> done_ = fail(errc::cancelled, "check: not run");
};

// Writes `erasure-checks`.
class save_checks_job {
 public:
  void run();

 private:
  friend class erasure_checks;
  env::filesystem* fs_ = nullptr;
  std::string dir_;
  std::string bytes_;
  result<> done_ = fail(errc::cancelled, "saving checks: not run");
};

// What is left of one erasure in a store's files.
struct files_left {
  std::uint64_t unchecked = 0;
  std::uint64_t holding = 0;
  std::vector<std::string> obstacles;
};

class erasure_checks {
 public:
  // `in_force` may be null. It holds until follow() is called.
  erasure_checks(env::filesystem& fs, std::string dir, erasures_ptr in_force);
  ~erasure_checks();

  void follow(erasure_feed feed);
  // Never null. All other answers are about this value, until the loop runs something else.
  erasures_ptr in_force() const;
  bool caught_up() const;

  // The listed records that a segment holds; usually none. Null: it is not counted yet. Any segment
  // may be asked about, but one that is not live is counted only if its range has no listed id.
  holding_ptr holding(const store_segment& segment) const;
  // Whether all live segments are counted and hold nothing.
  bool all_clean() const;
  // Whether a live segment has yet to be asked a question (rule E2).
  bool has_open_questions(const store_segment& segment) const;
  files_left left_of(const erasure_in_force& e) const;

  // The next file that needs it, except those in `skipped`: counting first, then questions.
  std::optional<check_job> begin_check(const std::set<std::string>& skipped = {}) const;
  // Error: the file could not be read, or found() is not in force. It stays unchecked then.
  result<> end_check(const check_job& job);
  // The live segments that hold listed records, by name.
  std::vector<segment_ptr> to_rewrite() const;
  // Why nothing can be done about that file, for the receipt. False if that was known.
  bool note_obstacle(const std::string& name, std::string why);
  bool has_obstacle(const std::string& name) const;

  // Nothing if the file on disk is up to date. One at a time.
  std::optional<save_checks_job> begin_save();
  result<> end_save(const save_checks_job& job);

  // The rest is for store_log.

  // Blocking; before the first add(). After an error all files are checked again.
  result<> load();
  // All files that were there at the start have been added.
  void end_load();
  // A live segment, or a piece that is `staged` for other stores.
  void add(const segment_ptr& segment, bool staged = false);
  void remove(const std::string& name);
  // It was written without the records of `listed`.
  void note_passed(const store_segment& made, const erased_ptr& listed);
  // It was written without what the questions of `erasures` match.
  void note_asked(const store_segment& made, const erasures_ptr& erasures);
  // It has only records of `inputs`, so it needs no question that all of them were asked.
  void inherit_questions(const store_segment& made, const std::vector<segment_ptr>& inputs);
  // It is not live any more, but counts until its file is deleted. remove() then has no effect.
  void let_leave(const segment_ptr& segment);
  const std::set<std::string>& leaving() const;
  void note_deleted(const std::string& name);

 private:
  struct state;
  state& current() const;
  std::unique_ptr<state> state_;
};

}  // namespace oklog
