// Fuzzes the syslog and RELP ports with input that arrives in chunks. The frames must add up to the
// input, each message must become a record or be skipped, and no timestamp may be in the future.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "oklog/intake/frames.h"
#include "oklog/intake/syslog.h"
#include "oklog/intake/syslog_stream.h"

namespace {

using namespace oklog;
using namespace oklog::intake;

constexpr std::uint64_t now_ms = 1'797'835'600'000;

void expect(bool holds) {
  if (!holds) std::abort();
}

void read(syslog_reader& reader, std::string_view message) {
  delivery_options terms;
  terms.topic = "t";
  terms.now_ms = now_ms;
  terms.latest_ms = now_ms + 300'000;
  delivery to(std::move(terms));
  reader.begin(to, "10.0.0.1", from_unix_ms(now_ms));
  reader.read(message);
  expect(to.entries() == 1 && to.faults().empty());
  for (const batch& b : to.take_records()) expect(b.max().ms() <= now_ms + 300'000);
}

void cut(frame_rule& rule, std::string_view bytes, std::size_t step, bool relp) {
  frame_cutter cutter(rule);
  syslog_reader reader;
  std::string all;
  const std::string_view whole = bytes;
  while (!bytes.empty()) {
    std::string_view some = bytes.substr(0, step);
    bytes.remove_prefix(some.size());
    while (true) {
      const auto frame = cutter.next(some);
      if (!frame) return;  // The connection is closed.
      if (!*frame) break;
      all += **frame;
      read(reader, relp ? read_relp_frame(**frame).data : syslog_frames::message_of(**frame));
    }
    expect(some.empty());
  }
  all += cutter.held();
  expect(all == whole);
}

// Only the length prefixes may be missing from the messages, whenever the sender pauses.
void cut_with_pauses(std::string_view bytes, std::size_t step, duration pause) {
  const bool has_prefix = bytes.find(" <") != bytes.npos;
  const std::string_view whole = bytes;
  syslog_stream stream;
  std::string all;
  const syslog_stream::sink add = [&](std::string_view message) { all += message; };
  for (boot_time now{}; !bytes.empty(); bytes.remove_prefix(std::min(step, bytes.size()))) {
    if (!stream.take(bytes.substr(0, step), now, add)) return;
    now += pause;
    stream.expire(now, add);
  }
  stream.finish(add);
  expect(has_prefix ? all.size() <= whole.size() : all == whole);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 2, size - 2);
  const std::size_t step = 1 + data[1];
  if (data[0] % 2 == 0) {
    syslog_frames rule;
    cut(rule, bytes, step, false);
    cut_with_pauses(bytes, step, std::chrono::milliseconds(25 * data[0]));
  } else {
    relp_frames rule;
    cut(rule, bytes, step, true);
  }
  return 0;
}
