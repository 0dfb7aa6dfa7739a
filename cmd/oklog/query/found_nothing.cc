#include "cmd/oklog/query/found_nothing.h"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "cmd/oklog/pattern_flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/file_grep.h"
#include "cmd/oklog/query/suggested_command.h"
#include "oklog/api/call.h"
#include "oklog/api/why_api.h"
#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/query/no_match.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// How much text of files one probe reads: for a script, and for a person.
constexpr std::uint64_t quick_probe_bytes = 4 << 20;
constexpr std::uint64_t thorough_probe_bytes = 256 << 20;

// Somebody has given us something to read, which a question to a store leaves alone.
bool input_waits() {
  struct stat input {};
  if (::fstat(STDIN_FILENO, &input) != 0) return false;
  if (S_ISREG(input.st_mode)) return ::lseek(STDIN_FILENO, 0, SEEK_CUR) < input.st_size;
  pollfd asked{STDIN_FILENO, POLLIN, 0};
  return S_ISFIFO(input.st_mode) && ::poll(&asked, 1, 0) > 0 && (asked.revents & POLLIN) != 0;
}

// A file that was given in the wrong place.
std::string misplaced(const query_options& o) {
  if (o.pattern.patterns.empty() || o.pattern.searched) return "";
  const std::string word = excerpt(o.pattern.patterns.front());
  std::error_code none;
  if (std::filesystem::is_regular_file(o.pattern.patterns.front(), none)) {
    return "\"" + word + "\" is a file. To search that file, run `oklog query WORD " + word + "`";
  }
  if (o.files.empty() && input_waits()) {
    return "standard input was not searched. To search it, run `oklog query " + word + " -`";
  }
  return "";
}

bool has_default_range(const query_options& o) {
  return !o.from_given && o.from != since_ever && o.files.empty() && o.in_case.empty();
}

// Empty if a warning has already said what is wrong with it.
parameters question_to_explain(const query_options& o) {
  parameters asked = o.pattern.as_typed();
  if (o.quiet || !query_warnings(asked, warning_level::certain).empty()) return {};
  if (!stderr_is_terminal()) asked.emplace_back("quick", "1");
  const bool has_start = o.files.empty() && o.from != since_ever;
  if (has_default_range(o) || (has_start && stderr_is_terminal())) asked.emplace_back("older", "1");
  return asked;
}

// Returns the first warning that was not printed before the search, or "". The node's explanation
// is more specific than a warning about a search or a condition, so it replaces such a warning.
std::string unsaid_warning(const pattern_flags& p, bool about_patterns, bool explained) {
  for (const query_warning& w : query_warnings(p.as_typed(), warning_level::hint)) {
    const bool of_pattern = w.parameter == "q" || w.parameter == "and";
    if (w.level == warning_level::certain || w.parameter == "not") continue;
    if (of_pattern ? about_patterns : !explained) return w.text;
    // Unlike literal text, a query that can never match is not a choice that a script would make.
    if (!explained && (w.code == "contradiction" || w.code == "nothing_to_invert")) return w.text;
  }
  return "";
}

void say_no_match(const char* verb, const query_options& o, const no_match_answer& why,
                  wall_time now) {
  if (!why.reasons.empty() && why.reasons.front().code == forbidden_topics_code) {
    // The response to the query had a warning that named the forbidden topics.
    (void)say(verb, found_nothing(o, now) + " in the topics that you may read", exit_failed);
    return;
  }
  const bool default_range = has_default_range(o);
  if (!o.quiet && (default_range || stderr_is_terminal())) {
    std::string text = found_nothing(o, now);
    if (why.none_older) {
      text += ". No older line matches this query either";
    } else if (default_range && !why.matches) {
      text += ". To search further back, use -from, such as -from 7d";
    }
    (void)say(verb, text, exit_failed);
  }
  const auto from = parse_from(o.from, now);
  const auto soon = parse_from("now", now + std::chrono::minutes(1));
  if (!o.quiet && o.to == "now" && from && soon && *soon < *from) {
    (void)say(verb,
              "the time range starts in the future, at " + format_local(from->ms()) +
                  ". A time without a zone is local time, so add Z if you meant UTC",
              exit_failed);
  }
  // A script that uses -q has explicitly chosen to search for literal text.
  const bool unclear = !o.word_hinted && (stderr_is_terminal() || !o.words.empty());
  const bool solved = why.matches && !why.reasons.empty() && why.reasons.front().code != "as_text";
  const std::string literal = unsaid_warning(o.pattern, unclear && !solved, !why.reasons.empty());
  for (const std::string& guess : {literal, misplaced(o)}) {
    if (guess.empty() || o.quiet) continue;
    (void)say(verb, guess, exit_failed);
  }
  if (why.reasons.empty()) return;
  std::string text = why.sentence();
  // Older nodes report `any_case` without `matches`.
  const bool matches = why.matches || why.reasons.front().code == "any_case";
  const std::string command = matches && o.typed ? suggested_command(*o.typed, o, why) : "";
  if (!command.empty()) {
    text += ". Try: " + command;
  } else if (!why.search.empty()) {
    text += why.matches ? ". There are matches for -search " : ". Perhaps you meant -search ";
    text += shell_word(printable(why.search));
  }
  (void)say(verb, text, exit_failed);
}

