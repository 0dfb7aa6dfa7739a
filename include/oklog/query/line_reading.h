// The parts of a line on which its sample can depend, beside its topic and labels. Whatever is not
// listed here can be replaced without changing the sample, so a scan need not read it.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace oklog {

inline constexpr std::size_t read_words_max = 8;
inline constexpr std::size_t read_word_bytes_max = 63;

struct line_reading {
  bool whole_text = false;  // any byte may matter, so the other members say nothing
  bool level = false;
  bool all_metadata = false;  // every value in its added part may matter

  // Whether the line contains each of these. None is empty.
  std::vector<std::string> words = {};
  bool any_case = false;  // some of them in any case, by the rules of Unicode

  // The line is parsed as a JSON object, and as logfmt that skips broken pairs.
  bool json = false;
  bool logfmt = false;
  // The labels that matter of its metadata and of what the parsers find. A key may give a label if
  // both have the same letters and digits.
  std::vector<std::string> names = {};
  // Members of JSON that matter with all that is in them, with dots between nested names.
  std::vector<std::string> json_paths = {};
  // Unless empty, one more label. Beside whether it is empty, its value is used in only one way: it
  // becomes the sample's value, or else is copied into its key.
  std::string passed = {};
  bool passes_number = false;
  // Further names that matter only in metadata, since other labels are derived from them.
  std::vector<std::string> metadata_names = {};

  bool parses() const { return json || logfmt; }
  bool reads_text() const { return whole_text || parses() || !words.empty(); }
};

}  // namespace oklog
