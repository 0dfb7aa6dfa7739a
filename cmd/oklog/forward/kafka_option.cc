
#include <algorithm>
#include <string>
#include <vector>

#include "cmd/oklog/erase_secret.h"
#include "cmd/oklog/flag_places.h"
#include "cmd/oklog/forward/input_options.h"
#include "oklog/input/kafka.h"

namespace oklog::cmd {
namespace {

// Splits at commas, so that one variable can list several topics. Patterns are not split.
std::vector<std::string> single_topics(const std::vector<std::string>& given) {
  std::vector<std::string> out;
  for (std::string_view rest : given) {
    while (!rest.empty()) {
      const std::size_t size = rest.starts_with('^') ? rest.size() : rest.find(',');
      const std::string_view one = rest.substr(0, size);
      if (!one.empty()) out.emplace_back(one);
      rest.remove_prefix(std::min(rest.size(), one.size() + 1));
    }
  }
  return out;
}

class kafka_option final : public input_option {
 public:
  void declare(flags& to) override {
    to.add(
        "kafka", brokers_,
        "read Kafka topics from these brokers, such as k1:9092,k2:9092. Each message becomes one\n"
        "line, and its offset is committed once an ingester has received it");
    to.add("kafka.topic", topics_,
           "Kafka topic to read, or a pattern such as '^web-.*' (repeatable)");
    to.add("kafka.group", group_, "Kafka consumer group (default: \"oklog\")");
    to.add("kafka.start", start_,
           "where a new consumer group begins reading: earliest (the default) or latest");
    to.add(
        "kafka.key", key_,
        "how to store each message's key: none, field (appended to the text), or label (suitable\n"
        "for up to a few hundred distinct keys)");
    to.add("kafka.headers", headers_, "add a message's headers to its text as fields");
    to.add("kafka.partition", partition_, "label each line with its Kafka partition");
    to.add("kafka.restore", restore_,
           "restore the ID, topic and labels of lines that oklog wrote to Kafka from this oklog\n"
           "topic, so that each line is stored only once (repeatable)");
    to.add("kafka.set", set_,
           "set any librdkafka option, such as security.protocol=SASL_SSL (repeatable)");
    to.add("kafka.settings", settings_file_,
           "file with librdkafka options, one per line, in the format that kcat uses; put "
           "passwords here");
    to.add_secret("kafka.password", password_);
  }

  bool wanted() const override { return !brokers_.empty() || !topics_.empty(); }

  bool may_give_label(std::string_view name) const override {
    return !restore_.empty() || name == source_label || name == "partition" || name == "key";
  }

  result<inputs> make(env::environment env, agent_place& /*place*/) override {
    if (!wanted()) return inputs();
    input::kafka_options o;
    o.brokers = brokers_;
    o.topics = single_topics(topics_);
    if (o.topics.empty())
      return invalid_flag("kafka", "-kafka requires a topic. Specify one with -kafka.topic");
    o.group = group_;
    o.start = start_;
    o.headers = headers_;
    o.restore = single_topics(restore_);
    o.label_partition = partition_;
    o.settings_file = settings_file_;
    auto key = input::parse_kafka_key(key_);
    if (!key) return at_flag("kafka.key", key.error());
    o.key = *key;
    for (const std::string& text : set_) {
      auto one = input::parse_kafka_setting(text);
      if (!one) return at_flag("kafka.set", one.error(), text);
      o.settings.push_back(std::move(*one));
    }
    if (!password_.empty()) o.settings.push_back({"sasl.password", password_});
    hide_secrets(env, o.settings);
    auto made = input::make_kafka_input(env, std::move(o));
    if (!made) {
      const std::string place = place_of_flag(brokers_.empty() ? "kafka.topic" : "kafka");
      return with_context(place + "-kafka", made.error());
    }
    inputs out;
    out.push_back(std::move(*made));
    return out;
  }

 private:
  // Erases secrets from the command line, where anyone who can list processes could read them.
  void hide_secrets(const env::environment& env, const std::vector<input::kafka_setting>& all) {
    bool typed = false;
    for (const input::kafka_setting& s : all) {
      if (input::is_secret(s)) typed = erase_from_command_line(s.value) || typed;
    }
    if (typed) {
      env.log.warn(
          "other users could see a Kafka secret on the command line while oklog was starting. Put "
          "it in a file (-kafka.settings) or in OKLOG_KAFKA_PASSWORD instead");
    }
    if (settings_file_.empty()) return;
    const auto readable = env.fs.readable_by_others(settings_file_);
    if (readable && *readable) {
      env.log.warn(
          "every user of this machine can read the Kafka settings file. Restrict it with chmod 600",
          {{"file", settings_file_}});
    }
  }

  std::string brokers_;
  std::vector<std::string> topics_;
  std::string group_;
  std::string start_;
  std::string key_ = "none";
  std::vector<std::string> restore_;
  std::vector<std::string> set_;
  std::string settings_file_;
  std::string password_;
  bool headers_ = true;
  bool partition_ = false;
};

}  // namespace

std::unique_ptr<input_option> make_kafka_option() {
  return std::make_unique<kafka_option>();
}

}  // namespace oklog::cmd
