// Collects what a week needs to know of its objects, from their footers. Pure.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "features/bucket/stored_object.h"
#include "features/bucket/weeks/week_head.h"
#include "oklog/segment/checked_pages.h"

namespace oklog::bucket {

// Where the filters of one object lie.
struct filter_source {
  object_ptr object;
  std::uint64_t file_bytes = 0;
  checked_pages pages;
  std::array<std::uint64_t, 25> first_bit = {};  // of each matrix, by log2 of its rows
};

class week_sources {
 public:
  week_sources(std::uint64_t week, retention_class of_class);

  // False if the week has no room for it. REQUIRES: names ascend; its table of streams is in
  // memory.
  bool add(object_ptr object, const store_segment& segment);

  week_head& head() { return head_; }
  const week_head& head() const { return head_; }
  const std::vector<filter_source>& sources() const { return sources_; }  // as the head's objects

 private:
  week_head head_;
  std::vector<filter_source> sources_;
  std::uint64_t blocks_ = 0;
  std::uint64_t runs_ = 0;
  std::uint64_t filter_bytes_ = 0;
};

}  // namespace oklog::bucket
