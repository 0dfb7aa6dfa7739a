// The text of a log file of somebody else's, whatever it is packed in: plain, gzip (also several
// members in a row) or zstd (also several frames, and our own segments), told by the first bytes;
// of UTF-16 the same text in UTF-8. What is packed otherwise is refused by its name, since a search
// in it would find nothing and say nothing. Blocking; read by one thread at a time.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "oklog/decode/byte_input.h"
#include "oklog/env/fs.h"

namespace oklog::grep {

enum class packing { plain, gzip, zstd, utf16, other };
packing packing_of(std::string_view first_bytes);
inline constexpr std::size_t packing_bytes =
    512;  // what it takes to tell: the head of a tar archive

using decode::byte_input;

// A file's bytes as they are.
std::unique_ptr<byte_input> make_file_input(std::shared_ptr<env::file> file);

// Columnar blocks of our own segments are decoded in files. A node refuses them in what is sent to
// it: a few hundred bytes could cost it megabytes of work, however little text they hold.
enum class columnar_blocks { decode, refuse };

// What the input holds, unpacked, also where it was packed twice. Error: invalid, where the packing
// is one that is not read, with what reads it. It takes about 40 KiB for gzip; for zstd what the
// file asks for, at most 128 MiB (a file that was written with --long=28 or more is refused:
// corruption), and some MiB for a columnar block.
result<std::unique_ptr<byte_input>> unpack(std::unique_ptr<byte_input> packed,
                                           columnar_blocks columnar = columnar_blocks::decode);

}  // namespace oklog::grep
