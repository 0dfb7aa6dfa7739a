#include "oklog/grep/rotated_names.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>

#include "grep/rotated_name.h"

namespace oklog::grep {
namespace {

using kind = rotated_name::kind;

struct member {
  std::size_t place;
  rotated_name name;
  std::int64_t written;
};

std::vector<rotated_name> read_names(const std::vector<log_file>& files) {
  std::vector<rotated_name> names;
  std::set<std::string> current;
  for (const log_file& f : files) {
    names.push_back(read_rotated_name(f.path));
    if (names.back().is == kind::current) current.insert(names.back().set);
  }
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (!names[i].doubtful || current.contains(names[i].set)) continue;
    names[i] = rotated_name();
    names[i].set = files[i].path;
  }
  return names;
}

// 12-20-2026 or 20-12-2026, whichever all dates of the set can be, becomes 2026-12-20.
void put_year_first(std::vector<member>& set) {
  const bool day_first = std::any_of(set.begin(), set.end(), [](const member& m) {
    return m.name.year_last && m.name.date[0] > 12;
  });
  for (member& m : set) {
    if (!m.name.year_last) continue;
    if (day_first) std::swap(m.name.date[0], m.name.date[1]);
    std::rotate(m.name.date.begin(), m.name.date.begin() + 2, m.name.date.begin() + 3);
  }
}

// Whether numbers count up, judging by the names alone.
bool named_upwards(const std::vector<member>& set) {
  const member* lowest = nullptr;
  for (const member& m : set) {
    if (m.name.is != kind::numbered) continue;
    if (lowest == nullptr || m.name.number < lowest->name.number) lowest = &m;
  }
  return lowest != nullptr && lowest->name.doubtful;
}

// Whether the highest number is the youngest.
bool counts_up(const std::vector<member>& set) {
  std::vector<const member*> numbered;
  const member* current = nullptr;
  for (const member& m : set) {
    if (m.name.is == kind::numbered) numbered.push_back(&m);
    if (m.name.is == kind::current) current = &m;
  }
  if (numbered.empty()) return false;
  std::sort(numbered.begin(), numbered.end(),
            [](const member* a, const member* b) { return a->name.number < b->name.number; });
  const bool by_name = named_upwards(set);
  if (current == nullptr) return by_name;
  bool up = true;
  bool down = true;
  for (std::size_t i = 0; i < numbered.size(); ++i) {
    const std::int64_t written = numbered[i]->written;
    if (written == 0 || written > current->written) return by_name;
    up = up && (i == 0 || numbered[i - 1]->written <= written);
    down = down && (i == 0 || numbered[i - 1]->written >= written);
  }
  return up == down ? by_name : up;
}

void sort_by_name(std::vector<member>& set, bool up) {
  std::stable_sort(set.begin(), set.end(), [up](const member& a, const member& b) {
    const rotated_name& x = a.name;
    const rotated_name& y = b.name;
    if (x.is != y.is) return x.is < y.is;
    if (x.date != y.date) return x.date < y.date;
    return x.is == kind::numbered && !up ? x.number > y.number : x.number < y.number;
  });
}

bool times_agree(const std::vector<member>& set) {
  const auto not_older = [](const member& a, const member& b) { return a.written >= b.written; };
  return std::adjacent_find(set.begin(), set.end(), not_older) == set.end();
}

// Files without a date keep their places.
void sort_by_dates(std::vector<member>& set, const std::vector<log_file>& files,
                   const first_date& date_of) {
  std::vector<std::size_t> slots;
  std::vector<std::pair<std::uint64_t, std::size_t>> dated;  // with their slots
  for (std::size_t i = 0; i < set.size(); ++i) {
    const std::uint64_t ms = date_of(files[set[i].place].path);
    if (ms == 0) continue;
    slots.push_back(i);
    dated.emplace_back(ms, i);
  }
  std::sort(dated.begin(), dated.end());
  const std::vector<member> before = set;
  for (std::size_t i = 0; i < slots.size(); ++i) set[slots[i]] = before[dated[i].second];
}

void sort_by_age(std::vector<member>& set, const std::vector<log_file>& files,
                 const first_date& date_of) {
  put_year_first(set);
  sort_by_name(set, named_upwards(set));
  if (times_agree(set)) return;
  sort_by_name(set, counts_up(set));
  if (date_of) sort_by_dates(set, files, date_of);
}

}  // namespace

std::vector<std::size_t> oldest_first(const std::vector<log_file>& files,
                                      const first_date& date_of) {
  const std::vector<rotated_name> names = read_names(files);
  std::map<std::string, std::vector<member>> sets;
  for (std::size_t i = 0; i < files.size(); ++i) {
    sets[names[i].set].push_back({i, names[i], files[i].written});
  }
  std::vector<std::size_t> order(files.size());
  for (auto& [name, set] : sets) {
    std::vector<std::size_t> places;
    for (const member& m : set) places.push_back(m.place);
    sort_by_age(set, files, date_of);
    for (std::size_t i = 0; i < set.size(); ++i) order[places[i]] = set[i].place;
  }
  return order;
}

void sort_rotated(std::vector<log_file>& files) {
  const std::vector<rotated_name> names = read_names(files);
  std::vector<std::size_t> by_name(files.size());
  std::iota(by_name.begin(), by_name.end(), std::size_t{0});
  std::sort(by_name.begin(), by_name.end(), [&](std::size_t a, std::size_t b) {
    const int sets = compare_naturally(names[a].set, names[b].set);
    return sets != 0 ? sets < 0 : files[a].path < files[b].path;
  });
  std::vector<log_file> sorted;
  for (const std::size_t i : by_name) sorted.push_back(std::move(files[i]));
  files.clear();
  for (const std::size_t i : oldest_first(sorted)) files.push_back(sorted[i]);
}

}  // namespace oklog::grep
