// Rewrites a store segment without its erased records (rule E9). Unaffected blocks are verified by
// hash and copied with their filters without decoding, and blocks that a whole-topic erasure covers
// are not read. To leave no trace of the records, affected blocks get new columns, filters and
// summaries, and the pattern table and any empty streams and topics are omitted. Uses blocking I/O
// and is not thread-safe.
#pragma once

#include <memory>
#include <string>

#include "oklog/store/segment_erasure.h"

namespace oklog {

struct rewrite_target {
  std::string dir;
  std::string unique;  // A ULID that is used in the new file's name.
  // The file in `dir` to replace. If empty, the new file is published as a live segment.
  std::string replaces = {};
  bool keeps_templates = true;  // If false, template blocks that lose records become text.
};

class segment_rewrite {
 public:
  // REQUIRES: `held` is the result of find_erased_holding() for `from`.
  segment_rewrite(env::filesystem& fs, rewrite_target to, segment_ptr from, holding_ptr held);
  ~segment_rewrite();  // Removes the new file if it is unfinished.
  segment_rewrite(segment_rewrite&&) noexcept;

  // Works for a few milliseconds, and returns true once the new file is on disk. After an error
  // (`io`, `no_space` or a corrupt input), only the destructor may run. Never removes the old file.
  result<bool> step();
  // Valid once finished. Null if no records remain, in which case no file was written or replaced.
  const segment_ptr& made() const;

 private:
  class work;
  std::unique_ptr<work> work_;
};

// Rewrites a live segment. Call store_log::begin_rewrite(), step() on the pool, then end_rewrite().
class rewrite_job {
 public:
  // Returns false once the job has finished or failed. Ending the job before then changes nothing.
  bool step();

 private:
  friend class store_log;
  rewrite_job(segment_ptr from, erased_ptr listed, segment_rewrite work);

  segment_ptr from_;
  erased_ptr listed_;
  segment_rewrite work_;
  result<> done_ = fail(errc::cancelled, "the rewrite was not finished");
};

// Runs a whole `segment_rewrite` and returns its made() result.
result<segment_ptr> write_without(env::filesystem& fs, rewrite_target to, segment_ptr from,
                                  erased_holding held);

}  // namespace oklog
