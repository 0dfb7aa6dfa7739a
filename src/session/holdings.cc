#include "oklog/session/holdings.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/record/labels.h"
#include "oklog/record/topic.h"
#include "session/words.h"

namespace oklog::session {
namespace {

constexpr std::string_view held_begin = "HELD";
constexpr std::string_view all_topics = "*";

result<> read_topics(std::string_view list, holdings& into) {
  while (!list.empty()) {
    const std::string_view one = take_until(list, ',');
    if (one == all_topics) {
      into.any_topic = true;
    } else if (valid_topic(one)) {
      into.add_topic(one);
    } else {
      return fail(errc::invalid, "topics must be names, separated by commas");
    }
  }
  return {};
}

result<> read_word(const word& w, holdings& into) {
  const std::pair<std::string_view, std::uint64_t*> numbers[] = {{"at", &into.at_ms},
                                                                 {"until", &into.until_ms},
                                                                 {"lines", &into.lines},
                                                                 {"spool", &into.spool},
                                                                 {"new", &into.new_spool_ms}};
  for (const auto& [name, number] : numbers) {
    if (w.name == name) {
      TRY_LET(*number, read_number(w.value, name));
    }
  }
  if (w.name == "agent") into.agent = w.value;
  if (w.name == "host") into.host = w.value;
  if (w.name == "leaving") into.leaving = w.value == "1";
  return w.name == "topics" ? read_topics(w.value, into) : result<>();
}

}  // namespace

void holdings::add_topic(std::string_view topic) {
  const auto at = std::lower_bound(topics.begin(), topics.end(), topic);
  if (at != topics.end() && *at == topic) return;
  if (topics.size() < held_topics_max) {
    topics.emplace(at, topic);
  } else {
    any_topic = true;
  }
}

void holdings::add(const holdings& other) {
  if (other.at_ms >= at_ms) {
    host = other.host;
    at_ms = other.at_ms;
    lines = other.lines;
    leaving = other.leaving;
    spool = other.spool;
    new_spool_ms = other.new_spool_ms;
  }
  until_ms = std::max(until_ms, other.until_ms);
  any_topic = any_topic || other.any_topic;
  for (const std::string& topic : other.topics) add_topic(topic);
}

std::string format(const holdings& h) {
  std::string out(held_begin);
  put_word(out, "agent", h.agent);
  if (!h.host.empty()) put_word(out, "host", h.host);
  put_word(out, "at", h.at_ms);
  if (h.until_ms != 0) put_word(out, "until", h.until_ms);
  put_word(out, "lines", h.lines);
  std::string list;
  for (const std::string& topic : h.topics) list += (list.empty() ? "" : ",") + topic;
  if (h.any_topic) list += (list.empty() ? "" : ",") + std::string(all_topics);
  if (!list.empty()) put_word(out, "topics", list);
  if (h.spool != 0) put_word(out, "spool", h.spool);
  if (h.new_spool_ms != 0) put_word(out, "new", h.new_spool_ms);
  if (h.leaving) put_word(out, "leaving", 1);
  return out + '\n';
}

result<holdings> parse_holdings(std::string_view line) {
  if (take_until(line, ' ') != held_begin) return fail(errc::invalid, "expected HELD");
  TRY_LET(const std::vector<word> words, read_words(line));
  holdings h;
  for (const word& w : words) {
    TRY(read_word(w, h));
  }
  if (h.agent.empty() || h.agent.size() > agent_id_bytes_max) {
    return fail(errc::invalid, "an agent ID must be 1 to 256 bytes long");
  }
  if (h.host.size() > label_value_bytes_max)
    return fail(errc::invalid, "the host name is too long");
  return h;
}

}  // namespace oklog::session
