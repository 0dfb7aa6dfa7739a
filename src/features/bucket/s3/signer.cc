#include "features/bucket/s3/signer.h"

#include <algorithm>
#include <map>

#include "oklog/access/digest.h"
#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/http/url.h"

namespace oklog::bucket {
namespace {

// Formats a time as in "20130524T000000Z".
std::string signing_time(wall_time now) {
  std::string text = format_whole_seconds(now);
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text;
}

std::string signature_of(const std::string& text, const std::string& secret,
                         const std::string& scope) {
  std::string key = "AWS4" + secret;
  for (const std::string_view part : split(scope, '/')) {
    key = access::as_text(access::hmac_sha256(key, part));
  }
  return access::to_hex(access::hmac_sha256(key, text));
}

}  // namespace

std::string canonical_query(std::vector<http::parameter> query) {
  std::ranges::sort(query, {}, &http::parameter::name);
  return http::format_query(query);
}

http::header_list sign(const unsigned_request& what, const access_keys& keys,
                       const std::string& region, wall_time now) {
  const std::string time = signing_time(now);
  http::header_list headers = what.headers;
  headers.push_back({"x-amz-content-sha256", what.body_sha256});
  headers.push_back({"x-amz-date", time});
  if (!keys.token.empty()) headers.push_back({"x-amz-security-token", keys.token});

  std::map<std::string, std::string> sorted{{"host", what.host}};
  for (const http::header& h : headers) sorted[fold_ascii(h.name)] = h.value;
  std::string lines;
  std::string names;
  for (const auto& [name, value] : sorted) {
    lines.append(name).append(":").append(value).append("\n");
    names.append(names.empty() ? "" : ";").append(name);
  }
  const std::string request = std::string(name(what.method)) + "\n" + what.path + "\n" +
                              canonical_query(what.query) + "\n" + lines + "\n" + names + "\n" +
                              what.body_sha256;
  const std::string scope = time.substr(0, time.find('T')) + "/" + region + "/s3/aws4_request";
  const std::string text =
      "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + access::to_hex(access::sha256(request));
  headers.push_back({"Authorization", "AWS4-HMAC-SHA256 Credential=" + keys.id + "/" + scope +
                                          ", SignedHeaders=" + names +
                                          ", Signature=" + signature_of(text, keys.secret, scope)});
  return headers;
}

}  // namespace oklog::bucket
