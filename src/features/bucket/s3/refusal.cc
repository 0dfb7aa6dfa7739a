#include "features/bucket/s3/refusal.h"

#include <array>

#include "features/bucket/s3/xml_answers.h"
#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::bucket {
namespace {

// AWS messages are long, because they name the role, the permission, the resource and the policy.
constexpr std::size_t server_message_bytes_max = 600;

struct known_refusal {
  std::string_view code;
  errc kind;
  bucket::remedy remedy;
  std::string_view sentence;
};

constexpr auto known_refusals = std::to_array<known_refusal>({
    {"NoSuchKey", errc::not_found, remedy::none, "there is no such object"},
    {"NoSuchVersion", errc::not_found, remedy::none, "there is no such version"},
    {"NoSuchUpload", errc::not_found, remedy::none,
     "the upload has already been completed or aborted"},
    {"NoSuchBucket", errc::invalid, remedy::none,
     "the bucket does not exist. Create it, or check its name and -bucket.endpoint"},
    {"InvalidAccessKeyId", errc::invalid, remedy::new_keys,
     "the server does not recognize the access key. Check -bucket.keys or AWS_ACCESS_KEY_ID"},
    {"SignatureDoesNotMatch", errc::invalid, remedy::new_keys,
     "the server rejected the request's signature. Check the secret key, and make sure that no "
     "proxy modifies requests"},
    {"ExpiredToken", errc::invalid, remedy::new_keys, "the session token has expired"},
    {"InvalidToken", errc::invalid, remedy::new_keys, "the session token is not valid"},
    {"RequestTimeTooSkewed", errc::unavailable, remedy::set_clock,
     "the clocks of the server and this machine differ too much"},
    {"InvalidObjectState", errc::invalid, remedy::none,
     "the object was moved to an archive storage class and must be restored before it can be read"},
    {"BadDigest", errc::unavailable, remedy::try_later, "the upload was damaged in transit"},
    {"XAmzContentSHA256Mismatch", errc::unavailable, remedy::try_later,
     "the upload was damaged in transit"},
    {"RequestTimeout", errc::unavailable, remedy::try_later, "the upload was too slow"},
});

std::string_view denied(operation what) {
  switch (what) {
    case operation::list:
      return "the access key is not allowed to list the bucket. Grant it s3:ListBucket";
    case operation::get:
      return "the access key is not allowed to read the object. Grant it s3:GetObject, and also "
             "s3:ListBucket so that missing objects can be detected";
    case operation::abort_parts:
      return "the access key is not allowed to abort an upload. Grant it s3:AbortMultipartUpload";
    case operation::put:
    case operation::begin_parts:
    case operation::put_part:
    case operation::join_parts:
      return "the access key is not allowed to write, or the bucket is read-only. Writing requires "
             "s3:PutObject";
    case operation::get_versioning:
      return "the access key is not allowed to read the versioning status. Grant it "
             "s3:GetBucketVersioning";
    case operation::list_versions:
      return "the access key is not allowed to list versions. Grant it s3:ListBucketVersions";
    case operation::remove_version:
      return "the version is locked, or the access key lacks the s3:DeleteObjectVersion permission";
    case operation::remove:
      break;
  }
  return "the object is locked, or the access key lacks the s3:DeleteObject permission";
}

// Returns true if the message adds no information to the status 403.
bool is_bare_denial(const error_document& said) {
  const std::string message = fold_ascii(trim_right(said.message, "."));
  return message.empty() || message == "access denied" || message == "forbidden";
}

}  // namespace

std::string without_keys(std::string text, const access_keys& keys) {
  for (const std::string* secret : {&keys.token, &keys.secret, &keys.id}) {
    if (secret->empty()) continue;
    for (auto at = text.find(*secret); at != text.npos; at = text.find(*secret, at + 1)) {
      text.replace(at, secret->size(), "*");
    }
  }
  return excerpt(text, server_message_bytes_max);
}

refusal read_refusal(operation what, unsigned status, const http::header_list& headers,
                     std::string_view body, const client_options& options,
                     const access_keys& keys) {
  const error_document said = parse_error(body);
  const std::string region(find(headers, "x-amz-bucket-region").value_or(said.region));
  if (status < 403 && !region.empty() && region != options.region) {
    return {fail(errc::invalid, "the bucket is not in the region " + options.region +
                                    ". Use -bucket.region " + without_keys(region, keys))};
  }
  // The server has mistaken the bucket's name for an object key.
  if ((what == operation::list || what == operation::list_versions) && said.code == "NoSuchKey") {
    return {
        fail(errc::invalid,
             "the server found no bucket at that address. Make sure that -bucket.endpoint does not "
             "include the bucket's name in its host or path, or try a different -bucket.style")};
  }
  for (const known_refusal& known : known_refusals) {
    if (known.code == said.code)
      return {fail(known.kind, std::string(known.sentence)), known.remedy};
  }
  const std::string code =
      std::to_string(status) + (said.code.empty() ? "" : " ") + without_keys(said.code, keys);
  const std::string message = said.message.empty() ? "" : ": " + without_keys(said.message, keys);
  if (status == 429 || status == 503) {
    return {fail(errc::unavailable, "the server is throttling requests (" + code + ")" + message),
            remedy::try_later};
  }
  if ((status == 501 || status == 405) && what == operation::list_versions) {
    return {fail(errc::not_found, "the server cannot list versions (" + code + ")" + message)};
  }
  if (status >= 500 && status != 501) {
    return {
        fail(errc::unavailable, "the server reported an internal error (" + code + ")" + message),
        remedy::try_later};
  }
  const bool forbidden = status == 403 && (said.code.empty() || said.code == "AccessDenied");
  const remedy next = forbidden && what == operation::get ? remedy::look_it_up : remedy::none;
  if (forbidden && is_bare_denial(said)) {
    return {with_cause(fail(errc::invalid, std::string(denied(what))), {causes::bucket_forbidden}),
            next};
  }
  if (status >= 300 && status < 400) {
    return {fail(errc::invalid,
                 "the server responded with a redirect (" + code +
                     "), which oklog does not follow. Check -bucket.region and -bucket.endpoint")};
  }
  // MinIO, nginx and Apache all mention HTTPS when they get an unencrypted request on a TLS port.
  if (status == 400 && said.code.empty() && body.contains("HTTPS")) {
    return {fail(errc::invalid,
                 "the server rejected the request (400) because it expects TLS on this port. Begin "
                 "-bucket.endpoint with https://")};
  }
  // A 404 without NoSuchKey may come from a proxy, so it must not be treated as a lost object.
  const error e = fail(errc::invalid, "the server rejected the request (" + code + ")" + message);
  return {status == 403 ? with_cause(e, {causes::bucket_forbidden}) : e, next};
}

}  // namespace oklog::bucket
