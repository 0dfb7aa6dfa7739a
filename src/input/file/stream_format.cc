#include "input/file/stream_format.h"

#include <algorithm>
#include <limits>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/input/agent_formats.h"

namespace oklog::input {
namespace {

std::uint64_t format_name_hash(const log_format& format) {
  return xxh3_64(format.name()) | 1U;
}

}  // namespace

format_setting make_format_setting(const sink& to, std::string_view choice,
                                   std::span<const label> labels) {
  format_setting setting{to.formats().known(), to.formats().fingerprint(), std::string(choice)};
  if (choice == no_format) return setting;
  const labels_ptr shared = to.defaults().labels;
  if (const std::string* name = shared ? shared->find(format_label) : nullptr) {
    setting.choice = *name;
  }
  const auto own = std::ranges::find(labels, format_label, &label::name);
  if (own != labels.end()) setting.choice = own->value.empty() ? no_format : own->value;
  return setting;
}

format_ptr stream_format::format_under(const format_setting& setting) const {
  if (!setting.choice.empty()) return setting.known.find(setting.choice);
  if (fingerprint_ == setting.fingerprint) return format_;
  if (saved_.name_hash == 0) return nullptr;
  for (const format_ptr& format : setting.known.all()) {
    if (format_name_hash(*format) == saved_.name_hash) return format;
  }
  return nullptr;
}

void stream_format::update(const format_setting& setting) {
  format_ptr format = format_under(setting);
  if (!setting.choice.empty()) *this = {};
  format_ = std::move(format);
  if (!setting.choice.empty() || fingerprint_ == setting.fingerprint) return;
  fingerprint_ = setting.fingerprint;
  search_.reset();
  if (format_ && setting.known.custom().empty()) saved_.searched = fingerprint_;
  if (saved_.searched == fingerprint_) return;
  saved_.searched = 0;
  search_ = std::make_shared<const format_recognizer>(setting.known, setting.hint);
  const bool is_syslog = std::ranges::any_of(setting.known.all(), [&](const format_ptr& one) {
    return one->is_syslog() && one->is_hinted_by(setting.hint);
  });
  bytes_left_ = is_syslog ? std::numeric_limits<std::uint64_t>::max() : hinted_search_bytes_max;
}

std::size_t stream_format::examine(std::string_view lines) {
  if (!search_ || lines.empty()) return 0;
  format_recognizer search = *search_;
  std::size_t begin = 0;
  std::string_view rest = lines;
  while (!rest.empty() && !search.is_finished() && bytes_left_ > 0) {
    begin = lines.size() - rest.size();
    const std::string_view line = take_until(rest, '\n');
    search.add(line);
    bytes_left_ -= std::min<std::uint64_t>(bytes_left_, line.size() + 1);
  }
  if (!search.is_finished() && bytes_left_ > 0) {
    search_ = std::make_shared<const format_recognizer>(std::move(search));
    return 0;
  }
  search_.reset();
  saved_.searched = fingerprint_;
  const format_ptr& found = search.format();
  const bool is_first = found && !format_;
  if (is_first || (found && !is_builtin_format(found->name()))) format_ = found;
  saved_.name_hash = format_ ? format_name_hash(*format_) : 0;
  return is_first ? begin : 0;
}

}  // namespace oklog::input
