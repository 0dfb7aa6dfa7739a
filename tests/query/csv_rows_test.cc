// Tests which lines of a CSV file are joined into one row.
#include "oklog/query/csv_rows.h"

#include <catch2/catch.hpp>
#include <string>
#include <vector>

#include "oklog/query/csv_columns.h"

namespace oklog {
namespace {

// Returns the joined rows of a text that arrives `step` bytes at a time.
std::vector<std::string> joined_csv_rows(std::string_view text, const csv_layout& layout,
                                         std::size_t step) {
  std::vector<std::string> all;
  std::size_t at = 0;
  for (std::size_t end = step; at < text.size(); end += step) {
    const bool closed = end >= text.size();
    std::string_view lines = text.substr(at, end - at);
    if (!closed) lines = lines.substr(0, lines.rfind('\n') + 1);
    const csv_rows rows = find_csv_rows(lines, layout, closed ? text_end::closed : text_end::open);
    for (const auto [first, last] : rows.joined)
      all.emplace_back(lines.substr(first, last - first));
    at += rows.settled;
  }
  return all;
}

}  // namespace

TEST_CASE("K53: a CSV row with line breaks is joined however its text arrives", "[query]") {
  const std::string row =
      GENERATE(as<std::string>(), "1,\"a\nb\",500\n", "1,\"a\r\n\r\nb\",500\r\n",
               "\"a\nb\",\"c\nd\",\"\"\"\n\"\"\"\n", "1,\"select a, b, c\nfrom d, e\",500\n",
               "ann,\"select\nid, name, price\nfrom x,y,z\",500\n", "1,\"values (\n2, 3)\",500\n",
               "1,\"too few\ncells\"\n");
  const std::string text = "0,\"x\",200\n" + row + "2,5\" pipe,200\n";
  for (const std::size_t step : {1U, 7U, 1000U}) {
    CHECK(joined_csv_rows(text, {',', 3}, step) == std::vector<std::string>{row});
  }
}

TEST_CASE("K53: an unclosed quote never swallows the CSV rows after it", "[query]") {
  const std::string text =
      GENERATE(as<std::string>(), "1,\"open,500\n2,b,200\n", "1,\"open\n2,\"b\",200\n",
               "1,\"open\n2,5\",200\n", "ann,\"open,500\nbob,5\",200\n",
               "ann,\"open\nbob,\"open,500\n", "ann,\"open,500\nBob Lee,b,200\nCy Low,5\",200\n",
               "1,\"" + std::string(csv_row_bytes_max, 'x') + "\nb\",500\n");
  for (const std::size_t step : {std::size_t{7}, text.size()}) {
    CHECK(joined_csv_rows(text, {',', 3}, step + text.size() / 100).empty());
  }
  CHECK(find_csv_rows(text, {',', 3}, text_end::closed).has_unclosed);
}

TEST_CASE("csv rows: an open quote holds back lines only until a row follows it", "[query]") {
  const auto settled = [](std::string_view text, text_end end) {
    return find_csv_rows(text, {',', 3}, end).settled == text.size();
  };
  CHECK_FALSE(settled("1,\"open\nmore\n", text_end::paused));
  CHECK(settled("1,\"open\n2,b,200\n", text_end::open));
  CHECK_FALSE(settled("ann,\"open\nbob,b,200\n", text_end::open));
  CHECK(settled("ann,\"open\nbob,b,200\n", text_end::paused));
}

TEST_CASE("csv rows: a column's name may contain a line break", "[query]") {
  CHECK(csv_columns("a.csv", "id,\"total\r\nprice\",status\r\n1,2,3\r\n") ==
        "id,\"total price\",status");
}

}  // namespace oklog
