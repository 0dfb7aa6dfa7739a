#include "features/loki/logql/stages/stream.h"

#include <algorithm>

#include "features/loki/logql/stages/otlp_names.h"
#include "oklog/query/json_line.h"
#include "oklog/record/pushed_labels.h"

namespace oklog::logql {

label_list stream_of(std::string_view topic, const label_set* labels) {
  label_list stream{{"topic", {}}, {std::string(service_name_label), {}}};
  if (labels != nullptr) {
    labels = &labels->as_sent();
    stream.reserve(labels->all().size() + stream.size());
    for (const label& l : labels->all()) {
      if (l.name == sent_names_label || l.name == yielding_names_label) continue;
      if (l.name == inferred_service_label) continue;  // It is shown as `service_name`.
      stream.push_back({clean_name(l.name), {}});
    }
  }
  std::ranges::sort(stream);
  stream.erase(std::unique(stream.begin(), stream.end()), stream.end());
  for (label& l : stream) {
    l.value = derived_label(l.name, topic, labels).value_or("");
  }
  std::erase_if(stream, [](const label& l) { return l.value.empty(); });
  return stream;
}

staged_stream stage_stream(label_list stream, const label_set* labels) {
  staged_stream staged;
  staged.labels = std::move(stream);
  if (labels != nullptr) {
    labels = &labels->as_sent();
    for (const std::string_view name : addable_labels) {
      if (is_added_label(labels->all(), name)) staged.added.push_back(name);
    }
    // A stream whose sender set no labels may be OTLP, because Loki's clients always set some.
    staged.may_be_otlp = staged.added.size() == labels->all().size();
    for (const label& l : labels->all()) {
      if (is_yielding_label(*labels, l.name)) staged.added.emplace_back(l.name);
    }
    if (has_otlp_labels(labels->all())) {
      staged.may_be_otlp = true;
      staged.metadata = otlp_metadata_of(staged.labels, *labels);
      staged.labels = without_scope(staged.labels);
    }
  }
  if (labels == nullptr || labels->find("topic") == nullptr) staged.added.emplace_back("topic");
  return staged;
}

std::string_view value_in(const label_list& labels, std::string_view name) {
  const auto at = std::ranges::find(labels, name, &label::name);
  return at != labels.end() ? std::string_view(at->value) : std::string_view();
}

std::string to_text(const label_list& labels) {
  std::string text = "{";
  for (const label& l : labels) {
    text.append(text.size() > 1 ? ", " : "").append(l.name).append("=");
    append_json_text(text, l.value);
  }
  return text + '}';
}

}  // namespace oklog::logql
