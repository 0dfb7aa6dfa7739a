// Collects the records of one topic in a block for each service (rules L2, L4). One thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>

#include "oklog/record/batch.h"

namespace oklog {

class column_maker;

// Differs between services and between topics, and sorts related services together.
std::string service_key(std::string_view topic, std::uint64_t stream, const stream_labels& labels);
// The key of the service of all these records; nothing if they have several. REQUIRES: one topic.
std::optional<std::string> only_service(const batch& records, const stream_labels& labels);

// A block that is being filled.
struct filling_block {
  std::string source;  // under which the column_maker remembers how it went
  batch records;
  bool for_columns = false;
  bool line_feeds = false;  // it is for records that have them
};

class service_sorter {
 public:
  // Takes the records out of the block.
  using block_sink = std::function<result<>(filling_block&)>;

  // Services with less text than `own_bytes` share blocks. The others outlive it.
  service_sorter(std::size_t own_bytes, const stream_labels& labels, column_maker& maker)
      : own_bytes_(own_bytes), labels_(&labels), maker_(&maker) {}

  // Where the caller is to add the record. REQUIRES: one topic until drain().
  filling_block& block_for(const record_view& r);
  // Whether it is time to drain() for lack of memory.
  bool is_full() const;
  // Hands over all records that are left, and starts over.
  result<> drain(const block_sink& write);

 private:
  struct lane {
    filling_block block;
    std::uint64_t bytes = 0;  // of all text that went through it
    std::size_t memory = 0;   // the most that its block has taken, which it keeps
  };
  struct service {
    lane lines;
    lane traces;  // records with line feeds
  };

  service& service_for(const record_view& r);
  result<> write_shared(const std::vector<filling_block*>& small, bool for_columns,
                        const block_sink& write) const;

  std::size_t own_bytes_;
  const stream_labels* labels_;
  column_maker* maker_;
  std::map<std::string, service> services_;
  std::unordered_map<std::uint64_t, service*> by_stream_;
  std::size_t memory_ = 0;
};

}  // namespace oklog
