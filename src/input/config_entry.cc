#include "input/config_entry.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "input/config_values.h"
#include "input/kafka/kafka_restore.h"
#include "oklog/base/byte_count.h"
#include "oklog/base/text.h"
#include "oklog/input/config.h"
#include "oklog/input/file_pattern.h"
#include "oklog/input/kafka.h"
#include "oklog/input/machine.h"

namespace oklog::input {

// The following functions parse the host, socket and exec inputs, for example:
//   - host: {interval: 10s}
//   - socket: tcp://127.0.0.1:5140
//   - exec: df -h
//     interval: 5m
namespace {

result<duration> read_interval(const yaml_node& node, const std::string& key) {
  TRY_LET(const std::string word, read_word(node, key));
  const auto every = parse_duration(word);
  if (every && *every >= machine_interval_min) return *every;
  return wrong(node, key, "expected a duration of at least one second, such as 10s");
}

// Parses the keys that these inputs share (name, topic, labels). Returns false for any other key.
result<bool> read_common(machine_source& to, const std::string& name, const yaml_node& value,
                         const std::string& key) {
  if (name == "name") {
    TRY_LET(to.name, read_name(value, key));
  } else if (name == "topic") {
    TRY_LET(to.topic, read_topic(value, key));
  } else if (name == "labels") {
    TRY_LET(to.labels, read_labels(value, key));
  } else {
    return false;
  }
  return true;
}

std::string entry_key(const char* kind, const yaml_node& node) {
  return std::string(kind) + " " + yaml_identity(node);
}

result<> read_host_entry(const yaml_node& node, const std::string& where, agent_config& to) {
  host_options o;
  for (const auto& entry : node.entries) {
    const std::string name = entry.key.text;
    const std::string key = part_of(where, name);
    TRY_LET(const bool known, read_common(o.is, name, entry.value, key));
    if (known) continue;
    if (name != "host") {
      return wrong(entry.key, key,
                   "unknown key. A host input accepts host, name, topic and labels");
    }
    if (entry.value.is_null()) continue;  // A bare `host:` uses the defaults.
    const yaml_node& interval = entry.value.is_map() ? entry.value["interval"] : entry.value;
    if (!interval || (entry.value.is_map() && entry.value.entries.size() != 1)) {
      return wrong(entry.value, key, "expected {interval: 10s}");
    }
    TRY_LET(o.every, read_interval(interval, part_of(key, "interval")));
  }
  const auto make = [o](env::environment env) -> result<std::unique_ptr<input>> {
    return make_host_input(env, o);
  };
  to.others.push_back({entry_key("host", node), make, o.is.name, configured_input::need::host});
  return {};
}

result<> read_socket_entry(const yaml_node& node, const std::string& where, agent_config& to) {
  socket_options o;
  machine_source is;
  for (const auto& entry : node.entries) {
    const std::string name = entry.key.text;
    const std::string key = part_of(where, name);
    TRY_LET(const bool known, read_common(is, name, entry.value, key));
    if (known) continue;
    if (name != "socket") {
      return wrong(entry.key, key,
                   "unknown key. A socket input accepts socket, name, topic and labels");
    }
    TRY_LET(const std::string word, read_word(entry.value, key));
    TRY(take(o, parse_socket(word), entry.value, key));
  }
  o.is = is;
  const auto make = [o](env::environment env) -> result<std::unique_ptr<input>> {
    return make_socket_input(env, o);
  };
  const auto need =
      is_open_to_others(o) ? configured_input::need::open_socket : configured_input::need::socket;
  to.others.push_back({entry_key("socket", node), make, is.name, need});
  return {};
}

result<> read_exec_entry(const yaml_node& node, const std::string& where, agent_config& to) {
  exec_options o;
  for (const auto& entry : node.entries) {
    const std::string name = entry.key.text;
    const std::string key = part_of(where, name);
    TRY_LET(const bool known, read_common(o.is, name, entry.value, key));
    if (known) continue;
    if (name == "exec") {
      TRY_LET(o.command, read_word(entry.value, key));
    } else if (name == "interval") {
      TRY_LET(o.every, read_interval(entry.value, key));
    } else {
      return wrong(entry.key, key,
                   "unknown key. An exec input accepts exec, interval, name, topic and labels");
    }
  }
  if (o.command.empty()) return wrong(node, part_of(where, "exec"), "expected a command");
  const auto make = [o](env::environment env) -> result<std::unique_ptr<input>> {
    return make_exec_input(env, o);
  };
  to.others.push_back({entry_key("exec", node), make, o.is.name, configured_input::need::exec});
  return {};
}

}  // namespace

// Parses a Kafka input, for example:
//   - kafka: [k1:9092, k2:9092]
//     topics: [orders, "^web-.*"]
result<> read_kafka_input(const yaml_node& node, const std::string& where, agent_config& to);

namespace {

struct input_key {
  std::string_view name;
  result<> (*read)(file_rule& rule, const yaml_node& node, const std::string& key);
};

result<> read_path(file_rule& rule, const yaml_node& node, const std::string& key) {
  TRY_LET(std::vector<std::string> paths, read_words(node, key));
  for (const std::string& path : paths) rule.paths.push_back(with_home(path));
  return {};
}

constexpr std::array<input_key, 14> input_keys{{
    {"name",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.name, read_name(node, key));
       return {};
     }},
    {"path", read_path},
    {"paths", read_path},
    {"exclude",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.exclude, read_words(node, key));
       return {};
     }},
    {"topic",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.topic, read_topic(node, key));
       return {};
     }},
    {"labels",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.labels, read_labels(node, key));
       return {};
     }},
    {"start",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       return take(rule.start, parse_file_start(word), node, key);
     }},
    {"time",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       return take(rule.time, parse_line_time(word), node, key);
     }},
    {"zone",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.zone, read_word(node, key));
       const auto named = env::check_zone_name(rule.zone);
       return named ? named : wrong(node, key, named.error().what);
     }},
    {"multiline",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       rule.multiline = parse_multiline(word);
       return {};
     }},
    {"format",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.format, read_word(node, key));
       return {};
     }},
    {"limit",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       return take(rule.bytes_a_second, parse_bytes(word), node, key);
     }},
    {"pod_labels",
     [](file_rule& rule, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(rule.pod_labels, read_words(node, key));
       return {};
     }},
    {"type",
     [](file_rule&, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       if (word == "file") return {};
       return wrong(node, key, "expected \"file\". To read from a message queue, use -mq");
     }},
}};

