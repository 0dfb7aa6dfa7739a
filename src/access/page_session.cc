#include "oklog/access/page_session.h"

#include <algorithm>
#include <optional>

#include "oklog/access/digest.h"
#include "oklog/base/assert.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"

namespace oklog::access {
namespace {

constexpr std::string_view cookie_version = "1";
constexpr std::int64_t until_s_max = 9'000'000'000;  // wall_time overflows in 2262.

std::optional<std::string_view> take_field(std::string_view& text) {
  const std::size_t dot = text.find('.');
  if (dot == text.npos) return std::nullopt;
  const std::string_view field = text.substr(0, dot);
  text.remove_prefix(dot + 1);
  return field;
}

}  // namespace

page_keys::page_keys(std::vector<bytes32> cluster_keys)
    : keys_(std::move(cluster_keys), "oklog: session of a page, 1") {}

wall_time page_session_end(const principal& who, wall_time now) {
  return std::min<wall_time>(now + page_session_age, who.until);
}

// The format is version.signature.until.line.name, where the name may contain dots. For single
// sign-on, the name is percent-encoded and `line` is 0-GRANT-GRANT..., which older versions reject.
// With a mark, `until` is UNTIL-BEGAN-RANDOM.
std::string begin_page_session(const page_keys& keys, const principal& who, wall_time now,
                               const std::optional<page_mark>& mark) {
  ASSERT(who.line != 0 || !who.grants.empty(), "a session belongs to a line of the access file");
  const wall_time end = page_session_end(who, now);
  std::string text = std::to_string(unix_ms(end) / 1000);
  if (mark) text += "-" + std::to_string(unix_ms(mark->began)) + "-" + std::to_string(mark->random);
  text += '.';
  text += std::to_string(who.line);
  for (const principal_ptr& grant : who.grants)
    text.append("-").append(std::to_string(grant->line));
  text += '.';
  text += who.grants.empty() ? who.name : percent_encode(who.name);
  std::string out(cookie_version);
  out += '.';
  out += to_hex(keys.signing().sign(text));
  out += '.';
  return out + text;
}

result<page_session> read_page_session(const page_keys& keys, std::string_view cookie,
                                       wall_time now) {
  const error wrong = fail(errc::invalid, "the web UI session does not belong to this cluster");
  const auto version = take_field(cookie);
  const auto signature = from_hex(take_field(cookie).value_or(""));
  if (!version || *version != cookie_version || !signature) return wrong;
  if (!keys.signing().is_right(cookie, *signature)) return wrong;
  const std::string_view signed_text = cookie;
  std::string_view times = take_field(cookie).value_or("");
  const auto until_s = parse_number<std::int64_t>(take_until(times, '-'));
  const auto began_ms = parse_number<std::int64_t>(take_until(times, '-'));
  std::string_view lines = take_field(cookie).value_or("");
  const auto line = parse_number<std::uint64_t>(take_until(lines, '-'));
  const auto name = percent_decode(cookie);
  if (!until_s || *until_s < 0 || *until_s > until_s_max || !line || !name) return wrong;
  if (began_ms && *began_ms / 1000 > until_s_max) return wrong;
  page_session out{*name, *line, wall_time(std::chrono::seconds(*until_s))};
  out.id = signed_text;
  out.began = began_ms ? from_unix_ms(*began_ms) : out.until - page_session_age;
  while (!lines.empty()) {
    out.grants.insert(parse_number<std::uint64_t>(take_until(lines, '-')).value_or(0));
  }
  if (now >= out.until) return fail(errc::invalid, "the web UI session has expired");
  return out;
}

}  // namespace oklog::access
