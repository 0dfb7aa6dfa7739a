#include "node/intake/origins_start.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/base/time.h"
#include "oklog/env/env.h"
#include "oklog/env/fs.h"
#include "oklog/segment/directory.h"

namespace oklog::node {
namespace {

constexpr const char* origins_file_name = "origins-since";
constexpr std::uint64_t origins_file_bytes_max = 64;

}  // namespace

env::awaitable<void> origins_start::open(const data_directory& directory) {
  directory_ = directory.path();
  if (directory.starts() == 1) co_return;
  const std::string path = directory.file(origins_file_name);
  const auto read = [&] { return env::read_file(env_.fs, path, origins_file_bytes_max); };
  const auto text = co_await env::offload(env_.loop, read);
  if (text) saved_ms_ = parse_number<std::uint64_t>(trim(*text));
  since_ms_ = saved_ms_.value_or(static_cast<std::uint64_t>(unix_ms(env_.clock.now())));
}

std::optional<std::uint64_t> origins_start::update() {
  if (is_supported_ && is_supported_()) return since_ms_;
  since_ms_ = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  return std::nullopt;
}

env::awaitable<void> origins_start::save() {
  if (std::exchange(saved_ms_, since_ms_) == since_ms_) co_return;
  const std::string text = std::to_string(since_ms_) + "\n";
  const auto write = [&] { return env::write_file(env_.fs, directory_, origins_file_name, text); };
  const auto written = co_await env::offload(env_.loop, write);
  if (written) co_return;
  env_.log.warn("cannot save origins-since, so a retry after a restart may be stored twice",
                {{"err", written.error().what}});
}

}  // namespace oklog::node
