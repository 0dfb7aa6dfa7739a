#include "oklog/query/yaml/yaml.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <istream>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/query/terminal.h"
#include "query/yaml/yaml_mistakes.h"

namespace oklog {
namespace {

constexpr std::size_t yaml_mistakes_max = 20;
constexpr std::size_t yaml_depth_max = 64;
constexpr std::size_t yaml_queued_punctuation_max = 1'000'000;
constexpr const char* yaml_too_large =
    "the file contains too many values. Split it into several files";

// Returns how much memory the nodes of a file may use, including the copies that aliases make.
std::size_t yaml_memory_for(std::size_t file_bytes) {
  return std::min((std::size_t{16} << 20) + 100 * file_bytes, std::size_t{128} << 20);
}

error with_line_number(std::string_view text, const yaml_finding& found) {
  const auto line = std::ranges::count(text.substr(0, found.at), '\n') + 1;
  return invalid_line(static_cast<int>(line), found.why);
}

// Builds the nodes from yaml-cpp's events. It is also the parser's input, because yaml-cpp queues
// all the tokens between a pair of brackets before it reports any, and that queue needs a limit.
class yaml_builder final : YAML::EventHandler, std::streambuf {
 public:
  yaml_builder(std::string& text, yaml_repeat_rule may_repeat)
      : text_(text), may_repeat_(may_repeat), memory_left_(yaml_memory_for(text.size())) {
    setg(text.data(), text.data(), text.data() + text.size());
    note(check_yaml_characters(text));
  }

  // Returns the error that stopped the parser, if any.
  std::optional<yaml_finding> parse() {
    try {
      std::istream stream(this);
      YAML::Parser parser(stream);
      for (bool more = true; more && !refusal_;) more = parser.HandleNextDocument(*this);
    } catch (const YAML::Exception& e) {
      if (!refusal_) return open_quote ? *open_quote : explain(e);
    }
    return refusal_;
  }

  std::vector<yaml_node> documents;
  std::vector<yaml_finding> mistakes;
  std::optional<yaml_finding> open_quote;  // The first one, which explains any later syntax error.

 private:
  using kind = yaml_node::kind;
  struct collection {
    yaml_node node;
    YAML::anchor_t anchor = 0;
    bool flow = false;
    bool awaits_value = false;
    std::set<std::string> keys = {};
  };
  struct anchored {
    yaml_node node;
    std::size_t at = 0;
    bool used = false;
  };

  // Ends the input, which stops the parser. Its remaining events are ignored.
  void refuse(const char* why) {
    if (!refusal_) refusal_ = {at_, why};
  }

  std::streamsize xsgetn(char* to, std::streamsize wanted) override {
    const std::streamsize count = std::streambuf::xsgetn(to, wanted);
    for (const char c : std::string_view(to, static_cast<std::size_t>(count))) {
      if (std::string_view(",:?[]{}\"'&*!").find(c) != std::string_view::npos) ++queued_;
    }
    if (queued_ > yaml_queued_punctuation_max) refuse(yaml_too_large);
    return refusal_ ? 0 : count;
  }

  void OnDocumentStart(const YAML::Mark& mark) override {
    const std::size_t previous = std::exchange(at_, offset_of(mark));
    // yaml-cpp reads a stray token as an empty document without consuming it.
    if (std::exchange(document_start_, mark.pos) == mark.pos) {
      return refuse("unexpected punctuation, such as a stray comma. Remove it");
    }
    const std::string_view rest = text_.substr(at_);
    const bool marked = rest.starts_with("---") || rest.starts_with('{') || rest.starts_with('[') ||
                        text_.substr(0, at_).find("\n...", previous) != text_.npos;
    if (documents.empty() || marked) return;
    note({{at_,
           "this line does not belong to the lines before it. Check the indentation, or put "
           "--- between separate documents"}});
  }
  void OnDocumentEnd() override {
    for (const auto& [id, one] : std::exchange(anchors_, {})) {
      if (one.used || !one.node.plain) continue;
      note({{one.at,
             "the word that begins with & is an unused YAML anchor, so it is not part of "
             "the value. Put the value in quotes, or remove the anchor"}});
    }
  }
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    add(begin(mark, kind::null, "?"), anchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    yaml_node node = begin(mark, kind::scalar, tag, value);
    node.plain = tag != "!";
    note(check_yaml_scalar(text_, at_, open_key(), value, !open_.empty() && open_.back().flow));
    add(std::move(node), anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    at_ = offset_of(mark);
    queued_ = 0;
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) return refuse("this alias refers to itself");
    found->second.used = true;
    charge(found->second.node, open_.size(),
           "the aliases in this file expand to too much data. Use fewer or smaller ones");
    if (!refusal_) add(found->second.node, YAML::NullAnchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value style) override {
    open_.push_back({begin(mark, kind::list, tag), anchor, style == YAML::EmitterStyle::Flow});
  }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value style) override {
    open_.push_back({begin(mark, kind::map, tag), anchor, style == YAML::EmitterStyle::Flow});
  }
  void OnSequenceEnd() override { OnMapEnd(); }
  void OnMapEnd() override {
    collection done = std::move(open_.back());
    open_.pop_back();
    if (done.keys.contains("<<")) merge(done);
    add(std::move(done.node), done.anchor);
  }

