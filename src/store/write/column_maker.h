// Decides for each source, a topic or one of its services, whether its records become columnar
// blocks, and makes them. It remembers where that was in vain, so that plain text costs next to
// nothing. Blocking; one job at a time.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/columns/encoder.h"
#include "oklog/segment/block.h"
#include "store/write/column_rules.h"

namespace oklog {

struct column_counts {
  std::uint64_t raw_bytes = 0;   // of text that became columns
  std::uint64_t mismatches = 0;  // blocks that did not decode to their text, and stayed text
};

class column_maker {
 public:
  explicit column_maker(std::uint64_t seed) : encoder_(rules_, seed) {}

  // Whether the source's next records are to be collected for make().
  bool is_worth_trying(std::string_view source) { return history_of(source).skipped_left == 0; }
  // Whether the records of a block of text are to be collected, too, although it could be copied.
  // Here and in make(), an empty `source` stands for their topic.
  bool wants(const batch& records, std::string_view source = {});
  // Nothing if they are to stay text. REQUIRES: one topic.
  std::optional<encoded_block> make(const batch& records, std::string_view source = {});
  // Where the ids are in the text of the block that was last made.
  const std::vector<columns::text_span>& ids() const { return encoder_.ids(); }
  // So much of the source was written as text.
  void note_text(std::string_view source, std::size_t bytes);
  // A guess from a few records without line feeds: whether most have fields.
  bool finds_fields(const batch& records);

  column_counts take_counts();

 private:
  struct history {
    bool columnar = false;           // its last block was
    std::uint64_t skipped_left = 0;  // bytes until the next try
    unsigned refusals = 0;           // in a row
    double accepted_share = 0;       // of their text: columns up to this need no comparison
    unsigned uncompared = 0;         // blocks since the last comparison
  };

  history& history_of(std::string_view source);
  bool encode(const batch& records, history& past);
  bool is_smaller_than_text(const batch& records, history& past) const;

  column_rules rules_;
  columns::encoder encoder_;
  std::string frames_;
  std::map<std::string, history, std::less<>> sources_;
  column_counts counts_;
};

}  // namespace oklog
