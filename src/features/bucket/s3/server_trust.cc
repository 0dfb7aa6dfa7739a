#include "features/bucket/s3/server_trust.h"

#include "oklog/env/tls.h"

namespace oklog::bucket {
namespace {

constexpr std::uint64_t authority_file_bytes_max = std::uint64_t{4} << 20;

result<std::shared_ptr<const env::tls_keys>> read_authorities(env::filesystem& fs,
                                                              const std::string& ca) {
  env::tls_texts pem;
  pem.and_system = true;
  if (!ca.empty()) {
    TRY_LET(pem.ca, env::read_given_file(fs, ca, authority_file_bytes_max));
  }
  return env::read_tls_keys(pem);
}

}  // namespace

env::awaitable<result<>> server_trust::open(env::environment env, std::string ca) {
  if (keys_ && !stale_) co_return result<>{};
  auto keys = co_await env::offload(env.loop, [&] { return read_authorities(env.fs, ca); });
  if (!keys) co_return fail(errc::invalid, keys.error().what);
  keys_ = std::move(*keys);
  stale_ = false;
  co_return result<>{};
}

std::optional<env::tls_start> server_trust::tls(const env::address& to) {
  if (!to.tls || !keys_) return std::nullopt;
  // Errors must not suggest -tls.ca, because that flag also controls who may connect to a node.
  return env::tls_start{keys_, to.host, "-bucket.ca"};
}

}  // namespace oklog::bucket
