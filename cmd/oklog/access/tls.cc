// `oklog tls` creates a certificate authority and the TLS certificates for a cluster.
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "cmd/oklog/access/packaged.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/text.h"
#include "oklog/env/real.h"
#include "oklog/env/task_group.h"
#include "oklog/env/tls.h"
#include "oklog/env/tls_authority.h"

namespace oklog::cmd {
namespace {

constexpr duration authority_lasts = std::chrono::hours(24 * 3650);
// Apple's clients reject certificates that are valid for more than 825 days.
constexpr duration certificate_lasts = std::chrono::hours(24 * 800);
constexpr duration clocks_differ = std::chrono::hours(1);
constexpr std::size_t host_name_max = 253;
constexpr std::uint64_t pem_file_max = std::uint64_t{64} * 1024;

struct tls_order {
  std::string file;  // The file name without its extension.
  env::tls_subject who;
};

bool is_host(std::string_view text) {
  const auto fits = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_' || c == ':' || c == '*';
  };
  return !text.empty() && text.size() <= host_name_max && text.front() != '-' &&
         text.front() != '.' && std::all_of(text.begin(), text.end(), fits);
}

// Parses a list of hosts such as "n1,10.0.0.1". The files are named after the first host.
result<tls_order> read_order(const std::string& text, wall_time now) {
  tls_order order;
  for (const std::string_view host : split(text, ',')) {
    if (!is_host(host)) {
      return fail(errc::invalid,
                  "\"" + text +
                      "\" is not a valid host. Give a hostname or an IP address, or list " +
                      "several for the same host with commas, as in n1,10.0.0.1");
    }
    order.who.hosts.emplace_back(host);
  }
  order.who.name = order.who.hosts.front();
  order.file = order.who.name;
  std::replace(order.file.begin(), order.file.end(), '*', '_');
  order.who.begins = now - clocks_differ;
  order.who.expires = now + certificate_lasts;
  return order;
}

void add_host(std::vector<std::string>& hosts, const std::string& host) {
  if (std::find(hosts.begin(), hosts.end(), host) == hosts.end()) hosts.push_back(host);
}

// Adds each host's IP addresses, because nodes connect to each other by address, not by name.
env::awaitable<void> add_addresses(env::network& net, tls_order& order) {
  const std::vector<std::string> given = order.who.hosts;
  for (const std::string& host : given) {
    if (host.contains('*')) continue;
    const auto found = co_await net.resolve(host);
    if (!found) continue;
    for (const std::string& ip : *found) add_host(order.who.hosts, ip);
  }
  for (const char* own : {"localhost", "127.0.0.1", "::1"}) add_host(order.who.hosts, own);
}

// Creates a file, failing if it exists. If `secret` is true, only the owner can read the file.
result<> write_new(env::filesystem& fs, const std::string& path, const std::string& text,
                   bool secret) {
  TRY_LET(const auto file, fs.create(path));
  TRY(file->append(text));
  TRY(file->sync());
  if (secret) return {};
  std::error_code why;
  std::filesystem::permissions(path, std::filesystem::perms(0644), why);
  if (why) return fail(errc::io, path + ": " + why.message());
  return {};
}

// Writes the key first, so that a certificate never exists without its key.
result<> write_pair(env::filesystem& fs, const std::string& stem, const env::tls_pair& pair) {
  TRY(write_new(fs, stem + ".key", pair.key, true));
  return write_new(fs, stem + ".crt", pair.cert, false);
}

result<env::tls_pair> read_pair(env::filesystem& fs, const std::string& stem) {
  env::tls_pair pair;
  TRY_LET(pair.cert, env::read_given_file(fs, stem + ".crt", pem_file_max));
  if (pair.cert.empty()) return fail(errc::invalid, stem + ".crt is empty");
  TRY_LET(pair.key, env::read_given_file(fs, stem + ".key", pem_file_max));
  return pair;
}

// Loads the certificate authority from `dir`, or creates a new one if there is none.
result<env::tls_pair> authority_in(env::environment env, const std::string& dir) {
  const std::string stem = dir + "/ca";
  const bool there = env.fs.facts_of(stem + ".crt") || env.fs.facts_of(stem + ".key");
  if (there) return read_pair(env.fs, stem);
  TRY(env.fs.make_dirs(dir));
  env::tls_subject self;
  self.name = "oklog cluster";
  self.begins = env.clock.now() - clocks_differ;
  self.expires = env.clock.now() + authority_lasts;
  TRY_LET(auto made, env::make_authority(self));
  TRY(write_pair(env.fs, stem, made));
  return made;
}

result<std::string> make_one(env::environment env, const env::tls_pair& authority,
                             const std::string& dir, const tls_order& order) {
  const std::string stem = dir + "/" + order.file;
  if (env.fs.facts_of(stem + ".crt")) {
    TRY_LET(const auto old, read_pair(env.fs, stem));
    env::tls_texts pem;
    pem.cert = old.cert;
    pem.key = old.key;
    const auto keys = env::read_tls_keys(pem);
    if (!keys) return with_context(stem + ".crt", keys.error());
    return stem + ".crt already exists, so it was kept (valid until " +
           format_rfc3339((*keys)->own()->expires).substr(0, 10) +
           "; to replace it, delete it and its key first)";
  }
  TRY_LET(const auto pair, env::issue_certificate(authority, order.who));
  TRY(write_pair(env.fs, stem, pair));
  return stem + ".crt is valid for " + join_with(order.who.hosts, ", ");
}

void say_what_next(const std::string& dir, const std::vector<tls_order>& orders) {
  std::printf(
      "\nCopy %s/ca.crt to every node, along with that node's certificate and key.\n"
      "Then start each node with its flags:\n",
      dir.c_str());
  for (const tls_order& o : orders) {
    std::printf("  -tls.cert %s.crt -tls.key %s.key -tls.ca ca.crt\n", o.file.c_str(),
                o.file.c_str());
  }
  std::printf(
      "The Debian package runs the node as the user oklog, which must be able to read the key in "
      "/etc/oklog:\n"
      "  %s\n",
      how_to_give);
  const std::string& one = orders.front().who.name;
  const std::string host = one.contains(':') ? "[" + one + "]" : one;
  std::printf(
      "Nodes still accept unencrypted connections. Once all clients use TLS, add -tls.require.\n\n"
      "Clients need ca.crt, which is not secret:\n"
      "  oklog query -tls.ca %s/ca.crt -store https://%s:7650 WORD\n"
      "  oklog forward -tls.ca %s/ca.crt tls://%s:7651\n"
      "  curl --cacert %s/ca.crt https://%s:7650/-/ready\n\n"
      "Keep %s/ca.key secret and on this machine, because it can issue certificates\n"
      "that every node and client trusts.\n",
      dir.c_str(), host.c_str(), dir.c_str(), host.c_str(), dir.c_str(), host.c_str(), dir.c_str());
}

env::awaitable<int> make_all(env::environment env, std::string dir, std::vector<tls_order> orders) {
  const auto authority = authority_in(env, dir);
  if (!authority) co_return say("tls", authority.error().what, exit_failed);
  for (tls_order& order : orders) {
    co_await add_addresses(env.net, order);
    const auto made = make_one(env, *authority, dir, order);
    if (!made) co_return say("tls", made.error().what, exit_failed);
    std::puts(made->c_str());
  }
  const auto kept = env.fs.sync_dir(dir);
  if (!kept) co_return say("tls", kept.error().what, exit_failed);
  say_what_next(dir, orders);
  // The node gets access to the host keys, but not to the certificate authority's key.
  std::vector<std::string> for_node{dir};
  for (const tls_order& o : orders) for_node.push_back(dir + "/" + o.file + ".key");
  const auto given = give_to_service(for_node);
  if (!given) co_return say("tls", given.error().what, exit_failed);
  if (!given->empty()) {
    std::printf(
        "\nThe node keys in %s are now owned by root:oklog, so the local node can read them.\n",
        dir.c_str());
  }
  co_return exit_done;
}

}  // namespace

int run_tls(const std::vector<std::string>& args) {
  std::vector<std::string> words;
  flags f(
      "tls",
      "Creates a private certificate authority in DIR and issues a certificate for each HOST. A "
      "HOST is a hostname, an IP address, or a comma-separated list of them for one machine, such "
      "as n1,10.0.0.1. Existing files are kept, so you can run the command again to add hosts.",
      "DIR HOST...");
  f.add_positional(words);
  if (auto code = f.parse(args)) return *code;
  if (words.size() < 2) {
    return say("tls",
               "expected a directory and at least one host, as in `oklog tls certs n1 n2 n3`",
               exit_usage);
  }
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  std::vector<tls_order> orders;
  for (auto host = words.begin() + 1; host != words.end(); ++host) {
    auto order = read_order(*host, world.env().clock.now());
    if (!order) return say("tls", order.error().what, exit_usage);
    orders.push_back(std::move(*order));
  }
  auto making = make_all(world.env(), words.front(), std::move(orders));
  return world.run(std::move(making), end_by);
}

}  // namespace oklog::cmd
