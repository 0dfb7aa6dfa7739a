// Tests that the code which stores, copies and repairs files accepts blocks that overlap in time.
#include "store/overlapping_blocks.h"

#include <fstream>
#include <sstream>

#include "oklog/segment/describe.h"
#include "oklog/segment/erased_blocks.h"
#include "oklog/segment/joined_segment.h"
#include "oklog/segment/rebuild.h"
#include "oklog/segment/segment_copy.h"
#include "oklog/store/context.h"
#include "oklog/store/erased_findings.h"
#include "oklog/store/find_streams.h"
#include "oklog/store/partition_file.h"
#include "oklog/store/segment_rewrite.h"
#include "segment/footer.h"
#include "source_path.h"
#include "store/asked_records.h"
#include "store/scan/kept_shapes.h"
#include "store/scan/shape_sieve.h"

namespace oklog::test::overlapping {
namespace {

const std::string golden_services = source_path("tests/data/golden/v1-services.store");

record_key key_of_plain(const plain_record& r) {
  return oklog::key_of({r.id, r.topic, r.text, false});
}

// Returns the file's records. Also verifies the file, and that each filter covers its block's text.
plain_records verified_lines(const store_segment& s) {
  const std::vector<std::string> damage = find_damage(s).value();
  CAPTURE(damage);
  CHECK(damage.empty());
  plain_records all;
  for (const block_ref& ref : s.blocks(ulid_min, ulid_max)) {
    load_block(ref).value().for_each([&all](const record_view& r) {
      all.push_back({r.id, std::string(r.topic), std::string(r.text)});
    });
  }
  return sorted(std::move(all));
}

// Returns the number of blocks whose stored summary matches a freshly computed one.
std::size_t fitting_summaries(const store_segment& s) {
  const loaded_summaries kept = load_summaries(s).value();
  std::size_t fitting = 0;
  for (const block_ref& ref : s.blocks(ulid_min, ulid_max)) {
    encoded_block block{{}, s.footer.blocks[ref.number].header};
    REQUIRE(read_block(ref, block.bytes));
    block_summary fresh = summarize(block, load_block(ref).value()).value();
    std::erase_if(fresh.fields, [&fresh](const field_summary& field) {
      return !fresh.every_name && field.kind == summary_kind::unknown;
    });
    std::ranges::sort(fresh.fields, {}, &field_summary::name);
    fitting += fresh == kept.of(ref.number) ? 1 : 0;
  }
  return fitting;
}

struct workshop : document_set {
  workshop() { REQUIRE(store.open(disk)); }

  segment_ptr put_by_time(const plain_records& records) {
    const std::vector<segment_ptr> before = store.log().live();
    REQUIRE(store.consume(records));
    std::vector<segment_ptr> now = store.log().live();
    for (const segment_ptr& s : before) std::erase(now, s);
    return now.at(0);
  }
  store_segment open_bytes(const std::string& bytes) {
    const std::string name = std::to_string(++files);
    disk.plant_file("/copies/" + name, bytes);
    return open_store_segment(disk, "/copies", name).value();
  }
  store_segment object_of(const partition_segments& parts) {
    const partition_file made = make_partition_file(disk, "/store", {9, ++files}, parts).value();
    std::string bytes(made.bytes, '\0');
    REQUIRE(made.file->read_at(0, bytes.data(), bytes.size()).value() == bytes.size());
    return open_bytes(bytes);
  }
  rebuilt_segment rebuilt(const segment_ptr& s, const erased_records& listed = {}) {
    return rebuild_store_segment(disk, "/s", s->name, rebuild::readable_blocks, {"a"},
                                 format(ulid{2, ++files}), listed, {}, summarize_each_line)
        .value();
  }
  // Damages a block so that neither its IDs nor its text can be read.
  void ruin(const segment_ptr& s, std::size_t block) {
    const store_block& b = s->footer.blocks.at(block);
    for (std::uint64_t i = 0; i < b.header.bytes(); i += 9) {
      disk.bit_flip(s->file->path, b.offset + i);
    }
  }
  void label_stream(std::uint64_t stream, std::vector<label> all) {
    labels.add(stream, std::make_shared<const label_set>(std::move(all)));
  }
  query asking(parameters asked) {
    asked.emplace_back("from", format(ulid_min));
    asked.emplace_back("to", format(ulid_max));
    return parse_query(asked, store.clock.now()).value();
  }

