#include "cmd/oklog/bucket/bucket_flags.h"

#include <algorithm>
#include <cstdlib>

#include "features/bucket/s3/aws_hosts.h"
#include "features/bucket/s3/key_file.h"
#include "features/bucket/s3/pod_role.h"
#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/http/proxy_network.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string aws_variable(const char* name, const std::string& otherwise = "") {
  const char* const value = std::getenv(name);
  return value == nullptr || trim(value).empty() ? otherwise : std::string(trim(value));
}

constexpr std::uint64_t bucket_ca_bytes_max = std::uint64_t{4} << 20;

// Prefers the lowercase environment variable, as curl does.
std::string proxy_variable(const char* lower, const char* upper) {
  return aws_variable(lower, aws_variable(upper));
}

// Returns the host that the client connects to, and whether the connection uses TLS.
http::url bucket_server(const bucket::client_options& options) {
  http::url server{bucket::aws_host("s3", options.region), 443, "", true};
  if (const auto url = http::parse_url(options.endpoint)) server = *url;
  if (options.host_style) server.host = options.where.bucket + "." + server.host;
  return server;
}

// Returns true if NO_PROXY contains "*", the server's host, or one of its parent domains.
bool is_exempt_from_proxy(const http::url& server) {
  const std::string names = fold_ascii(proxy_variable("no_proxy", "NO_PROXY"));
  const std::string host = "." + fold_ascii(server.host);
  const std::string with_port = host + ":" + std::to_string(server.port);
  return std::ranges::any_of(split(names, ','), [&](std::string_view name) {
    name = trim(name);
    if (name == "*") return true;
    name.remove_prefix(std::min(name.find_first_not_of("*."), name.size()));
    const std::string end = "." + std::string(name);
    return !name.empty() && (host.ends_with(end) || with_port.ends_with(end));
  });
}

// Returns the proxy that environment variables specify for `server`, or an empty string.
std::string proxy_of_environment(const http::url& server) {
  if (is_exempt_from_proxy(server)) return "";
  return server.tls ? proxy_variable("https_proxy", "HTTPS_PROXY")
                    : proxy_variable("http_proxy", "HTTP_PROXY");
}

// Warns about environment variables that oklog ignores, because other S3 tools honor them.
void tell_unused_variables(const flags& f, const bucket::client_options& options) {
  const auto tell = [&f](const std::string& name, const std::string& advice) {
    say(f.verb().c_str(), name + " is set but is ignored for the bucket: " + advice, exit_done);
  };
  const http::url server = bucket_server(options);
  for (const char* name : {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"}) {
    const std::string value = aws_variable(name);
    if (value.empty()) continue;
    if (trim_right(value, "/") != trim_right(options.endpoint, "/")) {
      tell(name, "requests go to " + server.origin() + ". Use -bucket.endpoint to change this");
    }
    break;
  }
  if (options.proxy.host.empty() && !proxy_of_environment(server).empty()) {
    tell(server.tls ? "HTTPS_PROXY" : "HTTP_PROXY", "add `-bucket.proxy env` to use this proxy");
  }
  if (server.tls && options.ca.empty() && !aws_variable("AWS_CA_BUNDLE").empty()) {
    tell("AWS_CA_BUNDLE", "use -bucket.ca to trust these certificate authorities");
  }
}

}  // namespace

void bucket_flags::declare(flags& f) {
  f.add("bucket.endpoint", endpoint_,
        "address of an S3 server other than AWS, such as https://minio:9000");
  f.add("bucket.region", region_, "region of the bucket (default: AWS_REGION, or us-east-1)");
  f.add("bucket.style", style_,
        "whether the bucket name goes in the host or the path of the URL: host or path (default: "
        "host for AWS, path with -bucket.endpoint)");
  f.add("bucket.keys", keys_,
        "AWS credentials file for the bucket, or \"instance\" to get credentials from this "
        "machine's metadata service (default: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and "
        "AWS_SESSION_TOKEN, or else the role of the pod or task)");
  f.add("bucket.ca", ca_,
        "file with a private CA certificate that is trusted only for the bucket's server (default: "
        "-tls.ca)");
  f.add("bucket.proxy", proxy_,
        "connect to the bucket through this proxy, such as http://proxy:3128, or \"env\" to use "
        "HTTPS_PROXY, HTTP_PROXY and NO_PROXY; connections to nodes and to the metadata service "
        "never use the proxy");
}

