// Generates the requests that a Kubernetes cluster's pods would send to Loki's push route. A few
// services write most of the lines.
//
// Each output line holds the time at which a request is due (in Unix ms), a space and the request
// body. The last line holds "facts" and a JSON object with the expected results of the queries in
// pods_questions.py. With METADATA, the pod and trace ID are attached to each line as metadata.
// With TRACES, one plain record in 500 is a stack trace. Every 24 hours, all pods are replaced by
// pods with new names. BUCKET_MS is the width of the histograms' time buckets. If the lines cover
// several days, the facts also include the results for one day and one hour in the middle. The
// output is deterministic.
#include <array>
#include <boost/crc.hpp>
#include <cstdio>
#include <deque>
#include <map>
#include <optional>

#include "bench/pod_services.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/base/time.h"

namespace {

using namespace oklog;
using bench::pod_line;

// Each machine sends one request per round. Rounds grow with the total size, so that sending the
// requests does not take longer than storing their lines.
constexpr std::uint64_t round_bytes_min = 4'000'000;
constexpr std::uint64_t rounds_max = 720;
constexpr std::size_t pods_per_machine = 15;
constexpr std::size_t namespaces = 6;
constexpr std::size_t json_service = 0;
constexpr std::size_t logfmt_service = 3;
constexpr std::size_t last_lines = 100;
constexpr std::uint64_t minute_ms = 60'000;
constexpr std::uint64_t hour_ms = 60 * minute_ms;
constexpr std::uint64_t day_ms = 24 * hour_ms;

struct settings {
  std::uint64_t bytes, seed, pods, services, from_ms, span_ms, metadata, traces, bucket_ms;
};

std::optional<settings> read_settings(int argc, char** argv) {
  std::array<std::uint64_t, 9> n{};
  if (argc != n.size() + 1) return std::nullopt;
  for (std::size_t i = 0; i < n.size(); ++i) {
    const auto number = parse_number<std::uint64_t>(argv[i + 1]);
    if (!number) return std::nullopt;
    n[i] = *number;
  }
  const settings s{n[0], n[1], n[2], n[3], n[4], n[5], n[6], n[7], n[8]};
  if (s.bucket_ms == 0) return std::nullopt;
  if (s.services <= logfmt_service || s.pods < s.services || s.pods > 100'000) return std::nullopt;
  return s;
}

struct pod {
  std::size_t service;
  std::string name;
  json labels;
  std::string labels_text = {};      // Empty until it is needed.
  std::string values = {};           // The unsent entries, each with a separating comma.
  bool quiet = false, busy = false;  // These mark the pods whose lines the queries list.
};

// Computes the expected query results for one time range while the lines are generated.
class answers {
 public:
  answers(std::uint64_t from_ms, std::uint64_t span_ms, std::uint64_t bucket_ms,
          std::size_t services)
      : from_ms_(from_ms), span_ms_(span_ms), bucket_ms_(bucket_ms), services_(services) {}

  bool covers(std::uint64_t ms) const { return ms >= from_ms_ && ms - from_ms_ < span_ms_; }

  // REQUIRES: lines are added in the order of their timestamps.
  void add(const pod& p, const pod_line& line, std::uint64_t ms) {
    if (buckets_.empty() || ms >= (buckets_.back().first + 1) * bucket_ms_)
      buckets_.emplace_back(ms / bucket_ms_, services_);
    tally& of_service = buckets_.back().second[p.service];
    ++of_service.by_level[line.level];
    if (line.failure.ends_with("imeout")) ++of_service.timeouts;  // With "t" or "T".
    note_last(last_, ms);
    if (line.failure.find("deadline") != std::string_view::npos) note_last(last_word_, ms);
    if (p.quiet) note_last(last_quiet_, ms);
    if (p.quiet) note_listed("quiet", ms, line);
    if (p.busy) note_listed("busy", ms, line);
    if (line.status.empty()) return;
    if (line.status == "502") ++counts_["502"]["lines"];
    ++by_path_[line.path];
    if (p.service == json_service) durations_[line.path].push_back(line.duration);
  }

  void note_listed(const char* table, std::uint64_t ms, const pod_line& line) {
    const auto text = parse_json('"' + std::string(line.escaped) + '"').get<std::string>();
    boost::crc_32_type crc;
    crc.process_bytes(text.data(), text.size());
    ++counts_[table]["lines"];
    counts_[table]["sum"] += ms ^ crc.checksum();
  }

  // Call this only once.
  json finish(const std::deque<bench::pod_service>& services) {
    for (const auto& [bucket, tallies] : buckets_) {
      for (std::size_t i = 0; i < tallies.size(); ++i)
        count_tally(std::to_string(bucket), i, services[i].name, tallies[i]);
    }
    json out = {{"from_ms", from_ms_},
                {"last", last_},
                {"last word", last_word_},
                {"last quiet", last_quiet_}};
    for (std::size_t i = 0; i < by_path_.size(); ++i)
      count("paths", bench::request_paths[i], by_path_[i]);
    for (auto& [path, values] : durations_) out["p95"][bench::request_paths[path]] = p95_of(values);
    out.update(counts_);
    return out;
  }

 private:
  // Counts the lines of one service in one time bucket.
  struct tally {
    std::array<std::uint64_t, std::size(bench::levels)> by_level{};
    std::uint64_t timeouts = 0;
  };

  void count(const char* table, const std::string& key, std::uint64_t lines) {
    if (lines > 0) counts_[table][key] += lines;
  }

  void count_tally(const std::string& bucket, std::size_t service, const std::string& app,
                   const tally& t) {
    count("timeouts", bucket, t.timeouts);
    if (service == json_service) count("app timeouts", bucket, t.timeouts);
    for (std::size_t i = 0; i < t.by_level.size(); ++i) {
      const std::uint64_t lines = t.by_level[i];
      const std::string level(bench::levels[i]);
      const std::string with_level = (bucket + " ").append(level);
      count("buckets", bucket, lines);
      count("levels", with_level, lines);
      count("apps", app, lines);
      if (service % namespaces == 0) count("namespace", level, lines);
      if (service == logfmt_service) count("app levels", with_level, lines);
      if (service == json_service) count("app", "lines", lines);
    }
  }

  static void note_last(std::deque<std::uint64_t>& times, std::uint64_t ms) {
    times.push_back(ms);
    if (times.size() > last_lines) times.pop_front();
  }

  // Returns two adjacent values, because definitions of a percentile differ by one rank.
  static json p95_of(std::vector<std::uint32_t>& hundredths) {
    std::ranges::sort(hundredths);
    const std::size_t last = hundredths.size() - 1;
    const std::size_t rank = last * 95 / 100;
    return {hundredths[rank] / 100.0, hundredths[std::min(rank + 1, last)] / 100.0};
  }

  std::uint64_t from_ms_, span_ms_, bucket_ms_;
  std::size_t services_;
  std::vector<std::pair<std::uint64_t, std::vector<tally>>> buckets_;
  std::vector<std::uint64_t> by_path_ = std::vector<std::uint64_t>(bench::request_paths.size());
  std::map<std::string, std::map<std::string, std::uint64_t>> counts_;
  std::deque<std::uint64_t> last_, last_word_, last_quiet_;
  std::map<std::size_t, std::vector<std::uint32_t>> durations_;  // Indexed by path.
};

class pod_cluster {
 public:
  explicit pod_cluster(const settings& s)
      : s_(s),
        random_(s.seed),
        choice_(s.services),
        pods_of_(s.services),
        machines_((s.pods + pods_per_machine - 1) / pods_per_machine) {
    for (std::size_t i = 0; i < s.services; ++i)
      services_.emplace_back(i, s.traces != 0, s.metadata == 0, random_);
    for (std::size_t i = 0; i < s.pods; ++i) add_pod(i % s.services);
    for (std::string& id : trace_ids_) id = new_id();
    remember_names();
    answers_.emplace_back(s.from_ms, s.span_ms, s.bucket_ms, s.services);
    if (s.span_ms < 2 * day_ms) return;
    answers_.emplace_back(s.from_ms + s.span_ms / 2 / day_ms * day_ms, day_ms, hour_ms, s.services);
    answers_.emplace_back(s.from_ms + s.span_ms / 2 / hour_ms * hour_ms, hour_ms, minute_ms,
                          s.services);
  }

  void write_all() {
    const std::uint64_t round_bytes = std::max(round_bytes_min, s_.bytes / rounds_max);
    while (written_ < s_.bytes) {
      const std::uint64_t end = std::min(s_.bytes, written_ + round_bytes);
      while (written_ < end && current_day() == day_) write_line();
      for (const std::vector<pod*>& machine : machines_) send(machine);
      if (current_day() != day_) replace_pods();
    }
    json facts = answers_[0].finish(services_);
    if (answers_.size() > 1)
      facts.update(
          {{"day", answers_[1].finish(services_)}, {"hour", answers_[2].finish(services_)}});
    facts["names"] = {{"trace", sought_id_},
                      {"quiet", quiet_name_},
                      {"busy", busy_name_},
                      {"json", services_[json_service].name},
                      {"logfmt", services_[logfmt_service].name}};
    std::printf("facts %s\n", facts.dump().c_str());
  }

 private:
  std::string new_id() { return to_hex(hash128{random_.next(), random_.next()}); }
  std::string new_name(std::size_t service) {
    return services_[service].name + "-" + new_id().substr(0, 12);
  }

  std::uint64_t now_us() const {
    const double done = static_cast<double>(written_) / static_cast<double>(s_.bytes);
    return s_.from_ms * 1000 +
           static_cast<std::uint64_t>(done * 1000 * static_cast<double>(s_.span_ms));
  }

  std::uint64_t current_day() const { return (now_us() / 1000 - s_.from_ms) / day_ms; }

  // The queries for single pods are about pods that run in the middle of the time range.
  void remember_names() {
    if (day_ < s_.span_ms / 2 / day_ms || !quiet_name_.empty()) return;
    quiet_name_ = pods_of_.back().front()->name;
    busy_name_ = pods_.front().name;
    pods_of_.back().front()->quiet = pods_.front().busy = true;
  }

  // REQUIRES: all lines have been sent.
  void replace_pods() {
    day_ = current_day();
    for (pod& p : pods_) {
      p.name = new_name(p.service);
      if (s_.metadata == 0) p.labels["pod"] = p.name;
      p.labels_text.clear();
      p.quiet = p.busy = false;
    }
    remember_names();
  }

  void add_pod(std::size_t service) {
    const std::string& app = services_[service].name;
    const std::string name = new_name(service);
    const std::size_t machine = random_.below(machines_.size());
    json labels = {{"namespace", "space-" + std::to_string(service % namespaces)},
                   {"app", app},
                   {"container", app},
                   {"node", "machine-" + std::to_string(machine)},
                   {"stream", "stdout"}};
    if (s_.metadata == 0) labels["pod"] = name;
    pods_.push_back({service, name, std::move(labels)});
    pods_of_[service].push_back(&pods_.back());
    machines_[machine].push_back(&pods_.back());
  }

  // Each trace ID appears in about four lines. The ID that the benchmark searches for first appears
  // halfway through the output.
  std::string_view next_trace_id() {
    std::string& id = trace_ids_[random_.below(trace_ids_.size())];
    if (!random_.chance(1, 4)) return id;
    id = new_id();
    if (sought_id_.empty() && written_ >= s_.bytes / 2) sought_id_ = id;
    return id;
  }

  void set_time(std::uint64_t us) {
    if (time_.empty() || us / 1'000'000 != second_) {
      second_ = us / 1'000'000;
      time_ = format_rfc3339(wall_time(std::chrono::seconds(second_)));
      time_.insert(time_.size() - 1, ".000000");
      entry_start_ = "[\"" + std::to_string(second_) + "000000000\",\"";
    }
    // The microseconds are followed by one character in `time_`, and by six in `entry_start_`.
    for (int i = 0; i < 6; ++i, us /= 10)
      time_.rbegin()[1 + i] = entry_start_.rbegin()[6 + i] = static_cast<char>('0' + us % 10);
  }

  void write_line() {
    const std::vector<pod*>& replicas = pods_of_[choice_.draw(random_)];
    pod& p = *replicas[random_.below(replicas.size())];
    bench::pod_service& service = services_[p.service];
    const std::uint64_t us = now_us();
    set_time(us);
    const std::string_view id = service.has_trace_ids() ? next_trace_id() : "";
    const pod_line line = service.write(time_, id);
    p.values.append(entry_start_).append(line.escaped);
    if (s_.metadata != 0) {
      p.values.append(R"(",{"pod":")").append(p.name);
      if (!id.empty()) p.values.append(R"(","trace_id":")").append(id);
    }
    p.values += s_.metadata != 0 ? "\"}]," : "\"],";
    written_ += line.bytes + 1;
    for (answers& expected : answers_) {
      if (!expected.covers(us / 1000)) continue;
      if (!id.empty() && id == sought_id_) expected.note_listed("trace", us / 1000, line);
      expected.add(p, line, us / 1000);
    }
  }

  void send(const std::vector<pod*>& machine) {
    streams_.clear();
    for (pod* const p : machine) {
      if (p->values.empty()) continue;
      p->values.back() = ']';
      if (p->labels_text.empty()) p->labels_text = p->labels.dump();
      streams_.append(streams_.empty() ? "" : ",").append(R"({"stream":)").append(p->labels_text);
      streams_.append(R"(,"values":[)").append(p->values).append("}");
      p->values.clear();
    }
    if (streams_.empty()) return;
    std::printf("%s {\"streams\":[", std::to_string(now_us() / 1000).c_str());
    std::fwrite(streams_.data(), 1, streams_.size(), stdout);
    std::fputs("]}\n", stdout);
  }

  const settings s_;
  bench::pod_random random_;
  bench::skewed_choice choice_;
  std::deque<bench::pod_service> services_;
  std::deque<pod> pods_;
  std::vector<std::vector<pod*>> pods_of_;  // Indexed by service.
  std::vector<std::vector<pod*>> machines_;
  std::array<std::string, 64> trace_ids_;  // The trace IDs of the requests in progress.
  std::string streams_;                    // The buffer for a request.
  std::string sought_id_;
  std::string quiet_name_;
  std::string busy_name_;
  std::uint64_t day_ = 0;  // The day of the current pods, counted from `from_ms`.
  std::uint64_t written_ = 0;
  std::uint64_t second_ = 0;
  std::string time_;
  std::string entry_start_;  // The JSON that precedes a line, including its time in nanoseconds.
  std::vector<answers> answers_;  // For the whole range, and then for one day and one hour.
};

}  // namespace

int main(int argc, char** argv) {
  const std::optional<settings> s = read_settings(argc, argv);
  if (!s) {
    std::fputs(
        "make_pods BYTES SEED PODS SERVICES FROM_MS SPAN_MS METADATA TRACES BUCKET_MS\n"
        "All arguments are numbers. METADATA and TRACES are 0 or 1, BUCKET_MS is at least 1,\n"
        "and 4 <= SERVICES <= PODS <= 100000.\n",
        stderr);
    return 2;
  }
  pod_cluster(*s).write_all();
  return std::fflush(stdout) == 0 && std::ferror(stdout) == 0 ? 0 : 1;
}
