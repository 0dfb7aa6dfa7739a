#include "testing/history/late_lines.h"

#include "oklog/segment/block.h"
#include "oklog/session/client.h"
#include "testing/history/load.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration session_patience = 45s;
constexpr std::uint64_t simulated_services = 12;
// A trailing colon shows the checker that the record continues on the next line (answers.h).
constexpr std::string_view stack_frames = " has failed:\n\tat shop.Cart.pay:\n\tat shop.Main.run";

// Passes received bytes to the client until `done` is true. Fails on a close, refusal or bad data.
template <class Done>
env::awaitable<result<>> hear_until(env::stream& from, session::client& talk, Done done) {
  char bytes[4096];
  while (!done()) {
    CO_TRY_LET(const auto said, talk.next());
    if (said) {
      const bool refused = std::holds_alternative<session::nak>(*said) ||
                           std::holds_alternative<session::refusal>(*said);
      if (refused) co_return fail(errc::invalid, "refused");
      continue;
    }
    CO_TRY_LET(const std::size_t n, co_await from.read_some(bytes, sizeof bytes));
    if (n == 0) co_return fail(errc::closed, "the session has ended");
    talk.feed(std::string_view(bytes, n));
  }
  co_return result<>{};
}

}  // namespace

std::optional<std::size_t> late_lines::some_ingester(prng& random) const {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (cluster::has_ingest(nodes_.role(i)) && nodes_.serves(i)) all.push_back(i);
  }
  if (all.empty()) return std::nullopt;
  return all[random.below(all.size())];
}

result<batch> late_lines::records_of(const late_block& b, std::size_t ingester, std::uint64_t ms) {
  batch records;
  std::uint64_t seq = 0;
  for (const std::uint64_t n : b.lines) {
    const ulid id = b.again ? book_[n].records.front().id : ulid::make(ms, b.stream, ++seq);
    records.add(record_view{id, book_[n].topic, book_[n].text});
    if (b.again) {
      book_.repeated(n);
      figures_.repeated += book_.is_erased(id) ? 1 : 0;
    } else {
      book_.sent(n, ingester, static_cast<std::int64_t>(ms));
      TRY(book_.announced(n, id));
    }
    ms += b.step_ms;
  }
  return records;
}

env::awaitable<result<>> late_lines::send_block(std::size_t ingester, late_block b) {
  const env::endpoint to{nodes_.host(ingester).ip(), 7652};
  CO_TRY_LET(const auto connection, co_await nodes_.person().net.connect(to));
  session::client talk({session::promise::durable, session::encoding::blocks, "", {}});
  std::string out;
  talk.greet(out);
  CO_TRY(co_await connection->write(out));
  CO_TRY(co_await hear_until(*connection, talk, [&talk] { return talk.welcomed(); }));

  const auto right_ms = static_cast<std::uint64_t>(unix_ms(nodes_.now()));
  const std::uint64_t host_ms = talk.host()->time_ms;
  // Alert rules need lines that are on time by the nodes' clocks, unless a clock is weeks ahead.
  const bool follows_host = !plan_.keeps || (plan_.alerts && host_ms < right_ms + 10 * minute_ms);
  const std::uint64_t ms = (follows_host ? host_ms : right_ms) - b.age_ms;
  CO_TRY_LET(const batch records, records_of(b, ingester, ms));
  const std::string block = encode_block(records, block_compression_level).bytes;
  const sent_line& first = book_[b.lines.front()];
  std::vector<label> labels;
  labels.push_back({std::string(host_label), first.host});
  labels.push_back({"app", b.service});
  out.clear();
  talk.announce(out, b.stream, {first.topic, std::make_shared<const label_set>(labels)});
  talk.begin_block(out, block.size(), b.again);
  out += block;
  CO_TRY(co_await connection->write(out));
  co_return co_await hear_until(*connection, talk, [&talk] { return talk.answered() == 1; });
}

// Picks an age for late lines. Some have already expired, and many belong to a partition that was
// already uploaded or deleted from disk.
std::uint64_t late_lines::draw_age_ms(prng& random) {
  // These lines are just old enough that clock skew cannot make them seem recent.
  if (plan_.demanding && random.chance(1, plan_.keeps ? 8 : 2)) {
    return 6 * minute_ms + random.below(10 * minute_ms);
  }
  if (!plan_.keeps) return (1 + random.below(late_days_max)) * day_ms;
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(nodes_.now()));
  if (!favourite_windows_.empty() && random.chance(3, 5)) {
    const std::uint64_t window = favourite_windows_[random.below(favourite_windows_.size())];
    return now_ms - window * window_ms - random.below(window_ms);
  }
  const std::uint64_t days = random.chance(1, 2) ? 3 : plan_.bucket ? 14 : 6;
  const std::uint64_t age_ms = window_ms + random.below(days * day_ms);
  if (favourite_windows_.size() < 6) favourite_windows_.push_back((now_ms - age_ms) / window_ms);
  return age_ms;
}

