#include "testing/history/questions.h"

#include "oklog/base/json.h"
#include "oklog/query/query.h"
#include "testing/history/late_lines.h"
#include "testing/history/load.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration answer_wait = 90s;

std::string trailer(const reply& r, std::string_view name) {
  return std::string(http::find(r.trailers, name).value_or(""));
}

// With the end that `to` says, where it says something.
std::string parameters(const question& q, std::string_view to = {}) {
  std::string p = "from=" + format(q.from) + "&to=" + (to.empty() ? format(q.to) : std::string(to));
  if (q.descending) p += "&order=desc";
  if (q.limit != ~0ULL) p += "&limit=" + std::to_string(q.limit);
  return p + q.choice();
}

std::string numbered(std::uint64_t line) {
  std::string digits = std::to_string(line);
  return std::string(7 - std::min<std::size_t>(7, digits.size()), '0') + digits;
}

}  // namespace

reply with_summary(reply r, const json& summary) {
  r.trailers = {{"X-Oklog-Coverage", text_in(summary, "coverage")},
                {"X-Oklog-Summary", summary.dump()}};
  return r;
}

void answer_figures::add(const answer_figures& other) {
  asked += other.asked;
  full += other.full;
  degraded += other.degraded;
  partial += other.partial;
  none += other.none;
  streams += other.streams;
  records += other.records;
  from_bucket += other.from_bucket;
}

