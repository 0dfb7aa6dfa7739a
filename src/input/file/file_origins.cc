#include "input/file/file_origins.h"

#include <algorithm>
#include <span>
#include <utility>

#include "input/file/file_containers.h"
#include "input/file/file_table.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/input/agent_formats.h"
#include "oklog/input/topics.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/derived_labels.h"
#include "oklog/query/formats/service_names.h"
#include "oklog/record/pushed_labels.h"
#include "oklog/record/topic.h"

namespace oklog::input {
namespace {

// An active container's names are reread at this interval, because it may be renamed.
constexpr duration docker_names_last = std::chrono::seconds(10);
constexpr duration docker_names_retry = std::chrono::seconds(1);

// Returns the path by which to look up a log's pod. A link in /var/log/containers has only the
// pod's name, which a later pod may reuse, but its target's directory also has the pod's UID. That
// directory may be anywhere, because /var/log/pods can itself be a link.
std::string pod_path_of(const file_state& log) {
  const auto parts = split(log.place, '/');  // It may end with NAMESPACE_POD_UID/CONTAINER/0.log.
  if (parts.size() < 3 || std::ranges::count(parts[parts.size() - 3], '_') != 2) return log.source;
  std::string path = "/var/log/pods";
  for (const std::string_view part : std::span(parts).last(3)) path.append("/").append(part);
  return container_labels(path) == container_labels(log.source) ? path : log.source;
}

}  // namespace

std::string inferred_file_service(const std::string& source, const origin& whole,
                                  const log_format* format) {
  if (has_container_names(source)) return "";
  // If the topic is empty, the ingester chooses it, and queries decide whether it is the name.
  const std::string_view topic = whole.topic.empty() ? default_topic : whole.topic;
  if (derived_label(service_name_label, topic, whole.labels.get()) != source) return "";
  if (whole.labels->find(inferred_service_label) != nullptr) return "";
  // The two new labels and `stream` must not displace any of the user's labels.
  return whole.labels->all().size() + 3 > labels_max ? "" : service_of_file(source, format);
}

bool may_have_label(const file_rule& rule, std::string_view name) {
  std::vector<std::string> names{"source", "stream", "namespace", "pod"};
  names.insert(names.end(), docker_label_names.begin(), docker_label_names.end());
  for (const label& l : rule.labels) names.push_back(l.name);
  return std::ranges::count(names, name) > 0 ||
         (!rule.pod_labels.empty() &&
          std::ranges::count(pod_label_names(rule.pod_labels), name) > 0);
}

void file_origins::configure(const std::vector<file_rule>& rules) {
  needs_pods_.reset();
  for (const file_rule& rule : rules) {
    if (!rule.pod_labels.empty()) needs_pods_ = rule.name;
  }
  asked_.notify();
}

env::awaitable<void> file_origins::run(sink& to) {
  env::task_group watching(env_.loop);
  for (;;) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (needs_pods_ && pods_ && watching.size() == 0) watching.spawn(pods_->run(to));
    if (questions_.empty()) {
      co_await asked_.wait();
    } else {
      co_await answer_questions();
    }
  }
  watching.stop();
  co_await watching.join();
}

env::awaitable<void> file_origins::answer_questions() {
  std::vector<docker_lookup> all = std::exchange(questions_, {});
  const auto read = [&] {
    for (docker_lookup& q : all) q.answer = read_docker_names(env_.fs, q.log);
  };
  co_await env::offload(env_.loop, read);
  for (docker_lookup& q : all) {
    file_origin& o = *q.of;
    const bool found = q.answer.trouble.empty();
    if (!found && !o.docker) {
      env_.log.warn("cannot read the name of a container", {{"why", q.answer.trouble}});
    }
    // Keep the known names after a container is removed, so that its last lines still get them.
    if (found || !o.docker || !o.docker->trouble.empty()) o.docker = std::move(q.answer);
    o.docker_due = env_.clock.boot() + (found ? docker_names_last : docker_names_retry);
    o.stale = true;
  }
  learned_();
}

void file_origins::add_status(std::vector<source_status>& all) const {
  if (!needs_pods_) return;
  source_status& s = all.emplace_back(pods_ ? pods_->status() : source_status());
  if (pods_) return;
  s.name = "pod_labels";
  s.input = *needs_pods_;
  s.error = "this agent is not watching pods. Start it with -kubernetes.node";
}

