#include "oklog/api/ingest_client.h"

#include <array>

#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/ingest_api.h"

namespace oklog::api {
namespace {

constexpr std::uint64_t small_answer_max = 64 * 1024;
// A segment is flushed at 32 MiB of text; what compresses badly is a little larger than its text.
constexpr std::uint64_t segment_bytes_max = 64ULL * 1024 * 1024;

std::string url_of(const std::string& ingester, const char* path, std::string query = "") {
  return http::url_of(ingester, "/ingest/") + path + (query.empty() ? "" : "?" + query);
}

constexpr std::array<refusal_rule, 3> ingest_refusals{
    {{404, errc::not_found, "the ingester has no such segment"},
     {409, errc::conflict},
     {428, errc::conflict}}};
constexpr call_terms ingest_terms{.bytes_max = small_answer_max, .rules = ingest_refusals};

constexpr std::array<refusal_rule, 1> release_refusals{
    {{404, errc::not_found, "the ingester runs an older version"}}};
constexpr call_terms release_terms{.bytes_max = small_answer_max, .rules = release_refusals};

// Only a hint: 0 where there is none.
std::uint64_t announced_bytes(const http::client_response& answer) {
  return parse_number<std::uint64_t>(answer.header("X-Oklog-Bytes").value_or("")).value_or(0);
}

// Where it is none nothing is said: then the ingester is taken to hold anything.
void read_low_water(std::string_view text, ingest_client::wait_answer& into) {
  const auto low = take_low_water(text);
  if (!low || !text.starts_with('.')) return;
  const auto member = parse_ulid(text.substr(1));
  if (!member) return;
  into.low_water = *low;
  into.member = *member;
}

}  // namespace

ingest_client::ingest_client(env::environment env)
    : client_(env, peer_timeouts(next_wait_max + std::chrono::seconds(5))) {}

env::awaitable<result<ingest_client::wait_answer>> ingest_client::waiting(
    std::string ingester, duration wait, ulid store, std::uint64_t run, cluster::low_water heard) {
  std::string url = url_of(ingester, "waiting",
                           "wait=" + format_duration(wait) + "&store=" + format(store) +
                               "&run=" + std::to_string(run) + "&heard=" + to_text(heard));
  const call_terms terms{.also = 404, .rules = ingest_refusals};
  CO_TRY_LET(auto answer, co_await open_call(client_, get_request(std::move(url)), terms));
  CO_TRY(co_await answer.read_all(small_answer_max));
  wait_answer said;
  said.some = answer.status() == 200;
  const std::string_view segments = answer.header("X-Oklog-Waiting").value_or("");
  said.segments = parse_number<std::uint32_t>(segments).value_or(0);
  read_low_water(answer.header("X-Oklog-Low-Water").value_or(""), said);
  co_return said;
}

env::awaitable<result<>> ingest_client::release(std::string ingester, ulid store,
                                                std::uint64_t run) {
  std::string url =
      url_of(ingester, "release", "store=" + format(store) + "&run=" + std::to_string(run));
  CO_TRY(co_await call(client_, post_request(std::move(url)), release_terms));
  co_return result<>{};
}

env::awaitable<result<std::string>> ingest_client::next(std::string ingester, duration wait) {
  std::string url =
      url_of(ingester, "next",
             "wait=" + format_duration(wait) + "&reads=" + std::to_string(cluster::all_formats));
  co_return co_await call(client_, get_request(std::move(url)), ingest_terms);
}

env::awaitable<result<ingest_client::segment_bytes>> ingest_client::read(std::string ingester,
                                                                         std::string id) {
  std::string url = url_of(ingester, "read", "id=" + http::percent_encode(id));
  CO_TRY_LET(auto answer, co_await open_call(client_, get_request(std::move(url)), ingest_terms));
  const auto announced = parse_hash128(answer.header("X-Oklog-Hash").value_or(""));
  if (!announced) co_return fail(errc::corruption, "the ingester did not send the segment's hash");
  segment_bytes got;
  got.hash = *announced;
  got.awaited = answer.header("X-Oklog-Awaited").has_value();
  const std::uint64_t expected = announced_bytes(answer);
  CO_TRY_LET(got.bytes, co_await answer.read_all(segment_bytes_max, expected));
  if (xxh3_128(got.bytes) != got.hash) {
    co_return fail(errc::corruption,
                   "the received segment does not match the hash that the ingester sent");
  }
  co_return std::move(got);
}

env::awaitable<result<>> ingest_client::commit(std::string ingester, std::string id, hash128 hash,
                                               std::vector<ulid> stores, bool damaged) {
  std::string url = url_of(ingester, "commit",
                           "id=" + http::percent_encode(id) + "&hash=" + to_hex(hash) +
                               "&stores=" + format_ids(stores) + (damaged ? "&damaged=1" : ""));
  CO_TRY(co_await call(client_, post_request(std::move(url)), ingest_terms));
  co_return result<>{};
}

env::awaitable<result<>> ingest_client::failed(std::string ingester, std::string id) {
  std::string url = url_of(ingester, "failed", "id=" + http::percent_encode(id));
  CO_TRY(co_await call(client_, post_request(std::move(url)), ingest_terms));
  co_return result<>{};
}

env::awaitable<result<>> ingest_client::renew(std::string ingester, std::string id) {
  std::string url = url_of(ingester, "renew", "id=" + http::percent_encode(id));
  CO_TRY(co_await call(client_, post_request(std::move(url)), ingest_terms));
  co_return result<>{};
}

}  // namespace oklog::api
