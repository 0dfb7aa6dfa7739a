#include "testing/history/transfers.h"

#include <algorithm>

#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/entry.h"
#include "testing/history/answers.h"
#include "testing/history/disk_judge.h"
#include "testing/history/erasure_judge.h"
#include "testing/history/load.h"
#include "testing/history/trouble.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr std::uint16_t hook_port = 80;
constexpr std::uint64_t hook_body_max = std::uint64_t{64} << 20;
constexpr duration hook_reply_wait = 20s;
constexpr duration hook_request_time = 10s;  // A request that began this long ago may still arrive.
constexpr const char* all_records =
    "/store/query?from=00000000000000000000000000&to=7ZZZZZZZZZZZZZZZZZZZZZZZZZ";

}  // namespace

transfers::transfers(sim::world& world, fleet& nodes, const plan& p, ledger& book,
                     const erasure_judge& erasures, const trouble& faults,
                     std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      plan_(p),
      book_(book),
      erasures_(erasures),
      faults_(faults),
      wrong_(std::move(wrong)),
      random_(p.seed ^ 0x686f6f6b),
      metrics_(registry_) {
  const std::string words[] = {"", load::word(p.seed), load::word(p.seed + 1)};
  for (unsigned i = 0; i < p.standing; ++i) {
    auto q = std::make_unique<standing_query>();
    q->name = "out" + std::to_string(i);
    q->word = words[i % std::size(words)];
    standing_query* const to = q.get();
    queries_.push_back(std::move(q));
    routes_
        .add(http::route(
            http::method::post, "/" + to->name, http::scope::open,
            [this, to](const http::request& r, http::responder& out) { return take(*to, r, out); }))
        .body_bytes_max = hook_body_max;
  }
  if (queries_.empty()) {
    why_not_.clear();
  } else {
    host_ = &world.add_host("hook");
  }
}

env::awaitable<void> transfers::serve() {
  if (queries_.empty()) co_return;
  auto listener = host_->env().net.listen({"0.0.0.0", hook_port});
  ASSERT(listener.has_value(), "the webhook has a port");
  http::server server(host_->env(), **listener, routes_, limits_, metrics_);
  co_await server.run();
}

std::optional<std::size_t> transfers::some_node() {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.serves(i)) all.push_back(i);
  }
  if (all.empty()) return std::nullopt;
  return all[random_.below(all.size())];
}

env::awaitable<void> transfers::write_documents() {
  for (std::size_t i = 0; i < queries_.size();) {
    co_await world_.loop().sleep(1s);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const standing_query& q = *queries_[i];
    const auto node = some_node();
    if (!node) continue;
    json document;
    document["question"] = q.word.empty() ? "" : "q=" + q.word;
    document["from"] = "1970-01-01T00:00:00Z";
    document["to"] = "http://hook/" + q.name;
    http::client_request what;
    what.method = http::method::put;
    what.url = nodes_.url(*node, "/documents/transfer/" + q.name);
    what.headers = {{"If-None-Match", "*"}, {"Content-Type", "application/json"}};
    what.body = document.dump();
    const reply r = co_await nodes_.ask(std::move(what), hook_reply_wait);
    if (r.status == 400) wrong_("a standing query is refused: " + r.body);
    // A 409 means that an earlier attempt succeeded but its response was lost.
    if (r.status == 200 || r.status == 409) ++i;
  }
}

void transfers::note_sender(standing_query& q, const std::string& who) {
  if (!q.sender.empty() && q.sender != who) ++figures_.moves;
  q.sender = who;
}

env::awaitable<result<>> transfers::take(standing_query& q, const http::request& r,
                                         http::responder& out) {
  note_sender(q, out.client().ip);
  const std::uint64_t mood = healed_ ? 100 : random_.below(100);
  if (mood < 4) co_return fail(errc::unavailable, "not now");
  if (mood < 8) co_await world_.loop().sleep(std::chrono::milliseconds(random_.below(5000)));
  const bool answered = mood != 8 || plan_.calm;
  const auto noted = note(q, r.body, answered);
  if (!noted) wrong_("standing query " + q.name + ": " + noted.error().what);
  if (!answered) {
    out.abort();
    co_return result<>{};
  }
  co_return co_await out.send(200, "");
}

