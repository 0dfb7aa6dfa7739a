// Follows an agent's config in etcd, and keeps the last valid config if the key is lost or invalid.

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "input/etcd/etcd_gateway.h"
#include "input/tls_caller.h"
#include "oklog/base/backoff.h"
#include "oklog/base/text.h"
#include "oklog/env/event.h"
#include "oklog/env/resolve.h"
#include "oklog/env/task_group.h"
#include "oklog/env/tls.h"
#include "oklog/input/etcd.h"

namespace oklog::input {

// Loads the CA certificates, which may block. Returns null if the etcd members do not use TLS.
result<std::shared_ptr<const env::tls_keys>> read_etcd_keys(env::filesystem& fs,
                                                            const etcd_endpoint& at,
                                                            const std::string& ca);

class etcd_source final : public config_source {
 public:
  etcd_source(const env::environment& env, etcd_endpoint at, etcd_options options,
              std::shared_ptr<const env::tls_keys> keys);

  std::string name() const override { return at_.shown(); }
  env::awaitable<result<std::string>> next(std::string known) override;
  void reload() override;

 private:
  env::awaitable<void> recall();
  env::awaitable<void> read_keys_again();
  env::awaitable<result<std::string>> own_key();
  env::awaitable<result<etcd_value>> look();
  env::awaitable<void> take(std::optional<std::string> value);
  void note_missing();
  void note_failure(const error& why);
  env::awaitable<void> wait(std::optional<std::uint64_t> revision);
  env::awaitable<void> watch(std::uint64_t revision);
  std::string kept_head() const;

  env::environment env_;
  etcd_endpoint at_;
  etcd_options options_;
  tls_caller caller_;
  etcd_gateway etcd_;
  env::event woken_;
  bool begun_ = false;
  bool asked_ = false;    // Set by reload().
  bool news_ = false;     // True if the watch has ended.
  std::string in_force_;  // The last valid config. Empty if there is none yet.
  std::string seen_;      // The key's last value, even if invalid. Empty if there is none.
  std::string key_;       // The key that was read last.
  std::string missing_;   // The key that was last logged as missing.
  bool failing_ = false;  // True while no etcd member responds.
  backoff retry_{std::chrono::milliseconds(100), std::chrono::seconds(5)};
  duration pause_{};  // The delay before the next attempt after a failure.
};

namespace {

const env::endpoint out_of_here{"192.0.2.1", 9};  // Reserved by RFC 5737. Nothing is sent to it.
constexpr const char* kept_name = "etcd-config";
constexpr std::uint64_t kept_bytes_max = std::uint64_t{16} * 1024 * 1024;
constexpr std::uint64_t secret_bytes_max = 4096;
constexpr duration first_look_max = std::chrono::seconds(5);
constexpr duration settle = std::chrono::milliseconds(100);  // Combines rapid updates into one.

result<std::string> read_password(env::filesystem& fs, const std::string& file) {
  TRY_LET(const std::string text, env::read_given_file(fs, file, secret_bytes_max));
  return std::string(trim_right(text, "\r\n"));
}

}  // namespace

result<std::shared_ptr<const env::tls_keys>> read_etcd_keys(env::filesystem& fs,
                                                            const etcd_endpoint& at,
                                                            const std::string& ca) {
  if (!at.members.front().tls) return std::shared_ptr<const env::tls_keys>();
  env::tls_texts pem;
  if (!ca.empty()) {
    TRY_LET(pem.ca, env::read_given_file(fs, ca, kept_bytes_max));
  }
  return env::read_tls_keys(pem);
}

etcd_source::etcd_source(const env::environment& env, etcd_endpoint at, etcd_options options,
                         std::shared_ptr<const env::tls_keys> keys)
    : env_(env),
      at_(std::move(at)),
      options_(std::move(options)),
      caller_(std::move(keys)),
      etcd_(called_by(env, caller_), at_,
            [this]() -> result<std::string> {
              if (options_.password_file.empty()) return at_.password;
              return read_password(env_.fs, options_.password_file);
            }),
      woken_(env.loop) {}

void etcd_source::reload() {
  asked_ = true;
  woken_.notify();
}

env::awaitable<result<std::string>> etcd_source::next(std::string known) {
  for (;;) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped watching the config");
    const bool asked = std::exchange(asked_, false);
    if (asked) co_await read_keys_again();
    auto found = co_await look();
    if (found) {
      co_await take(std::move(found->text));
    } else if (found.error().code != errc::cancelled) {
      note_failure(found.error());
      if (!options_.ca.empty()) co_await read_keys_again();  // The file may have been replaced.
    }
    if (!in_force_.empty() && (asked || in_force_ != known)) co_return in_force_;
    std::optional<std::uint64_t> seen_at;
    if (found) seen_at = found->revision;
    co_await wait(seen_at);
  }
}

