#include "node/access/tls_files.h"

#include <utility>

#include "node/notices.h"
#include "oklog/env/secret_file.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration look_at_keys_every = std::chrono::seconds(5);
constexpr duration replacement_grace = std::chrono::seconds(10);
constexpr duration expires_soon = std::chrono::hours(14 * 24);
// A system CA bundle is about a quarter of this size.
constexpr std::uint64_t pem_bytes_max = std::uint64_t{1024} * 1024;

bool same(const env::tls_texts& a, const env::tls_texts& b) {
  return a.cert == b.cert && a.key == b.key && a.ca == b.ca;
}

error empty_file(const std::string& path) {
  return fail(errc::invalid, path + " is empty");
}

std::string day(wall_time t) {
  return format_rfc3339(t).substr(0, 10);
}

}  // namespace

tls_files::tls_files(env::environment env, tls_options options, metrics_registry& registry)
    : env_(env), options_(std::move(options)) {
  if (options_.cert.empty()) return;
  expires_ = registry.make_gauge("oklog_tls_certificate_expires_seconds",
                                 "When this node's certificate expires, in Unix time.");
}

std::string tls_files::names() const {
  std::string all;
  for (const std::string* file : {&options_.cert, &options_.key, &options_.ca}) {
    if (file->empty()) continue;
    if (!all.empty()) all += ", ";
    all += *file;
  }
  return all;
}

result<env::tls_texts> tls_files::read() const {
  env::tls_texts texts;
  const std::string& secret = options_.key.empty() ? options_.cert : options_.key;
  if (!secret.empty()) {
    TRY_LET(texts.key, env::read_secret_file(env_.fs, secret, pem_bytes_max));
    TRY_LET(texts.cert, env::read_given_file(env_.fs, options_.cert, pem_bytes_max));
  }
  if (!options_.ca.empty()) {
    TRY_LET(texts.ca, env::read_given_file(env_.fs, options_.ca, pem_bytes_max));
  }
  return texts;
}

// Runs in the thread pool, because it reads files and OpenSSL may also load the system's CAs.
result<tls_files::found> tls_files::find() const {
  found f;
  TRY_LET(f.texts, read());
  // A failed renewal can leave a file empty, which must not turn off TLS or peer authentication.
  // A node can still start with an empty file, because its certificate may be issued later.
  if (keys_) {
    if (!options_.cert.empty() && f.texts.cert.empty()) return empty_file(options_.cert);
    if (!options_.ca.empty() && f.texts.ca.empty()) return empty_file(options_.ca);
    if (same(f.texts, in_force_)) return f;
  }
  auto keys = env::read_tls_keys(f.texts);
  if (!keys) return with_context(names(), keys.error());
  f.keys = std::move(*keys);
  return f;
}

void tls_files::take(found f) {
  in_force_ = std::move(f.texts);
  keys_ = std::move(f.keys);
  if (keys_->own()) expires_.set(static_cast<double>(unix_ms(keys_->own()->expires)) / 1000);
}

env::awaitable<result<>> tls_files::open() {
  if (!any()) co_return result<>{};
  auto first = co_await env::offload(env_.loop, [this] { return find(); });
  if (!first) co_return with_context("TLS", first.error());
  take(std::move(*first));
  co_return result<>{};
}

// Reloads the files if they have changed. Returns an error if they cannot be used.
env::awaitable<result<>> tls_files::look() {
  auto now = co_await env::offload(env_.loop, [this] { return find(); });
  if (!now) co_return now.error();
  if (now->keys) {
    take(std::move(*now));
    env_.log.info("the TLS files have changed", {{"files", names()}});
  }
  co_return result<>{};
}

void tls_files::complain(std::string why) {
  if (!why.empty() && why != trouble_) {
    env_.log.error("cannot use the TLS files, so the last valid ones remain in effect",
                   {{"err", why}});
  }
  trouble_ = std::move(why);
}

env::awaitable<void> tls_files::read_again() {
  if (!any()) co_return;
  const auto seen = co_await look();
  complain(seen ? std::string() : seen.error().what);
}

// The certificate and the key are not replaced at the same instant, so an error is reported only if
// it lasts for some seconds.
env::awaitable<void> tls_files::run() {
  std::string before;
  duration lasted{};
  while (any()) {
    co_await env_.loop.sleep(look_at_keys_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const auto seen = co_await look();
    std::string why = seen ? std::string() : seen.error().what;
    lasted = why == before ? lasted + look_at_keys_every : duration::zero();
    if (seen || lasted >= replacement_grace) {
      complain(why);
    } else if (seen.error().code == errc::io) {
      env_.log.warn("cannot read the TLS files; trying again", {{"err", why}});
    }
    before = std::move(why);
  }
}

std::vector<api::notice> tls_files::attention() const {
  std::vector<api::notice> out;
  if (!trouble_.empty()) out.push_back(make_notice("tls_files_invalid", {{"reason", trouble_}}));
  if (!keys_ || !keys_->own()) return out;
  const wall_time expires = keys_->own()->expires;
  const duration left = expires - env_.clock.now();
  if (left >= expires_soon) return out;
  const bool expired = left <= duration::zero();
  out.push_back(make_notice(
      expired ? notice_code("certificate_expired") : notice_code("certificate_expiring"),
      {{"file", options_.cert}, {"day", day(expires)}}));
  return out;
}

}  // namespace oklog::node
