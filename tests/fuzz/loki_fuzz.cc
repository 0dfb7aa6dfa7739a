// Fuzzes Loki push requests, using the first byte to select the encoding. The same bytes are also
// parsed as labels and as a message. Each line must be either stored or rejected, parsed labels
// must round-trip, and a message that is a JSON object must stay at the end of its line.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "intake/claimed_labels.h"
#include "intake/message_text.h"
#include "intake/taken.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/intake/loki.h"
#include "oklog/query/added_fields.h"
#include "oklog/query/json_line.h"

namespace {

using namespace oklog;

void check(bool good) {
  if (!good) std::abort();
}

void try_push(intake::loki_format format, std::string_view body) {
  intake::delivery_options terms = intake::test_terms();
  terms.exact = true;
  intake::delivery to(terms, body);
  const bool read = intake::decode_loki(format, "team", body, to).has_value();
  const std::size_t lines = to.entries() - to.faults().size();
  // A long line is split into several records.
  const std::size_t records = intake::take_all(to).size();
  if (read) check(records >= lines);
}

void try_labels(std::string_view text) {
  field_texts texts;
  std::vector<label> labels;
  if (!intake::read_prometheus_labels(text, texts, labels)) return;
  const label_set first(labels);  // `label_set` converts the labels to valid UTF-8.
  std::string again = "{";
  for (const label& l : first.all()) {
    again += l.name + "=";
    append_json_text(again, l.value);
    again += ',';
  }
  labels.clear();
  check(intake::read_prometheus_labels(again + "}", texts, labels));
  check(label_set(std::move(labels)) == first);
}

void try_message(std::string_view message) {
  intake::message_text text;
  text.begin(message);
  text.add("beside", message);
  json_object json;
  if (json.read(message)) check(text.text().ends_with(message));
  record_view r;
  r.text = text.text();
  r.added = text.added();
  std::string room;
  const std::string_view bare = bare_line(r, room);
  check(message.starts_with(bare) && trim_right(bare, "\r\n") == trim_right(message, "\r\n"));
  added_fields fields;
  const std::vector<added_field> sent{{"beside", message}};
  if (valid_utf8(message)) check(fields.of(r) == sent);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view body(reinterpret_cast<const char*>(data) + 1, size - 1);
  try_push(static_cast<intake::loki_format>(data[0] % 3), body);
  try_labels(body);
  try_message(body);
  return 0;
}