env::awaitable<result<etcd_value>> etcd_source::look() {
  CO_TRY_LET(key_, co_await own_key());
  if (begun_) co_return co_await etcd_.read(key_);
  // At startup, wait only briefly for etcd before falling back to the saved config.
  begun_ = true;
  co_await recall();
  auto reading = etcd_.read(key_);
  co_return co_await env::with_timeout(env_.loop, first_look_max, "etcd", std::move(reading));
}

// Loads the config that was in effect at the end of the last run.
env::awaitable<void> etcd_source::recall() {
  if (options_.state.empty()) co_return;
  const std::string path = options_.state + "/" + kept_name;
  const auto read = [&]() -> result<std::string> {
    TRY_LET(std::string text, env::read_file(env_.fs, path, kept_bytes_max));
    const std::string head = kept_head();
    if (!text.starts_with(head))
      return fail(errc::not_found, "the saved config belongs to a different etcd key");
    text.erase(0, head.size());
    TRY(read_config(text));
    return text;
  };
  auto kept = co_await env::offload(env_.loop, read);
  if (kept) in_force_ = std::move(*kept);
  if (!kept && kept.error().code != errc::not_found) {
    env_.log.warn("cannot read the local copy of the etcd config", {{"err", kept.error().what}});
  }
}

// The header is a YAML comment, so the saved file is still a valid config.
std::string etcd_source::kept_head() const {
  return "# the last good value of " + at_.key +
         (options_.id.empty() ? "" : " for " + options_.id) + " in etcd\n";
}

env::awaitable<void> etcd_source::read_keys_again() {
  const auto read = [this] { return read_etcd_keys(env_.fs, at_, options_.ca); };
  auto keys = co_await env::offload(env_.loop, read);
  if (keys) caller_.use(std::move(*keys));
  if (!keys) env_.log.warn("cannot reload -tls.ca", {{"err", keys.error().what}});
}

// The key is computed each time, because the machine may get its address after the agent starts.
env::awaitable<result<std::string>> etcd_source::own_key() {
  if (!options_.id.empty() || at_.key.find("%s") == at_.key.npos) {
    co_return key_of(at_.key, options_.id);
  }
  std::string ip = env_.net.address_towards(out_of_here);
  for (const env::address& member : at_.members) {
    if (!ip.empty()) break;
    const auto places = co_await env::resolve(env_, member);
    if (places && !places->empty()) ip = env_.net.address_towards(places->front());
  }
  if (ip.empty()) {
    co_return fail(errc::unavailable,
                   "cannot replace %s in the etcd key because this machine has no IP address yet. "
                   "Set -agent.id to use an ID instead");
  }
  co_return key_of(at_.key, ip);
}

