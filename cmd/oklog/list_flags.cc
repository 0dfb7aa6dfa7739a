#include "cmd/oklog/list_flags.h"

#include <filesystem>
#include <fstream>
#include <iostream>

#include "cmd/oklog/local_node.h"
#include "cmd/oklog/pattern_flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/verbs.h"
#include "features/changes/wording/line_command.h"
#include "oklog/query/list_file.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Reads a file, a pipe, or standard input if `path` is "-".
result<std::string> read_list_bytes(env::filesystem& fs, const std::string& path) {
  std::error_code unknown;
  if (path != "-" && !std::filesystem::is_other(path, unknown)) {
    return env::read_given_file(fs, path, list_file_bytes_max);
  }
  std::ifstream pipe;
  if (path != "-") pipe.open(path);
  std::istream& in = path == "-" ? std::cin : pipe;
  std::string bytes;
  std::string piece(std::size_t{64} * 1024, '\0');
  while (in && bytes.size() <= list_file_bytes_max) {
    in.read(piece.data(), std::ssize(piece));
    bytes.append(piece, 0, static_cast<std::size_t>(in.gcount()));
  }
  if (bytes.size() > list_file_bytes_max)
    return fail(errc::invalid, "the list is larger than the limit of 256 MiB");
  if (in.bad() || !in.eof()) return fail(errc::io, "cannot read " + excerpt(path));
  return bytes;
}

const char* about_list_in(const std::string& verb) {
  if (verb == "alert")
    return ". Each entry gets its own alert, which by default fires on the first matching line";
  if (verb != "query" && verb != "logs") return "";
  return ". Reports which entries were found, and searches all stored lines unless you set -from";
}

}  // namespace

void declare(flags& f, list_flags& l) {
  f.add("list", l.files,
        std::string("select lines that contain an entry from this file, which lists one address, "
                    "hash, name or domain per line") +
            about_list_in(f.verb()));
  f.add("list-column", l.column,
        "read the -list file as CSV and use the column with this name (or with this number, if the "
        "file has no header)");
  f.add("list-exact", l.exact,
        "match -list entries literally, like grep -F -f: matching is case-sensitive and includes "
        "parts of words, and comments and defanged forms such as example[.]com are not recognized");
}

std::optional<int> check(const flags& f, const list_flags& l) {
  if (l.files.size() > 1) {
    return f.wrong("list",
                   "accepts only one file. To combine several, use -list <(cat a.txt b.txt)");
  }
  if (l.given() && f.typed("list-column") && l.column.empty()) {
    return f.wrong("list-column", "requires a column name or number");
  }
  for (const char* name : {"list-column", "list-exact"}) {
    if (!l.given() && f.typed(name)) return f.wrong(name, "has no effect without -list");
  }
  return std::nullopt;
}

std::optional<int> read_list(const flags& f, const list_flags& l, env::filesystem& fs,
                             list_ptr& into) {
  if (!l.given()) return std::nullopt;
  const std::string& given = l.files.front();
  const std::string name = given == "-" ? "standard input" : excerpt(given);
  auto bytes = read_list_bytes(fs, given);
  if (!bytes) return f.wrong("list", bytes.error().what);
  const list_format format{l.exact ? list_mode::exact : list_mode::words, l.column};
  auto file = read_list_file(std::move(*bytes), format);
  if (!file) return f.wrong("list", name + ": " + file.error().what);
  for (const std::string& note : file->notes) {
    (void)say(f.verb().c_str(), std::string(name).append(": ").append(note), exit_done);
  }
  auto list = api::named_list(std::move(file->text));
  if (!list) return f.wrong("list", name + ": " + list.error().what);
  into = std::move(*list);
  return std::nullopt;
}

std::string pasted_flags(const list_flags& l) {
  if (!l.given()) return "";
  std::string text = changes::pasted_flag("list", l.files.front());
  if (!l.column.empty()) text += changes::pasted_flag("list-column", l.column);
  return l.exact ? text + " -list-exact" : text;
}

env::awaitable<result<>> hand_over_list(http::client by, std::string node, list_ptr list,
                                        api::list_use use) {
  if (!list) co_return result<>{};
  const result<> sent = co_await api::send_list(by, node, list, use);
  if (sent) co_return sent;
  const errc code = sent.error().code;
  if (code == errc::not_found) co_return fail(code, too_old_for("-list"));
  co_return fail(code, "cannot send the list: " + with_advice_if_refused(sent.error()).what);
}

}  // namespace oklog::cmd
