// Uploads objects with a single PUT or in parts. An object appears atomically (rule B1), and every
// body is sent with two checksums. See client.h for the errors. Loop thread only.
#pragma once

#include <deque>
#include <string>

#include "features/bucket/s3/s3_link.h"

namespace oklog::bucket {

// In each function, `object` is the request without its body.
class uploads {
 public:
  uploads(env::environment env, s3_link& link) : env_(env), link_(link) {}

  env::awaitable<result<s3_response>> send_text(s3_call object, std::string text);
  env::awaitable<result<s3_response>> send_range(s3_call object, env::file& body, byte_range range);
  env::awaitable<result<>> send_in_parts(s3_call object, env::file& body, std::uint64_t bytes,
                                         std::uint64_t part_bytes);

 private:
  env::awaitable<result<>> fill(s3_call upload, env::file& body, std::uint64_t bytes,
                                std::uint64_t part_bytes);
  env::awaitable<void> abort(s3_call upload);

  env::environment env_;
  s3_link& link_;
  std::deque<s3_call> abandoned_;  // Uploads whose abort failed and will be retried.
};

}  // namespace oklog::bucket
