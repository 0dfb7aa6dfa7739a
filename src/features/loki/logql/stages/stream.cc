#include "features/loki/logql/stages/stream.h"

#include <algorithm>

#include "oklog/query/json_line.h"

namespace oklog::logql {

label_list stream_of(std::string_view topic, const label_set* labels) {
  label_list stream{{"topic", {}}, {std::string(service_name_label), {}}};
  if (labels != nullptr) {
    stream.reserve(labels->all().size() + stream.size());
    for (const label& l : labels->all()) stream.push_back({clean_name(l.name), {}});
  }
  std::ranges::sort(stream);
  stream.erase(std::unique(stream.begin(), stream.end()), stream.end());
  for (label& l : stream) {
    l.value = derived_label(l.name, topic, labels).value_or("");
  }
  std::erase_if(stream, [](const label& l) { return l.value.empty(); });
  return stream;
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
