// Fuzzes single sign-on tokens, an issuer's configuration, key set and OAuth responses, sign-in
// cookies, and the responses that carry an IAM role's keys. The first byte selects the parser.
#include <openssl/ec.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <memory>

#include "features/bucket/s3/pod_role.h"
#include "features/signon/issuer_keys.h"
#include "features/signon/node/cookie_jar.h"
#include "features/signon/node/signed_token.h"
#include "features/signon/provider.h"
#include "oklog/base/assert.h"
#include "oklog/base/base64.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace {

using namespace oklog;

constexpr wall_time now{std::chrono::seconds(1'800'000'000)};
constexpr std::size_t coordinate_bytes = 32;

std::string encoded(std::string_view bytes) {
  std::string text;
  append_base64(text, bytes);
  return text;
}

// Signs whatever the fuzzer writes, because mutations cannot produce a valid signature.
class test_issuer {
 public:
  test_issuer() {
    std::array<unsigned char, 1 + 2 * coordinate_bytes> point{};
    std::size_t size = 0;
    EVP_PKEY_get_octet_string_param(key_.get(), "pub", point.data(), point.size(), &size);
    const std::string both(point.begin() + 1, point.end());
    const json jwk{{"kty", "EC"},
                   {"crv", "P-256"},
                   {"kid", "k1"},
                   {"x", encoded(both.substr(0, coordinate_bytes))},
                   {"y", encoded(both.substr(coordinate_bytes))}};
    keys_ = *signon::key_set::parse(R"({"keys":[)" + json_text(jwk) + "]}");
    ASSERT(!keys_.empty(), "the issuer's key is accepted");
  }

  const signon::key_set& keys() const { return keys_; }

  std::string sign(const std::string& text) const {
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(),
                                                                     EVP_MD_CTX_free);
    std::array<unsigned char, 3 * coordinate_bytes> der{};
    std::size_t size = der.size();
    EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key_.get());
    EVP_DigestSign(context.get(), der.data(), &size,
                   reinterpret_cast<const unsigned char*>(text.data()), text.size());
    const unsigned char* from = der.data();
    const std::unique_ptr<ECDSA_SIG, void (*)(ECDSA_SIG*)> pair(
        d2i_ECDSA_SIG(nullptr, &from, static_cast<long>(size)), ECDSA_SIG_free);
    std::array<unsigned char, 2 * coordinate_bytes> raw{};
    BN_bn2binpad(ECDSA_SIG_get0_r(pair.get()), raw.data(), coordinate_bytes);
    BN_bn2binpad(ECDSA_SIG_get0_s(pair.get()), &raw[coordinate_bytes], coordinate_bytes);
    return encoded(std::string(raw.begin(), raw.end()));
  }

 private:
  std::shared_ptr<EVP_PKEY> key_{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free};
  signon::key_set keys_;
};

bool admits(std::string_view token, const signon::key_set& keys) {
  const node::oidc_options expected{
      "https://id.example", "oklog, logs", "realm.roles", "", "oklog", "", "", "", ""};
  const auto verdict = signon::check_token(token, keys, expected, now);
  const auto user = signon::check_id_token(token, keys, expected, {"nonce", ""}, now);
  ASSERT(!user || verdict.index() == 0, "a sign-in accepts only tokens that a request could use");
  const auto* const who = std::get_if<access::person>(&verdict);
  if (who == nullptr) return false;
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  ASSERT(!who->name.empty() && who->name.size() < 256, "the name has a valid length");
  ASSERT(std::ranges::none_of(who->name, is_control), "the name has no control characters");
  ASSERT(who->until > now, "the token has not expired");
  return true;
}

// The text is a JSON header on one line, followed by the claims.
void check_signed_claims(std::string_view text) {
  static const test_issuer issuer;
  const std::string header = encoded(take_until(text, '\n')) + ".";
  const std::string body = header + encoded(text);
  const std::string signature = "." + issuer.sign(body);
  if (!admits(body + signature, issuer.keys())) return;
  const json claims = parse_json(text);
  ASSERT(text_in(claims, "iss") == "https://id.example", "the issuer is the expected one");
  ASSERT(!admits(body + ".", issuer.keys()), "an unsigned token is rejected");
  const std::string changed = header + encoded(std::string(text) + " ");
  ASSERT(!admits(changed + signature, issuer.keys()), "a modified token is rejected");
}

// The text is a token on one line, followed by a key set.
void check_key_set(std::string_view text) {
  const std::string_view token = take_until(text, '\n');
  ASSERT(!admits(token, {}), "an empty key set admits nobody");
  if (const auto keys = signon::key_set::parse(text)) admits(token, *keys);
}

void check_oauth_response(std::string_view body) {
  for (const unsigned status : {200U, 400U}) {
    const auto response = signon::parse_oauth_response(status, body, {{"code", "hush-hush"}});
    if (response) continue;
    const std::string& message = response.error().message;
    ASSERT(message.find("hush-hush") == message.npos, "the error does not contain the code");
    ASSERT(message.find('\n') == message.npos && !hides_controls(message), "it is a single line");
  }
}

void check_cookies(std::string_view header) {
  const std::vector<access::bytes32> keys(2);
  const signon::cookie_jar jar(keys, "client", "http://localhost");
  http::request r;
  r.headers.push_back({"Cookie", std::string(header)});
  ASSERT(!jar.session_in(r, now), "a session cannot be forged");
  ASSERT(!jar.attempt_in(r, "state", now), "an attempt cannot be forged");
}

void check_discovery(std::string_view text) {
  if (const auto endpoints = signon::parse_endpoints(text, "https://id.example")) {
    ASSERT(endpoints->token.starts_with("https://"), "tokens are requested over HTTPS");
  }
  const auto url = signon::address_of_keys(text, "https://id.example");
  if (url) {
    ASSERT(url->starts_with("https://"), "the keys of an HTTPS issuer are fetched over HTTPS");
  } else {
    ASSERT(!hides_controls(url.error().what), "the error has no control characters");
  }
}

void check_role_response(std::string_view body, bool web_identity) {
  constexpr std::string_view token = "hush-hush";
  bucket::pod_role role;
  if (web_identity) role.arn = "arn:aws:iam::1:role/logs";
  for (const unsigned status : {200U, 403U}) {
    const auto read = bucket::read_role_answer(role, token, status, body);
    if (read) {
      const std::string headers = read->keys.id + read->keys.token;
      ASSERT(status == 200 && !read->keys.id.empty() && !read->keys.secret.empty(), "both keys");
      ASSERT(headers.find_first_of("\r\n") == headers.npos, "the keys cannot inject a header");
    } else {
      const std::string& why = read.error().what;
      ASSERT(why.find(token) == why.npos, "the error does not contain the token");
      ASSERT(why.find('\n') == why.npos && !hides_controls(why), "the error is a single line");
    }
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  if (data[0] == 't') check_signed_claims(text);
  if (data[0] == 'd') check_discovery(text);
  if (data[0] == 'o') check_oauth_response(text);
  if (data[0] == 's') check_cookies(text);
  if (data[0] == 'k') check_key_set(text);
  if (data[0] == 'c' || data[0] == 'w') check_role_response(text, data[0] == 'w');
  return 0;
}