env::awaitable<void> etcd_source::take(std::optional<std::string> value) {
  if (std::exchange(failing_, false)) env_.log.info("etcd is reachable again");
  if (!value || trim(*value).empty()) {
    note_missing();
    co_return;
  }
  missing_.clear();
  if (*value == seen_) co_return;
  seen_ = std::move(*value);
  const std::string& text = seen_;
  const bool replaces = !in_force_.empty() && text != in_force_;
  const auto check = [&text, replaces]() -> result<agent_config> {
    auto config = read_config(text);
    if (!config || config->mistakes.empty() || !replaces) return config;
    return fail(errc::invalid, config->mistakes.front());
  };
  const auto read = co_await env::offload(env_.loop, check);
  if (!read) {
    env_.log.error(in_force_.empty()
                       ? "the config in etcd is invalid; no inputs will run until it is fixed"
                       : "the config in etcd is invalid; keeping the last valid config",
                   {{"key", key_}, {"why", read.error().what}});
    co_return;
  }
  if (!read->flags.empty()) {
    const std::string& name = read->flags.front().name;
    env_.log.warn(
        "ignoring flags in the etcd config because only inputs are read from etcd",
        {{"line", read->flags.front().line}, {"flag", name.empty() ? "ingesters" : name}});
  }
  if (text == in_force_) co_return;
  in_force_ = text;
  if (options_.state.empty()) co_return;
  const auto keep = [this]() -> result<> {
    TRY(env_.fs.make_dirs(options_.state));
    return env::write_file(env_.fs, options_.state, kept_name, kept_head() + in_force_);
  };
  const auto kept = co_await env::offload(env_.loop, keep);
  if (!kept)
    env_.log.warn("cannot save a local copy of the etcd config", {{"err", kept.error().what}});
}

void etcd_source::note_missing() {
  seen_.clear();
  if (missing_ == key_) return;
  missing_ = key_;
  if (in_force_.empty()) {
    env_.log.info("there is no config in etcd yet; no inputs will run until one is added",
                  {{"key", key_}});
  } else {
    env_.log.warn(
        "the config was removed from etcd; keeping the last config (set the key to [] to stop all "
        "inputs)",
        {{"key", key_}});
  }
}

void etcd_source::note_failure(const error& why) {
  if (std::exchange(failing_, true)) return;
  env_.log.warn(in_force_.empty()
                    ? "cannot fetch the config from etcd; no inputs will run until etcd responds"
                    : "cannot fetch the config from etcd; keeping the last config",
                {{"err", why.what}});
}

// Waits until the key should be read again.
env::awaitable<void> etcd_source::wait(std::optional<std::uint64_t> revision) {
  if (revision) {
    news_ = false;
    env::task_group watching(env_.loop);
    watching.spawn(watch(*revision));
    for (;;) {
      const bool stopped = co_await env::is_cancelled();
      if (stopped || news_ || asked_) break;
      co_await woken_.wait();
    }
    watching.stop();
    co_await watching.join();
  } else {
    pause_ = retry_.next(env_.random);
  }
  if (!asked_) (void)co_await woken_.wait_for(std::max(pause_, settle));
}

env::awaitable<void> etcd_source::watch(std::uint64_t revision) {
  const auto told = co_await etcd_.until_news(key_, revision);
  if (told) retry_.reset();
  pause_ = told ? duration::zero() : retry_.next(env_.random);
  if (!told) env_.log.debug("the etcd watch on the config ended", {{"why", told.error().what}});
  news_ = true;
  woken_.notify();
}

result<std::unique_ptr<config_source>> make_etcd_source(env::environment env,
                                                        etcd_options options) {
  TRY_LET(etcd_endpoint at, parse_etcd_url(options.url));
  if (at.password.empty()) at.password = options.password;
  const bool has_password = !at.password.empty() || !options.password_file.empty();
  if (at.user.empty() && has_password) {
    return fail(errc::invalid,
                "an etcd password is set, but the URL has no user name. Use etcd://user@" +
                    at.shown().substr(at.shown().find("//") + 2));
  }
  if (!options.password_file.empty()) {
    TRY(read_password(env.fs, options.password_file));
    const auto open = env.fs.readable_by_others(options.password_file);
    if (open && *open) {
      env.log.warn(
          "the etcd password file is readable by every user on this machine; restrict it with "
          "chmod 600",
          {{"file", options.password_file}});
    }
  }
  auto keys = read_etcd_keys(env.fs, at, options.ca);
  if (!keys) return with_context("-tls.ca", keys.error());
  return std::make_unique<etcd_source>(env, std::move(at), std::move(options), std::move(*keys));
}

}  // namespace oklog::input
