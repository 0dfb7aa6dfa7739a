// A domain with letters beyond ASCII is written with them, or in Punycode (RFC 3492).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace oklog {

// What stands in the place of the host, if the entry is a domain, a URL or a mail address.
std::string_view host_of_entry(std::string_view entry);

// The entry with its host in both forms: "bücher.example", "xn--bcher-kva.example". Empty if it has
// no such host. REQUIRES: its ASCII letters are in lower case.
std::vector<std::string> domain_spellings(std::string_view entry);

}  // namespace oklog
