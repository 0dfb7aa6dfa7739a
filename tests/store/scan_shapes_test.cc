// Tests the patterns of stored lines, whether they are computed from the text, cached, or stored in
// footers.
#include <map>

#include "oklog/query/sought_shapes.h"
#include "oklog/store/select.h"
#include "store/scan/kept_shapes.h"
#include "store/scan_world.h"
#include "store/store_world.h"

using namespace oklog;

namespace {

constexpr std::size_t shop_lines = 12'000;
constexpr std::size_t rare_shop_line = 7000;

// Returns records from two streams. The second stream has the label `level`.
test::plain_records shop_records(bool json) {
  static const std::vector<std::pair<std::string, std::string>> kinds{
      {"info", "served request"}, {"warn", "slow query"}, {"error", "slow query"}, {"", "ping"}};
  prng random(4);
  test::plain_records records;
  records.reserve(shop_lines);
  for (std::size_t i = 0; i < shop_lines; ++i) {
    auto [level, message] = kinds[random.below(kinds.size())];
    if (i == rare_shop_line) message = "certificate expires tomorrow";
    if (i == rare_shop_line) level = "warn";
    if (i == 100) level = "audit";
    message.append(" ").append(std::to_string(random.next())).append(150, '0');
    std::string text = json ? "{" : "";
    if (!level.empty())
      text.append(json ? R"("level":")" : "level=").append(level).append(json ? "\"," : " ");
    text.append(json ? R"("msg":")" : "msg=\"").append(message).append(json ? "\"}" : "\"");
    const std::uint64_t stream = i > 9000 && i % 7 == 0 ? 8 : 7;
    records.push_back({ulid::make(test::first_ms + i * 10, stream, i), "shop", std::move(text)});
  }
  return records;
}

std::string shop_warning(const std::string& message) {
  return shape_of("level=warn msg=\"" + message + "\"");
}

class shop_store {
 public:
  shop_store(bool json, bool keep_shapes) : records(shop_records(json)), world(with_cache()) {
    REQUIRE(world.open(disk));
    if (json) {
      REQUIRE(world.log().directory().allow_columns());
      world.log().write_columns(true);
    }
    if (keep_shapes) world.log().keep_shapes();
    labels.add(7, std::make_shared<const label_set>(std::vector<label>{{"host", "a"}}));
    labels.add(8, std::make_shared<const label_set>(std::vector<label>{{"level", "fatal"}}));
    const auto middle = records.begin() + shop_lines / 2;
    for (const test::plain_records& half : {test::plain_records(records.begin(), middle + 10),
                                            test::plain_records(middle, records.end())}) {
      REQUIRE(world.consume({test::ingest_bytes(half, 0, 100, labels)}));
    }
  }
  void merge() {
    world.clock.pass(std::chrono::hours(3));
    const auto merged = world.compact();
    INFO((merged ? "" : merged.error().what));
    REQUIRE((merged && merged->outputs.size() == 1));
  }
  selection select(const query& q) {
    return select_blocks(q, needed::of(*q.match), world.log().live());
  }
  selection seek(const std::string& shape, std::vector<pattern_id> known = {}) {
    query q = scan_world::make_query({});
    q.sought = std::make_shared<const sought_shapes>(std::vector{shape}, std::move(known));
    return select(q);
  }

  test::plain_records records;
  stream_labels labels;
  sim::disk disk;
  test::store_world world;

 private:
  static store_config with_cache() {
    store_config config;
    config.cache_bytes = 64 * test::MiB;
    return config;
  }
};

std::map<std::string, std::string> described_shapes(const time_histogram& counts) {
  std::map<std::string, std::string> all;
  for (const pattern_count_row& row : counts.table_as<shape_table>()->rows()) {
    std::string& said = all[row.text];
    said.append(name(row.level))
        .append(format(row.first))
        .append(format(row.last))
        .append(row.example);
    for (const std::uint64_t n : row.counts) said.append(" ").append(std::to_string(n));
  }
  return all;
}

// Compares the result of a scan with a line-by-line count.
query_stats check_shop_patterns(shop_store& store, parameters params) {
  params.emplace_back("labels", "1");
  const query q = scan_world::make_query(std::move(params));
  time_histogram expected({test::first_ms, 17'000, 8},
                          {std::make_shared<const grouping>(grouping::by_shapes())});
  scan s(q, store.select(q).blocks, expected);
  for (const test::plain_record& plain : store.records) {
    record_view r{plain.id, plain.topic, plain.text};
    r.labels = store.labels.find(r.topic, r.id.stream());
    const bool matches = q.match->matches(r.text) && q.where.decide(r) == wanted::yes;
    if (matches && q.from <= r.id && r.id <= q.to) expected.add(r);
  }
  while (!s.done()) {
    auto work = s.next_work(2);
    for (scan_work& w : work) w.run();
    s.absorb(std::move(work));
  }
  CHECK(expected.total() > 0);
  CHECK(s.counts().total() == expected.total());
  CHECK(described_shapes(s.counts()) == described_shapes(expected));
  return s.stats();
}

}  // namespace

