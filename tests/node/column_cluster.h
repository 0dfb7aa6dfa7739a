// A test cluster of complete nodes that can be upgraded and configured to write columns.
#pragma once

#include "node/json_lines.h"
#include "node/some_nodes.h"
#include "node/whole_nodes.h"

namespace oklog::node_test {

struct column_cluster : whole_nodes {
  explicit column_cluster(std::size_t count) : whole_nodes(count) {
    for (node::config& c : config) {
      c.st.replication_factor = static_cast<std::uint8_t>(count);
      c.in.log.flush_age = std::chrono::milliseconds(200);
      c.st.consume.target_age = std::chrono::milliseconds(200);
    }
  }
  // Starts the cluster as an older version that does not support columns.
  void start_older() {
    for (node::config& c : config) c.reads = cluster::labels_format;
    start_all();
    REQUIRE(all_see(config.size()));
    world.run_for(std::chrono::seconds(10));
    send_json(0);
  }
  // Restarts node `i` with the current version. `columns` sets -store.columns for this start only.
  void start_with(std::size_t i, std::optional<bool> columns = std::nullopt) {
    if (runs(i)) REQUIRE(stop(i) == 0);
    config[i].reads = cluster::all_formats;
    config[i].st.columns = columns;
    REQUIRE(start(i));
    config[i].st.columns.reset();
    world.run_for(std::chrono::seconds(15));
  }
  void upgrade_all() {
    for (std::size_t i = 0; i < config.size(); ++i) start_with(i);
  }
  void lose(std::size_t i) {
    kill(i);
    host(i).lose_disk();
  }
  void send_json(std::size_t to) {
    REQUIRE(send(to, json_lines(sent, 1000)));
    sent += 1000;
    world.run_for(std::chrono::seconds(5));
  }

  // Returns each node's value of the gauge, or '-' if it is down or lacks the metric.
  std::string writing(const char* name = "oklog_store_writes_columns") {
    std::string all;
    for (std::size_t i = 0; i < config.size(); ++i) {
      const std::string value = runs(i) ? metric(i, name) : "";
      all += value.empty() ? "-" : value;
    }
    return all;
  }
  std::string formats() {
    std::string all;
    for (std::size_t i = 0; i < config.size(); ++i) {
      const std::string& dir = config[i].store ? config[i].st.log.path : config[i].in.path;
      const auto text = host(i).stored().contents(dir + "/oklog.json");
      all += nlohmann::json::parse(text.value())["format"].dump();
    }
    return all;
  }
  std::string choice_file(std::size_t i) const { return config[i].st.log.path + "/columns.json"; }
  bool holds_columns(std::size_t i) {
    sim::disk& disk = host(i).stored();
    const auto entries = disk.list(config[i].st.log.path).value();
    return std::ranges::any_of(entries, [&](const env::dir_entry& e) {
      if (!e.name.ends_with(".flushed")) return false;
      return open_store_segment(disk, config[i].st.log.path, e.name)->footer.has_columnar_blocks();
    });
  }
  // Returns the notices about columns and templates in `part` of all nodes' status, one per line.
  std::string said(const char* part) {
    std::string all;
    for (std::size_t i = 0; i < config.size(); ++i) {
      if (!runs(i)) continue;
      const auto status = nlohmann::json::parse(get(i, "/-/status"));
      for (const auto& sentence : status[part]) {
        const std::string text = sentence.get<std::string>();
        if (has(text, "columns") || has(text, "templates")) all += text + "\n";
      }
    }
    return all;
  }
  std::size_t found(std::size_t i) { return lines_in(get(i, query_target("q=answered"))); }

  std::size_t sent = 0;
};

}  // namespace oklog::node_test
