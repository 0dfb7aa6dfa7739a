#include "store/scan/columns/columnar_block.h"

#include "oklog/query/fields.h"
#include "store/scan/series/block_levels.h"

namespace oklog {

result<columns::reader*> columnar_block::open() {
  if (opened_) return &reader_;
  TRY(reader_.open(static_cast<byte_source&>(*this)));
  if (reader_.lines() != ref_->records || reader_.raw_bytes() != ref_->raw_bytes) {
    return fail(errc::corruption, "the block's columns do not match the index");
  }
  opened_ = true;
  return &reader_;
}

result<columns::reader*> columnar_block::open_fields() {
  TRY_LET(columns::reader* const reader, open());
  return is_valid_for("", reader->rules()) ? reader : nullptr;
}

result<> columnar_block::read_header_levels(std::vector<line_level>& out) {
  std::string buffer;
  TRY_LET(const std::string_view head, read_header_frame(*ref_, buffer));
  bytes_read_ += head.size();
  TRY(read_block_header(head, ref_->offset));
  TRY_LET(const std::optional<bool> complete, read_stored_levels(head, ref_->records, out));
  out.resize(complete.value_or(false) ? ref_->records : 0);
  return {};
}

result<> columnar_block::read(std::size_t offset, std::span<char> out) {
  const std::uint64_t at = ref_->offset + ref_->header_frame_bytes + offset;
  TRY_LET(const std::size_t got, ref_->file->file->read_at(at, out.data(), out.size()));
  bytes_read_ += got;
  if (got != out.size()) return fail(errc::corruption, "the file ends in the middle of the block");
  return {};
}

}  // namespace oklog