questions::questions(sim::world& world, fleet& nodes, disk_judge& disks, const plan& p,
                     ledger& book, keep_times& times, std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      disks_(disks),
      plan_(p),
      book_(book),
      times_(times),
      wrong_(std::move(wrong)),
      random_(p.seed ^ 0x71756572),
      begun_(nodes.now()) {}

// From an hour to a week, up to 20 days ago; often for one line, which filters and weeks find.
void questions::draw_old_range(question& q) {
  const auto from = static_cast<std::uint64_t>(unix_ms(nodes_.now())) - random_.below(20 * day_ms);
  q.from = ulid::lowest(from);
  q.to = ulid::highest(from + random_.below(2 * window_ms << random_.below(8)));
  if (book_.size() > 0 && random_.chance(1, 4)) q.needle = numbered(random_.below(book_.size()));
}

question questions::draw_question() {
  question q;
  if (random_.chance(1, 3)) {
    const auto now =
        static_cast<std::uint64_t>(unix_ms(nodes_.person().clock.now()) + plan_.wall_begins / 1ms);
    const std::uint64_t back = random_.below(240'000);
    const bool about_late = plan_.late && random_.chance(1, 2);
    const std::uint64_t days = about_late ? 1 + random_.below(late_days_max) : 0;
    q.from = ulid::lowest(now - days * day_ms - back);
    q.to = ulid::highest(now - days * day_ms - random_.below(back + 1));
  }
  if (plan_.keeps && random_.chance(1, 2)) draw_old_range(q);
  q.descending = random_.chance(1, 3);
  if (random_.chance(1, 4)) q.limit = 1 + random_.below(40);
  if (plan_.topics && random_.chance(1, 4)) q.topic = "t" + std::to_string(random_.below(3));
  if (random_.chance(1, 4)) q.needle = load::word(random_.next());
  if ((plan_.columns || plan_.erases || plan_.log_formats) && random_.chance(1, 3)) {
    q.field = "user";
    q.needle = "u-" + load::word(random_.next());
  }
  // Damage may make labels unknown (rule K28).
  const bool labelled = plan_.services && !plan_.has(fault::flip) && !plan_.has(fault::flip_queue);
  if (labelled && random_.chance(1, 3)) q.host = late_lines::host(random_.next());
  return q;
}

answer_claim questions::claim_of(std::size_t node, duration asked, const reply& r) {
  ++figures_.asked;
  answer_claim says;
  says.knew = disks_.erasures().known_to(node, asked);
  const std::string coverage = trailer(r, "X-Oklog-Coverage");
  if (r.status != 200 || coverage.empty()) {
    ++figures_.none;
    return says;
  }
  if (coverage == "partial") {
    ++figures_.partial;
    says.coverage = claim::partial;
    return says;
  }
  ++(coverage == "full" ? figures_.full : figures_.degraded);
  says.coverage = claim::complete;
  const auto summary = parse_json(trailer(r, "X-Oklog-Summary"));
  if (summary.is_object() && summary.contains("since")) {
    const auto since = parse_rfc3339(summary["since"].get<std::string>());
    if (since) says.since_ms = unix_ms(*since);
  }
  check_since(says, summary);
  for (const json& gap : list_in(summary, "missing_details")) {
    if (text_in(gap, "kind") != "ingester_unreachable") continue;
    const std::string address = text_in(gap, "address");  // A long trailer omits it.
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      if (address.empty() || address == nodes_.host(i).ip() + ":7650") says.unreachable.insert(i);
    }
  }
  // The name of a drop rule excuses no line that the rule does not select.
  for (const auto& sentence : member_in(summary, "given_up"))
    says.gives_up = says.gives_up || sentence.dump().find("drop rule") == std::string::npos;
  return says;
}

// Nothing is too old before its time is over, by whatever clock.
void questions::check_since(answer_claim& says, const json& summary) {
  std::int64_t latest_ms = unix_ms(disks_.newest_clock() - plan_.settings.st.log.retention.retain);
  if (plan_.keeps) {
    latest_ms = says.kept_from_ms[unruled_topic] = times_.of(unruled_topic).gone;
    for (const std::string& topic : ruled_topics) {
      latest_ms = std::max(latest_ms, says.kept_from_ms[topic] = times_.of(topic).gone);
    }
  }
  if (plan_.bucket) {
    // A bucket begins with its first day list. A node that has not listed it yet promises only what
    // is on the disks since the cluster began. Either way no line may be missing before its time.
    const bool disks_only = text_in(summary, "since") == text_in(summary, "on_disks_since");
    const wall_time first_day = std::chrono::floor<std::chrono::days>(begun_);
    const wall_time birth = std::max(begun_, disks_.objects().birth());  // time may have leapt
    latest_ms = std::max(latest_ms, unix_ms(disks_only ? birth + 5min : first_day));
  }
  if (says.since_ms <= latest_ms) return;
  wrong_("an answer leaves out what is not too old: " + summary.dump());
}

void questions::note_bucket(const question& q, const reply& r) {
  if (!plan_.bucket) return;
  const bool asked = parse_json(trailer(r, "X-Oklog-Summary")).contains("bucket");
  const bool recent = static_cast<std::int64_t>(q.from.ms()) >= times_.recent_from_ms();
  // What is recent depends on the node's clock, and on what it has adopted.
  if (asked && recent && !plan_.fire && !plan_.has(fault::clock_ahead)) {
    wrong_("B7: a question about recent lines went to the bucket: " + parameters(q));
  }
  const auto lines = read_lines(r.body);
  const auto moved = [this](const answer_line& l) { return disks_.only_in_bucket(l.id); };
  if (lines && std::ranges::any_of(*lines, moved)) ++figures_.from_bucket;
}

env::awaitable<std::string> questions::ask_recent(std::size_t node) {
  question q;
  q.from = ulid::lowest(static_cast<std::uint64_t>(times_.recent_from_ms()));
  const duration asked = begin();
  const std::string target = "/store/query?" + parameters(q);
  // Too short for waiting for a bucket that is silent.
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(node, target), 2s);
  if (r.status != 200) co_return "no answer";
  judge(node, target, r, check_answer(q, claim_of(node, asked, r), asked, r.body, book_));
  note_bucket(q, r);
  if (trailer(r, "X-Oklog-Coverage") == "full") co_return "";
  // Clocks that differ by minutes make the last day partial, with or without a bucket.
  const std::string summary = trailer(r, "X-Oklog-Summary");
  const std::vector<std::string> missing = texts_in(parse_json(summary), "missing");
  const auto of_clocks = [](const std::string& s) { return s.find(": its clock is ") != s.npos; };
  if (!plan_.skews.empty() && !missing.empty() && std::ranges::all_of(missing, of_clocks)) {
    co_return "";
  }
  co_return summary;
}

// What is owed by now: who was unheard of may be known to all.
duration questions::begin() {
  const duration now = world_.elapsed();
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (book_.has_unheard(i) && !nodes_.gone(i) && disks_.heard(i)) book_.heard(i, now);
  }
  return now;
}

