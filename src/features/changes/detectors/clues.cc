#include "features/changes/detectors/clues.h"

#include <algorithm>
#include <string>
#include <vector>

#include "oklog/base/text.h"
#include "oklog/query/shape.h"

namespace oklog::changes {
namespace {

// Splits the text into lowercase words. For example, "http.statusCode" has three words.
std::vector<std::string> clue_words(std::string_view text) {
  std::vector<std::string> words;
  char last = ' ';
  for (const char c : text) {
    if (is_letter(c)) {
      if (!is_letter(last) || (c <= 'Z' && last >= 'a')) words.emplace_back();
      words.back() += static_cast<char>(c | ' ');
    }
    last = c;
  }
  return words;
}

bool last_word_is_among(std::string_view field, std::string_view list) {
  std::vector<std::string> words = clue_words(field);
  if (words.size() > 1 && (words.back() == "name" || words.back() == "id")) words.pop_back();
  while (!words.empty() && !list.empty()) {
    if (take_until(list, ' ') == words.back()) return true;
  }
  return false;
}

bool has_word_with_stem(std::string_view text, std::string_view stems) {
  const std::vector<std::string> words = clue_words(text);
  while (!stems.empty()) {
    const std::string_view stem = take_until(stems, ' ');
    for (const std::string& word : words) {
      if (word.starts_with(stem) && word != "caller") return true;
    }
  }
  return false;
}

}  // namespace

bool names_version(std::string_view field) {
  return last_word_is_among(field, "version ver release revision rev build image tag commit sha");
}

bool names_place(std::string_view field) {
  return last_word_is_among(
      field, "node host hostname pod instance machine zone az region rack dc datacenter cluster");
}

bool names_client(std::string_view field) {
  return last_word_is_among(field, "client ip addr remote rhost src agent ua");
}

bool names_status(std::string_view field) {
  return last_word_is_among(field, "status code result outcome");
}

bool names_sort_of_line(std::string_view field) {
  return names_message(field) || names_failure(field) ||
         last_word_is_among(field,
                            "level lvl severity stream source filename logger caller method");
}

bool tells_of_intervention(std::string_view text) {
  return has_word_with_stem(
      text,
      "deploy rollout rollback rolled rolling upgrad install flag feature toggl enabl disabl "
      "config setting policy reload migrat alter revok switched failover promot restart reboot "
      "shutdown shutting sigterm paused drain cordon kill oom maintenance");
}

bool tells_of_change(std::string_view text) {
  return has_word_with_stem(
      text,
      "updated changed applied released dropp rotated renewed scal resiz elected stopp evict");
}

bool tells_of_deprecation(std::string_view text) {
  return has_word_with_stem(text, "deprecat obsolete");
}

bool tells_of_bad_answer(std::string_view text) {
  return quotes_response(text) || has_word_with_stem(text, "rpc grpc returned unavailable");
}

bool quotes_response(std::string_view text) {
  return has_word_with_stem(text, "upstream downstream responded status");
}

bool tells_of_failure(std::string_view text) {
  return has_word_with_stem(
      text,
      "err fail exception panic fatal crash cannot could unable denied refus reject timeout timed "
      "invalid exceed exhaust corrupt deadlock abort kill oom segfault unavailable unreachable");
}

bool is_statistic(std::string_view pattern) {
  pattern = pattern.substr(0, pattern.rfind(" pid=<*>"));  // The journal input appends this.
  if (pattern.starts_with("# ")) return pattern.find(' ', 2) == pattern.npos;
  const bool has_number = pattern.ends_with(":<*>") || pattern.ends_with("=<*>");
  return has_number && pattern.find_first_of(" \n") == pattern.npos &&
         pattern.contains(':');
}

bool is_wordless(std::string_view pattern) {
  pattern = pattern.substr(0, pattern.rfind(" pid=<*>"));
  return std::ranges::none_of(pattern, [](char c) { return is_letter(c) || (c & 0x80) != 0; });
}

bool tells_of_failed_call(std::string_view text) {
  return tells_of_bad_answer(text) ||
         has_word_with_stem(text,
                            "backend dependency call dial timeout timed deadline refused econn "
                            "etimedout unreachable circuit retry");
}

bool mentions_service(std::string_view text, std::string_view service) {
  if (service.size() < 2) return false;
  for (auto at = text.find(service); at != text.npos; at = text.find(service, at + 1)) {
    const std::string_view before = text.substr(0, at);
    const std::string_view after = text.substr(at + service.size());
    const char left = before.empty() || before.ends_with("//") ? ' ' : before.back();
    const char right = after.empty() ? ' ' : after.front();
    if (!is_alphanumeric(left) && std::string_view("/.-_").find(left) == text.npos &&
        !is_letter(right) && right != '_' && right != '=' && !after.starts_with("\":")) {
      return true;
    }
  }
  return false;
}

}  // namespace oklog::changes
