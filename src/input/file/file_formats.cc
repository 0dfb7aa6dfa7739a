// Decides how each followed file is split, given its rule, its log format and the agent's state.

#include "input/file/file_containers.h"
#include "input/file/file_input_impl.h"
#include "oklog/input/agent_formats.h"

namespace oklog::input {

// A format that the user has chosen applies fully, even if the agent keeps its old defaults.
bool file_input::impl::reads_by_format(const file_rule& rule) const {
  return !sink_->formats().keeps_old_defaults() || !rule.format.empty();
}

bool file_input::impl::joins_by_format(const file_rule& rule) const {
  return (rule.multiline.empty() || rule.multiline == "auto") && reads_by_format(rule);
}

std::shared_ptr<const record_starts> file_input::impl::general_rule_of(
    const active_rule& rule) const {
  const bool is_new_default = rule.is.multiline.empty();
  return is_new_default && sink_->formats().keeps_old_defaults() ? nullptr : rule.starts;
}

void file_input::impl::add_format_order(const followed_file& f, read_order& order) const {
  const file_rule& rule = rules_[f.rule].is;
  order.starts = general_rule_of(rules_[f.rule]);
  order.joins_by_format = joins_by_format(rule);
  order.dates_by_format = reads_by_format(rule);
  order.formats = make_format_setting(*sink_, rule.format, rule.labels);
  const bool is_named = f.from && f.from->docker;
  for (const label& l : is_named ? f.from->docker->labels : container_labels(f.state->source)) {
    if (l.name == "container" || l.name == "image") order.formats.hint += l.value + " ";
  }
  if (order.formats.hint.empty()) order.formats.hint = f.state->source;
}

void file_input::impl::take_formats(followed_file& f, const file_reading& reading) {
  if (reading.is != file_reading::outcome::read) return;
  bool changed = false;
  for (std::size_t i = 0; i < f.log_formats.size(); ++i) {
    const format_ptr& format = reading.after->log_formats[i].format();
    changed = changed || name_of(format) != name_of(f.log_formats[i]);
    f.log_formats[i] = format;
  }
  if (!changed) return;
  close_streams(f);
  (void)origins_.refresh(f, rules_[f.rule].is, *sink_);
}

std::string file_input::impl::format_names_of(const followed_file& f) const {
  const file_rule& rule = rules_[f.rule].is;
  const auto& [first, second] = f.state->log_formats;
  const bool has_format = !rule.format.empty() || f.log_formats[0] || f.log_formats[1] ||
                          first.saved().name_hash != 0 || second.saved().name_hash != 0;
  if (!has_format) return "";
  const format_setting setting = make_format_setting(*sink_, rule.format, rule.labels);
  std::string names(name_of(first.format_under(setting)));
  const format_ptr other = second.format_under(setting);
  if (other && other->name() != names) names += (names.empty() ? "" : ",") + other->name();
  return names;
}

void file_input::impl::add_unknown_formats(std::vector<source_status>& all) const {
  if (sink_ == nullptr) return;
  for (const active_rule& rule : rules_) {
    const std::string& name = rule.is.format;
    if (name.empty() || name == no_format || sink_->formats().known().find(name)) continue;
    source_status& s = all.emplace_back();
    s.name = rule.is.paths.front();
    s.input = rule.is.name;
    s.is_warning = true;
    s.note = "this agent does not know the log format " + name +
             ", so it reads these files without a format. Correct the name, or define the format";
  }
}

}  // namespace oklog::input
