#include "oklog/intake/gelf.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "intake/claimed_labels.h"
#include "intake/date_fields.h"
#include "intake/json_body.h"
#include "intake/json_documents.h"
#include "intake/visitor_host.h"
#include "oklog/base/text.h"
#include "oklog/base/time.h"
#include "oklog/base/utf16.h"
#include "oklog/intake/frames.h"
#include "oklog/intake/logfmt.h"
#include "oklog/intake/unpack.h"
#include "oklog/query/level.h"

namespace oklog::intake {

// Reassembles GELF messages that are longer than a datagram. Their chunks may arrive in any order.
class gelf_parts {
 public:
  static constexpr duration patience = std::chrono::seconds(5);  // The same as in Graylog.
  // The limit for all incomplete messages together.
  static constexpr std::size_t bytes_max = std::size_t{32} * 1024 * 1024;

  static bool is_part(std::string_view datagram);
  // Returns the message if this was its last missing chunk. REQUIRES: is_part(datagram).
  std::optional<std::string> add(std::string_view peer, std::string_view datagram, wall_time now);
  // Returns the number of incomplete messages that were discarded since the last call.
  std::uint64_t take_lost();
  // Drops the expired messages of `peer`, or those of all senders if `peer` is empty.
  void give_up_old(wall_time now, std::string_view peer = {});

 private:
  struct message {
    std::vector<std::optional<std::string>> parts;
    std::size_t missing = 0;
    std::size_t bytes = 0;
    wall_time begun{};
  };

  std::map<std::string, message> waiting_;  // Keyed by sender and message ID.
  std::size_t bytes_ = 0;
  std::uint64_t lost_ = 0;
};

namespace {

constexpr char zlib_begins = '\x78';

// Fields that describe the origin become labels, and the others are appended to the line.
struct gelf_member {
  std::string_view name;   // Without the "_" prefix of additional fields.
  std::string_view value;  // Objects and arrays are kept as raw JSON.
};

// Returns the label name for a Docker field, or an empty string if it should not become a label.
std::string_view container_label(std::string_view name) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> known{
      {{"container_name", "container"}, {"command", ""}, {"created", ""}, {"image_id", ""}}};
  for (const auto& [theirs, ours] : known) {
    if (name == theirs) return ours;
  }
  return name;
}

bool is_known(std::string_view name) {
  constexpr std::array<std::string_view, 6> names{"version",   "host",  "short_message",
                                                  "timestamp", "level", "full_message"};
  return std::find(names.begin(), names.end(), name) != names.end();
}

}  // namespace

struct gelf_reader::memory {
  gelf_parts parts;
  json_body json;
  std::string fields;

  delivery* to = nullptr;
  std::string peer;
  wall_time now{};

  void refuse_lost();
  void read_packed(std::string_view message);
  void read_object(std::string_view text);
  void add(std::string_view text);
};

gelf_reader::gelf_reader() : m_(std::make_unique<memory>()) {}
gelf_reader::~gelf_reader() = default;

void gelf_reader::begin(delivery& to, std::string_view peer, wall_time now) {
  m_->to = &to;
  m_->peer = peer;
  m_->now = now;
  m_->parts.give_up_old(now, peer);
  m_->refuse_lost();
}

void gelf_reader::memory::refuse_lost() {
  for (std::uint64_t lost = parts.take_lost(); lost > 0; --lost) {
    to->refuse("some chunks of a GELF message did not arrive");
  }
}

void gelf_reader::read(std::string_view message) {
  if (gelf_parts::is_part(message)) {
    const auto whole = m_->parts.add(m_->peer, message, m_->now);
    m_->refuse_lost();
    if (whole) m_->read_packed(*whole);
    return;
  }
  m_->read_packed(message);
}

result<> decode_gelf(std::string_view body, delivery& to) {
  gelf_reader reader;
  reader.begin(to, "", wall_time());
  body = trim(without_mark(body), std::string_view(" \t\r\n\0", 5));
  json_documents documents(body.size());
  std::vector<std::string_view> messages;
  do {
    const std::size_t size = documents.read(body, messages);
    if (size == 0) return fail(errc::invalid, "the body must consist of GELF messages in JSON");
    for (const std::string_view message : messages) reader.read(message);
    body.remove_prefix(size);
  } while (!body.empty());
  return {};
}

void gelf_reader::memory::read_packed(std::string_view message) {
  const std::string packing =
      message.starts_with(zlib_begins) ? "deflate" : packing_of("", message);
  if (packing.empty()) return read_object(message);
  const auto text = unpack(packing, message, frame_bytes_max);
  if (!text) return to->refuse(text.error().what);
  read_object(*text);
}

