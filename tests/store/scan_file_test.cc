#include <zstd.h>

#include <catch2/catch.hpp>

#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "store/scan_files.h"

using namespace oklog;
using namespace oklog::scan_world;

namespace {

// Gives the file's only block the text of another one, with all hashes made right: as a bit that
// flips in memory before they are made. Offsets of docs/dev/format.md.
void exchange_text(bytes_file& file, const std::string& with) {
  constexpr std::size_t at_tag = 8, at_hash = 32, at_records = 40, at_text_hash = 88;
  std::string& bytes = file.bytes_;
  std::string text(100, '\0');
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> zstd(ZSTD_createCCtx(), ZSTD_freeCCtx);
  ZSTD_CCtx_setParameter(zstd.get(), ZSTD_c_checksumFlag, 1);
  text.resize(ZSTD_compress2(zstd.get(), text.data(), text.size(), with.data(), with.size()));
  const std::size_t head = bytes.size() - text.size();
  REQUIRE(head == 8 + get_int<std::uint32_t>(bytes.data() + 4));
  bytes.replace(head, text.size(), text);
  set_int(bytes.data() + at_text_hash, xxh3_64(text));
  const std::string_view hashed(bytes.data() + at_records, head - at_records);
  set_int(bytes.data() + at_hash, xxh3_64(hashed, get_int<std::uint64_t>(bytes.data() + at_tag)));
  place_block(bytes, 0, 0);
}

}  // namespace

TEST_CASE("scan: a block with another number of lines than of records is damaged, not read past",
          "[store]") {
  std::vector<row> rows;
  for (const char* line : {"a", "b", "c"})
    rows.push_back({ulid::make(1000, 1, rows.size()), "t", line});
  for (const char* other : {"a b\nc\n", "a\n\n\nc\n", "a\nb\nca"}) {
    const filed f = to_file({memory_block(rows)});
    exchange_text(*f.file, other);
    for (const parameters& params :
         {parameters{}, parameters{{"q", "a"}}, parameters{{"q", "a"}, {"regex", "1"}}}) {
      const answered got = answer(scan(make_query(params), f.blocks));
      CHECK(got.text.empty());
      CHECK(got.covered.state == coverage_state::partial);
    }
  }
}

TEST_CASE("scan: blocks in files answer as those in memory do", "[store]") {
  prng random(31);
  for (int round = 0; round < 20; ++round) {
    const world w = random_world(random, 300, 50);
    const filed f = to_file(w.blocks);
    for (const parameters& params :
         {parameters{}, parameters{{"q", "a"}}, parameters{{"q", "absent"}},
          parameters{{"q", "^b|É$"}, {"regex", "1"}}, parameters{{"q", "a\nb"}},
          parameters{{"topic", "web"}, {"q", "b"}}}) {
      const query q = make_query(params);
      const answered got = answer(scan(q, f.blocks, memory_of(4000)));
      REQUIRE(got.text == expected(q, w.rows));
      REQUIRE(got.stats.segments_queried == 1);
      REQUIRE(got.stats.bytes_read > 0);
      REQUIRE(got.covered.state == coverage_state::full);
      query c = q;
      c.count_only = true;
      REQUIRE(answer(scan(c, f.blocks, memory_of(4000))).text ==
              std::to_string(got.stats.records_matched) + "\n");
    }
  }
}

TEST_CASE("scan: a damaged block is an error and a sentence, once, and the others are found (K20)",
          "[store]") {
  std::vector<row> rows;
  std::vector<block_ref> memory;
  for (std::uint64_t i = 0; i < 40; ++i) {
    // Side by side in time, so that little memory makes several passes.
    std::vector<row> block;
    for (std::uint64_t k = 0; k < 20; ++k) {
      block.push_back({ulid::make(1000 + k, i, k), "t", "text " + std::to_string(i * k)});
    }
    if (i != 7) rows.insert(rows.end(), block.begin(), block.end());
    memory.push_back(memory_block(block));
  }
  for (const parameters& params : {parameters{}, parameters{{"q", "text"}}}) {
    const query q = make_query(params);
    filed f = to_file(memory);
    const block_ref& bad = f.blocks[7];
    f.file->bytes_[bad.offset + bad.header_frame_bytes + bad.text_frame_bytes / 2] ^= 1;
    for (const std::size_t bytes_max : {std::size_t{4000}, scan_pending_bytes_max}) {
      const answered got = answer(scan(q, f.blocks, memory_of(bytes_max)));
      CHECK(got.text == expected(q, rows));
      CHECK(got.stats.error_count == 1);
      CHECK(got.covered.state == coverage_state::partial);
      REQUIRE(got.covered.missing.size() == 1);
      CHECK(got.covered.missing[0].text.starts_with(
          "block at offset " + std::to_string(bad.offset) + " of x.flushed: "));
    }
  }
}

TEST_CASE("scan: a file that became shorter is an error, not a crash (K20)", "[store]") {
  const world w{{}, {memory_block({{ulid::make(1000, 1, 1), "t", "x"}})}};
  const filed f = to_file(w.blocks);
  f.file->bytes_.resize(f.file->bytes_.size() - 3);
  const answered got = answer(scan(make_query({}), f.blocks));
  CHECK(got.text == "");
  CHECK(got.stats.error_count == 1);
}
