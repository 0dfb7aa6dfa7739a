#include "oklog/access/node_proof.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "oklog/access/digest.h"
#include "oklog/base/assert.h"
#include "oklog/base/text.h"

namespace oklog::access {
namespace {

constexpr std::string_view version = "1";
constexpr std::int64_t unix_ms_max = 9'000'000'000'000;  // wall_time overflows in 2262.

// Returns the text to sign. The text is unambiguous because only its last field may contain spaces.
std::string signed_text(std::string_view head, const asked& what) {
  std::string text(head);
  text += ' ';
  text += format(what.receiver);
  text += ' ';
  text += what.method;
  text += ' ';
  text += what.target;
  return text;
}

std::string hex_number(std::uint64_t value) {
  std::array<char, 16> digits{};
  const auto done = std::to_chars(digits.data(), digits.data() + digits.size(), value, 16);
  return {digits.data(), done.ptr};
}

struct signed_proof {
  proof what;
  bytes32 signature;
};

std::optional<signed_proof> read_header(std::string_view header) {
  // The fields are the version, sender, time, nonce, body hash and signature.
  if (std::count(header.begin(), header.end(), ' ') != 5) return std::nullopt;
  const auto fields = split(header, ' ');
  if (fields[0] != version) return std::nullopt;
  const auto sender = parse_ulid(fields[1]);
  const auto at = parse_number<std::int64_t>(fields[2]);
  const auto nonce = parse_number<std::uint64_t>(fields[3], 16);
  const auto body = from_hex(fields[4]);
  const auto signature = from_hex(fields[5]);
  if (!sender || !at || *at < 0 || *at > unix_ms_max || !nonce || !body || !signature)
    return std::nullopt;
  return signed_proof{{*sender, from_unix_ms(*at), *nonce, *body}, *signature};
}

std::int64_t minute_of(wall_time t) {
  return std::chrono::floor<std::chrono::minutes>(t.time_since_epoch()).count();
}

}  // namespace

request_signing_keys::request_signing_keys(std::vector<bytes32> cluster_keys)
    : keys_(std::move(cluster_keys), "oklog: proof of a node, 1") {}

std::string prove(const request_signing_keys& keys, const asked& what, std::string_view body,
                  ulid sender, wall_time now, std::uint64_t nonce) {
  std::string head(version);
  head += ' ';
  head += format(sender);
  head += ' ';
  head += std::to_string(unix_ms(now));
  head += ' ';
  head += hex_number(nonce);
  head += ' ';
  head += to_hex(sha256(body));
  const bytes32 signature = keys.signing().sign(signed_text(head, what));
  return head + ' ' + to_hex(signature);
}

result<proof> check_proof(const request_signing_keys& keys, std::string_view header,
                          const asked& what, wall_time now) {
  const auto read = read_header(header);
  if (!read) return fail(errc::invalid, "the node's request signature is malformed");
  const std::string_view head = header.substr(0, header.rfind(' '));
  if (!keys.signing().is_right(signed_text(head, what), read->signature)) {
    return fail(errc::invalid,
                "the node's request signature is invalid, because it has a different keyring or "
                "the request was meant for another node");
  }
  const duration apart = now > read->what.at ? now - read->what.at : read->what.at - now;
  if (apart > proof_age_max) {
    return fail(
        errc::timeout,
        "the node's request signature is too old or too new, because the two nodes' clocks are " +
            format_duration(std::chrono::floor<std::chrono::seconds>(apart)) + " apart");
  }
  return read->what;
}

bool is_body(const proof& p, std::string_view body) {
  return same(p.body, sha256(body));
}

bool replay_cache::take(const proof& p, wall_time now) {
  const std::int64_t oldest = minute_of(now - proof_age_max);
  while (!by_minute_.empty() && (by_minute_.begin()->first < oldest || size_ >= proofs_max)) {
    size_ -= by_minute_.begin()->second.size();
    by_minute_.erase(by_minute_.begin());
  }
  const bool first = by_minute_[minute_of(p.at)].insert(p.nonce).second;
  if (first) ++size_;
  return first;
}

}  // namespace oklog::access
