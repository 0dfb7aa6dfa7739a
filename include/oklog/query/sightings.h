// Which entries of a list have occurred: in how many lines, when first and last, on which hosts.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "oklog/query/coverage.h"
#include "oklog/query/entry_list.h"

namespace oklog {

class bytes_reader;
class time_histogram;

// With more different entries the table is full, and the question is refused.
inline constexpr std::size_t sightings_max = 200'000;
// Further hosts are not named, and the row says so.
inline constexpr std::size_t sighting_hosts_max = 100;        // for one entry
inline constexpr std::size_t sighting_pairs_max = 1'000'000;  // of all entries together
inline constexpr std::size_t sighting_host_names_max = 20'000;

class sightings {
 public:
  struct row {
    std::string_view entry;
    std::uint64_t lines = 0;
    std::uint64_t first_ms = 0;  // 0: none of its lines has a time
    std::uint64_t last_ms = 0;
    std::vector<std::string_view> hosts;  // sorted
    bool more_hosts = false;
  };

  explicit sightings(list_ptr list) : list_(std::move(list)) {}

  // One line, encoded as by grouping::by_list(). `ms` is 0 if it has no time.
  void add(std::string_view groups, std::uint64_t ms);
  void add(const sightings& other);
  void pack(std::string& out) const;
  // False if the bytes are not valid.
  bool unpack(bytes_reader& in);

  const entry_list& list() const { return *list_; }
  std::size_t size() const { return seen_.size(); }
  bool full() const { return full_; }
  std::size_t bytes() const;
  // In the order in which they first occurred. Valid until the table changes.
  std::vector<row> rows() const;

 private:
  struct seen {
    std::uint64_t lines = 0;
    std::uint64_t first_ms = 0;
    std::uint64_t last_ms = 0;
    std::vector<std::uint32_t> hosts;  // indexes of names_, ascending
    bool more_hosts = false;
  };

  seen* count(std::uint32_t entry, const seen& some);
  void add_host(seen& of, std::string_view host);

  list_ptr list_;
  std::unordered_map<std::uint32_t, seen> seen_;
  std::map<std::string, std::uint32_t, std::less<>> numbers_;
  std::vector<std::string> names_;
  std::size_t pairs_ = 0;
  bool full_ = false;
};

// {"entries":N,"seen":N,"total":LINES,"rows":[{"entry":"1.2.3.4","lines":N,"first":TIME,
// "last":TIME,"hosts":["web1"],"more_hosts":false},...],"coverage":{...}}, or {"error":"..."} if
// the table is full. While `done` is false there are no rows. REQUIRES: h.listed().
std::string sightings_json(const time_histogram& h, const coverage& c, const query_stats& s,
                           std::optional<bool> done = std::nullopt);

}  // namespace oklog
