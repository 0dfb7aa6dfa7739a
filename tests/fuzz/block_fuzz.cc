// A block from the wire or the disk. The input is the block; its two hashes are also made right, so
// that what lies behind them is reached. No input may crash or allocate beyond its limits, and what
// decodes encodes to the same records.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "oklog/query/added_fields.h"
#include "oklog/segment/block_stream.h"
#include "oklog/segment/block_values.h"

namespace {

using namespace oklog;

void must(bool holds) {
  if (!holds) std::abort();
}

// Each call but the last two takes at least a byte, so the stream ends.
std::string last_streamed_text(std::string_view bytes) {
  const std::size_t calls_max = bytes.size() + 2;
  block_stream blocks([&bytes](char* out, std::size_t size) -> result<std::size_t> {
    const std::size_t n = bytes.copy(out, size);
    bytes.remove_prefix(n);
    return n;
  });
  std::string text;
  for (std::size_t calls = 1;; ++calls) {
    must(calls <= calls_max);
    const auto block = blocks.next();
    if (block && !*block) return text;
    if (block) text = (*block)->records.text();
  }
}

void read_all(const std::string& bytes) {
  auto records = decode_block(bytes);
  std::string text;
  const bool has_text = decode_text(bytes, text).has_value();
  const auto columns = decode_columns(bytes);
  if (columns) (void)decode_values(bytes);
  const std::string streamed = last_streamed_text(bytes);
  if (!records) return;
  must(streamed == records->text());
  must(columns && columns->runs == records->runs() && columns->topics == records->topics());
  must(records_are_lines(bytes) == records->lengths().empty());
  must(has_text && text == records->text());
  must(records->bytes() <= block_bytes_max && records->records() <= records->bytes());
  must(has_added_parts(bytes) != records->added().empty());
  must(columns->added.stored() == records->added().stored());
  std::uint64_t seen = 0;
  added_fields fields;
  std::string room;
  records->for_each([&](const record_view& r) {
    ++seen;
    must(r.added.fits(r.text.size()));
    must(bare_line(r, room).size() + r.added.size <= r.text.size() + line_end_bytes_max);
    must(fields.of(r).size() <= r.text.size());
    must(records->min() <= r.id && r.id <= records->max());
  });
  must(seen == records->records());
  const auto again = decode_block(encode_block(*records, 1).bytes);
  must(again && again->text() == records->text() && again->min() == records->min() &&
       again->max() == records->max() && again->records() == records->records() &&
       again->added().stored() == records->added().stored());
}

// Where the input is framed like a block: header size, text size and both hashes that fit.
void make_right(std::string& bytes) {
  constexpr std::size_t at_hash = 32;
  constexpr std::size_t at_records = 40;
  constexpr std::size_t at_text_bytes = 48;
  constexpr std::size_t at_text_hash = 88;
  constexpr std::size_t at_columns = 96;
  if (bytes.size() < at_columns) return;
  const std::uint64_t head =
      header_frame_size(std::string_view(bytes).substr(0, block_probe_bytes));
  if (head < at_columns || head > bytes.size()) return;
  const std::string_view text = std::string_view(bytes).substr(head);
  set_int(bytes.data() + at_text_bytes, static_cast<std::uint32_t>(text.size()));
  set_int(bytes.data() + at_text_hash, xxh3_64(text));
  const std::string_view hashed = std::string_view(bytes).substr(at_records, head - at_records);
  set_int(bytes.data() + at_hash, xxh3_64(hashed, get_int<std::uint64_t>(bytes.data() + 8)));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string bytes(reinterpret_cast<const char*>(data), size);
  read_all(bytes);
  make_right(bytes);
  read_all(bytes);
  return 0;
}
