// Writes a store segment again without some of its records (rule E9). Blocks that have none of them
// are checked by their hash and copied with their filters, without being decoded; those that lie
// in a closed range are not read. Nothing of the records stays: their blocks get new columns,
// filters and summaries, streams and topics without records are left out, and so is the table of
// shapes. Blocking; one thread at a time.
#pragma once

#include <memory>
#include <string>

#include "oklog/store/segment_erasure.h"

namespace oklog {

struct rewrite_target {
  std::string dir;
  std::string unique;  // a ULID, for the name of the new file
  // Empty: it is published as a live segment. Otherwise it takes the place of this file in `dir`.
  std::string replaces = {};
};

class segment_rewrite {
 public:
  // REQUIRES: `held` is what find_erased_holding() says of `from`.
  segment_rewrite(env::filesystem& fs, rewrite_target to, segment_ptr from, holding_ptr held);
  ~segment_rewrite();  // removes an unfinished file
  segment_rewrite(segment_rewrite&&) noexcept;

  // Works for some milliseconds. True: finished, and on disk. Errors: io, no_space, corruption of
  // the old file; only the destructor may follow one. The old file is never removed.
  result<bool> step();
  // Once finished. Null if no record is left: no file was written or replaced then.
  const segment_ptr& made() const;

 private:
  class work;
  std::unique_ptr<work> work_;
};

// The same for a live segment: store_log::begin_rewrite(), step() on the pool, end_rewrite().
class rewrite_job {
 public:
  // False: it has finished or failed. A job may be ended before that, and changes nothing then.
  bool step();

 private:
  friend class store_log;
  rewrite_job(segment_ptr from, erased_ptr listed, segment_rewrite work);

  segment_ptr from_;
  erased_ptr listed_;
  segment_rewrite work_;
  result<> done_ = fail(errc::cancelled, "the rewrite was not finished");
};

// All steps at once. Returns made().
result<segment_ptr> write_without(env::filesystem& fs, rewrite_target to, segment_ptr from,
                                  erased_holding held);

}  // namespace oklog
