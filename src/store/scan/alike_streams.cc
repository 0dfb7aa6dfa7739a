#include "store/scan/alike_streams.h"

#include <string>

#include "oklog/base/bytes.h"

namespace oklog {
namespace {

char kind_of_labels(const label_set* labels) {
  if (labels == nullptr) return 'u';
  return has_csv_columns(labels) ? 'c' : 'k';
}

// All that the question learns from one stream's topic and labels.
std::string stream_signature(const block_columns& streams, const block_choice& choice,
                             std::size_t run, const where_clause& where, const grouping* by) {
  thread_local field_reader reader;
  std::string signature;
  if (!choice.runs[run]) return signature;
  signature += 'w';
  if (!choice.asked.empty()) {
    const where_clause::choice& of = choice.asked[run];
    signature += {static_cast<char>(of.is), kind_of_labels(of.by)};
    put_int(signature, of.open);
    put_int(signature, of.unwritten);
    for (const test_bits tests : {of.tests.met, of.tests.failed, of.tests.by_text}) {
      put_int(signature, tests);
    }
    for (std::size_t i = 0; i < where.size(); ++i) {
      if ((of.open >> i & 1) != 0)
        signature += static_cast<char>(where[i].holds(reader, {{}, of.by}));
    }
  }
  if (by == nullptr) return signature;
  const id_run& first = streams.runs[run];
  const labels_ptr* const labels = choice.labels ? choice.labels->find(first.stream) : nullptr;
  const record_origin origin{streams.topics[first.topic],
                             labels != nullptr ? labels->get() : nullptr};
  signature += kind_of_labels(origin.labels);
  for (std::size_t i = 0; i < by->asked().size(); ++i) {
    const field_values found = reader.find(by->asked()[i], origin);
    signature += static_cast<char>(found.there);
    append_values(signature, found.values);
    if (const auto service = by->asked()[i].fallback(origin))
      append_values(signature, {&*service, 1});
  }
  return signature;
}

}  // namespace

bool streams_are_alike(const block_columns& streams, const block_choice& choice,
                       const where_clause& where, const grouping* by) {
  if (streams.topics.size() != 1) return false;
  const std::string first = stream_signature(streams, choice, 0, where, by);
  for (std::size_t run = 1; run < streams.runs.size(); ++run) {
    if (stream_signature(streams, choice, run, where, by) != first) return false;
  }
  return true;
}

}  // namespace oklog
