#include "oklog/query/shape.h"

#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "oklog/base/prng.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/query/known_patterns.h"
#include "oklog/query/new_patterns.h"
#include "oklog/query/sought_shapes.h"
#include "query/patterns/pattern_builder.h"
#include "query/patterns/pattern_tokens.h"

using namespace oklog;

namespace {

// Returns a distinct word without digits for each number.
std::string lettered_name(std::size_t number) {
  std::string word = "u";
  for (; number > 0; number /= 20) word += static_cast<char>('g' + number % 20);
  return word + "x";
}

std::vector<std::string> logins_of(std::size_t first, std::size_t count) {
  std::vector<std::string> shapes;
  shapes.reserve(count);
  for (std::size_t i = first; i < first + count; ++i) {
    shapes.push_back("login of " + lettered_name(i) + " refused");
  }
  return shapes;
}

std::string random_shaped_line(prng& random) {
  static const std::vector<std::string> parts{
      "disk", "is", "full", " ",   " ",  " ",  "=",   ":",   ",",    "(",         ")",
      "[",    "/",  ".",    "7",   "42", "ms", "Dec", "\"",  "msg=", "{",         "}",
      "支付", "é",  "\t",   "<*>", "-",  "@",  "\\",  "com", "user", "for user ", "\x1b[31m"};
  std::string line;
  for (std::uint64_t n = random.below(random.chance(1, 20) ? 400 : 25); n > 0; --n) {
    line += parts[random.below(parts.size())];
  }
  return line;
}

shape_table table_of_shapes(const std::vector<std::string>& shapes,
                            std::size_t rows_max = shapes_counted_max) {
  shape_table table(1, rows_max);
  std::uint64_t seq = 0;
  for (const std::string& s : shapes) table.add({s}, ulid::make(5, 1, ++seq), 0, s);
  return table;
}

std::map<std::string, std::uint64_t> lines_by_pattern(const std::vector<pattern_count_row>& rows) {
  std::map<std::string, std::uint64_t> lines;
  for (const pattern_count_row& row : rows) lines[row.text] += row.lines;
  return lines;
}

bool meets_pattern_condition(const std::string& condition, const std::string& line) {
  const auto where = where_clause::make({condition}, false);
  REQUIRE(where);
  return where->decide(record_view{{}, "default", line}) == wanted::yes;
}

new_patterns patterns_since_day_ten(const std::vector<std::string>& shapes) {
  const auto q = parse_query({{"from", "1h"}}, from_unix_ms(std::int64_t{241} * 3'600'000));
  REQUIRE(q);
  return {*q, table_of_shapes(shapes)};
}

}  // namespace

// If you change an expected pattern here, increment `shape_rules`.
TEST_CASE("shapes: a pattern consists of the line's message with its variable parts masked") {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"2026-12-20 10:00:00,123 WARN disk sda1 is 91% full", "<*> WARN disk <*> is <*> full"},
      {"took 5 ms, retries:3, ok=true.", "took <*>, retries:<*>, ok=true."},
      {"sent 1910 bytes (1.86 KB) to 10.0.0.7 ()", "sent <*> to <*>"},
      {"ids 1, 2, 3 and/or /var/log/x C:\\Temp", "ids <*> and/or <*>"},
      {"see https://x/y by ann@example.de in main.go", "see <*> by <*> in main.go"},
      {"mac FF:F2:9F:16 of deadbeefcafe on Mon Dec 7", "mac <*> of <*> on <*>"},
      {"closed for user ann; user not found", "closed for user <*>; user not found"},
      {"用户1234支付失败", "用户<*>支付失败"},
      {"\x1b[31mERROR\x1b[0mfull \t disk\r", "ERROR full disk"},
      {"cut \x1b[3失败", "cut 失败"},
      {"panic: oh no\n\tat main.go:7", "panic: oh no"},
      {R"({"level":"warn","n":1,"msg":"cart 7 is \"empty\""})", "cart <*> is \"empty\""},
      {R"({"log":"{\"message\":\"job 7 done\",\"a\":1}\n","stream":"stdout"})", "job <*> done"},
      {R"(10:00:00 INFO done {"status":502})", "<*> INFO done"},
      {R"({"path":"/tea","status":200})", "{path, status}"},
      {R"(ts=1 level=info msg="cart 7 is empty" user=ann)", "cart <*> is empty"},
      {"level=info msg=started port=80", "started"},
      {"type=LOGIN msg=audit(13.2:7): res=ok", "type=LOGIN msg=audit(<*>): res=ok"},
      {"<11>Dec 20 10:00:00 gateway sshd[3]: bad key", "sshd: bad key"},
      {R"(1.2.3.4 - ann [20/Dec/2026:10:00:00 +0000] "GET /users/7/cart?a=b HTTP/1.1" 502 12)",
       "GET /users/<*>/cart 502"},
      {"", ""}};
  for (const auto& [line, shape] : cases) CHECK(shown_shape(shape_of(line)) == shape);
  CHECK(format(id_of_shape("")) == "22d06800538d394c2");
}

