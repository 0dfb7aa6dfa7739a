// Packs one stream, in whichever way is smallest.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct ZSTD_CCtx_s;

namespace oklog::columns {

// Long repetitions are not searched for in `numbers`: they are seldom there. `ids` are random,
// but the lines of one request or user repeat them.
enum class stream_content : std::uint8_t { text, numbers, ids };

class packer {
 public:
  // Valid until the next call. At most one byte longer than `raw`.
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