TEST_CASE("patterns: each line is counted exactly once, whether or not its pattern is cached",
          "[store]") {
  const bool json = GENERATE(false, true);
  shop_store store(json, false);
  check_shop_patterns(store, {});  // The segments overlap.
  store.merge();
  REQUIRE(store.world.log().live().front()->footer.has_columnar_blocks() == json);
  const std::string slow = format(id_of_shape(shop_warning("slow query 1")));
  const std::string old_slow = ids_of_old_shape("slow query <*>").front();
  const std::vector<parameters> questions{
      {{"where", "level>=warn"}},
      {{"where", "level=audit"}},
      {{"where", "level!=info"}, {"where", "_pattern!=" + slow}},
      {{"where", "_pattern=" + slow}},
      {{"where", "_pattern=" + old_slow}},
      {{"where", "host=a"}},
      {{"q", "query 1"}},
      {{"from", format(store.records[3333].id)}, {"to", format(store.records[9999].id)}}};
  for (const parameters& params : questions) check_shop_patterns(store, params);
  check_shop_patterns(store, {});
  CHECK(check_shop_patterns(store, {}).text_bytes == 0);
  for (const parameters& params : questions) check_shop_patterns(store, params);
}

TEST_CASE("patterns: a search by pattern rebuilds the text of only the matching lines", "[store]") {
  shop_store store(true, false);
  store.merge();
  const std::string rare = format(id_of_shape(shape_of(store.records[rare_shop_line].text)));
  const query_stats stats =
      check_shop_patterns(store, {{"where", "_pattern=" + rare},
                                  {"from", format(store.records[rare_shop_line - 900].id)},
                                  {"to", format(store.records[rare_shop_line + 900].id)}});
  CHECK(stats.text_bytes == store.records[rare_shop_line].text.size() + 1);
}

TEST_CASE("patterns: a repeated pattern query does not read any line text", "[store]") {
  shop_store store(false, false);
  store.merge();
  CHECK(check_shop_patterns(store, {}).text_bytes > 0);
  const query_stats again = check_shop_patterns(store, {});
  CHECK(again.text_bytes == 0);
  CHECK(again.blocks_cached == again.blocks);
}

TEST_CASE(
    "patterns: a search by pattern skips blocks that cannot contain that pattern or a similar one",
    "[store]") {
  shop_store store(false, false);
  store.merge();
  const store_footer& footer = store.world.log().live().front()->footer;
  REQUIRE(footer.shapes.rules == 0);
  REQUIRE(footer.blocks.size() > 5);
  CHECK(store.seek("uncorrectable multiprocessor interruption").blocks.empty());
  CHECK(store.seek("certificate expires tomorrow <*>").blocks.size() == 1);
  CHECK(store.seek("certificate expires yesterday <*>").blocks.size() == 1);
  CHECK(store.seek("oh no").blocks.size() == footer.blocks.size());
}

TEST_CASE(
    "K31: a merge stores line patterns in the segment footer, and searches use them to skip blocks",
    "[store]") {
  shop_store store(false, true);
  store.merge();
  store.world.verify_segments();
  REQUIRE(store.world.open(store.disk));
  const segment_ptr segment = store.world.log().live().front();
  REQUIRE(segment->footer.shapes.rules == kept_shapes_version);
  CHECK(store.seek("oh no").blocks.empty());
  const selection rare = store.seek(shop_warning("certificate expires now 1"));
  REQUIRE(rare.blocks.size() == 1);
  CHECK(rare.blocks[0].min <= store.records[rare_shop_line].id);
  CHECK(store.records[rare_shop_line].id <= rare.blocks[0].max);
  CHECK(store.seek(shop_warning("fast query 1")).blocks.size() == segment->footer.blocks.size());
  CHECK(store.seek(shop_warning("fast query 1"), {id_of_shape(shop_warning("slow query 1"))})
            .blocks.empty());

  SECTION("later merges keep storing patterns even if no further pattern query is run") {
    REQUIRE(store.world.consume(test::lines(test::first_ms + 5, 1, 10, "shop")));
    store.merge();
    CHECK(store.world.log().live().front()->footer.shapes.rules == kept_shapes_version);
  }
  SECTION("no block is skipped if the stored pattern table is damaged") {
    store.disk.bit_flip("/store/" + segment->name, segment->footer.shapes.offset + 5);
    const selection all = store.seek("oh no");
    CHECK(all.blocks.size() == segment->footer.blocks.size());
    CHECK(all.damaged_filters.size() == 1);
  }
}