std::optional<int> bucket_flags::read(const flags& f, const bucket::location& where,
                                      const std::string& ca, bucket::client_options& to) const {
  to.where = where;
  to.ca = ca_.empty() ? ca : ca_;
  if (ca_.empty() && !ca.empty()) to.ca_flag = "-tls.ca";
  if (auto code = read_server(f, to)) return code;
  if (auto code = read_proxy(f, to)) return code;
  if (f.typed("bucket.ca") && !bucket_server(to).tls) {
    return f.wrong("bucket.ca", "has no effect unless -bucket.endpoint begins with https://");
  }
  tell_unused_variables(f, to);
  return read_keys(f, to);
}

std::optional<int> bucket_flags::read_proxy(const flags& f, bucket::client_options& to) const {
  const std::string text = proxy_ == "env" ? proxy_of_environment(bucket_server(to)) : proxy_;
  if (text.empty()) return std::nullopt;
  const auto proxy = http::parse_proxy(text);
  if (!proxy) {
    const std::string where = proxy_ == "env" ? " in the environment" : ", or env";
    return f.wrong("bucket.proxy", proxy.error().what + where);
  }
  to.proxy.host = proxy->at.ip;
  to.proxy.port = proxy->at.port;
  to.proxy.login = proxy->login;
  return std::nullopt;
}

std::optional<int> bucket_flags::read_server(const flags& f, bucket::client_options& to) const {
  if (endpoint_.find_first_of("@?") != endpoint_.npos) {
    return f.wrong(
        "bucket.endpoint",
        "expected an address without credentials or parameters. Use -bucket.keys for credentials");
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
                   "\"" + excerpt(to.region) +
                       "\" is not a valid region. Expected a name such as eu-central-1");
  }
  if (!style_.empty() && style_ != "host" && style_ != "path") {
    return f.wrong("bucket.style", "\"" + excerpt(style_) + "\" is not valid. Use host or path");
  }
  // AWS's wildcard certificate does not cover bucket names that contain dots.
  const bool fits_host = !to.where.bucket.contains('.');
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
  if (to.keys.id.empty() && to.keys.secret.empty()) {
    const auto role =
        bucket::find_pod_role([](const char* name) { return aws_variable(name); }, to.region);
    if (role) {
      to.role = *role;
      return std::nullopt;
    }
    if (role.error().code != errc::not_found) {
      return say(f.verb().c_str(), role.error().what, exit_usage);
    }
  }
  return say(f.verb().c_str(),
             "no credentials were found for the bucket. Set AWS_ACCESS_KEY_ID and "
             "AWS_SECRET_ACCESS_KEY, or point -bucket.keys at a file such as ~/.aws/credentials. "
             "If neither variable is set, oklog uses the role of the pod or task, if there is one. "
             "On EC2, `-bucket.keys instance` uses the machine's role. For an SSO profile, see "
             "`aws configure export-credentials --format env`",
             exit_usage);
}

std::optional<int> bucket_flags::refuse_unused(const flags& f, const std::string& needs) {
  for (const char* name : {"bucket.endpoint", "bucket.region", "bucket.style", "bucket.keys",
                           "bucket.ca", "bucket.proxy"}) {
    if (f.typed(name)) return f.wrong(name, "has no effect without " + needs);
  }
  return std::nullopt;
}

std::optional<int> check_key_file(const flags& f, env::filesystem& fs,
                                  const bucket::client_options& options) {
  if (!options.ca.empty() && options.ca_flag == "-bucket.ca") {
    const auto text = env::read_given_file(fs, options.ca, bucket_ca_bytes_max);
    if (!text) return f.wrong("bucket.ca", text.error().what);
  }
  if (options.keys_from.empty() || options.keys_from == bucket::instance_keys) return std::nullopt;
  const auto keys = bucket::read_key_file(fs, options.keys_from, options.profile);
  if (keys) return std::nullopt;
  return f.wrong("bucket.keys", keys.error().what);
}

}  // namespace oklog::cmd