  std::size_t offset_of(const YAML::Mark& mark) const {
    return std::min(static_cast<std::size_t>(mark.pos), text_.size());
  }

  yaml_node begin(const YAML::Mark& mark, kind type, std::string_view tag, std::string text = {}) {
    at_ = offset_of(mark);
    queued_ = 0;
    yaml_node node{type, false, mark.line + 1, std::move(text), {}, {}};
    charge(node, open_.size(), yaml_too_large);
    note(check_yaml_tag(at_, tag));
    return node;
  }

  // Counts the memory of a node before it is stored or copied.
  void charge(const yaml_node& node, std::size_t depth, const char* why) {
    if (refusal_) return;
    const std::size_t bytes = sizeof node + node.text.size();
    if (bytes > memory_left_) return refuse(why);
    if (depth > yaml_depth_max) return refuse("the values are nested too deeply");
    memory_left_ -= bytes;
    for (const yaml_node& item : node.items) charge(item, depth + 1, why);
    for (const yaml_entry& entry : node.entries) {
      charge(entry.key, depth + 1, why);
      charge(entry.value, depth + 1, why);
    }
  }

  void add(yaml_node node, YAML::anchor_t anchor) {
    if (anchor != YAML::NullAnchor) charge(node, 0, yaml_too_large);
    if (refusal_) return;
    if (anchor != YAML::NullAnchor) anchors_[anchor] = {node, at_};
    if (open_.empty()) return documents.push_back(std::move(node));
    collection& to = open_.back();
    if (to.node.is_list()) return to.node.items.push_back(std::move(node));
    to.awaits_value = !to.awaits_value;
    if (to.awaits_value) {
      to.node.entries.push_back({std::move(node), {}});
      return check_key(to);
    }
    yaml_entry& entry = to.node.entries.back();
    if (node.is_null()) node.line = entry.key.line;  // yaml-cpp gives the next token's position.
    entry.value = std::move(node);
    if (!is_merge_key(entry.key)) return;
    if (std::ranges::all_of(sources_of(entry), &yaml_node::is_map)) return;
    refuse("the merge key << requires a mapping, as in <<: *defaults");
  }

  void check_key(collection& map) {
    const yaml_node& key = map.node.entries.back().key;
    if (key.text.empty()) {
      note({{at_,
             "expected a name before the colon. A value that begins with { must be in quotes"}});
    } else if (!map.keys.insert(key.text).second &&
               (may_repeat_ == nullptr || !may_repeat_(open_.size() - 1, key.text))) {
      note({{at_, "this key appears twice"}});
    }
  }

  static bool is_merge_key(const yaml_node& key) { return key.plain && key.text == "<<"; }
  static std::span<yaml_node> sources_of(yaml_entry& entry) {
    return entry.value.is_list() ? std::span(entry.value.items) : std::span(&entry.value, 1);
  }

  // The map's own keys take precedence, followed by those of the merged maps in order.
  static void merge(collection& map) {
    for (yaml_entry& entry : std::exchange(map.node.entries, {})) {
      if (!is_merge_key(entry.key)) {
        map.node.entries.push_back(std::move(entry));
        continue;
      }
      for (yaml_node& source : sources_of(entry)) {
        std::erase_if(source.entries,
                      [&map](const yaml_entry& e) { return map.keys.contains(e.key.text); });
        for (yaml_entry& inherited : source.entries) {
          map.keys.insert(inherited.key.text);
          map.node.entries.push_back(std::move(inherited));
        }
      }
    }
  }

  // Returns the key whose value is being read, or "".
  std::string_view open_key() const {
    const auto map = std::find_if(open_.rbegin(), open_.rend(),
                                  [](const collection& c) { return c.node.is_map(); });
    if (map == open_.rend() || !map->awaits_value) return {};
    return map->node.entries.back().key.text;
  }

  // Records a mistake, together with its key.
  void note(std::optional<yaml_finding> found) {
    if (!found || mistakes.size() == yaml_mistakes_max) return;
    const bool is_quote = found->why == yaml_open_quote;
    if (!open_key().empty()) found->why = excerpt(open_key(), 60) + ": " + found->why;
    if (is_quote && !open_quote) open_quote = found;
    mistakes.push_back(std::move(*found));
  }

