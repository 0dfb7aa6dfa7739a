#include "input/journal/journal_hash.h"

#include <algorithm>
#include <array>
#include <bit>

namespace oklog::input {
namespace {

using lookup3_state = std::array<std::uint32_t, 3>;
constexpr std::size_t lookup3_block_bytes = 12;

// Adds up to one block, as three little-endian words that are padded with zeros.
void add_lookup3_block(lookup3_state& state, std::string_view rest) {
  for (std::size_t i = 0; i < std::min(rest.size(), lookup3_block_bytes); ++i) {
    state[i / 4] += std::uint32_t{static_cast<unsigned char>(rest[i])} << (8 * (i % 4));
  }
}

void mix_lookup3(lookup3_state& state) {
  std::size_t round = 0;
  for (const int rotation : {4, 6, 8, 16, 19, 4}) {
    std::uint32_t& target = state[round % 3];
    std::uint32_t& source = state[(round + 2) % 3];
    target = (target - source) ^ std::rotl(source, rotation);
    source += state[++round % 3];
  }
}

void finish_lookup3(lookup3_state& state) {
  std::size_t round = 1;
  for (const int rotation : {14, 11, 25, 16, 4, 14, 24}) {
    const std::uint32_t source = state[round % 3];
    std::uint32_t& target = state[++round % 3];
    target = (target ^ source) - std::rotl(source, rotation);
  }
}

std::uint64_t lookup3_hash(std::string_view field) {
  lookup3_state state;
  state.fill(0xdeadbeef + static_cast<std::uint32_t>(field.size()));
  for (; field.size() > lookup3_block_bytes; field.remove_prefix(lookup3_block_bytes)) {
    add_lookup3_block(state, field);
    mix_lookup3(state);
  }
  add_lookup3_block(state, field);
  if (!field.empty()) finish_lookup3(state);
  return std::uint64_t{state[2]} << 32 | state[1];
}

std::uint64_t journal_field_hash(const journal_field& field) {
  // The name, the equals sign and the value are adjacent in the entry.
  return lookup3_hash({field.name.data(), field.name.size() + 1 + field.value.size()});
}

}  // namespace

bool matches_journal_checksum(const journal_entry& entry, std::uint64_t checksum) {
  for (std::size_t i = 0; i < entry.size(); ++i) checksum ^= journal_field_hash(entry.field(i));
  if (checksum == 0) return true;
  // A field that was written twice is stored once, but its two hashes cancel out.
  for (std::size_t i = 0; i < entry.size(); ++i) {
    if (journal_field_hash(entry.field(i)) == checksum) return true;
  }
  return false;
}

}  // namespace oklog::input
