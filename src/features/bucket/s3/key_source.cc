#include "features/bucket/s3/key_source.h"

#include "features/bucket/s3/key_file.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/http/client.h"

namespace oklog::bucket {
namespace {

constexpr duration keys_kept = std::chrono::minutes(4);  // AWS rotates keys 5 minutes early.
constexpr duration doubted_keys_kept = std::chrono::seconds(1);
constexpr duration metadata_wait = std::chrono::seconds(1);
constexpr duration role_wait = std::chrono::seconds(10);
constexpr duration role_renewal_wait = std::chrono::seconds(3);  // Searches time out after 4 s.
constexpr std::uint64_t metadata_bytes_max = std::uint64_t{64} * 1024;

env::awaitable<result<std::string>> ask_metadata(http::client& by, http::client_request what) {
  what.anonymous = true;
  CO_TRY_LET(auto answer, co_await by.send(std::move(what)));
  if (answer.status() != 200) {
    co_return fail(errc::invalid, "the service responded with status " +
                                      std::to_string(answer.status()) +
                                      ". Check that this machine has an IAM role");
  }
  co_return co_await answer.read_all(metadata_bytes_max);
}

}  // namespace

env::awaitable<result<access_keys>> key_source::get() {
  if (options_.keys_from.empty() && options_.role.url.empty()) co_return options_.keys;
  while (reading_ && (doubted_ || !usable())) {
    co_await read_.wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
  }
  const duration kept = doubted_ || !usable() ? doubted_keys_kept : kept_;
  if (reading_ || (read_at_ && env_.clock.boot() - *read_at_ < kept)) co_return last_;
  reading_ = true;
  auto fresh = co_await read();
  reading_ = false;
  read_.notify();
  if (!fresh && fresh.error().code == errc::cancelled) co_return fresh.error();
  note(std::move(fresh));
  co_return last_;
}

bool key_source::usable() const {
  return last_ && (!expires_ || env_.clock.now() < *expires_);
}

void key_source::note(result<expiring_keys> fresh) {
  read_at_ = env_.clock.boot();
  doubted_ = false;
  if (fresh) {
    last_ = std::move(fresh->keys);
    expires_ = fresh->expires;
  } else if (usable()) {
    env_.log.warn(
        "cannot refresh the access keys for the bucket; continuing with the previous keys",
        {{"err", fresh.error().what}});
  } else {
    last_ = fresh.error();
  }
  kept_ = keys_kept;
  if (!expires_ || !usable()) return;
  kept_ = std::clamp<duration>((*expires_ - env_.clock.now()) / 2, doubted_keys_kept, keys_kept);
}

void key_source::doubt() {
  doubted_ = true;
}

env::awaitable<result<expiring_keys>> key_source::read() {
  const bool of_role = options_.keys_from.empty();
  if (!of_role && options_.keys_from != instance_keys) {
    const auto read_file = [this] {
      return read_key_file(env_.fs, options_.keys_from, options_.profile);
    };
    CO_TRY_LET(access_keys in_file, co_await env::offload(env_.loop, read_file));
    co_return expiring_keys{std::move(in_file)};
  }
  duration wait = metadata_wait;
  std::string from = "this machine's metadata service";
  if (of_role) {
    wait = usable() ? role_renewal_wait : role_wait;
    // Omit the URL, because the path of a container's credentials URL is secret.
    from = options_.role.is_web_identity() ? "STS for " + options_.role.arn
                                           : "the container's credentials service";
  }
  auto asking = of_role ? ask_role() : ask_instance();
  auto keys = co_await env::with_timeout(env_.loop, wait, "the request", std::move(asking));
  if (keys || keys.error().code == errc::cancelled) co_return keys;
  std::string why(trim_right(keys.error().what, "."));
  const auto sts = http::parse_url(options_.role.url);
  if (of_role && options_.role.is_web_identity() && sts) {
    why += ". The request was sent to " + sts->host + ", which AWS_ENDPOINT_URL_STS can override";
  }
  error e = fail(errc::unavailable, "cannot get access keys from " + from + ": " + why);
  error_cause cause{causes::no_access_keys};
  co_return with_cause(std::move(e), std::move(cause));
}

env::awaitable<result<expiring_keys>> key_source::ask_role() {
  const pod_role& role = options_.role;
  std::string token = role.token;
  if (!role.token_file.empty()) {
    // read_secret_file() would refuse this file, because Kubernetes makes tokens world-readable.
    const auto read_file = [&] {
      return env::read_given_file(env_.fs, role.token_file, metadata_bytes_max);
    };
    CO_TRY_LET(token, co_await env::offload(env_.loop, read_file));
  }
  CO_TRY_LET(http::client_request what, role_request(role, trim(token)));
  http::client by(env_);
  CO_TRY_LET(auto answer, co_await by.send(std::move(what)));
  CO_TRY_LET(const std::string body, co_await answer.read_all(metadata_bytes_max));
  co_return read_role_answer(role, trim(token), answer.status(), body);
}

// Uses EC2's IMDSv2 protocol, which requests a token, then the role's name, and then its keys.
env::awaitable<result<expiring_keys>> key_source::ask_instance() {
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
  CO_TRY_LET(expiring_keys keys, parse_json_keys(text));
  keys.expires.reset();  // During an outage, AWS accepts these keys after they have expired.
  co_return keys;
}

}  // namespace oklog::bucket
