#include "oklog/base/state_checksum.h"

#include <catch2/catch.hpp>

#include "oklog/base/json.h"
#include "oklog/base/prng.h"

namespace oklog {
namespace {

TEST_CASE("state checksum: the key is the only difference that an older version sees") {
  const std::string text = GENERATE("{}", "{}\n", "{\"a\":1}\n", "{\n \"id\": \"x\"\n}\n");
  const std::string file = with_checksum(text);
  CHECK(verify_checksum(file)->json == text);
  CHECK(verify_checksum(file)->verified);
  json object = parse_json(file);
  REQUIRE(object.erase("checksum") == 1);
  CHECK(object == parse_json(text));
}

TEST_CASE("state checksum: a file without the key opens, even if a nested key has that name") {
  const std::string text = R"({"rules":{"checksum":"xxh3:0"}})";
  CHECK(verify_checksum(text)->json == text);
  CHECK_FALSE(verify_checksum(text)->verified);
}

TEST_CASE("state checksum: every flipped bit and truncation is noticed, also in the key's name") {
  const std::string file = with_checksum("{\"cutoff\":494000,\"q\":\"OutOfMemory\"}\n");
  for (std::size_t at = 0; at < file.size(); ++at) {
    INFO("byte " << at);
    CHECK_FALSE(verify_checksum(file.substr(0, at)));
    CHECK_FALSE(verify_checksum(file.substr(0, at) + std::string(file.size() - at, '\0')));
    for (int bit = 0; bit < 8; ++bit) {
      std::string damaged = file;
      damaged[at] = static_cast<char>(damaged[at] ^ (1 << bit));
      CHECK_FALSE(verify_checksum(damaged));
    }
  }
}

TEST_CASE("state checksum: a file with a random run of bytes replaced is rejected") {
  const std::string file = with_checksum("{\"cutoff\":494000,\"q\":\"OutOfMemory\"}\n");
  prng random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string run(random.below(12), '\0');
    for (char& c : run) c = static_cast<char>(' ' + random.below(95));
    std::string damaged = file;
    damaged.replace(random.below(file.size()), run.size(), run);
    INFO(damaged);
    REQUIRE(verify_checksum(damaged).has_value() == (damaged == file));
  }
}

}  // namespace
}  // namespace oklog
