// Converts the text of a block into columns (docs/dev/format.md, "Columnar blocks").
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/columns/column.h"
#include "oklog/columns/text_span.h"

namespace oklog::columns {

class line_rules;

inline constexpr std::size_t text_bytes_target = std::size_t{1024} * 1024;
inline constexpr std::uint32_t lines_max = 65'536;
// A template block has this version of the field parsing rules, because its columns are not fields.
inline constexpr std::uint32_t template_rules = 0;

enum class outcome : std::uint8_t {
  encoded,
  plain_text,  // Most lines have no fields.
  irregular,   // The lines have too many distinct keys, key orders or templates.
  too_large,   // The block would exceed the limits that readers enforce.
  mismatch,    // The columns decoded to different text, which indicates a bug or faulty hardware.
};

// This class is not thread-safe. It reuses buffers and remembers which columns suit a dictionary.
class encoder {
 public:
  // `rules` must outlive the encoder. `seed` seeds the hash tables and does not affect the output.
  encoder(line_rules& rules, std::uint64_t seed);
  ~encoder();

  // Sets `frames` to the frames that follow a block's header frame, and verifies that they decode
  // to `text`. REQUIRES: `text` has 1 to `lines_max` lines that each end in a line feed, and the
  // stream numbers in `optional` are strictly ascending.
  outcome encode(std::string_view text, std::string& frames,
                 std::span<const optional_stream> optional = {});
  // Like encode(), but splits the lines into templates and variables instead of fields. The result
  // may be larger than the compressed text, so the caller should compare the two.
  outcome encode_templates(std::string_view text, std::string& frames);
  // Returns the sorted positions of long hex IDs and UUIDs in the most recently encoded text.
  const std::vector<text_span>& ids() const;

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::columns
