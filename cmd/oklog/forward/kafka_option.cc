
#include <algorithm>
#include <string>
#include <vector>

#include "cmd/oklog/erase_secret.h"
#include "cmd/oklog/forward/input_options.h"
#include "oklog/input/kafka.h"

namespace oklog::cmd {
namespace {

// Splits at commas, as environment variables need. A pattern keeps its commas.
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
    to.add("kafka", brokers_,
           "read Kafka topics from the cluster of these brokers, such as k1:9092,k2:9092; each\n"
           "message is one record, committed once an ingester has it");
    to.add("kafka.topic", topics_,
           "a topic, or a pattern for topics such as '^web-.*' (repeatable)");
    to.add("kafka.group", group_, "the consumer group, \"oklog\" if not given");
    to.add("kafka.start", start_, "where a new group begins: earliest, if not given, or latest");
    to.add("kafka.key", key_,
           "where to keep a message's key: none, field (after the text), or label (for up to a\n"
           "few hundred different keys)");
    to.add("kafka.headers", headers_, "add a message's headers to its text as fields");
    to.add("kafka.partition", partition_, "label lines with their partition");
    to.add("kafka.set", set_,
           "any setting of librdkafka, such as security.protocol=SASL_SSL (repeatable)");
    to.add("kafka.settings", settings_file_,
           "file with such settings, one per line, as for kcat; put passwords here");
    to.add_secret("kafka.password", password_);
  }

  bool wanted() const override { return !brokers_.empty() || !topics_.empty(); }

  bool may_give_label(std::string_view name) const override {
    return name == source_label || name == "partition" || name == "key";
  }

  result<inputs> make(env::environment env, agent_place& /*place*/) override {
    if (!wanted()) return inputs();
    input::kafka_options o;
    o.brokers = brokers_;
    o.topics = single_topics(topics_);
    if (o.topics.empty()) return fail(errc::invalid, "-kafka needs a topic: -kafka.topic");
    o.group = group_;
    o.start = start_;
    o.headers = headers_;
    o.label_partition = partition_;
    o.settings_file = settings_file_;
    auto key = input::parse_kafka_key(key_);
    if (!key) return with_context("-kafka.key", key.error());
    o.key = *key;
    for (const std::string& text : set_) {
      auto one = input::parse_kafka_setting(text);
      if (!one) return with_context("-kafka.set", one.error());
      o.settings.push_back(std::move(*one));
    }
    if (!password_.empty()) o.settings.push_back({"sasl.password", password_});
    hide_secrets(env, o.settings);
    auto made = input::make_kafka_input(env, std::move(o));
    if (!made) return with_context("-kafka", made.error());
    inputs out;
    out.push_back(std::move(*made));
    return out;
  }

 private:
  // Anyone who can list processes could read them on the command line.
  void hide_secrets(const env::environment& env, const std::vector<input::kafka_setting>& all) {
    bool typed = false;
    for (const input::kafka_setting& s : all) {
      if (input::is_secret(s)) typed = erase_from_command_line(s.value) || typed;
    }
    if (typed) {
      env.log.warn(
          "other users could read a secret of Kafka while this started: put it into a file "
          "(-kafka.settings) or OKLOG_KAFKA_PASSWORD");
    }
    if (settings_file_.empty()) return;
    const auto readable = env.fs.readable_by_others(settings_file_);
    if (readable && *readable) {
      env.log.warn("every user of this machine can read the settings of Kafka",
                   {{"file", settings_file_}});
    }
  }

  std::string brokers_;
  std::vector<std::string> topics_;
  std::string group_;
  std::string start_;
  std::string key_ = "none";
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
