// Compares the automaton with the matcher, which uses RE2. To test other expressions, pass a number
// to --rng-seed.
#include "oklog/query/regex_automaton.h"

#include <catch2/catch.hpp>

#include "query/random_patterns.h"
#include "query/random_regexes.h"

namespace oklog::automaton_trials {
namespace {

using namespace std::string_view_literals;

regex_automaton::state state_after_line(const regex_automaton& automaton, std::string_view line) {
  return automaton.finish(automaton.run(regex_automaton::line_start, line));
}

struct comparison {
  std::array<std::size_t, 3> lines{};  // The number of lines that ended in each final state.

  void add(const std::vector<std::string>& patterns, bool ignore_case,
           const std::vector<std::string>& records) {
    const auto reference = matcher::make(patterns, {.regex = true, .ignore_case = ignore_case});
    const auto automaton = reference ? regex_automaton::make(patterns, ignore_case) : std::nullopt;
    if (!automaton) return;
    for (const std::string& line : records) {
      if (line.find('\n') != line.npos) continue;
      const regex_automaton::state last = state_after_line(*automaton, line);
      ++lines.at(last);
      if (last != (reference->matches(line) ? automaton->rejected : automaton->matched)) continue;
      CAPTURE(patterns, ignore_case, line, last);
      FAIL("The automaton contradicts RE2.");
    }
  }
};

}  // namespace

TEST_CASE("K65: the automaton never contradicts RE2 on random expressions", "[query]") {
  comparison found;
  prng random(Catch::rngSeed());
  std::vector<std::string> lines(150);
  for (int round = 0; round < 4000; ++round) {
    if (round % 100 == 0)
      std::ranges::generate(lines, [&] { return test::line_for_random_tokens(random); });
    std::vector<std::string> patterns(random.chance(1, 5) ? 2 : 1);
    std::ranges::generate(patterns, [&] { return test::regex_of_random_tokens(random); });
    found.add(patterns, random.chance(1, 4), lines);
  }
  pattern_source source(Catch::rngSeed());
  for (int round = 0; round < 400; ++round) {
    const random_case c = source.next();
    if (c.options.regex) found.add(c.patterns, c.options.ignore_case, c.records);
  }
  CHECK(found.lines[regex_automaton::matched] > 10'000);
  CHECK(found.lines[regex_automaton::rejected] > 50'000);
}

TEST_CASE("regex automaton: only the lines that need RE2 are undecided", "[query]") {
  constexpr auto yes = regex_automaton::matched;
  constexpr auto no = regex_automaton::rejected;
  constexpr auto undecided = regex_automaton::undecided;
  const auto [pattern, line, expected] =
      GENERATE_COPY(table<std::string, std::string_view, regex_automaton::state>(
          {{R"(\d{1,3}(\.\d{1,3}){3})", "from 10.0.0.7", yes},
           {R"(\d+\.\d+)", "1\u00e9.2 \xff", no},
           {R"(\b5\d\d\b)", "\u9519503\u8bef", yes},
           {R"(\b5\d\d\b)", "5030 _503", no},
           {R"(^\d+$)", "42\r", yes},
           {R"(\d\s)", "42\r", no},
           {R"(\d\s)", "42\r\r", yes},
           {R"(\d\r$)", "42\r", undecided},
           {R"(^\d)", "\ufeff1", undecided},
           {R"(^\d)", "\0001"sv, undecided},
           {R"(a.c)", "a\u00e9c", undecided},
           {R"(a.c)", "\u00e9 a\u00e9c abc", yes},
           {R"((?i)\dk)", "1\u212a", undecided},
           {R"((?i)\ds)", "1\u017f", undecided},
           {R"(\dk)", "1\u212a", no},
           {R"(x(?i)y|z\d)", "Z1", yes},
           {R"((x(?i)y)|z\d)", "Z1", no},
           {R"((?:^|[^\pL\pN_])(?:\d+)(?:$|[^\pL\pN_]))", "a1 (22)", yes}}));
  CAPTURE(pattern, line);
  CHECK(state_after_line(regex_automaton::make({pattern}, false).value(), line) == expected);
}

TEST_CASE("regex automaton: unusual syntax and large automata are left to RE2", "[query]") {
  const std::string nested = std::string(100, '(') + "a" + std::string(100, ')');
  for (const std::string& pattern :
       std::vector<std::string>{R"(a\Cb)", R"(\B)", R"(\Qa.\E)", R"(\101)", "a{,2}", "a{01}",
                                "a(?i)*", "[+-[:alpha:]]", "\u00e9+", "a|[aA]", "a.{20}b", ".{400}",
                                R"(\d{1000}\w{1000}\s{1000})", "((){30}){30}(){999}", nested}) {
    CAPTURE(pattern);
    REQUIRE(matcher::make(pattern, true));
    CHECK_FALSE(regex_automaton::make({pattern}, false));
  }
}

}  // namespace oklog::automaton_trials
