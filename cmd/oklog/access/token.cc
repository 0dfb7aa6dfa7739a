// `oklog token` creates an access token. It prints the token on the first line of standard output
// and, unless -add is given, the entry for the access file on the second line.
#include "oklog/access/token.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "cmd/oklog/access/packaged.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/verbs.h"
#include "oklog/access/rules.h"
#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/env/container.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::cmd {
namespace {

struct token_flags {
  flags f{
      "token",
      "Creates an access token and shows it once, along with the line to add to each node's access "
      "file (-access). The file stores only the token's SHA-256 hash, never the token itself.",
      "NAME -may watch|read|alert|write|admin [flags]"};
  std::vector<std::string> names;
  std::string may;
  std::vector<std::string> topics;
  std::string until;
  std::string limit;
  std::string add;
  bool json = false;

  token_flags() {
    f.add("may", may,
          "role of the token: watch (see metrics and health), read (search), alert (search and "
          "manage alerts for its topics), write (send lines) or admin (everything)");
    f.add_names("topics", topics,
                "restrict the token to these topics, such as web,db (default: all)");
    f.add("until", until,
          "last day on which the token is valid, as a date (2027-06-30) or a duration from now "
          "(90d)");
    f.add("limit", limit, "maximum rate at which the token may send lines, such as 50MB/s");
    f.add("add", add,
          "append the token's line to this existing access file instead of printing it");
    f.add_json(json);
    f.add_positional(names);
  }
};

constexpr duration whole_day = std::chrono::hours(24);

// Formats an expiry time: the last valid day if `end` is midnight, and otherwise the exact time.
std::string until_text(wall_time end) {
  const bool midnight = end.time_since_epoch() % whole_day == duration::zero();
  const std::string text = format_rfc3339(midnight ? end - whole_day : end);
  return midnight ? text.substr(0, text.find('T')) : text;
}

result<std::string> read_until(const std::string& text, wall_time now) {
  const auto ahead = parse_long_duration(text);
  if (ahead && *ahead > duration::zero() && *ahead <= 36500 * whole_day) {
    const wall_time end = now + *ahead;
    const bool days = *ahead % whole_day == duration::zero();
    return until_text(days ? wall_time(std::chrono::ceil<std::chrono::days>(end))
                           : wall_time(std::chrono::ceil<std::chrono::seconds>(end)));
  }
  TRY_LET(const wall_time end, access::parse_until(text));
  if (end <= now) return fail(errc::invalid, "the expiry time is in the past");
  return until_text(end);
}

// If a flag is invalid, prints the error and returns the exit code.
std::optional<int> check_flags(const token_flags& t) {
  if (t.names.size() != 1) {
    return say("token", "give one name for the token, as in `oklog token grafana -may read`",
               exit_usage);
  }
  if (!access::valid_name(t.names.front())) {
    return say("token",
               "invalid token name. Use up to 64 letters, digits and the characters . _ - @ +",
               exit_usage);
  }
  const auto is_may = [&t](access::role r) { return fold_ascii(t.may) == name(r); };
  if (std::ranges::none_of(access::line_roles, is_may)) {
    return t.f.wrong("may", "expected a role: watch, read, alert, write or admin");
  }
  const bool all = t.topics == std::vector<std::string>{"*"};
  if (!all && !std::all_of(t.topics.begin(), t.topics.end(), valid_topic)) {
    return t.f.wrong("topics",
                     "expected topic names such as web,db, or '*' (in quotes) for all topics");
  }
  if (!t.limit.empty()) {
    if (const auto rate = access::parse_rate(t.limit); !rate) {
      return t.f.wrong("limit", rate.error().what);
    }
  }
  return std::nullopt;
}

std::string make_line(const token_flags& t, const std::string& hash, const std::string& until) {
  const std::string may = fold_ascii(t.may);
  std::string topics;
  for (const std::string& topic : t.topics) {
    if (!topics.empty()) topics += ',';
    topics += topic;
  }
  if (topics.empty()) topics = may == name(access::role::watch) ? "-" : "*";
  std::string line = t.names.front() + "  " + may + "  " + topics + "  " + hash;
  if (!t.limit.empty()) line += "  limit=" + t.limit;
  if (!until.empty()) line += "  until=" + until;
  return line;
}

// Appends the line only if the access file remains valid. A partial write is rolled back.
result<> add_line(env::filesystem& fs, const std::string& file, const std::string& line) {
  const auto path = fs.real_path(file);
  if (!path && path.error().code == errc::not_found) {
    return fail(errc::not_found,
                "\"" + excerpt(file) +
                    "\" does not exist. Create it, then run this command again.\n"
                    "To allow only clients that have a token, start with an empty file:\n"
                    "  touch FILE; chmod 640 FILE\n"
                    "To leave the node open to everyone, with admin permission, while you hand out "
                    "tokens:\n"
                    "  echo 'everyone admin * open' > FILE; chmod 640 FILE\n" +
                    (env::in_container()
                         ? "For a node in the image, also run `chown root:101 FILE` on the host."
                         : "If you use the Debian package, also run `chown root:oklog FILE`."));
  }
  if (!path) return path.error();
  TRY_LET(const auto lock, fs.lock(*path));
  TRY_LET(const std::string text, env::read_file(fs, *path, access::rules::bytes_max));
  std::string added = text.empty() || text.ends_with('\n') ? "" : "\n";
  added += line + "\n";
  if (const auto after = access::rules::parse(text + added); !after) {
    const std::string& why = after.error().what;
    const auto before = access::rules::parse(text);
    const bool was_wrong = !before && before.error().what == why;
    return fail(errc::invalid, was_wrong ? file + ": " + why : message_without_line(after.error()));
  }
  TRY_LET(const auto out, fs.open_append(*path));
  auto written = out->append(added);
  if (written) written = out->sync();
  // Report only the write error, even if this fails.
  if (!written) (void)out->truncate(text.size());
  return written;
}

access::token_seed draw_seed() {
  access::token_seed seed{};
  for (std::size_t i = 0; i < seed.size(); i += sizeof(std::uint64_t)) {
    const std::uint64_t bits = env::system_entropy();
    for (std::size_t j = i; j < std::min(i + sizeof bits, seed.size()); ++j) {
      seed[j] = static_cast<std::uint8_t>(bits >> 8 * (j - i));
    }
  }
  return seed;
}

std::string token_output(const token_flags& t, const std::string& token, const std::string& line) {
  if (!t.json) return token + "\n" + (t.add.empty() ? line + "\n" : "");
  return json_text(ordered_json{{"name", t.names.front()}, {"token", token}, {"line", line}}) +
         "\n";
}

// Explains how to use the token, but only on a terminal, because scripts need just the token.
void explain(const token_flags& t) {
  if (t.json || ::isatty(STDERR_FILENO) == 0) return;
  const std::string& who = t.names.front();
  const std::string rest = t.add.empty()
                               ? "Add the second line to the access file on every node."
                               : "The token's entry was added to " + t.add +
                                     ". If you have other nodes, copy it to their access files.";
  std::fprintf(stderr,
               "\nThe first line of the output is the token for %s. It will not be shown again.\n"
               "%s\n",
               who.c_str(), rest.c_str());
}

}  // namespace

