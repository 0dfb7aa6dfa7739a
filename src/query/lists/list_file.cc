#include "oklog/query/list_file.h"

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/base/line_ends.h"
#include "oklog/base/size_text.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/query/terminal.h"
#include "query/lists/indicator.h"
#include "query/lists/list_column.h"
#include "query/lists/list_spellings.h"
#include "query/lists/pasted_line.h"

namespace oklog {
namespace {

constexpr std::size_t telling_bytes_min = 3;

// A # inside a word, as in a URL, does not begin a comment. Firewall feeds use ";" for comments.
std::string_view without_list_comment(std::string_view line) {
  if (line.starts_with('#') || line.starts_with(';') || line.starts_with("// ")) return {};
  return line.substr(0, std::min({line.find(" #"), line.find("\t#"), line.find(" ; ")}));
}

// Counts the occurrences of a problem and remembers the first line that had it.
class list_remark {
 public:
  void add(std::size_t line, std::string_view text) {
    if (count_++ > 0) return;
    first_ = "line " + std::to_string(line) + (text.empty() ? "" : ": " + excerpt(text, 60));
  }
  void say(const char* what, std::vector<std::string>& notes) const {
    if (count_ == 0) return;
    notes.push_back(what + (": " + with_commas(count_)) + (count_ > 1 ? " (first on " : " (") +
                    first_ + ")");
  }

 private:
  std::size_t count_ = 0;
  std::string first_;
};

class list_gatherer {
 public:
  explicit list_gatherer(const list_format& format) : format_(format) {}

  result<> take(std::string_view written, std::size_t line) {
    const bool cell = !format_.column.empty();
    if (format_.mode == list_mode::exact) {
      if (written.empty()) empty_.add(line, {});
      return written.empty() ? result<>() : keep(written, line);
    }
    written = without_invisible_ends(written);
    if (!cell) written = without_invisible_ends(without_list_comment(written));
    if (written.empty()) {
      if (cell) empty_.add(line, {});
      return {};
    }
    const std::string folded = fold_ascii(written);
    const pasted_line pasted = read_pasted_line(folded);
    const auto tells = [](char c) { return is_alphanumeric(c) || (c & 0x80) != 0; };
    if (std::ranges::none_of(pasted.entries.front(), tells)) {
      wordless_.add(line, written);
      return {};
    }
    if (pasted.entries.front() != folded) rewritten_.add(line, written);
    if (mentions_indicator(pasted.remark)) remarks_.add(line, written);
    for (const std::string& entry : pasted.entries) {
      TRY(keep(entry, line));
      if (list_remark* const doubt = doubt_about(entry)) doubt->add(line, written);
    }
    return {};
  }

  result<list_file> finish() const {
    std::vector<std::string_view> entries = split(kept_, '\n');
    entries.pop_back();
    const std::size_t read = entries.size();
    std::sort(entries.begin(), entries.end());
    entries.erase(std::unique(entries.begin(), entries.end()), entries.end());
    if (entries.empty()) return fail(errc::invalid, "the list has no entries");
    list_file file{list_text(format_.mode, entries), entries.size(), {}};
    if (file.entries > list_entries_max || file.text.size() > list_bytes_max) {
      return fail(errc::invalid,
                  "the list has " + with_commas(file.entries) + " entries (" +
                      bytes_text(file.text.size()) + "), but the limit is " +
                      with_commas(list_entries_max) +
                      " entries and 16 MiB. Split the list and search for each part");
    }
    if (read > file.entries) {
      file.notes.push_back("duplicate entries that were searched only once: " +
                           with_commas(read - file.entries));
    }
    rewritten_.say("defanged or decorated entries that were converted to their plain form",
                   file.notes);
    empty_.say(
        format_.column.empty() ? "empty lines that were skipped" : "empty cells that were skipped",
        file.notes);
    wordless_.say("entries that were skipped because they contain no letter or digit", file.notes);
    short_.say("entries of one or two characters, which may match many lines", file.notes);
    say_doubts(file);
    return file;
  }

 private:
  // Returns the reason why the entry may miss lines that the user expects, or null.
  list_remark* doubt_about(std::string_view entry) {
    const indicator_kind kind = indicator_kind_of(entry);
    if (kind == indicator_kind::network) return &networks_;
    if (kind == indicator_kind::address) return ipv4_of_entry(entry) ? &ipv4_ : nullptr;
    if (format_.column.empty() && entry.find_first_of(",;\t") != entry.npos) return &rows_;
    if (kind == indicator_kind::place) return &places_;
    if (kind != indicator_kind::none) return nullptr;
    if (entry.find('*') != entry.npos) return &wildcards_;
    const bool words =
        entry.find_first_of(" \t,;") != entry.npos || entry.find("\u00a0") != entry.npos;
    return words || mentions_indicator(entry) ? &phrases_ : nullptr;
  }

