// The flags that say how to reach a bucket, for nodes and for commands that read one themselves.
#pragma once

#include <optional>
#include <string>

#include "cmd/oklog/flags.h"
#include "oklog/env/fs.h"
#include "oklog/store/bucket_options.h"

namespace oklog::cmd {

class bucket_flags {
 public:
  // -bucket.endpoint, .region, .style, .keys, .ca and .proxy.
  void declare(flags& f);
  // Fills `to` from the flags and from AWS's environment variables. `ca`: as -tls.ca has it,
  // for want of -bucket.ca. On failure it prints the error, and returns the exit code.
  std::optional<int> read(const flags& f, const bucket::location& where, const std::string& ca,
                          bucket::client_options& to) const;
  // For a command without a bucket: refuses those that were typed. `needs`: "-bucket".
  static std::optional<int> refuse_unused(const flags& f, const std::string& needs);

 private:
  std::optional<int> read_proxy(const flags& f, bucket::client_options& to) const;
  std::optional<int> read_server(const flags& f, bucket::client_options& to) const;
  std::optional<int> read_keys(const flags& f, bucket::client_options& to) const;

  std::string endpoint_;
  std::string region_;
  std::string style_;
  std::string keys_;
  std::string ca_;
  std::string proxy_;
};

// Reads the files of keys and of -bucket.ca once, if there are any, so that a mistake shows at the
// start. Blocks.
std::optional<int> check_key_file(const flags& f, env::filesystem& fs,
                                  const bucket::client_options& options);

}  // namespace oklog::cmd
