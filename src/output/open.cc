#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "oklog/query/terminal.h"
#include "output/kinds.h"

namespace oklog::output {
namespace {

constexpr std::array kinds{
    kind{"es", check_elastic, open_elastic},   kind{"es+https", check_elastic, open_elastic},
    kind{"http", check_webhook, open_webhook}, kind{"https", check_webhook, open_webhook},
    kind{"file", check_file, open_file},       kind{"kafka", check_kafka, open_kafka},
    kind{"loki", check_loki, open_loki},       kind{"loki+https", check_loki, open_loki},
    kind{"syslog", check_syslog, open_syslog}, kind{"syslog+tls", check_syslog, open_syslog},
};

std::string_view scheme_of(std::string_view address) {
  return address.substr(0, std::min(address.find(':'), address.size()));
}

result<const kind*> kind_of(const std::string& address) {
  const std::string_view scheme = scheme_of(address);
  const auto found = std::find_if(kinds.begin(), kinds.end(),
                                  [scheme](const kind& k) { return k.scheme == scheme; });
  if (found != kinds.end()) return &*found;
  if (scheme == "tcp" || scheme == "tls") {
    return fail(errc::invalid,
                "an output to another cluster (" + std::string(scheme) +
                    "://) must run on a node, because it requires a session with that cluster");
  }
  return fail(errc::invalid, excerpt(shown(address)) +
                                 " is not a supported destination. Use es://HOST/INDEX or "
                                 "es+https://, kafka://BROKER/TOPIC, loki://HOST or loki+https://, "
                                 "syslog://HOST or syslog+tls://, http:// or https:// (a webhook), "
                                 "file:PATH, or tcp://HOST:7652 or tls:// (another cluster)");
}

}  // namespace

result<std::unique_ptr<output>> open(env::environment env, const std::string& address,
                                     const settings& how) {
  TRY_LET(const kind* k, kind_of(address));
  return k->open(env, address, how);
}

result<> check(const std::string& address, const settings& how) {
  TRY_LET(const kind* k, kind_of(address));
  return k->check(address, how);
}

std::string shown(const std::string& address) {
  const std::string_view scheme = scheme_of(address);
  const std::size_t slashes = address.find("://");
  if (slashes != scheme.size()) return printable(address);
  const std::size_t begin = slashes + 3;
  const std::size_t end = std::min(address.find_first_of("/?#", begin), address.size());
  std::string place = address.substr(begin, end - begin);
  const std::size_t at = place.rfind('@');
  if (at != place.npos) {
    const std::size_t colon = std::min(place.find(':'), at);
    place.erase(colon, at - colon);
  }
  std::string rest = address.substr(end);
  // Hide a webhook's path, because the path is often its only secret.
  const bool hook = scheme == "http" || scheme == "https" || scheme.starts_with("teams");
  if (hook && rest.size() > 1) rest = "/...";
  rest.resize(std::min(rest.find('?'), rest.size()));
  return printable(std::string(scheme) + "://" + place + rest);
}

namespace {

bool has(const std::vector<std::string_view>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

}  // namespace

result<> check_names(const settings& how, const std::vector<std::string_view>& own,
                     const std::vector<std::string_view>& others) {
  for (const auto& [name, value] : how) {
    if (has(own, name) || has(others, name)) continue;
    if (name == "password" || name == "token") {
      std::string why = "a ";
      why.append(name).append(" must be stored in a file instead of a setting. Use ").append(name);
      return fail(errc::invalid, why.append(".file=/etc/oklog/").append(name));
    }
    std::vector<std::string_view> all = own;
    all.insert(all.end(), others.begin(), others.end());
    return fail(errc::invalid, "this output has no setting " + excerpt(name) +
                                   ". The valid settings are " + join_with(all, ", "));
  }
  return {};
}

result<bool> yes_or_no(const settings& how, const std::string& name, bool otherwise) {
  const std::string value = setting(how, name);
  if (value.empty()) return otherwise;
  if (value == "yes" || value == "no") return value == "yes";
  return fail(errc::invalid, name + " must be yes or no, not " + excerpt(value));
}

std::string setting(const settings& how, const std::string& name) {
  const auto found = how.find(name);
  return found == how.end() ? "" : found->second;
}

}  // namespace oklog::output
