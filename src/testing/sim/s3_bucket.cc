#include "testing/sim/s3_bucket.h"

#include <openssl/evp.h>

#include <algorithm>
#include <array>

#include "oklog/base/base64.h"
#include "oklog/base/date_text.h"
#include "oklog/base/text.h"

namespace oklog::sim {

namespace {

constexpr duration s3_skew_max = std::chrono::minutes(15);
constexpr std::string_view xml_prolog = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
constexpr std::string_view token_mark = "after+/=";  // Needs escaping, like S3's real tokens.

std::string xml_element(std::string_view name, std::string_view text) {
  std::string out = "<" + std::string(name) + ">";
  for (const char c : text) {
    if (c == '&') {
      out += "&amp;";
    } else if (c == '<') {
      out += "&lt;";
    } else {
      out += c;
    }
  }
  return out + "</" + std::string(name) + ">";
}

s3_response xml_answer(unsigned status, const std::string& xml) {
  return {status, {{"Content-Type", "application/xml"}}, std::string(xml_prolog) + xml};
}

s3_response s3_error(unsigned status, std::string_view code, std::string_view message,
                     const std::string& more = {}) {
  return xml_answer(status, "<Error>" + xml_element("Code", code) +
                                xml_element("Message", message) + more + "</Error>");
}

std::string digest_of(std::string_view bytes, const EVP_MD* kind) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> sum{};
  unsigned size = 0;
  const int done = EVP_Digest(bytes.data(), bytes.size(), sum.data(), &size, kind, nullptr);
  ASSERT(done == 1, "OpenSSL cannot compute a digest");
  return {sum.begin(), sum.begin() + size};
}

std::string hex_digits_of(std::string_view bytes) {
  std::string out;
  for (const char c : bytes) {
    out += "0123456789abcdef"[static_cast<unsigned char>(c) >> 4];
    out += "0123456789abcdef"[static_cast<unsigned char>(c) & 15];
  }
  return out;
}

std::string tag_of_part(std::string_view bytes) {
  return '"' + hex_digits_of(digest_of(bytes, EVP_md5())) + '"';
}

std::optional<s3_response> check_hashes(const http::request& in) {
  const auto md5 = in.header("Content-MD5");
  if (md5 && from_base64(*md5) != digest_of(in.body, EVP_md5())) {
    return s3_error(400, "BadDigest",
                    "The Content-MD5 you specified did not match what we received.");
  }
  const auto sha256 = in.header("x-amz-content-sha256");
  if (sha256 != "UNSIGNED-PAYLOAD" && sha256 != hex_digits_of(digest_of(in.body, EVP_sha256()))) {
    return s3_error(400, "XAmzContentSHA256Mismatch",
                    "The provided 'x-amz-content-sha256' header does not match what was computed.");
  }
  return std::nullopt;
}

struct bucket_and_key {
  std::string_view bucket;
  std::string key;
};

bucket_and_key split_s3_path(std::string_view path) {
  path.remove_prefix(1);
  const std::string_view bucket = take_until(path, '/');
  return {bucket, std::string(path)};
}

// Parses "bytes=5-9", "bytes=5-" or "bytes=-4" into a half-open range. Returns nullopt if the
// header is malformed, in which case S3 sends the whole object.
std::optional<std::pair<std::size_t, std::size_t>> read_range(std::string_view text,
                                                              std::size_t size) {
  if (take_until(text, '=') != "bytes" || text.find('-') == text.npos) return std::nullopt;
  const std::string_view first_text = take_until(text, '-');
  const auto first = parse_number<std::size_t>(first_text);
  const auto last = parse_number<std::size_t>(text);
  if (first_text.empty() && last) return std::pair(size - std::min(*last, size), size);
  if (first && text.empty()) return std::pair(*first, size);
  if (!first || !last || *last < *first) return std::nullopt;
  return std::pair(*first, *last < size ? *last + 1 : size);
}

// Formats a time such as "2026-12-22T15:04:05.000Z", because S3 stores only whole seconds.
std::string s3_time(wall_time t) {
  std::string out = format_rfc3339(std::chrono::floor<std::chrono::seconds>(t));
  return out.insert(out.size() - 1, ".000");
}

}  // namespace

