// Decodes LZ4 frames with liblz4.
#include <lz4frame.h>

#include "intake/decoders.h"

namespace oklog::intake {
namespace {

error lz4_damage(const char* what) {
  return fail(errc::invalid, std::string("lz4: ") + what);
}

class lz4_decoder final : public decode::byte_input {
 public:
  explicit lz4_decoder(std::string_view packed) : rest_(packed) {
    LZ4F_dctx* made = nullptr;
    (void)LZ4F_createDecompressionContext(&made, LZ4F_VERSION);  // `made` stays null on failure.
    context_.reset(made);
  }

  result<std::size_t> read(char* out, std::size_t size) override {
    if (!context_) return fail(errc::busy, "lz4: out of memory");
    while (size > 0 && !(frame_ended_ && rest_.empty())) {
      std::size_t written = size;
      std::size_t taken = rest_.size();
      const std::size_t wanted =
          LZ4F_decompress(context_.get(), out, &written, rest_.data(), &taken, nullptr);
      if (LZ4F_isError(wanted) != 0) return lz4_damage(LZ4F_getErrorName(wanted));
      rest_.remove_prefix(taken);
      frame_ended_ = wanted == 0;
      if (written > 0) return written;
      if (taken == 0 && !frame_ended_) return lz4_damage("the data is truncated");
    }
    return std::size_t{0};
  }

 private:
  struct free_context {
    void operator()(LZ4F_dctx* context) const { (void)LZ4F_freeDecompressionContext(context); }
  };

  std::string_view rest_;
  std::unique_ptr<LZ4F_dctx, free_context> context_;
  bool frame_ended_ = false;
};

}  // namespace

std::unique_ptr<decode::byte_input> make_lz4_decoder(std::string_view packed) {
  return std::make_unique<lz4_decoder>(packed);
}

}  // namespace oklog::intake
