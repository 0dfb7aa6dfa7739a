// Restores the file of a live segment that another program has deleted. The store still has the
// file open, so the job copies those bytes back to the same name and needs no replica (rule K52).
#pragma once

#include <string>
#include <utility>

#include "oklog/env/fs.h"
#include "oklog/segment/store_segment.h"
#include "oklog/store/compact.h"

namespace oklog {

class file_restore_job {
 public:
  // Does blocking I/O. If it succeeds, the file and its name are on disk.
  void run();

 private:
  friend class store_log;
  file_restore_job(env::filesystem& fs, std::string dir, segment_ptr source, std::string temporary)
      : fs_(&fs),
        dir_(std::move(dir)),
        source_(std::move(source)),
        temporary_(std::move(temporary)) {}
  result<> write_copy() const;
  result<segment_ptr> restore() const;

  env::filesystem* fs_;
  std::string dir_;
  segment_ptr source_;
  std::string temporary_;  // An .active name, so that the next start removes it after a crash.
  result<segment_ptr> restored_ = fail(errc::cancelled, "the job has not run");
};

}  // namespace oklog
