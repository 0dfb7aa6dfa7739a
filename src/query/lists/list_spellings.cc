#include "query/lists/list_spellings.h"

#include <algorithm>
#include <set>

#include "query/lists/domain_spellings.h"
#include "query/lists/word_edges.h"

namespace oklog {
namespace {

std::vector<std::string> mac_spellings(std::string_view entry) {
  std::string digits(entry);
  std::erase_if(digits, [](char c) { return !is_hex_letter_or_digit(c); });
  std::vector<std::string> all(mac_address_forms.begin(), mac_address_forms.end());
  for (std::string& form : all) {
    for (const char digit : digits) form[form.find('x')] = digit;
  }
  return all;
}

}  // namespace

std::vector<std::string> other_spellings(const entry_list& list, std::size_t entry) {
  if (list.mode() == list_mode::exact) return {};
  const std::string_view written = list[entry];
  std::vector<std::string> all;
  if (const auto address = ipv4_of_entry(written)) {
    if (list.size() <= rare_spellings_entries_max) all = rare_spellings(*address);
    all.push_back(usual_spelling(*address));
  } else {
    all = is_mac_address(written) ? mac_spellings(written) : domain_spellings(written);
  }
  std::erase(all, written);
  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

std::optional<ipv6_groups> parsed_address(const entry_list& list, std::size_t entry) {
  if (list.mode() == list_mode::exact) return std::nullopt;
  const auto address = ipv6_of_entry(list[entry]);
  return address && !ipv4_of_entry(list[entry]) ? address : std::nullopt;
}

list_spellings::list_spellings(const entry_list& list) {
  all_.reserve(list.size());
  for (std::uint32_t i = 0; i < list.size(); ++i) add(list[i], i);
  if (list.whole_ids() < list.size()) add_others(list);
  const auto others = all_.begin() + static_cast<std::ptrdiff_t>(list.size());
  std::ranges::stable_sort(others, all_.end(), {}, &spelling::text);
  std::ranges::inplace_merge(all_, others, {}, &spelling::text);
  std::ranges::stable_sort(addresses_, {}, &listed_address::address);
}

void list_spellings::add(std::string_view text, std::uint32_t entry) {
  all_.push_back({text.data(), static_cast<std::uint32_t>(text.size()), entry});
}

void list_spellings::add_others(const entry_list& list) {
  std::set<std::string> beginnings;
  for (std::uint32_t i = 0; i < list.size(); ++i) {
    for (std::string& text : other_spellings(list, i))
      add(others_.emplace_back(std::move(text)), i);
    const auto address = parsed_address(list, i);
    if (!address) continue;
    addresses_.push_back({*address, i});
    for (std::string& text : ipv6_beginnings(*address)) beginnings.insert(std::move(text));
  }
  for (const std::string& text : beginnings) add(others_.emplace_back(text), begins_address);
}

std::span<const list_spellings::listed_address> list_spellings::entries_of(
    const ipv6_groups& address) const {
  const auto less = [](const auto& a, const auto& b) { return a.address < b.address; };
  const auto [first, end] =
      std::equal_range(addresses_.begin(), addresses_.end(), listed_address{address, 0}, less);
  return {first, end};
}

}  // namespace oklog
