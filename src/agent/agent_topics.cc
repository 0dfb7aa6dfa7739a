#include "agent/agent_topics.h"

#include "oklog/record/topic_template.h"

namespace oklog::node {

bool agent_topics::admit(const std::string& topic, boot_time now) {
  if (now >= hour_ends_) {
    hour_ends_ = now + std::chrono::hours(1);
    made_.clear();
    beyond_.clear();
  }
  if (made_.size() >= made_an_hour_max && !made_.contains(topic)) {
    beyond_ = topic;
    return false;
  }
  made_.insert(topic);
  if (topic.contains(missing_label_text)) unlabelled_ = topic;
  return true;
}

void agent_topics::add_status(std::vector<input::source_status>& all) const {
  const auto about = [&all](const std::string& topic) -> input::source_status& {
    all.emplace_back().name = "topic " + topic;
    return all.back();
  };
  for (const auto& [topic, block] : forbidden) {
    about(topic).error =
        "lines are waiting because this agent's token has no permission to write to this topic";
  }
  if (!beyond_.empty()) {
    about(beyond_).error = "the input is paused because its labels have created more than " +
                           std::to_string(made_an_hour_max) + " topics within an hour";
  }
  if (!unlabelled_.empty()) {
    about(unlabelled_).note =
        "this topic receives the lines that lack a label required by the topic template";
  }
}

}  // namespace oklog::node
