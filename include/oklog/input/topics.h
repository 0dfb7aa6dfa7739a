// The topic of an agent or an input may be a template (topic_template.h). It depends only on the
// stream's labels and is fixed when the stream opens, so a retry sends the same records (rule K1).
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/input/input.h"

namespace oklog::input {

// Error: invalid, unless it is empty, a topic or a template.
result<> check_topic(std::string_view topic);
// None unless it is a template.
std::vector<std::string> labels_in_topic(std::string_view topic);
// Error: invalid, if it needs a label that is neither the host, nor one `of_agent`, nor one that
// its input `may_give`.
result<> check_topic_labels(std::string_view topic, const std::vector<label>& of_agent,
                            const std::function<bool(std::string_view)>& may_give);

// `of` with the labels of `usual`, its own ones winning, and with the topic that follows from them.
origin complete_origin(origin of, const origin& usual);

}  // namespace oklog::input
