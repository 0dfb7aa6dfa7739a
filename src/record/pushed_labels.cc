#include "oklog/record/pushed_labels.h"

#include <algorithm>

#include "oklog/base/text.h"

namespace oklog {
namespace {

const std::string* pushed_value(std::span<const label> labels, std::string_view name) {
  const auto at = std::ranges::find(labels, name, &label::name);
  return at != labels.end() ? &at->value : nullptr;
}

bool is_listed_in(std::span<const label> labels, std::string_view list, std::string_view name) {
  const std::string* const names = pushed_value(labels, list);
  if (names == nullptr) return false;
  for (std::string_view rest = *names; !rest.empty();) {
    if (take_until(rest, ',') == name) return true;
  }
  return false;
}

bool looks_like_address(std::string_view host) {
  return std::ranges::count(host, ':') >= 2 ||
         (std::ranges::count(host, '.') == 3 && host.find_first_not_of("0123456789.") == host.npos);
}

bool repeats_one_of(std::span<const label> labels, std::string_view value,
                    std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(names, [&](std::string_view name) {
    const std::string* const other = pushed_value(labels, name);
    return other != nullptr && *other == value;
  });
}

}  // namespace

bool is_added_label(std::span<const label> labels, std::string_view name) {
  const std::string* const value = pushed_value(labels, name);
  if (value == nullptr || is_listed_in(labels, sent_names_label, name)) return false;
  if (name == host_label) {
    return looks_like_address(*value) || repeats_one_of(labels, *value,
                                                        {"hostname", "nodename", "node_name",
                                                         "host.name", "k8s.node.name", "host.id"});
  }
  if (name == source_label && repeats_one_of(labels, *value, {"filename"})) return true;
  if (name == source_label || name == iostream_label) return has_otlp_labels(labels);
  return name == sender_label || name == tenant_label;
}

bool is_yielding_label(const label_set& labels, std::string_view name) {
  // A line's own fields must never override the labels that identify its sender.
  return is_listed_in(labels.all(), yielding_names_label, name) && name != sender_label &&
         name != host_label && labels.find(name) != nullptr;
}

void mark_as_yielding(std::vector<label>& labels) {
  std::string names;
  for (const label& l : labels) names.append(names.empty() ? "" : ",").append(l.name);
  if (!names.empty()) labels.push_back({std::string(yielding_names_label), std::move(names)});
}

void add_inferred_service(std::vector<label>& labels, std::string_view service) {
  if (service.empty()) return;
  labels.push_back({std::string(inferred_service_label), std::string(service)});
  const auto names = std::ranges::find(labels, yielding_names_label, &label::name);
  if (names != labels.end()) {
    names->value.append(",").append(inferred_service_label);
  } else {
    labels.push_back({std::string(yielding_names_label), std::string(inferred_service_label)});
  }
}

bool is_origin_name(std::string_view name) {
  return name == source_label || name == inferred_service_label || name == yielding_names_label;
}

label_set with_origin(label_set labels, const pushed_origin& origin) {
  if (origin.source.empty() || std::ranges::any_of(labels.all(), is_origin_name, &label::name)) {
    return labels;
  }
  std::vector<label> all{{std::string(source_label), origin.source}};
  mark_as_yielding(all);
  if (labels.find("app") == nullptr) add_inferred_service(all, origin.service);
  all.insert(all.end(), labels.all().begin(), labels.all().end());
  label_cuts cuts;
  label_set extended(std::move(all), &cuts);
  if (cuts.any()) return labels;
  return extended;
}

bool is_scope_label(std::span<const label> labels, std::string_view name) {
  return name.starts_with("otel.scope.") || is_listed_in(labels, scope_attributes_label, name);
}

bool has_otlp_labels(std::span<const label> labels) {
  static constexpr auto prefixes = std::to_array<std::string_view>(
      {"otel.", "service.", "telemetry.", "deployment.", "k8s.", "container.", "host.", "log."});
  return std::ranges::any_of(labels, [](const label& l) {
    return std::ranges::any_of(prefixes,
                               [&l](std::string_view p) { return l.name.starts_with(p); });
  });
}

}  // namespace oklog
