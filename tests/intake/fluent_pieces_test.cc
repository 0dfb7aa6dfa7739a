#include "oklog/intake/fluent_pieces.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "input/packed.h"
#include "intake/packed.h"
#include "intake/taken.h"
#include "oklog/base/prng.h"

// This file needs its own namespace for its short names, because test files are compiled together.
namespace oklog::intake::fluent_piece_tests {
namespace {

using packed::array;
using packed::event_time;
using packed::map;
using packed::text;
using texts = std::vector<std::string>;

constexpr std::uint64_t now_seconds = test_now_ms / 1000;

std::string entry(std::string_view line, std::uint64_t seconds = now_seconds,
                  std::uint64_t ns = 0) {
  return array({event_time(seconds, ns), map({text("log"), text(line)})});
}

// `entries` must outlive the result.
fluent_message chunk_of(const std::string& entries, std::string packing = "") {
  fluent_message m;
  m.is = fluent_message::mode::packed;
  m.entries = entries;
  m.packing = std::move(packing);
  m.chunk = "backlog";
  return m;
}

struct stored_chunk {
  texts lines;
  std::vector<ulid> ids;
  std::set<std::string> labels;
  std::uint64_t refused = 0;

  void add(delivery& from) {
    refused += from.refused();
    for (taken_record& r : take_all(from)) {
      lines.push_back(std::move(r.text));
      ids.push_back(r.id);
      labels.insert(r.labels);
    }
  }
};

stored_chunk in_pieces(const fluent_message& m, const fluent_piece_limits& limits) {
  stored_chunk out;
  for (fluent_pieces pieces(m, limits); !pieces.at_end();) {
    delivery piece(test_terms());
    piece.set_key(m.chunk);
    pieces.decode_next({}, piece);
    out.add(piece);
  }
  return out;
}

result<> check_pieces(const fluent_message& m, const fluent_piece_limits& limits = {}) {
  for (fluent_pieces pieces(m, limits); !pieces.at_end();) {
    TRY(pieces.skip_next());
  }
  return {};
}

std::pair<fluent_decoding, stored_chunk> as_a_whole(const fluent_message& m) {
  delivery all(test_terms());
  all.set_key(m.chunk);
  fluent_sender from;
  const fluent_decoding outcome = decode_fluent(m, {}, from, all);
  stored_chunk out;
  out.add(all);
  return {outcome, out};
}

}  // namespace

TEST_CASE("fluent pieces: every storable entry gets a unique ID that is the same in a retry") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    prng random(seed);
    const fluent_piece_limits limits{
        .bytes = 1 + random.below(500), .entries = 1 + random.below(20), .entry_bytes = 1000};
    const std::uint64_t seconds = random.chance(1, 2) ? now_seconds : now_seconds - 86'400;
    const bool has_fractions = random.chance(1, 2);
    std::string entries;
    texts wanted;
    std::uint64_t invalid = 0;
    for (std::uint64_t i = 0; i < 100; ++i) {
      if (random.chance(1, 20)) {
        entries +=
            random.chance(1, 2) ? "\x07" : entry(std::string(1000 + random.below(600'000), 'x'));
        ++invalid;
        continue;
      }
      wanted.push_back(std::to_string(i) + std::string(random.below(100), '.'));
      entries += entry(wanted.back(), seconds, has_fractions ? 1 + i : 0);
    }
    const std::string compressed = input::packed(entries);
    const stored_chunk plain = in_pieces(chunk_of(entries), limits);
    CHECK(plain.lines == wanted);
    CHECK(plain.refused == invalid);
    CHECK(std::ranges::adjacent_find(plain.ids, std::greater_equal<>()) == plain.ids.end());
    CHECK(in_pieces(chunk_of(compressed, "gzip"), limits).ids == plain.ids);
  }
}

TEST_CASE("fluent pieces: split lines and OpenTelemetry groups continue in the next piece") {
  const auto part = [](std::string_view line, std::string_view last) {
    return array({event_time(now_seconds, 0), map({text("log"), text(line), text("partial_id"),
                                                   text("7d"), text("partial_last"), text(last)})});
  };
  const std::string entries =
      array({event_time(0xffffffff, 0), map({text("scope"), map({text("name"), text("cart")})})}) +
      part("one ", "false") + part("line", "true") + part("unfinished", "false");
  const stored_chunk stored = in_pieces(chunk_of(entries), {.entries = 1});
  CHECK(stored.lines == texts{"one line", "unfinished"});
  CHECK(stored.labels == std::set<std::string>{"host=10.0.0.1 otel.scope.name=cart"});
}

TEST_CASE("fluent pieces: a chunk that is too large after decompression fails with a remedy") {
  const std::string entries = entry("one") + entry("two");
  CHECK(check_pieces(chunk_of(entries), {.total_bytes = entries.size()}));
  const result<> checked = check_pieces(chunk_of(entries), {.total_bytes = entries.size() - 1});
  REQUIRE_FALSE(checked);
  CHECK_THAT(checked.error().what, Catch::Contains("chunk_limit_size"));
}

TEST_CASE("fluent pieces: damage makes a chunk unreadable unless it affects only the last entry") {
  const bool is_truncated = GENERATE(false, true);
  const std::uint64_t size = GENERATE(0U, 2U, 9U);
  CAPTURE(is_truncated, size);
  const std::string entries =
      entry("one") + (is_truncated ? entry("two").substr(0, 15) : "\xc1" + entry("two"));
  fluent_message m = chunk_of(entries);
  m.size = size;
  const bool is_readable = is_truncated && size <= 2;
  const auto [outcome, whole] = as_a_whole(m);
  CHECK((outcome == fluent_decoding::complete) == is_readable);
  CHECK(check_pieces(m).has_value() == is_readable);
  // A sender that wants no acknowledgement will not retry, so the readable entries are decoded.
  for (const stored_chunk& stored : {whole, in_pieces(m, {})}) {
    CHECK(stored.lines == texts{"one"});
    CHECK(stored.refused == (size == 9 ? 8 : 1));
  }
}

TEST_CASE("fluent: a timestamp after the year 2106 is not mistaken for a group marker") {
  const std::string entries = array({text("2200-01-01T00:00:00Z"), map({text("log"), text("a")})});
  CHECK(as_a_whole(chunk_of(entries)).second.lines == texts{"a"});
}

TEST_CASE("fluent: compressed entries are recognised even if the option is missing") {
  const std::string message = array({text("t"), packed::bin(input::packed(entry("one")))});
  CHECK(as_a_whole(read_fluent(message).value()).second.lines == texts{"one"});
}

}  // namespace oklog::intake::fluent_piece_tests
