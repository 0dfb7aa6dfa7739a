// Which files the cache has, and in which order they were used. Pure.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "features/bucket/search/cache_file.h"

namespace oklog::bucket {

class cache_table {
 public:
  // What a range of that size takes on a disk.
  static std::uint64_t disk_bytes(std::uint64_t size);

  // As the one that was used last. It counts at once, but is found only after set_written().
  void add(const cache_name& name, std::uint64_t size);
  // False if it was removed meanwhile.
  bool set_written(const cache_name& name);
  struct hit {
    cache_name name;
    std::uint64_t size;
  };
  // A file that includes the range. It counts as used.
  std::optional<hit> use(const hash128& object, byte_range range);

  void remove(const cache_name& name);
  // These return what they have removed.
  std::vector<cache_name> remove_object(const hash128& object);
  std::vector<cache_name> remove_all_but(const std::set<hash128>& objects);
  std::vector<cache_name> shrink_to(std::uint64_t bytes);

  std::uint64_t next_serial() const { return next_serial_; }
  bool has(const hash128& object) const;
  std::uint64_t bytes() const { return bytes_; }

 private:
  struct file {
    std::uint64_t size = 0;  // of its range
    bool written = false;
    std::list<cache_name>::iterator in_order;
  };

  std::map<cache_name, file> files_;
  std::list<cache_name> order_;  // the one that was used last is at the end
  std::uint64_t bytes_ = 0;
  std::uint64_t next_serial_ = 0;  // above all that it ever had
};

}  // namespace oklog::bucket
