#include "cmd/oklog/store_url.h"

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/env/address.h"

namespace oklog::cmd {

result<std::string> store_url(const std::string& text) {
  TRY_LET(const env::address at, env::parse_api_address(text, 7650));
  const env::endpoint place{at.host, at.port};
  // It would wait in vain, and what it asked would be a line that the next search finds.
  const bool for_lines = at.port == 7651 || at.port == 7652;
  const bool http = text.starts_with("http://") || text.starts_with("https://");
  if (for_lines && !http) {
    return fail(
        errc::invalid,
        "port " + std::to_string(at.port) +
            " only takes lines; queries go to the port of -api, by default 7650 (if -api is "
            "this port, write http://" +
            format(place) + ")");
  }
  return (at.tls ? "https://" : "http://") + format(place);
}

std::string about_other_store(const char* store, const std::vector<env::address>& ingesters,
                              bool named) {
  if (store == nullptr || *store == 0 || ingesters.empty()) return "";
  const auto machine = [](const std::string& host) {
    return host == "127.0.0.1" || host == "::1" ? "localhost" : fold_ascii(host);
  };
  const auto asked = env::parse_api_address(store, 7650);
  // The default ingester belongs to the node with the default ports.
  const auto is_asked = [&](const env::address& to) {
    return machine(to.host) == machine(asked->host) && (named || asked->port == 7650);
  };
  if (asked && std::ranges::any_of(ingesters, is_asked)) return "";
  const env::endpoint first{ingesters.front().host, ingesters.front().port};
  return "the lines go to " + format(first) +
         ", not to OKLOG_STORE, which only names the node to ask" +
         (named ? "" : "; to send them elsewhere, name an ingester as an argument");
}

}  // namespace oklog::cmd
