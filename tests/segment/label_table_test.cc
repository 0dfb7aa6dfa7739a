#include <catch2/catch.hpp>

#include "oklog/base/prng.h"
#include "oklog/segment/block.h"

using namespace oklog;

namespace {

labels_ptr numbered(std::uint64_t n) {
  return std::make_shared<const label_set>(
      std::vector<label>{{"host", "web" + std::to_string(n % 7)},
                         {"source", "/var/log/containers/shop-" + std::to_string(n) + ".log"}});
}

batch lines_of(std::uint64_t streams) {
  batch b;
  for (std::uint64_t s = 0; s < streams; ++s) {
    b.add_lines(1'700'000'000'000 + s, s * 977 + 1, 1, b.topic_index("t"), "a line\n", 1);
  }
  return b;
}

void check_labels(const stream_labels& found, std::uint64_t streams) {
  REQUIRE(found.size() == streams);
  for (std::uint64_t s = 0; s < streams; ++s) {
    REQUIRE(found.find("", s * 977 + 1) != nullptr);
    REQUIRE(**found.find("", s * 977 + 1) == *numbered(s));
  }
}

}  // namespace

TEST_CASE("K31: a block's labels survive encoding and decoding, whether there are few or many",
          "[segment]") {
  for (const std::uint64_t streams : {1U, 3U, 1000U}) {
    batch b = lines_of(streams);
    for (std::uint64_t s = 0; s < streams; ++s) b.label("", s * 977 + 1, numbered(s));
    const encoded_block block = encode_block(b, block_compression_level);
    const auto all = decode_block(block.bytes);
    REQUIRE(all);
    check_labels(all->labels(), streams);
    const auto columns = decode_columns(block.bytes);
    REQUIRE(columns);
    check_labels(columns->labels, streams);
  }
}

TEST_CASE("labels: the labels of a thousand containers take only a few bytes each", "[segment]") {
  batch b = lines_of(1000);
  const std::size_t without = encode_block(b, block_compression_level).bytes.size();
  for (std::uint64_t s = 0; s < 1000; ++s) b.label("", s * 977 + 1, numbered(s));
  const std::size_t with = encode_block(b, block_compression_level).bytes.size();
  CHECK(with - without < std::size_t{1000} * 20);
}

TEST_CASE("labels: a block can be rebuilt without recompressing its text", "[segment]") {
  batch b = lines_of(3);
  const encoded_block plain = encode_block(b, block_compression_level);
  stream_labels labels;
  for (std::uint64_t s = 0; s < 3; ++s) labels.add(s * 977 + 1, numbered(s));
  const std::string_view text =
      std::string_view(plain.bytes).substr(plain.header.header_frame_bytes);
  const encoded_block made = encode_block_around(text, b, labels);
  CHECK(made.bytes == encode_block(b, block_compression_level, labels).bytes);
  const auto back = decode_block(made.bytes);
  REQUIRE(back);
  CHECK(back->text() == b.text());
  check_labels(back->labels(), 3);
}
