// Tests the contents of the next manifest, when objects expire, and when they may be deleted.
#include "features/bucket/manifests/next_manifest.h"

#include <catch2/catch.hpp>

#include "features/bucket/made_up_objects.h"
#include "features/bucket/manifests/expiry.h"
#include "features/bucket/manifests/garbage.h"

namespace oklog::test {
namespace {

using namespace std::chrono_literals;
using bucket::object_age;
using bucket::object_state;

struct one_listed_day {
  const bucket::stored_object part = made_up_object(1, 10);
  const bucket::stored_object whole = made_up_object(1, 12);
  const bucket::stored_object other = made_up_object(2);
  bucket::stored_day day =
      made_up_stored_day(made_up_manifest({part, whole, other}), {part, whole, other});
  bucket::manifest_news news{made_up_cluster};

  void all_are(object_age age) {
    news.age = [age](const bucket::stored_object&) { return age; };
  }
  // Writes the next manifest. Afterwards, the bucket contains the objects in `present`.
  void write(const std::vector<bucket::stored_object>& present, wall_time at = made_up_noon) {
    const bucket::day_manifest next = bucket::next_manifest(day, news);
    REQUIRE(bucket::is_worth_writing(day, next));
    REQUIRE(bucket::pack_manifest(next));
    day = made_up_stored_day(next, present, at);
  }
  void lose(const bucket::stored_object& object) {
    std::erase_if(day.objects, [&](const auto& seen) { return seen.name == object.name; });
  }
  bool has_news() const { return bucket::is_worth_writing(day, bucket::next_manifest(day, news)); }
  object_state state_of(const bucket::stored_object& object) const {
    REQUIRE(day.entry(object.name) != nullptr);
    return day.entry(object.name)->state;
  }
  bucket::stored_cluster cluster() const {
    bucket::stored_cluster c;
    c.id = made_up_cluster;
    c.days[day.day] = std::make_shared<const bucket::stored_day>(day);
    return c;
  }
  std::vector<bucket::garbage> garbage_after(duration time, bool past = true) const {
    return garbage_of(cluster(), day,
                      {made_up_noon + time, {}, [past](const auto&) { return past; }});
  }
  bucket::found_objects find() const {
    return bucket::contents({cluster()}, true).find({.to = ~0ULL});
  }
};

}  // namespace

TEST_CASE_METHOD(
    one_listed_day,
    "B5: an updated manifest adds new objects and still lists objects that were lost") {
  CHECK_FALSE(has_news());
  const bucket::stored_object late = made_up_object(3);
  day = made_up_stored_day(*day.named, {part, whole, late});
  const ulid before = day.manifests.front().hash;
  REQUIRE(unread_objects(day).size() == 1);
  news.footers[late.name] = late;
  write({part, whole, late});
  CHECK(day.named->replaces == std::vector<ulid>{before});
  CHECK(state_of(other) == object_state::live);
  CHECK(state_of(late) == object_state::live);
  CHECK(find().covered.state == coverage_state::partial);
  CHECK_FALSE(has_news());
}

TEST_CASE_METHOD(
    one_listed_day,
    "B8: an accepted loss leaves results complete, and is reported until the object returns") {
  lose(other);
  news.accept_loss = true;
  write({part, whole});
  CHECK(find().covered.state == coverage_state::full);
  CHECK(find().covered.given_up ==
        coverage_gaps{{gap_kind::lost, "the bucket has lost " + other.key()}});

  day.objects.push_back({other.name, other.bytes, made_up_noon + 1h});
  CHECK(find().objects.size() == 3);
  CHECK(find().covered.given_up.empty());
  news.accept_loss = false;
  news.footers[other.name] = other;
  write({part, whole, other});
  CHECK(state_of(other) == object_state::live);
}

TEST_CASE_METHOD(
    one_listed_day,
    "B8: lost records make results partial, and merging objects does not hide the loss") {
  news.lost_records[part.name] = 2;
  news.contained[part.name] = whole.name.hash;
  write({part, whole, other});
  CHECK(state_of(part) == object_state::live);
  CHECK_THAT(find().covered.missing.at(0).text,
             Catch::StartsWith("2 lines of partition 2024-10-04T01Z"));
  news.accept_loss = true;
  write({part, whole, other});
  CHECK(find().covered.state == coverage_state::full);
  CHECK(find().covered.given_up.size() == 1);
}

TEST_CASE_METHOD(
    one_listed_day,
    "B5: an object without a footer enters the manifest only when it is declared lost") {
  const bucket::stored_object half = made_up_object(3);
  day = made_up_stored_day(*day.named, {part, whole, other, half});
  news.damaged.insert(half.name);
  CHECK_FALSE(has_news());
  news.accept_loss = true;
  write({part, whole, other, half});
  CHECK(state_of(half) == object_state::given_up);
  CHECK(find().objects.size() == 3);
  CHECK(garbage_after(1000h, false).empty());
}

TEST_CASE_METHOD(
    one_listed_day,
    "B9: an object that was merged into another is deleted a day after it is marked as merged") {
  news.contained[part.name] = whole.name.hash;
  write({part, whole, other});
  CHECK(find().objects.size() == 2);
  news.lost_records[other.name] = 1;
  write({part, whole, other}, made_up_noon + 20h);
  CHECK(garbage_after(23h).empty());
  REQUIRE(garbage_after(24h).size() == 1);
  CHECK(garbage_after(24h).front().key == part.key());
  CHECK(garbage_after(24h).front().successor_object->name == whole.name);
  lose(part);
  CHECK_FALSE(has_news());
}

TEST_CASE_METHOD(
    one_listed_day,
    "B9: an object that was merged into another is used again if that other object is lost") {
  news.contained[part.name] = whole.name.hash;
  write({part, other});
  CHECK(garbage_after(1000h).empty());
  CHECK(find().objects.front()->name == part.name);
  write({part, other});
  CHECK(state_of(part) == object_state::live);
}

TEST_CASE_METHOD(one_listed_day,
                 "B9: if two manifests for the same day disagree, an object is kept as long as "
                 "either one needs it") {
  const bucket::day_manifest older = *day.named;
  news.contained[part.name] = whole.name.hash;
  bucket::day_manifest both = bucket::next_manifest(day, news);
  REQUIRE(both.find(part.name)->state == object_state::merged);
  both.add(older);
  CHECK(both.find(part.name)->state == object_state::live);
}

TEST_CASE_METHOD(
    one_listed_day,
    "B10: an object is deleted one hold period after it is marked, if it is still expired") {
  all_are(object_age::past);
  CHECK(garbage_after(1000h).empty());
  write({part, whole, other});
  CHECK(find().objects.empty());
  CHECK(find().covered.since == bucket::start_of_window(made_up_day * 24 + 3));
  CHECK(garbage_after(59min).empty());
  CHECK(garbage_after(1h).size() == 3);
  CHECK(garbage_after(1h, false).empty());
  all_are(object_age::unknown);
  CHECK_FALSE(has_news());
}

TEST_CASE_METHOD(
    one_listed_day,
    "B10: raising retention restores expired objects that still exist, and reports no loss") {
  all_are(object_age::past);
  write({other});
  all_are(object_age::young);
  write({other});
  CHECK(state_of(other) == object_state::live);
  CHECK(find().covered.state == coverage_state::full);
  CHECK(find().covered.since == bucket::start_of_window(made_up_day * 24 + 2));
}

TEST_CASE_METHOD(
    one_listed_day,
    "B10: a weekly index expires once all objects of its retention class have expired") {
  const auto expired = [&](retention_class of_class) {
    const bucket::stored_week week{made_up_cluster, {bucket::week_of(made_up_day), of_class, {}}};
    return has_expired(week, bucket::contents({cluster()}, true));
  };
  CHECK_FALSE(expired(0));
  news.age = [&](const bucket::stored_object& o) {
    return o.name == other.name ? object_age::young : object_age::past;
  };
  write({other});
  CHECK_FALSE(expired(0));
  all_are(object_age::past);
  write({other});
  CHECK(expired(0));
  CHECK_FALSE(expired(90));
}

TEST_CASE(
    "B10: an object is kept for the longest retention period of any of its topics or any store") {
  const bucket::expiry times({{100h, {{"debug", 1h}, {"audit", 500h}}}, {90h, {{"debug", 2h}}}},
                             {});
  CHECK(times.time_of(made_up_object(0, 1, {"debug"})) == 2h);
  CHECK(times.time_of(made_up_object(0, 1, {"debug", "web"})) == 100h);
  CHECK(times.time_of(made_up_object(0, 1, {})) == 500h);
  const wall_time end = bucket::start_of_window(made_up_day * 24 + 1);
  CHECK_FALSE(times.is_past(made_up_object(0), end + 100h - 1s));
  CHECK(times.is_past(made_up_object(0), end + 100h));
  CHECK_FALSE(times.is_past(made_up_object(0), wall_time()));
  CHECK(bucket::parse_times("{\"others_s\":-1,\"topics_s\":{}}").others == bucket::keep_forever);
}

TEST_CASE(
    "B10: an object adopted from another cluster keeps its retention until a new rule covers it") {
  const bucket::object_times old{200h, {{"audit", 900h}, {"debug", 5h}, {"mail", 900h}}};
  const bucket::expiry times({{100h, {{"mail", 30h}}}}, {{made_up_cluster, {old}}});
  CHECK(times.time_of(made_up_object(0, 1, {"audit"})) == 900h);
  CHECK(times.time_of(made_up_object(0, 1, {"debug"})) == 5h);
  CHECK(times.time_of(made_up_object(0, 1, {"web"})) == 200h);
  CHECK(times.time_of(made_up_object(0, 1, {"mail"})) == 30h);
  bucket::stored_object own = made_up_object(0, 1, {"audit"});
  own.cluster = ulid_max;
  CHECK(times.time_of(own) == 100h);
}

TEST_CASE_METHOD(
    one_listed_day,
    "E15 history 28: an object that an erasure has deleted is never reported as missing") {
  CHECK(manifest_text(*day.named).starts_with("{\"version\":1,"));
  news.erased[whole.name] = part.name.hash;
  news.erased[other.name] = ulid();
  write({part, whole, other});
  CHECK(manifest_text(*day.named).starts_with("{\"version\":2,"));
  CHECK(find().objects.size() == 1);
  CHECK(garbage_after(39min).empty());
  const std::vector<bucket::garbage> found = garbage_after(40min);
  REQUIRE(found.size() == 2);
  CHECK(found[0].successor_object->name == part.name);
  CHECK_FALSE(found[1].successor_object);

  lose(whole);
  lose(other);
  news.erased.clear();
  CHECK(find().covered.state == coverage_state::full);
  CHECK(find().covered.given_up.empty());
  CHECK_FALSE(has_news());
  // A store with an outdated listing has also written a manifest.
  bucket::day_manifest both = made_up_manifest({part, whole, other});
  both.add(*day.named);
  CHECK(both.find(whole.name)->state == object_state::erased);
}

TEST_CASE_METHOD(one_listed_day,
                 "E15 history 29: an object with erased lines is not deleted while its rewritten "
                 "replacement is missing") {
  news.erased[whole.name] = part.name.hash;
  SECTION("the rewritten object is lost before the manifest is written") {
    lose(part);
    CHECK(bucket::next_manifest(day, news).find(whole.name)->state == object_state::live);
  }
  SECTION("the rewritten object is lost after the manifest is written") {
    write({part, whole, other});
    lose(part);
    CHECK(garbage_after(48h).empty());
    CHECK(day.is_needed(whole.name));
    write({whole, other});
    CHECK(state_of(whole) == object_state::live);
  }
}

TEST_CASE_METHOD(
    one_listed_day,
    "E15: an object rewritten by an erasure keeps the original's count of damaged records") {
  news.lost_records[whole.name] = 3;
  news.erased[whole.name] = part.name.hash;
  write({part, whole, other});
  CHECK(day.entry(part.name)->object.lost_records == 3);
  CHECK(find().covered.state == coverage_state::partial);
}

TEST_CASE_METHOD(one_listed_day,
                 "E15: an object with erased lines is deleted even if a later erasure also affects "
                 "its replacement") {
  news.erased[whole.name] = part.name.hash;
  write({part, whole, other});
  news.erased = {{part.name, ulid()}};
  write({part, whole, other});
  CHECK(garbage_after(1h).size() == 2);
}

TEST_CASE_METHOD(
    one_listed_day,
    "E15: an object is deleted if an erasure removes the only topic that kept it from expiring") {
  news.erased[whole.name] = part.name.hash;
  news.age = [this](const bucket::stored_object& object) {
    return object.name == part.name ? object_age::past : object_age::young;
  };
  write({part, whole, other});
  CHECK(state_of(part) == object_state::expired);
  CHECK_FALSE(day.is_needed(whole.name));
  CHECK_FALSE(has_news());
  CHECK(garbage_after(1h).size() == 2);
}

}  // namespace oklog::test
