#include "oklog/session/losses.h"

#include <catch2/catch.hpp>

#include "oklog/base/prng.h"
#include "oklog/session/client.h"
#include "oklog/session/server.h"

namespace oklog::session::losses_tests {
namespace {

std::string random_name(prng& random, std::uint64_t size_max) {
  constexpr std::string_view letters = "ab/ \"\\\n\t{}%";
  std::string text(random.below(size_max), ' ');
  for (char& c : text) c = letters[random.below(letters.size())];
  return text;
}

losses random_losses(prng& random, std::uint64_t count, std::uint64_t size_max) {
  losses l{"a" + random_name(random, 50), random_name(random, 50), "web", {}};
  for (std::uint64_t i = 0; i < count; ++i) {
    loss::entry& e = l.entries.emplace_back();
    e.code = "spool_full";
    e.subject = random_name(random, size_max);
    e.values["reason"] = random_name(random, size_max);
    e.id = random.next();
    e.lines = random.next();
    e.from = e.began = from_unix_ms(static_cast<std::int64_t>(random.below(1ULL << 41)));
    e.to = e.last = e.from + std::chrono::seconds(random.below(1000));
    e.ongoing = random.chance(1, 2);
  }
  return l;
}

// Returns the events that follow the greeting, when `bytes` arrives in pieces of size `step`.
std::vector<server::event> events_in(const std::string& bytes, std::size_t step) {
  const std::string all = "OKLOG/2 enc=blocks\n" + bytes;
  server s;
  std::vector<server::event> events;
  for (std::size_t at = 0; at < all.size(); at += step) {
    std::string_view piece = std::string_view(all).substr(at, step);
    while (auto e = s.next(piece)) events.push_back(std::move(*e));
  }
  events.erase(events.begin());
  return events;
}

}  // namespace

TEST_CASE("losses: a message survives any splitting, and does not disturb the block numbers",
          "[session]") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    prng random(seed);
    const std::string message = format(random_losses(random, random.below(6), 80));
    const auto events = events_in(message + "BLOCK 1\nx", 1 + random.below(300));
    REQUIRE(events.size() == 2);
    CHECK(format(std::get<losses>(events[0])) == message);
    CHECK(std::get<server::block>(events[1]).n == 1);
    CHECK(std::get<server::block>(events[1]).bytes == "x");
  }
}

TEST_CASE("losses: a damaged message is either parsed or refused", "[session]") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    INFO("seed " << seed);
    prng random(seed);
    std::string message = format(random_losses(random, 2, 10));
    const std::size_t body = message.find('\n') + 1;
    message[body + random.below(message.size() - body)] = static_cast<char>(random.next());
    const auto events = events_in(message, message.size());
    REQUIRE(events.size() == 1);
    CHECK(
        (std::holds_alternative<losses>(events[0]) || std::holds_alternative<refusal>(events[0])));
  }
}

TEST_CASE("losses: an agent omits the entries that exceed the limits", "[session]") {
  prng random(1);
  const losses all = random_losses(random, 2 * losses_max, GENERATE(2U, 2000U));
  const auto events = events_in(format(all), 4096);
  REQUIRE(events.size() == 1);
  const auto& kept = std::get<losses>(events[0]).entries;
  REQUIRE(kept.size() >= 50);
  CHECK(kept.size() <= losses_max);
  CHECK(kept.back().id == all.entries[kept.size() - 1].id);
}

TEST_CASE("losses: an ingester refuses a message without a valid size or an agent", "[session]") {
  for (const char* wrong : {"LOSSES\n", "LOSSES 0\n", "LOSSES 262145\n", "LOSSES 2\n{}"}) {
    INFO(wrong);
    const auto events = events_in(wrong, 100);
    REQUIRE(events.size() == 1);
    CHECK(std::holds_alternative<refusal>(events[0]));
  }
}

TEST_CASE("losses: an agent sends them only to ingesters that support them", "[session]") {
  const bool supported = GENERATE(false, true);
  welcome current;
  current.hears_losses = true;
  client c({});
  c.feed(supported ? format(current) : "OK window=10 held=1\n");
  REQUIRE(c.next());
  std::string out;
  c.tell(out, losses{"web7", "web7", "", {}});
  CHECK(out.starts_with("LOSSES ") == supported);
}

}  // namespace oklog::session::losses_tests
