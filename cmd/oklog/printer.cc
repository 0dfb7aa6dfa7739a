#include "cmd/oklog/printer.h"

#include <poll.h>
#include <sys/epoll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <utility>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/progress.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"
#include "oklog/record/labels.h"
#include "oklog/record/topic.h"

namespace oklog::cmd {
namespace {

// Has something to say once nobody reads our standard output: an epoll set that waits for nothing
// there but errors. Null for a plain file, which needs no reader.
std::unique_ptr<env::stream> watch_reader(env::real_world& world) {
  const int set = ::epoll_create1(EPOLL_CLOEXEC);
  if (set < 0) return nullptr;  // a write will tell
  epoll_event errors_alone{};
  const bool watched = ::epoll_ctl(set, EPOLL_CTL_ADD, STDOUT_FILENO, &errors_alone) == 0;
  auto reader = watched ? world.open_input(set) : nullptr;
  ::close(set);
  return reader;
}

env::awaitable<void> end_when_unread(env::stream& reader) {
  const auto gone = co_await reader.wait_readable();
  if (!gone) co_return;
  end_progress();
  std::_Exit(exit_done);
}

env::awaitable<int> beside_reader(env::scheduler& loop, std::unique_ptr<env::stream> reader,
                                  env::awaitable<int> main) {
  env::task_group watching(loop);
  if (reader) watching.spawn(end_when_unread(*reader));
  const int code = co_await std::move(main);
  watching.stop();
  co_await watching.join();
  co_return code;
}

}  // namespace

// Only the very next record of the same stream goes on a line: where the middle of a split line did
// not match, its end stands alone.
bool record_printer::goes_on(std::string_view record, const ulid& id) const {
  const char mark = record[ulid::text_size];
  return line_open_ && (mark == '+' || mark == '*') && id.stream() == last_.stream() &&
         id.seq() == last_.seq() + 1;
}

void record_printer::print(std::string_view record, std::string& out) {
  if (record == "--") {
    finish(out);
    look_.gap(out);
    return;
  }
  if (record.size() <= ulid::text_size) return;
  const std::string_view id_text = record.substr(0, ulid::text_size);
  const char mark = record[ulid::text_size];
  const bool context = mark == '-' || mark == '=';
  const bool goes_on_others = mark == '+' || mark == '*';
  std::string_view line = record.substr(ulid::text_size + 1);
  const std::string_view origin = origins_ ? origin_.take(line) : std::string_view();
  if (!context) ++records_;
  // The ULID is only needed for its time, and where a line may go on: no record shorter than this
  // is the first of a split line, whose limit is at least 1 KiB and whose topic has left it.
  constexpr std::size_t split_bytes_least = 1024 - topic_bytes_max - 1;
  ulid id;
  if (goes_on_others || prefix_ == line_prefix::time || line.size() >= split_bytes_least) {
    if (const auto parsed = parse_ulid(id_text)) id = *parsed;
  }
  if (!goes_on(record, id)) {
    if (line_open_) out += '\n';
    print_prefix(id_text, id, context, out);
    if (origins_) {
      look_.part(out, origin, line_part::name);
      look_.separator(out, context ? '-' : ':');
    }
    if (goes_on_others) look_.continued(out);
  }
  print_text(line, mark == '!' || mark == '*' || mark == '=', context, out);
  line_open_ = true;
  last_ = id;
}

void record_printer::print_text(std::string_view text, bool escaped, bool context,
                                std::string& out) {
  if (!escaped) return look_.line(out, text, context);
  const std::string lines = unescaped_record(text);
  for (std::size_t at = 0; at <= lines.size();) {
    const std::size_t end = std::min(lines.find('\n', at), lines.size());
    if (at > 0) out += '\n';
    look_.line(out, std::string_view(lines).substr(at, end - at), context);
    at = end + 1;
  }
}

void record_printer::print_prefix(std::string_view ulid_text, const ulid& id, bool context,
                                  std::string& out) {
  if (prefix_ == line_prefix::none) return;
  if (prefix_ == line_prefix::ulid) {
    look_.part(out, ulid_text, line_part::id);
  } else {
    if (time_second_ != id.ms() / 1000) {
      time_second_ = id.ms() / 1000;
      time_text_ = format_local(id.ms());
    }
    look_.part(out, time_text_, line_part::id);
  }
  look_.separator(out, context ? '-' : ' ');
}

void record_printer::finish(std::string& out) {
  if (line_open_) out += '\n';
  line_open_ = false;
}

std::string format_local(std::uint64_t unix_ms) {
  const auto seconds = static_cast<std::time_t>(unix_ms / 1000);
  std::tm parts{};
  localtime_r(&seconds, &parts);
  std::array<char, 64> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S%z", &parts);
  std::string s = text.data();
  if (s.ends_with("+0000")) return s.substr(0, s.size() - 5) + "Z";
  s.insert(s.size() - 2, ":");
  return s;
}

std::string printable_lines(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    append_printable(out, take_until(text, '\n'));
    out += '\n';
  }
  return out;
}

