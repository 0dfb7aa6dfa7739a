#include "oklog/query/text_masks.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <span>
#include <utility>

#include "oklog/query/matcher.h"
#include "query/masks/quoted_strings.h"
#include "query/masks/text_secrets.h"
#include "query/match/regexes.h"

namespace oklog {
namespace {

constexpr char escape = '\x1b';

// The maximum number of groups that are masked in one pattern.
constexpr int groups_max = 16;

// Returns the length of the escape sequence that begins at `at`.
std::size_t command_size(std::string_view text, std::size_t at) {
  const std::string_view rest = text.substr(at);
  if (rest.size() < 2) return rest.size();
  // A sequence that was cut off must not take the first byte of a following UTF-8 character.
  const auto through = [&](std::size_t last) {
    return last < rest.size() && static_cast<unsigned char>(rest[last]) < 0x80 ? last + 1 : last;
  };
  if (rest[1] == '[') {  // ESC [ is followed by parameters and a letter.
    std::size_t end = 2;
    while (end < rest.size() && rest[end] >= 0x20 && rest[end] < 0x40) ++end;
    return through(end);
  }
  if (rest[1] == ']') {  // A title or a link ends at BEL or ESC '\'.
    const std::size_t end = rest.find_first_of("\x07\x1b", 2);
    if (end == std::string_view::npos) return 2;
    return end + (rest[end] == escape && rest.substr(end + 1).starts_with('\\') ? 2 : 1);
  }
  if (rest[1] == '(' || rest[1] == ')') return through(2);
  return 1;
}

void strip_commands(std::string_view text, std::string& out) {
  while (true) {
    const std::size_t at = text.find(escape);
    out.append(text.substr(0, at));
    if (at == std::string_view::npos) return;
    text.remove_prefix(at + command_size(text, at));
  }
}

// Returns the edits that remove the escape sequences from decoded strings.
std::vector<text_edit> strip_commands_in(std::span<const quoted_string> strings, int level) {
  std::vector<text_edit> edits;
  if (level > quoted_levels_max) return edits;
  for (const quoted_string& s : strings) {
    for (const text_edit& e : strip_commands_in(s.strings, level + 1)) {
      edits.push_back({s.to_outer(e.place), ""});
    }
    for (std::size_t at = s.text.find(escape); at != std::string::npos;) {
      const std::size_t end = at + command_size(s.text, at);
      edits.push_back({s.to_outer({at, end}), ""});
      at = s.text.find(escape, end);
    }
  }
  return edits;
}

bool exceeds_depth(std::span<const quoted_string> strings, int level) {
  return std::ranges::any_of(strings, [level](const quoted_string& s) {
    return level > quoted_levels_max || exceeds_depth(s.strings, level + 1);
  });
}

class mask final : public secret_finder {
 public:
  explicit mask(const std::string& pattern)
      : re_(pattern, options()),
        groups_(std::min(groups_max, std::max(0, re_.NumberOfCapturingGroups()))) {}

  const re2::RE2& re() const { return re_; }

  bool finds(std::string_view text, std::size_t from, re2::StringPiece* found, int count) const {
    return re_.Match({text.data(), text.size()}, from, text.size(), re2::RE2::UNANCHORED, found,
                     count);
  }

  std::vector<text_range> secrets_in(std::string_view text) const override {
    std::vector<text_range> secrets;
    if (!finds(text, 0, nullptr, 0)) return secrets;
    re2::StringPiece found[groups_max + 1];
    for (std::size_t from = 0; from <= text.size();) {
      if (!finds(text, from, found, groups_ + 1)) break;
      const std::size_t end = place(text, found[0]) + found[0].size();
      add_match(text, found, secrets);
      from = found[0].empty() ? end + 1 : end;
    }
    return secrets;
  }

 private:
  static re2::RE2::Options options() {
    re2::RE2::Options o = regex_options({});
    o.set_never_nl(false);
    return o;
  }
  static std::size_t place(std::string_view text, const re2::StringPiece& part) {
    return static_cast<std::size_t>(part.data() - text.data());
  }

