#include "features/backup/manifest.h"

#include "oklog/base/hash.h"
#include "oklog/base/json_fields.h"
#include "oklog/base/text.h"
#include "oklog/cluster/abilities.h"
#include "oklog/segment/names.h"

namespace oklog::backup {
namespace {

// The last member of the manifest is the hash of all the text before this key.
constexpr std::string_view checksum_key = R"(,"checksum":")";
constexpr const char* only_gaps_key = "complete_except_gaps";

constexpr json_struct file_json([](auto& f, auto& file) {
  f("path", file.path);
  f("bytes", file.bytes);
  f("sha256", file.sha256);
  f.optional("last_seen", file.last_seen);
  f.optional("digest", file.digest);
  f.optional("topics", file.topics);
});

constexpr json_struct manifest_json([](auto& f, auto& contents) {
  f("version", contents.version);
  f("cluster", contents.cluster);
  f("taken", contents.taken);
  f("complete_to", contents.complete_to);
  f("complete", contents.complete);
  f("in_use", contents.in_use);
  f.optional("nodes", contents.nodes);
  f.optional("erasures_applied", contents.erasures_applied);
  f.optional("gaps", contents.gaps, gap_json);
  f.optional("cutoff", contents.cutoff);
  f.optional("knows_lost_nodes", contents.knows_lost_nodes);
  f("files", contents.files, file_json);
});

bool stays_inside(const std::string& path) {
  return !path.empty() && !path.starts_with('/') && !path.contains('\0') &&
         ("/" + path + "/").find("/../") == std::string::npos;
}

std::string checksum_member(std::string_view before) {
  return std::string(checksum_key) + to_hex(xxh3_128(before)) + "\"}";
}

}  // namespace

std::optional<gap> gap_without(const listed_file& file) {
  const auto name = parse_store_name(file.path);
  if (!name) return std::nullopt;
  gap lost = gap_of_partition(name->partition, gap_cause::lost_file);
  lost.source = file.path;
  lost.digest = file.digest;
  lost.topics = file.topics;
  lost.in_cluster = !file.last_seen;
  return lost;
}

std::string to_json(const manifest& contents) {
  ordered_json members = manifest_json.write(contents);
  // Version 0.5.0 knows no gaps, so it must see a backup that has some as incomplete.
  members["complete"] = contents.is_whole();
  if (contents.complete && !contents.is_whole()) members[only_gaps_key] = true;
  std::string text = json_text(members);
  text.pop_back();
  return text + checksum_member(text);
}

result<manifest> parse_manifest(std::string_view text) {
  manifest contents;
  const json members = parse_json(text);
  const bool valid = manifest_json.read(members, contents);
  if (member_in(members, only_gaps_key) == true) contents.complete = true;
  const std::size_t end = text.rfind(checksum_key);
  contents.has_checksum = end != std::string_view::npos;
  const error damaged = fail(errc::corruption, std::string(manifest_name) + " is damaged");
  if (contents.has_checksum &&
      trim_right(text.substr(end)) != checksum_member(text.substr(0, end))) {
    return damaged;
  }
  // Newer versions all write a checksum. Without one, an unknown version or format is therefore a
  // flipped bit, except for version 2, which differs from 1 in two bits.
  if (contents.version > manifest_version && (contents.has_checksum || contents.version == 2)) {
    return fail(errc::invalid, "this backup was written by a newer version of oklog");
  }
  const bool plausible =
      contents.has_checksum || cluster::keeps_up(cluster::all_formats, contents.in_use);
  if (!valid || !plausible || contents.version != manifest_version) return damaged;
  for (const listed_file& file : contents.files) {
    // The staged name includes a part of the checksum, which a damaged manifest also controls.
    if (stays_inside(file.path) && stays_inside(staged_path(file))) continue;
    return fail(errc::corruption, std::string(manifest_name) + " lists a file outside the backup");
  }
  return contents;
}

std::optional<ulid> cluster_in_damaged(std::string_view text) {
  constexpr std::string_view start = R"({"version":1,"cluster":")";
  if (!text.starts_with(start)) return std::nullopt;
  const auto id = parse_ulid(text.substr(start.size(), ulid::text_size));
  return id ? std::optional(*id) : std::nullopt;
}

bool matches_listed(std::string_view listed, std::string_view actual) {
  if (listed.size() != actual.size()) return false;
  std::size_t differences = 0;
  for (std::size_t i = 0; i < listed.size(); ++i) differences += listed[i] == actual[i] ? 0U : 1U;
  return differences <= 1;
}

}  // namespace oklog::backup
