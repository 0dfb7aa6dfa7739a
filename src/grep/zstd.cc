// zstd: frames in a row are one text, and skippable ones are ignored. The exception is a columnar
// block of our own segments (docs/dev/format.md): its lines take the place of the note for
// zstdcat.
#include <zstd.h>

#include <optional>

#include "oklog/base/assert.h"
#include "oklog/base/bytes.h"
#include "oklog/base/read_ahead.h"
#include "oklog/columns/reader.h"
#include "oklog/grep/decoders.h"
#include "oklog/record/batch.h"

namespace oklog::grep {
namespace {

// Other programs use the same magic numbers, so the tag after the frame's size decides.
constexpr std::uint32_t block_header_magic = 0x184D2A50;
constexpr std::uint32_t columns_magic = 0x184D2A52;
constexpr std::size_t magic_bytes = 4;
constexpr std::size_t skippable_head_bytes = 8;  // magic and size
constexpr std::size_t tagged_head_bytes = 12;
constexpr std::size_t note_frame_bytes_max = 1024;

bool is_skippable(std::string_view frame) {
  if (frame.size() < magic_bytes) return false;
  const auto magic = get_int<std::uint32_t>(frame.data());
  return (magic & ZSTD_MAGIC_SKIPPABLE_MASK) == ZSTD_MAGIC_SKIPPABLE_START;
}

bool has_tag(std::string_view frame, std::uint32_t magic, std::string_view tag) {
  bytes_reader in(frame);
  return in.take_int<std::uint32_t>() == magic && in.take_int<std::uint32_t>() >= tag.size() &&
         in.take(tag.size()) == tag;
}

error incomplete_zstd() {
  return fail(errc::corruption, "zstd: the file is incomplete");
}

struct free_context {
  void operator()(ZSTD_DCtx* d) const { ZSTD_freeDCtx(d); }
};

class zstd_decoder final : public byte_input {
 public:
  zstd_decoder(std::unique_ptr<byte_input> packed, columnar_blocks columnar)
      : packed_(std::move(packed)),
        columnar_(columnar),
        in_([this](char* out, std::size_t size) { return packed_->read(out, size); },
            decode::packed_bytes_read),
        context_(ZSTD_createDCtx()) {
    ASSERT(context_ != nullptr, "memory for zstd");
  }
  zstd_decoder(const zstd_decoder&) = delete;
  zstd_decoder& operator=(const zstd_decoder&) = delete;

  result<std::size_t> read(char* out, std::size_t size) override {
    while (unread_.empty()) {
      if (within_frame_) {
        TRY_LET(const std::size_t n, decompress_some(out, size));
        if (n > 0) return n;
      } else {
        TRY_LET(const bool more, begin_frame());
        if (!more) return std::size_t{0};
      }
    }
    const std::size_t n = unread_.copy(out, size);
    unread_.remove_prefix(n);
    return n;
  }

 private:
  // False at the end of the input.
  result<bool> begin_frame() {
    TRY_LET(std::string_view head, in_.peek(magic_bytes));
    if (head.empty()) return false;
    if (is_skippable(head)) {
      TRY_LET(head, in_.peek(tagged_head_bytes));
    }
    // Either sign is enough, so that one damaged byte cannot make a block vanish silently.
    const bool columnar =
        has_tag(head, columns_magic, "OKCO") || (after_block_header_ && is_skippable(head));
    if (columnar) {
      TRY(read_columns(head));
    }
    within_frame_ = !columnar;
    after_block_header_ = !columnar && has_tag(head, block_header_magic, "OKBK");
    return true;
  }

  // zstd stops at the end of each frame.
  result<std::size_t> decompress_some(char* out, std::size_t size) {
    // Output that zstd still holds comes out before more is read.
    TRY_LET(const std::string_view bytes, in_.peek(full_ ? 0 : 1));
    if (bytes.empty() && !full_) return incomplete_zstd();
    ZSTD_inBuffer from{bytes.data(), bytes.size(), 0};
    ZSTD_outBuffer room{out, size, 0};
    const std::size_t left = ZSTD_decompressStream(context_.get(), &room, &from);
    if (ZSTD_isError(left) != 0) {
      return fail(errc::corruption, std::string("zstd: ") + ZSTD_getErrorName(left));
    }
    in_.consume(from.pos);
    within_frame_ = left != 0;
    full_ = room.pos == room.size && within_frame_;
    return room.pos;
  }

  result<> read_columns(std::string_view head) {
    if (columnar_ == columnar_blocks::refuse) {
      return fail(errc::corruption,
                  "this is a columnar oklog segment. Send the output of `oklog cat` instead");
    }
    if (head.size() < skippable_head_bytes) return incomplete_zstd();
    const std::size_t size = get_int<std::uint32_t>(head.data() + magic_bytes);
    if (size > text_frame_bytes_max) return fail(errc::corruption, "a columnar block is too large");
    TRY_LET(const std::string_view frames, peek_with_note(skippable_head_bytes + size));
    if (!columns_) columns_.emplace();
    result<> done = columns_->open(frames);
    if (done) done = columns_->text(text_);
    // Callers keep what came before damage. They should do so before a newer version, too.
    if (!done) return fail(errc::corruption, done.error().what);
    in_.consume(frames.size());
    unread_ = text_;
    return {};
  }

  // The next `size` bytes, and the zstd frame that follows them.
  result<std::string_view> peek_with_note(std::size_t size) {
    for (std::size_t wanted = size + 1; wanted <= size + note_frame_bytes_max;) {
      TRY_LET(const std::string_view bytes, in_.peek(wanted));
      if (bytes.size() < wanted) return incomplete_zstd();
      const std::string_view note = bytes.substr(size, note_frame_bytes_max);
      const std::size_t note_bytes = ZSTD_findFrameCompressedSize(note.data(), note.size());
      if (ZSTD_isError(note_bytes) == 0) return bytes.substr(0, size + note_bytes);
      wanted = bytes.size() + 1;
    }
    return fail(errc::corruption, "the end of a columnar block is damaged");
  }

  std::unique_ptr<byte_input> packed_;
  columnar_blocks columnar_;
  read_ahead in_;
  std::unique_ptr<ZSTD_DCtx, free_context> context_;
  bool within_frame_ = false;
  bool full_ = false;  // the output was full, so zstd may hold more
  bool after_block_header_ = false;
  std::optional<columns::reader> columns_;
  std::string text_;         // of the last columnar block
  std::string_view unread_;  // of text_
};

}  // namespace

std::unique_ptr<byte_input> make_zstd_decoder(std::unique_ptr<byte_input> packed,
                                              columnar_blocks columnar) {
  return std::make_unique<zstd_decoder>(std::move(packed), columnar);
}

}  // namespace oklog::grep
