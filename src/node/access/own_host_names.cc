#include "node/access/own_host_names.h"

#include <algorithm>
#include <array>
#include <sstream>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/ip_network.h"
#include "oklog/base/text.h"
#include "oklog/base/time.h"
#include "oklog/http/url.h"

namespace oklog::node {
namespace {

constexpr std::array<const char*, 2> host_name_files{"/etc/hosts", "/etc/resolv.conf"};
constexpr std::uint64_t host_name_file_bytes_max = std::uint64_t{16} << 20;

std::string canonical_host_name(std::string_view name) {
  return fold_ascii(trim_right(name, "."));
}

}  // namespace

own_host_names::own_host_names(env::environment env, const config& settings, std::uint16_t port)
    : env_(env),
      port_(port),
      published_port_(port),
      machine_(canonical_host_name(settings.system_name)) {
  const auto url = http::parse_url(settings.page_url);
  if (url && url->host != "localhost") ui_host_ = canonical_host_name(url->host);
  if (url && ui_host_.empty() && settings.api_local) published_port_ = url->port;
}

std::optional<own_host_names::name_set> own_host_names::read_if_changed() {
  std::string version = "read";
  for (const char* path : host_name_files) {
    const auto file = env_.fs.open_given(path);
    if (!file) continue;
    const auto facts = (*file)->facts();
    if (!facts) continue;
    version += " " + std::to_string(facts->bytes) + " " + std::to_string(unix_ms(facts->modified));
  }
  if (std::exchange(files_version_, version) == version) return std::nullopt;
  name_set names;
  for (const char* path : host_name_files) {
    const auto text = env::read_given_file(env_.fs, path, host_name_file_bytes_max);
    if (!text) continue;  // The refusal of a name explains how to allow it.
    for (std::string_view line : split(*text, '\n')) {
      std::istringstream words{std::string(take_until(line, '#'))};
      std::string first;
      words >> first;
      const bool lists_domains = first == "search" || first == "domain";
      if (!lists_domains && !parse_ip(first)) continue;
      const std::string prefix = lists_domains ? machine_ + "." : "";
      for (std::string word; words >> word;) names.insert(canonical_host_name(prefix + word));
    }
  }
  return names;
}

env::awaitable<void> own_host_names::refresh() {
  const auto read = [this] { return read_if_changed(); };
  std::optional<name_set> names = co_await env::offload(env_.loop, read);
  if (names) listed_ = std::move(*names);
}

bool own_host_names::is_foreign(std::string_view host) const {
  if (host.starts_with('[')) return false;
  const std::string_view written = take_until(host, ':');
  // Browsers omit the default port.
  const auto has_port = [host](std::uint16_t port) {
    return host.empty() ? port == 80 || port == 443 : host == std::to_string(port);
  };
  const bool own_port = has_port(port_) || has_port(published_port_);
  if (!own_port || !written.contains('.') || parse_ip(written)) return false;
  const std::string name = canonical_host_name(written);
  // Docker resolves CONTAINER.NETWORK, as in oklog.oklog_default. A public top-level domain has no
  // underscore, and has hyphens only if it is internationalized.
  const std::string last_part = name.substr(name.rfind('.') + 1);
  if (last_part.find_first_of("_-") != name.npos && !last_part.starts_with("xn--")) return false;
  constexpr std::array<std::string_view, 4> private_domains{".localhost", ".local", ".internal",
                                                            ".home.arpa"};
  const auto is_in = [&name](std::string_view domain) { return name.ends_with(domain); };
  return std::ranges::none_of(private_domains, is_in) && name != "localhost" && name != machine_ &&
         name != ui_host_ && !listed_.contains(name);
}

}  // namespace oklog::node
