#include "cmd/oklog/serve/node_bucket_flags.h"

#include <algorithm>

namespace oklog::cmd {
namespace {

constexpr duration bucket_hold_min = std::chrono::seconds(1);
constexpr duration bucket_hold_max = std::chrono::hours(24);

std::optional<int> check_bucket_numbers(const flags& f, const node::store_options& store) {
  const bucket::options& options = store.bucket;
  if (options.keep <= duration::zero()) return f.wrong("bucket.keep", "must be greater than 0");
  if (options.timing.hold < bucket_hold_min || options.timing.hold > bucket_hold_max) {
    return f.wrong("bucket.hold", "must be from 1s to 24h");
  }
  if (options.query_bytes_max == 0) return f.wrong("bucket.query-max", "must be greater than 0");
  return std::nullopt;
}

std::optional<int> check_encryption(const flags& f, const bucket::client_options& options) {
  const bool by_kms = options.sse == "aws:kms" || options.sse == "aws:kms:dsse";
  if (!by_kms && !options.sse.empty() && options.sse != "AES256") {
    return f.wrong("bucket.sse", "expected AES256, aws:kms or aws:kms:dsse");
  }
  if (!by_kms && !options.sse_key.empty()) {
    return f.wrong("bucket.sse-key", "has no effect without -bucket.sse aws:kms");
  }
  if (!std::ranges::all_of(options.sse_key, [](char c) { return c > ' ' && c <= '~'; })) {
    return f.wrong("bucket.sse-key", "expected the ID, alias or ARN of a KMS key");
  }
  return std::nullopt;
}

// An upload waits until the cluster has an ID and the partition has stopped changing. A short
// -bucket.hold also shortens these waits.
void fit_to_hold(node::config& config) {
  const duration longest = config.st.bucket.timing.listing_every();
  config.gossip.alone_after = std::min(config.gossip.alone_after, longest);
  config.st.log.compact.quiet = std::min(config.st.log.compact.quiet, longest);
}

}  // namespace

void node_bucket_flags::declare(flags& f, bucket::options& options) {
  f.add("bucket", url_,
        "upload partitions to this S3 location (s3://BUCKET/PREFIX), where they remain searchable "
        "after they expire from disk");
  server_.declare(f);
  f.add("bucket.sse", options.client.sse,
        "request server-side encryption for each object: AES256, aws:kms or aws:kms:dsse (default: "
        "the bucket's own setting)");
  f.add("bucket.sse-key", options.client.sse_key,
        "ID or ARN of the KMS key for -bucket.sse aws:kms");
  f.add("bucket.keep", options.keep,
        "delete lines from the bucket after this long, unless their topic has its own retention "
        "rule (`oklog retention`)");
  f.add("bucket.hold", options.timing.hold,
        "how long a partition must have been in the bucket before it may be deleted from disk; use "
        "the same value on all nodes. If you shorten the bucket's retention, oklog waits 24 times "
        "this long before it deletes objects, so a lower value also leaves less time to correct a "
        "mistake");
  f.add_bytes("bucket.query-max", options.query_bytes_max,
              "stop a query once it has read this many bytes from the bucket");
  f.add_bytes(
      "bucket.cache", options.cache_bytes,
      "disk space in -store.path for caching data that was read from the bucket (0: no cache)");
}

std::optional<int> node_bucket_flags::read(const flags& f, node::config& config) const {
  if (url_.empty()) {
    for (const char* name : {"bucket.keep", "bucket.hold", "bucket.query-max", "bucket.cache",
                             "bucket.sse", "bucket.sse-key"}) {
      if (f.typed(name)) return f.wrong(name, "has no effect without -bucket");
    }
    return bucket_flags::refuse_unused(f, "-bucket");
  }
  const auto where = bucket::parse_location(url_);
  if (!where) return f.wrong("bucket", where.error().what);
  if (auto code = check_bucket_numbers(f, config.st)) return code;
  if (auto code = check_encryption(f, config.st.bucket.client)) return code;
  fit_to_hold(config);
  return server_.read(f, *where, config.tls.ca, config.st.bucket.client);
}

}  // namespace oklog::cmd
