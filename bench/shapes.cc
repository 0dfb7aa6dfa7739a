// Measures how accurately lines are grouped into patterns, and how fast the patterns are computed.
//
//   shapes_accuracy DIRECTORY [-v]
//
// Each NAME.tsv in the directory has lines of the form EVENT, tab, MESSAGE, as in Loghub. A line
// counts as correct if the lines that share its pattern are exactly those that share its EVENT.
// Accuracy is the fraction of correct lines. With -v, the program also lists the incorrect
// patterns.
#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/query/shape.h"

namespace {

struct judged_line {
  std::string event;
  std::string message;
};

std::vector<judged_line> read_lines(const std::filesystem::path& path) {
  std::vector<judged_line> lines;
  std::ifstream in(path);
  for (std::string line; std::getline(in, line);) {
    const std::size_t tab = line.find('\t');
    if (tab != line.npos) lines.push_back({line.substr(0, tab), line.substr(tab + 1)});
  }
  return lines;
}

// Returns the text of each line's pattern.
std::vector<std::string> patterns_of(const std::vector<judged_line>& lines) {
  std::vector<std::string> patterns;
  patterns.reserve(lines.size());
  for (const judged_line& line : lines) patterns.push_back(oklog::shape_of(line.message));
  const std::set<std::string> distinct(patterns.begin(), patterns.end());
  const std::vector<std::string_view> shapes(distinct.begin(), distinct.end());
  std::map<std::string_view, std::string> merged;
  for (const oklog::merged_pattern& family : oklog::merge_shapes(shapes)) {
    for (const std::size_t member : family.members) merged[shapes[member]] = family.text;
  }
  for (std::string& pattern : patterns) {
    if (const auto found = merged.find(pattern); found != merged.end()) pattern = found->second;
  }
  return patterns;
}

double accuracy(const std::vector<judged_line>& lines, bool verbose) {
  const std::vector<std::string> patterns = patterns_of(lines);
  std::map<std::string, std::size_t> of_event;
  std::map<std::string, std::map<std::string, std::size_t>> events_of_pattern;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    ++of_event[lines[i].event];
    ++events_of_pattern[patterns[i]][lines[i].event];
  }
  std::size_t right = 0;
  for (const auto& [pattern, events] : events_of_pattern) {
    for (const auto& [event, count] : events) {
      if (events.size() == 1 && count == of_event[event]) {
        right += count;
      } else if (verbose) {
        std::printf("  %-5s %4zu of %4zu  %s\n", event.c_str(), count, of_event[event],
                    pattern.c_str());
      }
    }
  }
  return static_cast<double>(right) / static_cast<double>(lines.size());
}

// Returns the CPU time to compute a line's pattern and level, as the best of several rounds.
double nanoseconds_a_line(const std::vector<judged_line>& lines) {
  oklog::field_reader reader;
  std::clock_t best = CLOCKS_PER_SEC;
  for (int round = 0; round < 20; ++round) {
    const std::clock_t begun = std::clock();
    for (const judged_line& line : lines) (void)reader.shape(line.message);
    best = std::min(best, std::clock() - begun);
  }
  return static_cast<double>(best) * 1e9 / CLOCKS_PER_SEC / static_cast<double>(lines.size());
}

}  // namespace

int main(int argc, char** argv) {
  std::set<std::filesystem::path> files;
  std::error_code unreadable;
  for (const auto& entry :
       std::filesystem::directory_iterator(argc > 1 ? argv[1] : "", unreadable)) {
    if (entry.path().extension() == ".tsv") files.insert(entry.path());
  }
  if (files.empty()) {
    std::fputs("usage: shapes_accuracy DIRECTORY [-v], with files NAME.tsv in the directory\n",
               stderr);
    return 2;
  }
  const bool verbose = argc > 2 && std::string_view(argv[2]) == "-v";
  double sum = 0;
  for (const std::filesystem::path& file : files) {
    const std::vector<judged_line> lines = read_lines(file);
    if (lines.empty()) {
      std::fprintf(stderr, "%s has no line with a tab\n", file.c_str());
      return 1;
    }
    const double right = accuracy(lines, verbose);
    std::printf("%-12s %.3f %5.0f ns a line\n", file.stem().c_str(), right,
                nanoseconds_a_line(lines));
    sum += right;
  }
  std::printf("%-12s %.3f\n", "average", sum / static_cast<double>(files.size()));
  return 0;
}
