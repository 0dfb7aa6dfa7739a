// Fuzzes the bodies that hosted log drains post, and the first bytes of a connection that may come
// from a load balancer. The first byte selects the request's headers and parameters.
#include <array>

#include "oklog/base/assert.h"
#include "oklog/intake/drains.h"
#include "oklog/intake/proxy_header.h"
#include "oklog/intake/wrong_port.h"
#include "oklog/query/terminal.h"

namespace {

using namespace oklog;
using namespace oklog::intake;

constexpr std::uint64_t now_ms = 1'800'000'000'000;
constexpr std::uint64_t since_ms = now_ms - 1'000'000;
constexpr std::uint64_t latest_ms = now_ms + 1'000;

void check_error(const error& why) {
  ASSERT(!why.what.empty() && printable(why.what) == why.what, "the error is printable");
}

std::vector<std::string> records_of(std::string_view body, const post_options& terms) {
  delivery_options t;
  t.topic = "web";
  t.now_ms = now_ms;
  t.since_ms = since_ms;
  t.latest_ms = latest_ms;
  t.exact = true;
  delivery d(std::move(t), body);
  if (const result<> decoded = decode_posted(body, terms, d); !decoded) {
    check_error(decoded.error());
    return {};
  }
  const std::uint64_t accepted = d.accepted();
  std::uint64_t lines = 0;
  std::vector<std::string> records;
  for (const batch& b : d.take_records()) {
    b.for_each([&](const record_view& r) {
      ASSERT(r.id.ms() >= since_ms && r.id.ms() <= latest_ms, "the timestamp is within limits");
      lines += r.continuation ? 0 : 1;
      records.push_back(format(r.id) + std::string(r.text));
    });
  }
  ASSERT(lines == accepted, "every accepted entry becomes a line");
  return records;
}

void check_proxy_header(std::string_view bytes) {
  if (find_proxy_signature(bytes) != proxy_signature::present) return;
  const auto read = read_proxy_header(bytes);
  if (!read) return check_error(read.error());
  const std::optional<proxy_header>& header = *read;
  if (!header) return;
  ASSERT(header->size > 0 && header->size <= bytes.size(), "the header is within the input");
  const auto alone = read_proxy_header(bytes.substr(0, header->size));
  ASSERT(alone && *alone && (*alone)->client == header->client && (*alone)->port == header->port,
         "the bytes after the header have no effect");
  for (std::size_t size = 1; size < header->size; ++size) {
    const std::string_view part = bytes.substr(0, size);
    const proxy_signature signature = find_proxy_signature(part);
    ASSERT(signature != proxy_signature::absent, "a partial signature is not rejected");
    if (signature == proxy_signature::possible) continue;
    const auto early = read_proxy_header(part);
    ASSERT(early && !*early, "a partial header is incomplete");
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  constexpr std::array types{"application/json", "application/logplex-1", "application/msgpack",
                             "multipart/form-data"};
  post_options terms;
  terms.content_type = types[data[0] % types.size()];
  terms.dates = line_dates{static_cast<std::uint8_t>(data[0] / 4 % 3)};
  if (data[0] % 16 >= 8) terms.labels.push_back({"app", "shop"});
  const std::vector<std::string> records = records_of(bytes, terms);
  ASSERT(records == records_of(bytes, terms), "the same body produces the same records");
  if (const result<> plain = check_not_envelope(bytes); !plain) check_error(plain.error());

  check_proxy_header(bytes);
  wrong_stream_protocol(bytes, data[0] % 2 == 0);
  wrong_syslog_datagram(bytes);
  return 0;
}
