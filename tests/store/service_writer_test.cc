// Tests where records end up when the consumer and merges sort them by service, and that no record
// is changed.
#include <set>

#include "oklog/base/prng.h"
#include "store/erasing_store.h"
#include "store/summary/summary_judge.h"
#include "store/write/column_maker.h"
#include "store/write/topic_merge.h"

using namespace oklog;
using namespace oklog::test;
using namespace std::chrono_literals;

namespace {

// Service n has the streams 10n and 10n + 1. Every third service writes unstructured text.
stream_labels labels_of_replicas() {
  stream_labels all;
  for (std::uint64_t service = 0; service < 40; ++service) {
    for (const std::uint64_t stream : {service * 10, service * 10 + 1}) {
      std::vector<label> pairs{{"app", std::to_string(service)}, {"pod", std::to_string(stream)}};
      all.add(stream, std::make_shared<const label_set>(std::move(pairs)));
    }
  }
  return all;
}

// About 100 bytes.
plain_record replica_line(prng& random, std::uint64_t ms, std::uint64_t service) {
  const std::string number = std::to_string(random.next() >> 24);
  std::string text = R"({"level":"info","msg":"the request was served in time","status":)";
  text += std::to_string(200 + random.below(5)) + R"(,"bytes":)" + number + "}";
  if (service % 3 == 2) text = "the quick brown fox jumps over the lazy dog, as seen by " + number;
  const std::uint64_t stream = service * 10 + random.below(2);
  return {ulid::make(first_ms + ms, stream, random.below(1000)), "pods", std::move(text)};
}

// Returns one record per millisecond starting at `ms`, cycling through the services from `first`.
plain_records replica_lines(std::uint64_t ms, std::size_t count, std::uint64_t services,
                            std::uint64_t first = 0) {
  prng random(ms + count);
  plain_records all;
  all.reserve(count);
  for (std::size_t i = 0; i < count; ++i)
    all.push_back(replica_line(random, ms + i, first + i % services));
  return all;
}

store_config with_segment_target(std::uint64_t bytes) {
  store_config config;
  config.compact.target_bytes = bytes;
  return config;
}

struct sorting_store : erasing_store {
  explicit sorting_store(std::uint64_t target = 128 * MiB)
      : erasing_store(with_segment_target(target)) {
    REQUIRE(log().directory().allow_columns());
    log().write_columns(true);
    log().write_by_service(true);
  }
  void take(const plain_records& records, const stream_labels& known = labels_of_replicas()) {
    REQUIRE(consume({ingest_bytes(records, 0, 2500, known)}));
    taken.insert(taken.end(), records.begin(), records.end());
  }
  void take_during_backlog(const plain_records& records) {
    std::vector<consume_input> inputs;
    inputs.push_back({{"ingester", "late"}, ingest_bytes(records, 0, 2500, labels_of_replicas())});
    consume_job job = log().begin_consume(std::move(inputs), {{log().store_id()}, 1}, true);
    job.run();
    const result<consumed> done = log().end_consume(std::move(job));
    REQUIRE(done);
    taken.insert(taken.end(), records.begin(), records.end());
    REQUIRE(layout() == "by time");
  }
  // Merges until nothing is left to merge, and returns the result of the last merge.
  compacted merge_to_the_end() {
    compacted last;
    for (int merges = 0;; ++merges) {
      REQUIRE(merges < 30);
      auto done = compact();
      REQUIRE(done);
      if (done->kind == compact_kind::none) return last;
      last = std::move(*done);
    }
  }
  compacted settle() {
    clock.pass(3h);
    return merge_to_the_end();
  }
  // Describes each block as 'c' (columnar) or 't' (text) plus its number of services, in sorted
  // order.
  std::string layout() {
    std::multiset<std::string> all;
    for (const block_ref& b : log().snapshot(ulid_min, ulid_max).blocks(ulid_min, ulid_max)) {
      if (!b.streams) return "by time";
      std::set<std::uint64_t> services;
      for (const std::uint64_t stream : *b.streams) services.insert(stream / 10);
      all.insert((b.columnar ? "c" : "t") + std::to_string(services.size()));
    }
    std::string text;
    for (const std::string& one : all) text += (text.empty() ? "" : " ") + one;
    return text;
  }
  void check_records() {
    CHECK((contents() == unique(taken)));
    verify_segments();
  }

