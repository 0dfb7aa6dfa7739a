// A store's pin as it goes to the node that asked for it.
#include <catch2/catch.hpp>

#include "oklog/api/part_frames.h"
#include "oklog/api/pin_api.h"

using namespace oklog;

namespace {

api::store_pin sample_pin() {
  api::store_pin pin;
  pin.token = "00112233445566778899aabbccddeeff";
  pin.said.covered.add_missing(gap_kind::unreadable, "2 damaged files, \"here\"");
  pin.held.store_id = "01ARZ3NDEKTSV4RRFFQ69G5FAV";
  pin.held.floor = 12;
  for (std::uint32_t shard : {0U, 3U}) {
    catalogue_partition p;
    p.where = {480'000, shard};
    p.digest = {5, {1, shard}};
    p.bytes = 77;
    pin.held.partitions.push_back(p);
  }
  cluster::store_entry e;
  e.id = {1, 2};
  pin.roster.emplace().put(e);
  return pin;
}

std::string sample_text() {
  const api::store_pin pin = sample_pin();
  return api::to_text(pin, api::to_json(*pin.roster));
}

}  // namespace

TEST_CASE("pin: what one store says another node reads", "[api]") {
  const auto read = api::parse_pin(sample_text() + "\n\n");
  REQUIRE(read);
  CHECK(read->token == sample_pin().token);
  CHECK(read->said.covered.missing == sample_pin().said.covered.missing);
  CHECK(read->held.store_id == sample_pin().held.store_id);
  CHECK(read->held.floor == 12);
  CHECK(read->roster == sample_pin().roster);
  REQUIRE(read->held.partitions.size() == 2);
  CHECK(read->held.partitions[1].where == partition{480'000, 3});
  CHECK(read->held.partitions[1].digest == set_digest{5, {1, 3}});
  CHECK(read->held.partitions[1].bytes == 77);
}

TEST_CASE("pin: a roster that the other side has is not said again", "[api]") {
  const auto read = api::parse_pin(api::to_text(sample_pin(), ""));
  REQUIRE(read);
  CHECK_FALSE(read->roster);
  CHECK(read->held.partitions.size() == 2);
}

TEST_CASE("pin: what is none is refused", "[api]") {
  const std::string good = sample_text();
  REQUIRE(api::parse_pin(good));
  for (std::size_t n = 0; n < good.size(); ++n) CHECK_FALSE(api::parse_pin(good.substr(0, n)));
  const auto refused = [&](const std::string& what, const std::string& with) {
    std::string bad = good;
    const auto at = bad.find(what);
    REQUIRE(at != bad.npos);
    const auto read = api::parse_pin(bad.replace(at, what.size(), with));
    return !read && read.error().code == errc::corruption;
  };
  CHECK(refused("00112233445566778899aabbccddeeff", "00112233445566778899AABBCCDDEEFF"));
  CHECK(refused("00112233445566778899aabbccddeeff", ""));
  CHECK(refused("\"pin\"", "\"pim\""));
  CHECK(refused("\"answer\"", "\"other\""));
  CHECK(refused("\"count\":5", "\"count\":0"));
  CHECK(refused("\"partitions\"", "\"segments\""));
  // Nobody's stack is that deep.
  const std::string deep(1'000'000, '[');
  CHECK(refused("\"answer\":", "\"answer\":" + deep));
}

TEST_CASE("part frames: an unread partition is read as it was written", "[api]") {
  const api::unread_part part{{480'000, 7}, ulid::make(1, 2, 3), "block at 8 of x: damaged"};
  const std::string bytes = api::pack_unread(part);
  const auto read = api::parse_unread(bytes);
  REQUIRE(read);
  CHECK(read->where == part.where);
  CHECK(read->from == part.from);
  CHECK(read->why == part.why);
  CHECK_FALSE(api::parse_unread(std::string_view(bytes).substr(0, 27)));
}

TEST_CASE("part frames: an unread frame keeps its kind, whatever its sentence is", "[api]") {
  const api::unread_part late{{}, {}, "reworded", gap_kind::late_lines};
  CHECK(api::parse_unread(api::pack_unread(late)).value().kind == gap_kind::late_lines);
  const std::string of_older_node =
      std::string(28, '\0') +
      "lines that came in over ten minutes after their date are not shown live: query for them";
  CHECK(api::parse_unread(of_older_node).value().kind == gap_kind::late_lines);
}

TEST_CASE("part frames: a stream's sign of life says up to when all was given", "[api]") {
  const std::string bytes = api::pack_given(1'700'000'000'123);
  CHECK(api::parse_given(bytes) == 1'700'000'000'123);
  CHECK_FALSE(api::parse_given(""));  // as any other answer's
  CHECK_FALSE(api::parse_given(bytes + "x"));
}
