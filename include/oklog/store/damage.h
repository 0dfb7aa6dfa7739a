// What becomes of damaged files of a store: a job that moves a live segment, whose records are all
// in others, out of the way, or that notes of all of quarantine/ that it has been compared.
//
//   auto job = log.begin_set_aside(name);           // loop
//   auto job = log.begin_quarantine_compared();     // or this, or begin_quarantine_lost(),
//   auto job = log.begin_note_damaged();            // or this: what the next start is to know
//   job->run();                                     // pool
//   log.end_damage(std::move(*job));                // loop
//
// And one that writes a damaged segment's blocks into a new one beside it (begin_anew, end_anew).
//
// A file is never removed because of damage. It lies in quarantine/ for people, and compared.json
// says that no answer lacks anything because of it. Only an erasure may delete it (rule E10).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "oklog/env/fs.h"
#include "oklog/segment/rebuild.h"
#include "oklog/store/compact.h"
#include "oklog/store/quarantine.h"

namespace oklog {

class damage_job {
 public:
  enum class kind { set_aside, compared, lost, damaged };
  // `aside`: the segment, for set_aside.
  damage_job(env::filesystem& fs, std::string dir, kind what, std::string aside = {});
  // Blocking. Success: on disk.
  void run();

 private:
  friend class store_log;
  env::filesystem* fs_;
  std::string dir_;
  kind what_;
  std::string aside_;
  std::set<std::string> damaged_;  // live segments, for that kind
  result<quarantine_count> count_ = fail(errc::cancelled, "damage: not run");  // afterwards
  result<> done_ = fail(errc::cancelled, "damage: not run");
};

class anew_job {
 public:
  anew_job(env::filesystem& fs, std::string dir, segment_ptr source, rebuild what,
           std::string unique);
  // Blocking. Success: on disk.
  void run();

 private:
  friend class store_log;
  env::filesystem* fs_;
  std::string dir_;
  segment_ptr source_;
  segment_ptr labelled_;  // null, or a damaged segment whose labels the new one gets
  rebuild what_;
  std::string unique_;
  std::string missing_;
  erased_ptr listed_ = std::make_shared<erased_records>();
  // Null: all that can be read of it is listed.
  result<segment_ptr> done_ = fail(errc::cancelled, "damage: not run");
};

}  // namespace oklog
