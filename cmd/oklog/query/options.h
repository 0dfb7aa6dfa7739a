// The flags of `oklog query`, and which of them can be combined.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cmd/oklog/bucket/bucket_flags.h"
#include "cmd/oklog/credentials.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/pattern_flags.h"
#include "oklog/query/pattern_question.h"
#include "oklog/query/query.h"

namespace oklog::cmd {

inline constexpr const char* default_store = "localhost:7650";

// The flags that ask for numbers instead of lines, or for lines as rows of a table.
struct table_flags {
  std::string top;                // -top NAME
  std::vector<std::string> calc;  // -calc FUNCTIONS
  std::string by;                 // -by NAME,NAME
  std::string every;              // -every 1m
  std::string fields;             // -fields time,host
  std::string sort;               // -sort took:asc
  // Derived from the flags above and -o.
  bool rows = false;  // each match is a row, with -fields or the default ones
  bool csv = false;
  bool sightings = false;                 // -list, and no flag that asks for lines or other numbers
  std::optional<pattern_order> patterns;  // set by `oklog patterns`
  bool changes = false;                   // set by `oklog changes`
  bool lists_fields = false;              // set by `oklog fields`
  bool internal_labels = false;           // `oklog fields -internal`

  bool counts() const {
    return !top.empty() || !every.empty() || !calc.empty() || sightings || patterns;
  }
  // Those of all -calc flags.
  std::vector<std::string> field_names() const;  // Of -top, -by, -calc, -sort and -fields.
  std::string functions() const;
};

struct query_options {
  const flags* typed = nullptr;  // The command's arguments, which a hint repeats.
  std::string store = default_store;
  credentials who;
  std::string from = "1h";
  std::string to = "now";
  std::string in_case;  // -case NAME
  pattern_flags pattern;
  table_flags table;
  bool list_lines = false;              // -lines
  std::optional<std::uint64_t> before;  // -B
  std::optional<std::uint64_t> after;   // -A
  std::optional<std::uint64_t> around;  // -C
  std::string context = "stream";
  std::optional<std::uint64_t> first;  // -m
  std::optional<std::uint64_t> last;   // -n
  std::string order = "asc";
  std::vector<std::string> files;
  std::vector<std::string> format_files;  // -formats
  std::vector<std::string> more_files;  // the bare arguments
  std::vector<std::string> words;       // the bare arguments that are search words
  bucket_flags bucket_access;           // for -files s3://...
  std::uint64_t bucket_query_max = bucket::options().query_bytes_max;
  bool file_alone = false;   // for `tail`: a single word may be a file
  bool previous = false;     // for `logs`: containers before their restart
  std::string possible_pod;  // For `logs`, this is a search word that may be meant as a pod.
  bool pod_prefix = false;
  bool word_hinted = false;  // If true, a hint has already explained how a word was interpreted.
  bool quiet = false;        // If true, an empty result is not reported (`grep -q`).
  bool from_given = false;
  bool count = false;
  bool follow = false;
  bool allow_partial = false;
  bool stats = false;
  bool nocopy = false;
  bool ulid = false;
  bool time = false;
  bool verbose = false;
  bool explain = false;

  context_lines context_wanted() const;
  // Whether -files names a bucket. A bare word never does: it may be what is searched for.
  bool reads_bucket() const;
  bool descending() const { return order == "desc"; }
  bool explains() const { return verbose || explain; }
};

// -from: all that is stored.
inline constexpr const char* since_ever = "1970-01-01T00:00:00Z";

void declare(flags& f, query_options& o);
// For commands that sum lines up instead of printing them: the node, the range and the lines.
void declare_summary(flags& f, query_options& o, const char* about_from);
void declare_files(flags& f, query_options& o);
// Derives the rest from what was given. As for grep, the first bare word is searched for, and files
// may follow; further words must match too. Without -from, -n searches all stored lines.
void complete(const flags& f, query_options& o);
// What is wrong with bare words that are neither search words nor files, and what was probably
// meant. Empty if there are none. Call complete() first.
std::string about_stray_words(const flags& f, const query_options& o);
// If all files are directories: the first that holds no node's data. Otherwise empty.
std::string foreign_directory(const query_options& o);
// On error, prints it and returns the exit code.
std::optional<int> check(const flags& f, const query_options& o,
                         warning_level least = warning_level::probable);

}  // namespace oklog::cmd
