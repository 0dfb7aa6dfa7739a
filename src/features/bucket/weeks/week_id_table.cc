#include "features/bucket/weeks/week_id_table.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "features/bucket/weeks/bit_ranges.h"
#include "oklog/base/hash.h"

namespace oklog::bucket {
namespace {

constexpr unsigned id_entry_bits = 32;

std::uint64_t page_of_entry(std::uint64_t entry) {
  return checked_pages::page_of_bit(entry * id_entry_bits);
}

byte_range range_of_pages(const checked_pages& pages, std::uint64_t first, std::uint64_t last) {
  return {pages.begin_of(first), pages.end_of(last) - pages.begin_of(first)};
}

}  // namespace

id_key_maker::id_key_maker(std::uint64_t columns)
    : column_bits_(static_cast<unsigned>(std::bit_width(columns | 1))) {}

std::uint64_t id_key_maker::key(std::string_view id, std::uint64_t column) const {
  return (xxh3_64(id) & ~lowest_bits(column_bits_)) | column;
}

week_id_table::week_id_table(const week_head& head, const week_name& name, std::uint64_t columns)
    : head_(head), seed_(name.hash.hi), columns_(columns), keys_(columns) {}

std::uint64_t week_id_table::slots_in_part() const {
  return (std::uint64_t{1} << head_.log2_id_slots) / parts();
}

checked_pages week_id_table::entries_of(std::uint64_t part) const {
  return {0, (ids_in(part) + 1) / 2, seed_ + (part << 48)};
}

checked_pages week_id_table::directory_of(std::uint64_t part) const {
  const checked_pages entries = entries_of(part);
  return {entries.bytes(), slots_in_part(), entries.seed};
}

std::uint64_t week_id_table::bytes_of(std::uint64_t part) const {
  return entries_of(part).bytes() + directory_of(part).bytes();
}

std::uint64_t week_id_table::bytes() const {
  std::uint64_t all = 0;
  for (std::uint64_t part = 0; part < parts(); ++part) all += bytes_of(part);
  return all;
}

// An entry holds the hash bits that follow the slot number, with the column in its low bits.
std::uint32_t week_id_table::entry_of(std::uint64_t key) const {
  const std::uint64_t column_mask = lowest_bits(keys_.column_bits());
  const std::uint64_t hash = key << head_.log2_id_slots >> id_entry_bits;
  return static_cast<std::uint32_t>((hash & ~column_mask) | (key & column_mask));
}

byte_range week_id_table::directory_range(std::uint64_t key) const {
  const std::uint64_t page = slot_in_part(key) / checked_pages::page_words;
  return range_of_pages(directory_of(part_of(key)), page, page);
}

result<entry_range> week_id_table::span_of(std::uint64_t key, std::string_view bytes) const {
  const std::uint64_t page = slot_in_part(key) / checked_pages::page_words;
  TRY_LET(const std::vector<std::uint64_t> words,
          directory_of(part_of(key)).read(page, page, bytes));
  const std::uint64_t word = words[slot_in_part(key) % checked_pages::page_words];
  const entry_range span{word & lowest_bits(32), word >> 32};
  if (span.begin > span.end || span.end > ids_in(part_of(key))) {
    return fail(errc::corruption, "the directory of the ID table points outside its part");
  }
  return span;
}

byte_range week_id_table::entries_range(std::uint64_t key, const entry_range& span) const {
  return range_of_pages(entries_of(part_of(key)), page_of_entry(span.begin),
                        page_of_entry(span.end - 1));
}

result<std::vector<std::uint32_t>> week_id_table::columns_with(std::uint64_t key,
                                                               const entry_range& span,
                                                               std::string_view bytes) const {
  const std::uint64_t first_page = page_of_entry(span.begin);
  TRY_LET(const std::vector<std::uint64_t> words,
          entries_of(part_of(key)).read(first_page, page_of_entry(span.end - 1), bytes));
  const std::uint32_t wanted = entry_of(key);
  std::vector<std::uint32_t> found;
  for (std::uint64_t i = span.begin; i < span.end; ++i) {
    const std::uint64_t word = words[i / 2 - first_page * checked_pages::page_words];
    const std::uint32_t column = static_cast<std::uint32_t>(word >> (i % 2 * 32)) ^ wanted;
    if (column >> keys_.column_bits() != 0) continue;
    if (column >= columns_)
      return fail(errc::corruption, "the ID table refers to a block that does not exist");
    found.push_back(column);
  }
  return found;
}

void choose_id_table_sizes(week_head& head, const id_key_counts& counts, std::uint64_t columns,
                           std::uint64_t part_bytes_max) {
  const std::uint64_t ids = std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
  if (ids == 0) return;
  int log2_parts = 0;
  while (counts.size() >> log2_parts > 1 && ids * 4 >> log2_parts > part_bytes_max) ++log2_parts;
  head.ids_in_part.assign(std::size_t{1} << log2_parts, 0);
  for (std::size_t top = 0; top < counts.size(); ++top) {
    head.ids_in_part[top / (counts.size() >> log2_parts)] +=
        static_cast<std::uint32_t>(counts[top]);
  }
  // Keep 6 spare hash bits per entry, so that only about 1 lookup in 64 is a false positive.
  const int hash_bits = static_cast<int>(id_entry_bits - id_key_maker(columns).column_bits());
  const int log2_slots = static_cast<int>(std::bit_width(ids)) - std::clamp(hash_bits - 6, 7, 9);
  head.log2_id_slots = static_cast<std::uint8_t>(std::max(log2_slots, log2_parts));
}

}  // namespace oklog::bucket