s3_request describe_s3_request(const http::request& in) {
  s3_request out{std::string(name(in.method)), split_s3_path(in.path).key,
                 std::string(in.header("Range").value_or("")), in.remote.ip};
  if (in.method == http::method::get && out.key.empty()) {
    out.method = in.param("versions") ? "VERSIONS" : "LIST";
    if (in.param("versioning")) out.method = "VERSIONING";
    out.key = in.param("prefix").value_or("");
  }
  const bool of_version = in.param("versionId") || in.param("generation");
  if (in.method == http::method::del && of_version) out.method = "PURGE";
  return out;
}

s3_response s3_bucket::access_denied() const {
  return s3_error(403, "AccessDenied", faults.denial);
}

s3_response s3_bucket::answer(http::request in) {
  if (happens(faults.throttled)) {
    return s3_error(503, "SlowDown", "Please reduce your request rate.");
  }
  if (auto refusal = check_authorization(in)) return std::move(*refusal);
  const auto [bucket, key] = split_s3_path(in.path);
  if (bucket != s3_server::bucket) {
    return s3_error(404, "NoSuchBucket", "The specified bucket does not exist");
  }
  if (in.method == http::method::post && in.param("uploads")) return begin_upload();
  if (const std::string id(in.param("uploadId").value_or("")); !id.empty()) {
    return continue_upload(key, id, std::move(in));
  }
  if (in.method == http::method::get && in.param("versions")) return list_versions(in);
  if (in.method == http::method::get && in.param("versioning")) return get_versioning();
  const auto version = in.param(faults.like_google ? "generation" : "versionId");
  if (version && in.method == http::method::del) return remove_version(key, *version);
  if (in.method == http::method::get) return key.empty() ? list(in) : get(key, in);
  if (in.method == http::method::put && !key.empty()) return put(key, std::move(in));
  if (in.method == http::method::del && !key.empty()) return remove(key);
  return s3_error(501, "NotImplemented", "The simulation does not implement this request");
}

// Credential=ID/20261222/REGION/s3/aws4_request, ...
std::optional<s3_response> s3_bucket::check_authorization(const http::request& in) const {
  constexpr std::string_view start = "AWS4-HMAC-SHA256 Credential=";
  std::string_view header = in.header("Authorization").value_or("");
  const std::string_view stamp = in.header("x-amz-date").value_or("");
  date_text date;
  if (!header.starts_with(start) || !read_date(date_format::dense, stamp, date)) {
    return access_denied();
  }
  header.remove_prefix(start.size());
  const auto scope = split(take_until(header, ','), '/');
  if (scope.size() != 5 || scope[1] != stamp.substr(0, 8) || scope[3] != "s3") {
    return s3_error(400, "AuthorizationHeaderMalformed", "The authorization header is malformed");
  }
  if (scope[2] != faults.region) {
    return s3_error(400, "AuthorizationHeaderMalformed",
                    "The authorization header is malformed; the region '" + std::string(scope[2]) +
                        "' is wrong; expecting '" + faults.region + "'",
                    xml_element("Region", faults.region));
  }
  if (scope[0] != s3_server::key_id) {
    return s3_error(403, "InvalidAccessKeyId",
                    "The AWS Access Key Id you provided does not exist in our records.");
  }
  const wall_time now = env_.clock.now();
  if (std::chrono::abs(wall_time(duration(unix_ns(date).value_or(0))) - now) > s3_skew_max) {
    return s3_error(
        403, "RequestTimeTooSkewed",
        "The difference between the request time and the current time is too large.",
        xml_element("ServerTime", format_rfc3339(std::chrono::floor<std::chrono::seconds>(now))));
  }
  if (!in.header("x-amz-content-sha256")) {
    return s3_error(400, "InvalidRequest",
                    "Missing required header for this request: x-amz-content-sha256");
  }
  return std::nullopt;
}

