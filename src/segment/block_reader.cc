#include "oklog/segment/block_reader.h"

#include <utility>

namespace oklog {
namespace {

// Fresh memory for a block's text costs about as much as decompressing it, and most blocks are read
// only once. The first read therefore only leaves a note in the cache.
bool note_read_and_admit(file_texts& cache, std::uint64_t offset) {
  constexpr std::string_view note = "read";
  if (cache.find_answer(offset, note)) return true;
  cache.keep_answer(offset, note, {});
  return false;
}

}  // namespace

result<std::size_t> block_reader::fetch(const block_ref& ref) {
  cache_ = ref.file ? ref.file->texts.get() : nullptr;
  offset_ = ref.offset;
  kept_ = cache_ != nullptr ? cache_->find(offset_) : nullptr;
  if (kept_) return std::size_t{0};
  TRY_LET(bytes_, read_block(ref, buffer_));
  return bytes_.size();
}

result<block_header> block_reader::decode() {
  if (kept_) return kept_->header;
  if (cache_ == nullptr || !note_read_and_admit(*cache_, offset_)) {
    TRY_LET(const block_header header, decode_text(bytes_, text_));
    head_bytes_ = header.header_frame_bytes;
    return header;
  }
  auto fresh = std::make_shared<block_text>();
  TRY_LET(fresh->header, decode_text(bytes_, fresh->text));
  fresh->head = bytes_.substr(0, fresh->header.header_frame_bytes);
  kept_ = std::move(fresh);
  cache_->keep(offset_, kept_);
  return kept_->header;
}

std::string_view block_reader::head() const {
  return kept_ ? std::string_view(kept_->head) : bytes_.substr(0, head_bytes_);
}

std::string block_reader::take_text() {
  if (kept_) return kept_->text;
  return std::exchange(text_, {});
}

result<batch> block_reader::records() const {
  return decode_records(head(), std::string(text()));
}

}  // namespace oklog
