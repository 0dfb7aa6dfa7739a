// Tests the formats of the /store/hours response and the /store/records frames.
#include "oklog/api/records_api.h"

#include <catch2/catch.hpp>

using namespace oklog;

namespace {

api::hour_digests some_hours() {
  api::hour_digests all;
  all.floor = 480'000;
  all.hours = {{480'001, {1, 2}}, {480'005, {~0ULL, 0}}};
  all.covered.add_missing(gap_kind::unreadable, "store \"n2\": it did not respond");
  return all;
}

}  // namespace

TEST_CASE("hours: a list of per-hour checksums survives encoding and decoding", "[api]") {
  const auto read = api::parse_hours(api::to_json(some_hours()));
  REQUIRE(read);
  CHECK(read->floor == 480'000);
  CHECK(read->hours == some_hours().hours);
  CHECK(read->covered.state == coverage_state::partial);
  CHECK(read->covered.missing == some_hours().covered.missing);
}

TEST_CASE("hours: an invalid list of per-hour checksums is rejected", "[api]") {
  const std::string good = api::to_json(some_hours());
  for (std::size_t n = 0; n + 1 < good.size(); ++n) {
    CHECK_FALSE(api::parse_hours(good.substr(0, n)));
  }
  const auto refused = [&](const std::string& what, const std::string& with) {
    std::string bad = good;
    const auto at = bad.find(what);
    REQUIRE(at != bad.npos);
    const auto read = api::parse_hours(bad.replace(at, what.size(), with));
    return !read && read.error().code == errc::corruption;
  };
  CHECK(refused("480005", "480001"));  // The hours are out of order.
  CHECK(refused("480005", "-1"));
  CHECK(refused("480005", "480005000000000"));
  CHECK(refused("ffffffffffffffff", "ffff"));
  CHECK(refused("\"floor\"", "\"flour\""));
  CHECK(refused("\"answer\"", "\"other\""));
  CHECK(refused("\"partial\"", "\"whole\""));
}

TEST_CASE(
    "part frames: a response is parsed correctly when coverage frames are mixed with other frames",
    "[api]") {
  std::string body;
  api::append_frame(body, api::part_kind::begun, "{}");
  api::append_frame(body, api::part_kind::covers, "a");
  api::append_frame(body, api::part_kind::alive, "");
  api::append_frame(body, api::part_kind::covers, "b");
  api::append_frame(body, api::part_kind::end, "{}");
  api::part_reader reader;
  reader.feed(body);
  std::string said;
  while (!reader.ended()) {
    const auto frame = reader.next();
    REQUIRE(frame);
    REQUIRE(*frame);
    if ((*frame)->kind == api::part_kind::covers) said += (*frame)->bytes;
  }
  CHECK(said == "ab");
  api::part_reader other;
  other.feed(std::string("\x07\0\0\0\0", 5));
  CHECK_FALSE(other.next());
}
