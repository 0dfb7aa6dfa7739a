// Fuzzes the body of POST /ingest/lines. Each line must become either a record or an error, and the
// same body must always produce the same records.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/intake/lines.h"
#include "oklog/intake/unpack.h"

namespace {

using namespace oklog;
using namespace oklog::intake;

constexpr std::uint64_t now = 1'800'000'000'000;
constexpr std::uint64_t text_bytes_max = 1 << 20;

void check(bool good) {
  if (!good) std::abort();
}

std::vector<std::string> read(std::string_view body, line_dates dates) {
  delivery_options t;
  t.topic = "web";
  t.now_ms = now;
  t.since_ms = now - 1'000'000;
  t.latest_ms = now + 1'000;
  delivery d(std::move(t), body);
  if (!decode_lines(body, dates, d)) return {};
  const std::uint64_t lines = d.entries() - d.faults().size();
  std::vector<std::string> out;
  std::uint64_t records = 0;
  for (const batch& b : d.take_records()) {
    b.for_each([&](const record_view& r) {
      check(r.id.ms() >= now - 1'000'000 && r.id.ms() <= now + 1'000);
      records += r.continuation ? 0 : 1;
      out.push_back(format(r.id) + std::string(r.text));
    });
  }
  check(records == lines);
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const line_dates dates{static_cast<std::uint8_t>(data[0] % 3)};
  std::string_view body(reinterpret_cast<const char*>(data) + 1, size - 1);
  const char* const packings[] = {"", "gzip", "deflate", "zstd", "lz4", "x-snappy-framed"};
  const std::string packing = packing_of(packings[data[0] / 3 % std::size(packings)], body);
  std::string unpacked;
  if (!packing.empty()) {
    auto text = unpack(packing, body, text_bytes_max);
    if (!text) return 0;
    check(text->size() <= text_bytes_max);
    unpacked = std::move(*text);
    body = unpacked;
  }
  check(read(body, dates) == read(body, dates));
  return 0;
}
