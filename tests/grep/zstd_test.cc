#include <zstd.h>

#include <catch2/catch.hpp>
#include <fstream>
#include <sstream>

#include "oklog/base/bytes.h"
#include "oklog/grep/decoders.h"
#include "source_path.h"

using namespace oklog;
using namespace oklog::grep;

namespace {

class trickle final : public byte_input {
 public:
  trickle(std::string_view bytes, std::size_t step) : rest_(bytes), step_(step) {}
  result<std::size_t> read(char* out, std::size_t size) override {
    const std::size_t n = rest_.copy(out, std::min(size, step_));
    rest_.remove_prefix(n);
    return n;
  }

 private:
  std::string_view rest_;
  std::size_t step_;
};

struct decoded_stream {
  std::string text;
  std::string failure;
};

// Decodes `bytes`, feeding and reading `step` bytes at a time.
decoded_stream decode_zstd(std::string_view bytes, std::size_t step = 4096,
                           columnar_blocks columnar = columnar_blocks::decode) {
  const auto decoder = make_zstd_decoder(std::make_unique<trickle>(bytes, step), columnar);
  decoded_stream d;
  std::string piece(step, '\0');
  while (true) {
    const auto n = decoder->read(piece.data(), piece.size());
    if (!n) d.failure = n.error().what;
    if (!n || *n == 0) return d;
    d.text.append(piece, 0, *n);
  }
}

std::string text_frame(std::string_view text) {
  std::string out(ZSTD_compressBound(text.size()), '\0');
  out.resize(ZSTD_compress(out.data(), out.size(), text.data(), text.size(), 1));
  return out;
}

std::string skippable_frame(std::uint32_t magic, std::string_view payload) {
  std::string out;
  put_int(out, magic);
  put_int(out, static_cast<std::uint32_t>(payload.size()));
  return out.append(payload);
}

std::string golden_bytes(const std::string& name) {
  std::stringstream bytes;
  bytes << std::ifstream(source_path("tests/data/golden/") + name, std::ios::binary).rdbuf();
  REQUIRE_FALSE(bytes.str().empty());
  return bytes.str();
}

struct columnar_sample {
  std::string header = skippable_frame(0x184D2A50, "OKBK and more");
  std::string frames = golden_bytes("columns-v1-optional.okco");
  std::string text = golden_bytes("columns-v1-optional.txt");
};

}  // namespace

TEST_CASE("zstd: columnar blocks decode to their lines regardless of the chunk size", "[grep]") {
  const columnar_sample s;
  const std::string block = s.header + s.frames;
  const std::string file = text_frame("a\n") + block + s.header + text_frame("b\n") + block + block;
  for (const std::size_t step : {1UL, 5UL, 1000UL, file.size()}) {
    const decoded_stream d = decode_zstd(file, step);
    CHECK(d.failure.empty());
    CHECK(d.text == "a\n" + s.text + "b\n" + s.text + s.text);
  }
}

TEST_CASE("zstd: skippable frames from other programs are skipped, even with oklog's magic number",
          "[grep]") {
  for (const std::uint32_t magic : {0x184D2A50U, 0x184D2A52U, 0x184D2A5FU}) {
    for (const char* payload : {"", "OK", "OKC", "seek table"}) {
      const std::string other = skippable_frame(magic, payload);
      std::string file = other;
      file.append(other).append(text_frame("a\n")).append(other);
      const decoded_stream d = decode_zstd(file, 3);
      CHECK(d.failure.empty());
      CHECK(d.text == "a\n");
    }
  }
}

TEST_CASE("zstd: a truncated columnar block causes an error after the preceding text is returned",
          "[grep]") {
  const columnar_sample s;
  const std::string before = text_frame("a\n") + s.header;
  for (std::size_t size = 1; size < s.frames.size(); ++size) {
    const decoded_stream d = decode_zstd(before + s.frames.substr(0, size));
    CAPTURE(size);
    CHECK((d.text == "a\n" && !d.failure.empty()));
  }
}

TEST_CASE(
    "zstd: a corrupted columnar block either decodes to the correct text or fails without output",
    "[grep]") {
  const columnar_sample s;
  for (std::size_t bit = 0; bit < 8 * (s.header.size() + 40); ++bit) {
    std::string file = s.header + s.frames;
    file[bit / 8] = static_cast<char>(file[bit / 8] ^ (1 << (bit % 8)));
    const decoded_stream d = decode_zstd(file);
    CAPTURE(bit);
    CHECK(d.text == (d.failure.empty() ? s.text : ""));
  }
}

TEST_CASE("zstd: a columnar block with an impossible size is rejected immediately", "[grep]") {
  std::string frames = columnar_sample().frames;
  set_int(frames.data() + 4, std::uint32_t{0xfffffff0});
  CHECK(decode_zstd(frames).failure == "a columnar block is too large");
}

TEST_CASE("zstd: the decoder can be configured to reject columnar blocks", "[grep]") {
  const decoded_stream d = decode_zstd(columnar_sample().frames, 4096, columnar_blocks::refuse);
  CHECK(d.text.empty());
  CHECK_THAT(d.failure, Catch::Contains("oklog cat"));
}
