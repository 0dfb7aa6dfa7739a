#include "oklog/base/error_cause.h"

#include <catch2/catch.hpp>
#include <cerrno>

namespace oklog {

TEST_CASE("error cause: the line and the key survive added context and hints", "[base]") {
  error e = at_line(3, invalid_key("inputs[0].start", "expected end"));
  e = with_hint(with_context("agent.yaml", e), ". Try end");
  CHECK(e.what == "agent.yaml: line 3: inputs[0].start: expected end. Try end");
  CHECK(error_position_of(e).line == 3);
  CHECK(error_position_of(e).key == "inputs[0].start");
  CHECK(message_without_line(e) == "inputs[0].start: expected end. Try end");
  CHECK(message_without_key(e) == "expected end. Try end");
}

TEST_CASE("error cause: a message that only resembles a position has none", "[base]") {
  const error e = fail(errc::invalid, "line 7: over: Connection refused");
  CHECK(error_position_of(e).line == 0);
  CHECK(error_position_of(e).key.empty());
  CHECK(message_without_line(e) == e.what);
  CHECK(message_without_key(e) == e.what);
  CHECK(system_error_of(e) == 0);
}

TEST_CASE("error cause: a code keeps the errno, and does not change other copies", "[base]") {
  const error original = with_system_error(fail(errc::io, "cannot write"), EROFS);
  const error coded = with_cause(original, {"example"});
  CHECK(has_cause(coded, "example"));
  CHECK(system_error_of(coded) == EROFS);
  CHECK_FALSE(has_cause(original, "example"));
}

TEST_CASE("error cause: a client restores the key from the values that a node sends", "[base]") {
  const error sent = with_position_in_values(invalid_key("more_than", "expected a number"));
  REQUIRE(has_cause(sent, causes::invalid_value));
  const error received = with_position_from_values(
      with_cause(fail(errc::invalid, "reworded"), {sent.cause->code, sent.cause->values, true}));
  CHECK(error_position_of(received).key == "more_than");
  CHECK(message_without_key(received) == "expected a number");
}

TEST_CASE("error cause: the first key that is blamed stays, and the message is kept", "[base]") {
  const error e = blame_key("notify", blame_key("settings", fail(errc::invalid, "no such host")));
  CHECK(error_position_of(e).key == "settings");
  CHECK(e.what == "no such host");
}

}  // namespace oklog