s3_response s3_bucket::get(const std::string& key, const http::request& in) const {
  const auto found = objects.find(key);
  if (found == objects.end()) {
    if (faults.may_not_list || faults.hides_missing) return access_denied();
    return s3_error(404, "NoSuchKey", "The specified key does not exist.", xml_element("Key", key));
  }
  if (found->second.archived) {
    return s3_error(403, "InvalidObjectState",
                    "The operation is not valid for the object's storage class");
  }
  const std::string& bytes = found->second.bytes;
  const auto range = read_range(in.header("Range").value_or(""), bytes.size());
  if (!range || faults.ignores_range) return {.body = bytes};
  const auto [first, end] = *range;
  const std::string size = std::to_string(bytes.size());
  if (first >= end) {
    s3_response out = s3_error(416, "InvalidRange", "The requested range is not satisfiable",
                               xml_element("ActualObjectSize", size));
    out.headers.push_back({"Content-Range", "bytes */" + size});
    return out;
  }
  const std::string span = std::to_string(first) + "-" + std::to_string(end - 1);
  return {206, {{"Content-Range", "bytes " + span + "/" + size}}, bytes.substr(first, end - first)};
}

s3_response s3_bucket::put(const std::string& key, http::request in) {
  if (faults.read_only) return access_denied();
  if (!in.header("Content-Length")) {
    return s3_error(411, "MissingContentLength",
                    "You must provide the Content-Length HTTP header.");
  }
  if (!faults.deaf) {
    if (auto refusal = check_hashes(in)) return std::move(*refusal);
    if (in.header("If-None-Match") == "*" && objects.contains(key)) {
      return s3_error(412, "PreconditionFailed",
                      "At least one of the pre-conditions you specified did not hold");
    }
  }
  return store(key, std::move(in.body));
}

s3_response s3_bucket::store(const std::string& key, std::string bytes) {
  if (happens(faults.half_stored)) bytes.resize(bytes.size() / 2);
  note_change(key);
  const std::string version = faults.versioning ? retire(key) : "null";
  s3_object& object = objects[key];
  object.version = version;
  object.bytes = std::move(bytes);
  object.modified = env_.clock.now();
  object.archived = false;
  s3_response out{.lost = happens(faults.answer_lost)};
  if (faults.versioning && !faults.like_google)
    out.headers.push_back({"x-amz-version-id", version});
  if (faults.like_r2) out.headers.push_back({"x-amz-version-id", "7e5f"});
  return out;
}

s3_response s3_bucket::begin_upload() {
  if (faults.read_only) return access_denied();
  const std::string id = std::string(token_mark) + std::to_string(++uploads_begun_);
  uploads.try_emplace(id);
  return xml_answer(200, "<InitiateMultipartUploadResult>" + xml_element("UploadId", id) +
                             "</InitiateMultipartUploadResult>");
}

