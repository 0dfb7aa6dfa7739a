// Finds and removes erased records outside a store's live segments: in its trash, in quarantine, in
// an ingester's queue (rule E10). All of it blocks.
#pragma once

#include <string>
#include <vector>

#include "oklog/erasure/erasures_in_force.h"
#include "oklog/segment/block_ref.h"
#include "oklog/segment/loose_file.h"

namespace oklog {

// In a data directory: a copy in the making, whose original is still there.
inline constexpr const char* sweep_temporary_name = "sweep.tmp";

struct erased_findings {
  erased_ptr held = std::make_shared<erased_records>();  // listed, or among `late`
  late_records late;                                     // matched, and on no list yet
  std::vector<unreadable_part> unreadable;
};

// Errors: io, corruption.
result<erased_findings> look_through_blocks(const std::vector<block_ref>& blocks,
                                            const erasures_in_force& erasures);
// A segment of either kind, however damaged. All of it is read. Errors: not_found, io.
result<erased_findings> look_through_file(env::filesystem& fs, const std::string& dir,
                                          const std::string& name,
                                          const erasures_in_force& erasures);
// The same for a store's segment that is likely to be sound: its index and filters are asked first.
result<erased_findings> look_through_trash(env::filesystem& fs, const std::string& dir,
                                           const std::string& name,
                                           const erasures_in_force& erasures);
result<bool> begins_like_a_segment(env::filesystem& fs, const std::string& path);

// These three return the size that the file has afterwards. Success: on disk. After an error or a
// crash it is either as before or done.

// Replaces it by copy_loose_file(), which is made in the data directory `home`.
result<std::uint64_t> erase_from_file(env::filesystem& fs, const std::string& home,
                                      const std::string& dir, const std::string& name,
                                      const erased_records& listed);
// A sound segment stays one, or is deleted if no record is left. A damaged one goes as above.
result<std::uint64_t> erase_from_trash(env::filesystem& fs, const std::string& dir,
                                       const std::string& name, const erased_records& listed);
result<std::uint64_t> delete_unused(env::filesystem& fs, const std::string& dir,
                                    const std::string& name);

}  // namespace oklog
