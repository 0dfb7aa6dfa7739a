#include "cmd/oklog/query/stream_status.h"

#include <catch2/catch.hpp>

using oklog::cmd::stream_status;

TEST_CASE("stream_status: what a stream says of itself is told from its records, also as JSON",
          "[cmd]") {
  stream_status said("stream");
  CHECK(said.take(""));
  CHECK(said.take(R"({"coverage":"full","missing":[]})"));
  CHECK_FALSE(said.take(R"({"ulid":"01KAHX3V5Q8N9T1ZP6V2S4M7KC","line":"x"})"));
  CHECK_FALSE(said.take("01KAHX3V5Q8N9T1ZP6V2S4M7KC {not a summary}"));
}