bool write_out(std::string_view bytes) {
  end_progress();
  while (!bytes.empty()) {
    const ssize_t n = ::write(STDOUT_FILENO, bytes.data(), bytes.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && errno == EAGAIN) {  // somebody else has made it so
      pollfd out{STDOUT_FILENO, POLLOUT, 0};
      (void)::poll(&out, 1, -1);
      continue;
    }
    if (n < 0 && errno == EPIPE) return false;
    if (n < 0) {
      std::fprintf(stderr, "oklog: cannot write to standard output: %s\n", std::strerror(errno));
      std::_Exit(exit_error);
    }
    bytes.remove_prefix(static_cast<std::size_t>(n));
  }
  return true;
}

bool output_unread() {
  pollfd out{STDOUT_FILENO, 0, 0};
  return ::poll(&out, 1, 0) == 1 && (out.revents & (POLLERR | POLLHUP)) != 0;
}

namespace {

constexpr std::size_t known_max = 10'000;
constexpr std::string_view nobody_knows = "?";

// Where the object that begins `text` ends, or the word null. It holds strings alone.
std::size_t end_of_labels(std::string_view text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == ' ') return i;
    if (text[i] == '"') i = std::min(find_closing_quote(text, i + 1), text.size());
  }
  return text.size();
}

}  // namespace

std::string origin_of(const std::string& labels, bool for_people) {
  const auto all = parse_json(labels);
  std::string_view source = source_label;
  if (for_people && !member_in(all, "pod").is_string()) {
    // The first two names are used by OpenTelemetry and by Loki's driver for Docker.
    for (const char* name : {"container.name", "container_name", "container"}) {
      if (!text_in(all, name).empty()) source = name;
    }
  }
  std::string text;
  for (const std::string_view name : {host_label, source}) {
    const json& value = member_in(all, name);
    // Control characters would make two lines of one, in a pipe too.
    if (value.is_string()) text += (text.empty() ? "" : " ") + printable(value.get<std::string>());
  }
  return text.empty() ? std::string(nobody_knows) : text;
}

std::string_view origin_reader::take(std::string_view& line) {
  const std::size_t end = end_of_labels(line);
  const std::string_view object = line.substr(0, end);
  line.remove_prefix(std::min(end + 1, line.size()));
  if (object != last_) last_ = object;
  if (known_.size() > known_max) known_.clear();
  const auto [at, fresh] = known_.try_emplace(last_);
  if (fresh) at->second = origin_of(last_, ::isatty(STDOUT_FILENO) == 1);
  return at->second;
}

int run_while_read(env::real_world& world, env::awaitable<int> main,
                   std::function<void(int)> on_signal) {
  return world.run(beside_reader(world.env().loop, watch_reader(world), std::move(main)),
                   std::move(on_signal));
}

}  // namespace oklog::cmd
