// "-store": how people name a store ("localhost:7650", "[::1]:7650", "https://host"), as the URL
// that requests begin with. The port is 7650 where none is given. A URL with a path
// ("https://host/logs") names a proxy, so its port defaults to 80 or 443, as in a browser.
#pragma once

#include <string>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/env/address.h"

namespace oklog::cmd {

result<std::string> store_url(const std::string& text);
// Splits the value of -store at its commas. The result is never empty.
std::vector<std::string> store_addresses(const std::string& text);

// A warning for a command that sends lines to `ingesters`, if `store` names another node; else
// empty. `store` is the value of OKLOG_STORE, or null. `named`: the ingesters are not the default.
std::string about_other_store(const char* store, const std::vector<env::address>& ingesters,
                              bool named);

}  // namespace oklog::cmd