result<file_rule> read_file_rule(const yaml_node& node, const std::string& where) {
  if (!node.is_map())
    return wrong(node, where, "expected an input, such as {path: /var/log/*.log}");
  file_rule rule;
  for (const auto& entry : node.entries) {
    const std::string name = entry.key.text;
    const auto known = std::find_if(input_keys.begin(), input_keys.end(),
                                    [&](const input_key& k) { return k.name == name; });
    if (known == input_keys.end()) {
      return wrong(entry.key, part_of(where, name),
                   "unknown key. A file input accepts name, path, exclude, topic, labels, start, "
                   "time, zone, multiline, format, limit and pod_labels");
    }
    TRY(known->read(rule, entry.value, part_of(where, name)));
  }
  if (auto checked = check_rule(rule); !checked) return wrong_input(node, where, checked.error());
  return rule;
}

// Each kind of input other than files is recognised by a key that only it has.
struct other_kind {
  std::string_view key;
  result<> (*read)(const yaml_node& node, const std::string& where, agent_config& to);
};
constexpr other_kind other_kinds[] = {
    {"kafka", read_kafka_input},
    {"host", read_host_entry},
    {"socket", read_socket_entry},
    {"exec", read_exec_entry},
};

}  // namespace

result<> read_entry(const yaml_node& node, const std::string& where, agent_config& to) {
  if (node.is_map() && node["journal"]) {
    TRY_LET(const std::vector<journal_rule> some, read_journal_rules(node, where));
    to.journals.insert(to.journals.end(), some.begin(), some.end());
    return {};
  }
  for (const other_kind& kind : other_kinds) {
    if (node.is_map() && node[kind.key]) return kind.read(node, where, to);
  }
  TRY_LET(file_rule rule, read_file_rule(node, where));
  to.files.push_back(std::move(rule));
  return {};
}

