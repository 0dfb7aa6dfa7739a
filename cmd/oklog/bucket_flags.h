// The flags that say how to reach a bucket, for nodes and for commands that read one themselves.
#pragma once

#include <optional>
#include <string>

#include "cmd/oklog/flags.h"
#include "oklog/bucket/options.h"
#include "oklog/env/fs.h"

namespace oklog::cmd {

class bucket_flags {
 public:
  // -bucket.endpoint, -bucket.region, -bucket.style and -bucket.keys.
  void declare(flags& f);
  // Fills `to` from the flags and from AWS's environment variables. `ca`: as -tls.ca has it. On
  // failure it prints the error, and returns the exit code.
  std::optional<int> read(const flags& f, const bucket::location& where, const std::string& ca,
                          bucket::client_options& to) const;
  // For a command without a bucket: refuses those that were typed. `needs`: "-bucket".
  static std::optional<int> refuse_unused(const flags& f, const std::string& needs);

 private:
  std::optional<int> read_server(const flags& f, bucket::client_options& to) const;
  std::optional<int> read_keys(const flags& f, bucket::client_options& to) const;

  std::string endpoint_;
  std::string region_;
  std::string style_;
  std::string keys_;
};

// Reads the file of keys once, if there is one, so that a mistake shows at the start. Blocks.
std::optional<int> check_key_file(const flags& f, env::filesystem& fs,
                                  const bucket::client_options& options);

}  // namespace oklog::cmd
