#include "node/notices.h"

#include "oklog/base/text.h"

namespace oklog::node {

api::notice make_notice(notice_code code, api::notice::value_map values) {
  const notice_template& known = notice_templates[code.index];
  std::string text;
  for (std::string_view rest = known.text; !rest.empty();) {
    text += take_until(rest, '{');
    if (rest.empty()) break;
    const std::vector<std::string_view> parts = split(take_until(rest, '}'), '|');
    const auto value = values.find(parts[0]);
    if (value == values.end()) {
      text += '?';
    } else if (parts.size() == 3) {
      text += parts[value->second == "1" ? 1 : 2];
    } else {
      text += value->second;
    }
  }
  return {std::move(text), std::string(known.code), std::move(values)};
}

std::string in_words(duration d) {
  const auto minutes = std::chrono::duration_cast<std::chrono::minutes>(d).count();
  if (minutes >= 120) return std::to_string(minutes / 60) + " hours";
  return std::to_string(minutes) + (minutes == 1 ? " minute" : " minutes");
}

void add_notices(std::vector<api::notice>& to, notice_code code,
                 const std::vector<std::string>& sentences) {
  for (const std::string& one : sentences) to.push_back(make_notice(code, {{"detail", one}}));
}

}  // namespace oklog::node