late_lines::late_block late_lines::draw_repeat(prng& random) const {
  late_block old = acknowledged_[random.below(acknowledged_.size())];
  old.again = true;
  return old;
}

late_lines::late_block late_lines::draw_block(prng& random) {
  if (!acknowledged_.empty() && random.chance(1, 4)) return draw_repeat(random);
  std::string topic = plan_.topics ? "t1" : "default";
  if (plan_.keeps) topic = "t" + std::to_string(random.below(3));
  late_block b;
  for (std::uint64_t n = 1 + random.below(plan_.erases ? 12 : 5); n > 0; --n) {
    const std::string& word = load::word(random.next());
    b.lines.push_back(plan_.erases ? book_.add(0, topic, "line=n", " level=info user=u-" + word)
                                   : book_.add(0, topic, word));
  }
  b.stream = random.next() & ulid::stream_max;
  b.age_ms = draw_age_ms(random);
  // A label value that occurs only once is missing from every replica that lacks this block.
  if (plan_.demanding) b.service = "job" + std::to_string(b.lines.front());
  for (const std::uint64_t n : b.lines) {
    book_.label(n, plan_.erases ? host(b.stream) : "", b.service);
  }
  return b;
}

env::awaitable<void> late_lines::send_for_ever() {
  prng random(plan_.seed * 65'537 + 1);
  while (!stopping_) {
    // Most late lines are sent early, so that there is time to move their partitions to the bucket.
    const bool early = plan_.keeps && world_.elapsed() < 15s;
    const std::uint64_t usual_ms = plan_.keeps ? 15'000 : plan_.demanding ? 2000 : 6000;
    const std::uint64_t pause_ms = 200 + random.below(early ? 1000 : usual_ms);
    co_await world_.loop().sleep(std::chrono::milliseconds(pause_ms));
    const bool stopped = co_await env::is_cancelled();
    if (stopped || stopping_) break;
    const auto ingester = some_ingester(random);
    if (!ingester) continue;
    co_await deliver(*ingester, draw_block(random));
  }
}

// Lower-numbered services write the most lines. Each service uses JSON, logfmt or plain text.
late_lines::late_block late_lines::draw_service_block(prng& random) {
  if (!acknowledged_.empty() && random.chance(1, 10)) return draw_repeat(random);
  const std::uint64_t service = random.below(1 + random.below(simulated_services));
  const std::string topic = plan_.topics ? "t1" : "default";
  late_block b;
  b.service = load::word(service);
  b.stream = random.next() & ulid::stream_max;
  for (std::uint64_t n = random.chance(1, 30) ? 250 : 1 + random.below(12); n > 0; --n) {
    const bool trace = random.chance(1, 25);
    const std::string plain = load::word(random.next()) + std::string(trace ? stack_frames : "");
    if (plan_.templates && !trace && service % 3 != 1) {
      b.lines.push_back(load::add_free_text(book_, b.stream, topic, random));
    } else if (trace || service % 3 == 2) {
      b.lines.push_back(book_.add(b.stream, topic, plain));
    } else {
      b.lines.push_back(load::add_structured(book_, b.stream, topic, service % 3 == 1, random));
    }
    book_.label(b.lines.back(), host(service), b.service);
  }
  b.age_ms = random.below(8000);
  b.step_ms = b.age_ms / b.lines.size();
  if (plan_.late && random.chance(1, plan_.keeps ? 2 : 8)) b.age_ms += draw_age_ms(random);
  return b;
}

env::awaitable<void> late_lines::send_services() {
  prng random(plan_.seed * 65'537 + 2);
  while (!stopping_) {
    const std::uint64_t pause_ms = 1 + random.below(plan_.keeps ? 4000 : 1000);
    co_await world_.loop().sleep(std::chrono::milliseconds(pause_ms));
    const bool stopped = co_await env::is_cancelled();
    if (stopped || stopping_) break;
    const auto ingester = some_ingester(random);
    if (!ingester) continue;
    co_await deliver(*ingester, draw_service_block(random));
  }
}

env::awaitable<void> late_lines::deliver(std::size_t ingester, late_block block) {
  auto sending = send_block(ingester, block);
  const auto done =
      co_await env::with_timeout(world_.loop(), session_patience, "sending", std::move(sending));
  if (!done || block.again) co_return;
  if (plan_.erases || plan_.services) acknowledged_.push_back(block);
  const bool heard = disks_.heard(ingester);
  for (const std::uint64_t n : block.lines)
    book_.kept(n, promise::on_disk, world_.elapsed(), heard);
}

}  // namespace oklog::history
