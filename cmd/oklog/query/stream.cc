// oklog stream: prints matching lines as they come in, until Ctrl-C or until the store ends it.
#include "cmd/oklog/query/stream.h"

#include <cstdlib>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/pattern_flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/habits.h"
#include "cmd/oklog/query/refusal.h"
#include "cmd/oklog/query/request.h"
#include "cmd/oklog/query/seen_records.h"
#include "cmd/oklog/query/stream_status.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/backoff.h"
#include "oklog/env/real.h"
#include "oklog/http/client.h"
#include "oklog/http/date.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string url_of(const stream_options& o, const std::string& base, const seen_records* resumed) {
  std::vector<http::parameter> p{{"window", format_duration(o.window)}};
  if (resumed != nullptr) {
    p.push_back({"from", format(resumed->begin())});
    p.push_back({"to", format(ulid_max)});
  }
  o.pattern.append_to(p);
  p.push_back({"summary", "1"});
  return base + "/store/stream?" + http::format_query(p);
}

int complain_of_stream(const std::string& what) {
  return say("stream", what, exit_failed);
}

// Nothing, or the exit code.
std::optional<int> take_stream_words(const flags& f, const std::vector<std::string>& words,
                                     pattern_flags& p) {
  if (words.empty()) return std::nullopt;
  const std::string begin = "unexpected argument \"" + excerpt(words.back()) + "\": ";
  if (f.typed("q"))
    return say("stream", begin + "it cannot be a search word because you used -q", exit_usage);
  const std::string by_flags = flags_for_operators(words);
  if (!by_flags.empty()) {
    return say("stream",
               begin + "AND, OR and NOT must be written as flags: oklog stream " + by_flags,
               exit_usage);
  }
  look_for_all(p, words);
  if (!p.regex) (void)hint_at_where("stream", words);
  if (!stderr_is_terminal()) return std::nullopt;
  if (words.size() > 1) (void)say("stream", about_all_words("stream", words), exit_done);
  return std::nullopt;
}

// Prints one response. `seen` is null unless the stream may have to be resumed. Returns the exit
// code, or nullopt if the node has closed the stream because the user's token has expired.
env::awaitable<std::optional<int>> print_response(env::environment e, stream_options& o,
                                                  http::client_response& answer,
                                                  stream_status& said, seen_records* seen) {
  const auto date = http::parse_date(answer.header("Date").value_or(""));
  const wall_time begun = date ? wall_time(*date) : e.clock.now();
  const duration node_ahead = begun - e.clock.now();
  if (seen != nullptr && seen->begin() == ulid_min) {
    seen->begin_at(ulid::lowest(static_cast<std::uint64_t>(unix_ms(begun)) & ulid::ms_max));
  }
  record_printer printer(prefix_of(o.ulid, o.time), make_painter(o.pattern),
                         o.pattern.shows_origins());
  line_cutter lines;
  while (o.first != 0) {
    auto piece = co_await answer.next();
    const env::renewing_caller* const user = env::signed_in_caller(e);
    const bool ended = !piece || !*piece;
    if (ended && seen != nullptr && user != nullptr && user->needs_renewal())
      co_return std::nullopt;
    if (!piece) {
      co_return complain_of_stream("the connection was lost: " + stream_failure(piece.error()));
    }
    if (!*piece) co_return exit_done;
    std::string out;
    const wall_time node_time = e.clock.now() + node_ahead;
    lines.feed(**piece, [&](std::string_view line) {
      if (said.take(line) || o.first == 0) return;
      if (seen != nullptr && !seen->is_new(line, node_time)) return;
      if (o.first) --*o.first;
      if (o.pattern.json()) {
        out.append(line) += '\n';
      } else {
        printer.print(line, out);
      }
    });
    // Each piece ends with whole records; a line must be seen when it is there.
    if (!o.pattern.json()) printer.finish(out);
    if (!write_out(out)) break;
  }
  co_return exit_done;
}

}  // namespace

env::awaitable<int> print_stream(env::environment e, stream_options o, std::string base) {
  http::client client(e, stream_limits());
  const std::string lacking = lacking_in_go(o.pattern);
  if (!lacking.empty()) {
    const bool of_go = co_await is_go_node(client, base);
    if (of_go) co_return say("stream", lacking, exit_error);
  }
  const result<> sent =
      co_await hand_over_list(client, base, o.pattern.list, api::list_use::search);
  if (!sent) co_return complain_of_stream("-store " + o.store + ": " + sent.error().what);
  stream_status said("stream");
  seen_records records;
  seen_records* const seen = env::signed_in_caller(e) != nullptr ? &records : nullptr;
  backoff pause;
  for (const seen_records* resumed = nullptr;; resumed = seen) {
    auto answer = co_await client.get(url_of(o, base, resumed));
    if (!answer) {
      const error why = about_usual_node(answer.error(), base + "/");
      co_return complain_of_stream("-store " + o.store + ": " + stream_failure(why));
    }
    if (answer->status() != 200) {
      const std::string why = co_await refusal(e, *answer);
      co_return complain_of_stream(why);
    }
    const std::string unknown = not_understood(o.pattern, *answer);
    if (!unknown.empty()) co_return say("stream", unknown, exit_error);
    const std::optional<int> code = co_await print_response(e, o, *answer, said, seen);
    if (code) co_return *code;
    if (const auto gap = said.take_gap_start()) records.go_back(*gap);
    co_await e.loop.sleep(pause.next());
  }
}

int run_stream(const std::vector<std::string>& args) {
  stream_options o;
  std::vector<std::string> words;
  flags f("stream",
          "Shows new lines as they arrive, until you press Ctrl-C. To show stored lines first, use "
          "`oklog query -f`.",
          "[flags] [WORD]");
  f.add("store", o.store, "address of the node to query");
  declare(f, o.who);
  declare(f, o.pattern);
  f.add("m", o.first, "stop after N lines");
  f.add("window", o.window, "has no effect, because a stream removes duplicates by itself");
  f.add("ulid", o.ulid, "print each line's ID (a ULID) before the line");
  f.add("time", o.time, "print each line's timestamp before the line");
  f.add_positional(words);
  if (auto code = f.parse(args)) return *code;
  if (auto code = take_stream_words(f, words, o.pattern)) return *code;
  split_patterns(o.pattern);
  apply_search(o.pattern);
  const auto least = words.empty() ? warning_level::probable : warning_level::certain;
  if (auto code = check(f, o.pattern, least)) return *code;
  if (auto code = check_extract(f, o.pattern)) return *code;
  if (o.first == 0) return f.wrong("m", "must be at least 1");
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  if (auto code = read_list(f, o.pattern, world.env().fs)) return *code;
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  return run_while_read(world, print_stream(self.env(), o, *base),
                        [](int) { std::_Exit(exit_done); });
}

}  // namespace oklog::cmd