TEST_CASE("shapes: the cache of masked text never changes a pattern") {
  const std::vector<std::string> parts{
      "disk", "Foo", "a",       "7",     "42",       "a1",        "1a",        "-",
      "req-", ":",   "://",     ".",     "/",        "\\",        "ms",        "_",
      "(",    ")",   ",",       "=",     "Error",    "Exception", ".errors.X", "xception.Y",
      "é",    "支",  "\x1b[1m", "\x1b[", "deadbeef", "Dec",       "@",         "com"};
  prng random(Catch::rngSeed());
  for (int i = 0; i < 20'000; ++i) {
    // Words that are added one at a time are too short for the cache.
    pattern_builder plain;
    plain.clear(false);
    const std::string app = random.chance(1, 4) ? parts[random.below(parts.size())] : "";
    plain.add(app);
    std::string text;
    for (std::uint64_t words = random.below(random.chance(1, 10) ? 200 : 20); words > 0; --words) {
      std::string word = random.chance(1, 4) ? "  " : " ";
      for (std::uint64_t n = random.below(3) + 1; n > 0; --n)
        word += parts[random.below(parts.size())];
      plain.add(word);
      text += word;
    }
    INFO(app << text);
    for (int again = 0; again < 2; ++again) {
      pattern_builder cached;
      cached.clear(false);
      cached.add(app);
      cached.add(text);
      REQUIRE(cached.shape() == plain.shape());
      REQUIRE(cached.full() == plain.full());
    }
  }
}

TEST_CASE("shapes: lines that differ only in numbers can have different patterns") {
  const std::string long_text = "job=a " + std::string(99, 'x') + " is the first of five words ";
  const std::string full = long_text + long_text + long_text + long_text;
  const std::vector<std::pair<std::string, std::string>> cases{
      {"the request for the basket has ended with 1a.Error",
       "the request for the basket has ended with a1.Error"},
      {full + "err=0", full + "err=1"},
      {"10:70:00 worker ERROR the basket could not be written to disk",
       "10:00:00 worker ERROR the basket could not be written to disk"}};
  for (const auto& [first, second] : cases) {
    const std::string shape = shape_of(first);
    CHECK(shape_of(second) != shape);
  }
}

TEST_CASE("shapes: a pattern is short, printable and independent of other lines") {
  prng random(40);
  field_reader used;
  for (int i = 0; i < 5000; ++i) {
    std::string line = random_shaped_line(random);
    INFO(line);
    const std::string shape(field_reader().shape(line).text);
    REQUIRE(used.shape(line).text == shape);
    REQUIRE(shape.size() <= shape_bytes_max);
    REQUIRE(valid_utf8(shape));
    REQUIRE(std::ranges::none_of(shown_shape(shape),
                                 [](char c) { return is_digit(c) || (c & 0xe0) == 0; }));
    for (const pattern_id& family : pattern_tokens(shape).families_of_one_word()) {
      REQUIRE(parse_pattern_id(format(family)) == family);
      family_set one;
      one.add(family);
      REQUIRE(one.find(shape) == family);
    }
    std::ranges::replace(line, '7', '8');
    REQUIRE(shape_of(line) == shape);
  }
}

TEST_CASE(
    "shapes: 20 or more patterns that differ in only one word are merged, regardless of their "
    "order") {
  const auto merged = [](const std::vector<std::string>& shapes) {
    const std::vector<std::string_view> views(shapes.begin(), shapes.end());
    return merge_shapes(views);
  };
  CHECK(merged(logins_of(0, 19)).empty());
  std::vector<std::string> shapes = logins_of(0, 20);
  shapes.emplace_back("login of ann accepted");
  for (std::size_t i = 0; i < 30; ++i) shapes.push_back("<*> " + lettered_name(i));
  prng random(1);
  for (int round = 0; round < 5; ++round) {
    random.shuffle(shapes);
    const auto families = merged(shapes);
    REQUIRE(families.size() == 1);  // One-word messages are not merged.
    CHECK(families[0].text == "login of <*> refused");
    CHECK(families[0].id.varying == word_bit(2));
    CHECK(families[0].members.size() == 20);
  }
}

TEST_CASE(
    "shapes: once a position in a pattern has held 20 different words, another word there does not "
    "create a new pattern") {
  known_patterns known;
  for (int twice = 0; twice < 2; ++twice) {
    for (const std::string& shape : logins_of(0, 19)) known.add(shape);
  }
  CHECK(known.size() == 19);
  CHECK(known.covers(logins_of(3, 1)[0]));
  CHECK_FALSE(known.covers("login of ann refused"));
  known.add("login of bob refused");
  CHECK(known.covers("login of ann refused"));
  CHECK_FALSE(known.covers("login of ann accepted"));
}

