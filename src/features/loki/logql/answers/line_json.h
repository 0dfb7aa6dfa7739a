// The JSON of lines in answers and in the messages of a tail. Invalid UTF-8 becomes U+FFFD.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "features/loki/logql/answers/first_lines.h"
#include "features/loki/logql/stages/pipeline.h"

namespace oklog::logql {

enum class line_encoding : std::uint8_t {
  flat,         // every label of a line is a label of its stream
  categorized,  // metadata and parsed labels stand beside each line
  legacy,       // as /api/prom has it
};

answer_line encode_line(line_encoding encoding, const ulid& id, std::string_view line,
                        std::span<const line_label> labels);

// Appends an array of streams. Neighbouring lines of one stream share an element.
void append_streams(std::string& out, line_encoding encoding, std::span<const answer_line> lines);
// The members that hold `ordered` in an answer: each stream once, sorted by labels.
std::string streams_result(line_encoding encoding, std::vector<answer_line> ordered);

// A message of a tail, without its closing brace. `dropped` need no entries.
std::string open_tail_message(line_encoding encoding, std::span<const answer_line> lines,
                              std::span<const answer_line> dropped);

}  // namespace oklog::logql
