// Brings back the records of a store segment whose footer or file header is damaged: its blocks
// stand for themselves.
#pragma once

#include <string>
#include <vector>

#include "oklog/record/erased_records.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

struct rebuilt_segment {
  store_segment made;        // without a file if all records that can be read are listed
  std::string missing;       // why there may have been more records; empty: these are all
  bool labels_lost = false;  // it may have had labels, which cannot be read any more (K28)
};

enum class rebuild { readable_blocks, whole_or_nothing };

// Makes a block's summary, which takes a higher layer (rule L7).
using block_summarizer = result<block_summary> (*)(encoded_block&, const batch&);

// Copies the blocks into a new segment of the same partition, with an index of its own. The window
// is that of the ids; the shard, of which blocks say nothing, that of the name. The damaged file
// stays as it is. Success: on disk under its final name. Errors: io; corruption (no block can be
// read, or not all, where all are wanted). Blocking: reads the whole file. The records of
// `listed` are left out (rule E6). The new segment also knows what `more` says of its streams.
// It is by service if the blocks are from such a file, and then has what `summarize` makes, if
// given.
result<rebuilt_segment> rebuild_store_segment(env::filesystem& fs, const std::string& dir,
                                              const std::string& name, rebuild what,
                                              std::vector<std::string> write_set,
                                              const std::string& unique,
                                              const erased_records& listed = {},
                                              const stream_labels& more = {},
                                              block_summarizer summarize = nullptr);

}  // namespace oklog
