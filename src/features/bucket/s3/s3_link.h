// Signs requests and sends them to an S3 server, limiting their concurrency and retrying transient
// failures. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/s3/body_hashes.h"
#include "features/bucket/s3/key_source.h"
#include "features/bucket/s3/refusal.h"
#include "features/bucket/s3/request_limiter.h"
#include "features/bucket/s3/server_trust.h"
#include "features/bucket/s3/silence_watch.h"
#include "oklog/http/client.h"
#include "oklog/http/proxy_network.h"

namespace oklog::bucket {

struct s3_call {
  operation what = operation::get;
  std::string key;  // The full key, including the prefix. Empty for a listing.
  std::vector<http::parameter> query;
  std::optional<byte_range> range;
  std::shared_ptr<const http::body_source> body;
  body_hashes hashes;
  std::uint64_t answer_bytes_max = 0;
  caller* by = nullptr;
};

// A response with status 2xx, or 416 for a range request.
struct s3_response {
  unsigned status = 0;
  http::header_list headers;
  std::string body;
};

class s3_link {
 public:
  s3_link(env::environment env, client_options options);

  // Fails with the errors that are documented in client.h.
  env::awaitable<result<s3_response>> send(s3_call call);

  const client_options& options() const { return options_; }
  std::optional<wall_time> clock() const;
  const std::string& trouble() const { return trouble_; }
  bool saw_delete_marker() const { return saw_delete_marker_; }
  const traffic& total() const { return total_; }

 private:
  struct attempt {
    result<s3_response> answer;
    bucket::remedy remedy = remedy::none;
  };
  env::awaitable<result<s3_response>> try_in_a_hurry(const s3_call& call);
  env::awaitable<void> try_into(const s3_call& call, std::optional<result<s3_response>>& first);
  env::awaitable<result<s3_response>> keep_trying(const s3_call& call);
  env::awaitable<error> look_up(const s3_call& call, error refusal);
  env::awaitable<attempt> try_in_turn(const s3_call& call);
  env::awaitable<attempt> exchange(const s3_call& call, access_keys keys);
  env::awaitable<result<std::string>> read_body(const s3_call& call, http::client_response& from);
  error unreachable(const error& why) const;
  http::client_request signed_request(const s3_call& call, const access_keys& keys) const;
  void note_date(const http::header_list& headers);
  void count(const s3_call& call, const attempt& done);

  const client_options options_;
  const result<http::url> server_;
  server_trust trust_;
  http::proxy_network proxy_;
  env::environment env_;
  http::client http_;
  key_source keys_;
  request_limiter turns_;
  silence_watch silence_;
  bool saw_delete_marker_ = false;
  // The server's clock minus this machine's boot clock.
  std::optional<duration> server_time_;
  bool signs_with_server_time_ = false;
  bool away_ = false;  // True if the last request found the server unavailable.
  std::string trouble_;
  traffic total_;
};

}  // namespace oklog::bucket
