#include "cmd/oklog/credentials.h"

#include <cstdlib>

namespace oklog::cmd {

void declare(flags& f, credentials& c) {
  f.add_secret("token", c.token);
  f.add("token.file", c.token_file,
        "file that contains the access token (default: use OKLOG_TOKEN if it is set, or else "
        "~/.config/oklog/token if it exists)");
  declare_tls(f, c);
}

void declare_tls(flags& f, credentials& c) {
  f.add("token.plain", c.token_plain,
        "allow sending the token over unencrypted connections, where others could read it");
  f.add("tls.ca", c.ca,
        "file with a private CA certificate to trust for https:// and tls:// addresses");
}

std::string usual_token_file() {
  const auto directory = [](const char* variable) {
    const char* value = std::getenv(variable);
    return std::string(value == nullptr ? "" : value);
  };
  const std::string settings = directory("XDG_CONFIG_HOME");
  if (!settings.empty()) return settings + "/oklog/token";
  const std::string home = directory("HOME");
  return home.empty() ? "" : home + "/.config/oklog/token";
}

}  // namespace oklog::cmd