result<> transfers::note(standing_query& q, std::string_view body, bool answered) {
  while (!body.empty()) {
    const auto record = parse_json(take_until(body, '\n'));
    if (!record.is_object()) return fail(errc::corruption, "it gave something else than records");
    const auto id = parse_ulid(record.value("ulid", ""));
    if (!id) return fail(errc::corruption, "it gave a record without an id");
    TRY(note_record(q, *id, record.value("line", ""), answered));
  }
  return {};
}

result<> transfers::note_record(standing_query& q, const ulid& id, std::string_view text,
                                bool answered) {
  TRY_LET(const std::uint64_t number, book_.identify(text));
  // A line gets a new ID each time it is ingested, but a repeated delivery keeps the same ID.
  TRY(book_.seen(number, id));
  const std::string shown = "\"" + std::string(text.substr(0, 40)) + "\"";
  if (text.find(q.word) == text.npos) return fail(errc::corruption, shown + " does not match");
  TRY(check_not_erased(q, id, text));
  ++figures_.given;
  const bool excused = q.unsaid.erase(id) > 0;
  if (!answered) q.unsaid.insert(id);
  if (q.taken.insert(id).second) return {};
  ++figures_.again;
  if (plan_.calm && !excused) {
    return fail(errc::corruption, "in a healthy cluster it gave " + shown + " twice");
  }
  return {};
}

// An output must not send a line once its node has the erasure, even if it read the line earlier.
result<> transfers::check_not_erased(const standing_query& q, const ulid& id,
                                     std::string_view text) const {
  const duration begun = world_.elapsed() - hook_request_time;
  answer_claim sender;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.host(i).ip() == q.sender) sender.knew = erasures_.known_to(i, begun);
  }
  return check_hidden(sender, begun, {{id, text}}, book_);
}

void transfers::begin_again() {
  ++looks_;
  if (!queries_.empty()) why_not_ = "nobody has looked yet";
}

// An output cannot know whether a lost disk had its position, so it reports the earlier period
// instead of sending it again. The report is remembered, because its own disk may be lost later.
void transfers::note_lost_positions() {
  if (faults_.lost_members().empty()) return;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const auto text = nodes_.host(i).stored().contents(store_dir + "/losses.json");
    const json saved = parse_json(text.value_or(""));
    for (const json& item : list_in(saved, "losses")) {
      loss::entry entry;
      if (!loss::read_entry(item, entry) || entry.code != "output_position_lost") continue;
      for (const auto& q : queries_) {
        if (q->name == entry.subject) q->missed_before = std::max(q->missed_before, entry.to);
      }
    }
  }
}

env::awaitable<void> transfers::look_for_ever(duration every) {
  while (!queries_.empty()) {
    co_await world_.loop().sleep(every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    note_lost_positions();
    if (!healed_ || why_not_.empty()) continue;
    const std::uint64_t look_number = looks_;
    std::string found = co_await look();
    if (look_number == looks_) why_not_ = std::move(found);
  }
}

env::awaitable<std::string> transfers::look() {
  std::optional<std::size_t> store;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (cluster::has_store(nodes_.role(i)) && nodes_.serves(i)) store = i;
  }
  if (!store) co_return "no store runs";
  const reply r =
      co_await nodes_.ask(http::method::get, nodes_.url(*store, all_records), hook_reply_wait);
  const auto lines = read_lines(r.body);
  if (r.status != 200 || !lines) co_return "no answer that could be compared";
  for (const answer_line& l : *lines) {
    if (!book_.identify(l.text)) continue;  // Skip audit records.
    for (const auto& q : queries_) {
      if (l.text.find(q->word) == l.text.npos || q->taken.contains(l.id)) continue;
      if (from_unix_ms(static_cast<std::int64_t>(l.id.ms())) < q->missed_before) continue;
      co_return q->name + " has not given " + format(l.id) + " \"" +
          std::string(l.text.substr(0, 40)) + "\"";
    }
  }
  co_return "";
}

}  // namespace oklog::history