  void say_doubts(list_file& file) const {
    std::vector<std::string>& notes = file.notes;
    networks_.say(
        "networks, ranges or invalid addresses that are searched as plain text (addresses within "
        "them will NOT match)",
        notes);
    rows_.say(
        "lines that look like CSV but are searched as whole lines (use -list-column to select a "
        "column)",
        notes);
    places_.say(
        "URLs or hosts with a port, which are searched in full (the host alone will NOT match)",
        notes);
    wildcards_.say("entries containing *, which is matched literally and is NOT a wildcard", notes);
    phrases_.say(
        "entries with several words, which are searched as phrases (a single word will NOT match)",
        notes);
    remarks_.say("comments that contain another address, domain or hash, which is NOT searched",
                 notes);
    if (file.entries > rare_spellings_entries_max) {
      ipv4_.say(
          "IPv4 addresses whose zero-padded and hexadecimal forms will NOT match, because the list "
          "is too long",
          notes);
    }
  }

  result<> keep(std::string_view entry, std::size_t line) {
    if (entry.size() > list_entry_bytes_max) {
      return fail(errc::invalid, "line " + std::to_string(line) + " has " +
                                     with_commas(entry.size()) +
                                     " bytes, but the limit for an entry is " +
                                     with_commas(list_entry_bytes_max) + ". Shorten the entry");
    }
    if (++lines_ > 10 * list_entries_max) {
      return fail(errc::invalid, "the list has more than " + with_commas(lines_ - 1) +
                                     " lines. Remove duplicates with `sort -u`, or split the list");
    }
    if (entry.size() < telling_bytes_min) short_.add(line, entry);
    kept_.append(entry) += '\n';
    return {};
  }

  const list_format& format_;
  std::string kept_;  // The entries, each followed by a line feed.
  std::size_t lines_ = 0;
  list_remark rewritten_, empty_, wordless_, short_;
  list_remark networks_, rows_, places_, wildcards_, phrases_, remarks_, ipv4_;
};

// Detects UTF-16 that lacks a byte order mark, in which every second byte of ASCII text is zero.
std::string with_utf16_mark(std::string bytes) {
  if (bytes.size() < 4 || bytes.size() % 2 != 0) return bytes;
  const auto zero = [&bytes](std::size_t at) { return bytes[at] == '\0'; };
  if (!zero(0) && zero(1) && !zero(2) && zero(3)) bytes.insert(0, utf16_little_mark);
  if (zero(0) && !zero(1) && zero(2) && !zero(3)) bytes.insert(0, utf16_big_mark);
  return bytes;
}

result<> check_list_is_text(std::string_view text, const list_format& format) {
  if (text.starts_with("PK\x03\x04") || text.starts_with("\xd0\xcf\x11\xe0")) {
    return fail(errc::invalid,
                "this is a spreadsheet or ZIP file. Save it as CSV, or extract it first");
  }
  if (text.find('\0') != text.npos) {
    return fail(errc::invalid, "this is not a text file. If it is compressed, decompress it first");
  }
  const std::string_view begin = trim_left(text);
  const bool json = begin.starts_with("{\"") || begin.starts_with("[\"") ||
                    begin.starts_with("[{") || trim(begin.substr(0, begin.find('\n'))) == "{" ||
                    trim(begin.substr(0, begin.find('\n'))) == "[";
  if (json && format.mode == list_mode::words) {
    return fail(
        errc::invalid,
        "this file looks like JSON. Convert it to one entry per line, for example with `jq -r`");
  }
  return {};
}

}  // namespace

result<list_file> read_list_file(std::string bytes, const list_format& format) {
  std::string text = saved_text(with_utf16_mark(std::move(bytes)));
  TRY(check_list_is_text(text, format));
  // Spreadsheets on a Mac may end lines with CR alone.
  if (text.find('\n') == text.npos) std::ranges::replace(text, '\r', '\n');
  for (std::size_t at = find_lone_cr(text); at != text.npos; at = find_lone_cr(text, at)) {
    text[at] = '\n';
  }
  const bool latin1 = format.mode == list_mode::words && !valid_utf8(text);
  if (latin1) text = from_latin1(text);
  list_gatherer all(format);
  if (format.column.empty()) {
    std::string_view rest = text;
    for (std::size_t line = 1; !rest.empty(); ++line) {
      std::string_view written = take_until(rest, '\n');
      if (written.ends_with('\r')) written.remove_suffix(1);
      TRY(all.take(written, line));
    }
  } else {
    TRY(read_list_column(text, format.column, [&all](std::string_view cell, std::size_t line) {
      return all.take(cell, line);
    }));
  }
  TRY_LET(list_file file, all.finish());
  if (latin1)
    file.notes.emplace_back("the file is not valid UTF-8, so it was read as Windows-1252");
  return file;
}

}  // namespace oklog
