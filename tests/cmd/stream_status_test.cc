#include "cmd/oklog/query/stream_status.h"

#include <catch2/catch.hpp>

#include "cmd/oklog/flags.h"

using oklog::cmd::stream_status;

TEST_CASE("stream_status: what a stream says of itself is told from its records, also as JSON",
          "[cmd]") {
  stream_status said("stream");
  CHECK(said.take(""));
  CHECK(said.take(R"({"coverage":"full","missing":[]})"));
  CHECK_FALSE(said.take(R"({"ulid":"01KAHX3V5Q8N9T1ZP6V2S4M7KC","line":"x"})"));
  CHECK_FALSE(said.take("01KAHX3V5Q8N9T1ZP6V2S4M7KC {not a summary}"));
}

TEST_CASE("K45: a command reports a gap that replaces another, and remembers where it starts",
          "[cmd]") {
  const auto summary_with = [](const std::string& sentence, std::uint64_t from_ms) {
    oklog::coverage covered;
    covered.add_missing(
        {.kind = oklog::gap_kind::node_failed, .text = sentence, .from_ms = from_ms});
    return to_json(covered, {});
  };
  const oklog::cmd::captured_messages messages;
  stream_status said("stream");
  CHECK(said.take(summary_with("first gap", 1000)));
  CHECK(messages.last().ends_with("first gap"));
  CHECK(said.take(summary_with("second gap", 2000)));
  CHECK(messages.last().ends_with("second gap"));
  CHECK(said.take_gap_start() == oklog::ulid::lowest(2000));
  CHECK(said.take(summary_with("second gap", 2000)));
  CHECK(said.take(R"({"coverage":"full","missing":[]})"));
  CHECK_FALSE(said.take_gap_start());
}