void questions::judge(std::size_t node, const std::string& target, const reply& r,
                      const result<>& verdict) {
  world_.trace(target + " " + std::to_string(r.body.size()));
  const std::string_view header = http::find(r.headers, "X-Oklog-Coverage").value_or("");
  const result<> outcome =
      verdict ? check_coverage_order(header, trailer(r, "X-Oklog-Coverage")) : verdict;
  if (outcome) return;
  wrong_("R10: n" + std::to_string(node) + " was asked " + target + " and answered " +
         trailer(r, "X-Oklog-Coverage") + ": " + outcome.error().what +
         "; its summary: " + trailer(r, "X-Oklog-Summary"));
}

// Clocks may be ahead of the one who is asked, also when it answers.
bool questions::now_is_everything(std::size_t node) {
  wall_time now = nodes_.host(node).env().clock.now();
  // A node whose clock is far ahead goes by the others' clocks.
  if (plan_.keeps && now > nodes_.now() + 24h) now = nodes_.now();
  return disks_.newest_clock() <= now + std::chrono::milliseconds(clock_skew_max_ms);
}

env::awaitable<void> questions::ask_lines(std::size_t node, question q) {
  const duration asked = begin();
  const bool ends_now = q.to == ulid_max && figures_.asked % 3 == 0;
  const bool all = now_is_everything(node);
  const std::string target = "/store/query?" + parameters(q, ends_now ? "now" : "");
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(node, target), answer_wait);
  answer_claim says = claim_of(node, asked, r);
  if (r.status != 200) co_return;
  if (ends_now && !(all && now_is_everything(node))) says.coverage = claim::partial;
  judge(node, target, r, check_answer(q, says, asked, r.body, book_));
  note_bucket(q, r);
}

env::awaitable<void> questions::ask_count(std::size_t node, question q) {
  q.limit = ~0ULL;
  const duration asked = begin();
  const std::string target = "/store/query?count=1&" + parameters(q);
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(node, target), answer_wait);
  const answer_claim says = claim_of(node, asked, r);
  if (r.status != 200) co_return;
  const std::uint64_t count = std::strtoull(r.body.c_str(), nullptr, 10);
  judge(node, target, r, check_count(q, says, asked, count, book_));
}

env::awaitable<void> questions::ask_histogram(std::size_t node, question q) {
  q.limit = ~0ULL;
  q.descending = false;
  const duration asked = begin();
  const std::string target = "/store/histogram?buckets=7&" + parameters(q);
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(node, target), answer_wait);
  const auto body = parse_json(r.body);
  if (r.status != 200 || !body.is_object() || !body.contains("answer")) {
    ++figures_.asked;
    ++figures_.none;
    co_return;
  }
  const reply as_query = with_summary(r, body["answer"]);
  const answer_claim says = claim_of(node, asked, as_query);
  const auto total = body.value("total", std::uint64_t{0});
  judge(node, target, as_query, check_count(q, says, asked, total, book_));
}

env::awaitable<void> questions::ask_context(std::size_t node) {
  if (book_.size() == 0) co_return;
  const std::uint64_t line = random_.below(book_.size());
  if (book_[line].times_sent != 1) co_return;
  const duration asked = begin();
  const std::string target =
      "/store/query?before=1&after=1&q=" + numbered(line) + "&" + parameters(question{});
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(node, target), answer_wait);
  answer_claim says = claim_of(node, asked, r);
  if (r.status != 200) co_return;
  // With a small limit on blocks, even a complete result may lack the line's neighbours.
  if (plan_.settings.st.context_blocks_max < context_blocks_max) says.coverage = claim::partial;
  const auto lines = read_lines(r.body);
  const result<> verdict =
      lines ? check_context(says, asked, line, *lines, book_) : result<>(lines.error());
  judge(node, target, r, verdict);
}

env::awaitable<void> questions::ask_one() {
  const auto node = nodes_.some_store(random_);
  if (!node) co_return;
  const std::uint64_t kind = random_.below(10);
  if (kind == 0) {
    co_await ask_count(*node, draw_question());
  } else if (kind == 1) {
    co_await ask_histogram(*node, draw_question());
  } else if (kind == 2) {
    co_await ask_context(*node);
  } else {
    co_await ask_lines(*node, draw_question());
  }
}

// Where labels are unknown, answers may differ from the ledger (rule K28): all lines are asked for.
env::awaitable<void> questions::ask_about(std::size_t node, question q) {
  q.host.clear();
  co_await ask_count(node, q);
  co_await ask_lines(node, q);
}

