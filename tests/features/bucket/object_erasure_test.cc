// Tests how much of a large object an erasure reads, and how the object is rewritten.
#include <catch2/catch.hpp>

#include "features/bucket/erasing/object_check.h"
#include "features/bucket/erasing/object_rewrite.h"
#include "features/bucket/search/contained.h"
#include "features/bucket/search/footer.h"
#include "features/bucket/searched_bucket.h"
#include "record/any_topic.h"

namespace oklog::test {
namespace {

erased_ptr list_of_plain(const plain_records& records) {
  std::vector<record_key> keys;
  keys.reserve(records.size());
  for (const plain_record& r : records) keys.push_back(key_of({r.id, r.topic, r.text}));
  return std::make_shared<const erased_records>(std::move(keys));
}

}  // namespace

TEST_CASE(
    "E15: only a small part of an object is downloaded to check whether it contains erased lines") {
  searched_bucket b;
  const plain_records records = hour_of_lines(0, 20'000);
  b.add(records);
  const bucket::object_ptr object = b.objects.at(0);
  bucket::cache none(b.host.env(), "", 0);
  bucket::fetcher from(b.host.env().loop, b.client, none, ~0ULL);
  const auto holds = [&](const plain_record& r) {
    return b.world.run(has_erased_records(b.host.env(), from, object, list_of_plain({r}))).value();
  };
  plain_record same_id = records[12'345];
  CHECK(holds(same_id));
  same_id.text += " of a cloned machine";
  CHECK_FALSE(holds(same_id));
  CHECK(from.used().bytes_read < object->bytes / 5);

  erasure_in_force e;
  e.list = list_of_plain({records[1]});
  e.question = std::make_shared<const query>(
      b.query_for({{"q", id_in_line(0, 7, 1)}, {"q", id_in_line(0, 7, 19'000)}}));
  const auto late = b.world.run(find_late_records(b.host.env(), from, object, e)).value();
  REQUIRE(late.size() == 1);
  CHECK(late[0].id == records[19'000].id);
}

TEST_CASE(
    "E15: after an erasure, a rewritten columnar object has the same name as if its remaining "
    "lines were uploaded from disk") {
  searched_bucket b;
  const plain_records rest = hour_of_lines(0, 3000);
  plain_records all = hour_of_lines(0, 50, "api", 8);
  const erased_ptr listed = list_of_plain(all);
  all.insert(all.end(), rest.begin(), rest.end());
  b.add_columnar(all, hosts_of_streams());
  const bucket::stored_object old = *b.objects.at(0);
  REQUIRE(b.host.env().fs.make_dirs("/store"));
  const auto name =
      b.world.run(rewrite_object(b.host.env(), b.client, old, listed, {"/cache", "/store"}));
  REQUIRE(name);
  CHECK(b.host.env().fs.list("/store")->empty());
  CHECK(b.host.env().fs.list("/cache")->empty());

  bucket::cache none(b.host.env(), "", 0);
  bucket::fetcher from(b.host.env().loop, b.client, none, ~0ULL);
  const auto successor_object =
      b.world.run(read_footer(b.host.env(), b.client, old.cluster, **name, 0));
  const segment_ptr opened =
      b.world.run(open_object(b.host.env(), from, successor_object.value())).value();
  CHECK(opened->footer.has_columnar_blocks());
  // The erased stream's labels are gone.
  CHECK(in_any_topic(*(*opened->streams->get()), 8) == nullptr);

  b.add_columnar(rest, hosts_of_streams());
  CHECK(*name == b.objects.back()->name);
}

TEST_CASE(
    "B9: erased records are ignored when checking whether one object contains all records of "
    "another") {
  searched_bucket b;
  plain_records records = hour_of_lines(0, 300);
  b.add(records);
  const erased_ptr listed = list_of_plain({records.back()});
  records.pop_back();
  b.add(records);
  const auto contained = [&](const erased_ptr& erased) {
    return b.world.run(
        is_contained(b.host.env(), b.client, *b.objects[0], {b.segments[1]}, erased));
  };
  CHECK_FALSE(contained(nullptr).value());
  CHECK(contained(listed).value());
}

}  // namespace oklog::test
