#include "features/fleet/node/fleet_kinds.h"

#include <algorithm>

#include "features/fleet/input_document.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/document/refusals.h"
#include "oklog/input/config.h"
#include "oklog/query/json_object.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

constexpr std::size_t agents_named = 10;

// Replaces the fleet's own keys with spaces, so that line numbers in errors still match the user's
// text. This may leave a trailing comma, which the config parser accepts.
std::string input_alone(std::string_view text, const std::string& input) {
  text = text.substr(0, text.rfind('}') + 1);
  const json wanted = parse_json(input);
  json_object whole;
  if (!wanted.is_object() || !whole.read(text)) return input;
  std::string alone(text);
  for (std::size_t n = 0; n < whole.end(); n = whole[n].next) {
    const std::string_view name = whole.name(whole[n]);
    if (name.contains('\\')) return input;
    if (wanted.contains(name)) continue;
    const std::size_t next = whole[n].next;
    const std::size_t end = next < whole.end() ? whole[next].name - 1 : text.size() - 1;
    for (std::size_t i = whole[n].name - 1; i < end; ++i) {
      if (alone[i] != '\n') alone[i] = ' ';
    }
  }
  return alone;
}

// Returns the error that the agent reports for that version of the input, or an empty string.
std::string complaint_of(const fleet::agent_report& agent, const std::string& name,
                         const std::string& version) {
  for (const fleet::input_report& i : agent.inputs) {
    if (i.name != name) continue;
    const bool failed = i.state == "failed" && i.version == version;
    if (!failed && i.refused_version != version) continue;
    return i.error.empty() ? i.state : excerpt(i.error);
  }
  return "";
}

}  // namespace

result<> check_input(std::string_view text) {
  TRY_LET(const fleet::input_document d, fleet::parse_input_document(text));
  TRY(fleet::check_no_secrets(d));
  const auto read = input::read_config("{\"inputs\":[" + input_alone(text, d.input) + "]}");
  if (read) return {};
  const error failure = input::without_input_index(read.error());
  // A line number is of no use if the text is a single line, as it is when it comes from a form.
  const bool is_one_line = !text.contains('\n');
  const std::string& message = is_one_line ? message_without_line(failure) : failure.what;
  return blame_key(error_position_of(failure).key, fail(failure.code, message));
}

result<> check_agent(std::string_view text) {
  TRY(fleet::parse_agent_document(text));
  return {};
}

result<> check_share(const std::string& name, const document::edition& now, std::string_view next,
                     const std::vector<api::seen_agent>& agents) {
  const auto before = fleet::parse_input_document(now.text);
  const auto after = fleet::parse_input_document(next);
  if (!before || !after || after->percent <= before->percent) return {};
  const std::string version = format(now.at);
  std::string who;
  std::size_t count = 0;
  for (const api::seen_agent& a : agents) {
    const std::string why = complaint_of(a.said, name, version);
    if (why.empty() || ++count > agents_named) continue;
    who += (who.empty() ? "" : "; ") + excerpt(a.said.host) + ": " + why;
  }
  if (count == 0) return {};
  if (count > agents_named) who += "; and " + std::to_string(count - agents_named) + " more";
  return document::share_cannot_grow.with({{"version", version}, {"who", who}});
}

}  // namespace oklog::node
