#include "cmd/oklog/cat/object_input.h"

#include "cmd/oklog/flags.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t cat_request_bytes = std::uint64_t{8} * 1024 * 1024;
constexpr std::string_view object_suffix = ".zst";

// Removes the name of an object from the end of the prefix, and returns it.
std::string take_object_name(bucket::location& where) {
  if (!where.prefix.ends_with(object_suffix)) return {};
  const std::size_t slash = where.prefix.rfind('/');
  std::string name = where.prefix.substr(slash + 1);
  where.prefix.resize(slash == std::string::npos ? 0 : slash);
  return name;
}

template <class T>
env::awaitable<int> keep_answer(env::awaitable<result<T>> request, result<T>& out) {
  out = co_await std::move(request);
  co_return 0;
}

}  // namespace

object_input::object_input(env::real_world& world, bucket::client_options options)
    : world_(world), one_(take_object_name(options.where)), client_(world.env(), options) {}

template <class T>
result<T> object_input::wait_for(env::awaitable<result<T>> request) {
  result<T> out = fail(errc::cancelled, "stopped");
  (void)world_.run(keep_answer(std::move(request), out), end_by);
  away_ = !out && out.error().code == errc::unavailable;
  return out;
}

result<std::vector<std::string>> object_input::keys() {
  if (!one_.empty()) return std::vector<std::string>{one_};
  TRY_LET(const bucket::listing all, wait_for(client_.list({})));
  std::vector<std::string> found;
  for (const bucket::entry& e : all.objects) {
    const std::string url = url_of(e.key);
    const std::string_view folder(url.data(), url.rfind('/'));
    if (folder.ends_with("/hours") && url.ends_with(object_suffix)) found.push_back(e.key);
  }
  if (found.empty()) return fail(errc::not_found, "no objects with lines were found there");
  return found;
}

std::string object_input::url_of(const std::string& key) const {
  return format(client_.where()) + "/" + key;
}

read_ahead::source object_input::open(const std::string& key) {
  struct position {
    bucket::fetched_range piece;
    std::uint64_t offset = 0;  // of the piece
    std::size_t used = 0;
  };
  return [this, key, at = position()](char* out, std::size_t size) mutable -> result<std::size_t> {
    if (at.used == at.piece.bytes.size()) {
      const std::uint64_t offset = at.offset + at.used;
      if (offset > 0 && offset == at.piece.object_bytes) return std::size_t{0};
      TRY_LET(bucket::fetched_range next,
              wait_for(client_.get(key, bucket::byte_range{offset, cat_request_bytes})));
      if (offset > 0 && next.object_bytes != at.piece.object_bytes) {
        return fail(errc::conflict, "it was uploaded again while it was read: try again");
      }
      at = {std::move(next), offset, 0};
    }
    const std::size_t copied = at.piece.bytes.copy(out, size, at.used);
    at.used += copied;
    return copied;
  };
}

}  // namespace oklog::cmd
