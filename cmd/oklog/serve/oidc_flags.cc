#include "cmd/oklog/serve/oidc_flags.h"

#include <algorithm>

#include "features/signon/issuer_keys.h"
#include "oklog/base/text.h"

namespace oklog::cmd {

void declare_oidc(flags& f, node::oidc_options& oidc) {
  f.add("oidc.issuer", oidc.issuer,
        "URL of the OpenID Connect provider whose tokens admit people, by the group: lines of "
        "-access");
  f.add("oidc.audience", oidc.audience,
        "whom these tokens must be for, usually a client id; several are separated by commas");
  f.add("oidc.groups-claim", oidc.groups_claim,
        "claim that lists a person's groups, such as roles or realm_access.roles");
  f.add("oidc.ca", oidc.ca_file,
        "authorities in PEM for the issuer's certificate (default: those of this machine)");
}

std::optional<int> check_oidc(const flags& f, const node::config& config) {
  const node::oidc_options& oidc = config.oidc;
  if (oidc.issuer.empty()) {
    for (const char* name : {"oidc.audience", "oidc.groups-claim", "oidc.ca"}) {
      if (f.given(name)) return f.wrong(name, "has no effect without -oidc.issuer");
    }
    return std::nullopt;
  }
  if (!signon::is_safe_source(oidc.issuer) || oidc.issuer.find('?') != std::string::npos) {
    return f.wrong("oidc.issuer",
                   "expected a URL such as https://example.okta.com (http only for localhost)");
  }
  if (config.access.file.empty()) {
    return f.wrong("oidc.issuer", "has no effect without -access, which gives groups their rights");
  }
  const auto is_blank = [](std::string_view name) { return trim(name).empty(); };
  if (std::ranges::any_of(split(oidc.audience, ','), is_blank)) {
    return f.wrong("oidc.audience", "say whom tokens must be for, usually the proxy's client id");
  }
  if (oidc.groups_claim.empty()) return f.wrong("oidc.groups-claim", "expected a claim's name");
  if (!oidc.ca_file.empty() && oidc.issuer.starts_with("http:")) {
    return f.wrong("oidc.ca", "has no effect unless -oidc.issuer begins with https://");
  }
  return std::nullopt;
}

}  // namespace oklog::cmd