env::awaitable<std::optional<std::uint64_t>> questions::count_everything(std::size_t node) {
  const std::string target = "/store/query?count=1&" + parameters(question{});
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(node, target), answer_wait);
  if (r.status != 200) co_return std::nullopt;
  co_return std::strtoull(r.body.c_str(), nullptr, 10);
}

env::awaitable<void> questions::ask_for_ever() {
  while (true) {
    const auto most = static_cast<std::uint64_t>((2 * plan_.ask_every).count());
    co_await world_.loop().sleep(duration(random_.below(most + 1)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    co_await ask_one();
  }
}

env::awaitable<questions::whole_answer> questions::ask_everything(std::size_t node) {
  whole_answer whole;
  const question everything;
  const duration asked = begin();
  const std::string target = "/store/query?" + parameters(everything);
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(node, target), answer_wait);
  whole.says = claim_of(node, asked, r);
  whole.full = trailer(r, "X-Oklog-Coverage") == "full" && whole.says.unreachable.empty();
  whole.summary = r.status == 0 ? "no answer" : trailer(r, "X-Oklog-Summary");
  if (r.status != 200) co_return whole;
  judge(node, target, r, check_answer(everything, whole.says, asked, r.body, book_));
  const auto lines = read_lines(r.body);
  if (!lines) co_return whole;
  for (const answer_line& l : *lines) {
    const auto n = book_.identify(l.text);
    if (!n || (plan_.keeps && times_.past_time(book_[*n].topic, l.id.ms()))) continue;
    whole.lines.push_back(*n);
  }
  note_bucket(everything, r);
  figures_.records = std::max<std::uint64_t>(figures_.records, whole.lines.size());
  co_return whole;
}

env::awaitable<result<>> questions::read_stream_into(std::size_t node, std::string target,
                                                     std::vector<std::uint64_t>* out) {
  http::client client(nodes_.person());
  const duration asked = world_.elapsed();
  CO_TRY_LET(auto answer, co_await client.get(nodes_.url(node, target)));
  ++figures_.streams;
  std::string pending;
  while (true) {
    CO_TRY_LET(const auto piece, co_await answer.next());
    if (!piece) co_return result<>{};
    pending += *piece;
    std::size_t end = 0;
    while (record_end(pending, end) != pending.npos) end = record_end(pending, end) + 1;
    CO_TRY_LET(const auto lines, read_lines(std::string_view(pending).substr(0, end)));
    answer_claim says;
    says.knew = disks_.erasures().known_to(node, asked);
    CO_TRY(check_hidden(says, asked, lines, book_));
    for (const answer_line& l : lines) {
      CO_TRY_LET(const std::uint64_t n, book_.identify(l.text));
      CO_TRY(book_.seen(n, l.id));
      out->push_back(n);
    }
    pending.erase(0, end);
  }
}

env::awaitable<std::vector<std::uint64_t>> questions::read_stream(std::size_t node,
                                                                  duration for_so_long,
                                                                  std::string parameters) {
  std::vector<std::uint64_t> lines;
  auto reading = read_stream_into(node, "/store/stream" + parameters, &lines);
  const auto ended =
      co_await env::with_timeout(world_.loop(), for_so_long, "a stream", std::move(reading));
  if (!ended && ended.error().code == errc::corruption) {
    wrong_("the stream of n" + std::to_string(node) + ": " + ended.error().what);
  }
  // Beyond its memory, a stream may repeat lines. long_streams checks that it reports this.
  if (lines.size() > plan_.settings.stream_memory_max) co_return lines;
  std::vector<unsigned> times(book_.size(), 0);
  for (const std::uint64_t n : lines) {
    if (++times[n] <= book_[n].times_sent + book_[n].repeats) continue;
    wrong_("the stream of n" + std::to_string(node) + " shows \"" + book_[n].text.substr(0, 30) +
           "\" " + std::to_string(times[n]) + " times, and it was sent " +
           std::to_string(book_[n].times_sent) + " times");
    break;
  }
  co_return lines;
}

env::awaitable<void> questions::stream_for_ever() {
  while (true) {
    co_await world_.loop().sleep(std::chrono::milliseconds(random_.below(20'000)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const auto node = nodes_.some_store(random_);
    if (!node) continue;
    const duration for_so_long = 1s + std::chrono::milliseconds(random_.below(20'000));
    const bool from_the_past = random_.chance(1, 3);
    (void)co_await read_stream(*node, for_so_long, from_the_past ? "?from=2m" : "");
  }
}

}  // namespace oklog::history
