#include "input/file/file_text.h"

#include <algorithm>
#include <cstring>
#include <optional>

#include "input/file/file_containers.h"
#include "oklog/base/utf16.h"
#include "oklog/grep/text_source.h"

namespace oklog::input {
namespace {

constexpr std::size_t unpacked_at_once = std::size_t{128} * 1024;

class plain_text final : public file_text {
 public:
  explicit plain_text(std::shared_ptr<env::file> file) : file_(std::move(file)) {}

  result<std::string_view> load(std::uint64_t offset, std::size_t size,
                                std::string& buffer) override {
    // Never shrink the buffer, because growing it again would spend time filling it with zeros.
    if (buffer.size() < size) buffer.resize(size);
    TRY_LET(const std::size_t n, file_->read_at(offset, buffer.data(), size));
    return std::string_view(buffer).substr(0, n);
  }
  bool packed() const override { return false; }

 private:
  std::shared_ptr<env::file> file_;
};

class packed_text final : public file_text {
 public:
  explicit packed_text(std::shared_ptr<env::file> file) : file_(std::move(file)) {}

  result<std::string_view> load(std::uint64_t offset, std::size_t size, std::string&) override {
    if (!input_ || offset < begin_) {
      TRY(begin());
    }
    const std::uint64_t wanted = offset + size;
    while (begin_ + window_.size() < wanted && !ended_) read_more(offset);
    const std::uint64_t end = begin_ + window_.size();
    const std::uint64_t from = std::min(std::max(offset, begin_), end);
    if (failed_ && failed_->code != errc::corruption) return *failed_;
    return std::string_view(window_).substr(from - begin_, size);
  }
  bool packed() const override { return true; }
  std::string damage() const override { return failed_ ? failed_->what : std::string(); }

 private:
  result<> begin() {
    window_.clear();
    begin_ = 0;
    ended_ = false;
    failed_.reset();
    TRY_LET(input_, grep::unpack(grep::make_file_input(file_)));
    return {};
  }

  // Decompresses more text, and discards text that is more than `known_bytes` before `needed`.
  void read_more(std::uint64_t needed) {
    const std::uint64_t keep = needed - std::min<std::uint64_t>(needed, known_bytes);
    if (keep > begin_ && window_.size() >= unpacked_at_once) {
      const std::size_t gone = std::min<std::uint64_t>(keep - begin_, window_.size());
      window_.erase(0, gone);
      begin_ += gone;
    }
    const std::size_t size = window_.size();
    window_.resize(size + unpacked_at_once);
    const auto n = input_->read(window_.data() + size, unpacked_at_once);
    window_.resize(size + (n ? *n : 0));
    if (!n) failed_ = n.error();
    ended_ = !n || *n == 0;
  }

  std::shared_ptr<env::file> file_;
  std::unique_ptr<grep::byte_input> input_;
  std::string window_;
  std::uint64_t begin_ = 0;  // The offset of `window_` in the decompressed text.
  bool ended_ = false;
  std::optional<error> failed_;
};

// A text file has at most one run of NUL bytes, left by a crash or truncation. Files with
// fixed-size records, such as wtmp, have many.
bool is_binary(std::string_view head) {
  std::size_t runs = 0;
  for (std::size_t i = 1; i < head.size(); ++i) {
    runs += head[i] == '\0' && head[i - 1] != '\0' && head[i - 1] != '\n' ? 1 : 0;
  }
  // A container may print NUL bytes, which the CRI format does not escape.
  return runs > 1 && first_wrapper_in(head) == file_format::plain;
}

}  // namespace

result<std::unique_ptr<file_text>> open_text(std::shared_ptr<env::file> file) {
  std::string head(grep::packing_bytes, '\0');
  TRY_LET(const std::size_t n, file->read_at(0, head.data(), head.size()));
  head.resize(n);
  std::unique_ptr<file_text> text;
  switch (grep::packing_of(head)) {
    case grep::packing::gzip:
    case grep::packing::zstd: {
      text = std::make_unique<packed_text>(std::move(file));
      const auto unpacked =
          text->load(0, grep::packing_bytes, head);  // A later read reports errors.
      if (unpacked && is_binary(*unpacked)) {
        return fail(errc::invalid, "the file does not contain text");
      }
      break;
    }
    case grep::packing::other: {
      const auto refused = grep::unpack(grep::make_file_input(std::move(file)));
      return refused ? fail(errc::invalid, "the file does not contain text") : refused.error();
    }
    case grep::packing::plain:
      if (is_binary(head)) return fail(errc::invalid, "the file does not contain text");
      [[fallthrough]];
    case grep::packing::utf16:
      text = std::make_unique<plain_text>(std::move(file));
  }
  return text;
}

std::string decode_utf16(std::string_view text, file_format order) {
  std::string out;
  utf16_reader reader(order == file_format::utf16_little);
  reader.read(text, out);
  reader.end(out);
  return out;
}

std::size_t utf16_bytes(std::string_view decoded) {
  std::size_t units = 0;
  for (const char c : decoded) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x80 || byte >= 0xc0) ++units;
    if (byte >= 0xf0) ++units;
  }
  return 2 * units;
}

}  // namespace oklog::input
