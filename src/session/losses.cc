#include "oklog/session/losses.h"

namespace oklog::session {

std::string format(const losses& l) {
  ordered_json all{
      {"agent", l.agent}, {"host", l.host}, {"topic", l.topic}, {"losses", ordered_json::array()}};
  std::size_t bytes = json_text(all).size();
  for (const loss::entry& e : l.entries) {
    ordered_json one = loss::to_json(e);
    bytes += json_text(one).size() + 1;
    if (bytes > losses_bytes_max || all["losses"].size() == losses_max) break;
    all["losses"].push_back(std::move(one));
  }
  const std::string text = json_text(all);
  return "LOSSES " + std::to_string(text.size()) + "\n" + text;
}

result<losses> parse_losses(std::string_view text) {
  const json all = parse_json(text);
  losses l{text_in(all, "agent"), text_in(all, "host"), text_in(all, "topic"), {}};
  if (l.agent.empty() || list_in(all, "losses").size() > losses_max) {
    return fail(errc::invalid, "LOSSES must be a JSON object with an agent ID and at most " +
                                   std::to_string(losses_max) + " entries");
  }
  for (const json& one : list_in(all, "losses")) {
    loss::entry e;
    if (loss::read_entry(one, e) && e.from <= e.to) l.entries.push_back(std::move(e));
  }
  return l;
}

}  // namespace oklog::session
