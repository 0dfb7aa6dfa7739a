#include "oklog/decode/packings.h"

#include <algorithm>

#include "oklog/base/utf16.h"

namespace oklog::decode {
namespace {

using namespace std::string_view_literals;

struct signature {
  std::string_view bytes;
  unread_packing is;
};

constexpr signature signatures[] = {
    {"PK\x03\x04"sv, {"a zip archive", "unzip -p"}},
    {"PK\x05\x06"sv, {"a zip archive", "unzip -p"}},
    {"PK\x07\x08"sv, {"a zip archive", "unzip -p"}},
    {"\xfd"
     "7zXZ\0"sv,
     {"compressed with xz", "xz -dc"}},
    {"BZh"sv, {"compressed with bzip2", "bzip2 -dc"}},
    {"\x04\x22\x4d\x18"sv, {"compressed with lz4", "lz4 -dc"}},
    {"\x02\x21\x4c\x18"sv, {"compressed with lz4", "lz4 -dc"}},
    {"\x5d\0\0"sv, {"compressed with lzma", "xz -dc --format=lzma"}},
    {"LZIP\x01"sv, {"compressed with lzip", "lzip -dc"}},
    {"7z\xbc\xaf\x27\x1c"sv, {"a 7z archive", "7z x -so"}},
    {"Rar!\x1a\x07"sv, {"a rar archive", "unrar p -inul"}},
    {"\x1f\x9d"sv, {"compressed with Unix compress", "zcat"}},
    {"\xff\x06\0\0sNaPpY"sv, {"compressed with snappy", "snzip -dc"}},
    {"\x89LZO\0\r\n\x1a\n"sv, {"compressed with lzop", "lzop -dc"}},
    {"\xff\xfe\0\0"sv, {"text in UTF-32", "iconv -f UTF-32 -t UTF-8"}},
    {"\0\0\xfe\xff"sv, {"text in UTF-32", "iconv -f UTF-32 -t UTF-8"}},
    {"LPKSHHRH"sv, {"a systemd journal", "journalctl --file"}},
    {"ElfFile\0"sv, {"a Windows event log", "evtx_dump"}},
};

// A line of text may begin with "BZh", so also check the level and the first block's magic number.
bool is_bzip2(std::string_view first) {
  if (first.size() < 10 || first[3] < '1' || first[3] > '9') return false;
  const std::string_view block = first.substr(4, 6);
  return block == "1AY&SY" || block == "\x17\x72\x45\x38\x50\x90";
}

bool is_tar(std::string_view first) {
  constexpr std::size_t magic_at = 257;
  const bool magic = first.size() > magic_at && first.substr(magic_at).starts_with("ustar");
  return magic && first.find('\0') < magic_at;  // In a tar header, a NUL ends the name.
}

// Returns true if every second byte from `nul_at` is NUL, and the other bytes are ASCII text.
bool every_other_is_nul(std::string_view first, std::size_t nul_at) {
  constexpr std::size_t bytes_min = 8;
  const std::size_t size = std::min<std::size_t>(first.size(), 64) / 2 * 2;
  for (std::size_t i = 0; i < size; ++i) {
    const char c = first[i];
    const bool plain = (c >= 0x20 && c < 0x7f) || c == '\t' || c == '\r' || c == '\n';
    if (i % 2 == nul_at ? c != '\0' : !plain) return false;
  }
  return size >= bytes_min;
}

}  // namespace

std::optional<unread_packing> unread_packing_of(std::string_view first) {
  if (is_tar(first)) return unread_packing{"a tar archive", "tar -xOf"};
  for (const signature& s : signatures) {
    if (!first.starts_with(s.bytes)) continue;
    if (s.bytes == "BZh" && !is_bzip2(first)) continue;
    return s.is;
  }
  return std::nullopt;
}

std::optional<utf16_order> utf16_order_of(std::string_view first) {
  if (first.starts_with(utf16_little_mark)) return utf16_order::little_endian;
  if (first.starts_with(utf16_big_mark)) return utf16_order::big_endian;
  if (every_other_is_nul(first, 1)) return utf16_order::little_endian;
  if (every_other_is_nul(first, 0)) return utf16_order::big_endian;
  return std::nullopt;
}

}  // namespace oklog::decode
