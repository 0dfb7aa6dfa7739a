// Rejects secrets in input documents, because all nodes store documents and show them to readers. A
// document may refer to the location of a secret, but must not contain the secret itself.
#include <algorithm>

#include "features/fleet/input_document.h"
#include "features/fleet/object_reader.h"
#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/query/terminal.h"

namespace oklog::fleet {
namespace {

constexpr std::string_view how_to_do_without =
    ". Put it in a file on the agent's machine and refer to that file (for example, in the "
    "\"settings\" of a Kafka input), or set OKLOG_KAFKA_PASSWORD in the agent's environment";

bool ends_with_any(std::string_view text, std::initializer_list<std::string_view> ends) {
  return std::any_of(ends.begin(), ends.end(),
                     [text](std::string_view end) { return text.ends_with(end); });
}

// Returns true for keys such as "sasl.password", "ssl.key.pem" and "api_key". Keys that end in
// "file" or "location" are allowed, because they only point to a secret. This cannot use
// is_secret_name(), because inputs that released versions accepted must remain valid.
bool names_secret(std::string_view member) {
  const std::string name = fold_ascii(member);
  if (ends_with_any(name, {"file", "location", "path", "url"})) return false;
  for (const char* part :
       {"password", "passwd", "passphrase", "secret", "credential", "jaas", "oauthbearer.config",
        "key.pem", "apikey", "api_key", "api.key", "api-key", "access_key", "private_key"}) {
    if (name.contains(part)) return true;
  }
  return ends_with_any(name, {"token", "pwd"});
}

// Returns true if `text` contains a URL of the form "scheme://user:password@host".
bool has_login(std::string_view text) {
  for (std::size_t at = text.find("://"); at != text.npos; at = text.find("://", at)) {
    at += 3;
    const std::string_view rest = text.substr(at);
    const std::string_view place = rest.substr(0, rest.find_first_of("/?# \t\n\"'"));
    const std::size_t login = place.rfind('@');
    const std::size_t colon = place.find(':');
    if (login != place.npos && colon < login && colon + 1 < login) return true;
  }
  return false;
}

bool is_private_key(std::string_view text) {
  const std::size_t begin = text.find("-----BEGIN ");
  return begin != text.npos && text.find("PRIVATE KEY", begin) != text.npos;
}

error held(const std::string& where, std::string_view what) {
  return invalid_key(
      where, std::string(what) +
                 " is not allowed here, because every node stores and displays this document" +
                 std::string(how_to_do_without));
}

bool says_something(const ordered_json& value) {
  return !value.is_null() && !value.is_boolean() && !value.empty() && value != ordered_json("");
}

// REQUIRES: `value` has passed check_object(), which limits the depth of this recursion.
result<> look_for_secrets(const ordered_json& value, const std::string& where) {
  if (value.is_string()) {
    const auto& text = value.get_ref<const std::string&>();
    if (has_login(text)) return held(where, "a URL with a password");
    if (is_private_key(text)) return held(where, "a private key");
  }
  if (!value.is_structured()) return {};
  std::size_t number = 0;
  for (const auto& [name, inner] : value.items()) {
    std::string place = where;
    if (value.is_array()) {
      place += "[" + std::to_string(number++) + "]";
    } else {
      place += (where.empty() ? "" : ".") + excerpt(name, 64);
      if (names_secret(name) && says_something(inner)) return held(place, "a secret");
    }
    TRY(look_for_secrets(inner, place));
  }
  return {};
}

}  // namespace

result<> check_no_secrets(const input_document& d) {
  return look_for_secrets(parse_ordered_json(d.input), "");
}

}  // namespace oklog::fleet
