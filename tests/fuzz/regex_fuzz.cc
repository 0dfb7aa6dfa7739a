// The first line of the input is a regular expression, and the others are log lines. The automaton
// must not contradict RE2, either on single lines or on their templates.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/text.h"
#include "oklog/columns/encoder.h"
#include "oklog/query/matcher.h"
#include "store/scan/columns/template_regex.h"
#include "store/write/column_rules.h"

namespace {

using namespace oklog;

std::vector<line_verdict> verdicts_of_templates(const regex_automaton& automaton,
                                                std::string_view text) {
  static column_rules rules;
  static columns::encoder encoder(rules, 1);
  std::string frames;
  if (encoder.encode_templates(text, frames) != columns::outcome::encoded) return {};
  columns::reader reader;
  if (!reader.open(frames)) std::abort();
  std::vector<line_verdict> verdicts(reader.lines());
  if (!decide_on_templates(reader, automaton, verdicts)) std::abort();
  return verdicts;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size >= columns::lines_max) return 0;
  std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string pattern(take_until(input, '\n'));
  const std::string text = std::string(input) + '\n';
  const bool ignore_case = size % 2 == 1;
  const auto reference = matcher::make({pattern}, {.regex = true, .ignore_case = ignore_case});
  const auto automaton = reference ? regex_automaton::make({pattern}, ignore_case) : std::nullopt;
  if (!automaton) return 0;
  const std::vector<line_verdict> verdicts = verdicts_of_templates(*automaton, text);
  std::string_view rest = text;
  for (std::size_t i = 0; !rest.empty(); ++i) {
    const std::string_view line = take_until(rest, '\n');
    const bool matches = reference->matches(line);
    const auto last = automaton->finish(automaton->run(regex_automaton::line_start, line));
    if (last == (matches ? regex_automaton::rejected : regex_automaton::matched)) std::abort();
    if (!verdicts.empty() && verdicts[i] == (matches ? line_verdict::no : line_verdict::yes))
      std::abort();
  }
  return 0;
}
