// Fuzzes a session as the ingester reads it. The outcome must not depend on how the input is split,
// nothing may be processed after a rejection, and every accepted block must satisfy rule K24.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "oklog/session/block_check.h"
#include "oklog/session/server.h"

namespace {

using namespace oklog;
using namespace oklog::session;

void demand(bool holds) {
  if (!holds) std::abort();
}

void look_at(const server::block& b) {
  const auto checked = check_block(b.bytes, {0, ulid::ms_max});
  const auto* ok = std::get_if<checked_block>(&checked);
  if (ok == nullptr) return;
  demand(!ok->records.empty() && !ok->streams.empty());
  for (std::size_t i = 1; i < ok->streams.size(); ++i) {
    demand(ok->streams[i - 1].stream < ok->streams[i].stream);
  }
}

// Checks that an agent's report of undelivered lines round-trips, because nodes relay it.
std::string said_again(const holdings& h) {
  std::string line = format(h);
  demand(line.size() <= line_bytes_max && line.find('\n') == line.size() - 1);
  const auto again = parse_holdings(std::string_view(line).substr(0, line.size() - 1));
  demand(again && format(*again) == line);
  return line;
}

// Checks that an agent's losses are bounded, and can be parsed again after they are formatted.
std::string losses_again(const losses& l) {
  demand(!l.agent.empty() && l.entries.size() <= losses_max);
  std::string message = format(l);
  demand(parse_losses(std::string_view(message).substr(message.find('\n') + 1)).has_value());
  return message;
}

std::string understood(std::string_view bytes, std::size_t step) {
  server s;
  std::string out;
  bool over = false;
  for (std::size_t at = 0; at < bytes.size(); at += step) {
    std::string_view piece = bytes.substr(at, step);
    while (const auto e = s.next(piece)) {
      demand(!over);
      over = std::holds_alternative<refusal>(*e);
      if (const auto* g = std::get_if<greeting>(&*e)) out += format(*g);
      if (const auto* l = std::get_if<server::lines>(&*e)) out += l->text;
      if (const auto* b = std::get_if<server::block>(&*e)) {
        out += std::to_string(b->n) + (b->again ? "again" : "") + b->bytes;
        look_at(*b);
      }
      if (const auto* h = std::get_if<holdings>(&*e)) out += said_again(*h);
      if (const auto* l = std::get_if<losses>(&*e)) out += losses_again(*l);
      if (const auto* r = std::get_if<refusal>(&*e)) out += format(reply(*r));
    }
    demand(piece.empty());
  }
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::size_t step = 1 + data[0] % 61U;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  demand(understood(bytes, step) == understood(bytes, size));
  return 0;
}
