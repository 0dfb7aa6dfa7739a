// Tests blocks that arrive over sessions with their own IDs and labels, and the tracking of when
// they are durable and replicated.
#include <catch2/catch.hpp>

#include "ingest/harness.h"
#include "oklog/base/find_bytes.h"
#include "record/any_topic.h"

namespace oklog::ingest {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t then_ms = 1'699'999'000'000;

labels_ptr host_of(std::uint64_t n) {
  return std::make_shared<const label_set>(std::vector<label>{{"host", "web" + std::to_string(n)}});
}

batch block_of(std::uint64_t stream, std::uint64_t seq, std::string_view lines) {
  batch b;
  b.add_lines(then_ms, stream, seq, b.topic_index("web"), lines, count_line_feeds(lines));
  b.label("", stream, host_of(stream));
  return b;
}

std::uint64_t bring(harness& h, const batch& b, modality how = modality::grouped) {
  const encoded_block wire = encode_block(b, block_compression_level, {});
  return h.log->inbox().add_block(b, wire.bytes.substr(wire.header.header_frame_bytes), how,
                                  h.boot());
}

// Returns all stream labels that are recorded in the blocks on disk.
stream_labels labels_at_rest(harness& h, std::size_t* blocks_with_any = nullptr) {
  stream_labels all;
  for (const block_ref& ref : h.log->snapshot()) {
    if (ref.memory) continue;
    const auto b = load_block(ref);
    REQUIRE(b);
    if (blocks_with_any != nullptr && !b->labels().empty()) ++*blocks_with_any;
    all.add(b->labels());
  }
  return all;
}

void check_host(const stream_labels& all, std::uint64_t stream) {
  const labels_ptr* found = in_any_topic(all, stream);
  REQUIRE(found != nullptr);
  CHECK(**found == *host_of(stream));
}

}  // namespace

