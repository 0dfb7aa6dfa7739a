#include "features/bucket/weeks/id_part_writer.h"

#include <algorithm>
#include <utility>

namespace oklog::bucket {
namespace {

constexpr std::uint64_t entries_for_each_write = 1 << 17;

}  // namespace

id_part_writer::id_part_writer(const week_id_table& table, key_sorter& keys, std::uint64_t part)
    : table_(table),
      keys_(keys),
      part_(part),
      entries_(table.entries_of(part)),
      in_slot_(table.slots_in_part()) {}

result<> id_part_writer::append_some(env::file& out) {
  const std::uint64_t all = table_.ids_in(part_);
  if (written_ == all) return append_directory(out);
  for (const std::uint64_t end = std::min(all, written_ + entries_for_each_write);
       written_ < end;) {
    TRY_LET(const std::uint64_t key, keys_.take());
    ++in_slot_[table_.slot_in_part(key)];
    pair_ |= std::uint64_t{table_.entry_of(key)} << (written_ % 2 * 32);
    ++written_;
    if (written_ % 2 == 0 || written_ == all) entries_.put(std::exchange(pair_, 0));
  }
  return out.append(entries_.take());
}

result<> id_part_writer::append_directory(env::file& out) {
  page_writer directory(table_.directory_of(part_));
  std::uint64_t begin = 0;
  for (const std::uint32_t entries : in_slot_) {
    directory.put(begin | (begin + entries) << 32);
    begin += entries;
  }
  return out.append(directory.take());
}

}  // namespace oklog::bucket
