#include "oklog/base/state_checksum.h"

#include "oklog/base/assert.h"
#include "oklog/base/hash.h"
#include "oklog/base/json.h"

namespace oklog {
namespace {

constexpr std::string_view checksum_opening = R"({"checksum":"xxh3:)";
constexpr std::size_t checksum_digits = 32;

// The key and the value are recognized separately, so that damage to one cannot hide the checksum.
bool has_checksum_remains(const json& object) {
  const auto is_hash = [](const json& value) {
    return value.is_string() && value.get_ref<const std::string&>().starts_with("xxh3:");
  };
  return object.contains("checksum") || std::any_of(object.begin(), object.end(), is_hash);
}

}  // namespace

std::string with_checksum(std::string_view object) {
  ASSERT(object.starts_with('{'), "a state file must be a JSON object");
  const std::string_view members = object.substr(1);
  std::string file = std::string(checksum_opening) + to_hex(xxh3_128(object));
  return file.append(members.starts_with('}') ? "\"" : "\",").append(members);
}

result<state_text> verify_checksum(std::string_view file) {
  const error mismatch = fail(errc::corruption, "the file does not match its checksum");
  const std::size_t key_bytes = checksum_opening.size() + checksum_digits + 1;
  if (file.starts_with(checksum_opening) && file.size() > key_bytes) {
    std::string object = "{";
    object.append(file.substr(key_bytes + (file[key_bytes] == ',' ? 1 : 0)));
    if (with_checksum(object) != file) return mismatch;
    return state_text{std::move(object), true};
  }
  const json object = parse_json(file);
  if (!object.is_object()) return fail(errc::corruption, "the file is not a valid JSON object");
  if (has_checksum_remains(object)) return mismatch;
  return state_text{std::string(file), false};
}

}  // namespace oklog
