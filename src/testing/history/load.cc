#include "testing/history/load.h"

#include <algorithm>

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

const std::string words[] = {"alpha", "bravo", "charlie", "delta", "echo",   "foxtrot", "golf",
                             "hotel", "india", "juliett", "kilo",  "lima",   "mike",    "november",
                             "oscar", "papa",  "quebec",  "romeo", "sierra", "tango"};
// Wall clocks may jump by so much while a line is on its way.
constexpr duration clocks_jump_by = 10min;

// Enough for a columnar block, even if nothing else is merged with them.
constexpr std::size_t burst_lines = 250;

// Never with a run of digits that a search would take for the number of a line.
std::string trace_id(prng& random) {
  std::string id;
  for (int i = 0; i < 32; ++i) {
    id += i % 6 == 0 ? "abcdef"[random.below(6)] : "0123456789abcdef"[random.below(16)];
  }
  return id;
}

env::awaitable<result<>> until_closed(env::stream& s) {
  char said[64];
  while (true) {
    CO_TRY_LET(const std::size_t n, co_await s.read_some(said, sizeof said));
    if (n == 0) co_return result<>{};
  }
}

}  // namespace

const std::string& load::word(std::uint64_t which) {
  return words[which % std::size(words)];
}

load::load(sim::world& world, fleet& nodes, disk_judge& disks, const plan& p, ledger& book)
    : world_(world), nodes_(nodes), disks_(disks), plan_(p), book_(book) {
  if (p.has(fault::jump)) clocks_jump_by_ = clocks_jump_by;
}

std::uint64_t load::add_structured(ledger& book, std::uint64_t batch, const std::string& topic,
                                   bool logfmt, prng& random) {
  std::string rest = logfmt ? "" : "\"";
  const auto add = [&](const std::string& name, const std::string& value, bool quoted) {
    const std::string text = quoted ? '"' + value + '"' : value;
    rest += logfmt ? " " + name + "=" + text : ",\"" + name + "\":" + text;
  };
  add("level", random.chance(1, 10) ? "error" : "info", !logfmt);
  add("user", "u-" + word(random.next()), !logfmt);
  add("status", random.chance(1, 10) ? "502" : "200", false);
  add("duration_ms", std::to_string(random.below(2000)), false);
  add("trace", trace_id(random), !logfmt);
  add("msg", "the request for " + word(random.next()) + " has been answered", true);
  if (logfmt) return book.add(batch, topic, "line=n", rest);
  return book.add(batch, topic, "{\"line\":\"", rest + "}");
}

