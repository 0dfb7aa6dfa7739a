// The order of log files that were rotated: oldest first, as far as their names tell.
//
//   app.log.10.gz  app.log.2.gz  app.log.1  app.log        numbers: the highest is the oldest
//   app-1.log  app-2.log  app.log                          in front of the ending: the lowest is
//   app.log-20261119.zst  app.log-20261120  app.log        dates, to the hour or the millisecond
//   app-12-20-2026-1.log  app-12-20-2026-2.log  app.log    with a number behind
//   app.log.old  app.log                                   also .bak, .prev
//   @400000005fe1a2b30c8f1e2a.s  current                   TAI64N, of svlogd and multilog
//
// Some programs count the other way, and copying changes the times of writing. So where names and
// times disagree, the dates of the first lines decide. Without dates the times decide, if the file
// without a number is the youngest by them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace oklog::grep {

struct log_file {
  std::string path;
  std::int64_t written = 0;  // the last time, in whatever unit; 0: not known
};

// The date of the first dated line in the file at this path, in unix ms; 0 if there is none.
using first_date = std::function<std::uint64_t(const std::string& path)>;

// Which file is to stand at each place: members of one rotated set change places among themselves,
// all other files stay. `date_of` is asked only about sets whose names and times disagree.
std::vector<std::size_t> oldest_first(const std::vector<log_file>& files,
                                      const first_date& date_of = {});

// By names and times, for files in no order of their own: sets, too, are sorted, by name, with the
// numbers in it by value (app2 before app10).
void sort_rotated(std::vector<log_file>& files);

}  // namespace oklog::grep