void gelf_reader::memory::read_object(std::string_view text) {
  text = trim_right(text, std::string_view("\r\n\0", 3));
  if (text.empty()) return to->skip();
  if (const auto read = json.read(text); !read) return to->refuse(read.error().what);
  const auto brief = json.text(json.all(), "short_message");
  const auto full = json.text(json.all(), "full_message").value_or("");
  if (!brief) return to->refuse("the GELF message has no short_message field");
  fields.clear();
  // The full message nearly always starts with the short one.
  const bool whole = full.starts_with(*brief);
  if (!whole && !full.empty()) append_field(fields, "full_message", full);
  add(whole ? full : *brief);
}

void gelf_reader::memory::add(std::string_view text) {
  const json_body::range all = json.all();
  const bool docker = json.find(all, "_container_id").has_value();
  std::vector<label> labels;
  if (const auto host = json.text(all, "host"); host && *host != "-") {
    if (is_visitor(*host, json)) {
      append_field(fields, host_label, *host);
    } else {
      claim_label(labels, host_label, *host);
    }
  }
  for (std::size_t n = all.first; n < all.end; n = json.next(n)) {
    gelf_member m{json.name(n), json.value(n)};
    if (is_known(m.name) || json[n].kind == json_kind::null) continue;
    if (json[n].holds_others()) m.value = json.written(n);
    if (m.name.starts_with('_')) m.name.remove_prefix(1);
    const std::string_view name = docker ? container_label(m.name) : m.name;
    if (m.name == "facility") {
      claim_label(labels, source_label, m.value);
    } else if (!docker) {
      append_field(fields, name, m.value);
    } else if (!name.empty()) {
      claim_label(labels, name, m.value);
    }
  }
  claim_known_as(labels, source_label, {"container"});
  const std::string_view level = json.text(all, "level").value_or("");
  const bool digit = level.size() == 1 && level[0] >= '0' && level[0] <= '7';
  if (digit) {
    append_sent_level(fields, text, level_of_syslog(static_cast<unsigned>(level[0] - '0')), docker);
  }
  to->set_labels(std::move(labels));
  const std::uint64_t ns = entry_time(json.text(all, "timestamp").value_or(""), *to);
  to->add(with_fields(text, fields), ns);
}

namespace {

// A chunk's header has two magic bytes, an 8-byte message ID, the chunk's index and the count.
constexpr std::string_view part_mark = "\x1e\x0f";
constexpr std::size_t number_bytes = 8;
constexpr std::size_t part_head_bytes = 12;
constexpr std::size_t parts_max = 128;

}  // namespace

bool gelf_parts::is_part(std::string_view datagram) {
  return datagram.starts_with(part_mark);
}

std::uint64_t gelf_parts::take_lost() {
  return std::exchange(lost_, 0);
}

// Drops expired messages, and then the oldest messages until memory use is within the limit.
void gelf_parts::give_up_old(wall_time now, std::string_view peer) {
  const auto forget = [this](auto at) {
    bytes_ -= at->second.bytes;
    ++lost_;
    return waiting_.erase(at);
  };
  const std::string prefix = peer.empty() ? "" : std::string(peer) + ' ';
  auto it = waiting_.lower_bound(prefix);
  while (it != waiting_.end() && it->first.starts_with(prefix)) {
    it = now - it->second.begun > patience ? forget(it) : std::next(it);
  }
  while (bytes_ > bytes_max && !waiting_.empty()) {
    forget(std::min_element(waiting_.begin(), waiting_.end(), [](const auto& a, const auto& b) {
      return a.second.begun < b.second.begun;
    }));
  }
}

std::optional<std::string> gelf_parts::add(std::string_view peer, std::string_view datagram,
                                           wall_time now) {
  const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(datagram[at]); };
  const bool whole_head = datagram.size() >= part_head_bytes;
  const std::size_t place = whole_head ? byte(part_head_bytes - 2) : 0;
  const std::size_t count = whole_head ? byte(part_head_bytes - 1) : 0;
  if (count == 0 || count > parts_max || place >= count) {
    ++lost_;
    return std::nullopt;
  }
  std::string key(peer);
  key.append(" ").append(datagram.substr(part_mark.size(), number_bytes));
  const auto [found, added] = waiting_.try_emplace(std::move(key));
  message& m = found->second;
  if (added) {
    m.parts.resize(count);
    m.missing = count;
    m.begun = now;
  }
  if (place >= m.parts.size() || m.parts[place]) return std::nullopt;  // A duplicate chunk.
  const std::string_view text = datagram.substr(part_head_bytes);
  m.parts[place].emplace(text);
  m.bytes += text.size();
  bytes_ += text.size();
  if (--m.missing > 0) {
    if (added || bytes_ > bytes_max) give_up_old(now);
    return std::nullopt;
  }
  std::string whole;
  whole.reserve(m.bytes);
  for (const auto& part : m.parts) whole += *part;
  bytes_ -= m.bytes;
  waiting_.erase(found);
  return whole;
}

}  // namespace oklog::intake
