#include "node/notices.h"

namespace oklog::node {

api::notice make_notice(notice_code code, api::notice::value_map values) {
  const api::notice_template& known = api::notice_templates[code.index];
  std::string text = fill_in(known.full_text(), values);
  return {std::move(text), std::string(known.code), std::move(values)};
}

std::string in_words(duration d) {
  const auto minutes = std::chrono::duration_cast<std::chrono::minutes>(d).count();
  if (minutes >= 120) return std::to_string(minutes / 60) + " hours";
  return std::to_string(minutes) + (minutes == 1 ? " minute" : " minutes");
}

api::notice alias_of(const api::notice& shown, api::notice older) {
  older.text = shown.text;
  older.values[api::covered_by_key] = shown.code;
  return older;
}

void add_notices(std::vector<api::notice>& to, const std::vector<api::notice>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

void add_notices(std::vector<api::notice>& to, notice_code code,
                 const std::vector<std::string>& sentences) {
  for (const std::string& one : sentences) to.push_back(make_notice(code, {{"detail", one}}));
}

}  // namespace oklog::node
