#include "testing/history/rule_kinds.h"

#include <algorithm>

#include "features/drop/drop_rule.h"
#include "oklog/base/json.h"

namespace oklog::history {
namespace {

const std::string unused_name = "unused";  // This names each rule, and the topic that it selects.

std::string marker_of_rule(std::uint64_t serial) {
  return "change" + std::to_string(serial);
}

json rule_document(const std::string& kind, std::uint64_t serial) {
  const std::string marker = marker_of_rule(serial);
  const std::string selection = "topic=" + unused_name + "&q=" + marker;
  const json receivers = json::array({"http://nowhere/" + marker});
  if (kind == "search") return {{"title", marker}, {"query", "?q=" + marker}};
  if (kind == "board") return {{"title", marker}, {"panels", json::array()}};
  if (kind == "receiver") return {{"notify", receivers}};
  if (kind == "keep") return {{"topic", unused_name}, {"disk", std::to_string(400 + serial) + "d"}};
  if (kind == "input") return {{"path", "/var/log/" + marker}, {"hosts", {unused_name}}};
  if (kind == "agent") return {{"add", {marker}}};
  if (kind == "alert") {
    return {{"question", selection},
            {"more_than", 0},
            {"over", "1m"},
            {"notify", receivers},
            {"paused", true}};
  }
  if (kind == "transfer") {
    return {{"question", selection},
            {"from", "2020-01-01T00:00:00Z"},
            {"to", receivers[0]},
            {"paused", true}};
  }
  return {{"text", "name: " + unused_name + "\nhints: [" + marker + "]\nentries:\n  - '" + marker +
                       " <{level}> {message}'\nsamples:\n  - text: '" + marker +
                       " <ERROR> failed'\n    expect: {level: error}\n"}};
}

}  // namespace

std::vector<document::title> possible_rule_titles(const plan& settings) {
  std::vector<document::title> titles;
  for (const char* kind :
       {"search", "board", "receiver", "alert", "transfer", "input", "agent", "format"}) {
    titles.push_back({kind, unused_name});
  }
  if (settings.keeps) titles.push_back({"keep", unused_name});
  if (settings.drops) titles.push_back({"drop", unused_name});
  return titles;
}

http::client_request rule_request(const document::title& title, std::uint64_t serial,
                                  const document::version& replaced) {
  http::client_request request;
  request.method = serial == removed_rule ? http::method::del : http::method::put;
  if (is_drop_rule(title)) {
    request.url = "/-/drop?name=" + title.name;
    if (serial == removed_rule) return request;
    request.url += "&anyway=1&topic=" + unused_name + "&search=" + marker_of_rule(serial);
    return request;
  }
  request.url = "/documents/" + title.kind + "/" + title.name + "?anyway=1";
  request.headers.push_back(replaced.number == 0 ? http::header{"If-None-Match", "*"}
                                                 : http::header{"If-Match", format(replaced)});
  if (serial == removed_rule) return request;
  request.headers.push_back({"Content-Type", "application/json"});
  request.body = rule_document(title.kind, serial).dump();
  return request;
}

// A node may add keys to a document, and parameters to its query.
bool is_rule(const document::title& title, const document::edition& edition, std::uint64_t serial) {
  if (edition.deleted) return serial == removed_rule;
  if (is_drop_rule(title)) {
    const auto rule = drop::parse_rule(edition.text);
    if (!rule) return false;
    const drop::period* const current = rule->current();
    if (current == nullptr) return serial == removed_rule;
    return current->what.search == marker_of_rule(serial) &&
           current->what.topics == std::vector{unused_name};
  }
  if (serial == removed_rule) return false;
  const json stored = parse_json(edition.text);
  const json sent = rule_document(title.kind, serial);
  return std::ranges::all_of(sent.items(), [&stored](const auto& member) {
    const json& value = member_in(stored, member.key().c_str());
    if (value == member.value()) return true;
    return member.key() == "question" &&
           text_in(stored, "question")
               .starts_with(member.value().template get<std::string>() + "&");
  });
}

}  // namespace oklog::history
