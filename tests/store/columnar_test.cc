// Tests which records a merge stores as columns, and that it does not change any record.
#include <fstream>
#include <sstream>

#include "columns/format.h"
#include "columns/free_text.h"
#include "columns/open_block.h"
#include "oklog/base/prng.h"
#include "oklog/segment/describe.h"
#include "oklog/segment/rebuild.h"
#include "oklog/store/column_saving.h"
#include "oklog/store/segment_rewrite.h"
#include "oklog/store/select.h"
#include "source_path.h"
#include "store/store_world.h"
#include "store/write/column_maker.h"

using namespace oklog;
using namespace oklog::test;
using namespace std::chrono_literals;

namespace {

std::string trace_of(std::uint64_t seq) {
  return to_hex(xxh3_128(std::to_string(seq)));
}

// Returns ten records per millisecond, of about 130 bytes each.
plain_records requests(std::uint64_t seq, std::size_t count, const std::string& topic = "api",
                       std::uint64_t stream = 7) {
  plain_records all;
  all.reserve(count);
  prng random(seq);
  for (const std::uint64_t end = seq + count; seq < end; ++seq) {
    std::string text = R"({"level":")";
    text += random.chance(1, 9) ? "error" : "info";
    text += R"(","path":"/api/v)" + std::to_string(random.below(20));
    text += R"(","status":)" + std::to_string(200 + random.below(5));
    text += R"(,"ms":)" + std::to_string(random.below(1000));
    text += R"(,"trace":")" + trace_of(seq) + R"(","msg":"request served"})";
    all.push_back({ulid::make(first_ms + seq / 10, stream, seq), topic, std::move(text)});
  }
  return all;
}

plain_records prose(std::uint64_t seq, std::size_t count, const std::string& topic = "plain") {
  plain_records all = requests(seq, count, topic, 8);
  for (plain_record& r : all)
    r.text = "the quick brown fox jumps over the lazy dog, and is seen by " + trace_of(r.id.lo);
  return all;
}

// Returns lines without fields that suit templates, of about 90 bytes each.
plain_records sentences(std::uint64_t seq, std::size_t count, std::uint64_t stream = 7) {
  plain_records all = requests(seq, count, "api", stream);
  line_maker maker(seq);
  prng random(seq);
  for (plain_record& r : all) r.text = free_text_line(maker, random);
  return all;
}

// Returns 'C' for a block of fields, 'T' for a template block and 't' for a text block.
char form_of(const block_ref& block) {
  if (!block.columnar) return 't';
  columnar_details details;
  REQUIRE(load_block(block, &details));
  return details.rules == columns::template_rules ? 'T' : 'C';
}

plain_records joined(plain_records a, const plain_records& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

struct own_disk {
  sim::disk disk;
};

struct columnar_store : own_disk, store_world {
  explicit columnar_store(bool on = true) {
    REQUIRE(open(disk));
    turn(on);
  }
  void turn(bool on) {
    if (on) REQUIRE(log().directory().allow_columns());
    log().write_columns(on);
  }
  // Stores the records from blocks of 256 KiB, as a busy connection produces them.
  void take(const plain_records& records) { REQUIRE(consume({ingest_bytes(records, 0, 1900)})); }
  void settle() {
    clock.pass(3h);
    compact_all();
  }
  std::vector<block_ref> blocks(const std::string& topic = "api") {
    auto all = log().snapshot(ulid_min, ulid_max).blocks(ulid_min, ulid_max);
    std::erase_if(all, [&](const block_ref& b) { return b.topic != topic; });
    return all;
  }
  // Returns the result of form_of() for each block.
  std::string forms(const std::string& topic = "api") {
    std::string letters;
    for (const block_ref& b : blocks(topic)) letters += form_of(b);
    return letters;
  }
  selection select(const parameters& asked) {
    parameters all = asked;
    all.insert(all.end(), {{"from", format(ulid_min)}, {"to", format(ulid_max)}});
    const auto q = parse_query(all, clock.now());
    REQUIRE(q);
    return select_blocks(*q, needed::of(*q->match), log().live());
  }
};

struct template_store : columnar_store {
  template_store() { log().write_templates(true); }
  bool has_only(char form) {
    return !forms().empty() && forms().find_first_not_of(form) == std::string::npos;
  }
};

}  // namespace

