// Tests that blocks are built on several threads, and that merges reuse their indexes.
#include "env/real_helpers.h"
#include "oklog/base/prng.h"
#include "oklog/segment/filter_layout.h"
#include "store/erasing_store.h"
#include "store/summary/summarize.h"
#include "store/write/input_indexes.h"

using namespace oklog;
using namespace oklog::test;
using namespace std::chrono_literals;

namespace {

// Returns free text for topics that begin with "app", JSON for "api", and noise for any other
// topic.
std::string building_line(prng& random, std::string_view topic) {
  const auto number = [&random](std::uint64_t limit) {
    return std::to_string(random.below(limit));
  };
  const std::string id = format(ulid{random.next() >> 3, random.next()});
  if (topic == "api") {
    return R"({"level":"info","msg":"the request was served in time","status":20)" + number(5) +
           R"(,"bytes":)" + number(100'000) + "}";
  }
  if (!topic.starts_with("app")) return id + format(ulid{random.next() >> 3, random.next()});
  return "2031-05-04 10:11:12," + number(900) + (random.chance(1, 50) ? " ERROR" : " INFO") +
         " depot.Conveyor - parcel " + number(1'000'000) + " of route " + number(90) +
         " went into bin " + number(40) + (random.chance(1, 20) ? " err=" + number(2) : " in time");
}

block_summary in_order(block_summary summary) {
  std::ranges::sort(summary.fields, {}, &field_summary::name);
  return summary;
}

// With this target size, a merge copies blocks that have at least 256 KiB of text.
struct building_store : erasing_store {
  static store_config configured(const write_options& options) {
    store_config config;
    config.compact.target_bytes = 2 * MiB;
    config.compact.keep_shapes = true;
    config.compact.writing = options;
    return config;
  }
  explicit building_store(const write_options& options = {}) : erasing_store(configured(options)) {
    REQUIRE(log().directory().allow_columns());
    log().write_columns(true);
    log().write_templates(true);
    log().write_by_service(true);
  }

  plain_records draw(std::size_t count, const std::vector<std::string>& topics) {
    plain_records records;
    for (std::size_t i = 0; i < count; ++i, ++next) {
      const std::string& topic = topics[i % topics.size()];
      records.push_back(
          {ulid::make(first_ms + next, stream, next), topic, building_line(random, topic)});
    }
    return records;
  }
  void take(std::size_t count, const std::vector<std::string>& topics = {"app"}) {
    const plain_records records = draw(count, topics);
    REQUIRE(consume({ingest_bytes(records, 0, 1000)}));
    taken.insert(taken.end(), records.begin(), records.end());
  }
  compacted merge() {
    clock.pass(3h);
    auto done = compact();
    REQUIRE(done);
    REQUIRE(done->kind != compact_kind::none);
    return std::move(*done);
  }

  // Verifies the records and filters, and compares each summary with that of the plain code.
  void check() {
    CHECK((contents() == unique(taken)));
    verify_segments();
    for (const segment_ptr& file : log().live()) {
      REQUIRE(file->footer.summaries.rules == field_rules);
      const loaded_summaries stored = load_summaries(*file).value();
      for (std::size_t i = 0; i < file->footer.blocks.size(); ++i) {
        encoded_block block{{}, file->footer.blocks[i].header};
        const std::size_t size = read_block(file->block(i), block.bytes).value().size();
        block.bytes.resize(size);
        const batch records = load_block(file->block(i)).value();
        CHECK((in_order(stored.of(i)) == in_order(summarize_each_line(block, records).value())));
      }
    }
  }

  prng random{5};
  std::uint64_t next = 0;
  std::uint64_t stream = 7;
  plain_records taken;
};

}  // namespace

TEST_CASE("L5: a topic with one service gets summaries once it has enough text for templates",
          "[store]") {
  building_store store;
  store.take(200);
  CHECK_FALSE(store.log().live().at(0)->footer.by_service);
  store.take(200);
  store.merge();
  store.take(3000);
  for (const segment_ptr& file : store.log().live()) {
    CHECK(file->footer.has_columnar_blocks());
    CHECK(file->summaries->find("level").value()->of(0).lines == file->footer.digest.count);
  }
  store.check();
}

TEST_CASE("L2: the grouped file of a topic with one service is in time order", "[store]") {
  building_store store;
  const std::string topic = GENERATE("app", "noise");
  for (const std::size_t lines : {500U, 9000U, 500U, 9000U, 9000U}) store.take(lines, {topic});
  store.next -= 8000;  // These lines have another stream, so their IDs are new.
  store.stream = 8;
  store.take(9000, {topic});
  CHECK(store.merge().copied_blocks > 0);
  for (const segment_ptr& file : store.log().live()) {
    REQUIRE(file->footer.by_service);
    const std::vector<store_block>& blocks = file->footer.blocks;
    for (std::size_t i = 1; i < blocks.size(); ++i) {
      CHECK(blocks[i - 1].header.max < blocks[i].header.min);
    }
  }
  store.check();
}

TEST_CASE("L5: short blocks of live text have summaries at once, and templates after their merge",
          "[store]") {
  building_store store;
  const auto takes_columns = [&store](std::size_t lines, const std::string& topic) {
    const std::vector<segment_ptr> before = store.log().live();
    store.take(lines, {topic});
    for (const segment_ptr& file : store.log().live()) {
      if (std::ranges::count(before, file) == 0) return file->footer.blocks.back().header.columnar;
    }
    return false;
  };
  CHECK(takes_columns(1000, "app"));
  CHECK(takes_columns(1000, "app"));
  CHECK_FALSE(takes_columns(1000, "app"));
  CHECK_FALSE(takes_columns(2200, "app"));  // A merge would copy a text block of this size.
  CHECK(takes_columns(4000, "app"));
  CHECK(takes_columns(1000, "api"));
  store.check();
  store.merge();
  store.check();
  for (const segment_ptr& file : store.log().live()) {
    for (const store_block& block : file->footer.blocks) CHECK(block.header.columnar);
  }
}

TEST_CASE("L5: a file with postponed templates is converted even if no merge includes it",
          "[store]") {
  building_store store;
  store.take(400);
  store.take(400);
  store.take(12'000, {"app", "app2", "app3", "app4", "app5", "app6"});
  store.clock.pass(3h);
  CHECK(store.compact_all() == 2);
  for (const segment_ptr& file : store.log().live()) {
    for (const store_block& block : file->footer.blocks) CHECK(block.header.columnar);
  }
  store.check();
}

TEST_CASE("K60: a merge reuses the indexes of the blocks that it copies, unless that is disabled",
          "[store]") {
  const bool reuses = GENERATE(true, false);
  building_store store({{}, reuses ? shortcut_set() : shortcut_set{shortcut::reuse_indexes}});
  for (int i = 0; i < 3; ++i) store.take(12'000, {"api", "app", "noise"});
  const compacted done = store.merge();
  CHECK(done.copied_blocks == 9);
  CHECK(done.reused_indexes == (reuses ? 9 : 0));
  store.check();
}

TEST_CASE("K60: a merge rebuilds a filter or a summary that it cannot read", "[store]") {
  building_store store;
  for (int i = 0; i < 2; ++i) store.take(4000);
  const segment_ptr file = store.log().live().front();
  const store_footer& footer = file->footer;
  const bool damages_filter = GENERATE(true, false);
  const std::uint64_t in_filters = blocks_end(footer) + footer.filters.frame_bytes / 2;
  store.disk.bit_flip(file->file->path, damages_filter ? in_filters : footer.offset() - 1);
  const compacted done = store.merge();
  CHECK(done.copied_blocks == 2);
  CHECK(done.reused_indexes == 1);
  store.check();
}

TEST_CASE("K60: a merge still finds damage in a block whose indexes it could reuse", "[store]") {
  building_store store;
  for (int i = 0; i < 2; ++i) store.take(4000);
  const segment_ptr file = store.log().live().front();
  store.disk.bit_flip(file->file->path, blocks_end(file->footer) - 200);
  store.clock.pass(3h);
  const auto done = store.compact();
  REQUIRE_FALSE(done);
  CHECK(done.error().code == errc::corruption);
}

TEST_CASE("K60: outdated summaries are not reused, and the indexes in memory are limited",
          "[store]") {
  building_store store;
  for (int i = 0; i < 2; ++i) store.take(4000);
  const std::vector<segment_ptr> files = store.log().live();
  store_segment outdated = *files[0];
  --outdated.footer.summaries.rules;
  const block_indexes old = input_indexes().take(outdated, 0);
  CHECK_FALSE(old.filter.words.empty());
  CHECK_FALSE(old.summary);

  const store_footer& footer = files[0]->footer;
  input_indexes limited((footer.filters.frame_bytes + std::uint64_t{footer.summaries.bytes} * 32) *
                        3 / 2);
  CHECK(limited.take(*files[0], 0).summary);
  CHECK(limited.take(*files[1], 0).filter.words.empty());
  limited.pass_block(*files[0]);
  CHECK(limited.take(*files[1], 0).summary);
}

TEST_CASE("K61: blocks that helpers build are written completely and in order", "[store]") {
  real_helpers helpers(3);
  building_store store({helpers.share()});
  store.log().write_by_service(GENERATE(true, false));
  store.take(40'000, {"api", "app", "app", "noise"});
  for (int i = 0; i < 4; ++i) store.take(2500, {"api", "app", "noise", "rare"});
  CHECK(helpers.posted() > 0);
  CHECK((store.contents() == unique(store.taken)));
  store.log().write_by_service(true);
  store.next = 100;  // These lines overlap all the others.
  store.take(3000, {"api", "app"});
  store.merge();
  store.check();
  for (const segment_ptr& file : store.log().live()) {
    if (file->footer.shapes.bytes > 0) CHECK(read_kept_shapes(*file));
  }
}

TEST_CASE("K61: a full disk ends a job whose helpers are still busy, and leaves no file",
          "[store]") {
  real_helpers helpers(3);
  building_store store({helpers.share()});
  store.take(10);
  const std::size_t files = store.disk.list("/store").value().size();
  store.disk.set_capacity(100'000);
  CHECK_FALSE(store.consume({ingest_bytes(store.draw(100'000, {"noise"}), 0, 1000)}));
  CHECK(store.disk.list("/store").value().size() == files);
  CHECK((store.contents() == unique(store.taken)));
}
