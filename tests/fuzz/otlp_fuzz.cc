// Fuzzes OTLP requests, using the first byte to select the encoding. There must be no more records
// than were accepted, and the response to the sender must be valid JSON.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "intake/json_body.h"
#include "intake/taken.h"
#include "oklog/intake/otlp.h"

namespace {

void check(bool good) {
  if (!good) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace oklog;
  if (size == 0) return 0;
  const auto format = data[0] % 2 == 0 ? intake::otlp_format::protobuf : intake::otlp_format::json;
  const std::string_view body(reinterpret_cast<const char*>(data) + 1, size - 1);
  intake::delivery_options terms = intake::test_terms();
  terms.exact = (data[0] & 2) == 0;
  intake::delivery to(terms, body);
  const auto read = intake::decode_otlp(format, body, to);
  check(to.faults().size() <= to.entries());
  (void)intake::take_all(to);
  const std::string_view why = read ? body : std::string_view(read.error().what);
  intake::json_body answer;
  check(answer.read(intake::otlp_success(intake::otlp_format::json, 1, why)).has_value());
  check(answer.read(intake::otlp_refusal(intake::otlp_format::json, 400, why)).has_value());
  return 0;
}
