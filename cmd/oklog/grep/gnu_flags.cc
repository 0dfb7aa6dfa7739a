#include "cmd/oklog/grep/gnu_flags.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "oklog/base/text.h"

namespace oklog::cmd {
namespace {

constexpr std::pair<const char*, const char*> gnu_names[] = {{"regexp", "e"},
                                                             {"file", "f"},
                                                             {"basic-regexp", "G"},
                                                             {"extended-regexp", "E"},
                                                             {"fixed-strings", "F"},
                                                             {"perl-regexp", "P"},
                                                             {"ignore-case", "i"},
                                                             {"y", "i"},
                                                             {"invert-match", "v"},
                                                             {"word-regexp", "w"},
                                                             {"line-regexp", "x"},
                                                             {"count", "c"},
                                                             {"quiet", "q"},
                                                             {"silent", "q"},
                                                             {"only-matching", "o"},
                                                             {"files-with-matches", "l"},
                                                             {"files-without-match", "L"},
                                                             {"line-number", "n"},
                                                             {"with-filename", "H"},
                                                             {"no-filename", "h"},
                                                             {"no-messages", "s"},
                                                             {"text", "a"},
                                                             {"recursive", "r"},
                                                             {"dereference-recursive", "R"},
                                                             {"max-count", "m"},
                                                             {"after-context", "A"},
                                                             {"before-context", "B"},
                                                             {"context", "C"},
                                                             {"colour", "color"},
                                                             {"null", "Z"},
                                                             {"null-data", "z"},
                                                             {"byte-offset", "b"},
                                                             {"initial-tab", "T"},
                                                             {"binary", "U"},
                                                             {"directories", "d"},
                                                             {"devices", "D"},
                                                             {"version", "V"}};

constexpr std::string_view letters_with_value = "efmABCdD";
// These two lists hold the long flags that have no one-letter form. One dash also works for them.
constexpr std::string_view names_with_value[] = {
    "store",   "from",        "to",           "topic",           "where",       "include",
    "exclude", "exclude-dir", "exclude-from", "token",           "token.file",  "since",
    "until",   "tls.ca",      "label",        "group-separator", "binary-files"};
constexpr std::string_view names_without_value[] = {
    "color",         "help", "token.plain", "json", "line-buffered", "no-group-separator",
    "no-ignore-case"};

// The flags in each of these sets override each other, so only the last one typed has an effect.
constexpr std::string_view rival_flags[] = {"h H",
                                            "l L",
                                            "i no-ignore-case",
                                            "a I binary-files",
                                            "r d",
                                            "group-separator no-group-separator"};

struct gnu_flag {
  std::string name;                // The flag's declared name. Empty if the argument is not a flag.
  std::vector<std::string> words;  // what `flags` gets
};

bool is_whole_name(std::string_view name) {
  return std::ranges::count(names_with_value, name) +
             std::ranges::count(names_without_value, name) >
         0;
}

std::string declared_name(std::string_view name) {
  for (const auto& [theirs, ours] : gnu_names) {
    if (name == theirs) return ours;
  }
  return std::string(name);
}

bool needs_value(std::string_view declared) {
  if (declared.size() == 1) return letters_with_value.contains(declared);
  return std::ranges::count(names_with_value, declared) > 0;
}

// Expands `typed` to a flag's declared name if it is a unique prefix. Otherwise returns `typed`.
std::string completed_name(std::string_view typed) {
  std::string exact = declared_name(typed);
  if (exact.size() <= 1 || is_whole_name(exact)) return exact;
  std::set<std::string> meant;
  const auto consider = [&](std::string_view name) {
    if (name.starts_with(typed)) meant.insert(declared_name(name));
  };
  for (const auto& names : gnu_names) consider(names.first);
  for (const std::string_view name : names_with_value) consider(name);
  for (const std::string_view name : names_without_value) consider(name);
  return meant.size() == 1 ? *meant.begin() : exact;
}

// Splits "-in5" into single flags. Returns true if the last flag consumes the next argument.
bool split_letters(std::string_view letters, std::vector<gnu_flag>& out) {
  while (!letters.empty()) {
    const std::size_t digits = std::min(letters.find_first_not_of("0123456789"), letters.size());
    if (digits > 0) {
      out.push_back({"C", {"-C", std::string(letters.substr(0, digits))}});
      letters.remove_prefix(digits);
      continue;
    }
    const std::string letter(letters.substr(0, 1));
    out.push_back({declared_name(letter), {"-" + letter}});
    letters.remove_prefix(1);
    if (!needs_value(letter)) continue;
    if (letters.empty()) return true;
    out.back().words.emplace_back(letters);
    break;
  }
  return false;
}

// Appends the flags in `arg` to `out`. Returns true if the last flag consumes the next argument.
bool read_gnu_flags(std::string_view arg, std::vector<gnu_flag>& out) {
  const std::string_view dashes = arg.starts_with("--") ? "--" : "-";
  const std::string_view text = arg.substr(dashes.size());
  const std::string_view typed = text.substr(0, text.find('='));
  if (dashes == "-" && !is_whole_name(typed)) return split_letters(text, out);
  const std::string name = completed_name(typed);
  const std::string value(text.substr(typed.size()));
  if (name == "color" && value.empty()) {
    out.push_back({name, {"--color=auto"}});
  } else {
    out.push_back({name, {std::string(dashes) + name + value}});
  }
  return value.empty() && needs_value(name);
}

// GNU grep treats a negative value for -m as unlimited.
bool lifts_limit(const gnu_flag& flag) {
  std::string_view value = flag.words.back();
  if (flag.words.size() == 1) (void)take_until(value, '=');
  return flag.name == "m" && value.size() > 1 && value[0] == '-' && all_digits(value.substr(1));
}

bool overrides_flag(const gnu_flag& later, const gnu_flag& earlier) {
  if (lifts_limit(later)) return earlier.name == "m";
  return std::ranges::any_of(rival_flags, [&](std::string_view set) {
    const std::vector<std::string_view> names = split(set, ' ');
    return later.name != earlier.name && std::ranges::count(names, later.name) > 0 &&
           std::ranges::count(names, earlier.name) > 0;
  });
}

std::vector<gnu_flag> read_gnu_arguments(const std::vector<std::string>& args) {
  std::vector<gnu_flag> all;
  for (auto at = args.begin(); at != args.end(); ++at) {
    if (*at == "--") {
      all.push_back({"", std::vector<std::string>(at, args.end())});
      break;
    }
    if (at->size() < 2 || at->front() != '-') {
      all.push_back({"", {*at}});
    } else if (read_gnu_flags(*at, all) && at + 1 != args.end()) {
      all.back().words.push_back(*++at);
    }
  }
  std::vector<gnu_flag> kept;
  for (gnu_flag& flag : all) {
    if (!flag.name.empty()) {
      std::erase_if(kept, [&flag](const gnu_flag& before) { return overrides_flag(flag, before); });
    }
    if (!lifts_limit(flag)) kept.push_back(std::move(flag));
  }
  return kept;
}

}  // namespace

void declare_gnu_names(flags& f) {
  for (const auto& [theirs, ours] : gnu_names) f.also(theirs, ours);
}

std::vector<std::string> gnu_arguments(const std::vector<std::string>& args) {
  std::vector<std::string> out;
  for (const gnu_flag& flag : read_gnu_arguments(args)) {
    out.insert(out.end(), flag.words.begin(), flag.words.end());
  }
  return out;
}

std::vector<std::string> gnu_flag_order(const std::vector<std::string>& args) {
  std::vector<std::string> names;
  for (const gnu_flag& flag : read_gnu_arguments(args)) {
    if (!flag.name.empty()) names.push_back(flag.name);
  }
  return names;
}

}  // namespace oklog::cmd
