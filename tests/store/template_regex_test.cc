// Compares the verdicts that templates give for a regular expression with those of RE2. To test
// other blocks and expressions, pass a number to --rng-seed.
#include "store/scan/columns/template_regex.h"

#include <catch2/catch.hpp>

#include "columns/encoded.h"
#include "columns/frames.h"
#include "columns/free_text.h"
#include "oklog/query/matcher.h"
#include "query/random_regexes.h"

namespace oklog::template_regex_trials {
namespace {

using verdict_counts = std::array<std::size_t, 3>;  // The number of lines with each verdict.

struct trial_block {
  // Returns false if the encoder declines the text.
  bool encode(std::string lines, bool as_templates) {
    text = std::move(lines);
    column_rules rules;
    columns::encoder encoder(rules, 1);
    const columns::outcome outcome =
        as_templates ? encoder.encode_templates(text, frames) : encoder.encode(text, frames);
    return outcome == columns::outcome::encoded && reader.open(frames);
  }

  // Fails the test if a verdict contradicts RE2.
  verdict_counts decide(const std::string& pattern, bool ignore_case = false) {
    verdict_counts counts{};
    const matcher reference = matcher::make({pattern}, {true, ignore_case}).value();
    const auto automaton = regex_automaton::make({pattern}, ignore_case);
    if (!automaton) return counts;
    std::vector<line_verdict> verdicts(reader.lines());
    REQUIRE(decide_on_templates(reader, *automaton, verdicts));
    std::string_view rest = text;
    for (const line_verdict verdict : verdicts) {
      const std::string_view line = take_until(rest, '\n');
      ++counts.at(static_cast<std::size_t>(verdict));
      if (verdict != (reference.matches(line) ? line_verdict::no : line_verdict::yes)) continue;
      CAPTURE(pattern, ignore_case, line, verdict);
      FAIL("The templates contradict RE2.");
    }
    return counts;
  }

  std::string text;
  std::string frames;
  columns::reader reader;
};

// Returns lines of a few templates, whose variables differ in length, sign, padding and type.
std::string fuzzed_variables(prng& random) {
  using choices = std::initializer_list<std::string_view>;
  test::line_maker maker(random.below(1'000'000));
  std::vector<std::string> forms(1 + random.below(6));
  const bool is_json = random.chance(1, 3);
  for (std::string& form : forms) {
    for (std::uint64_t n = 1 + random.below(5); n > 0; --n) {
      form += test::random_item(random, choices{"", " ", ".", "-", "err=", " took ", "\u017f", "k",
                                                " and then, much later, "});
      form +=
          test::random_item(random, choices{"%1", "%d", "%u", "%z", "%f", "%i", "%h", "%4", "%U",
                                            "%T", "%A", "%W", "%Q", "%e", "%c", "#", "#", "@"});
    }
    if (is_json) form.insert(0, R"({"n":#,"at":"@","ms":"#ms","msg":")").append("\"}");
    if (random.chance(1, 5)) form += '\r';
    if (random.chance(1, 20)) form.insert(0, "\ufeff");
  }
  const std::uint64_t range = std::uint64_t{10} << random.below(20);
  const auto lowest = static_cast<std::int64_t>(random.below(range)) - (is_json ? 50 : 0);
  const std::uint64_t months = 1 + random.below(4);
  return test::numbered_lines(300, [&](int) {
    std::string line;
    for (const char c : maker.fill(test::random_item(random, forms))) {
      if (c == '#') {
        const auto value = lowest + static_cast<std::int64_t>(random.below(range));
        line += std::to_string(is_json && value % 3 == 0 ? -value : value);
      } else if (c == '@') {
        line += std::to_string(10 + random.below(18)) + '/';
        line.append(std::array{"Jan", "Feb", "Mar", "Apr"}[random.below(months)]) +=
            "/2026:10:00:00";
      } else {
        line += c;
      }
    }
    return line;
  });
}

}  // namespace

TEST_CASE("K65: templates never contradict RE2 on random expressions and variables", "[store]") {
  prng random(Catch::rngSeed());
  test::line_maker maker(Catch::rngSeed());
  verdict_counts all{};
  trial_block block;
  for (std::size_t round = 0; round < 120; ++round) {
    const auto style = round % 4 == 0 ? test::line_style::hostile : test::line_style::mixed;
    std::string text =
        round % 4 == 0 || round % 16 == 1 ? maker.text(style, 12'000) : fuzzed_variables(random);
    const bool as_templates = !text.starts_with('{') && random.chance(2, 3);
    if (!block.encode(std::move(text), as_templates)) continue;
    const std::vector<std::string_view> lines = split(block.text, '\n');
    for (int i = 0; i < 25; ++i) {
      const std::string pattern = test::regex_resembling(random, test::random_item(random, lines));
      const verdict_counts counts = block.decide(pattern, random.chance(1, 4));
      std::ranges::transform(all, counts, all.begin(), std::plus());
    }
  }
  const auto [rejected, undecided, matched] = all;
  CHECK(matched > 50'000);
  CHECK(rejected > 50'000);
  CHECK(undecided < (matched + rejected) / 2);
}

TEST_CASE("template regex: numbers, times and IDs are not read if their shape decides", "[store]") {
  trial_block block;
  REQUIRE(block.encode(test::free_text(1, 1'000'000), true));
  test::counting_source source(block.frames);
  REQUIRE(block.reader.open(source));
  for (const char* pattern : {R"(\d+\.\d+\.\d+\.\d+)", R"(\d+ ?ms$)", R"([0-9a-f]{32})"}) {
    CAPTURE(pattern);
    const auto [rejected, undecided, matched] = block.decide(pattern);
    CHECK(undecided == 0);
    CHECK(matched > 1000);
    CHECK(rejected > 1000);
  }
  CHECK(source.bytes_read < block.frames.size() / 4);
}

TEST_CASE("template regex: lines of one template are told apart by their values", "[store]") {
  trial_block block;
  const auto line = [](int i) {
    return "job " + std::to_string(i) + " of " + std::to_string(i * 7) +
           " ended with err=" + std::to_string(i % 10 == 0 ? 1 : 0);
  };
  REQUIRE(block.encode(test::numbered_lines(1000, line), true));
  CHECK(block.decide(R"(=[1-9]$)") == verdict_counts{900, 0, 100});
  CHECK(block.decide(R"(^\w+ \d\d\b)") == verdict_counts{910, 0, 90});
}

TEST_CASE("template regex: a range of numbers or times covers the values between its ends",
          "[store]") {
  trial_block block;
  const auto line = [](int i) {
    const std::string day = i == 0 ? "31/Jan" : i == 99 ? "01/Mar" : "14/Feb";
    return R"({"at":")" + day + "/2026:10:00:" + std::to_string(10 + i / 2) + R"(","n":)" +
           std::to_string(i * 5 - 200) + "}";
  };
  REQUIRE(block.encode(test::numbered_lines(100, line), false));
  const auto all = block.reader.columns();
  REQUIRE(std::ranges::count_if(all, columns::has_integers, &columns::column_info::type) == 2);
  CHECK(block.decide("/F[a-z]+/") == verdict_counts{2, 0, 98});
  CHECK(block.decide(R"(:\d\})") == verdict_counts{98, 0, 2});
  CHECK(block.decide(R"(:-\d\})") == verdict_counts{99, 0, 1});
}

}  // namespace oklog::template_regex_trials