// Keeps the first matches in the beginning of the files.
class probe_sink final : public grep_sink {
 public:
  probe_sink(std::size_t lines_max, probe_result& found) : lines_max_(lines_max), found_(found) {}

  void print(std::size_t, searched_piece&) const override {}
  bool take(std::size_t, const searched_piece& piece) override {
    for (const line_hit& hit : piece.hits) {
      kept_ += hit.size;
      if (found_.lines.size() == lines_max_ || kept_ > probe_bytes_max) return stop();
      found_.lines.push_back(
          {"", piece.labels, std::string(piece.text.substr(hit.begin, hit.size))});
    }
    read_ += piece.text.size();
    return (read_ < read_max_ && found_.lines.size() < lines_max_) || stop();
  }
  bool begin_file(std::size_t) override { return true; }
  bool end_file(std::size_t) override { return true; }
  void trouble(std::size_t, const std::string&) override { found_.searched_all = false; }

 private:
  bool stop() {
    found_.searched_all = false;
    return false;
  }

  const std::uint64_t read_max_ = stderr_is_terminal() ? thorough_probe_bytes : quick_probe_bytes;
  const std::size_t lines_max_;
  probe_result& found_;
  std::uint64_t read_ = 0;
  std::size_t kept_ = 0;
};

// Only regular files can be read again.
env::awaitable<probe_result> probe_files(env::environment e, const query_options& o,
                                         const line_probe& probe) {
  probe_result found;
  if (probe.wants_label_names() || o.reads_bucket()) co_return found;
  std::vector<std::string> names = o.files;
  names.insert(names.end(), o.more_files.begin(), o.more_files.end());
  auto files = find_files(names);
  auto q = parse_query(probe.asked, e.clock.now());
  if (!files || !q || !bind_formats(*q, o.pattern.known_formats)) co_return found;
  if (q->where.asks_topics() || q->where.asks_labels_alone()) co_return found;
  const auto unreadable = [](const named_file& f) {
    return f.is != named_file::kind::plain || is_output(f);
  };
  found.searched_all = std::erase_if(*files, unreadable) == 0;
  grep_task task{std::move(*files), q->match, piece_wants::hits, q->where};
  if (q->format_name.empty()) task.recognized = o.pattern.known_formats;
  probe_sink sink(probe.lines_max, found);
  co_await grep_files(e, task, sink);
  co_return found;
}

}  // namespace

std::string found_nothing(const query_options& o, wall_time now) {
  const auto from = parse_from(o.from, now);
  const auto to = parse_to(o.to, now);
  std::string text = "nothing was found";
  if (o.files.empty() && from && to && from->ms() > 0) {
    text += " from " + format_local(from->ms()) + " to " + format_local(to->ms());
  }
  return text;
}

env::awaitable<void> say_why_nothing(const char* verb, query_session& s) {
  const query_options& o = s.options;
  const parameters asked = question_to_explain(o);
  no_match_answer why;
  const bool worth_asking = o.in_case.empty() && !o.previous && no_match_inquiry(asked).next();
  if (worth_asking) {
    std::vector<http::parameter> all{{"from", o.from}, {"to", o.to}};
    for (const auto& [name, value] : asked) all.push_back({name, value});
    auto asking =
        api::call(s.client, api::get_request(s.base + "/store/why?" + http::format_query(all)));
    const auto body =
        co_await env::with_timeout(s.env.loop, api::why_patience, "a hint", std::move(asking));
    if (body) why = read_no_match(*body);
  }
  say_no_match(verb, o, why, s.env.clock.now());
}

env::awaitable<int> say_why_files_have_nothing(env::environment e, query_options o) {
  const boot_time begun = e.clock.boot();
  no_match_inquiry inquiry(question_to_explain(o), o.pattern.known_formats);
  for (auto probe = inquiry.next(); probe; probe = inquiry.next()) {
    probe_result found;
    if (e.clock.boot() - begun < probing_time_max) found = co_await probe_files(e, o, *probe);
    inquiry.take(std::move(found));
  }
  say_no_match(running_verb(), o, inquiry.answer(), e.clock.now());
  co_return exit_failed;
}

}  // namespace oklog::cmd