bool file_origins::refresh(followed_file& f, const file_rule& rule, const sink& to) {
  if (!f.from) f.from = std::make_shared<file_origin>();
  file_origin& o = *f.from;
  if (env_.clock.boot() >= o.docker_due) {
    o.docker_due = boot_time::max();
    if (has_container_names(f.state->source)) {
      questions_.push_back({f.state->source, f.from});
      asked_.notify();
    }
  }
  const std::uint64_t changes = pods_ ? pods_->changes() : 0;
  if (!o.stale && o.pod_changes == changes) return false;
  o.stale = false;
  o.pod_changes = changes;
  const std::vector<label> before = std::exchange(o.added, {});
  const origin usual = to.defaults();
  work_out(f, rule, usual);
  if (!to.formats().keeps_old_defaults()) {
    const origin whole = complete_origin(of(f, rule, 0), usual);
    add_inferred_service(o.added,
                         inferred_file_service(f.state->source, whole, f.log_formats[0].get()));
  }
  return o.added != before;
}

void file_origins::work_out(followed_file& f, const file_rule& rule, const origin& usual) const {
  file_origin& o = *f.from;
  const std::string& source = f.state->source;
  std::vector<std::string> unknown;
  o.lacks_pod = false;
  if (has_container_names(source)) {
    if (o.docker) o.added = o.docker->labels;
    if (!o.docker || !o.docker->trouble.empty()) {
      unknown.assign(docker_label_names.begin(), docker_label_names.end());
    }
  } else if (!rule.pod_labels.empty() && !container_labels(source).empty()) {
    const std::string path = pod_path_of(*f.state);
    auto known = pods_ ? pods_->labels_of(path, rule.pod_labels) : std::nullopt;
    if (!known && pods_ && !std::exchange(o.sought_pod, true)) pods_->look_for(path);
    o.lacks_pod = !known;
    if (known) o.added = std::move(*known);
    if (!known) unknown = pod_label_names(rule.pod_labels);
  }
  // Labels that the user has set take precedence.
  const auto is_set = [&](const std::string& name) {
    return std::ranges::count(rule.labels, name, &label::name) > 0 ||
           (usual.labels && usual.labels->find(name) != nullptr);
  };
  std::erase_if(o.added, [&](const label& l) { return l.value.empty() || is_set(l.name); });
  mark_as_yielding(o.added);
  if (o.lacks_pod) o.added = unknown_pod_labels(rule.pod_labels);
  o.undecided.clear();
  for (const std::string& name : labels_in_topic(rule.topic.empty() ? usual.topic : rule.topic)) {
    if (is_set(name) || std::ranges::count(unknown, name) == 0) continue;
    o.undecided = "their topic name requires the label " + name + ", which is not known yet";
    if (o.docker) o.undecided += ": " + o.docker->trouble;
  }
  for (const std::uint8_t stream : {std::uint8_t{0}, standard_output, standard_error}) {
    o.topics[stream] = complete_origin(of(f, rule, stream), usual).topic;
  }
}

bool file_origins::is_new(const followed_file& f) const {
  return env_.clock.boot() - std::max(f.found, f.filled) < pod_table::patience;
}

bool file_origins::waits(const followed_file& f, const sink& to) const {
  if (!f.from) return false;
  const file_origin& o = *f.from;
  return !o.undecided.empty() || (o.lacks_pod && is_new(f)) ||
         (!o.docker && has_container_names(f.state->source)) ||
         std::ranges::any_of(o.topics, [&to](const std::string& t) { return to.is_refused(t); });
}

std::string file_origins::why_it_waits(const followed_file& f) const {
  if (!f.from || f.from->undecided.empty() || is_new(f) || !f.news) return "";
  return "lines from this file are delayed because " + f.from->undecided;
}

origin file_origins::of(const followed_file& f, const file_rule& rule, std::uint8_t stream) {
  std::vector<label> all = container_labels(f.state->source);
  all.insert(all.begin(), f.from->added.begin(), f.from->added.end());
  all.push_back({std::string(source_label), f.state->source});
  if (stream != 0) all.push_back({"stream", stream == standard_output ? "stdout" : "stderr"});
  if (f.columns) all.push_back({std::string(columns_label), *f.columns});
  const format_ptr& format = f.log_formats[stream == standard_error ? 1 : 0];
  if (format) all.push_back({std::string(format_label), format->name()});
  all.insert(all.end(), rule.labels.begin(), rule.labels.end());
  return {rule.topic, std::make_shared<const label_set>(std::move(all))};
}

}  // namespace oklog::input