  plain_records taken;
};

// Returns records that are late, are duplicated, contain line feeds, or reuse another record's ID.
plain_records unruly_replica_lines(prng& random, const plain_records& earlier) {
  const std::uint64_t ms = random.below(8000);
  plain_records all = replica_lines(ms, 1 + random.below(2000), 1 + random.below(9));
  for (plain_record& r : all) {
    if (random.chance(1, 9)) r = replica_line(random, r.id.ms() - first_ms, random.below(50));
    if (random.chance(1, 200)) r.text += "\n  at main";
    if (random.chance(1, 5)) r.topic = "other";
  }
  for (std::uint64_t n = earlier.empty() ? 0 : random.below(8); n > 0; --n) {
    all.push_back(earlier[random.below(earlier.size())]);
    if (random.chance(1, 3)) all.back().text += "\nagain";
  }
  return all;
}

// Returns the lines that one source sends for some hours, about 100 bytes for each line.
plain_records replica_hours(std::uint64_t first_hour, std::uint64_t hours, std::uint64_t source,
                            std::size_t lines_per_hour = 600) {
  plain_records all;
  for (std::uint64_t hour = first_hour; hour < first_hour + hours; ++hour) {
    const plain_records some = replica_lines(hour * window_ms + source, lines_per_hour, 2);
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

double text_bytes_of_replicas(const plain_records& records) {
  std::size_t bytes = 0;
  for (const plain_record& r : records) bytes += r.text.size() + 1;
  return static_cast<double>(bytes);
}

std::size_t count_draft_files(sorting_store& store) {
  std::size_t drafts = 0;
  for (const segment_ptr& s : store.log().live()) {
    CHECK(s->footer.by_service);
    CHECK(s->footer.filters.frame_bytes > 0);
    CHECK(s->footer.has_columnar_blocks() == (s->summaries != nullptr));
    if (!s->summaries) ++drafts;
  }
  return drafts;
}

// Settles every partition. Unlike settle(), this continues after a partition that needs no merge.
void settle_all_hours(sorting_store& store) {
  store.clock.pass(3h);
  for (int jobs = 0; auto job = store.log().begin_compact(); ++jobs) {
    REQUIRE(jobs < 100);
    job->run();
    REQUIRE(store.log().end_compact(std::move(*job)));
  }
}

std::vector<topic_block> blocks_by_lowest_id(const std::vector<segment_ptr>& segments) {
  std::vector<topic_block> blocks;
  for (const segment_ptr& s : segments) {
    for (const store_block& b : s->footer.blocks) blocks.push_back({s.get(), &b});
  }
  std::ranges::sort(blocks, {}, [](const topic_block& at) { return at.block->header.min; });
  return blocks;
}

}  // namespace

TEST_CASE(
    "L2: high-volume services get their own blocks, and low-volume services share blocks with "
    "similar services",
    "[store]") {
  sorting_store store;
  plain_records all = replica_lines(0, 7500, 3);
  std::ranges::copy(replica_lines(0, 1500, 30, 3), std::back_inserter(all));
  store.take(all);
  CHECK(store.layout() == "c1 c1 c20 t1 t10");
  store.check_records();
}

TEST_CASE(
    "L3: the data format is upgraded the first time a topic contains lines from several services",
    "[store]") {
  sorting_store store;
  store.take(replica_lines(0, 3000, 1));
  store.take(replica_lines(0, 3000, 1, 1));
  CHECK(store.layout() == "by time");
  CHECK_FALSE(store.log().directory().in_force(uses_services));
  store.settle();
  CHECK(store.layout() == "c1 c1");
  CHECK_THAT(*store.disk.synced_contents("/store/oklog.json"), Catch::Contains(R"("format":7)"));
  store.check_records();
}

TEST_CASE(
    "L3: if the columnar format is disabled, merges sort files by time again instead of by service",
    "[store]") {
  sorting_store store;
  store.take(replica_lines(0, 9000, 3));
  store.log().write_columns(false);
  store.take(replica_lines(8000, 9000, 3));
  const compacted done = store.settle();
  REQUIRE(done.outputs.size() == 1);
  CHECK_FALSE(done.outputs[0]->footer.by_service);
  CHECK_FALSE(done.outputs[0]->footer.has_columnar_blocks());
  store.check_records();
}

TEST_CASE("L5: a file from a backlog is converted even if there is nothing to merge it with",
          "[store]") {
  sorting_store store;
  SECTION("several services are grouped, also after a restart") {
    store.take_during_backlog(replica_lines(0, 9000, 3));
    if (GENERATE(false, true)) {
      REQUIRE(store.open(store.disk));
      store.merge_to_the_end();  // A node enables columns shortly after it starts.
      store.log().write_columns(true);
      store.log().write_by_service(true);
    }
    CHECK(store.merge_to_the_end().inputs.empty());  // More files may still arrive.
    store.settle();
    CHECK(store.layout() == "c1 c1 t1");
  }
  SECTION("services without fields are grouped") {
    plain_records all = replica_lines(0, 18'000, 6);
    std::erase_if(all, [](const plain_record& r) { return r.text.starts_with('{'); });
    store.take_during_backlog(all);
    store.settle();
    CHECK(store.layout() == "t1 t1");
  }
  SECTION("one service with fields gets columns") {
    store.take_during_backlog(replica_lines(0, 9000, 1));
    store.settle();
    CHECK(store.log().live().at(0)->footer.has_columnar_blocks());
  }
  SECTION("one service without fields is not rewritten") {
    store.take_during_backlog(replica_lines(0, 9000, 1, 2));
    CHECK(store.settle().inputs.empty());
  }
  SECTION("a file that was written over a day ago is not rewritten") {
    store.take_during_backlog(replica_lines(0, 9000, 3));
    store.clock.pass(24h);
    CHECK(store.settle().inputs.empty());
  }
  store.check_records();
}

TEST_CASE("L5: further files for old partitions are encoded as columns only by the merge",
          "[store]") {
  metrics_registry registry;
  sorting_store store;
  store.metrics = store_metrics(registry);
  store.clock.pass(48h);
  for (const std::uint64_t source : {0U, 1U}) store.take(replica_hours(0, 10, source));
  store.take(replica_hours(10, 4, 0));  // The first file of a partition may remain the only one.
  CHECK(count_draft_files(store) == 0);
  const double earlier_text = text_bytes_of_replicas(store.taken);
  REQUIRE(store.metrics.columnar_bytes.value() == earlier_text);

  for (const std::uint64_t source : {1U, 2U}) store.take(replica_hours(10, 4, source));
  CHECK(count_draft_files(store) == 8);
  CHECK(store.metrics.columnar_bytes.value() == earlier_text);
  store.check_records();

  settle_all_hours(store);
  CHECK(store.log().live().size() == 14);
  CHECK(count_draft_files(store) == 0);
  CHECK(store.metrics.columnar_bytes.value() == earlier_text + text_bytes_of_replicas(store.taken));
  store.check_records();
}

TEST_CASE("L5: old lines from a single source are encoded once and are not rewritten", "[store]") {
  metrics_registry registry;
  sorting_store store;
  store.metrics = store_metrics(registry);
  store.clock.pass(48h);
  for (const std::uint64_t hour : {0U, 10U, 20U}) store.take(replica_hours(hour, 10, 0));
  CHECK(count_draft_files(store) == 0);
  settle_all_hours(store);
  CHECK(store.metrics.compacted_segments.value() == 0);
  CHECK(store.metrics.columnar_bytes.value() == text_bytes_of_replicas(store.taken));
}

TEST_CASE("L5: only small files of old lines are drafts, and no draft remains at rest", "[store]") {
  sorting_store store;
  store.clock.pass(48h);
  for (const std::uint64_t source : {0U, 1U}) store.take(replica_hours(30, 10, source));
  std::size_t drafts = 0;
  SECTION("a draft that has nothing to be merged with is converted, also after a restart") {
    store.take(replica_hours(29, 1, 0));
    drafts = 1;
    if (GENERATE(false, true)) {
      REQUIRE(store.open(store.disk));
      store.log().write_columns(true);
      store.log().write_by_service(true);
    }
  }
  SECTION("the current and the previous hour get no drafts") {
    for (const std::uint64_t source : {0U, 1U}) store.take(replica_hours(47, 2, source));
  }
  SECTION("a large file is not a draft") {
    store.take(replica_hours(35, 1, 2, 15'000));
  }
  SECTION("drafts end after a pause") {
    store.clock.pass(2min);
    store.take(replica_hours(35, 1, 2));
  }
  SECTION("drafts end when few partitions have several files") {
    store.take(replica_hours(0, 30, 0));
    store.take(replica_hours(35, 1, 2));
    drafts = 30;
  }
  CHECK(count_draft_files(store) == drafts);
  settle_all_hours(store);
  CHECK(count_draft_files(store) == 0);
  store.check_records();
}

TEST_CASE("L4: stack traces do not prevent a stream's other lines from being stored as columns",
          "[store]") {
  sorting_store store;
  const bool prose = GENERATE(false, true);
  const bool by_consumer = GENERATE(false, true);
  store.log().write_by_service(by_consumer);
  for (const std::size_t count : {2500U, 1000U}) {  // One block is copied whole, and one is short.
    plain_records all = replica_lines(store.taken.size(), count, 1, prose ? 2 : 0);
    all[7].text += "\n  at main";
    store.take(all, {});
  }
  CHECK(store.layout() == (by_consumer && !prose ? "c1 c1 t1 t1" : "by time"));
  store.log().write_by_service(true);
  store.settle();
  CHECK(store.layout() == (prose ? "by time" : "c1 t1"));
  store.check_records();
}

TEST_CASE(
    "L2: a merge adds a late line in a new block, but rewrites an existing block to remove a "
    "duplicate",
    "[store]") {
  sorting_store store(MiB);
  store.take(replica_lines(0, 6000, 3));
  const bool repeated = GENERATE(false, true);
  store.take(repeated ? plain_records{store.taken[3000]} : replica_lines(3001, 1, 1));
  const compacted done = store.settle();
  CHECK(done.copied_blocks == (repeated ? 2 : 3));
  CHECK(done.encoded_blocks == 1);
  store.check_records();
}

TEST_CASE(
    "L2: a large partition is merged into files that do not overlap, and is then not merged again",
    "[store]") {
  constexpr std::uint64_t target = std::uint64_t{64} * 1024;
  sorting_store store(target);
  for (std::uint64_t i = 0; i < 12; ++i) store.take(replica_lines(i * 1000, 1500, 3));
  const compacted done = store.settle();
  CHECK(done.inputs.size() == 12);
  REQUIRE(done.outputs.size() > 2);
  for (std::size_t i = 1; i < done.outputs.size(); ++i) {
    CHECK(done.outputs[i - 1]->footer.max < done.outputs[i]->footer.min);
    CHECK(done.outputs[i]->file_bytes < 2 * target);
  }
  store.check_records();
}

TEST_CASE(
    "L5: in a partition that is still being written, files with small blocks are merged once they "
    "total 64 MiB",
    "[store]") {
  std::vector<segment_ptr> files;
  const auto add = [&files](std::uint64_t text, bool by_service) {
    auto file = std::make_shared<store_segment>();
    file->file_bytes = text / 5;
    file->footer.raw_bytes = text;
    file->footer.by_service = by_service;
    files.push_back(file);
  };
  add(16 * MiB, true);
  add(8 * MiB, false);
  for (int i = 0; i < 7; ++i) add(8 * MiB, true);
  compact_config config;
  CHECK(plan_compaction(files, false, config).inputs.empty());
  add(8 * MiB, true);
  CHECK(plan_compaction(files, false, config).inputs.size() == 8);
  config.gather_bytes = 8 * config.target_bytes;
  CHECK(plan_compaction(files, false, config).inputs.empty());
}

TEST_CASE("L2: each record is stored exactly once after any sequence of operations", "[store]") {
  const std::uint64_t seed = GENERATE(range(0U, 20U));
  CAPTURE(seed);
  prng random(seed);
  sorting_store store(std::uint64_t{8192} << random.below(7));
  for (int round = 0; round < 8; ++round) {
    store.log().write_columns(!random.chance(1, 6));
    store.log().write_by_service(!random.chance(1, 6));
    const plain_records records = unruly_replica_lines(random, store.taken);
    store.take(records, random.chance(1, 6) ? stream_labels() : labels_of_replicas());
    if (random.chance(1, 5)) store.clock.pass(3h);
    if (random.chance(1, 2)) store.merge_to_the_end();
  }
  store.settle();
  store.check_records();
}

TEST_CASE("L2: a merge that is low on memory buffers incomplete blocks and loses no lines",
          "[store]") {
  sorting_store store(MiB / 16);
  store.take(replica_lines(0, 2000, 9));
  store.take({store.taken.begin() + 500, store.taken.end()});
  const plain_records gone{store.taken[3], store.taken[1700]};
  const erased_records listed(keys_of_plain(gone));
  const std::vector<segment_ptr> inputs = store.log().live();
  id_source ids(ulid{1, 1});
  const stream_labels none;
  const auto holders = [&inputs](const partition&) { return inputs[0]->footer.write_set; };
  piece_writer writer(store.disk, "/store", ids, MiB, {holders, ""}, none, nullptr);
  merge_target target{inputs[0]->footer.partition, ulid_max, &writer, &writer, &listed};
  target.decoded_bytes_max = GENERATE(2000U, 100'000U);
  merge_counts counts;
  REQUIRE(topic_merge("pods", blocks_by_lowest_id(inputs), target, counts).run());
  REQUIRE(writer.finish());
  set_digest expected;
  for (const plain_record& r : all_but(unique(store.taken), gone))
    expected.add(record_view{r.id, r.topic, r.text});
  CHECK(writer.published().at(0).footer.digest == expected);
  CHECK(counts.erased.count == 3);
  CHECK(counts.dropped.count == 1499);
}

TEST_CASE(
    "L2: a merge with very many services writes blocks early instead of running out of memory",
    "[store]") {
  constexpr std::uint64_t services = 900;
  stream_labels known;
  column_maker maker(1);
  sorting_store store;
  id_source ids(ulid{1, 1});
  const auto holders = [](const partition&) { return std::vector{new_store_id}; };
  piece_writer writer(store.disk, "/store", ids, MiB, {holders, ""}, known, &maker);
  writer.sort_by_service(service_sizes(compact_config()));
  const std::string trace = std::string(80'000, 'x') + "\n  at main";
  for (std::uint64_t i = 0; i < services; ++i) {
    known.add(i, std::make_shared<const label_set>(std::vector<label>{{"app", std::to_string(i)}}));
    const ulid id = ulid::make(first_ms, i, 0);
    REQUIRE(writer.add({id, "pods", trace}, {window_of(id), 0}));
  }
  CHECK(writer.encoded_blocks() > 0);
  REQUIRE(writer.finish());
  CHECK(writer.published().at(0).footer.digest.count == services);
}

TEST_CASE("L14: a summary lists no levels if the stream's format changes one of them", "[store]") {
  const auto lists_levels = [](const char* format, const std::string& word) {
    stream_labels labels;
    std::vector<label> pairs{{"app", "other"}};
    labels.add(2, std::make_shared<const label_set>(pairs));
    if (format != nullptr) {
      pairs = {{"app", "db"}, {"oklog.format", format}};
      labels.add(1, std::make_shared<const label_set>(pairs));
    }
    plain_records records;
    for (std::uint64_t n = 0; n < 200; ++n) {
      const std::string text = "2027-01-02 10:00:00.120 UTC [7] a@b " + (n == 150 ? word : "LOG");
      records.push_back({ulid::make(first_ms + n, 1 + n % 2, n), "pods", text + ":  done"});
    }
    sorting_store store;
    store.take(records, labels);
    store.settle();
    const auto blocks = store.log().snapshot(ulid_min, ulid_max).blocks(ulid_min, ulid_max);
    REQUIRE(blocks.front().summaries);
    return std::ranges::all_of(blocks, lists_format_levels);
  };
  CHECK(lists_levels("postgresql", "ERROR"));
  CHECK_FALSE(lists_levels("postgresql", "FEHLER"));
  CHECK(lists_levels("sshd", "FEHLER"));
  CHECK_FALSE(lists_levels(nullptr, "FEHLER"));  // The stream may get its labels later.
}