s3_response s3_bucket::continue_upload(const std::string& key, const std::string& id,
                                       http::request in) {
  if (faults.read_only) return access_denied();
  if (!uploads.contains(id)) return s3_error(404, "NoSuchUpload", "The upload does not exist.");
  if (in.header("x-amz-server-side-encryption")) {
    return s3_error(400, "InvalidArgument", "The header is not supported for this operation.");
  }
  if (auto refusal = check_hashes(in); refusal && !faults.deaf) return std::move(*refusal);
  if (in.method == http::method::post) return join_parts(key, id, in.body);
  if (in.method == http::method::del) {
    uploads.erase(id);
    return {.status = 204};
  }
  const unsigned number = parse_number<unsigned>(in.param("partNumber").value_or("")).value_or(0);
  if (number < 1 || number > 10'000) return s3_error(400, "InvalidArgument", "Bad part number.");
  const std::string& part = uploads[id][number] = std::move(in.body);
  return {.headers = {{"ETag", tag_of_part(part)}}, .lost = happens(faults.answer_lost)};
}

s3_response s3_bucket::join_parts(const std::string& key, const std::string& id,
                                  std::string_view list) {
  if (faults.join_fails) return s3_error(200, "InternalError", "Please try again.");
  std::string bytes, expected;
  for (const auto& [number, part] : uploads[id]) {
    expected.append("<Part>").append(xml_element("PartNumber", std::to_string(number)));
    expected.append(xml_element("ETag", tag_of_part(part))).append("</Part>");
    bytes += part;
  }
  if (list.find(expected) == list.npos) return s3_error(400, "InvalidPart", "A part differs.");
  uploads.erase(id);
  s3_response out = store(key, std::move(bytes));
  out.body = "  " + std::string(xml_prolog) + "<CompleteMultipartUploadResult/>";
  return out;
}

s3_response s3_bucket::remove(const std::string& key) {
  const auto found = objects.find(key);
  const bool locked = found != objects.end() && found->second.locked;
  if (faults.read_only || (locked && !faults.versioning)) return access_denied();
  note_change(key);
  if (!faults.versioning) {
    objects.erase(key);
    return {.status = 204};
  }
  const std::string id = retire(key);
  if (faults.like_google) return {.status = 204};
  old_versions[key].push_back({id, "", env_.clock.now(), true});
  return {204, {{"x-amz-delete-marker", "true"}, {"x-amz-version-id", id}}};
}

std::string s3_bucket::retire(const std::string& key) {
  if (auto present = objects.extract(key)) {
    s3_object& o = present.mapped();
    old_versions[key].push_back({o.version, std::move(o.bytes), o.modified, false, o.locked});
  }
  return "v+" + std::to_string(++versions_made_);
}

// As in S3, the newest remaining version becomes the current object, unless it is a delete marker.
s3_response s3_bucket::remove_version(const std::string& key, std::string_view id) {
  const auto present = objects.find(key);
  const bool is_present = present != objects.end() && present->second.version == id;
  std::vector<s3_version> old =
      old_versions.contains(key) ? old_versions.at(key) : std::vector<s3_version>();
  const auto at = std::ranges::find(old, id, &s3_version::id);
  const bool locked = is_present ? present->second.locked : at != old.end() && at->locked;
  if (faults.read_only) return access_denied();
  if (locked) {
    return s3_error(403, "AccessDenied", "Access Denied because object protected by object lock.");
  }
  note_change(key);
  if (is_present) objects.erase(present);
  if (at != old.end()) old.erase(at);
  if (!faults.like_google && !objects.contains(key) && !old.empty() && !old.back().marker) {
    objects[key] = {old.back().bytes, old.back().modified, false, old.back().locked, old.back().id};
    old.pop_back();
  }
  old_versions.erase(key);
  if (!old.empty()) old_versions[key] = std::move(old);
  return {.status = 204};
}

s3_response s3_bucket::get_versioning() const {
  if (faults.may_not_get_versioning) return access_denied();
  const std::string status = faults.versioning ? xml_element("Status", "Enabled") : "";
  return xml_answer(200, "<VersioningConfiguration>" + status + "</VersioningConfiguration>");
}

s3_response s3_bucket::list_versions(const http::request& in) const {
  if (faults.like_r2) return s3_error(501, "NotImplemented", "ListObjectVersions not implemented");
  const bool google = faults.like_google;
  if (faults.may_not_list || faults.may_not_list_versions) return access_denied();
  const std::string_view prefix = in.param("prefix").value_or("");
  std::map<std::string, std::vector<s3_version>> all;
  for (const auto& [key, versions] : old_versions) {
    if (key.starts_with(prefix)) all[key] = versions;
  }
  for (const auto& [key, o] : objects) {
    if (key.starts_with(prefix)) all[key].push_back({o.version, "", o.modified});
  }
  const std::string after(in.param(google ? "marker" : "key-marker").value_or(""));
  std::string xml, next;
  std::size_t count = 0;
  for (auto of_key = all.lower_bound(after); of_key != all.end(); ++of_key) {
    const auto& [key, versions] = *of_key;
    bool sent_before = key == after;
    for (auto v = versions.rbegin(); v != versions.rend(); ++v) {
      if (sent_before) {
        sent_before = in.param(google ? "generation-marker" : "version-id-marker") != v->id;
        continue;
      }
      if (count++ >= faults.page_keys) break;
      const char* const tag = v->marker ? "DeleteMarker>" : "Version>";
      xml.append("<").append(tag).append(xml_element("Key", key));
      xml += xml_element(google ? "Generation" : "VersionId", v->id);
      const bool latest = v == versions.rbegin() && (!google || objects.contains(key));
      xml += xml_element("IsLatest", latest ? "true" : "false");
      xml.append(xml_element("LastModified", s3_time(v->modified))).append("</").append(tag);
      next = xml_element(google ? "NextMarker" : "NextKeyMarker", key) +
             xml_element(google ? "NextGenerationMarker" : "NextVersionIdMarker", v->id);
    }
  }
  const bool truncated = count > faults.page_keys;
  xml += xml_element("IsTruncated", truncated ? "true" : "false") + (truncated ? next : "");
  const std::string root = google ? "ListBucketResult>" : "ListVersionsResult>";
  return xml_answer(200, "<" + root + xml + "</" + root);
}

s3_response s3_bucket::list(const http::request& in) const {
  if (faults.may_not_list) return access_denied();
  if (in.param("list-type") != "2") {
    return s3_error(501, "NotImplemented", "The simulation lists only with list-type=2");
  }
  const std::string prefix(in.param("prefix").value_or(""));
  const std::string_view delimiter = in.param("delimiter").value_or("");
  std::string after(in.param("start-after").value_or(""));
  const auto token = in.param("continuation-token");
  if (token && !token->starts_with(token_mark)) {
    return s3_error(400, "InvalidArgument", "The continuation token provided is incorrect");
  }
  if (token) after = token->substr(token_mark.size());
  const auto asked = parse_number<std::size_t>(in.param("max-keys").value_or(""));
  const std::size_t page = std::min(faults.page_keys, asked.value_or(faults.page_keys));

  std::string contents, folders, last = token ? after : "";
  std::size_t count = 0;
  bool truncated = false;
  std::map<std::string, listed> visible = visible_below(prefix);
  for (const auto& [key, versions] : old_versions) {
    const bool in_folder = !delimiter.empty() && key.find(delimiter, prefix.size()) != key.npos;
    if (faults.lists_empty_folders && in_folder && key.starts_with(prefix))
      visible.try_emplace(key);
  }
  for (const auto& [key, object] : visible) {
    const std::size_t cut = delimiter.empty() ? key.npos : key.find(delimiter, prefix.size());
    const std::string shown = cut == key.npos ? key : key.substr(0, cut + delimiter.size());
    if (key <= after || shown == last) continue;
    truncated = count == page;
    if (truncated) break;
    ++count;
    last = shown;
    if (cut != key.npos) {
      folders.append("<CommonPrefixes>").append(xml_element("Prefix", shown));
      folders.append("</CommonPrefixes>");
      continue;
    }
    contents.append("<Contents>").append(xml_element("Key", key));
    contents.append(xml_element("LastModified", s3_time(object.modified)));
    contents.append(xml_element("StorageClass", object.archived ? "GLACIER" : "STANDARD"));
    contents.append(xml_element("Size", std::to_string(object.bytes))).append("</Contents>");
  }
  std::string xml = "<ListBucketResult xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">";
  xml += xml_element("Name", s3_server::bucket) + xml_element("Prefix", prefix);
  if (truncated) xml += xml_element("NextContinuationToken", std::string(token_mark) + last);
  xml += xml_element("KeyCount", std::to_string(count));
  xml += xml_element("IsTruncated", truncated ? "true" : "false");
  return xml_answer(200, xml + contents + folders + "</ListBucketResult>");
}

std::map<std::string, s3_bucket::listed> s3_bucket::visible_below(const std::string& prefix) const {
  std::map<std::string, listed> out;
  for (auto it = objects.lower_bound(prefix); it != objects.end(); ++it) {
    if (!it->first.starts_with(prefix)) break;
    out[it->first] = {it->second.bytes.size(), it->second.modified, it->second.archived};
  }
  const boot_time shown_at = env_.clock.boot() - faults.listing_lag;
  for (auto it = changes_.rbegin(); it != changes_.rend() && it->at > shown_at; ++it) {
    if (!it->key.starts_with(prefix)) continue;
    if (it->before) {
      out[it->key] = *it->before;
    } else {
      out.erase(it->key);
    }
  }
  return out;
}

void s3_bucket::note_change(const std::string& key) {
  change made{env_.clock.boot(), key, std::nullopt};
  if (const auto found = objects.find(key); found != objects.end()) {
    made.before =
        listed{found->second.bytes.size(), found->second.modified, found->second.archived};
  }
  changes_.push_back(std::move(made));
}

bool s3_bucket::happens(double share) {
  constexpr std::uint64_t scale = 1'000'000;
  return share > 0 && env_.random.chance(static_cast<std::uint64_t>(share * scale), scale);
}

}  // namespace oklog::sim