TEST_CASE(
    "shapes: when the pattern table is full, similar patterns are merged and any remaining lines "
    "are counted separately") {
  std::vector<std::string> shapes = logins_of(0, 500);
  shapes.emplace_back("disk is full");
  shape_table table = table_of_shapes(shapes, 64);
  table.merge(table_of_shapes(logins_of(600, 3)));
  table.merge_families();
  using lines = std::map<std::string, std::uint64_t>;
  CHECK(lines_by_pattern(table.rows()) ==
        lines{{"disk is full", 1}, {"login of <*> refused", 503}});
  CHECK(table.ungrouped() == 0);
  const shape_table crowded = table_of_shapes({"a", "b", "c", "a", "d"}, 2);
  CHECK(lines_by_pattern(crowded.rows()) == lines{{"a", 2}, {"b", 1}});
  CHECK(crowded.ungrouped() == 2);
}

TEST_CASE("shapes: a pattern table survives serialization, and a truncated one is rejected") {
  std::string packed;
  table_of_shapes({"a", "b", "a", "c"}, 2).pack(packed);
  for (std::size_t size = 0; size <= packed.size(); ++size) {
    shape_table table(1);
    bytes_reader in(std::string_view(packed).substr(0, size));
    REQUIRE(table.unpack(in) == (size == packed.size()));
    std::string again;
    table.pack(again);
    CHECK((again == packed) == (size == packed.size()));
  }
}

TEST_CASE("shapes: a condition on _pattern accepts the IDs of both merged and unmerged patterns") {
  const std::string disk = format(id_of_shape("disk <*> is full"));
  const std::string login = format(pattern_tokens("login of ann refused").family(word_bit(2)));
  CHECK(meets_pattern_condition("_pattern=" + disk, R"({"msg":"disk 7 is full"})"));
  CHECK_FALSE(meets_pattern_condition("_pattern=" + disk, "disk 7 is gone"));
  const std::string without = "_pattern!=" + disk + "," + login;
  CHECK_FALSE(meets_pattern_condition(without, "login of bob refused"));
  CHECK_FALSE(meets_pattern_condition(without, "disk 8 is full"));
  CHECK(meets_pattern_condition(without, "login of bob accepted"));
  CHECK(meets_pattern_condition("text._pattern=own", "_pattern=own"));
  for (const std::string& wrong : {"~" + disk, "=" + disk + "-0", "=" + disk + ",", "=0" + disk}) {
    CHECK_FALSE(where_clause::make({"_pattern" + wrong}, false));
  }
}

TEST_CASE(
    "K32: a _pattern condition is sent to other nodes in a parameter that older nodes ignore") {
  const std::string condition = "_pattern!=" + format(id_of_shape("a"));
  const auto q = parse_query({{"where", condition}}, from_unix_ms(1));
  REQUIRE(q);
  // An older node that runs a saved query must not ignore the condition.
  CHECK(std::ranges::count(to_parameters(*q), parameters::value_type{"pattern1", condition}) == 1);
  const parameters sent = to_peer_parameters(*q);
  CHECK(std::ranges::count(sent, parameters::value_type{"pattern2", condition}) == 1);
  const auto received = parse_query(sent, from_unix_ms(1));
  REQUIRE(received);
  CHECK(received->where.texts() == std::vector{condition});
}

TEST_CASE("new patterns: a pattern is not reported as new if it occurs in any earlier period") {
  std::vector<std::string> recent = logins_of(0, 25);
  recent.insert(recent.end(), {"disk is full", "cart is empty"});
  new_patterns patterns = patterns_since_day_ten(recent);
  std::uint64_t reached_ms = patterns.since().ms();
  for (int round = 0; const auto earlier = patterns.next_query(); ++round) {
    REQUIRE(earlier->to == ulid::highest(reached_ms - 1));
    reached_ms = earlier->from.ms();
    CHECK(earlier->sought->texts().size() == (round <= 2 ? 3U : round <= 4 ? 2U : 1U));
    std::vector<std::string> found{"cart is full"};
    if (round == 2) found.emplace_back("cart is empty");
    if (round == 4) found.emplace_back("login of ann refused");
    patterns.learn(table_of_shapes(found), new_patterns::doubt::none);
  }
  CHECK(reached_ms == 0);
  CHECK(patterns.doubted() == new_patterns::doubt::none);
  REQUIRE(patterns.patterns().size() == 1);
  CHECK(patterns.patterns()[0].text == "disk is full");
}

TEST_CASE(
    "new patterns: a period with too many patterns is excluded from the time range reported as "
    "checked") {
  using doubt = new_patterns::doubt;
  new_patterns patterns = patterns_since_day_ten({"disk is full", "login of ann refused"});
  const ulid checked = patterns.next_query()->from;
  patterns.learn(table_of_shapes(logins_of(0, 12)), doubt::none);
  patterns.learn(table_of_shapes({"a", "b", "c"}, 2), doubt::none);
  CHECK(patterns.patterns().size() == 2);
  patterns.learn(table_of_shapes(logins_of(12, 8)), doubt::none);
  CHECK(patterns.patterns().size() == 1);
  CHECK(patterns.doubted() == doubt::too_many_shapes);
  CHECK(patterns.checked_from() == checked);
}
