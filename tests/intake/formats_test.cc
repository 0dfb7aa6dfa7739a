// Tests the code that the decoders of several formats share.
#include <catch2/catch.hpp>

#include "intake/date_fields.h"
#include "intake/json_body.h"
#include "oklog/intake/logfmt.h"
#include "oklog/intake/unpack.h"

namespace oklog::intake {

TEST_CASE("stated time: timestamps are parsed in every supported format") {
  const auto ns = [](std::string_view text) { return parse_stated_time(text).value_or(0); };
  constexpr std::uint64_t second = 1'797'835'507;
  CHECK(ns("1797835507") == second * 1'000'000'000);
  CHECK(ns("1797835507.25") == second * 1'000'000'000 + 250'000'000);
  CHECK(ns("1797835507123") == second * 1'000'000'000 + 123'000'000);
  CHECK(ns("1797835507123456") == second * 1'000'000'000 + 123'456'000);
  CHECK(ns("1797835507123456789") == second * 1'000'000'000 + 123'456'789);
  CHECK(ns("1797835507.12345678") == second * 1'000'000'000 + 123'456'780);
  CHECK(ns("0797835507123456789") == 0);
  CHECK(ns("9797835507123456789") == 0);
  CHECK(ns("2026-12-21T03:05:07Z") == ns("2026-12-21 03:05:07"));
  CHECK(ns("2026-12-21T04:05:07.5+01:00") == ns("2026-12-21T03:05:07,5Z"));
  CHECK(ns("2026-12-21T04:05:07+0100") == ns("2026-12-21T03:05:07Z"));
  // Elasticsearch dates may omit components, and other senders use further formats.
  CHECK(ns("2026-12-21") == ns("2026-12-21T00:00:00Z"));
  CHECK(ns("2026-12-21T03:05") == ns("2026-12-21T03:05:00Z"));
  CHECK(ns("2026-12-21T04:05:07.5+01") == ns("2026-12-21T03:05:07.5Z"));
  CHECK(ns("Mon, 21 Dec 2026 03:05:07 GMT") == ns("2026-12-21T03:05:07Z"));
  CHECK(ns("21.12.2026 03:05:07") == ns("2026-12-21T03:05:07Z"));
  CHECK(ns("1.797835507E9") == second * 1'000'000'000);
  for (const char* none : {"", "yesterday", "-5", "1.2.3", "99999999999999999999", "03/04/2026"}) {
    CHECK_FALSE(parse_stated_time(none));
  }
}

TEST_CASE("json body: values of any type can be looked up by key") {
  json_body b;
  REQUIRE(
      b.read("\xEF\xBB\xBF {\"a\":7, \"b\":{\"c\":[\"x\\n\", {\"d\" : [] } ]}, \"a\":null,"
             "\"n\":\"q\\\"\"}\n"));
  CHECK_FALSE(b.text(b.all(), "a"));  // The last duplicate key wins.
  CHECK(b.text(b.all(), "n") == "q\"");
  const auto object = b.find(b.all(), "b");
  REQUIRE(object);
  CHECK(b.written(*object) == "{\"c\":[\"x\\n\", {\"d\" : [] } ]}");
  const auto list = b.find(b.inside(*object), "c");
  REQUIRE(list);
  CHECK(b.value(b.inside(*list).first) == "x\n");
  CHECK(b.written(b.inside(*list).first) == "\"x\\n\"");
}

TEST_CASE("json body: syntax errors are still detected next to a number that overflows a double") {
  json_body b;
  CHECK(b.read("{\"a\":1e999}"));
  CHECK(b.read("{\"a\":1e999,}").error().what.starts_with("not valid JSON at byte "));
  CHECK(b.read("{\"a\":" + std::string(1'000'000, '[')).error().what ==
        "the JSON is nested too deeply");
}

TEST_CASE("json body: a parse error includes its cause and its position") {
  json_body b;
  CHECK(b.read("").error().what == "expected a JSON object, but the input is empty");
  CHECK(b.read("[1]").error().what == "expected a JSON object");
  CHECK(b.read("{\"a\":x}").error().what == "not valid JSON at byte 6");
  CHECK(b.read("{\"a\":" + std::string(200, '[') + std::string(200, ']') + "}").error().what ==
        "the JSON is nested too deeply");
}

TEST_CASE("logfmt: fields that are appended to a message can be parsed back unchanged") {
  std::string text = "paid";
  append_field(text, "order id", "7");
  append_field(text, "why", "no \"card\"");
  append_field(text, "", "");
  CHECK(text == "paid order_id=7 why=\"no \\\"card\\\"\" _=\"\"");
}

TEST_CASE("logfmt: adding fields to a message does not change how the rest of it is parsed") {
  CHECK(with_fields("paid", "id=7") == "paid id=7");
  CHECK(with_fields("{\"a\":1}", "id=7") == "id=7 {\"a\":1}");
  CHECK(with_fields("paid {\"a\":1}", "id=7") == "paid id=7 {\"a\":1}");
  CHECK(with_fields("{a struct}", "id=7") == "{a struct} id=7");
  CHECK(with_fields("paid", "") == "paid");
  CHECK(with_fields("", "id=7") == "id=7");
  std::string buffer;
  CHECK(with_fields("paid {\"a\":1}", "id=7", buffer) == "paid id=7 {\"a\":1}");
  CHECK(with_fields("sent", "id=8", buffer) == "sent id=8");
  CHECK(with_fields("lost", "", buffer) == "lost");
}

namespace {

const std::string gzipped(
    "\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\xcb\x48\xcd\xc9\xc9\x57\xc8\x40\x90\x5c"
    "\x00\x3b\x7c\x8a\xdf\x12\x00\x00\x00",
    29);
constexpr std::string_view unpacked = "hello hello hello\n";

// This frame holds `unpacked` twice, in two blocks. The second block refers to the first.
const std::string lz4_packed(
    "\x04\x22\x4d\x18\x44\x40\x5e\x12\x00\x00\x80\x68\x65\x6c\x6c\x6f\x20\x68\x65\x6c\x6c\x6f"
    "\x20\x68\x65\x6c\x6c\x6f\x0a\x09\x00\x00\x00\x09\x12\x00\x50\x65\x6c\x6c\x6f\x0a\x00\x00"
    "\x00\x00\xb9\x10\xf2\x60",
    50);
// This stream holds the same text in a compressed chunk, followed by padding and an uncompressed
// chunk.
const std::string snappy_packed(
    "\xff\x06\x00\x00\x73\x4e\x61\x50\x70\x59\x00\x10\x00\x00\xeb\x91\xa2\x0c\x12\x14\x68\x65"
    "\x6c\x6c\x6f\x20\x1d\x06\x00\x0a\xfe\x02\x00\x00\x00\x00\x01\x16\x00\x00\xeb\x91\xa2\x0c"
    "\x68\x65\x6c\x6c\x6f\x20\x68\x65\x6c\x6c\x6f\x20\x68\x65\x6c\x6c\x6f\x0a",
    62);

}  // namespace

TEST_CASE(
    "unpack: the compression format is taken from the HTTP header or detected from the body's "
    "first bytes") {
  CHECK(packing_of("", "a line").empty());
  CHECK(packing_of("Identity", "a line").empty());
  CHECK(packing_of("GZIP", "a line") == "gzip");
  CHECK(packing_of("", gzipped) == "gzip");
  CHECK(packing_of("", "\x28\xb5\x2f\xfd") == "zstd");
  CHECK(packing_of("", lz4_packed) == "lz4");
  CHECK(packing_of("", snappy_packed) == "snappy");
  CHECK(packing_of("gzip,deflate", "\x78\x9c") == "deflate");
  CHECK(packing_of("gzip", "\x78\x01") == "deflate");
  CHECK(packing_of("deflate", gzipped) == "gzip");
  CHECK(packing_of("br", gzipped) == "br");
}

TEST_CASE("unpack: gzip, zlib and raw deflate data is decompressed, and other data is rejected") {
  CHECK(unpack("gzip", gzipped, 100).value() == unpacked);
  const std::string bare = gzipped.substr(10, 11);
  CHECK(unpack("deflate", bare, 100).value() == unpacked);
  const std::string whole = "\x78\x9c" + bare + std::string("\x40\xb5\x06\x87", 4);
  CHECK(unpack("Deflate", whole, 100).value() == unpacked);
  CHECK(unpack("zlib", whole, 100).value() == unpacked);
  CHECK(unpack("br", "x", 10).error().code == errc::not_found);
  CHECK(unpack("gzip", "x", 10).error().code == errc::invalid);
  CHECK(unpack("deflate", "", 10).error().code == errc::invalid);
  for (std::size_t cut = 1; cut < gzipped.size(); ++cut) {
    CHECK_FALSE(unpack("gzip", gzipped.substr(0, cut), 100));
  }
}

TEST_CASE("unpack: lz4 and snappy are decoded, both framed and as a single block") {
  const std::string twice = std::string(unpacked) + std::string(unpacked);
  CHECK(unpack("lz4", lz4_packed, 100).value() == twice);
  const std::string skipped("\x50\x2a\x4d\x18\x02\x00\x00\x00zz", 10);
  CHECK(unpack("lz4", skipped + lz4_packed + lz4_packed, 100).value() == twice + twice);
  CHECK(unpack("snappy", snappy_packed, 100).value() == twice);
  CHECK(unpack("x-snappy-framed", snappy_packed, 100).value() == twice);
  const std::string block = snappy_packed.substr(18, 12);
  CHECK(unpack("snappy", block, 100).value() == unpacked);
  CHECK(unpack("lz4", lz4_packed, 30).error().code == errc::no_space);
  CHECK(unpack("snappy", snappy_packed, 30).error().code == errc::no_space);
}

TEST_CASE("unpack: truncated or damaged lz4 and snappy data is rejected") {
  for (const auto& [name, packed] : {std::pair("lz4", lz4_packed), {"snappy", snappy_packed}}) {
    for (std::size_t i = 0; i < packed.size(); ++i) {
      INFO(name << " " << i);
      std::string damaged = packed;
      damaged[i] = static_cast<char>(damaged[i] ^ 0x44);
      // Damage to the padding is harmless, even if it shortens the padding by one byte or turns it
      // into a skippable chunk.
      const bool padding = name == std::string("snappy") && i >= 30 && i < 36;
      if (!padding) CHECK_FALSE(unpack(name, damaged, 1000));
      const bool between = name == std::string("snappy") && (i == 10 || i == 30 || i == 36);
      if (!between) CHECK_FALSE(unpack(name, packed.substr(0, i), 1000));
    }
  }
}

TEST_CASE("unpack: decompression respects both the size limit and the shared memory budget") {
  CHECK(unpack("gzip", gzipped, 10).error().code == errc::no_space);
  std::atomic<std::uint64_t> all = 0;
  {
    memory_reservation one(all, 100'000);
    CHECK(unpack("gzip", gzipped, 1'000'000, &one));
    memory_reservation other(all, 100'000);
    CHECK(unpack("gzip", gzipped, 1'000'000, &other).error().code == errc::busy);
  }
  CHECK(all == 0);
}

TEST_CASE("unpack: a body of the maximum size is accepted, however well it is compressed") {
  // Each of these zstd blocks repeats one byte 128 Ki times, and an empty block ends the frame.
  constexpr std::size_t blocks = 80, size = blocks * 128 * 1024;
  std::string frame("\x28\xb5\x2f\xfd\x00\x38", 6);
  for (std::size_t i = 0; i < blocks; ++i) frame.append("\x02\x00\x10x", 4);
  frame.append("\x01\x00\x00", 3);
  std::atomic<std::uint64_t> all = 0;
  memory_reservation smallest_budget(all, size);
  const auto text = unpack("zstd", frame, size, &smallest_budget);
  REQUIRE(text);
  CHECK(text->size() == size);
  CHECK(unpack("zstd", frame, size - 1).error().code == errc::no_space);
}

}  // namespace oklog::intake
