// Fuzzes a Fluent Forward connection, whose messages may be split at any byte.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "oklog/intake/fluent.h"
#include "oklog/intake/fluent_json.h"
#include "oklog/intake/fluent_pieces.h"
#include "oklog/intake/msgpack.h"

using namespace oklog;
using namespace oklog::intake;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  delivery_options terms;
  terms.topic = "web";
  terms.now_ms = 1'800'000'000'000;
  terms.latest_ms = terms.now_ms;
  delivery to(terms, rest);
  fluent_sender from;
  while (is_fluent_json(rest)) {
    const auto end = json_array_end(1 << 20).find(rest);
    if (!end || !*end) break;
    const auto packed = msgpack_of_json(rest.substr(0, **end));
    if (!packed) break;
    const auto packed_end = msgpack_end(1 << 24).find(*packed);
    if (!packed_end || *packed_end != packed->size()) std::abort();
    if (const auto m = read_fluent(*packed)) decode_fluent(*m, {}, from, to);
    rest.remove_prefix(**end);
  }
  while (!rest.empty()) {
    msgpack_end whole(1 << 20);
    const auto end = whole.find(rest);
    if (!end || !*end) break;
    msgpack_end in_two(1 << 20);
    const auto half = in_two.find(rest.substr(0, **end / 2));
    const auto again = in_two.find(rest);
    if (!half || *half || !again || *again != *end) std::abort();
    const auto m = read_fluent(rest.substr(0, **end));
    if (m) decode_fluent(*m, {}, from, to);
    if (m && m->is == fluent_message::mode::packed) {
      const fluent_piece_limits limits{.bytes = 50, .entry_bytes = 100, .total_bytes = 1 << 20};
      for (fluent_pieces pieces(*m, limits); !pieces.at_end();) {
        delivery piece(terms);
        piece.set_key(m->chunk);
        pieces.decode_next({}, piece);
        (void)piece.take_records();
      }
    }
    rest.remove_prefix(**end);
  }
  add_parts(from.parts.take_all(), to);
  (void)to.take_records();
  return 0;
}
