#include "query/fields/level_pairs.h"

#include <algorithm>
#include <array>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/field_heads.h"
#include "oklog/query/field_pairs.h"
#include "oklog/query/otlp_severity.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/byte_class.h"
#include "query/fields/field_time.h"
#include "query/fields/level_head.h"

namespace oklog {
namespace {

bool names_level(std::string_view key) {
  constexpr std::array<std::string_view, 4> keys{"level", "lvl", "severity", "loglevel"};
  return std::any_of(keys.begin(), keys.end(), [key](std::string_view k) {
    return k.size() == key.size() && fold_ascii(key[0]) == k[0] && fold_ascii(key) == k;
  });
}

bool is_longer_level_key(std::string_view key) {
  return key == "log_level" || key == "log.level" || key == "levelname" || key == "level_name";
}

// Returns the number of ordinary words that `word` counts as.
int prose_weight(std::string_view word) {
  // Some languages have no spaces between words, whereas a short non-ASCII word is often a symbol.
  const auto is_wide = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  if (word[0] == '"' || begins_message(word) || std::ranges::count_if(word, is_wide) > 4) {
    return message_words_min;
  }
  word = trim_right(word, ":,.;!");
  const bool letters = word.size() > 1 && std::ranges::all_of(word, is_letter);
  return letters && !is_day_or_month(word) && word != "stdout" && word != "stderr" ? 1 : 0;
}

// Reads a text as runs of consecutive pairs, with other text between the runs.
class level_pair_reader {
 public:
  explicit level_pair_reader(std::string_view text) : text_(text) {
    if (const auto head = syslog_head_of(text)) message_ = text.size() - head->rest.size();
  }

  level_pairs read() {
    field_pairs pairs(text_);
    while (const auto pair = pairs.next()) {
      const std::size_t begin = offset_of(pair->name);
      pass_gap(begin);
      if (run_ == std::string_view::npos) run_ = begin;
      if (end_ == 0) begins_with_pair_ = begin == message_;
      add(*pair, begin);
      end_ = offset_of(pair->value) + pair->value.size() + (pair->quoted ? 1 : 0);
    }
    pass_gap(text_.size());
    found_.has_message |= found_.words >= (found_.trailing == none ? message_words_min : 1);
    return found_;
  }

 private:
  static constexpr line_level none = line_level::none;

  std::size_t offset_of(std::string_view part) const {
    return static_cast<std::size_t>(part.data() - text_.data());
  }

  void add(const field_pair& pair, std::size_t begin) {
    found_.has_message |= pair.name == "msg" || pair.name == "message";
    // The OTLP input puts these keys after the record's severity and before its attributes.
    const bool is_severity = pair.name == severity_text_field;
    if (is_severity || pair.name == severity_number_field) is_sent_ = appended_ != none;
    if (is_severity || (pair.name == "detected_level" && metadata_ == none))
      metadata_ = level_of_word(pair.value);
    if (is_sent_ && pair.name == "level") return;
    const bool usual_key = pair.name == "level" || pair.name == sent_level_key;
    const bool heroku = begin == message_ && pair.name == "at" && pair.value == "error";
    if (!usual_key && !heroku && !names_level(pair.name) && !is_longer_level_key(pair.name)) return;
    const line_level level = level_of_word(pair.value);
    if (level == none) return;
    // One byte of the key is included, because some headers count only if text follows them.
    found_.header_bytes = std::min(found_.header_bytes, run_ + 1);
    if (found_.words == 0 && found_.leading == none) found_.leading = level;
    // SQL and the string forms of objects use single quotes, but logging libraries rarely do.
    if (pair.quoted && text_[offset_of(pair.value) - 1] != '"') return;
    const bool early = begins_with_pair_ || found_.words < message_words_min;
    if (early && found_.inner == none) found_.inner = level;
    if (trailing_ == none) trailing_ = level;
    if (usual_key && !pair.quoted && begin > 0 && text_[begin - 1] == ' ') appended_ = level;
  }

  // Reads the text between the previous pair and the offset `to`.
  void pass_gap(std::size_t to) {
    const std::size_t from = std::min(end_, to);
    const std::string_view gap = trim_left(text_.substr(from, to - from), " \t\r,;|()[]}");
    if (gap.empty() && to < text_.size()) return;
    // Inputs insert their pairs before a JSON object, and a stack trace may follow the first line.
    const bool is_last = gap.empty() || gap[0] == '{' || offset_of(gap) == text_.find('\n');
    if (is_last && trailing_ != none) {
      found_.appended = appended_;
      found_.trailing = trailing_;
      found_.has_message |= run_ > 0 && !has_timestamp(text_.substr(0, run_));
    }
    if (is_last && metadata_ != none) found_.metadata = metadata_;
    appended_ = trailing_ = metadata_ = none;
    is_sent_ = false;
    run_ = std::string_view::npos;
    count_words(text_.substr(0, to).substr(std::min(to, std::max(from, message_))));
  }

  void count_words(std::string_view text) {
    static constexpr byte_class gaps(" \t\n|");
    std::string_view before;
    while (found_.words < message_words_min && !text.empty()) {
      const std::string_view word = text.substr(0, gaps.find(text));
      text.remove_prefix(std::min(word.size() + 1, text.size()));
      if (word.empty()) continue;
      const bool is_zone = word.size() <= 4 && word.back() <= 'Z' && has_clock(before);
      if (!is_zone || begins_message(word)) found_.words += prose_weight(word);
      before = word;
    }
  }

  std::string_view text_;
  std::size_t message_ = 0;                   // The offset after any syslog header.
  std::size_t end_ = 0;                       // The offset after the previous pair.
  std::size_t run_ = std::string_view::npos;  // The offset of the current run.
  bool begins_with_pair_ = false;
  line_level appended_ = none;  // This and the next three members describe the current run.
  line_level trailing_ = none;
  line_level metadata_ = none;
  bool is_sent_ = false;  // True if `appended_` is known to be an OTLP record's severity.
  level_pairs found_;
};

}  // namespace

level_pairs level_pairs_of(std::string_view text) {
  return level_pair_reader(text).read();
}

bool may_have_level_pair(std::string_view text) {
  for (std::size_t at = text.find('='); at != text.npos; at = text.find('=', at + 1)) {
    if (at < 3) continue;
    const char last = fold_ascii(text[at - 1]);
    if ((last == 'l' || last == 'y') && fold_ascii(text[at - 2]) == (last == 'l' ? 'e' : 't')) {
      return true;
    }
    if (last == 'l' && fold_ascii(text[at - 2]) == 'v') return true;
    const std::string_view key = text.substr(0, at);
    if (last == 'e' && (key.ends_with("levelname") || key.ends_with("level_name"))) return true;
    if (last == 't' && key.ends_with(severity_text_field)) return true;
  }
  return false;
}

line_level level_of_last_pair(std::string_view text) {
  if (!may_have_level_pair(text)) return line_level::none;
  line_level found = line_level::none;
  field_pairs pairs(text);
  while (const auto pair = pairs.next()) {
    if (!names_level(pair->name)) continue;
    const line_level l = level_of_word(pair->value);
    if (l != line_level::none) found = l;
  }
  return found;
}

line_level level_of_longer_keys(std::string_view text) {
  if (!added_formats::enabled() || !may_have_level_pair(text)) return line_level::none;
  field_pairs pairs(text);
  while (const auto pair = pairs.next()) {
    if (!is_longer_level_key(pair->name)) continue;
    added_formats::note_match();
    return level_of_word(pair->value);
  }
  return line_level::none;
}

}  // namespace oklog
