#include "cmd/oklog/bucket_flags.h"

#include <algorithm>
#include <cstdlib>

#include "oklog/base/text.h"
#include "oklog/bucket/key_file.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string aws_variable(const char* name, const std::string& otherwise = "") {
  const char* const value = std::getenv(name);
  return value == nullptr || trim(value).empty() ? otherwise : std::string(trim(value));
}

}  // namespace

void bucket_flags::declare(flags& f) {
  f.add("bucket.endpoint", endpoint_,
        "address of an S3 server other than AWS, such as https://minio:9000");
  f.add("bucket.region", region_, "region of the bucket (default: AWS_REGION, or us-east-1)");
  f.add("bucket.style", style_,
        "where the bucket's name stands in an address: host or path (default: host for AWS, path "
        "with -bucket.endpoint)");
  f.add("bucket.keys", keys_,
        "file with the bucket's keys in AWS's format, or \"instance\" to ask this machine's "
        "metadata service (default: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN)");
}

std::optional<int> bucket_flags::read(const flags& f, const bucket::location& where,
                                      const std::string& ca, bucket::client_options& to) const {
  to.where = where;
  to.ca = ca;
  if (auto code = read_server(f, to)) return code;
  return read_keys(f, to);
}

std::optional<int> bucket_flags::read_server(const flags& f, bucket::client_options& to) const {
  if (endpoint_.find_first_of("@?") != endpoint_.npos) {
    return f.wrong("bucket.endpoint", "expected only an address: keys go into -bucket.keys");
  }
  if (const auto url = http::parse_url(endpoint_); !endpoint_.empty() && !url) {
    return f.wrong("bucket.endpoint", url.error().what);
  }
  to.endpoint = endpoint_;
  const std::string usual =
      aws_variable("AWS_REGION", aws_variable("AWS_DEFAULT_REGION", to.region));
  to.region = region_.empty() ? usual : region_;
  if (!std::ranges::all_of(to.region,
                           [](char c) { return is_alphanumeric(c) || c == '-' || c == '_'; })) {
    return f.wrong("bucket.region",
                   "\"" + excerpt(to.region) + "\" is not a region such as eu-central-1");
  }
  if (!style_.empty() && style_ != "host" && style_ != "path") {
    return f.wrong("bucket.style", "\"" + excerpt(style_) + "\" is not valid: use host or path");
  }
  // AWS's certificate does not cover names with further dots.
  const bool fits_host = to.where.bucket.find('.') == std::string::npos;
  to.host_style = style_.empty() ? endpoint_.empty() && fits_host : style_ == "host";
  return std::nullopt;
}

std::optional<int> bucket_flags::read_keys(const flags& f, bucket::client_options& to) const {
  to.keys_from = keys_;
  to.profile = aws_variable("AWS_PROFILE", to.profile);
  to.metadata_url =
      trim_right(aws_variable("AWS_EC2_METADATA_SERVICE_ENDPOINT", to.metadata_url), "/");
  if (!keys_.empty()) return std::nullopt;
  to.keys = {aws_variable("AWS_ACCESS_KEY_ID"), aws_variable("AWS_SECRET_ACCESS_KEY"),
             aws_variable("AWS_SESSION_TOKEN")};
  if (!to.keys.id.empty() && !to.keys.secret.empty()) return std::nullopt;
  return say(f.verb().c_str(),
             "the bucket needs keys: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a "
             "file with -bucket.keys, such as ~/.aws/credentials. On EC2, -bucket.keys instance "
             "uses the machine's role",
             exit_usage);
}

std::optional<int> bucket_flags::refuse_unused(const flags& f, const std::string& needs) {
  for (const char* name : {"bucket.endpoint", "bucket.region", "bucket.style", "bucket.keys"}) {
    if (f.typed(name)) return f.wrong(name, "has no effect without " + needs);
  }
  return std::nullopt;
}

std::optional<int> check_key_file(const flags& f, env::filesystem& fs,
                                  const bucket::client_options& options) {
  if (options.keys_from.empty() || options.keys_from == bucket::instance_keys) return std::nullopt;
  const auto keys = bucket::read_key_file(fs, options.keys_from, options.profile);
  if (keys) return std::nullopt;
  return f.wrong("bucket.keys", keys.error().what);
}

}  // namespace oklog::cmd
