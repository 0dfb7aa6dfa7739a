#include "oklog/access/page_session.h"

#include <optional>

#include "oklog/access/digest.h"
#include "oklog/base/assert.h"
#include "oklog/base/text.h"

namespace oklog::access {
namespace {

constexpr std::string_view cookie_version = "1";
constexpr std::int64_t until_s_max = 9'000'000'000;  // a wall_time ends in 2262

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

// version.signature.until.line.name: a name may hold dots.
std::string begin_page_session(const page_keys& keys, const principal& who, wall_time now) {
  ASSERT(who.line != 0, "a session belongs to a line of the access file");
  const wall_time end = now + page_session_age;
  std::string text = std::to_string(unix_ms(end) / 1000);
  text += '.';
  text += std::to_string(who.line);
  text += '.';
  text += who.name;
  std::string out(cookie_version);
  out += '.';
  out += to_hex(keys.signing().sign(text));
  out += '.';
  return out + text;
}

result<page_session> read_page_session(const page_keys& keys, std::string_view cookie,
                                       wall_time now) {
  const error wrong = fail(errc::invalid, "the page's session does not belong to this cluster");
  const auto version = take_field(cookie);
  const auto signature = from_hex(take_field(cookie).value_or(""));
  if (!version || *version != cookie_version || !signature) return wrong;
  if (!keys.signing().is_right(cookie, *signature)) return wrong;
  const auto until_s = parse_number<std::int64_t>(take_field(cookie).value_or(""));
  const auto line = parse_number<std::uint64_t>(take_field(cookie).value_or(""));
  if (!until_s || *until_s < 0 || *until_s > until_s_max || !line) return wrong;
  page_session out{std::string(cookie), *line, wall_time(std::chrono::seconds(*until_s))};
  if (now >= out.until) return fail(errc::invalid, "the page's session has expired");
  return out;
}

}  // namespace oklog::access
