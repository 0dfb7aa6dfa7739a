#include "oklog/input/agent_formats.h"

#include <algorithm>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"

namespace oklog::input {
namespace {

constexpr std::string_view defaults_state_name = "defaults";
constexpr std::uint64_t formats_file_bytes_max = custom_formats_max * format_bytes_max;

}  // namespace

const agent_formats& sink::formats() const {
  static const agent_formats builtin;
  return builtin;
}

result<> check_format_name(std::string_view name) {
  const auto is_allowed = [](char c) { return c > ' ' && c <= '~' && c != '/' && c != ','; };
  if (!name.empty() && std::ranges::all_of(name, is_allowed)) return {};
  return fail(errc::invalid, "expected the name of a log format, such as postgresql, or none");
}

result<> agent_formats::use(std::vector<format_ptr> local, std::vector<format_ptr> cluster) {
  std::vector<format_ptr> all = cluster;
  for (const format_ptr& format : local) {
    const auto hides = [&](const format_ptr& other) { return other->name() == format->name(); };
    if (std::ranges::none_of(cluster, hides)) all.push_back(format);
  }
  TRY_LET(format_set made, format_set::make(std::move(all)));
  known_ = std::move(made);
  local_ = std::move(local);
  cluster_ = std::move(cluster);
  std::string definitions;
  for (const format_ptr& format : known_.custom()) definitions += format->definition();
  fingerprint_ = definitions.empty() ? 1 : xxh3_64(definitions) | 2U;
  return {};
}

result<> agent_formats::set_cluster_formats(std::vector<format_ptr> formats) {
  return use(local_, std::move(formats));
}

result<> agent_formats::use_text(const result<std::string>& text) {
  if (!text) return text.error();
  if (*text == text_) return {};
  std::vector<format_ptr> local;
  if (!trim(*text).empty()) {
    auto parsed = parse_formats(*text);
    if (!parsed) return with_context(path_, parsed.error());
    local = std::move(*parsed);
  }
  if (auto used = use(std::move(local), cluster_); !used) return with_context(path_, used.error());
  text_ = *text;
  return {};
}

result<> agent_formats::load_file(env::filesystem& fs, std::string path) {
  path_ = std::move(path);
  return use_text(env::read_given_file(fs, path_, formats_file_bytes_max));
}

env::awaitable<void> agent_formats::reload_file(env::environment env) {
  if (path_.empty()) co_return;
  result<std::string> text = text_;
  const auto read = [&] {
    const auto facts = env.fs.facts_of(path_);
    if (facts && facts->kind != env::file_kind::regular) return;  // A pipe can be read only once.
    text = env::read_given_file(env.fs, path_, formats_file_bytes_max);
  };
  co_await env::offload(env.loop, read);
  const bool changed = text && *text != text_;
  const result<> used = use_text(text);
  if (used) {
    file_error_.clear();
    if (changed) env.log.info("reloaded the log formats", {{"file", path_}});
    co_return;
  }
  const std::string error =
      "the file in -formats cannot be used, so the previous formats remain in effect: " +
      used.error().what;
  if (std::exchange(file_error_, error) != error) env.log.error(error);
}

std::optional<position> agent_formats::restore(
    const std::map<std::string, std::string, std::less<>>& states) {
  keeps_old_defaults_ = false;
  if (states.contains(defaults_state_name)) return std::nullopt;
  // The defaults of other inputs, such as Kafka, have not changed.
  const auto is_affected = [](const auto& state) {
    const std::string& name = state.first;
    return name.starts_with("file:") || name.starts_with("files:") || name.starts_with("journal:");
  };
  keeps_old_defaults_ = !wants_new_defaults_ && std::ranges::any_of(states, is_affected);
  if (keeps_old_defaults_) return std::nullopt;
  return position{std::string(defaults_state_name), "1"};
}

std::string agent_formats::defaults_note() const {
  if (!keeps_old_defaults_) return "";
  return "this agent's state comes from an earlier version, so it splits lines and names services "
         "as that version did. To join multiline entries and name services after their programs, "
         "restart it once with -new-defaults";
}

}  // namespace oklog::input
