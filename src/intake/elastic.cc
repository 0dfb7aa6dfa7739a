#include "oklog/intake/elastic.h"

#include <array>
#include <map>
#include <optional>

#include "intake/date_fields.h"
#include "intake/document_origin.h"
#include "intake/json_body.h"
#include "intake/visitor_host.h"
#include "oklog/base/text.h"
#include "oklog/query/json_line.h"

namespace oklog::intake {
namespace {

// The fields in which shippers put the time and host, most reliable first. The names are those of
// Elastic and compatible shippers, then rsyslog, Vector, bunyan and pino, syslog-ng, and the
// journal.
constexpr std::array<std::string_view, 4> time_names{"@timestamp", "timereported", "timestamp",
                                                     "time"};
constexpr std::array<std::string_view, 8> host_names{
    "host.name", "host.hostname", "host", "fromhost", "hostname", "HOST", "_HOSTNAME", "HOSTNAME"};

template <std::size_t N>
std::size_t rank_of(const std::array<std::string_view, N>& names, std::string_view name) {
  std::size_t rank = 0;
  while (rank < N && names[rank] != name) ++rank;
  return rank;
}

// Beyond this many streams in one request, further origins are not added.
constexpr std::size_t origin_streams_max = 4096;

class document_taker {
 public:
  explicit document_taker(delivery& to) : to_(to) {}

  // Returns an error message, or an empty string if the document was added.
  std::string take(std::string_view text, std::string_view index, std::string_view id) {
    if (const auto read = json_.read(text); !read) {
      to_.refuse(read.error().what);
      return read.error().what;
    }
    look_up();
    // A ULID indicates another oklog cluster, which may resend the document from any node.
    const bool any_sender = id.size() == ulid::text_size && parse_ulid(id);
    const bool has_origin =
        !any_sender && to_.may_have_origin(ns_) && streams_.size() < origin_streams_max;
    to_.go_on_in(stream_of(index, any_sender, has_origin ? find_origin(json_) : stated_origin()));
    to_.add(text, ns_, id);
    return {};
  }

 private:
  void look_up() {
    ns_ = 0;
    host_ = {};
    bool ambiguous = false;
    std::size_t time_rank = time_names.size();
    std::size_t host_rank = host_names.size();
    const json_body::range all = json_.all();
    for (std::size_t n = all.first; n < all.end; n = json_.next(n)) {
      const std::string_view name = json_.name(n);
      if (const std::size_t rank = rank_of(time_names, name); rank < time_rank) {
        const auto ns = parse_stated_time(json_.value(n));
        ambiguous = ambiguous || (!ns && is_ambiguous_date(json_.value(n)));
        if (!ns) continue;
        ns_ = *ns;
        time_rank = rank;
      } else if (const std::size_t at = rank_of(host_names, name); at < host_rank) {
        const std::string_view host = host_in(n);
        if (host.empty() || host == "-") continue;
        if (name == "host" && json_[n].kind == json_kind::text && is_visitor(host, json_)) continue;
        if (name == "HOSTNAME" && !json_.find(all, "MESSAGE")) continue;  // Not a journal entry.
        host_ = host;
        host_rank = at;
      }
    }
    if (ambiguous && ns_ == 0) to_.count_unusable_date();
  }

  // "web1", or {"name":"web1"}.
  std::string_view host_in(std::size_t node) {
    if (json_[node].kind == json_kind::text) return json_.value(node);
    if (json_[node].kind != json_kind::object) return {};
    const json_body::range inside = json_.inside(node);
    const std::string_view name = json_.text(inside, "name").value_or("");
    return name.empty() ? json_.text(inside, "hostname").value_or("") : name;
  }

  // Streams are cached, because documents from several hosts are often interleaved.
  std::uint32_t stream_of(std::string_view index, bool any_sender, const stated_origin& origin) {
    place_.assign(index).append(1, any_sender ? '\1' : '\0').append(host_);
    place_.append(1, '\0').append(origin.path).append(1, '\0').append(origin.service);
    const auto known = streams_.find(place_);
    if (known != streams_.end()) return known->second;
    std::vector<label> labels;
    if (!index.empty()) labels.push_back({"index", std::string(index)});
    // An empty host overrides the default, which is the sender's address.
    if (!host_.empty() || any_sender) {
      labels.push_back({std::string(host_label), std::string(host_)});
    }
    const std::uint32_t stream = to_.open_stream(std::move(labels), complete_origin(origin));
    streams_.emplace(place_, stream);
    return stream;
  }

  delivery& to_;
  json_body json_;
  std::uint64_t ns_ = 0;
  std::string_view host_;
  std::string place_;                             // The cache key, made of index, host and origin.
  std::map<std::string, std::uint32_t> streams_;  // Keyed like `place_`.
};

enum class bulk_operation { index, create, update, remove };
constexpr std::array<std::string_view, 4> bulk_operations{"index", "create", "update", "delete"};

// The action line that precedes a document in a _bulk request.
struct action {
  bulk_operation what = bulk_operation::index;
  std::string index;
  std::string id;    // May be empty.
  std::string item;  // The response item's prefix: {"index":{"_index":"logs","_id":"7"
};

class bulk_reader {
 public:
  bulk_reader(std::string_view body, std::string_view index, delivery& to, std::string& items)
      : rest_(body), index_(index), to_(to), taker_(to), items_(items) {}

