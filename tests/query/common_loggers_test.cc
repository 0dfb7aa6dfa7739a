// Checks the formats that version 4 of field_rules added, and that the earlier rules ignore them.
#include <catch2/catch.hpp>

#include "oklog/base/prng.h"
#include "oklog/base/text.h"
#include "oklog/query/fields.h"
#include "oklog/query/json_line.h"
#include "oklog/query/reading/earlier_rules.h"
#include "oklog/query/shape.h"
#include "oklog/query/tables/fine_time.h"
#include "query/program_lines.h"

namespace oklog {
namespace {

using test::ordinary_table;
using test::program_table;
using test::request_table;

std::vector<std::string_view> rows_of_table(std::string_view table) {
  return split(trim(table), '\n');
}

std::string listed_fields_of(std::string_view line) {
  field_reader reader;
  std::string text;
  for (const text_field& f : reader.all(line)) {
    if (f.name == url_path_field) continue;
    text.append(text.empty() ? "" : " ").append(f.name).append("=").append(f.value);
  }
  return text;
}

std::string value_in_line(std::string_view name, std::string_view line) {
  field_reader reader;
  const field_values found = reader.find(field_name(name), {}, line);
  return found.values.empty() ? "" : std::string(found.values.front());
}

std::string as_container_line(std::string_view line) {
  std::string text = R"({"log":)";
  append_json_text(text, std::string(line) + "\n");
  return text + "}";
}

}  // namespace

TEST_CASE(
    "Fields are extracted from the request logs of web frameworks, even inside container JSON "
    "logs") {
  const auto rows = rows_of_table(request_table);
  for (std::size_t i = 0; i < rows.size(); i += 2) {
    INFO(rows[i]);
    CHECK(listed_fields_of(rows[i]) == trim(rows[i + 1]));
    CHECK(value_in_line("url_path", rows[i]) == without_url_query(value_in_line("path", rows[i])));
    const std::string status = value_in_line("status", rows[i + 1]);
    CHECK(value_in_line("status", rows[i]) == status);
    CHECK(value_in_line("status", as_container_line(rows[i])) == status);
    CHECK(added_formats::without([&] { return value_in_line("status", rows[i]); }).empty());
  }
  const std::string coloured = "\x1b[0mGET /pay \x1b[31m500\x1b[0m 12.345 ms - 21\x1b[0m";
  CHECK(value_in_line("status", coloured) == "500");
  CHECK(value_in_line("status", as_container_line(coloured)) == "500");
  CHECK(value_in_line("status", R"(msg="GET /pay 500 12ms" user=7)") == "500");
}

TEST_CASE("Log levels are detected for programs that use their own level notation") {
  field_reader reader;
  for (std::string_view line : rows_of_table(program_table)) {
    const std::string_view level = take_until(line, ' ');
    INFO(line);
    CHECK(name(reader.level(line)) == level);
    CHECK(name(reader.level(as_container_line(line))) == level);
    CHECK(added_formats::without([&] { return reader.level(line); }) == line_level::none);
    if (level == "debug") CHECK_FALSE(find_debug_clues(line).empty());
  }
}

TEST_CASE(
    "No HTTP status or log level is extracted from lines that only resemble a known log format") {
  for (const std::string_view line : rows_of_table(ordinary_table)) {
    INFO(line);
    CHECK(value_in_line("status", line).empty());
    CHECK(value_in_line("level", line).empty());
  }
}

TEST_CASE(
    "Support for additional log formats does not change pattern IDs or hide debug lines from "
    "searches") {
  std::vector<std::string_view> lines = rows_of_table(request_table);
  for (std::string_view line : rows_of_table(program_table)) {
    take_until(line, ' ');
    lines.push_back(line);
  }
  constexpr std::string_view bytes = " \n\"/:|[]()%-=D7";
  field_reader reader;
  prng random(1);
  for (int round = 0; round < 5000; ++round) {
    std::string line(lines[random.below(lines.size())]);
    for (std::uint64_t changes = random.below(3); changes > 0; --changes) {
      line[random.below(line.size())] = bytes[random.below(bytes.size())];
    }
    if (random.chance(1, 3)) line.resize(random.below(line.size()));
    INFO(line);
    const line_level level = reader.level(line);
    REQUIRE(reader.shape(line).level == level);
    REQUIRE(shape_of(line) == added_formats::without([&] { return shape_of(line); }));
    REQUIRE((level != line_level::debug || !find_debug_clues(line).empty()));
    const auto status = [&] { return value_in_line("status", line); };
    REQUIRE(added_formats::with_and_without(status).second == added_formats::without(status));
  }
}

TEST_CASE(
    "The low bits of a record ID are interpreted as nanoseconds only if they cannot be a line "
    "counter") {
  const auto fraction = [](std::uint64_t upper, std::uint64_t lower) {
    return sent_fraction_ns(ulid::make(1, 1, upper << 20 | lower));
  };
  constexpr std::uint64_t quarter = 1U << 18;
  CHECK(fraction(0, 500'000) == 0);  // An agent stores a line counter here.
  CHECK(fraction(9999, 500'000) == 500'000);
  // Pushed lines with whole-millisecond timestamps get line counters like this one.
  CHECK(fraction(9999, 100'000) == 0);
  CHECK(fraction(3 * quarter, 800'000) == 0);
  CHECK(fraction(3 * quarter, 2) == 0);  // This is the third line with the same timestamp.
  CHECK(fraction(2 * quarter, 1) == 1);
}

}  // namespace oklog