  yaml_finding explain(const YAML::Exception& e) const {
    const std::size_t at = offset_of(e.mark);
    const bool in_quotes =
        e.msg == YAML::ErrorMsg::EOF_IN_SCALAR || e.msg == YAML::ErrorMsg::DOC_IN_SCALAR;
    if (in_quotes && explains_quotes_) {
      // yaml-cpp reports where a quoted value begins only if the text ends with an empty line.
      std::string before = std::string(text_.substr(0, at)) + "\n\n";
      yaml_builder again(before, may_repeat_);
      again.explains_quotes_ = false;
      (void)again.parse();
      if (again.open_quote) return *again.open_quote;
    }
    yaml_finding found = explain_yaml_error(text_, at, e.msg);
    if (!open_.empty() && open_.back().flow && open_.back().node.line <= e.mark.line) {
      found.why += "; check that the bracket on line " + std::to_string(open_.back().node.line) +
                   " is closed, and that commas separate its values";
    }
    return found;
  }

  std::string_view text_;
  yaml_repeat_rule may_repeat_;
  std::size_t memory_left_;
  std::size_t at_ = 0;      // The offset of the latest event.
  std::size_t queued_ = 0;  // The punctuation that the parser has read since that event.
  int document_start_ = -1;
  bool explains_quotes_ = true;
  std::optional<yaml_finding> refusal_;
  std::vector<collection> open_;
  std::map<YAML::anchor_t, anchored> anchors_;
};

// JSON may write a character as a pair of UTF-16 escapes, which yaml-cpp rejects.
std::string without_surrogate_escapes(std::string_view valid_json) {
  std::string out;
  for (std::string_view rest = valid_json; !rest.empty();) {
    const auto unit = [&rest](std::size_t at) {
      return parse_number<std::uint32_t>(rest.substr(at, 4), 16).value_or(0);
    };
    const bool pair = rest.starts_with("\\u") && (unit(2) & 0xfc00) == 0xd800;
    const std::size_t size = pair ? 12 : (rest[0] == '\\' ? 2 : 1);
    if (pair) append_utf8(out, 0x10000 + ((unit(2) & 0x3ff) << 10) + (unit(8) & 0x3ff));
    if (!pair) out += rest.substr(0, size);
    rest.remove_prefix(size);
  }
  return out;
}

// Converts the text to UTF-8 without a byte order mark, so that yaml-cpp's offsets apply to it.
std::string decoded_yaml(std::string text) {
  const auto zero = [&text](std::size_t at) { return text[at] == '\0'; };
  if (text.size() >= 4 && text.size() % 2 == 0 && zero(0) != zero(1) && zero(2) != zero(3)) {
    text.insert(0, zero(0) ? utf16_big_mark : utf16_little_mark);
  }
  text = saved_text(saved_text(std::move(text)));  // Some tools add a second mark.
  const bool has_pairs = text.find("\\ud") != text.npos || text.find("\\uD") != text.npos;
  if (has_pairs && json::accept(text) && text.find('\0') == text.npos) {
    return without_surrogate_escapes(text);
  }
  return text;
}

}  // namespace

const yaml_node& yaml_node::operator[](std::string_view key) const {
  static const yaml_node absent;
  for (const yaml_entry& entry : entries) {
    if (entry.key.text == key) return entry.value;
  }
  return absent;
}

result<yaml_file> load_yaml(std::string text, yaml_repeat_rule may_repeat) {
  text = decoded_yaml(std::move(text));
  yaml_builder builder(text, may_repeat);
  if (const auto why = builder.parse()) return with_line_number(text, *why);
  yaml_file file{std::move(builder.documents), {}};
  std::ranges::stable_sort(builder.mistakes, {}, &yaml_finding::at);
  for (const yaml_finding& one : builder.mistakes) {
    file.mistakes.push_back(with_line_number(text, one));
  }
  return file;
}

result<std::vector<yaml_node>> load_yaml_strictly(std::string text) {
  text = decoded_yaml(std::move(text));
  if (text.find('\n') == text.npos) std::ranges::replace(text, '\r', '\n');
  std::string lines;
  for (std::string_view rest = text; !rest.empty();) {
    lines += trim_right(take_until(rest, '\n'), "\r");
    if (!rest.empty() || text.ends_with('\n')) lines += '\n';
  }
  TRY_LET(yaml_file file, load_yaml(std::move(lines)));
  if (!file.mistakes.empty()) return file.mistakes.front();
  return std::move(file.documents);
}

std::string yaml_identity(const yaml_node& node) {
  std::string out = std::to_string(node.text.size()) + ":" + node.text + "(";
  for (const yaml_node& item : node.items) out += yaml_identity(item);
  for (const yaml_entry& entry : node.entries) {
    out.append(yaml_identity(entry.key)).append("=").append(yaml_identity(entry.value));
  }
  return out + ")";
}

}  // namespace oklog