  store_world store;
};

}  // namespace

TEST_CASE_METHOD(workshop, "L3: a file sorted by service can be rebuilt without its footer",
                 "[store]") {
  label_stream(1, {{"pod", "a"}});
  plain_records all = turns(3, 0, 3000);
  const segment_ptr s = put(blocks_of(all, 400), GENERATE(false, true));
  CHECK_THAT(describe_segment(disk, s->file->path, true)->text, Catch::Contains("by service"));
  disk.bit_flip(s->file->path, s->file_bytes - 1);
  const erased_records first({key_of_plain(all.front())});
  all.erase(all.begin());
  const rebuilt_segment again = rebuilt(s, first);
  CHECK(again.missing.empty());
  CHECK_FALSE(again.labels_lost);
  CHECK(again.made.footer.by_service);
  CHECK(fitting_summaries(again.made) == s->footer.blocks.size());
  CHECK((verified_lines(again.made) == all));
  // The rebuild also works after an erasure has processed the quarantined file.
  REQUIRE(erase_from_file(disk, "/s", "/s", s->name, first));
  CHECK((verified_lines(rebuilt(s).made) == all));
}

TEST_CASE_METHOD(workshop, "L1: a rebuilt segment never contains the same record twice",
                 "[store]") {
  std::vector<batch> blocks = blocks_of(turns(3, 0, 300), 50);
  blocks.push_back(blocks_of(turns(3, 30, 60), 50).front());
  const rebuilt_segment again = rebuilt(put(blocks));
  CHECK_THAT(again.missing, Catch::Contains("duplicates records"));
  CHECK((verified_lines(again.made) == turns(3, 0, 300)));
}

TEST_CASE_METHOD(
    workshop,
    "L1: segments keep their block filters when they are joined, regardless of their sort order",
    "[store]") {
  const unsigned layouts = GENERATE(range(0U, 8U));
  partition_segments parts;
  plain_records all;
  for (const std::uint64_t part : {2U, 0U, 1U}) {
    plain_records some = turns(4, part * 1200, (part + 1) * 1200);
    for (plain_record& r : some) r.topic = r.id.stream() == 4 ? "audit" : "pods";
    const bool by_service = (layouts >> part & 1) != 0;
    parts.sound.push_back(by_service ? put(blocks_of(some, 130), part == 1) : put_by_time(some));
    all.insert(all.end(), some.begin(), some.end());
  }
  REQUIRE(can_join(parts.sound));
  const store_segment object = object_of(parts);
  CHECK(object.footer.by_service == (layouts != 0));
  std::size_t summaries = 0;
  for (const segment_ptr& part : parts.sound) summaries += fitting_summaries(*part);
  CHECK(fitting_summaries(object) == summaries);
  CHECK(object.footer.filters.readable());
  CHECK((verified_lines(object) == sorted(all)));
}

TEST_CASE_METHOD(workshop,
                 "L1: a bucket object has no duplicate records even if a short block comes before "
                 "the overlapping blocks",
                 "[store]") {
  plain_records all = lines(first_ms, 1, 1000, "pods", 1);
  const plain_records repeated(all.begin() + 500, all.begin() + 510);
  all.push_back({ulid::make(first_ms + 5, 2, 1), "pods", "a quiet service"});
  const partition_segments parts{{put(blocks_of(all, 1000)), put_by_time(repeated)}, {}};
  CHECK((verified_lines(object_of(parts)) == sorted(all)));
}

TEST_CASE_METHOD(
    workshop,
    "K30: a merged bucket object is sorted by service only if one of its source segments was",
    "[store]") {
  const bool by_service = GENERATE(false, true);
  for (const std::uint64_t stream : {1U, 2U}) {
    label_stream(stream, {{"service_name", std::string(stream, 'a')}});
  }
  const plain_records most = turns(2, 0, 6000);
  partition_segments parts;
  parts.sound = {by_service ? put(blocks_of(most, 3000), true) : put_by_time(most),
                 put_by_time(turns(2, 5999, 6100))};
  parts.erased = std::make_shared<const erased_records>(std::vector{key_of_plain(most[1])});
  plain_records all = turns(2, 0, 6100);
  all.erase(all.begin() + 1);
  const store_segment object = object_of(parts);
  CHECK(object.footer.by_service == by_service);
  CHECK((verified_lines(object) == all));
}

TEST_CASE_METHOD(workshop,
                 "L1: stores compare the records of a segment in ID ranges that do not overlap",
                 "[store]") {
  plain_records all = turns(20, 0, 2000);
  const segment_ptr s = put(blocks_of(all, 50));
  const segment_ptr whole = put_by_time(all);
  all.erase(all.begin() + 1234);
  const segment_ptr lacking = put(blocks_of(all, 30));
  const std::vector<some_records> spans = asked_records(*s, 500).value();
  REQUIRE(spans.size() == 4);
  for (std::size_t i = 0; i < spans.size(); ++i) {
    CHECK((i == 0 || spans[i - 1].max < spans[i].min));
    CHECK(hold({whole}, spans[i]).value());
    CHECK(hold({lacking}, spans[i]).value() == (i != 2));
  }
  CHECK(hold_all_of({whole}, *s).value());
  CHECK_FALSE(hold_all_of({lacking}, *s).value());
}

TEST_CASE_METHOD(
    workshop,
    "L1: a store can verify that the records of a destroyed block also exist in other files",
    "[store]") {
  const segment_ptr s = put(blocks_of(turns(20, 0, 2000), 50));
  ruin(s, 0);
  if (GENERATE(false, true)) ruin(s, 2);  // Also destroy the service's stack traces.
  plain_records all = turns(20, 0, 2000);
  for (std::uint64_t stream = 100; stream < 120; ++stream) {
    all.push_back({ulid::make(first_ms + 200, stream, 1), "pods", "of another file"});
  }
  CHECK(hold_all_of({put_by_time(all)}, *s).value());
  CHECK(hold_all_of({put(blocks_of(all, 33))}, *s).value());
  const erased_records listed({key_of_plain(all[100])});
  all.erase(all.begin() + 100);
  const segment_ptr lacking = put(blocks_of(all, 33));
  CHECK_FALSE(hold_all_of({lacking}, *s).value());
  CHECK(hold_all_of({lacking}, *s, listed).value());
}

TEST_CASE_METHOD(
    workshop,
    "L1: the context lines around a match are found even among many blocks from other services",
    "[store]") {
  const bool processes = GENERATE(false, true);
  constexpr std::uint64_t services = context_blocks_max + 20;
  for (std::uint64_t stream = 1; stream <= services; ++stream) {
    label_stream(stream,
                 {{processes ? "otel.scope.name" : "app", "a"}, {"pod", std::to_string(stream)}});
  }
  const plain_records all = turns(services, 0, services * 12);
  const query q = asking({{"labels", "1"}});
  const auto finder = find_in_blocks(q, put(blocks_of(all, 50))->blocks(ulid_min, ulid_max), 1);
  for (std::size_t n = 0; n + services < all.size(); ++n) {
    const std::uint64_t stream = all[n].id.stream();
    const neighbourhood home{"pods",
                             context_source(stream, labels.find("pods", stream)->get(), false)};
    REQUIRE(home.is_process() == processes);
    const auto next = finder->next(home, all[n].id);
    REQUIRE(next);
    REQUIRE(finder->view(home, *next).value().text == all[n + services].text);
    REQUIRE(finder->previous(home, next->id).value().id == all[n].id);
  }
}

TEST_CASE_METHOD(workshop, "E9: a file that is sorted by service stays that way after a rewrite",
                 "[store]") {
  plain_records all = turns(3, 0, 3000);
  std::vector<batch> blocks = blocks_of(all, 400);
  const plain_record other_stream_record{ulid::make(first_ms + 5000, 99, 1), "pods",
                                         R"({"secret":"of one line"})"};
  blocks[2].add(
      {other_stream_record.id, other_stream_record.topic, other_stream_record.text, false});
  const segment_ptr s = put(blocks, GENERATE(false, true));
  const erased_records listed({key_of_plain(other_stream_record), key_of_plain(all[100])});
  all.erase(all.begin() + 100);
  const segment_ptr made =
      write_without(disk, {"/s", new_store_id}, s, find_erased_holding(*s, listed).value()).value();
  CHECK((verified_lines(*made) == all));
  REQUIRE(made->footer.by_service);
  CHECK(*made->block(2).streams == stream_list{1});
  CHECK(fitting_summaries(*made) == blocks.size());
  const auto tells_secret = [](const store_segment& file) {
    return std::ranges::any_of(load_summaries(file).value().pages,
                               [](const auto& page) { return page.first == "secret"; });
  };
  CHECK(tells_secret(*s));
  CHECK_FALSE(tells_secret(*made));
}

TEST_CASE_METHOD(workshop, "L1: erasures and stream listings skip the blocks of other services",
                 "[store]") {
  for (const std::uint64_t stream : {1U, 2U})
    label_stream(stream, {{"pod", std::to_string(stream)}});
  const plain_records all = turns(2, 0, 200);
  const segment_ptr s = put(blocks_of(all, 100));
  ruin(s, 0);
  const auto listed = std::make_shared<const erased_records>(std::vector{key_of_plain(all[101])});
  CHECK(find_erased_holding(*s, *listed).value().records.count == 1);
  CHECK(find_erased_lines(s->block(0), listed).value().empty());
  for (const std::string pod : {"1", "2"}) {
    const query q = asking({{"where", "pod=" + pod}});
    stream_finder finder(q, {first_ms, 100, 2});
    finder.add(*s);
    CHECK(finder.failures().empty() == (pod == "2"));
  }
}

TEST_CASE_METHOD(workshop,
                 "E1: all parts of a split line are found regardless of the order of the blocks",
                 "[store]") {
  const auto part = [](std::uint64_t seq, std::string_view text, bool continuation) {
    return record_view{ulid::make(first_ms, 1, seq), "pods", text, continuation};
  };
  std::vector<batch> blocks(2);
  blocks[0].add(part(2, "its end", true));
  blocks[0].add(part(3, "another line", false));
  blocks[1].add(part(1, "a secret\nwith a trace, and", false));
  erasures_in_force erasures;
  erasures.listed = std::make_shared<const erased_records>();
  erasures.each.emplace_back().question = std::make_shared<const query>(asking({{"q", "secret"}}));
  const erased_findings found = look_through_file(disk, "/s", put(blocks)->name, erasures).value();
  REQUIRE(found.late.size() == 1);
  CHECK(found.late.begin()->second.size() == 2);
}

TEST_CASE_METHOD(workshop, "L7: a segment's block summaries are verified when it is copied",
                 "[store]") {
  const segment_ptr s = put(blocks_of(turns(3, 0, 300), 50));
  const bool damaged = GENERATE(false, true);
  if (damaged) disk.bit_flip(s->file->path, s->footer.offset() - 1);
  for (segment_copy copy(s); !copy.done();) REQUIRE(copy.next(1000));
  CHECK(s->file->take_doubt().has_value() == damaged);
  CHECK(check_file_hash(*s).has_value() != damaged);
}

TEST_CASE_METHOD(
    workshop,
    "K24: a segment is reported as damaged if its footer lists the wrong streams for a block",
    "[store]") {
  const segment_ptr s = put(blocks_of(turns(3, 0, 300), 50));
  store_footer lying = s->footer;
  lying.blocks.front().streams = lying.blocks.back().streams;
  const std::string bytes = bytes_of(s).substr(0, lying.offset());
  CHECK_THAT(find_damage(open_bytes(bytes + put_footer(lying, bytes.size(), ""))).value().at(0),
             Catch::Contains("streams do not match"));
}

TEST_CASE_METHOD(workshop,
                 "L1: a search for a pattern finds its lines in a file that is sorted by service",
                 "[store]") {
  plain_records all = turns(5, 0, 5000);
  const std::string rare = "certificate expired yesterday";
  all[2500].text = rare;
  const auto writer =
      store_segment_writer::create(disk, "/store", {window_of(all[0].id), 0}, {"a"}, new_store_id)
          .value();
  writer->set_by_service();
  shape_collector shapes;
  for (const batch& b : blocks_of(all, 1000)) {
    shapes.add(patterns_of_block(encode_block(b, 1), b).value());
    REQUIRE(writer->append(encode_block(b, 1), "pods", {b.records(), {}},
                           build_filter(b.text(), b.bytes())));
  }
  shapes.finish(*writer);
  const store_segment s =
      open_store_segment(disk, "/store", writer->publish().value().name).value();
  REQUIRE(s.footer.shapes.rules != 0);
  block_set blocks = block_set::all(s.footer.blocks.size());
  REQUIRE(keep_blocks_with_shapes(sought_shapes({rare}, {}), s, blocks));
  CHECK(blocks.count() == 1);
  CHECK(blocks.has(0));
}

TEST_CASE_METHOD(workshop, "golden: the golden file that is sorted by service is readable",
                 "[store]") {
  std::ostringstream bytes;
  bytes << std::ifstream(golden_services, std::ios::binary).rdbuf();
  const store_segment s = open_bytes(bytes.str());
  CHECK((s.footer.by_service && s.footer.has_columnar_blocks() && s.summaries));
  CHECK((verified_lines(s) == turns(2, 0, 700)));
}

TEST_CASE_METHOD(workshop,
                 "golden: the golden file that is sorted by service is generated if it is missing",
                 "[.golden]") {
  if (std::ifstream(golden_services).is_open()) return;
  std::ofstream(golden_services) << bytes_of(put(blocks_of(turns(2, 0, 700), 300), true));
}

}  // namespace oklog::test::overlapping