std::uint64_t load::add_free_text(ledger& book, std::uint64_t batch, const std::string& topic,
                                  prng& random) {
  std::string text = random.chance(1, 10) ? "ERROR" : "INFO";
  text += " the scheduler has answered request " + trace_id(random);
  text += " for " + word(random.below(4));
  text += " after " + std::to_string(random.below(2000));
  text += " ms, and the reply of " + std::to_string(random.below(90'000));
  text += " bytes was sent to worker " + std::to_string(random.below(40));
  return book.add(batch, topic, text + " of the pool.");
}

std::vector<std::uint64_t> load::new_batch(std::size_t lines, prng& random) {
  const std::uint64_t batch = ++batches_;
  const std::string topic = plan_.topics ? "t" + std::to_string(batch % 3) : "default";
  std::vector<std::uint64_t> numbers;
  for (std::size_t i = 0; i < lines; ++i) {
    // With topics, t0 keeps its structured lines, so that files mix both kinds of columnar blocks.
    if (plan_.templates && topic != "t0" && !random.chance(1, 50)) {
      numbers.push_back(add_free_text(book_, batch, topic, random));
      continue;
    }
    if (plan_.columns ? !random.chance(1, 50) : plan_.erases && random.chance(1, 2)) {
      numbers.push_back(add_structured(book_, batch, topic, batch % 5 == 0, random));
      continue;
    }
    std::string text;
    const std::uint64_t most = random.chance(1, 500) ? 4000 : 12;
    for (std::uint64_t w = 1 + random.below(most); w > 0; --w) text += word(random.next()) + " ";
    numbers.push_back(book_.add(batch, topic, text + "."));
  }
  return numbers;
}

std::string load::wire(std::uint64_t line) const {
  const sent_line& l = book_[line];
  return (plan_.topics ? l.topic + " " : "") + l.text + "\n";
}

// Also one that does not run just now: senders do not know.
std::optional<std::size_t> load::some_ingester(prng& random) const {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const bool takes = cluster::has_ingest(nodes_.role(i)) && !nodes_.gone(i);
    if (takes && (nodes_.serves(i) || random.chance(1, 8))) all.push_back(i);
  }
  if (all.empty()) return std::nullopt;
  return all[random.below(all.size())];
}

env::awaitable<result<>> load::send_lines(std::size_t ingester, std::vector<std::uint64_t> lines,
                                          promise wanted, prng& random) {
  const std::uint16_t port = wanted == promise::on_disk ? 7652 : 7651;
  const env::endpoint to{nodes_.host(ingester).ip(), port};
  CO_TRY_LET(const auto stream, co_await nodes_.person().net.connect(to));
  for (std::size_t at = 0; at < lines.size();) {
    std::string bytes;
    const std::size_t end = std::min(lines.size(), at + 1 + random.below(lines.size()));
    wall_time now = nodes_.host(ingester).env().clock.now();
    // A node whose clock is far ahead dates lines by the others' clocks.
    if (plan_.keeps) now = std::min(now, nodes_.now() - clocks_jump_by);
    for (; at < end; ++at) {
      bytes += wire(lines[at]);
      book_.sent(lines[at], ingester, unix_ms(now - clocks_jump_by_));
    }
    const auto written = co_await stream->write(bytes);
    if (!written) {
      stream->close(true);  // an orderly end would make a line of the half that has gone out
      co_return written.error();
    }
    if (random.chance(1, 3))
      co_await world_.loop().sleep(std::chrono::milliseconds(random.below(300)));
  }
  CO_TRY(stream->shutdown_send());
  co_return co_await until_closed(*stream);
}

env::awaitable<bool> load::send_batch(std::size_t ingester, std::vector<std::uint64_t> lines,
                                      promise wanted, prng& random) {
  const duration patience = 2s + std::chrono::milliseconds(random.below(15'000));
  const std::vector<std::uint64_t> sent = lines;
  const unsigned broken_stops = nodes_.broken_stops(ingester);
  auto sending = send_lines(ingester, std::move(lines), wanted, random);
  const auto done =
      co_await env::with_timeout(world_.loop(), patience, "sending", std::move(sending));
  // The farewell of a node that stops may cross our half-close: it does not tell of these lines.
  if (!done || nodes_.stopping(ingester)) co_return false;
  if (nodes_.broken_stops(ingester) != broken_stops) co_return false;
  // One that has just come, or come back, may be behind a cut.
  const bool heard = disks_.heard(ingester);
  for (const std::uint64_t n : sent) book_.kept(n, wanted, world_.elapsed(), heard);
  co_return true;
}

env::awaitable<void> load::send_for_ever(std::uint64_t number) {
  prng random(plan_.seed * 7919 + number);
  const std::uint64_t most = 2 + random.below(30);  // lines of a batch
  while (!stopping_) {
    const std::size_t lines = 1 + random.below(most);
    const std::uint64_t pause_ms =
        1000 * lines * plan_.senders / std::max(1u, plan_.records_per_second);
    co_await world_.loop().sleep(
        std::chrono::milliseconds(pause_ms / 2 + random.below(pause_ms + 1)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped || stopping_) break;
    const promise wanted = random.chance(2, 3) ? promise::on_disk : promise::in_page_cache;
    const bool burst = plan_.columns && random.chance(1, 25);
    const std::vector<std::uint64_t> batch = new_batch(burst ? burst_lines : lines, random);
    for (int tries = 0; tries < 3 && !stopping_; ++tries) {
      const auto ingester = some_ingester(random);
      if (ingester) {
        const bool kept = co_await send_batch(*ingester, batch, wanted, random);
        if (kept) break;
      }
      if (random.chance(1, 3)) break;
      co_await world_.loop().sleep(500ms);
    }
  }
}

}  // namespace oklog::history
