// Tests how free text is split into templates and variables, and that every byte round-trips.
#include "columns/encoded.h"
#include "columns/frames.h"
#include "columns/free_text.h"
#include "oklog/base/hash.h"

using namespace oklog;
using namespace oklog::test;

namespace {

struct template_encoding {
  // Fails the test unless the text is encoded and round-trips.
  void encode(std::string_view text) {
    REQUIRE(encoder.encode_templates(text, frames) == columns::outcome::encoded);
    REQUIRE((thorough_reader().read(frames).value() == text));
    REQUIRE(block.open(frames));
  }
  std::vector<columns::column_type> types() const {
    std::vector<columns::column_type> all;
    for (const columns::column_info& c : block.columns()) all.push_back(c.type);
    return all;
  }

  column_rules rules;
  columns::encoder encoder{rules, 1};
  std::string frames;
  columns::reader block;
};

// Returns a different word without digits for each number.
std::string letters_for(int number) {
  std::string word = std::to_string(number);
  for (char& c : word) c = static_cast<char>(c - '0' + 'k');
  return word;
}

// Joins values that are at or just beyond the limits of each class of variable.
std::string borderline_values(prng& random) {
  static const std::vector<std::string> parts{"%1",
                                              "%d",
                                              "0%1",
                                              "%f",
                                              "%f.%1",
                                              "%h",
                                              "%hf",
                                              "%h%h%h%h",
                                              "%h%h%h%h%1%1",
                                              "%U",
                                              "%U0",
                                              "%T",
                                              "%A",
                                              "%i",
                                              "%e%z",
                                              "%e%e",
                                              "00000000000000000%1",
                                              "0.%e%e",
                                              "2026-02-3%1 %C",
                                              "1969-12-31T%C",
                                              "9999-12-31 %C,%e",
                                              "2026-1x-22T%C",
                                              "3%1/Foo/2026:%C",
                                              "2026-12-22 23:59:6%1",
                                              "12345678-",
                                              "ABCDEF0123456789",
                                              "-",
                                              ".",
                                              ",",
                                              " ",
                                              " ",
                                              " ",
                                              "x",
                                              "\r",
                                              "\xff",
                                              std::string(1, '\0')};
  std::string form;
  for (auto n = random.below(random.chance(1, 10) ? 200 : 8); n > 0; --n) {
    form += parts[random.below(parts.size())];
  }
  return form;
}

}  // namespace

TEST_CASE_METHOD(template_encoding, "templates: a block has only tokens, and no field rules") {
  const std::string text = free_text(1, 100'000);
  encode(text);
  CHECK(frames.size() < text.size() / 4);
  CHECK(block.rules() == columns::template_rules);
  for (const columns::column_info& c : block.columns()) CHECK(c.kind == columns::value_kind::token);
  std::string other;
  REQUIRE(columns::encoder(rules, 99).encode_templates(text, other) == columns::outcome::encoded);
  CHECK((other == frames));
}

TEST_CASE_METHOD(template_encoding, "templates: each class of variable gets a suitable column") {
  using type = columns::column_type;
  line_maker maker(1);
  encode(numbered_lines(500, [&](int) {
    return maker.fill("%T worker 7 gave %U to host web%1 as %h after %1.%1 s, HTTP/1.1");
  }));
  CHECK(types() == std::vector{type::time, type::uuid, type::few, type::hex, type::number});
}

TEST_CASE_METHOD(template_encoding, "templates: IDs share a column, even if they never change") {
  const std::string id = to_hex(xxh3_128("id"));
  encode(numbered_lines(100, [&](int i) { return (i % 2 == 0 ? "opened " : "closed ") + id; }));
  CHECK(types() == std::vector{columns::column_type::hex});
  CHECK(encoder.ids().size() == 100);
}

TEST_CASE_METHOD(template_encoding, "templates: a rare checksum is indexed as text, not as an ID") {
  encode(numbered_lines(100, [](int i) {
    const std::string id = to_hex(xxh3_128(std::to_string(i)));
    return "trace " + id + (i % 50 == 0 ? " pulled image " + id + id : "");
  }));
  REQUIRE(encoder.ids().size() == 100);
  for (const columns::text_span& id : encoder.ids()) CHECK(id.size == 32);
}

TEST_CASE_METHOD(template_encoding, "templates: a line has at most 64 variables") {
  encode(numbered_lines(100, [](int i) {
    std::string line;
    for (int n = 0; n < 80; ++n) line.append(" ").append(std::to_string(n < 64 ? i : i % 2));
    return line;
  }));
  std::size_t values = 0;
  for (const columns::column_info& c : block.columns()) values += c.values;
  CHECK(values == 6400);
}

TEST_CASE_METHOD(template_encoding, "templates: a few long, unique lines do not prevent encoding") {
  encode(numbered_lines(200, [](int i) {
    return i % 20 == 0 ? letters_for(i) + std::string(5000, 'x') : "job " + std::to_string(i);
  }));
}

TEST_CASE_METHOD(template_encoding, "templates: blocks without variables round-trip") {
  encode(std::string(1000, '\n'));
  // With so many templates, a step takes several bytes.
  encode(numbered_lines(6000, [](int i) { return "hello " + letters_for(i % 600); }));
  CHECK(block.columns().empty());
}

TEST_CASE_METHOD(template_encoding, "templates: text that is too varied or too long is refused") {
  const auto outcome_for = [this](int lines, int templates) {
    const auto line = [&](int i) { return "hello " + letters_for(i % templates); };
    return encoder.encode_templates(numbered_lines(lines, line), frames);
  };
  CHECK(outcome_for(1000, 1000) == columns::outcome::irregular);
  CHECK(outcome_for(65'536, 16'384) == columns::outcome::too_large);
  CHECK(outcome_for(65'537, 1) == columns::outcome::too_large);
  CHECK(frames.empty());
  CHECK(outcome_for(65'536, 1) == columns::outcome::encoded);
}

TEST_CASE_METHOD(template_encoding,
                 "templates: random lines round-trip when the encoder is reused") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    INFO("seed " << seed);
    prng random(seed);
    line_maker maker(seed);
    std::vector<std::string> forms(1 + random.below(6));
    for (std::string& form : forms) form = borderline_values(random);
    std::string some = maker.text(static_cast<line_style>(seed % 10), 1000);
    for (int i = 0; i < 40; ++i) {
      const std::string line = maker.fill(forms[random.below(forms.size())]);
      some.append(line, 0, random.chance(1, 5) ? random.below(line.size() + 1) : line.size());
      some += '\n';
    }
    // The repetition keeps the share of constant text low enough for the encoder to accept it.
    std::string text;
    for (int i = 0; i < 8; ++i) text += some;
    encode(text);
    if (seed % 10 == 0) CHECK(encoder.encode(text, frames) != columns::outcome::mismatch);
  }
}
