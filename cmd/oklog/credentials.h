// Declares the token and CA flags that are shared by all commands that connect to nodes.
#pragma once

#include <string>

#include "cmd/oklog/flags.h"

namespace oklog::cmd {

struct credentials {
  std::string token;         // From OKLOG_TOKEN. -token.file on the command line overrides it.
  std::string token_file;    // If empty, the default file is used if it exists.
  std::string ca;            // A file of private CAs. If empty, the system CAs are used.
  bool token_plain = false;  // If true, the token may be sent unencrypted.
};

void declare(flags& f, credentials& c);
// Declares only -token.plain and -tls.ca.
void declare_tls(flags& f, credentials& c);

// Returns the path of ~/.config/oklog/token, or an empty string if there is no home directory.
std::string usual_token_file();

}  // namespace oklog::cmd
