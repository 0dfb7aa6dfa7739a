// Compresses one stream with whichever method gives the smallest result.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct ZSTD_CCtx_s;

namespace oklog::columns {

// For `numbers`, the compressor does not search for long repeats, because they are rare. `ids` are
// random, but they repeat across the lines of one request or user. `templates` are a small part
// of the text but a large part of the output, so they justify a higher compression level.
enum class stream_content : std::uint8_t { text, numbers, ids, templates };

class packer {
 public:
  // The result is valid until the next call, and is at most one byte longer than `raw`.
  std::string_view pack(std::string_view raw, stream_content content);

 private:
  std::size_t compress(std::string_view raw, stream_content content);

  struct free_context {
    void operator()(ZSTD_CCtx_s* context) const;
  };
  std::unique_ptr<ZSTD_CCtx_s, free_context> context_;
  std::string packed_;
};

}  // namespace oklog::columns