  result<> run() {
    if (rest_.empty()) return fail(errc::invalid, "request body is required");
    if (!rest_.ends_with('\n')) {
      return fail(errc::invalid, "The bulk request must be terminated by a newline [\\n]");
    }
    while (!rest_.empty() && !to_.too_many_faults()) {
      const std::string_view line = next_line();
      if (line.empty()) continue;
      TRY(read_action(line));
      if (action_.what == bulk_operation::remove) {
        refuse_operation();
      } else if (rest_.empty()) {
        const std::string missing = "the document is missing";
        to_.refuse(missing);
        add_error_item("illegal_argument_exception", missing);
      } else {
        take_document(next_line());
      }
    }
    if (to_.entries() == 0) return fail(errc::invalid, "Validation Failed: 1: no requests added;");
    return {};
  }

 private:
  std::string_view next_line() {
    std::string_view line = take_until(rest_, '\n');
    if (line.ends_with('\r')) line.remove_suffix(1);
    ++line_;
    return line;
  }

  error malformed(std::string_view why) const {
    return {errc::invalid,
            "Malformed action/metadata line [" + std::to_string(line_) + "], " + std::string(why)};
  }

  // The result is cached, because most action lines are identical to the previous one.
  result<> read_action(std::string_view line) {
    if (line == last_action_) return {};
    last_action_ = {};
    if (const auto read = json_.read(line); !read) return malformed(read.error().what);
    std::size_t what = bulk_operations.size();
    std::size_t node = 0;
    const json_body::range all = json_.all();
    for (std::size_t n = all.first; n < all.end && what == bulk_operations.size();
         n = json_.next(n)) {
      what = rank_of(bulk_operations, json_.name(n));
      node = n;
    }
    if (what == bulk_operations.size()) {
      return malformed("expected field [create], [delete], [index] or [update]");
    }
    if (json_[node].kind != json_kind::object) return malformed("expected START_OBJECT");
    const json_body::range inside = json_.inside(node);
    action_.what = static_cast<bulk_operation>(what);
    action_.index = json_.text(inside, "_index").value_or(index_);
    action_.id = json_.text(inside, "_id").value_or("");
    begin_item();
    last_action_ = line;
    return {};
  }

  void begin_item() {
    std::string& item = action_.item;
    item = "{\"";
    item += bulk_operations[static_cast<std::size_t>(action_.what)];
    item += "\":{\"_index\":";
    append_json_text(item, action_.index);
    if (action_.id.empty()) return;
    item += ",\"_id\":";
    append_json_text(item, action_.id);
  }

  void take_document(std::string_view text) {
    if (action_.what == bulk_operation::update) {
      refuse_operation();
      return;
    }
    const std::string why = taker_.take(text, action_.index, action_.id);
    if (!why.empty()) {
      add_error_item("document_parsing_exception", "failed to parse: " + why);
      return;
    }
    add_item(",\"result\":\"created\",\"status\":201}}");
  }

  void refuse_operation() {
    const std::string why = "oklog is append-only, so documents cannot be updated or deleted";
    to_.refuse(why);
    add_error_item("illegal_argument_exception", why);
  }

  void add_error_item(std::string_view type, std::string_view why) {
    std::string rest = ",\"status\":400,\"error\":{\"type\":\"";
    rest += type;
    rest += "\",\"reason\":";
    append_json_text(rest, why);
    add_item(rest + "}}}");
  }

  void add_item(std::string_view rest) {
    if (!items_.empty()) items_ += ',';
    items_ += action_.item;
    items_ += rest;
  }

  std::string_view rest_;
  std::string_view index_;
  delivery& to_;
  document_taker taker_;
  std::string& items_;
  json_body json_;  // Parses the action lines.
  action action_;
  std::string_view last_action_;  // The source line of `action_`, or empty if it was invalid.
  std::uint64_t line_ = 0;
};

}  // namespace

result<> decode_bulk(std::string_view body, std::string_view index, delivery& to,
                     std::string& items) {
  return bulk_reader(body, index, to, items).run();
}

result<> decode_document(std::string_view body, std::string_view index, std::string_view id,
                         delivery& to) {
  const std::string why = document_taker(to).take(body, index, id);
  if (why.empty()) return {};
  return fail(errc::invalid, "failed to parse: " + why);
}

bool is_index_definition(std::string_view body) {
  // Old Elasticsearch versions also accept settings at the top level.
  constexpr std::array<std::string_view, 7> names{
      "settings", "mappings",         "aliases",           "index",
      "analysis", "number_of_shards", "number_of_replicas"};
  if (trim(body).empty()) return true;
  json_body json;
  if (!json.read(body)) return false;
  for (std::size_t n = 0; n < json.all().end; n = json.next(n)) {
    const std::string_view name = json.name(n);
    if (rank_of(names, name) == names.size() && !name.starts_with("index.")) return false;
  }
  return true;
}

}  // namespace oklog::intake