TEST_CASE(
    "columns: the first merge stores structured lines as columns and keeps unstructured lines as "
    "text",
    "[store]") {
  const plain_records all = joined(requests(1, 20'000), prose(30'000, 8000));
  columnar_store with;
  columnar_store without(false);
  with.take(all);
  without.take(all);
  CHECK(with.forms() == "CCC");
  CHECK(without.forms().find('C') == std::string::npos);
  CHECK(with.forms("plain") == "ttt");
  CHECK(with.blocks().front().raw_bytes > MiB - 200);
  CHECK(with.blocks("plain").front().raw_bytes <= block_bytes_target);
  CHECK(with.contents() == sorted(all));
  with.verify_segments();
  const store_segment& s = *with.log().live().front();
  CHECK(s.footer.digest == without.log().live().front()->footer.digest);
  CHECK(with.log().bytes() < without.log().bytes() * 85 / 100);
  const auto described = describe_segment(with.disk, s.file->path, true);
  REQUIRE(described);
  CHECK_THAT(described->text, Catch::Contains("columns     blocks 1-3\n"));
}

TEST_CASE("columns: small blocks and records with line feeds are stored as text", "[store]") {
  columnar_store store;
  plain_records traces = requests(1000, 2000, "traces");
  traces[7].text += "\n  at main";
  const plain_records all = joined(requests(1, 100), traces);
  store.take(all);
  CHECK(store.forms() == "t");
  CHECK(store.forms("traces").find('C') == std::string::npos);
  CHECK(store.contents() == sorted(all));
}

TEST_CASE("columns: syslog lines are stored as text unless their messages contain fields",
          "[store]") {
  plain_records system = prose(1, 2000, "system");
  plain_records service = requests(3000, 2000, "service");
  for (plain_records* records : {&system, &service}) {
    for (plain_record& r : *records) r.text.insert(0, "Dec 20 10:00:00 web1 sshd[31]: ");
  }
  columnar_store store;
  store.take(joined(service, system));
  CHECK(store.forms("system").find('C') == std::string::npos);
  CHECK(store.forms("service") == "C");
}

TEST_CASE(
    "columns: after a topic turns out to be plain text, columnar encoding is not tried again for "
    "the next 16 MiB",
    "[store]") {
  const auto block_of = [](const plain_records& records) {
    batch b;
    for (const plain_record& r : records) b.add({r.id, r.topic, r.text, false});
    return b;
  };
  column_maker maker(1);
  const batch structured = block_of(requests(1, 1900));
  CHECK_FALSE(maker.wants(block_of(prose(1, 1900, "api"))));
  maker.note_text("api", 16 * MiB - 1);
  CHECK_FALSE(maker.wants(structured));
  CHECK(maker.wants(block_of(requests(1, 1900, "other"))));
  maker.note_text("api", 1);
  CHECK(maker.wants(structured));
}

TEST_CASE("columns: a block is stored as text if that takes less space than columns", "[store]") {
  // Each line has four equal fields. Compressed text refers back to the first, whereas columns
  // store all four.
  plain_records all = requests(1, 3000);
  for (plain_record& r : all) {
    const std::string noise = trace_of(r.id.lo) + "_" + trace_of(r.id.lo + 1);
    r.text = R"({"a":")" + noise;
    for (const char* key : {"b", "c", "d"})
      r.text.append(R"(",")").append(key).append(R"(":")").append(noise);
    r.text += "\"}";
  }
  columnar_store store;
  store.take(all);
  CHECK(store.forms().find('C') == std::string::npos);
  CHECK(store.contents() == all);
}

