// Encodes the input lines as columns, repeating each line four times so that none is rare. Every
// byte must round-trip, and each field must have the same value in the columns as in the text.
// The same lines are also encoded as templates.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "columns/field_comparison.h"
#include "columns/lines.h"
#include "oklog/base/assert.h"
#include "oklog/columns/encoder.h"
#include "store/write/column_rules.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace oklog;
  constexpr std::size_t names_max = 24;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  std::string text;
  for (int i = 0; i < 4; ++i) text.append(input) += '\n';
  text = test::with_ballast(text);

  column_rules rules;
  std::string frames;
  columns::encoder encoder(rules, size);
  ASSERT(encoder.encode_templates(text, frames) != columns::outcome::mismatch,
         "the templates decode to the text");
  const columns::outcome outcome = encoder.encode(text, frames);
  ASSERT(outcome != columns::outcome::mismatch, "the columns decode to the text");
  if (outcome != columns::outcome::encoded) return 0;

  std::vector<std::string> names{"level", "a", "a.b", "status", "host", "message.status"};
  field_reader fields;
  for (const std::string_view line : split(input, '\n')) {
    for (const text_field& f : fields.all(line)) {
      if (names.size() < names_max) names.emplace_back(f.name);
    }
  }
  columns::reader block;
  block.open(frames).value();
  const std::string difference = test::field_comparison().difference(block, text, names);
  ASSERT(difference.empty(), difference);
  return 0;
}
