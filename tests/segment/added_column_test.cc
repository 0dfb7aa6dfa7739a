#include "segment/added_column.h"

#include "segment/columns.h"
#include "segment/samples.h"

using namespace oklog;
using namespace std::string_literals;

namespace {

added_part any_part_within(prng& random, std::size_t text_size) {
  added_part part;
  if (random.chance(1, 3)) return part;
  part.size = static_cast<std::uint32_t>(random.below(text_size + 1));
  if (part.size > 0) {
    part.begin = static_cast<std::uint32_t>(random.below(text_size - part.size + 1));
    part.cut = random.chance(1, 9);
  }
  if (random.chance(1, 5)) part.set_repeated(random.below(~0ULL));
  if (random.chance(1, 5)) part.set_line_end(std::string(random.below(20), '\r'));
  return part;
}

std::vector<added_part> added_parts_in(const batch& records) {
  std::vector<added_part> parts;
  records.for_each([&](const record_view& r) { parts.push_back(r.added); });
  return parts;
}

}  // namespace

TEST_CASE("K31: the positions of metadata within a block's lines survive encoding and decoding",
          "[segment]") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    prng random(seed);
    const batch plain = test::random_batch(random);
    batch marked;
    std::vector<added_part> parts;
    plain.for_each([&](record_view r) {
      r.added = any_part_within(random, r.text.size());
      parts.push_back(r.added);
      marked.add(r);
    });
    REQUIRE(added_parts_in(marked) == parts);
    const auto block = with_labels(encode_block(marked, 1).bytes, {});
    REQUIRE(block);
    const auto decoded = decode_block(block->bytes);
    REQUIRE(decoded);
    REQUIRE(added_parts_in(*decoded) == parts);
    const auto columns = decode_columns(block->bytes);
    REQUIRE(columns);
    REQUIRE(columns->added.stored() == marked.added().stored());
    REQUIRE(has_added_parts(block->bytes) != marked.added().empty());
    REQUIRE_FALSE(has_added_parts(encode_block(plain, 1).bytes));
    marked.clear();
    REQUIRE(marked.added().empty());
  }
}

TEST_CASE(
    "added parts: metadata positions take almost no space if every line ends with the same fields",
    "[segment]") {
  batch plain;
  batch marked;
  for (std::uint32_t i = 0; i < 5000; ++i) {
    const std::string text = std::string(i * 7 % 40, 'x') + " id=abc";
    record_view r{ulid::make(1, 1, i), "t", text};
    plain.add(r);
    r.added = {i * 7 % 40, 7};
    marked.add(r);
  }
  CHECK(encode_block(marked, 1).bytes.size() < encode_block(plain, 1).bytes.size() + 50);
}

TEST_CASE(
    "added parts: the column of metadata positions is optional and is encoded as "
    "docs/dev/format.md describes",
    "[segment]") {
  batch b;
  const std::uint32_t topic = b.topic_index("t");
  b.add(ulid::make(1, 1, 1), topic, "none");
  b.add(ulid::make(1, 1, 2), topic, "paid id=7", false, {4, 5});
  b.add(ulid::make(1, 1, 3), topic, R"(x id=7 {"a":1})", false, {2, 5, 1});
  added_part ended{0, 3};
  ended.set_line_end("\r");
  b.add(ulid::make(1, 1, 4), topic, "a=b", false, ended);
  b.add(ulid::make(1, 1, 5), topic, "none");
  std::string columns;
  put_columns(columns, b, {});
  CHECK(columns.ends_with("\x07\x0a\0\0\0"s + "\0\0\x14\x17\x02\x01\0\x0e\0\x06"s));
}

TEST_CASE("added parts: a block's list of metadata field names is either complete or omitted",
          "[segment]") {
  batch b;
  const std::uint32_t topic = b.topic_index("t");
  b.add(ulid::make(1, 1, 1), topic, R"(x=1 id="a b=\" c=" word pod=)", false, {3, 25});
  b.add(ulid::make(1, 1, 2), topic, "pod=7 n=1 y=2", false, {0, 10});
  CHECK(decode_added_names(encode_block(b, 1).bytes) ==
        std::vector<std::string_view>{"id", "pod", "n"});
  SECTION("a metadata field's name appears only in the JSON message") {
    b.add(ulid::make(1, 1, 3), topic, R"({"a":1})", false, {0, 0, 1});
  }
  SECTION("the metadata field names are too long to list") {
    b.add(ulid::make(1, 1, 3), topic, std::string(3000, 'k') + "=1", false, {0, 3002});
  }
  CHECK_FALSE(decode_added_names(encode_block(b, 1).bytes));
}

TEST_CASE("K24: metadata positions that are malformed or lie outside their record are rejected",
          "[segment]") {
  for (const std::string& entries :
       {""s, "\0"s, "\x04\0"s, "\x04\x04\x04"s, "\x05"s, "\x01\0"s, "\x02\x01\x01"s,
        "\x80\x80\x80\x08"s, "\x05\x80\x80\x80\x02"s, "\x06\0\x80\x80\x04"s,
        "\x06\x80\x80\x80\x80\x80\x80\x40\0"s}) {
    const auto read = read_added_parts('\0' + entries, 2);
    REQUIRE_FALSE(read);
    CHECK(read.error().code == errc::corruption);
  }
  const auto fit = [](std::vector<added_part> parts) {
    batch b;
    b.add(ulid::make(1, 1, 1), b.topic_index("t"), "four");
    return b.set_added(added_parts(std::move(parts))).has_value();
  };
  CHECK(fit({{1, 3}}));
  CHECK(fit({{added_parts::at_end, 4}}));
  CHECK_FALSE(fit({{2, 3}}));
  CHECK_FALSE(fit({{added_parts::at_end, 5}}));
  CHECK_FALSE(fit({{1, 3}, {1, 3}}));
}
