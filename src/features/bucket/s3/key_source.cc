#include "features/bucket/s3/key_source.h"

#include "features/bucket/s3/key_file.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/http/client.h"

namespace oklog::bucket {
namespace {

constexpr duration keys_kept = std::chrono::minutes(4);  // AWS offers new ones 5 minutes early
constexpr duration doubted_keys_kept = std::chrono::seconds(1);
constexpr duration metadata_wait = std::chrono::seconds(1);
constexpr std::uint64_t metadata_bytes_max = std::uint64_t{64} * 1024;

env::awaitable<result<std::string>> ask_metadata(http::client& by, http::client_request what) {
  what.anonymous = true;
  CO_TRY_LET(auto answer, co_await by.send(std::move(what)));
  if (answer.status() != 200) {
    co_return fail(errc::invalid, "it answers " + std::to_string(answer.status()) +
                                      ": does this machine have a role?");
  }
  co_return co_await answer.read_all(metadata_bytes_max);
}

}  // namespace

env::awaitable<result<access_keys>> key_source::get() {
  if (options_.keys_from.empty()) co_return options_.keys;
  while (reading_ && (doubted_ || !last_)) {
    co_await read_.wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
  }
  const duration kept = doubted_ || !last_ ? doubted_keys_kept : keys_kept;
  if (reading_ || (read_at_ && env_.clock.boot() - *read_at_ < kept)) co_return last_;
  reading_ = true;
  auto fresh = co_await read();
  reading_ = false;
  read_.notify();
  if (!fresh && fresh.error().code == errc::cancelled) co_return fresh;
  read_at_ = env_.clock.boot();
  doubted_ = false;
  if (fresh || !last_) {
    last_ = std::move(fresh);
  } else {
    env_.log.warn("cannot read the bucket's keys again: the last ones stay in use",
                  {{"err", fresh.error().what}});
  }
  co_return last_;
}

void key_source::doubt() {
  doubted_ = true;
}

env::awaitable<result<access_keys>> key_source::read() {
  if (options_.keys_from != instance_keys) {
    const auto read_file = [this] {
      return read_key_file(env_.fs, options_.keys_from, options_.profile);
    };
    co_return co_await env::offload(env_.loop, read_file);
  }
  auto keys = co_await env::with_timeout(env_.loop, metadata_wait, "the answer", ask_instance());
  if (keys || keys.error().code == errc::cancelled) co_return keys;
  co_return fail(errc::unavailable,
                 "cannot get keys from this machine's metadata service: " + keys.error().what);
}

// Version 2 of EC2's protocol: a token, the name of the role, its keys.
env::awaitable<result<access_keys>> key_source::ask_instance() {
  http::client by(env_);
  http::client_request what;
  what.method = http::method::put;
  what.url = options_.metadata_url + "/latest/api/token";
  what.headers = {{"X-aws-ec2-metadata-token-ttl-seconds", "60"}};
  CO_TRY_LET(const std::string token, co_await ask_metadata(by, what));
  what.method = http::method::get;
  what.url = options_.metadata_url + "/latest/meta-data/iam/security-credentials/";
  what.headers = {{"X-aws-ec2-metadata-token", std::string(trim(token))}};
  CO_TRY_LET(const std::string roles, co_await ask_metadata(by, what));
  what.url += http::percent_encode(trim(roles.substr(0, roles.find('\n'))), "+=,@");
  CO_TRY_LET(const std::string text, co_await ask_metadata(by, what));
  const json said = parse_json(text);
  access_keys keys{text_in(said, "AccessKeyId"), text_in(said, "SecretAccessKey"),
                   text_in(said, "Token")};
  if (keys.id.empty() || keys.secret.empty()) co_return fail(errc::invalid, "its answer has none");
  co_return keys;
}

}  // namespace oklog::bucket
