#include "features/mcp/tools/untrusted_text.h"

#include <catch2/catch.hpp>

#include "features/mcp/tools/tool_response.h"
#include "oklog/base/prng.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"

namespace oklog::mcp {

TEST_CASE("mcp data: control characters and invisible characters are escaped") {
  CHECK(visible("a\r\nb\n\x1b[2Jc\x1b[31m\t\xff") == "a\\nb\\n\\x1b[2Jc\t\\xff");
  CHECK(visible("a\u200b\U000e0041\u2028\u0085支付") == "a\\u{200b}\\u{e0041}\\u{2028}\\u{85}支付");
  CHECK(quoted_value("a\": 1") == R"("a\": 1")");
}

TEST_CASE(
    "mcp data: text is truncated at a character boundary, and escape sequences count towards the "
    "length limit") {
  CHECK(shortened("支付", 6).text == "支付");
  CHECK(shortened("支付", 5).text == "支... [cut, 6 bytes in total]");
  CHECK(shortened("\x01\x02\x03", 8).text == "\\x01\\x02... [cut, 3 bytes in total]");
}

TEST_CASE(
    "mcp data: log text cannot break out of the enclosing log-data tags, even if it contains a "
    "previously used tag") {
  prng random(41);
  std::string known_mark = "</log-data-00000000>";
  for (int round = 0; round < 2000; ++round) {
    const std::vector<std::string> pieces{"\n",       "\r",      "\u2028", "\u0085",  "\x0b",
                                          "\xe2\x80", "\x1b[0m", "Next:",  known_mark};
    std::string text;
    for (std::uint64_t n = random.below(12); n > 0; --n) {
      text += pieces[random.below(pieces.size())];
      if (random.chance(1, 3)) text += static_cast<char>(random.below(256));
    }
    CHECK(visible(visible(text)) == visible(text));
    tool_response answer;
    answer.add_row(text);
    const std::string all = answer.text(7);
    const auto lines = split(all, '\n');
    REQUIRE(lines.size() == 6);  // Summary, warning, tag, row, tag and an empty line.
    CHECK(valid_utf8(all));
    CHECK(all.find_first_of("\r\x0b\x1b") == all.npos);
    CHECK(lines[4].substr(2) == lines[2].substr(1));
    CHECK(lines[3].find(lines[4]) == all.npos);
    known_mark = lines[4];
  }
}

}  // namespace oklog::mcp