  void add_match(std::string_view text, const re2::StringPiece* found,
                 std::vector<text_range>& to) const {
    std::array<re2::StringPiece, groups_max> parts;
    const auto end = std::copy_if(found + 1, found + 1 + groups_, parts.begin(),
                                  [](const re2::StringPiece& p) { return p.data() != nullptr; });
    // Inside a repetition, groups may match in a different order than they appear in the pattern.
    std::sort(parts.begin(), end, [](const re2::StringPiece& x, const re2::StringPiece& y) {
      return std::pair(x.data(), y.size()) < std::pair(y.data(), x.size());
    });
    if (end == parts.begin()) add_part(text, found[0], to);
    for (auto p = parts.begin(); p != end; ++p) add_part(text, *p, to);
  }
  static void add_part(std::string_view text, const re2::StringPiece& part,
                       std::vector<text_range>& to) {
    const std::size_t at = place(text, part);
    const bool hidden = !to.empty() && at < to.back().end;
    if (!part.empty() && !hidden) to.push_back({at, at + part.size()});
  }

  re2::RE2 re_;
  int groups_;
};

class masking_filter final : public text_filter {
 public:
  result<> add(const std::string& pattern) {
    auto one = std::make_unique<const mask>("(?m)" + pattern);
    const re2::RE2 as_written(pattern, regex_options({}));
    if (!as_written.ok() || !one->re().ok()) {
      const error why = regex_error(as_written.ok() ? one->re() : as_written);
      return fail(errc::invalid, "'" + pattern + "': " + why.what);
    }
    masks_.push_back(std::move(one));
    return {};
  }
  void strip_color() { strip_color_ = true; }

  // Most lines have neither escapes nor matches, so they are returned without any other work.
  std::string_view apply(std::string_view text, std::string& room) const override {
    const bool has_color = strip_color_ && text.find(escape) != std::string_view::npos;
    if (has_color || text.find('\\') != std::string_view::npos) return change(text, 0, room);
    for (std::size_t i = 0; i < masks_.size(); ++i) {
      if (masks_[i]->finds(text, 0, nullptr, 0)) return change(text, i, room);
    }
    return text;
  }

  bool take_depth_warning() const override { return depth_exceeded_.exchange(false); }

 private:
  // The masks before `first_mask` are known not to match.
  [[gnu::noinline]] std::string_view change(std::string_view text, std::size_t first_mask,
                                            std::string& room) const {
    std::string other;
    if (strip_color_ && text.find(escape) != std::string_view::npos) {
      strip_commands(text, other);
      room.swap(other);
      text = room;
    }
    std::vector<quoted_string> strings = escaped_strings_in(text);
    if (exceeds_depth(strings, 1)) depth_exceeded_ = true;
    const auto edit = [&](std::vector<text_edit> edits) {
      if (edits.empty()) return;
      other.clear();
      apply_edits(text, std::move(edits), other);
      room.swap(other);
      text = room;
      strings = escaped_strings_in(text);
    };
    if (strip_color_ && !strings.empty()) edit(strip_commands_in(strings, 1));
    for (const auto& m : std::span(masks_).subspan(first_mask)) {
      edit(hide_secrets(*m, text, strings));
    }
    return text;
  }

  std::vector<std::unique_ptr<const mask>> masks_;
  bool strip_color_ = false;
  mutable std::atomic<bool> depth_exceeded_ = false;
};

}  // namespace

result<std::shared_ptr<const text_filter>> make_text_filter(const text_rules& rules) {
  if (rules.masks.empty() && !rules.strip_color) return std::shared_ptr<const text_filter>();
  auto filter = std::make_shared<masking_filter>();
  if (rules.strip_color) filter->strip_color();
  for (const std::string& pattern : rules.masks) {
    TRY(filter->add(pattern));
  }
  return std::shared_ptr<const text_filter>(std::move(filter));
}

}  // namespace oklog
