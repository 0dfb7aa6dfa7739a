#include "testing/history/readers.h"

#include "testing/history/late_lines.h"
#include "testing/history/load.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration result_wait = 90s;
constexpr std::uint64_t context_pause_ms_max = 25'000;
// An ingester's low-water mark rises only a minute after it has received the last old line.
constexpr duration marks_delay = 80s;
constexpr int burst_queries = 8;

std::string range_parameters(const question& q) {
  return "from=" + format(q.from) + "&to=" + format(q.to);
}

}  // namespace

readers::readers(sim::world& world, fleet& nodes, questions& checker, const plan& p, ledger& book,
                 demanding_figures& figures)
    : world_(world),
      nodes_(nodes),
      checker_(checker),
      plan_(p),
      book_(book),
      figures_(figures),
      random_(p.seed ^ 0x72656164) {}

env::awaitable<void> readers::run() {
  env::task_group tasks(world_.loop());
  faults_end_ = world_.elapsed() + plan_.trouble;
  const std::uint64_t interval_ms_max = plan_.demanding && !plan_.keeps ? 1200 : 12'000;
  while (true) {
    co_await world_.loop().sleep(std::chrono::milliseconds(random_.below(interval_ms_max)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped || stopping_) break;
    if (const auto node = nodes_.some_store(random_)) start_query(tasks, *node);
  }
  co_await tasks.join();
}

void readers::start_query(env::task_group& tasks, std::size_t node) {
  const std::uint64_t kind = random_.below(plan_.demanding ? 10 : 6);
  const duration pause = 1s + std::chrono::milliseconds(random_.below(context_pause_ms_max));
  if (kind < 4) return tasks.spawn(list_values(node));
  if (kind < 6) return tasks.spawn(query_with_context(node, 0s));
  if (kind < 8) return tasks.spawn(query_with_context(node, pause));
  const duration faults_left = std::max(faults_end_ - world_.elapsed(), duration());
  tasks.spawn(query_lines(node, faults_left + marks_delay));
}

env::awaitable<void> readers::query_in_burst() {
  env::task_group tasks(world_.loop());
  for (int i = 0; i < burst_queries; ++i) {
    const duration pause = std::chrono::milliseconds(random_.below(2) * random_.below(3000));
    if (const auto node = nodes_.some_store(random_)) tasks.spawn(query_with_context(*node, pause));
    co_await world_.loop().sleep(200ms);
  }
  co_await tasks.join();
}

// Returns a query for lines that are at least six minutes old. An ingester that is down makes the
// result partial only if its low-water mark shows that it may hold such lines.
question readers::draw_old_query(std::size_t node) {
  const wall_time now = nodes_.host(node).env().clock.now();
  question q;
  q.to = ulid::highest(static_cast<std::uint64_t>(unix_ms(now - 6min)) - random_.below(minute_ms));
  return q;
}

// Damage can make a line's labels unknown (rule K28).
bool readers::has_reliable_labels() const {
  return !plan_.has(fault::flip) && !plan_.has(fault::flip_queue);
}

env::awaitable<reply> readers::fetch(std::size_t node, std::string target, duration pause) {
  const std::string url = nodes_.url(node, target);
  if (pause == 0s) co_return co_await nodes_.ask(http::method::get, url, result_wait);
  reply r = co_await nodes_.ask_slowly(url, pause, result_wait);
  figures_.paused_results += r.status == 200 ? 1 : 0;
  co_return r;
}

env::awaitable<void> readers::query_lines(std::size_t node, duration pause) {
  const question q = draw_old_query(node);
  const std::string target = "/store/query?" + range_parameters(q);
  const duration asked = checker_.begin();
  const reply r = co_await fetch(node, target, pause);
  const answer_claim says = checker_.claim_of(node, asked, r);
  if (r.status != 200) co_return;
  checker_.judge(node, target, r, check_answer(q, says, asked, r.body, book_));
}

env::awaitable<void> readers::query_with_context(std::size_t node, duration pause) {
  question q;
  if (plan_.late && random_.chance(1, 4)) q = draw_old_query(node);
  // A word occurs in up to a quarter of the lines, and a digit in even more of them.
  q.needle = random_.chance(1, 4) ? "7" : load::word(random_.next());
  if (plan_.topics && random_.chance(1, 3)) q.topic = "t" + std::to_string(random_.below(3));
  const std::uint64_t before = random_.below(3);
  const std::uint64_t after = before == 0 ? 1 + random_.below(3) : random_.below(3);
  std::string target = "/store/query?before=" + std::to_string(before) +
                       "&after=" + std::to_string(after) + "&" + range_parameters(q) + q.choice();
  // While a node has an older version, context comes only from the match's own stream.
  const bool by_labels = has_reliable_labels() && plan_.older.empty();
  context_scope scope = by_labels ? context_scope::labels : context_scope::stream;
  if (random_.chance(1, 4)) {
    scope = context_scope::all;
    target += "&context=all";
  }
  const duration asked = checker_.begin();
  const reply r = co_await fetch(node, target, pause);
  const answer_claim says = checker_.claim_of(node, asked, r);
  if (r.status != 200) co_return;
  figures_.context_results += says.coverage == claim::complete ? 1 : 0;
  const auto lines = read_lines(r.body);
  const result<> verdict =
      lines ? check_with_context(q, scope, says, asked, *lines, book_) : result<>(lines.error());
  checker_.judge(node, target, r, verdict);
}

env::awaitable<void> readers::list_values(std::size_t node) {
  constexpr std::string_view names[] = {"topic", "host", "app", "app", "app", "app"};
  const std::string label(has_reliable_labels() ? names[random_.below(std::size(names))] : "topic");
  const std::string target = "/store/labels?label=" + label + "&" + range_parameters(question{});
  const duration asked = checker_.begin();
  const reply raw = co_await fetch(node, target, 0s);
  const json body = parse_json(raw.body);
  const reply r = with_summary(raw, member_in(body, "answer"));
  const answer_claim says = checker_.claim_of(node, asked, r);
  if (r.status != 200) co_return;
  figures_.label_lists += says.coverage == claim::complete ? 1 : 0;
  std::set<std::string> values;
  for (const json& entry : list_in(body, "values")) values.insert(text_in(entry, "value"));
  checker_.judge(node, target, r, check_values(label, says, asked, values, book_));
}

}  // namespace oklog::history
