#include "oklog/access/node_proof.h"

#include <catch2/catch.hpp>

namespace oklog::access {
namespace {

using namespace std::chrono_literals;

constexpr ulid store = ulid::make(1'800'000'000'000, 1, 1);
constexpr ulid ingester = ulid::make(1'800'000'000'000, 2, 1);
constexpr asked question{"POST", "/ingest/next?max=3", ingester};
const wall_time noon = from_unix_ms(1'800'000'000'000);

bytes32 key(std::uint8_t number) {
  bytes32 out;
  out.fill(number);
  return out;
}

std::string proved(const request_signing_keys& keys, std::uint64_t nonce = 7) {
  return prove(keys, question, "the body", store, noon, nonce);
}

}  // namespace

TEST_CASE(
    "a request signature identifies its sender and is valid only for the request that was signed") {
  const request_signing_keys keys({key(1)});
  const std::string header = proved(keys);
  const auto proof = check_proof(keys, header, question, noon);
  INFO(proof);
  REQUIRE(proof);
  CHECK(proof->sender == store);
  CHECK(proof->at == noon);
  CHECK(is_body(*proof, "the body"));
  CHECK_FALSE(is_body(*proof, "another"));
  CHECK_FALSE(is_body(*proof, ""));

  CHECK_FALSE(check_proof(keys, header, {"GET", question.target, ingester}, noon));
  CHECK_FALSE(check_proof(keys, header, {"POST", "/ingest/next?max=4", ingester}, noon));
  CHECK_FALSE(check_proof(keys, header, {"POST", question.target, store}, noon));
  CHECK_FALSE(check_proof(request_signing_keys({key(2)}), header, question, noon));
  CHECK_FALSE(check_proof(request_signing_keys(), header, question, noon));
}

TEST_CASE(
    "a request signature does not reveal the key, and changing any character invalidates it") {
  const request_signing_keys keys({key(0x41)});
  const std::string header = proved(keys);
  CHECK(header.find("AAAA") == header.npos);
  CHECK(header.find("4141") == header.npos);
  for (std::size_t i = 0; i < header.size(); ++i) {
    std::string changed = header;
    changed[i] = changed[i] == '5' ? '6' : '5';
    INFO(changed);
    CHECK_FALSE(check_proof(keys, changed, question, noon));
    CHECK_FALSE(check_proof(keys, header.substr(0, i), question, noon));
  }
  CHECK_FALSE(check_proof(keys, header + " ", question, noon));
  CHECK_FALSE(check_proof(keys, header + "0", question, noon));
}

TEST_CASE("a request signature tolerates five minutes of clock skew, but not eleven minutes") {
  const request_signing_keys keys({key(1)});
  const std::string header = proved(keys);
  for (const auto apart : {-5min, 0min, 5min})
    CHECK(check_proof(keys, header, question, noon + apart));
  for (const auto apart : {-11min, 11min, 60min * 24 * 365}) {
    const auto late = check_proof(keys, header, question, noon + apart);
    REQUIRE_FALSE(late);
    CHECK(late.error().code == errc::timeout);
    CHECK(late.error().what.find("clocks are") != std::string::npos);
  }
}

TEST_CASE("the keys that nodes sign requests with can be rotated without any request failing") {
  const bytes32 old_key = key(1);
  const bytes32 new_key = key(2);
  // A rotation adds the new key last, moves it to the front, and then removes the old key. Nodes at
  // adjacent steps must accept each other's signatures.
  const std::vector<request_signing_keys> steps{
      request_signing_keys({old_key}), request_signing_keys({old_key, new_key}),
      request_signing_keys({new_key, old_key}), request_signing_keys({new_key})};
  for (std::size_t i = 0; i + 1 < steps.size(); ++i) {
    CHECK(check_proof(steps[i], proved(steps[i + 1]), question, noon));
    CHECK(check_proof(steps[i + 1], proved(steps[i]), question, noon));
  }
  CHECK_FALSE(check_proof(steps.back(), proved(steps.front()), question, noon));
}

TEST_CASE("a request signature cannot be replayed while it is still valid") {
  const request_signing_keys keys({key(1)});
  replay_cache taken;
  const auto first = check_proof(keys, proved(keys, 1), question, noon);
  const auto second = check_proof(keys, proved(keys, 2), question, noon);
  CHECK(taken.take(*first, noon));
  CHECK(taken.take(*second, noon));
  CHECK_FALSE(taken.take(*first, noon));
  CHECK_FALSE(taken.take(*first, noon + proof_age_max));
  CHECK(taken.size() == 2);
  // The earlier signatures are forgotten because they have expired.
  proof later = *first;
  later.at = noon + 30min;
  CHECK(taken.take(later, noon + 30min));
  CHECK(taken.size() == 1);
}

TEST_CASE("a node keeps a limited number of request signatures for detecting replays") {
  replay_cache taken;
  proof p;
  for (std::size_t i = 0; i <= replay_cache::proofs_max; ++i) {
    p.at = noon + std::chrono::milliseconds(i);
    p.nonce = i;
    REQUIRE(taken.take(p, noon));
  }
  CHECK(taken.size() <= replay_cache::proofs_max);
  CHECK_FALSE(taken.take(p, noon));
}

}  // namespace oklog::access
