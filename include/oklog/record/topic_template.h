// A topic that is made from labels, such as "{namespace}" or "k8s-{namespace}_{app}". Different
// values never give the same topic (rule K35). Tokens and rules name the results, and a retry must
// get the same one from any version, so the spelling can never change:
//
//   kube-system, My_App   as they are
//   shop.web              shop__2eweb: any other byte is "__" and its hexadecimal code. So is the
//                         "-" or "_" that separates this value from a later one
//   missing or empty      no__label
//
// A result that is too long, begins badly or is one of oklog's own topics ends in a hash.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/record/labels.h"

namespace oklog {

// Stands for the value of a label that a stream does not have.
inline constexpr std::string_view missing_label_text = "no__label";

// Whether `text` is meant as a template, valid or not.
inline bool is_topic_template(std::string_view text) {
  return text.find_first_of("{}") != text.npos;
}

class topic_template {
 public:
  // A plain topic is a template without labels. Error: invalid; it does not quote `text`.
  static result<topic_template> parse(std::string_view text);

  const std::vector<std::string>& label_names() const { return names_; }
  // Always a valid topic. If a name occurs twice in `labels`, the last value counts. Pass them as
  // they came: a label_set may have cut or dropped some.
  std::string expand(std::span<const label> labels) const;

 private:
  topic_template() = default;

  std::vector<std::string> names_;
  std::vector<std::string> literals_;  // one before each name, and one after the last
};

}  // namespace oklog
