#include "oklog/session/greeting.h"

#include <algorithm>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/base/text.h"
#include "session/words.h"

namespace oklog::session {
namespace {

constexpr std::string_view welcome_begin = "OK";
constexpr std::string_view stream_begin = "STREAM";
constexpr std::string_view keep_prefix = "keep.";
// The rest of the welcome line is reserved for the list of ingesters.
constexpr std::size_t keep_words_bytes_max = 4096;

constexpr std::pair<promise, std::string_view> promises[] = {
    {promise::fast, "fast"}, {promise::durable, "durable"}, {promise::replicated, "replicated"}};
constexpr std::pair<encoding, std::string_view> encodings[] = {{encoding::lines, "lines"},
                                                               {encoding::blocks, "blocks"}};

template <class Value, std::size_t count>
bool choose(const std::pair<Value, std::string_view> (&from)[count], std::string_view name,
            Value& out) {
  for (const auto& [value, known] : from) {
    if (known == name) {
      out = value;
      return true;
    }
  }
  return false;
}

template <class Value, std::size_t count>
std::string_view name_of(const std::pair<Value, std::string_view> (&from)[count], Value value) {
  for (const auto& [known, name] : from) {
    if (known == value) return name;
  }
  return {};
}

result<std::vector<peer>> read_peers(std::string_view list) {
  std::vector<peer> out;
  while (!list.empty()) {
    const std::string_view one = take_until(list, ',');
    const std::size_t sign = one.find('@');
    if (sign == one.npos) return fail(errc::invalid, "an ingester must be given as ID@HOST:PORT");
    TRY_LET(const ulid id, parse_ulid(one.substr(0, sign)));
    out.push_back({id, std::string(one.substr(sign + 1))});
  }
  return out;
}

// Writes as many peers as fit. TLS support is a separate parameter with one digit per peer, because
// older senders could not parse it as part of the address.
void put_peers(std::string& out, const std::vector<peer>& peers) {
  std::string list;
  std::string tls;
  for (const peer& p : peers) {
    const std::string one = (list.empty() ? "" : ",") + format(p.id) + "@" + p.address;
    // Addresses need no escaping. Reserve 200 bytes for parameters that later versions may add.
    if (out.size() + list.size() + tls.size() + one.size() + 200 > line_bytes_max) break;
    list += one;
    tls += p.tls ? '1' : '0';
  }
  if (!list.empty()) put_word(out, "ingesters", list);
  if (tls.find('1') != tls.npos) put_word(out, "tls", tls);
}

// Short retention periods come first, because a sender that overestimates one may lose lines.
void put_kept(std::string& out, const kept_times& kept) {
  std::vector<std::pair<std::uint64_t, std::string_view>> by_time;
  by_time.reserve(kept.topics.size());
  for (const auto& [topic, ms] : kept.topics) by_time.emplace_back(ms, topic);
  std::sort(by_time.begin(), by_time.end());
  const std::size_t end = out.size() + keep_words_bytes_max;
  std::uint64_t others = kept.others_ms;
  for (const auto& [ms, topic] : by_time) {
    if (out.size() >= end) {
      others = others == 0 ? ms : std::min(others, ms);
      break;
    }
    put_word(out, std::string(keep_prefix).append(topic), ms);
  }
  put_word(out, "keep", others);
  if (kept.alerts_ms != 0) put_word(out, "alerts", kept.alerts_ms);
}

result<std::optional<kept_times>> read_kept(const std::vector<word>& words) {
  kept_times kept;
  bool known = false;
  for (const word& w : words) {
    if (w.name != "keep" && w.name != "alerts" && !w.name.starts_with(keep_prefix)) continue;
    TRY_LET(const std::uint64_t ms, read_number(w.value, w.name));
    if (w.name == "keep") {
      kept.others_ms = ms;
      known = true;
    } else if (w.name == "alerts") {
      kept.alerts_ms = ms;
    } else {
      kept.topics.emplace(w.name.substr(keep_prefix.size()), ms);
    }
  }
  return known ? std::optional(std::move(kept)) : std::nullopt;
}

result<> read_if_named(const word& w, std::string_view name, std::uint64_t& out) {
  if (w.name != name) return {};
  TRY_LET(out, read_number(w.value, name));
  return {};
}

}  // namespace

result<promise> parse_promise(std::string_view name) {
  promise found{};
  if (choose(promises, name, found)) return found;
  return fail(errc::invalid, "must be fast, durable or replicated");
}

std::string format(const greeting& g) {
  std::string out(greeting_begin.substr(0, greeting_begin.size() - 1));
  if (g.ack != promise::of_the_port) put_word(out, "ack", name_of(promises, g.ack));
  put_word(out, "enc", name_of(encodings, g.enc));
  if (g.wants_updates) put_word(out, "updates", 1);
  if (g.has_labels) put_word(out, "labels", 1);
  if (!g.token.empty()) put_word(out, "token", g.token);
  if (g.enc == encoding::lines) put_origin(out, g.from);
  return out + '\n';
}

result<greeting> parse_greeting(std::string_view line) {
  if (!line.starts_with(greeting_begin)) {
    return fail(errc::invalid, "a session must begin with 'OKLOG/2 '");
  }
  TRY_LET(const std::vector<word> words, read_words(line.substr(greeting_begin.size())));
  greeting g;
  for (const word& w : words) {
    if (w.name == "ack" && !choose(promises, w.value, g.ack)) {
      return fail(errc::invalid, "ack must be fast, durable or replicated");
    }
    if (w.name == "enc" && w.value == "none")
      return fail(errc::invalid, std::string(probe_refusal));
    if (w.name == "enc" && !choose(encodings, w.value, g.enc)) {
      return fail(errc::invalid, "enc must be lines or blocks");
    }
    if (w.name == "token") g.token = w.value;
    if (w.name == "updates") g.wants_updates = w.value == "1";
    if (w.name == "labels") g.has_labels = w.value == "1";
  }
  TRY_LET(g.from, read_origin(words));
  return g;
}

std::string format(const welcome& w) {
  std::string out(welcome_begin);
  put_word(out, "window", w.window);
  put_word(out, "maxline", w.max_line);
  put_word(out, "time", w.time_ms);
  if (w.since_ms != 0) put_word(out, "since", w.since_ms);
  put_word(out, "node", format(w.node));
  put_word(out, "sessions", w.sessions);
  if (!w.cluster.empty()) put_word(out, "cluster", w.cluster);
  if (!w.topic.empty()) put_word(out, "topic", w.topic);
  if (w.dynamic_topics) put_word(out, "topics", "dynamic");
  if (w.hears_holdings) put_word(out, "held", 1);
  if (w.hears_losses) put_word(out, "losses", 1);
  if (w.sends_updates) put_word(out, "updates", 1);
  if (w.kept) put_kept(out, *w.kept);
  put_peers(out, w.ingesters);
  return out + '\n';
}

result<welcome> parse_welcome(std::string_view line) {
  if (take_until(line, ' ') != welcome_begin)
    return fail(errc::invalid, "expected a welcome message");
  TRY_LET(const std::vector<word> words, read_words(line));
  welcome w;
  TRY_LET(w.kept, read_kept(words));
  std::string tls;
  for (const word& one : words) {
    TRY(read_if_named(one, "window", w.window));
    TRY(read_if_named(one, "maxline", w.max_line));
    TRY(read_if_named(one, "time", w.time_ms));
    TRY(read_if_named(one, "since", w.since_ms));
    TRY(read_if_named(one, "sessions", w.sessions));
    if (one.name == "node") {
      TRY_LET(w.node, parse_ulid(one.value));
    } else if (one.name == "cluster") {
      w.cluster = one.value;
    } else if (one.name == "topic") {
      w.topic = one.value;
    } else if (one.name == "topics") {
      w.dynamic_topics = one.value == "dynamic";
    } else if (one.name == "held") {
      w.hears_holdings = one.value == "1";
    } else if (one.name == "losses") {
      w.hears_losses = one.value == "1";
    } else if (one.name == "updates") {
      w.sends_updates = one.value == "1";
    } else if (one.name == "ingesters") {
      TRY_LET(w.ingesters, read_peers(one.value));
    } else if (one.name == "tls") {
      tls = one.value;
    }
  }
  for (std::size_t i = 0; i < std::min(tls.size(), w.ingesters.size()); ++i) {
    w.ingesters[i].tls = tls[i] == '1';
  }
  return w;
}

std::string format(const announcement& a) {
  std::string out(stream_begin);
  out += ' ' + std::to_string(a.stream);
  put_origin(out, a.from);
  ASSERT(out.size() < line_bytes_max, "labels within their limits");
  return out + '\n';
}

result<announcement> parse_announcement(std::string_view line) {
  if (take_until(line, ' ') != stream_begin) return fail(errc::invalid, "expected STREAM");
  announcement a;
  TRY_LET(a.stream, read_number(take_until(line, ' '), "a stream ID"));
  if (a.stream > ulid::stream_max) return fail(errc::invalid, "a stream ID must fit in 40 bits");
  TRY_LET(const std::vector<word> words, read_words(line));
  TRY_LET(a.from, read_origin(words));
  if (a.from.topic.empty()) return fail(errc::invalid, "a stream must have a topic");
  return a;
}

}  // namespace oklog::session
