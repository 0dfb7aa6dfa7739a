// The texts by which the entries of a list are found: each as it is written, and the other
// spellings of addresses and domains. Immutable.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/entry_list.h"
#include "query/lists/ip_spellings.h"

namespace oklog {

// They make a list of IPv4 addresses more than three times as large, so longer lists go without.
inline constexpr std::size_t rare_spellings_entries_max = 100'000;

// Without those of IPv6 addresses. Empty in list_mode::exact.
std::vector<std::string> other_spellings(const entry_list& list, std::size_t entry);
// The address, if the entry is found by parsing those of the text.
std::optional<ipv6_groups> parsed_address(const entry_list& list, std::size_t entry);

class list_spellings {
 public:
  // In place of an entry's number: an IPv6 address that begins with this text may be listed.
  static constexpr std::uint32_t begins_address = ~std::uint32_t{0};

  struct listed_address {
    ipv6_groups address;
    std::uint32_t entry;
  };

  // `list` outlives it.
  explicit list_spellings(const entry_list& list);

  // The texts are sorted. One comes several times if it spells several entries.
  std::size_t size() const { return all_.size(); }
  std::string_view operator[](std::size_t i) const { return all_[i].text(); }
  std::uint32_t entry(std::size_t i) const { return all_[i].entry; }

  std::span<const listed_address> entries_of(const ipv6_groups& address) const;

 private:
  struct spelling {
    const char* data;
    std::uint32_t size;
    std::uint32_t entry;
    std::string_view text() const { return {data, size}; }
  };
  void add(std::string_view text, std::uint32_t entry);
  void add_others(const entry_list& list);

  std::vector<spelling> all_;
  std::deque<std::string> others_;
  std::vector<listed_address> addresses_;  // sorted
};

}  // namespace oklog
