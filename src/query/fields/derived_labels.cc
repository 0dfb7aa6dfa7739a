#include "oklog/query/derived_labels.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "oklog/query/reading/earlier_rules.h"
#include "oklog/record/pushed_labels.h"
#include "oklog/record/topic.h"

namespace oklog {
namespace {

constexpr auto service_labels = std::to_array<std::string_view>(
    {"service", "app", "application", "app_name", "name", "app_kubernetes_io_name", "container",
     "container_name", "k8s_container_name", "component", "workload", "job", "k8s_job_name"});
constexpr auto namespace_labels = std::to_array<std::string_view>(
    {"namespace", "namespace_name", "k8s_namespace_name", "service_namespace"});
constexpr auto container_labels =
    std::to_array<std::string_view>({"container", "container_name", "k8s_container_name"});

constexpr std::string_view no_service;

char clean_byte(char c) {
  return is_alphanumeric(c) ? c : '_';
}

std::string_view value_by_clean_name(std::string_view name, const label_set* labels) {
  if (labels == nullptr) return {};
  std::string_view first;
  for (const label& l : labels->all()) {
    if (!std::ranges::equal(l.name, name, {}, clean_byte)) continue;
    if (l.name == name) return l.value;
    if (first.empty()) first = l.value;
  }
  return first;
}

std::string_view first_value_of(std::span<const std::string_view> names, const label_set* labels) {
  for (const std::string_view name : names) {
    const std::string_view value = value_by_clean_name(name, labels);
    if (!value.empty()) return value;
  }
  return {};
}

std::string with_masked_numbers(std::string_view source) {
  std::string masked;
  for (const char c : source) {
    if (!is_digit(c) || !masked.ends_with('#')) masked += is_digit(c) ? '#' : c;
  }
  return masked;
}

// Returns the name that the agent inferred, unless a topic or a label other than `app` names the
// service. The journal input sets `app` to the name of the program, which may be an interpreter.
std::string_view inferred_service(std::string_view topic, const label_set* labels) {
  const std::string* const name =
      labels != nullptr ? labels->find(inferred_service_label) : nullptr;
  if (name == nullptr || !added_formats::infers_services()) return {};
  for (const std::string_view source : service_labels) {
    if (!value_by_clean_name(source, labels).empty()) return source == "app" ? *name : no_service;
  }
  return topic == default_topic ? *name : no_service;
}

std::optional<std::string_view> given_service(std::string_view topic, const label_set* labels) {
  const std::string_view named = first_value_of(service_labels, labels);
  if (!named.empty()) return named;
  if (topic.empty()) return std::nullopt;
  if (topic != default_topic) return topic;
  const std::string_view source = value_by_clean_name(source_label, labels);
  return source.empty() ? "unknown_service" : source;
}

std::optional<std::string_view> derived_service(std::string_view topic, const label_set* labels) {
  const std::string_view inferred = inferred_service(topic, labels);
  return inferred.empty() ? given_service(topic, labels) : inferred;
}

}  // namespace

std::string clean_name(std::string_view name) {
  std::string clean = !name.empty() && is_digit(name.front()) ? "_" : "";
  for (const char c : name) clean += clean_byte(c);
  return clean;
}

std::span<const std::string_view> service_name_sources() {
  return service_labels;
}

std::optional<std::string_view> derived_label(std::string_view name, std::string_view topic,
                                              const label_set* labels) {
  const std::string_view own = value_by_clean_name(name, labels);
  if (!own.empty()) return own;
  if (name == service_name_label) return derived_service(topic, labels);
  if (name != "topic") return own;
  return topic.empty() ? std::nullopt : std::optional(topic);
}

std::string_view former_service_name(std::string_view topic, const label_set* labels) {
  if (inferred_service(topic, labels).empty()) return {};
  if (is_yielding_label(*labels, source_label)) return {};  // That source never named a service.
  if (!value_by_clean_name(service_name_label, labels).empty()) return {};
  return given_service(topic, labels).value_or("");
}

stream_service service_of(std::string_view topic, const label_set* labels) {
  stream_service service;
  service.space = first_value_of(namespace_labels, labels);
  service.name = derived_label(service_name_label, topic, labels).value_or("");
  // Ignore the container name, because Compose numbers the containers of a service.
  if (service.space.empty() && labels != nullptr && is_yielding_label(*labels, "project")) {
    service.space = *labels->find("project");
    return service;
  }
  // Ignore the container name, because Swarm changes it at each deployment.
  if (service.space.empty() && labels != nullptr && is_yielding_label(*labels, "service")) {
    return service;
  }
  service.part = first_value_of(container_labels, labels);
  if (service.part.empty())
    service.part = with_masked_numbers(value_by_clean_name(source_label, labels));
  return service;
}

}  // namespace oklog