TEST_CASE("K11: compaction copies full columnar blocks unchanged, and merges blocks that overlap",
          "[store]") {
  columnar_store store;
  const plain_records first = requests(1, 18'000);
  const plain_records second = requests(18'001, 18'000);
  store.take(first);
  store.take(second);
  store.clock.pass(3h);
  const auto done = store.compact();
  REQUIRE(done);
  CHECK(done->copied_blocks == 4);
  CHECK(done->encoded_blocks == 2);
  const plain_records late = requests(9000, 3000, "api", 5);
  store.take(joined(late, {first.begin() + 100, first.begin() + 600}));
  store.settle();
  CHECK(store.log().segments() == 1);
  CHECK(store.forms().find('t') == std::string::npos);
  CHECK(store.contents() == sorted(joined(joined(first, second), late)));
  store.verify_segments();
}

TEST_CASE("columns: compaction converts text to columns, and back again if columns are disabled",
          "[store]") {
  columnar_store store;
  const plain_records first = requests(1, 9000);
  const plain_records second = requests(9001, 9000);
  const plain_records third = requests(18'001, 9000);
  std::vector<consume_input> inputs;
  inputs.push_back({{"ingester", "waited"}, ingest_bytes(first, 0, 1900)});
  consume_job job =
      store.log().begin_consume(std::move(inputs), {{store.log().store_id()}, 1}, true);
  job.run();
  const auto consumed = store.log().end_consume(std::move(job));
  REQUIRE(consumed);
  CHECK(store.forms() == "ttttt");
  store.take(second);
  store.settle();
  CHECK(store.forms().find('t') == std::string::npos);
  store.turn(false);
  store.take(third);
  store.settle();
  CHECK(store.forms().find('C') == std::string::npos);
  CHECK_FALSE(store.log().live().front()->footer.has_columnar_blocks());
  CHECK(store.contents() == joined(joined(first, second), third));
}

TEST_CASE(
    "columns: a search for a trace ID reads only the block that contains it, and only its ID "
    "columns",
    "[store]") {
  columnar_store store;
  store.take(requests(1, 20'000));
  const std::string id = trace_of(12'345);
  const selection whole = store.select({{"q", id}});
  REQUIRE(whole.blocks.size() == 1);
  REQUIRE(whole.blocks[0].id_parts);
  CHECK(*whole.blocks[0].id_parts == std::vector{id});
  const selection part = store.select({{"q", id.substr(3, 20)}});
  REQUIRE(part.blocks.size() == 3);
  CHECK(part.blocks[1].id_parts);
  const selection either = store.select({{"q", id}, {"q", "request ser"}});
  REQUIRE(either.blocks.size() == 3);
  for (const block_ref& b : either.blocks) CHECK_FALSE(b.id_parts);
}

TEST_CASE("columns: a search for a list of complete IDs also uses the ID columns", "[store]") {
  columnar_store store;
  store.take(requests(1, 20'000));
  parameters list;
  list.reserve(40);
  for (std::uint64_t n = 1; n <= 40; ++n) list.emplace_back("q", trace_of(n * 450));
  const selection found = store.select(list);
  REQUIRE(found.blocks.size() == 3);
  for (const block_ref& b : found.blocks) {
    REQUIRE(b.id_parts);
    CHECK(b.id_parts->size() == list.size());
  }
}

TEST_CASE("C12: a damaged column is detected, and the other blocks are kept", "[store]") {
  columnar_store store;
  store.take(requests(1, 20'000));
  const segment_ptr s = store.log().live().front();
  const block_ref bad = s->block(1);
  std::string bytes = *store.disk.contents(s->file->path);
  bytes[bad.offset + bad.header_frame_bytes + bad.text_frame_bytes / 2] ^= 4;
  sim::disk other;
  other.plant_directory("/d");
  other.plant_file("/d/" + s->name, bytes);
  const auto damaged = open_store_segment(other, "/d", s->name);
  REQUIRE(damaged);
  CHECK(load_block(damaged->block(1)).error().code == errc::corruption);
  CHECK_FALSE(load_text_alone(damaged->block(1)));
  CHECK(*load_text_alone(damaged->block(0)) == load_block(s->block(0))->text());
  CHECK_FALSE(verify_store_segment(*damaged));
  const auto rebuilt = rebuild_store_segment(other, "/d", s->name, rebuild::readable_blocks,
                                             {new_store_id}, new_store_id);
  REQUIRE(rebuilt);
  CHECK(rebuilt->made.footer.digest.count == 20'000 - bad.records);
  CHECK(rebuilt->made.footer.blocks[0].ids == s->footer.blocks[0].ids);
  CHECK(verify_store_segment(rebuilt->made));
}

TEST_CASE("K30: a store upgrades its data format before it accepts columnar blocks", "[store]") {
  columnar_store from;
  from.take(requests(1, 1000));
  const segment_ptr piece = from.log().live().front();
  columnar_store to(false);
  REQUIRE_FALSE(to.log().directory().columns_in_force());
  receive_job job = to.log().begin_receive(piece->footer.partition);
  REQUIRE(job.append(*from.disk.contents(piece->file->path)));
  REQUIRE(job.finish(piece->footer.piece_hash()));
  to.log().end_receive(std::move(job));
  CHECK(to.log().directory().columns_in_force());
  CHECK(to.forms() == "C");
}

TEST_CASE("C1, C2: a crash at any step of a columnar merge loses no data", "[store]") {
  columnar_store store;
  const plain_records first = requests(1, 300);
  const plain_records second = requests(200, 300, "api", 5);
  store.take(first);
  std::size_t states = 0;
  store.disk.on_operation([&] {
    store.disk.for_each_crash_state([&](sim::disk& image, std::string_view) {
      store_world after;
      REQUIRE(after.open(image));
      CHECK(after.log().quarantined() == 0);
      const plain_records found = unique(after.contents());
      CHECK((found == first || found == sorted(joined(first, second))));
      ++states;
    });
  });
  store.take(second);
  store.settle();
  CHECK(store.forms() == "C");
  CHECK(states > 10);
}

TEST_CASE(
    "columns: the estimated disk savings from the columnar format are close to the actual savings",
    "[store]") {
  const plain_records all = joined(requests(1, 20'000), prose(30'000, 8000));
  columnar_store text(false);
  columnar_store columns;
  text.take(all);
  columns.take(all);
  const column_saving estimate = estimate_column_saving(text.log().live(), 1);
  CHECK(estimate.file_bytes == text.log().bytes());
  CHECK(static_cast<double>(estimate.saved_bytes) ==
        Approx(text.log().bytes() - columns.log().bytes()).epsilon(0.15));
  CHECK(estimate_column_saving(columns.log().live(), 1).saved_bytes == 0);
}

TEST_CASE("templates: free text is stored as templates only if they are allowed", "[store]") {
  const plain_records all = joined(sentences(1, 20'000), requests(30'000, 3000, "json"));
  template_store with;
  columnar_store without;
  with.take(all);
  without.take(all);
  CHECK(with.forms() == "TT");
  CHECK(with.forms("json") == "C");
  CHECK(without.forms().find_first_not_of('t') == std::string::npos);
  CHECK(with.log().bytes() < without.log().bytes() * 85 / 100);
  CHECK(with.contents() == sorted(all));
  with.verify_segments();
  const auto described = describe_segment(with.disk, with.log().live().front()->file->path, true);
  CHECK_THAT(described.value().text, Catch::Contains("templates   blocks 1-2\n"));
}

TEST_CASE("templates: lines remain text if templates save too little", "[store]") {
  plain_records all = sentences(1, 3000);
  for (plain_record& r : all) r.text = "token x" + trace_of(r.id.lo);
  template_store store;
  store.take(all);
  CHECK(store.has_only('t'));
  CHECK(store.contents() == all);
}

TEST_CASE("templates: a source that begins to log JSON gets field columns at once", "[store]") {
  template_store store;
  store.take(sentences(1, 3000));
  store.take(requests(4000, 3000));
  store.take(sentences(8000, 3000));
  CHECK(store.forms() == "TCT");
}

TEST_CASE("L4: a stack trace does not prevent other lines from becoming templates", "[store]") {
  plain_records all = sentences(1, 6000);
  for (std::size_t i = 0; i < all.size(); i += 500) all[i].text += "\n  at main";
  template_store store;
  store.log().write_by_service(true);
  store.take(all);
  CHECK(std::ranges::is_permutation(store.forms(), std::string("Tt")));
  store.verify_segments();
}

TEST_CASE("templates: compaction copies full template blocks while they are allowed", "[store]") {
  template_store store;
  plain_records all = sentences(1, 30'000);
  store.take(all);
  const auto take_more = [&](const plain_records& more) {
    store.take(more);
    all = sorted(joined(all, more));
    store.clock.pass(3h);
  };
  take_more(sentences(30'001, 30'000));
  CHECK(store.compact().value().copied_blocks == 4);
  take_more(sentences(9000, 3000, 5));
  store.settle();
  CHECK(store.has_only('T'));
  CHECK(store.contents() == all);
  store.verify_segments();

  store.log().write_templates(false);
  store.turn(GENERATE(false, true));
  take_more(sentences(60'001, 60'000));
  store.settle();
  CHECK(store.has_only('t'));
  CHECK(store.contents() == all);
  store.verify_segments();
}

TEST_CASE("templates: a text file without fields is converted after a backlog", "[store]") {
  template_store store;
  std::vector<consume_input> inputs;
  inputs.push_back({{"ingester", "waited"}, ingest_bytes(sentences(1, 9000), 0, 1900)});
  consume_job job =
      store.log().begin_consume(std::move(inputs), {{store.log().store_id()}, 1}, true);
  job.run();
  const auto consumed = store.log().end_consume(std::move(job));
  REQUIRE(consumed);
  CHECK(store.has_only('t'));
  store.settle();
  CHECK(store.forms() == "T");
}

TEST_CASE("E9: an erasure removes a line's template from a template block", "[store]") {
  plain_records all = sentences(1, 3000);
  all[100].text = "the password is swordfish";
  template_store store;
  store.take(all);
  const segment_ptr from = store.log().live().front();
  const erased_records listed({key_of(record_view{all[100].id, all[100].topic, all[100].text})});
  all.erase(all.begin() + 100);
  REQUIRE(store.disk.make_dirs("/new"));
  const segment_ptr made = write_without(store.disk, {"/new", new_store_id}, from,
                                         find_erased_holding(*from, listed).value())
                               .value();
  CHECK(verify_store_segment(*made));
  REQUIRE(made->footer.blocks.size() == 1);
  CHECK(form_of(made->block(0)) == 'T');
  std::string text;
  for (const plain_record& r : all) text.append(r.text).append("\n");
  CHECK((load_block(made->block(0)).value().text() == text));
  const auto has_secret = [](const store_segment& file) {
    std::string buffer;
    const block_ref ref = file.block(0);
    columns::open_block block;
    REQUIRE(block.open(read_block(ref, buffer).value().substr(ref.header_frame_bytes)));
    return block.stream(columns::pieces_stream).value().find("swordfish") != std::string::npos;
  };
  CHECK(has_secret(*from));
  CHECK_FALSE(has_secret(*made));
}

// The hidden test below wrote this file once, and it must remain readable permanently.
TEST_CASE("golden: the golden columnar segment is readable, and its block filter finds every ID",
          "[store]") {
  std::ostringstream bytes;
  bytes << std::ifstream(source_path("tests/data/golden/v1-columns.store")).rdbuf();
  sim::disk disk;
  disk.plant_directory("/d");
  disk.plant_file("/d/x", bytes.str());
  const auto s = open_store_segment(disk, "/d", "x");
  REQUIRE(s);
  REQUIRE(s->footer.blocks.size() == 2);
  CHECK(s->footer.blocks[0].ids == id_shapes{32, false});
  CHECK_FALSE(s->footer.blocks[1].header.columnar);
  CHECK(verify_store_segment(*s));
  std::string text;
  for (const plain_record& r : requests(1, 300)) text.append(r.text).append("\n");
  CHECK(load_block(s->block(0))->text() == text);
}

TEST_CASE("golden: the golden columnar segment is generated", "[.golden]") {
  columnar_store store;
  store.take(joined(requests(1, 300), prose(400, 2)));
  const std::string path = source_path("tests/data/golden/v1-columns.store");
  REQUIRE_FALSE(std::ifstream(path));
  std::ofstream(path, std::ios::binary)
      << *store.disk.contents(store.log().live().front()->file->path);
}