TEST_CASE("sent blocks: small blocks are merged, and large blocks are stored unchanged",
          "[ingest]") {
  sim::disk disk;
  harness h(disk);
  REQUIRE(h.open());
  REQUIRE(h.log->directory().allow_labels());
  for (std::uint64_t s = 1; s <= 100; ++s) bring(h, block_of(s, 1, "quiet\n"));
  const std::string text = noise(100'000, 1);
  const std::uint64_t last = bring(h, block_of(200, 1, text));
  h.pass(5ms);
  REQUIRE(h.write());
  CHECK(h.log->synced_through() == last);
  CHECK(h.metrics.syncs.value() == 1);
  const auto refs = h.log->snapshot();
  REQUIRE(refs.size() == 2);
  CHECK(refs[0].records == 100);
  const auto whole = load_block(refs[1]);
  REQUIRE(whole);
  CHECK(whole->text() == text);
  CHECK(whole->min() == ulid::make(then_ms, 200, 1));
  std::string buffer;
  const std::string_view kept = *read_block(refs[1], buffer);
  const std::string sent = encode_block(block_of(200, 1, text), block_compression_level).bytes;
  CHECK(sent.ends_with(kept.substr(refs[1].header_frame_bytes)));  // Not recompressed.
  check_host(labels_at_rest(h), 1);
  check_host(labels_at_rest(h), 200);
}

TEST_CASE("K28: a stream's labels are written in every file and repeated every 32 blocks",
          "[ingest]") {
  sim::disk disk;
  harness h(disk);
  REQUIRE(h.open());
  REQUIRE(h.log->directory().allow_labels());
  for (std::uint64_t i = 0; i < 70; ++i) {
    bring(h, block_of(7, 1 + i, "x\n"), modality::durable);
    REQUIRE(h.write());
  }
  std::size_t with_any = 0;
  check_host(labels_at_rest(h, &with_any), 7);
  CHECK(with_any == 3);
  h.write_and_flush();
  bring(h, block_of(7, 100, "y\n"));
  h.write_and_flush();
  with_any = 0;
  labels_at_rest(h, &with_any);
  CHECK(with_any == 4);
  // The labels are still available after a restart.
  REQUIRE(h.open());
  REQUIRE(h.log->directory().allow_labels());
  check_host(labels_at_rest(h), 7);
}

TEST_CASE("K28: repacking an ingester's small blocks preserves the labels of every stream",
          "[ingest]") {
  ingest_config config;
  config.pack_waiting = 0;
  sim::disk disk;
  harness h(disk, config);
  REQUIRE(h.open());
  REQUIRE(h.log->directory().allow_labels());
  for (std::uint64_t i = 0; i < 50; ++i) {
    bring(h, block_of(1 + i % 3, 1 + i, "x\n"), modality::durable);
    REQUIRE(h.write());
  }
  h.flush(true);
  REQUIRE(h.pack());
  REQUIRE(h.last);
  REQUIRE(h.log->snapshot().size() == 1);
  for (std::uint64_t s = 1; s <= 3; ++s) check_host(labels_at_rest(h), s);
}

TEST_CASE("K28: after a failed fsync, the ingester writes the stream labels again in its next file",
          "[ingest]") {
  sim::disk disk;
  harness h(disk);
  REQUIRE(h.open());
  REQUIRE(h.log->directory().allow_labels());
  bring(h, block_of(7, 1, "first\n"), modality::fast);
  h.pass(50ms);
  REQUIRE(h.write());
  bring(h, block_of(7, 2, "second\n"), modality::fast);
  h.pass(50ms);
  REQUIRE(h.write());
  disk.fail_syncs(true);
  bring(h, block_of(7, 3, "third\n"), modality::durable);
  REQUIRE(h.write());
  CHECK_FALSE(h.last);
  disk.fail_syncs(false);
  h.pass(1s);
  h.write_and_flush();
  REQUIRE(h.open());
  REQUIRE(h.log->directory().allow_labels());
  CHECK(h.seen().size() == 3);
  check_host(labels_at_rest(h), 7);
}

TEST_CASE("K30: an ingester does not write labels to its queue until every store supports labels",
          "[ingest]") {
  sim::disk disk;
  harness h(disk);
  REQUIRE(h.open());
  bring(h, block_of(7, 1, "small\n"), modality::durable);
  bring(h, block_of(8, 1, noise(100'000, 1)));
  REQUIRE(h.write());
  CHECK(h.seen().size() > 1);
  CHECK(labels_at_rest(h).empty());
  REQUIRE(h.log->directory().allow_labels());
  bring(h, block_of(7, 2, "small\n"), modality::durable);
  REQUIRE(h.write());
  check_host(labels_at_rest(h), 7);
}

TEST_CASE("K50: a block counts as replicated once stores have committed its own segment",
          "[ingest]") {
  sim::disk disk;
  harness h(disk);
  REQUIRE(h.open());
  REQUIRE(h.log->directory().allow_labels());
  std::vector<std::uint64_t> serials;
  for (std::uint64_t i = 0; i < 4; ++i) {
    serials.push_back(bring(h, block_of(7, 1 + i, "x\n")));
    CHECK_FALSE(h.log->is_committed(serials.back() - 1, serials.back()));
    h.write_and_flush();
  }
  std::vector<std::pair<std::string, hash128>> claimed;
  for (int i = 0; i < 4; ++i) {
    const auto c = h.next();
    REQUIRE(c);
    claimed.emplace_back(c->id, *h.read(c->id)->hash);
  }
  CHECK(h.commit(claimed[1].first, claimed[1].second) == decision::done);
  CHECK(h.log->is_committed(serials[0], serials[1]));
  CHECK_FALSE(h.log->is_committed(0, serials[1]));
  CHECK_FALSE(h.log->is_committed(serials[0], serials[2]));
  CHECK(h.commit(claimed[0].first, claimed[0].second) == decision::done);
  CHECK(h.log->is_committed(0, serials[1]));
  CHECK_FALSE(h.log->fell_short(0, serials[1]));
  // Commit one segment with one replica instead of two, and another with a damaged block.
  CHECK(h.finish(h.log->begin_commit(claimed[2].first, claimed[2].second, false, false)) ==
        decision::done);
  CHECK(h.finish(h.log->begin_commit(claimed[3].first, claimed[3].second, true)) == decision::done);
  CHECK(h.log->is_committed(0, serials[3]));
  CHECK(h.log->fell_short(serials[1], serials[2]));
  CHECK(h.log->fell_short(serials[2], serials[3]));
  CHECK_FALSE(h.log->fell_short(0, serials[1]));
  CHECK_FALSE(h.log->fell_short(serials[3], serials[3] + 9));
}

TEST_CASE(
    "replicated: a segment is flushed after one second if a sender is waiting for it to be "
    "replicated",
    "[ingest]") {
  sim::disk disk;
  harness h(disk);
  REQUIRE(h.open());
  REQUIRE(h.log->directory().allow_labels());
  h.log->hurry(bring(h, block_of(7, 1, "x\n"), modality::fast));
  h.pass(50ms);
  REQUIRE(h.write());
  h.pass(999ms);
  CHECK_FALSE(h.flush());
  h.pass(1ms);
  CHECK(h.flush());
  bring(h, block_of(7, 2, "x\n"), modality::fast);  // No sender waits for this block.
  h.pass(50ms);
  REQUIRE(h.write());
  h.pass(1s);
  CHECK_FALSE(h.flush());
}

}  // namespace oklog::ingest
