#include "input/etcd/etcd_url.h"

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"
#include "oklog/input/etcd.h"

namespace oklog::input {
namespace {

constexpr std::uint16_t etcd_port = 2379;
constexpr std::string_view etcd_plain = "etcd://";
constexpr std::string_view etcd_by_tls = "etcds://";
constexpr std::string_view id_place = "%s";

error bad_etcd_url(const std::string& why) {
  return fail(
      errc::invalid,
      why + "; an etcd config URL looks like etcd://e1:2379,e2:2379/logagent/%s/collect_config");
}

// Text with an invalid "%" escape is used literally, because it may be an unencoded password.
std::string decode_login(std::string_view text) {
  const auto unescaped = percent_decode(text);
  return unescaped ? *unescaped : std::string(text);
}

void read_login(std::string_view login, etcd_endpoint& to) {
  const std::size_t colon = std::min(login.find(':'), login.size());
  to.user = decode_login(login.substr(0, colon));
  to.password = decode_login(login.substr(std::min(login.size(), colon + 1)));
}

// Hosts may also be separated by ";", as they are in LogAgent's config.
result<> read_members(std::string_view hosts, bool tls, etcd_endpoint& to) {
  while (!hosts.empty()) {
    const std::size_t end = std::min(hosts.find_first_of(",;"), hosts.size());
    const std::string_view one = trim(hosts.substr(0, end));
    hosts.remove_prefix(std::min(hosts.size(), end + 1));
    if (one.empty()) continue;
    auto member = env::parse_address(one, etcd_port);
    // Do not quote the host, because it may be part of a password that contains "/".
    if (!member) return bad_etcd_url("invalid host or port (in a password, write / as %2F)");
    member->tls = tls;
    to.members.push_back(std::move(*member));
  }
  if (to.members.empty()) return bad_etcd_url("the host is missing");
  return {};
}

}  // namespace

bool is_etcd_url(std::string_view config) {
  const std::string folded = fold_ascii(trim(config));
  return folded.starts_with(etcd_plain) || folded.starts_with(etcd_by_tls);
}

std::string etcd_endpoint::shown() const {
  std::string out(members.front().tls ? etcd_by_tls : etcd_plain);
  for (const env::address& m : members) {
    if (&m != &members.front()) out += ",";
    out += format(env::endpoint{m.host, m.port});
  }
  return out + key;
}

result<etcd_endpoint> parse_etcd_url(std::string_view url) {
  url = trim(url);
  if (!is_etcd_url(url)) return bad_etcd_url("the URL must begin with etcd:// or etcds://");
  const bool tls = fold_ascii(url).starts_with(etcd_by_tls);
  url.remove_prefix((tls ? etcd_by_tls : etcd_plain).size());
  const std::size_t slash = std::min(url.find('/'), url.size());
  etcd_endpoint out;
  out.key = url.substr(slash);
  std::string_view hosts = url.substr(0, slash);
  const std::size_t at = hosts.rfind('@');
  if (at != hosts.npos) {
    read_login(hosts.substr(0, at), out);
    hosts.remove_prefix(at + 1);
  }
  TRY(read_members(hosts, tls, out));
  if (out.key.size() < 2) return bad_etcd_url("the key is missing after the hosts");
  return out;
}

std::string key_of(std::string_view pattern, std::string_view id) {
  std::string key;
  for (std::size_t at = pattern.find(id_place); at != pattern.npos; at = pattern.find(id_place)) {
    key += pattern.substr(0, at);
    key += id;
    pattern.remove_prefix(at + id_place.size());
  }
  return key + std::string(pattern);
}

}  // namespace oklog::input
