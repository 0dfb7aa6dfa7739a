#include "oklog/grep/rotated_names.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <map>

#include "oklog/base/prng.h"

using namespace oklog;

namespace {

using names = std::vector<std::string>;

std::vector<grep::log_file> files_of(const names& paths) {
  std::vector<grep::log_file> files;
  for (const std::string& path : paths) files.push_back({path});
  return files;
}

names sorted(const names& given) {
  std::vector<grep::log_file> files = files_of(given);
  grep::sort_rotated(files);
  names out;
  for (const grep::log_file& f : files) out.push_back(f.path);
  return out;
}

names in_place(const std::vector<grep::log_file>& files) {
  names out;
  for (const std::size_t i : grep::oldest_first(files)) out.push_back(files[i].path);
  return out;
}

}  // namespace

TEST_CASE("rotated names: oldest first, whatever rotated them", "[grep]") {
  const std::vector<names> sets = {
      // logrotate
      {"/l/app.log.10.gz", "/l/app.log.9.zst", "/l/app.log.2.gz", "/l/app.log.1", "/l/app.log"},
      {"a.log-20261119.gz", "a.log-20261120", "a.log-20261121.zstd", "a.log"},
      {"a-20261119.log.gz", "a-20261120.log", "a.log"},
      {"a.log-2026111923.gz", "a.log-2026112000", "a.log"},
      {"a.log-1795016000", "a.log-1795102400", "a.log"},
      // .old
      {"x.log.old", "x.log"},
      {"Player-prev.log", "Player.log"},
      // Python: by day, hour and minute
      {"a.2026-11-19", "a.2026-11-20"},
      {"app.log.2026-12-19_23", "app.log.2026-12-20_02", "app.log.2026-12-20_11", "app.log"},
      {"app.log.2026-12-20_11-05", "app.log.2026-12-20_11-59", "app.log"},
      // pm2
      {"api-out__2026-12-19_00-00-00.log", "api-out__2026-12-20_00-00-00.log", "api-out.log"},
      // svlogd, multilog
      {"m/@400000006764aa5b0c8f1e2a.s", "m/@400000006764aa5b1c8f1e2a.u",
       "m/@40000000676510000000000a.s", "m/current"},
      // log4j, logback, and lumberjack, of Go
      {"app.log.2026-12-20-09", "app.log.2026-12-20-10", "app.log"},
      {"app-11-30-2026-1.log.gz", "app-12-01-2026-1.log.gz", "app-12-01-2026-2.log.gz",
       "app-12-01-2026-10.log.gz", "app.log"},
      {"app-30-11-2026.log", "app-01-12-2026.log", "app.log"},
      {"app-2026-12-20.0.log", "app-2026-12-20.1.log", "app-2026-12-21.0.log", "app.log"},
      {"app-1.log", "app-2.log", "app-10.log", "app.log"},
      {"app-2026-12-20T11-12-13.123.log.gz", "app-2026-12-20T11-12-14.001.log", "app.log"},
      // winston, serilog, IIS, Kubernetes
      {"app-2026-12-20.log", "app-2026-12-20.log.1", "app-2026-12-20.log.2", "app-2026-12-21.log"},
      {"log20261220.txt", "log20261220_001.txt", "log20261220_002.txt", "log20261221.txt"},
      {"u_ex261130.log", "u_ex261201.log"},
      {"0.log.20261220-111213.gz", "0.log.20261221-101010", "0.log"},
      // Sets apart
      {"app2.log.1", "app2.log", "app10.log.1", "app10.log"},
      {"a.log", "b.log.1", "b.log"},
      {"007.log", "7.log"},
      {"10.0.0.1", "10.0.0.2", "10.0.0.10"},
      {"worker-1.log", "worker-2.log", "worker-10.log"},
      {"x.1.log", "x.2.log", "x.10.log"}};
  prng random(9);
  for (const names& wanted : sets) {
    names set = wanted;
    for (int round = 0; round < 20; ++round) {
      REQUIRE(sorted(set) == wanted);
      for (std::size_t i = set.size(); i > 1; --i) std::swap(set[i - 1], set[random.below(i)]);
    }
  }
}

TEST_CASE("rotated names: of given files only members of one set change places", "[grep]") {
  CHECK(in_place(files_of({"app.log", "app.log.1", "app.log.2.gz"})) ==
        names{"app.log.2.gz", "app.log.1", "app.log"});
  CHECK(in_place(files_of({"z.log", "app.log", "b.log", "app.log.1", "a.log"})) ==
        names{"z.log", "app.log.1", "b.log", "app.log", "a.log"});
  for (const names& kept : {names{"b.log", "a.log"}, names{"worker-2.log", "worker-1.log"},
                            names{"10.0.0.2", "10.0.0.1"}, names{"h2/app.log", "h1/app.log.1"},
                            names{"a.log", "a.log"}, names{}}) {
    CHECK(in_place(files_of(kept)) == kept);
  }
}

TEST_CASE("rotated names: who counts the other way is told by the times of writing", "[grep]") {
  CHECK(in_place({{"a.log", 9}, {"a.log.1", 5}, {"a.log.2", 7}}) ==
        names{"a.log.1", "a.log.2", "a.log"});
  CHECK(in_place({{"a.log", 9}, {"a.1.log", 7}, {"a.2.log", 5}}) ==
        names{"a.2.log", "a.1.log", "a.log"});
  // Copied one after the other, or at once: the names' word.
  CHECK(in_place({{"a.log", 1}, {"a.log.1", 2}, {"a.log.2", 3}}) ==
        names{"a.log.2", "a.log.1", "a.log"});
  CHECK(in_place({{"a.log", 4}, {"a.log.1", 4}, {"a.log.2", 4}}) ==
        names{"a.log.2", "a.log.1", "a.log"});
}

TEST_CASE("rotated names: where names and times disagree, the lines' dates decide", "[grep]") {
  using places = std::vector<std::size_t>;
  std::map<std::string, std::uint64_t> dates{{"a.log.2", 1}, {"a.log.1", 2}, {"a.log", 3}};
  int asked = 0;
  const auto date_of = [&](const std::string& path) {
    ++asked;
    return dates[path];
  };
  const auto order = [&](std::int64_t first, std::int64_t second, std::int64_t live) {
    return grep::oldest_first({{"a.log.1", first}, {"a.log.2", second}, {"a.log", live}}, date_of);
  };
  CHECK(order(2, 1, 3) == places{1, 0, 2});
  CHECK(asked == 0);
  CHECK(order(1, 2, 3) == places{1, 0, 2});  // copied in this order
  dates["a.log.1"] = 1;
  dates["a.log.2"] = 2;
  CHECK(order(4, 4, 4) == places{0, 1, 2});  // they count up, and were copied at once
  dates.clear();
  CHECK(order(1, 2, 3) == places{0, 1, 2});
}
