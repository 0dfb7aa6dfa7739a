// Where the keys come from: the environment, a file in AWS's format, or the metadata service of
// this machine. The last two are read again every few minutes. Loop thread only.
#pragma once

#include <optional>
#include <string_view>

#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/store/bucket_options.h"

namespace oklog::bucket {

class key_source {
 public:
  // `options` outlives it.
  key_source(env::environment env, const client_options& options)
      : env_(env), options_(options), read_(env.loop) {}

  // If they cannot be read again, the last ones stay in use.
  env::awaitable<result<access_keys>> get();
  // The server has refused them: the next get() reads them again.
  void doubt();

 private:
  env::awaitable<result<access_keys>> read();
  env::awaitable<result<access_keys>> ask_instance();

  env::environment env_;
  const client_options& options_;
  result<access_keys> last_ = fail(errc::cancelled, "the keys were not read");
  std::optional<boot_time> read_at_;
  bool doubted_ = false;
  bool reading_ = false;
  env::event read_;
};

}  // namespace oklog::bucket
