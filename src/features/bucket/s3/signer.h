// AWS Signature Version 4, as S3 uses it. Pure.
#pragma once

#include <string>
#include <vector>

#include "oklog/http/message.h"
#include "oklog/store/bucket_options.h"

namespace oklog::bucket {

struct unsigned_request {
  http::method method = http::method::get;
  std::string host;  // as in the Host header
  std::string path;  // escaped, as it is sent
  std::vector<http::parameter> query;
  http::header_list headers;  // all of them are signed
  std::string body_sha256;    // in hex
};

// The query in the order and spelling in which it is signed.
std::string canonical_query(std::vector<http::parameter> query);

// The headers to send: those of the request, the date, the hashes and Authorization.
http::header_list sign(const unsigned_request& what, const access_keys& keys,
                       const std::string& region, wall_time now);

}  // namespace oklog::bucket
