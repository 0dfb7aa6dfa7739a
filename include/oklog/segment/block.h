// The block: the one form of records on the wire, in the ingest log and in the store.
//
// Two zstd frames' worth of bytes (docs/dev/format.md draws them):
//   a skippable frame: the block header and its columns (topics, ids, lengths, continuations);
//   an ordinary zstd frame with content size and checksum: the text, each record followed by LF.
// In a columnar block, which only stores make, the frames of the module `columns` take the place
// of the second.
// The header holds the length and hash of the text frame, and a hash over itself, so that no header
// can be paired with another's text.
//
// The placement (16 bytes in front of what the hash covers) belongs to the copy, not to the block:
// the offset up to which this file was synced when the block was appended (rule K25), and a check
// that binds it to the file offset of the block, so that a misdirected write is found.
//
// Columns that this build does not know: an optional one is passed over by readers and carried
// along where the block is copied; a required one (bit 7 of its type) refuses the block
// (errc::invalid).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/columns/text_span.h"
#include "oklog/record/batch.h"

namespace oklog {

struct block_header {
  std::uint32_t records = 0;
  std::uint32_t raw_bytes = 0;  // of text, line feeds included
  std::uint32_t header_frame_bytes =
      0;  // the skippable frame, its 8 bytes of magic and size included
  std::uint32_t text_frame_bytes = 0;
  bool ascii = false;  // all text bytes are < 0x80
  bool columnar = false;
  bool packed_ids = false;  // it is from a file by service; older versions cannot read it (L3)
  ulid min;
  ulid max;
  std::uint64_t text_hash = 0;  // XXH3-64 of the text frame
  std::uint64_t synced = 0;     // placement
  bool placed = false;          // the placement check agrees with the offset asked about

  std::uint64_t bytes() const { return std::uint64_t{header_frame_bytes} + text_frame_bytes; }
};

// An encoded block and what an index says of it.
struct encoded_block {
  std::string bytes;
  block_header header;
};

// Level 1: on log lines in blocks of 256 KiB it is denser than 2 and 3 and twice as fast
// (docs/dev/format.md). One level everywhere, since full blocks are copied from the ingest
// log into the store and from store segment to store segment as they are.
inline constexpr int block_compression_level = 1;

// Where the last block of a source shrank to less than a fifth, few kinds of lines fill the next
// one, too: looking for fewer of them takes a quarter less time, and no more bytes.
enum class text_variety : std::uint8_t { any, low };
inline text_variety variety_of(const block_header& h) {
  return h.text_frame_bytes < h.raw_bytes / 5 ? text_variety::low : text_variety::any;
}

// REQUIRES: not empty, at most block_bytes_max of text; ids and topics of at most
// header_frame_bytes_max (that is over 140 bytes a record in a block of 256 KiB of line feeds
// alone). Keeps one zstd context a thread. `labels` are written with it: by default the batch's
// own.
encoded_block encode_block(const batch& records, int level);
encoded_block encode_block(const batch& records, int level, const stream_labels& labels,
                           text_variety variety = text_variety::any);
// The same with a text frame that is there already: as decode_block() had it of the same records.
encoded_block encode_block_around(std::string_view text_frame, const batch& records,
                                  const stream_labels& labels);

// `frames`: what columns::encoder made of the records' text.
encoded_block encode_columnar_block(std::string_view frames, const batch& records);

// Stamps the placement of a block that will lie at `offset` in a file synced up to `synced`.
void place_block(std::string& block_bytes, std::uint64_t offset, std::uint64_t synced);

// Larger header frames are refused before anything is allocated for them.
inline constexpr std::uint64_t header_frame_bytes_max = 64 * 1024 * 1024;

// How many bytes of a file's rest are needed to read the header frame that begins it; 0 where these
// first bytes begin no block of ours. REQUIRES: at least block_probe_bytes.
inline constexpr std::size_t block_probe_bytes = 16;
std::uint64_t header_frame_size(std::string_view probe);

// Reads and checks the header frame (its hash, lengths, counts) that lay at `offset`.
// Errors: corruption; invalid for a version or required column that this build does not know.
result<block_header> read_block_header(std::string_view header_frame, std::uint64_t offset);

// The text frame's hash finds every change since the block was encoded. zstd's own checksum, of the
// text, also finds what went wrong while it was encoded or decoded (a broken machine): `frame`
// leaves it out, for those who compare the records themselves, or who read what was checked whole
// when it came into the store.
enum class text_check { whole, frame };

// What a columnar block knows beside its records. Empty for a block of text.
struct columnar_details {
  std::uint32_t rules = 0;              // by which its fields were read
  std::vector<columns::text_span> ids;  // in its text, ascending
};

// Checks all of a block in memory and brings its records back: hashes, raw size before
// decompressing, columns against text. Errors as above. `memory` is used for the text.
result<batch> decode_block(std::string_view block_bytes, text_check how = text_check::whole,
                           std::string memory = {}, columnar_details* details = nullptr);

// For scans, which need ids only for hits:
// What is known of a block's records besides their text.
struct block_columns {
  std::vector<std::string> topics;
  std::vector<id_run> runs;
  std::vector<std::uint32_t> lengths;        // only where some record holds a line feed
  std::vector<std::uint32_t> continuations;  // record numbers, ascending
  // As far as this block tells them: its file may say more (docs/dev/format.md, "Labels").
  stream_labels labels = {};
  added_parts added = {};  // not from decode_streams()
};
block_columns columns_of_batch(const batch& records);

// A block's records, of its header frame and its decoded text. Errors as of decode_block().
result<batch> decode_records(std::string_view header_frame, std::string text);
// The text alone, into `out` (memory reused). Checks the header, the text hash and the raw size.
result<block_header> decode_text(std::string_view block_bytes, std::string& out);
// The columns alone: `bytes` may be the whole block or its header frame. Checks the header, and the
// columns against it and each other, but not against the text.
result<block_columns> decode_columns(std::string_view bytes);
// Whether every record is one line of the text. REQUIRES: bytes whose header was checked.
bool records_are_lines(std::string_view bytes);

// Whether any record has an added part (docs/dev/format.md, "Added parts"). REQUIRES: bytes
// whose header was checked.
bool has_added_parts(std::string_view bytes);
// Likewise, those parts. Error: corruption.
result<added_parts> decode_added_parts(std::string_view bytes);
// Likewise, all names in their metadata, as views into `bytes`. Nothing if the block does not say.
std::optional<std::vector<std::string_view>> decode_added_names(std::string_view bytes);

// The optional column of labels (docs/dev/format.md, "Labels"). REQUIRES of all three: bytes
// whose header was checked.
bool has_labels(std::string_view bytes);
// None where it is not there. Error: corruption.
result<stream_labels> decode_labels(std::string_view bytes);
// For files that keep their labels elsewhere. All other columns stay, also those that this build
// does not know.
void drop_labels(encoded_block& block);
// The same records as these bytes have, with these labels in the place of its own. Nothing is
// decompressed: both hashes are checked. Errors as of decode_block().
result<encoded_block> with_labels(std::string_view block_bytes, const stream_labels& labels);

}  // namespace oklog