namespace {

result<> read_kafka_settings(kafka_options& o, const yaml_node& node, const std::string& key) {
  if (!node.is_map()) {
    return wrong(node, key,
                 "expected a mapping of names to values, such as {security.protocol: SASL_SSL}");
  }
  for (const auto& entry : node.entries) {
    const std::string name = entry.key.text;
    TRY_LET(std::string value, read_word(entry.value, part_of(key, name)));
    o.settings.push_back({name, std::move(value)});
  }
  return {};
}

struct kafka_config_key {
  std::string_view name;
  result<> (*read)(kafka_options& o, const yaml_node& node, const std::string& key);
};

template <auto member, auto read_value>
result<> read_to(kafka_options& o, const yaml_node& node, const std::string& key) {
  TRY_LET(o.*member, read_value(node, key));
  return {};
}

constexpr std::array<kafka_config_key, 14> kafka_config_keys{{
    {"name", read_to<&kafka_options::name, read_name>},
    {"kafka",
     [](kafka_options& o, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::vector<std::string> brokers, read_words(node, key));
       o.brokers = join_with(brokers, ",");
       return {};
     }},
    {"topics", read_to<&kafka_options::topics, read_words>},
    {"group", read_to<&kafka_options::group, read_word>},
    {"start", read_to<&kafka_options::start, read_word>},
    {"key",
     [](kafka_options& o, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       return take(o.key, parse_kafka_key(word), node, key);
     }},
    {"headers", read_to<&kafka_options::headers, read_flag_word>},
    {"partition", read_to<&kafka_options::label_partition, read_flag_word>},
    {"restore",
     [](kafka_options& o, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(o.restore, read_words(node, key));
       const result<> valid = check_restored_topics(o.restore);
       if (!valid) return wrong(node, key, valid.error().what);
       return {};
     }},
    {"set", read_kafka_settings},
    {"settings", read_to<&kafka_options::settings_file, read_word>},
    {"topic", read_to<&kafka_options::topic, read_topic>},
    {"labels", read_to<&kafka_options::labels, read_labels>},
    {"type",
     [](kafka_options&, const yaml_node& node, const std::string& key) -> result<> {
       TRY_LET(const std::string word, read_word(node, key));
       if (word == "kafka") return {};
       return wrong(node, key, "expected kafka");
     }},
}};

}  // namespace

result<> read_kafka_input(const yaml_node& node, const std::string& where, agent_config& to) {
  kafka_options o;
  for (const auto& entry : node.entries) {
    const std::string name = entry.key.text;
    const auto known = std::find_if(kafka_config_keys.begin(), kafka_config_keys.end(),
                                    [&](const kafka_config_key& k) { return k.name == name; });
    if (known == kafka_config_keys.end()) {
      return wrong(entry.key, part_of(where, name),
                   "unknown key. A Kafka input accepts kafka (the brokers), topics, group, start, "
                   "key, headers, partition, restore, set, settings, topic and labels");
    }
    TRY(known->read(o, entry.value, part_of(where, name)));
  }
  if (o.topics.empty()) {
    return wrong(node, part_of(where, "topics"),
                 "expected the Kafka topics to read, such as [orders, \"^web-.*\"]. The separate "
                 "key \"topic\" sets the oklog topic in which the lines are stored");
  }
  const auto make = [o](env::environment env) { return make_kafka_input(env, o); };
  to.others.push_back({"kafka " + yaml_identity(node), make, o.name});
  return {};
}

}  // namespace oklog::input
