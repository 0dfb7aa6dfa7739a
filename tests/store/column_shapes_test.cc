// Tests that all lines which the columns put into one group have the same pattern.
#include "store/scan/columns/column_shapes.h"

#include <catch2/catch.hpp>
#include <numeric>

#include "columns/encoded.h"
#include "columns/lines.h"
#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "store/scan/columns/pattern_plan.h"
#include "store/scan/pattern_cache.h"

using namespace oklog;

namespace {

// Returns false if the text is not encoded as columns.
bool compare_column_shapes(std::string_view given) {
  const std::string all = test::with_ballast(given);
  std::string_view text = all;
  if (test::outcome_of(text) != columns::outcome::encoded) return false;
  test::encoded stored(text);
  std::vector<std::uint32_t> lines(stored.block.lines());
  std::iota(lines.begin(), lines.end(), 0U);
  const std::string encoded = encode_column_shapes(stored.block, lines).value().value();
  bytes_reader in(encoded);
  std::vector<std::string_view> shapes(in.take_varint());
  for (std::string_view& shape : shapes) {
    shape = take_text(in);
    shape.remove_suffix(1);
    take_text(in);
  }
  while (!text.empty()) {
    const std::string_view line = take_until(text, '\n');
    const std::string_view shape = shapes.at(in.take_varint() - 1);
    if (shape != shape_of(line)) FAIL(line << " got the shape " << shape);
  }
  return true;
}

}  // namespace

TEST_CASE("patterns: a line has the same pattern whether it is read from columns or from text",
          "[store]") {
  test::line_maker maker(54);
  std::size_t blocks = 0;
  for (std::size_t round = 0; round < 400; ++round) {
    const auto style = round < 8 ? test::structured_styles[round] : test::line_style::hostile;
    blocks += compare_column_shapes(maker.text(style, round < 8 ? 100'000 : 12'000)) ? 1 : 0;
  }
  CHECK(blocks > 150);
}

TEST_CASE("patterns: every column that can affect a line's pattern is identified", "[store]") {
  test::line_maker maker(54);
  const std::string long_message = R"({"msg":")" + std::string(500, ';') + R"( err=%s"})";
  for (const std::string_view form : std::initializer_list<std::string_view>{
           R"(pod=%s trace_id=%h {"level":"%l","msg":"%Q","error":"%m %1"})",
           R"(msg="%m" {"a":{"log":"%s"}})",
           R"({"msg":"r%1","r1":{"message":"%m"}})",
           R"({"@mt":"{a%1}%Q","message":"%m"})",
           R"({"errors":[{"type":"%s","cause":{"reason":"%m"}}],"event":%B})",
           R"({"data":{"exception.type":"%s","errorCode":"%M"},"fields.message":"%m"})",
           R"({"log":"{\"msg\":\"%m %u\",\"err\":\"%Q\"}","error":"%M"})",
           R"({"message":"%m\n%sError: %u\n\tat x"})",
           R"(ts=%T msg="%Q" message="%m" err=%s)",
           R"(a=%s msg=%W b=%M)",
           "%T %l job %s of %i took %ums a=%s id=%h n=%W",
           "%T x=%u got S%1Error in %s%1",
           "Dec 28 10:00:0%1 web%1 %s[%u]: try:%u a=%p err=%1",
           R"(a="x %s=1" msg="%m";err=%M)",
           R"(%T a=%s msg="%m")",
           R"(%i - - [%A +0000] "%M /%s/%u?a HTTP/1.1" %c %b "-" "%a" pod=%s)",
           R"(%i - - [%A +0000] "GET %s HTTP/1.1" 200 %b "-" "%a")",
           R"({"msg":"order %u failed after %ums: code=%c, %1Error, err=%c"})",
           R"({"msg":"Dec %1%1 %1%1:00:00 web app: up %u"})",
           R"({"msg":"r %1","r 1":{"message":"%m"}})",
           R"({"msg":"web - - [%A +0000] \"GET /a?n=%u HTTP/1.1\" %c %u"})",
           R"(%T INFO reply {"level":"%l","msg":"a"})",
           R"(level=info msg=a level=%l)",
           R"({"log":"INFO reply {\"level\":\"%l\"}"})",
           long_message}) {
    CAPTURE(form);
    CHECK(compare_column_shapes(test::numbered_lines(600, [&](int) { return maker.fill(form); })));
  }
}

TEST_CASE("patterns: only a few columns affect the patterns of typical lines", "[store]") {
  const auto deciding = [](std::string_view form) {
    test::line_maker maker(1);
    test::encoded stored(test::numbered_lines(20, [&](int) { return maker.fill(form); }));
    columns::line_forms forms;
    REQUIRE(stored.block.forms(1, forms).value());
    std::string names;
    for (const shaping_value& v : plan_shapes(forms.all[0], stored.block.columns()).values) {
      if (v.decides) names.append(stored.block.columns()[v.column].name) += ' ';
    }
    return names;
  };
  CHECK(deciding(R"(pod=%s {"ts":"%T","msg":"%m","n":%u,"error":"%m"})") == "msg error ");
  CHECK(deciding(R"(ts=%T msg="%m" err="%m" pod=%s)") == "msg err ");
  CHECK(deciding(R"(%i - - [%A +0000] "%M %p HTTP/1.1" %c %d "-" "x" pod=%s)") ==
        "method path status ");
}

TEST_CASE("patterns: a line's cached pattern is the same as the pattern computed from its text",
          "[store]") {
  test::line_maker maker(56);
  pattern_cache memo;
  batch records;
  for (int round = 0; round < 1000; ++round) {
    std::vector<std::string> lines{maker.line(test::line_style::hostile)};
    for (const char* const form :
         {"%T %l job %s of %i took %ums id=%h, and then %m %u %s", "got S%1Error", "<%1>up",
          "method=GET status=%c", "msg=up err=%1", R"(a {"level":%10})",
          R"(%i - - [%A +0000] "GET /a HTTP/1.1" %c %b "-" "x")"}) {
      lines.push_back(maker.fill(form));
    }
    for (const std::string& line : lines) records.add({ulid_min, "web", line});
  }
  const std::vector<std::uint32_t> numbers = memo.numbers_of(records);
  const std::vector<masked_line> shapes = memo.shapes();
  auto number = numbers.begin();
  records.for_each(
      [&](const record_view& r) { REQUIRE(shapes[*number++].text == shape_of(r.text)); });
}
