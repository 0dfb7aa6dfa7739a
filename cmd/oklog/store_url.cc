#include "cmd/oklog/store_url.h"

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/env/address.h"
#include "oklog/http/url.h"

namespace oklog::cmd {
namespace {

struct store_place {
  env::address at;
  std::string path;  // This is empty, or begins with a slash and does not end with one.
};

result<store_place> parse_store_place(std::string_view text) {
  const std::size_t scheme = text.find("://");
  const std::size_t slash = text.find('/', scheme == text.npos ? 0 : scheme + 3);
  // The address parser refuses a password without printing it, even one that contains a slash.
  const bool has_path = slash != text.npos && text.find('@') == text.npos;
  if (text.find_first_of("?#") != text.npos) {
    return fail(errc::invalid, "a node's URL may have a path, but must not contain '?' or '#'");
  }
  const std::string_view origin = has_path ? text.substr(0, slash) : text;
  std::string_view path = trim_right(text.substr(origin.size()), "/");
  TRY_LET(env::address at, env::parse_api_address(origin, 7650));
  if (path.empty()) return store_place{std::move(at), ""};
  TRY_LET(at, env::parse_api_address(origin, at.tls ? 443 : 80));
  TRY(http::parse_target(path));
  TRY(http::parse_url("http://localhost" + std::string(path)));
  // People copy the address of the web UI from their browser.
  if (path.ends_with("/ui")) path.remove_suffix(std::string_view("/ui").size());
  return store_place{std::move(at), std::string(path)};
}

}  // namespace

result<std::string> store_url(const std::string& text) {
  TRY_LET(const store_place store, parse_store_place(text));
  const env::address& at = store.at;
  const env::endpoint place{at.host, at.port};
  // It would wait in vain, and what it asked would be a line that the next search finds.
  const bool for_lines = at.port == 7651 || at.port == 7652;
  const bool http = text.starts_with("http://") || text.starts_with("https://");
  if (for_lines && !http) {
    return fail(errc::invalid,
                "port " + std::to_string(at.port) +
                    " is for sending lines, not for queries. Use the node's -api port, which is "
                    "7650 by default (if the API does listen on this port, write http://" +
                    format(place) + ")");
  }
  return (at.tls ? "https://" : "http://") + format(place) + store.path;
}

std::vector<std::string> store_addresses(const std::string& text) {
  // Text with a password or a query is refused as a whole, so that no part of a secret is printed.
  if (text.find(',') == text.npos || text.find_first_of("@?#") != text.npos) return {text};
  std::vector<std::string> all;
  for (const std::string_view one : split(text, ',')) all.emplace_back(trim(one));
  return all;
}

std::string about_other_store(const char* store, const std::vector<env::address>& ingesters,
                              bool named) {
  if (store == nullptr || *store == 0 || ingesters.empty()) return "";
  const auto machine = [](const std::string& host) {
    return host == "127.0.0.1" || host == "::1" ? "localhost" : fold_ascii(host);
  };
  for (const std::string& address : store_addresses(store)) {
    const auto asked = parse_store_place(address);
    // The default ingester belongs to the node with the default ports.
    const auto is_asked = [&](const env::address& to) {
      return machine(to.host) == machine(asked->at.host) && (named || asked->at.port == 7650);
    };
    if (asked && std::ranges::any_of(ingesters, is_asked)) return "";
  }
  const env::endpoint first{ingesters.front().host, ingesters.front().port};
  return "the lines will be sent to " + format(first) +
         ", not to OKLOG_STORE, because that variable only selects the node to query" +
         (named ? "" : ". To send them elsewhere, give the address of an ingester as an argument");
}

}  // namespace oklog::cmd
