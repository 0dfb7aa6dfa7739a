#include "columns/packer.h"

#include <zstd.h>

#include "columns/unpacker.h"
#include "oklog/base/assert.h"

namespace oklog::columns {

void packer::free_context::operator()(ZSTD_CCtx_s* context) const {
  ZSTD_freeCCtx(context);
}

std::string_view packer::pack(std::string_view raw, stream_content content) {
  const std::size_t room = 1 + ZSTD_compressBound(raw.size());
  if (packed_.size() < room) packed_.resize(room);
  const auto packed_as = [this](packing how, std::size_t size) {
    packed_[0] = static_cast<char>(how);
    return std::string_view(packed_.data(), 1 + size);
  };
  if (raw.size() > 1 && raw.find_first_not_of(raw[0]) == raw.npos) {
    return packed_as(packing::repeated, raw.copy(&packed_[1], 1));
  }
  // A small saving is not worth the cost of decompression.
  const std::size_t size = compress(raw, content);
  if (size + size / 64 + 4 < raw.size()) return packed_as(packing::zstd, size);
  return packed_as(packing::stored, raw.copy(&packed_[1], raw.size()));
}

std::size_t packer::compress(std::string_view raw, stream_content content) {
  if (!context_) context_.reset(ZSTD_createCCtx());
  ASSERT(context_ != nullptr, "zstd compression context");
  const auto checked = [](std::size_t code) {
    ASSERT(ZSTD_isError(code) == 0, ZSTD_getErrorName(code));
    return code;
  };
  ZSTD_CCtx* const c = context_.get();
  checked(ZSTD_CCtx_reset(c, ZSTD_reset_session_and_parameters));
  const int level = content == stream_content::templates ? 5 : 1;
  checked(ZSTD_CCtx_setParameter(c, ZSTD_c_compressionLevel, level));
  checked(ZSTD_CCtx_setParameter(c, ZSTD_c_contentSizeFlag, 0));
  if (content == stream_content::numbers || content == stream_content::ids) {
    checked(ZSTD_CCtx_setParameter(c, ZSTD_c_hashLog, content == stream_content::ids ? 15 : 10));
    checked(ZSTD_CCtx_setParameter(c, ZSTD_c_minMatch, 7));
  }
  return checked(ZSTD_compress2(c, &packed_[1], packed_.size() - 1, raw.data(), raw.size()));
}

}  // namespace oklog::columns
