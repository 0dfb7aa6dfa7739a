#include "cmd/oklog/serve/log_sentences.h"

#include <unistd.h>

#include <algorithm>
#include <mutex>
#include <set>

#include "cmd/oklog/human.h"
#include "env/log_queue.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t printed_problems_max = 1000;

// Removes a value from the front of `rest`. Control characters stay escaped.
std::string take_log_value(std::string_view& rest) {
  if (!rest.starts_with('"')) return std::string(take_until(rest, ' '));
  const std::size_t end = std::min(find_closing_quote(rest, 1), rest.size());
  std::string value;
  for (std::size_t i = 1; i < end; ++i) {
    if (rest[i] == '\\' && i + 1 < end && (rest[i + 1] == '"' || rest[i + 1] == '\\')) ++i;
    value += rest[i];
  }
  rest.remove_prefix(std::min(end + 2, rest.size()));
  return value;
}

std::string with_full_stop(std::string text) {
  return text.ends_with('.') || text.ends_with('?') ? std::move(text) : text + ".";
}

class sentence_logger final : public logger {
 public:
  void count_dropped(const counter& in) override { queue_.count_dropped(in); }

 private:
  bool wants(log_level level) const override { return level >= log_level::info; }

  void write(log_level level, std::string_view line) override {
    const log_entry entry(line);
    const std::lock_guard lock(mutex_);
    if (level == log_level::info || problems_.size() >= printed_problems_max) problems_.clear();
    std::string target = entry.field("target");
    if (target.starts_with("tcp://")) target.erase(0, target.find("//") + 2);
    if (entry.is_connect_failure()) {
      report_connect_failure(target, entry);
    } else if (entry.is_connect_success()) {
      if (!connect_errors_.empty()) print("connected to " + target + ". Lines are now being sent.");
      connect_errors_.clear();
    } else if (level == log_level::info || problems_.insert(entry.sentence()).second) {
      print(entry.sentence());
    }
  }

  // Reports refused connections only once in total, because one node may have several addresses.
  void report_connect_failure(const std::string& target, const log_entry& entry) {
    const std::string why = entry.field("err");
    const bool no_node = entry.field("refused") == "true";
    if (connect_errors_.size() >= printed_problems_max) return;
    if (!connect_errors_.insert(no_node ? "" : why).second) return;
    std::string text = "cannot connect to " + target;
    text += no_node ? " (connection refused). Start a node there with `oklog ingeststore`."
                    : with_full_stop(": " + why);
    if (no_node || entry.field("retrying") == "true") {
      text += " oklog will keep retrying until you press Ctrl-C.";
    }
    print(text);
  }

  // The escape sequence erases the progress bar, if there is one.
  void print(const std::string& text) {
    queue_.add("\x1b[K" + wrapped(printable(text), "oklog forward: "));
  }

  std::mutex mutex_;
  std::set<std::string> problems_;
  std::set<std::string> connect_errors_;
  env::log_queue queue_{STDERR_FILENO, [](std::uint64_t n) {
                          return "oklog forward: " + std::to_string(n) +
                                 " messages were dropped because the terminal was blocked.\n";
                        }};
};

}  // namespace

log_entry::log_entry(std::string_view line) {
  while (!line.empty()) {
    std::string key(take_until(line, '='));
    std::string value = take_log_value(line);
    if (key == "msg" && message.empty()) {
      message = std::move(value);
    } else {
      fields.emplace_back(std::move(key), std::move(value));
    }
  }
}

std::string log_entry::field(std::string_view key) const {
  const auto found = std::ranges::find_if(fields, [key](const auto& f) { return f.first == key; });
  return found == fields.end() ? "" : found->second;
}

std::string log_entry::sentence() const {
  std::string details;
  std::string reason;
  for (auto [key, value] : fields) {
    if (key == "err" || key == "why") {
      reason = value;
    } else if (key != "times" && !value.empty()) {
      std::ranges::replace(key, '_', ' ');
      details.append(details.empty() ? "" : ", ").append(key).append(": ").append(value);
    }
  }
  // Append the details to the first sentence, because any later sentences give advice.
  const std::size_t end = std::min(message.find(". "), message.size());
  std::string text = message.substr(0, end);
  const bool one_clause = text.find_first_of(",:;") == text.npos;
  if (!details.empty()) text += " (" + details + ")";
  if (!reason.empty()) text += (one_clause ? ": " : ". Reason: ") + reason;
  text = with_full_stop(std::move(text));
  return printable(end < message.size() ? with_full_stop(text + message.substr(end + 1)) : text);
}

std::unique_ptr<logger> make_sentence_logger() {
  return std::make_unique<sentence_logger>();
}

}  // namespace oklog::cmd