int run_token(const std::vector<std::string>& args) {
  token_flags t;
  if (auto code = t.f.parse(args)) return *code;
  if (auto code = check_flags(t)) return *code;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  std::string until;
  if (!t.until.empty()) {
    auto read = read_until(t.until, world.env().clock.now());
    if (!read) return t.f.wrong("until", read.error().what);
    until = std::move(*read);
  }
  const std::string token = access::make_token(draw_seed());
  const std::string line = make_line(t, access::token_hash(token), until);
  if (const auto rules = access::rules::parse(line); !rules) {
    return say("token", message_without_line(rules.error()), exit_usage);
  }
  if (!t.add.empty()) {
    if (const auto added = add_line(world.env().fs, t.add, line); !added) {
      return say("token", "nothing was added: " + added.error().what, exit_failed);
    }
  }
  if (!write_out(token_output(t, token, line))) {
    return say(
        "token",
        "cannot write the token to standard output. It cannot be recovered, so create a new one",
        exit_failed);
  }
  explain(t);
  if (!t.add.empty()) {
    const auto given = give_to_service({t.add});
    if (!given) return say("token", given.error().what, exit_failed);
    if (!given->empty()) {
      return say("token",
                 t.add +
                     " is now owned by root:oklog with mode 640, so the local node, which runs as "
                     "the user oklog, can read it",
                 exit_done);
    }
  }
  const auto open = t.add.empty() ? result<bool>(false) : world.env().fs.readable_by_others(t.add);
  if (open && *open) {
    return say("token",
               "nodes will reject this access file because every user on this machine can read it. "
               "Run `chmod 640` on the file",
               exit_done);
  }
  return exit_done;
}

}  // namespace oklog::cmd
