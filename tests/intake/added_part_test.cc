// Tests that a message and its metadata can be recovered from the records that store them.
#include <algorithm>
#include <catch2/catch.hpp>
#include <utility>

#include "intake/message_text.h"
#include "intake/taken.h"
#include "oklog/base/prng.h"
#include "oklog/query/added_fields.h"
#include "oklog/query/text_masks.h"

namespace oklog::intake {
namespace {

using metadata_list = std::vector<std::pair<std::string, std::string>>;

// The combined contents of all records that one message produced.
struct read_back {
  std::string text;
  std::string bare;
  metadata_list metadata;
  bool cut = false;
};

read_back send_and_read(std::string_view message, const metadata_list& metadata,
                        delivery_options terms = test_terms()) {
  delivery to(std::move(terms));
  message_text text;
  text.begin(message);
  for (const auto& [name, value] : metadata) text.add(name, value);
  const std::string_view whole = text.text();
  to.add(whole, 0, {}, text.added());
  read_back out;
  added_fields fields;
  std::string room;
  for (const batch& b : to.take_records()) {
    b.for_each([&](const record_view& r) {
      out.text += r.text;
      out.bare += bare_line(r, room);
      out.cut = out.cut || r.added.cut != 0;
      fields.for_each(r, [&](std::string_view name, std::string_view value) {
        out.metadata.emplace_back(name, value);
      });
    });
  }
  return out;
}

read_back send_filtered(std::string_view message, const metadata_list& metadata,
                        const text_rules& rules) {
  const auto filter = make_text_filter(rules);
  REQUIRE(filter);
  delivery_options terms = test_terms();
  terms.filter = filter->get();
  return send_and_read(message, metadata, terms);
}

std::string awkward_text(prng& random) {
  static const std::string pieces[] = {"a",  "tea", " ",          "\"",    "\\", "=",
                                       "\n", "\r",  ",",          "é",     "\t", "{",
                                       "}",  "{}",  " {\"x\":1}", "\\x41", "k=v"};
  std::string text;
  for (std::uint64_t n = random.below(7); n > 0; --n)
    text += pieces[random.below(std::size(pieces))];
  return text;
}

}  // namespace

TEST_CASE(
    "added part: a message and its metadata can be separated again, even if the line was split "
    "into parts") {
  unsigned cut = 0;
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    INFO("seed " << seed);
    prng random(seed);
    std::string message = awkward_text(random);
    metadata_list metadata(random.below(4));
    for (auto& [name, value] : metadata) {
      name = "user.n" + std::to_string(random.below(3));
      value = awkward_text(random);
    }
    delivery_options terms = test_terms();
    if (random.chance(1, 3)) terms.line_bytes_max = 1 + random.below(30);
    const read_back got = send_and_read(message, metadata, terms);
    if (message.ends_with('\n')) message.pop_back();
    REQUIRE(got.bare == message);
    REQUIRE(got.metadata == (got.cut ? metadata_list() : metadata));
    cut += got.cut ? 1 : 0;
  }
  CHECK(cut > 100);
}

TEST_CASE(
    "added part: the original message is extracted from a line with metadata without copying it") {
  for (const std::string_view message : {"paid", "{\"a\":1}", ""}) {
    message_text text;
    text.begin(message);
    text.add("id", "7");
    record_view r;
    r.text = text.text();
    r.added = text.added();
    std::string room;
    CHECK(bare_line(r, room) == message);
    CHECK(room.empty());
  }
}

TEST_CASE(
    "added part: a metadata field is marked as metadata even if the JSON message has the same "
    "field") {
  const std::string message = R"(sold {"in":{"a":[1]},"who":"a\u0020b","n":7,"other":1})";
  const read_back all = send_and_read(message, {{"who", "a b"}, {"n", "7"}});
  CHECK(all.text == message);
  CHECK(all.metadata == metadata_list{{"who", "a b"}, {"n", "7"}});
  const read_back some = send_and_read(message, {{"n", "7"}, {"note", " {\"n\":8}"}});
  CHECK(some.bare == message);
  CHECK(some.metadata == metadata_list{{"note", " {\"n\":8}"}, {"n", "7"}});
}

TEST_CASE("added part: only the first 48 keys of a JSON line can be marked as metadata") {
  std::string message = "{";
  for (int i = 0; i < 70; ++i) message.append("\"m").append(std::to_string(i)).append("\":1,");
  message.back() = '}';
  const read_back got = send_and_read(message, {{"m47", "1"}, {"m48", "1"}, {"m69", "1"}});
  CHECK(got.text == message);
  CHECK(got.metadata == metadata_list{{"m47", "1"}});
}

TEST_CASE(
    "added part: after a line is masked, its metadata can still be found and does not reveal the "
    "masked text") {
  const metadata_list metadata{{"card", "41111111"}, {"who", "a b"}};
  const read_back masked = send_filtered("\x1b[31mpaid\x1b[0m 41111111 {\"c\":\"41111111\"}",
                                         metadata, {{"\\d{8}"}, true});
  CHECK(masked.bare == "paid *** {\"c\":\"***\"}");
  CHECK(masked.metadata == metadata_list{{"card", "***"}, {"who", "a b"}});

  const read_back no_name = send_filtered("paid", metadata, {{"card=\\S+"}, false});
  CHECK(no_name.bare == "paid");
  CHECK(no_name.metadata == metadata_list{{"who", "a b"}});

  const read_back joined = send_filtered("paid with", metadata, {{"with \\S+"}, false});
  CHECK(joined.bare == "paid *** who=\"a b\"");
  CHECK(joined.metadata.empty());
}

TEST_CASE("added part: lines keep their metadata when a block from an agent is filtered") {
  batch sent;
  sent.add(ulid::make(1, 1, 1), sent.topic_index("t"), "pin 123456 id=7", false, {10, 5});
  const auto filter = make_text_filter({{"\\d{6}"}, false});
  REQUIRE(filter);
  const auto changed = filtered(**filter, sent);
  REQUIRE(changed);
  CHECK(changed->text() == "pin *** id=7\n");
  CHECK(changed->added().of(0, 12) == added_part{7, 5});
}

}  // namespace oklog::intake
