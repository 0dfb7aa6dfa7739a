// Fuzzes the access file parser. Error messages must not repeat secrets from the file. Every
// admitted client must have a name and a line in the file, and only an `open` line may admit a
// client without credentials.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "oklog/access/rules.h"

namespace {

void must(bool holds) {
  if (!holds) std::abort();
}

// Returns true if the error message contains a run of letters and digits as long as half a hash.
bool repeats_a_secret(std::string_view sentence) {
  std::size_t run = 0;
  for (const char c : sentence) {
    const bool part = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    run = part ? run + 1 : 0;
    if (run >= 20) return true;
  }
  return false;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace oklog;
  using access::auth_method;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const wall_time now = from_unix_ms(1'800'000'000'000);
  const auto rules = access::rules::parse(text);
  if (!rules) {
    must(!rules.error().what.empty() && !repeats_a_secret(rules.error().what));
    return 0;
  }
  must(rules->size() > 0 && rules->size() <= access::rules::lines_max);
  const access::attempt comers[] = {
      {}, {"a token"}, {"", "10.1.2.3"}, {"", "fd00::1", "example.com"}};
  for (const access::attempt& comer : comers) {
    const auto who = rules->who(comer, now);
    if (!std::holds_alternative<access::principal_ptr>(who)) continue;
    const access::principal& client_principal = *std::get<access::principal_ptr>(who);
    must(!client_principal.name.empty() && client_principal.line != 0 &&
         rules->still(client_principal, now));
    must(client_principal.by != auth_method::token && client_principal.by != auth_method::none);
    must(client_principal.by == auth_method::open_line || !comer.ip.empty());
  }
  return 0;
}
