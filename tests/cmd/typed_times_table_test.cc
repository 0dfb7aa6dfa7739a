// Checks the command line's time parsing against tests/data/typed_times.txt, as the web UI does.
#include <catch2/catch.hpp>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <string>

#include "cmd/oklog/typed_time.h"
#include "oklog/base/time.h"
#include "source_path.h"

using namespace oklog;
using namespace oklog::cmd;

namespace {

// 2026-12-19 14:00 UTC, which is 15:00 in Berlin.
constexpr wall_time afternoon{std::chrono::seconds(1'797'688'800)};

struct table_row {
  std::string end;  // "from", "to", or "to, from X"
  std::string typed;
  std::string asked;  // The value that is sent to the node.
};

table_row split_row(const std::string& line) {
  const std::size_t first = line.find('\t');
  const std::size_t second = line.find('\t', first + 1);
  REQUIRE(second != line.npos);
  return {line.substr(0, first), line.substr(first + 1, second - first - 1),
          line.substr(second + 1)};
}

std::string read_row(const table_row& row) {
  const std::string after = "to, from ";
  if (!row.end.starts_with(after)) return typed_time(row.typed, row.end == "to", afternoon).text;
  const std::string from = typed_time(row.end.substr(after.size()), false, afternoon).text;
  return typed_end(row.typed, from, afternoon).text;
}

// Normalizes a timestamp, because fractional seconds can be written in several ways.
std::string one_way(const std::string& text) {
  const auto time = parse_rfc3339(text);
  return time ? format_rfc3339(*time) : text;
}

}  // namespace

TEST_CASE("times: the command line parses times in the same way as the web UI", "[cmd]") {
  ::setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
  ::tzset();
  std::ifstream table(source_path("tests/data/typed_times.txt"));
  int rows = 0;
  for (std::string line; std::getline(table, line);) {
    if (line.empty() || line.starts_with('#')) continue;
    INFO(line);
    const table_row row = split_row(line);
    CHECK(one_way(read_row(row)) == one_way(row.asked));
    ++rows;
  }
  CHECK(rows > 50);
  ::unsetenv("TZ");
  ::tzset();
}
