// Compares the JSON output with that of version 0.6.0, which used nlohmann::json and snprintf. To
// test other texts, pass a number to --rng-seed.
#include <array>
#include <catch2/catch.hpp>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "oklog/base/base64.h"
#include "oklog/base/prng.h"
#include "oklog/base/utf8.h"
#include "oklog/query/json_line.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"

namespace oklog::json_output_trials {
namespace {

bool reference_hides_controls(std::string_view text) {
  while (!text.empty()) {
    const auto [c, size] = first_character(text);
    const bool hidden = (c >= 0x80 && c <= 0x9f) || c == 0x61c || (c >= 0x200e && c <= 0x200f) ||
                        (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
    if (size > 0 && hidden) return true;
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return false;
}

std::string reference_text(std::string_view text) {
  const bool ascii = reference_hides_controls(text) || text.find('\x7f') != std::string_view::npos;
  return nlohmann::json(text).dump(-1, ' ', ascii, nlohmann::json::error_handler_t::replace);
}

std::string reference_line(std::string_view text) {
  if (valid_utf8(text)) return "\"line\":" + reference_text(text);
  std::string out = "\"line\":" + reference_text(with_replacements(text)) + R"(,"line_base64":")";
  append_base64(out, text);
  return out + '"';
}

std::string reference_time(const ulid& id) {
  using namespace std::chrono;
  const sys_time<milliseconds> time{milliseconds(static_cast<std::int64_t>(id.ms()))};
  const auto day = floor<days>(time);
  const year_month_day date(day);
  const hh_mm_ss<milliseconds> clock(time - day);
  std::array<char, 64> buffer{};
  std::snprintf(buffer.data(), buffer.size(), "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ",
                int(date.year()), unsigned(date.month()), unsigned(date.day()),
                int(clock.hours().count()), int(clock.minutes().count()),
                int(clock.seconds().count()), int(clock.subseconds().count()));
  return buffer.data();
}

std::string reference_labels(const label_set& labels) {
  std::string out = "{";
  for (const label& one : labels.all()) {
    if (out.size() > 1) out += ',';
    out += reference_text(one.name) + ':' + reference_text(one.value);
  }
  return out + '}';
}

std::string reference_record(const record_view& r, bool context) {
  std::string out = R"({"ulid":")" + format(r.id) + R"(","time":")" + reference_time(r.id) +
                    R"(","topic":)" + reference_text(r.topic);
  if (r.labels != nullptr) out += ",\"labels\":" + reference_labels(**r.labels);
  out += ',' + reference_line(r.text);
  if (r.continuation) out += ",\"continuation\":true";
  if (context) out += ",\"context\":true";
  return out + "}\n";
}

// Each text uses only the first few kinds of parts, so that many texts stay valid or ASCII.
std::string draw_json_text(prng& random, std::size_t parts_max) {
  const std::uint64_t kinds = 1 + random.below(8);
  std::string text;
  for (std::uint64_t parts = random.below(parts_max + 1); parts > 0; --parts) {
    const std::uint64_t kind = random.below(kinds);
    if (kind == 0) text.append(random.below(20), static_cast<char>(' ' + random.below(95)));
    if (kind == 1) text += "\"\\/"[random.below(3)];
    if (kind == 2) text += static_cast<char>(random.below(32));
    if (kind == 3) append_utf8(text, static_cast<char32_t>(0xa0 + random.below(0x500)));
    if (kind == 4) append_utf8(text, static_cast<char32_t>(0xe000 + random.below(0x102000)));
    if (kind == 5) text += static_cast<char>(0x80 + random.below(128));
    if (kind == 6) append_utf8(text, static_cast<char32_t>(0x2000 + random.below(0x70)));
    if (kind == 7) append_utf8(text, static_cast<char32_t>(0x7e + random.below(0x24)));
  }
  if (random.chance(1, 8)) text.resize(random.below(text.size() + 1));
  return text;
}

bool equals_reference(std::string_view text) {
  std::string out = "before";
  append_json_text(out, text);
  append_json_line(out, text);
  return out == "before" + reference_text(text) + reference_line(text);
}

}  // namespace

TEST_CASE("JSON output: random texts are written as in version 0.6.0", "[query]") {
  prng random(std::uint64_t{Catch::rngSeed()} * 100 + 5);
  for (int round = 0; round < 20'000; ++round) {
    const std::string text = draw_json_text(random, round % 50 == 0 ? 1500 : 12);
    if (!equals_reference(text)) FAIL("round " << round << ": " << printable(text));
  }
  SUCCEED();
}

TEST_CASE("JSON output: a character is written as in version 0.6.0 at any position", "[query]") {
  for (const std::size_t offset : {0U, 14U, 15U, 16U, 1022U, 1023U, 1024U}) {
    for (int byte = 0; byte < 256; ++byte) {
      const std::string text = std::string(offset, 'x') + static_cast<char>(byte);
      if (!equals_reference(text) || !equals_reference(text + "\u00e9\"")) FAIL(printable(text));
    }
  }
  for (char32_t code = 0; code < 0x3000; ++code) {
    std::string text = "\u00e9";
    append_utf8(text, code);
    if (!equals_reference(text)) FAIL(printable(text));
  }
  CHECK(equals_reference(std::string(3000, '\0')));  // This text grows the most.
}

TEST_CASE("JSON output: a record is written as in version 0.6.0 after any other", "[query]") {
  constexpr std::uint64_t times = std::uint64_t{1} << 48;
  prng random(std::uint64_t{Catch::rngSeed()} * 100 + 6);
  const auto draw_labels = [&random] {
    return std::make_shared<const label_set>(std::vector<label>{
        {"app", draw_json_text(random, 4)}, {"pod", draw_json_text(random, 90)}});
  };
  std::vector<labels_ptr> sets(600);
  for (labels_ptr& set : sets) set = draw_labels();
  const std::array<std::string, 4> topics{"web", "api", "", "a\"b"};
  record_writer json_writer(output_format::json, true);
  record_writer text_writer(output_format::text, false, true);
  record_view r;
  for (std::uint64_t seq = 0; seq < 10'000; ++seq) {
    const std::uint64_t step = random.below(random.chance(1, 20) ? times : 400);
    r.id = ulid::make((r.id.ms() + step) % times, random.below(2), seq);
    if (random.chance(1, 5)) r.topic = topics[random.below(topics.size())];
    labels_ptr& set = sets[random.below(random.chance(1, 4) ? sets.size() : 3)];
    if (random.chance(1, 10)) {
      set = nullptr;  // The next set may get the same address.
      set = draw_labels();
    }
    const std::string text = draw_json_text(random, 6);
    r.text = text;
    r.labels = random.chance(1, 6) ? nullptr : &set;
    r.continuation = random.chance(1, 10);
    const bool context = random.chance(1, 10);
    std::string out;
    context ? json_writer.append_context(out, r) : json_writer.append(out, r);
    REQUIRE(out == reference_record(r, context));
    REQUIRE(format_ulid_time(r.id) == reference_time(r.id));
    out.clear();
    text_writer.append(out, r);
    REQUIRE(out == format(r.id) + ' ' + (r.labels != nullptr ? reference_labels(*set) : "null") +
                       ' ' + text + '\n');
  }
}

}  // namespace oklog::json_output_trials
