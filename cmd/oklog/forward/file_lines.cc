#include "cmd/oklog/forward/file_lines.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <optional>
#include <utility>

#include "oklog/base/utf8.h"
#include "oklog/grep/text_pieces.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Tracks how many bytes of a file have been read.
class metered_file final : public env::file {
 public:
  metered_file(std::unique_ptr<env::file> inner, files_progress& progress)
      : inner_(std::move(inner)), progress_(progress), before_(progress.read) {}

  result<std::size_t> read_at(std::uint64_t offset, char* out, std::size_t size) override {
    TRY_LET(const std::size_t n, inner_->read_at(offset, out, size));
    progress_.read = std::max(progress_.read.load(), before_ + offset + n);
    return n;
  }
  result<std::uint64_t> size() override { return inner_->size(); }
  result<> append(std::string_view bytes) override { return inner_->append(bytes); }
  result<> sync() override { return inner_->sync(); }
  result<> truncate(std::uint64_t size) override { return inner_->truncate(size); }
  result<> preallocate(std::uint64_t bytes) override { return inner_->preallocate(bytes); }

 private:
  std::unique_ptr<env::file> inner_;
  files_progress& progress_;
  std::uint64_t before_;  // The total size of earlier files.
};

class file_lines final : public env::stream {
 public:
  file_lines(env::environment env, std::vector<named_file> files, files_progress& progress)
      : env_(env), files_(std::move(files)), progress_(progress) {}

  env::awaitable<result<std::size_t>> read_some(char* out, std::size_t size) override {
    result<std::size_t> n = std::size_t{0};
    co_await env::offload(env_.loop, [&] { n = read(out, size); });
    co_return n;
  }
  env::awaitable<result<>> wait_readable() override { co_return result<>{}; }
  result<std::size_t> read_now(char*, std::size_t) override {
    return fail(errc::cancelled, "stopped before all files were read");
  }
  result<std::size_t> write_now(std::string_view) override { return only_read(); }
  env::awaitable<result<>> write(std::string_view) override { co_return only_read(); }
  result<> shutdown_send() override { return only_read(); }
  void close(bool) override {}
  env::endpoint remote() const override { return {}; }

 private:
  static error only_read() { return fail(errc::invalid, "files can only be read"); }

  // Runs on the thread pool.
  result<std::size_t> read(char* out, std::size_t size) {
    while (text_.empty()) {
      if (!pieces_ && next_ == files_.size()) return std::size_t{0};
      if (auto more = load_next(); !more) {
        return with_context(excerpt(files_[next_ - 1].name), more.error());
      }
    }
    const std::size_t count = std::min(size, text_.size());
    std::memcpy(out, text_.data(), count);
    text_.remove_prefix(count);
    return count;
  }

  result<> load_next() {
    if (!pieces_) {
      TRY_LET(auto file, env_.fs.open_read(files_[next_++].path));
      file = std::make_unique<metered_file>(std::move(file), progress_);
      TRY_LET(pieces_, grep::text_pieces::open(std::move(file)));
      begins_ = true;
      std::error_code unknown;
      progress_.current_file =
          std::filesystem::absolute(files_[next_ - 1].name, unknown).lexically_normal().string();
      return {};
    }
    TRY_LET(piece_, pieces_->next());
    if (!piece_) {
      pieces_.reset();
      return {};
    }
    TRY_LET(text_, piece_->load(buffer_));
    const bool marked = std::exchange(begins_, false) && text_.starts_with(byte_order_mark);
    if (marked) text_.remove_prefix(byte_order_mark.size());
    return {};
  }

  env::environment env_;
  std::vector<named_file> files_;
  files_progress& progress_;
  std::size_t next_ = 0;  // The index of the next file to open.
  std::optional<grep::text_pieces> pieces_;
  std::optional<grep::text_piece> piece_;
  std::string buffer_;
  std::string_view text_;  // The part of `piece_` that has not been returned yet.
  bool begins_ = false;    // True if the next chunk is the first of its file.
};

}  // namespace

std::unique_ptr<env::stream> make_file_lines(env::environment env, std::vector<named_file> files,
                                             files_progress& progress) {
  for (const named_file& file : files) {
    if (const auto facts = env.fs.facts_of(file.path)) progress.total += facts->bytes;
  }
  return std::make_unique<file_lines>(env, std::move(files), progress);
}

}  // namespace oklog::cmd
