// Tests objects whose blocks are grouped by service and therefore overlap in time.
#include "features/bucket/search/contained.h"
#include "features/bucket/searched_bucket.h"
#include "store/overlapping_blocks.h"

namespace oklog::test::overlapping {
namespace {

struct service_bucket : searched_bucket, document_set {
  bucket::object_ptr upload(const std::vector<batch>& blocks, bool columnar = false) {
    return filled.put_file(bytes_of(put(blocks, columnar)));
  }

  // Returns the records of all blocks, including any duplicates that a count would see. Calls
  // `between` after planning the search and before fetching the blocks.
  template <class Between>
  plain_records fetch_all(Between between) {
    bucket::object_search search(host.env(), from, query_for({}), objects, {});
    bucket::search_range span = world.run(search.next_span()).value();
    between();
    plain_records all;
    for (block_ref& block : span.blocks) {
      world.run(search.fetch({&block}));
      if (block.records == 0) continue;
      plain_records some;
      load_block(block).value().for_each([&some](const record_view& r) {
        some.push_back({r.id, std::string(r.topic), std::string(r.text)});
      });
      CHECK(std::is_sorted(some.begin(), some.end()));
      all.insert(all.end(), some.begin(), some.end());
    }
    covered = search.covered();
    return sorted(std::move(all));
  }

  bucket::fetcher from{host.env().loop, client, *kept, bytes_max};
  coverage covered;
};

}  // namespace

TEST_CASE_METHOD(service_bucket,
                 "B13: a search finds every line if an object's layout changes while it is read") {
  const plain_records all = turns(4, 0, 8000);
  const auto upload_as = [&](int layout, std::size_t block_records) {
    if (layout == 0) return filled.put(all, {.block_records = block_records}).front();
    return upload(blocks_of(all, block_records), layout == 2);
  };
  objects = {upload_as(GENERATE(0, 1, 2), 500)};
  const int then = GENERATE(0, 1, 2);
  CHECK((fetch_all([&] { REQUIRE(upload_as(then, 700)->name == objects[0]->name); }) == all));
  CHECK(covered.missing.empty());
}

TEST_CASE_METHOD(
    service_bucket,
    "B13: after a new upload, a block of late lines is either found or reported as missing") {
  plain_records all = turns(4, 0, 8000);
  std::vector<batch> blocks = blocks_of(all, 500);
  for (const std::uint64_t n : {10U, 90U}) {
    all.push_back({ulid::make(first_ms + n, 1, 9000 + n), "pods", "late"});
  }
  blocks.push_back(blocks_of({all.end() - 2, all.end()}, 500).front());
  objects = {upload(blocks)};
  SECTION("the block is still found if it has only moved within the object") {
    std::reverse(blocks.begin(), blocks.end());
    CHECK((fetch_all([&] { upload(blocks); }) == sorted(all)));
  }
  SECTION("the result is partial if the block no longer exists") {
    const plain_records found = fetch_all([&] { upload(blocks_of(all, 700)); });
    CHECK(found.size() == all.size() - 502);
    REQUIRE(covered.missing.size() == 1);
    CHECK_THAT(covered.missing[0].text, Catch::Contains("while it was being read"));
  }
}

TEST_CASE_METHOD(
    service_bucket,
    "L1: fetching the lines around a match downloads only the blocks of the same log stream") {
  constexpr std::uint64_t services = context_blocks_max + 20;
  const plain_records all = turns(services, 0, services * 100);
  objects = {upload(blocks_of(all, 100))};
  const std::size_t match = services * 51 - 1;
  bucket::object_search search(host.env(), from, query_for({}), objects, {});
  const std::vector<neighbour_ask> asks{{{"pods", services}, all[match].id, 1, 1}};
  const auto found = world.run(search.find_near(asks, MiB));
  CHECK(found.records.at(0).text() ==
        all[match - services].text + "\n" + all[match + services].text + "\n");
  CHECK(from.used().bytes_read < objects[0]->bytes / 5);
}

TEST_CASE_METHOD(
    service_bucket,
    "L7: a block is not downloaded if the object's block summaries show that it cannot match") {
  // The streams need labels, because unknown labels might override the field.
  for (const std::uint64_t stream : {1U, 2U}) {
    labels.add(stream, std::make_shared<const label_set>(std::vector<label>{{"app", "shop"}}));
  }
  const std::vector<batch> blocks = blocks_of(turns(2, 0, 8000), 500);
  const segment_ptr file = put(blocks, true);
  objects = {filled.put_file(bytes_of(file))};
  const bool damaged = GENERATE(false, true);
  if (damaged) stored(objects[0]).bytes[file->footer.summaries.offset + 20] ^= 1;
  bucket::object_search search(host.env(), from, query_for({{"where", "n>7990"}}), objects, {});
  const std::vector<block_ref> wanted = world.run(search.next_span()).value().blocks;
  CHECK(std::ranges::count_if(wanted, &block_ref::columnar) == (damaged ? 14 : 2));
  CHECK(search.covered().missing.empty());
}

TEST_CASE_METHOD(
    service_bucket,
    "B9: an object grouped by service is compared with the data on disk record by record") {
  plain_records all = turns(10, 0, 2000);
  const bucket::object_ptr object = upload(blocks_of(all, 50));
  const bool whole = GENERATE(false, true);
  if (!whole) all.erase(all.begin() + 777);
  add(all);
  CHECK(world.run(bucket::is_contained(host.env(), client, *object, segments)).value() == whole);
}

}  // namespace oklog::test::overlapping
