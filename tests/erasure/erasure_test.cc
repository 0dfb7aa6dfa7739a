// Tests an erasure's file format, the merging of its replicas, its query and its limits.
#include "oklog/erasure/erasure.h"

#include <catch2/catch.hpp>

#include "oklog/base/bytes.h"
#include "oklog/base/prng.h"
#include "oklog/erasure/erasure_question.h"
#include "oklog/erasure/erasure_reading.h"
#include "oklog/erasure/erasure_set.h"

namespace oklog {
namespace {

const wall_time erasure_test_now = from_unix_ms(1'800'000'000'000);

erased_ptr numbered_keys(std::uint64_t first, std::uint64_t count) {
  std::vector<record_key> keys;
  keys.reserve(count);
  for (std::uint64_t n = first; n < first + count; ++n) {
    keys.push_back({ulid::make(1000 + n, 1, n), {n, ~n}});
  }
  return std::make_shared<erased_records>(std::move(keys));
}

erasure plain_erasure(std::uint64_t number, erased_ptr list) {
  erasure e;
  e.facts.id = ulid::make(1, 1, number);
  e.facts.to = ulid::highest(10'000'000);
  e.question = with_reading_mark({{"where", "user=" + std::to_string(number)}});
  e.list = std::move(list);
  return e;
}

// Returns a random replica of the same erasure, as one of the nodes might hold it.
erasure random_copy(prng& random) {
  erasure e = plain_erasure(1, numbered_keys(random.below(20), random.below(20)));
  e.facts.who = "ann";
  e.facts.confirmed = erasure_test_now;
  e.facts.found.days = {{"web", "2026-12-22", 7}};
  e.question.emplace_back("q", std::string("\xff\0\n", 3));
  if (random.chance(1, 2)) e.question.clear();
  if (!e.question.empty()) e.facts.found.hosts = {"web1", "web2"};
  e.question_deleted = e.question.empty() && random.chance(1, 2);
  if (random.chance(1, 2)) {
    const auto later = std::chrono::seconds(random.below(3));
    e.end = erasure_end{random.below(3), erasure_test_now + later, random.below(2)};
  }
  if (!e.question.empty() && random.chance(1, 2)) {
    e.stopped = erasure_test_now + std::chrono::seconds(random.below(3));
  }
  if (random.chance(1, 2)) e.discarded[random.chance(1, 2) ? "n1" : "n2"] = 1 + random.below(3);
  return e;
}

std::string sealed_again(std::string bytes) {
  bytes.resize(bytes.size() - 16);
  const hash128 seal = xxh3_128(bytes);
  put_int(bytes, seal.hi);
  put_int(bytes, seal.lo);
  return bytes;
}

result<erasure_request> erasure_of(const parameters& asked) {
  return parse_erasure_request(asked, erasure_test_now);
}

TEST_CASE("E20: the earliest confirmation survives merging and is not counted as a line",
          "[erasure]") {
  erasure early = plain_erasure(1, numbered_keys(0, 3));
  early.list = with_closed_ranges(*early.list, {"web"}, early.facts);
  erasure late = early;
  CHECK_FALSE(early.confirmed_at());
  early.add_confirmation(erasure_test_now);
  late.add_confirmation(erasure_test_now + std::chrono::seconds(1));
  const erasure merged = decode_erasure(encode_erasure(united(late, early))).value();
  CHECK(merged.confirmed_at() == erasure_test_now);
  CHECK(merged.state() == united(early, late).state());
  CHECK(merged.lines() == 0);
}

TEST_CASE("erasure: an erasure can be written to a file and read back unchanged", "[erasure]") {
  prng random(1);
  for (int i = 0; i < 200; ++i) {
    const erasure e = random_copy(random);
    const auto read = decode_erasure(encode_erasure(e));
    REQUIRE(read);
    CHECK(read->facts == e.facts);
    CHECK(read->question == e.question);
    CHECK(read->question_deleted == e.question_deleted);
    CHECK(read->end == e.end);
    CHECK(read->stopped == e.stopped);
    CHECK(read->discarded == e.discarded);
    CHECK(std::ranges::equal(read->list->keys(), e.list->keys()));
  }
}

TEST_CASE(
    "E18: erasing all of a topic's lines in a time range stores the range instead of listing each "
    "record",
    "[erasure]") {
  erasure e = plain_erasure(1, numbered_keys(0, 0));
  e.question.clear();
  const auto version_of = [](const std::string& file) { return file.at(8); };
  CHECK(version_of(encode_erasure(e)) == 1);
  const std::vector<closed_range> closed{{"a", e.facts.from, e.facts.to},
                                         {"b", e.facts.from, e.facts.to}};
  e.list = std::make_shared<erased_records>(std::vector<record_key>(), closed);
  CHECK(version_of(encode_erasure(e)) == 2);
  const erasure read = decode_erasure(encode_erasure(e)).value();
  CHECK(read.list->closed() == closed);

  erasure_set all;
  all.merge({read, plain_erasure(2, numbered_keys(0, 3))});
  const erased_records& listed = *all.in_force()->listed;
  CHECK(all.records() == 3);
  CHECK(listed.has(record_view{e.facts.to, "b", "any text"}));
  CHECK_FALSE(listed.has(record_view{e.facts.to, "c", "any text"}));
  CHECK_FALSE(listed.has(record_view{ulid::lowest(e.facts.to.ms() + 1), "b", "any text"}));
}

TEST_CASE("erasure: a file with any modified or missing byte is reported as damaged", "[erasure]") {
  const std::string good = encode_erasure(plain_erasure(1, numbered_keys(0, 3)));
  for (std::size_t at = 0; at < good.size(); ++at) {
    std::string changed = good;
    changed[at] = static_cast<char>(changed[at] ^ 0x10);
    CHECK(decode_erasure(changed).error().code == errc::corruption);
    CHECK(decode_erasure(good.substr(0, at)).error().code == errc::corruption);
    // With a correct checksum the modified file may be valid, but then it must round-trip.
    if (const auto read = decode_erasure(sealed_again(changed))) {
      CHECK(decode_erasure(encode_erasure(*read))->state() == read->state());
    }
  }
  std::string newer = good;
  newer[8] = 3;
  CHECK(decode_erasure(sealed_again(newer)).error().code == errc::invalid);
}

TEST_CASE("E1: an erasure identifies a record by its ID, topic and text, but not by its labels",
          "[erasure]") {
  const labels_ptr labels = std::make_shared<label_set>(std::vector<label>{{"host", "web1"}});
  const record_view line{ulid::make(5, 5, 5), "web", "user=1042", false, &labels};
  const erased_records list(std::vector<record_key>{key_of(line)});
  CHECK(list.has(record_view{line.id, "web", "user=1042"}));
  CHECK_FALSE(list.has(record_view{line.id, "web", "user=1043"}));
  CHECK_FALSE(list.has(record_view{line.id, "app", "user=1042"}));
}

TEST_CASE("E3: merging the replicas of an erasure gives the same result in any order",
          "[erasure]") {
  prng random(2);
  for (int i = 0; i < 500; ++i) {
    const erasure a = random_copy(random);
    const erasure b = random_copy(random);
    const erasure c = random_copy(random);
    const erasure both = united(a, b);
    CHECK(encode_erasure(both) == encode_erasure(united(b, a)));
    CHECK(united(both, c).state() == united(a, united(b, c)).state());
    CHECK(united(both, a).state() == both.state());
    CHECK(united(both, a).list == both.list);
    CHECK(both.list->digest() == united(*a.list, *b.list).digest());
    CHECK((a.state() == b.state()) == (encode_erasure(a) == encode_erasure(b)));
  }
}

TEST_CASE(
    "E13: merging replicas of an erasure restores its query, unless the query was deliberately "
    "deleted",
    "[erasure]") {
  const erasure whole = plain_erasure(1, numbered_keys(0, 3));
  const std::string uploaded = encode_erasure(whole, false);
  CHECK(uploaded.find("user=") == std::string::npos);
  erasure_set all;
  all.merge({decode_erasure(uploaded).value()});
  CHECK_FALSE(all.in_force()->each.at(0).question);
  all.merge({whole});
  CHECK(all.in_force()->each.at(0).question);

  erasure deleted = whole;
  deleted.question_deleted = true;
  all.merge({deleted});
  CHECK(all.merge({whole}).empty());
  CHECK_FALSE(all.in_force()->each.at(0).question);
  CHECK(encode_erasure(*all.find(whole.facts.id)).find("user=") == std::string::npos);
  CHECK(all.in_force()->listed->size() == 3);
}

TEST_CASE("E13: an erasure keeps host names only for as long as it keeps its query", "[erasure]") {
  erasure e = plain_erasure(1, numbered_keys(0, 3));
  e.facts.found.hosts = {"laptop"};
  CHECK_THAT(encode_erasure(e), Catch::Contains("laptop") && Catch::Contains(R"("hosts":[])"));
  CHECK_THAT(encode_erasure(e, false), !Catch::Contains("laptop"));
  erasure deleted = e;
  deleted.question_deleted = true;
  CHECK(united(e, deleted).facts.found.hosts.empty());
  CHECK_THAT(encode_erasure(deleted), !Catch::Contains("laptop"));
}

TEST_CASE(
    "erasure: converting an erasure's query to a text search changes only its equality conditions",
    "[erasure]") {
  const auto as_text = [](const parameters& asked) {
    return question_flags(question_as_text(erasure_of(asked).value()));
  };
  CHECK(as_text({{"where", "user=1042"}}) == "-q user=1042");
  CHECK(as_text({{"search", "user=1042 paid"}}) == "-q user=1042 -search paid");
  CHECK(as_text({{"where", "a=1"}, {"where", "b=2"}, {"topic", "web"}}) ==
        "-q a=1 -and b=2 -topic web");
  CHECK(as_text({{"q", "x+"}, {"regex", "1"}, {"where", "ip=1.2"}}) ==
        R"(-and 'ip\=1\.2' -q x+ -regex)");
  CHECK(as_text(
            {{"where", "a=1"}, {"from", "2026-01-01T00:00:00Z"}, {"to", "2026-01-02T00:00:00Z"}}) ==
        "-q a=1 -from 2026-01-01T00:00:00.000Z -to 2026-01-02T00:00:00.000Z");
  for (const char* condition : {"user!=1", "user>1", "user", "topic=web"}) {
    CHECK(as_text({{"where", condition}}).empty());
  }
}

TEST_CASE("erasure: a search for an erasure's values drops the field names of equality conditions",
          "[erasure]") {
  const auto as_values = [](const parameters& asked) {
    return question_flags(question_as_values(erasure_of(asked).value()));
  };
  CHECK(as_values({{"where", "user=alice"}}) == "-q alice -i");
  CHECK(as_values({{"where", "a=1"}, {"where", "b=2"}, {"topic", "web"}}) ==
        "-q 1 -and 2 -topic web");
  CHECK(as_values({{"search", "user=alice paid"}}) == R"(-search '"alice" paid')");
  CHECK(as_values({{"search", "user:(alice OR bob) topic=web"}}) ==
        R"(-search '("alice" OR "bob") topic=web')");
  CHECK(as_values({{"search", "user:alice OR mail=a@b"}}) == R"(-search '("alice" OR "a@b")')");
  for (const char* search : {"user!=1", "user>1", "topic=web", "alice", "user=a -paid"}) {
    CHECK(as_values({{"search", search}}).empty());
  }
}

TEST_CASE("E2: a negation is detected in any part of an erasure's query", "[erasure]") {
  const std::vector<parameters> excluding{{{"q", "a"}, {"not", "b"}},
                                          {{"q", "a"}, {"invert", "1"}},
                                          {{"where", "topic!=web"}},
                                          {{"where", "user=1"}, {"where", "path!~health"}},
                                          {{"where", "!user"}},
                                          {{"search", "a -b"}},
                                          {{"search", "NOT b"}},
                                          {{"search", "host!=web1"}},
                                          {{"search", "a OR -b"}},
                                          {{"search", "a OR host!=web1"}},
                                          {{"search", "a OR (b -(c d))"}},
                                          {{"search", "-level:error"}},
                                          {{"search", "-status>=500"}},
                                          {{"q", "a"}, {"search", "-b"}}};
  for (const parameters& asked : excluding) {
    INFO(question_flags(asked));
    CHECK(excludes(erasure_of(asked).value().asked));
  }
  const std::vector<parameters> including{{{"q", "a"}, {"q", "b"}, {"and", "c"}},
                                          {{"q", "-a"}, {"invert", "no"}},
                                          {{"where", "user=1042"}, {"where", "status>=500"}},
                                          {{"topic", "web"}},
                                          {{"search", "a OR (b host=web1)"}},
                                          {{"search", "\"-a\" level:error"}}};
  for (const parameters& asked : including) {
    INFO(question_flags(asked));
    CHECK_FALSE(excludes(erasure_of(asked).value().asked));
  }
}

TEST_CASE("erasure: a query that would erase every line is rejected", "[erasure]") {
  const std::vector<parameters> refused{{},
                                        {{"from", "1h"}, {"i", "1"}},
                                        {{"invert", "1"}},
                                        {{"q", ""}, {"topic", "web"}},
                                        {{"q", "a"}, {"q", ""}},
                                        {{"search", " "}, {"topic", "web"}},
                                        {{"search", "\"\""}, {"topic", "web"}},
                                        {{"search", "*"}, {"topic", "web"}},
                                        {{"q", "a|"}, {"regex", "1"}},
                                        {{"q", "a"}, {"limit", "1"}},
                                        {{"q", "a"}, {"bucket", "no"}},
                                        {{"q", "a"}, {"from", "2030-01-01T00:00:00Z"}}};
  for (const parameters& asked : refused) {
    INFO(question_flags(asked));
    CHECK_FALSE(erasure_of(asked));
  }
  const erasure_request all = erasure_of({{"q", "it's"}, {"i", "true"}, {"to", "1h"}}).value();
  CHECK(all.asked.from == ulid_min);
  CHECK(question_flags(all.question) == "-q 'it'\\''s' -i");
}

TEST_CASE(
    "erasure: an erasure never matches the audit topic or lines after the end of its time range",
    "[erasure]") {
  erasure e = plain_erasure(1, numbered_keys(20'000'000, 1));  // Future timestamp.
  erasure_set all;
  all.merge({e});
  const erasure_in_force& is = all.in_force()->each.at(0);
  CHECK(is.to == e.list->keys().back().id);
  CHECK(is.question->to == e.facts.to);
  CHECK(is.question->wants_topic("web"));
  CHECK_FALSE(is.question->wants_topic("oklog-audit"));
}

TEST_CASE(
    "erasure: once the size limits are reached, new erasures are rejected and late lines are no "
    "longer erased",
    "[erasure]") {
  erasure_set all;
  CHECK(all.has_room_for(erasure_records_max));
  CHECK_FALSE(all.has_room_for(erasure_records_max + 1));
  all.merge({plain_erasure(1, numbered_keys(0, 1)), plain_erasure(2, numbered_keys(0, 1))});
  const erased_ptr longest = numbered_keys(0, erasure_records_with_late_max);
  all.merge({plain_erasure(1, longest)});
  CHECK_FALSE(all.in_force()->each.at(0).question);
  CHECK(all.in_force()->each.at(1).question);
  CHECK(all.has_room_for(1));
  erasure third = plain_erasure(3, longest);
  erasure fourth = plain_erasure(4, longest);
  all.merge({third, fourth});
  CHECK_FALSE(all.has_room_for(1));
  CHECK_FALSE(all.in_force()->each.at(1).question);
}

TEST_CASE(
    "E12: an erasure stops counting towards the size limits once its lines have expired, but stays "
    "in effect",
    "[erasure]") {
  const erased_ptr longest = numbered_keys(0, erasure_records_with_late_max);
  const ulid later = ulid::lowest(longest->keys().back().id.ms() + 1);
  std::vector<erasure> old;
  old.reserve(erasures_max);
  for (std::uint64_t i = 1; i <= erasures_max; ++i) {
    old.push_back(plain_erasure(i, i <= 3 ? longest : numbered_keys(0, 1)));
    old.back().question.clear();
    old.back().question_deleted = true;
  }
  erasure_set all;
  all.merge(old);
  CHECK_FALSE(all.has_room_for(1, ulid_min));
  CHECK_FALSE(all.has_room_for(1, longest->keys().back().id));
  CHECK(all.has_room_for(erasure_records_max, later));
  all.merge({plain_erasure(0, numbered_keys(5'000'000, 1))});
  CHECK(all.in_force()->each.at(0).question);
  CHECK(all.in_force()->listed->has(longest->keys().front()));
}

TEST_CASE("erasure: changing one of a thousand erasures does not affect the others", "[erasure]") {
  std::vector<erasure> many;
  many.reserve(1000);
  for (std::uint64_t i = 0; i < 1000; ++i) {
    many.push_back(plain_erasure(i, numbered_keys(i * 100, 100)));
  }
  erasure_set all;
  CHECK(all.merge(many).size() == 1000);
  const erasures_ptr before = all.in_force();
  const hash128 digest = all.digest();
  CHECK(all.merge(many).empty());

  many[7].end = erasure_end{100, erasure_test_now, 3};
  CHECK(all.merge(many).size() == 1);
  CHECK(all.find(many[7].facts.id)->finished());
  CHECK(all.digest() != digest);
  CHECK(all.in_force() == before);

  CHECK(all.merge({plain_erasure(7, numbered_keys(5'000'000, 1))}).size() == 1);
  CHECK_FALSE(all.find(many[7].facts.id)->finished());
  CHECK(all.in_force()->listed->size() == 100'001);
  CHECK(all.records() == 100'001);
  CHECK(all.in_force()->each[8].list == before->each[8].list);
  CHECK(all.in_force()->each[7].question == before->each[7].question);
}

}  // namespace
}  // namespace oklog
