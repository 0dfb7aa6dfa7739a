#include "testing/history/reduction.h"

#include <vector>

#include "oklog/base/text.h"

namespace oklog::history {
namespace {

// Returns the first words of a failure, without those that name a node, a file or a time.
std::vector<std::string_view> opening_words(std::string_view failure) {
  constexpr std::size_t words_compared = 4;
  std::vector<std::string_view> words;
  for (const std::string_view word : split(failure, ' ')) {
    const bool is_rule_id = word.data() == failure.data() && !word.starts_with('n');
    const bool is_plain = word.find_first_of("0123456789/\"") == word.npos;
    if ((is_rule_id || is_plain) && words.size() < words_compared) words.push_back(word);
  }
  return words;
}

}  // namespace

bool is_same_failure(std::string_view first, std::string_view second) {
  return opening_words(first) == opening_words(second);
}

// Events come last, because removing a feature or a kind of fault changes their numbers.
plan_options reduce(plan_options options, const std::function<bool(const plan&)>& fails) {
  const auto keep_if_it_fails = [&](const plan_options& simpler) {
    if (fails(draw_plan(simpler))) options = simpler;
  };
  for (const feature f : chosen_features(options)) {
    plan_options simpler = options;
    simpler.without_features.insert(f);
    keep_if_it_fails(simpler);
  }
  for (const fault f : all_faults) {
    plan_options simpler = options;
    if (simpler.faults.erase(f) > 0) keep_if_it_fails(simpler);
  }
  for (const fault_event& event : draw_plan(options).events) {
    plan_options simpler = options;
    simpler.without.push_back(event.number);
    keep_if_it_fails(simpler);
  }
  return options;
}

}  // namespace oklog::history
