// Reports the status of the followed files, the skipped paths and the lost lines.

#include <algorithm>
#include <set>

#include "input/file/file_input_impl.h"
#include "input/file/file_rules.h"
#include "input/report_loss.h"

namespace oklog::input {
namespace {

void add_to(source_status& sum, const source_status& s) {
  sum.lines += s.lines;
  sum.bytes += s.bytes;
  sum.behind += s.behind;
  sum.held_back += s.held_back;
  if (sum.error.empty()) sum.error = s.error;
  if (sum.format.empty()) sum.format = s.format;
}

}  // namespace

// Reports lost lines, unless the file may still reappear under another name, as after compression.
void file_input::impl::report_gone(followed_file& f) {
  const bool looked = f.looked_for && found_all_ && agenda_.clear();
  if (!looked && env_.clock.boot() - *f.gone < search_time) return;
  f.told_gone = true;
  gone_.push_back(f.id);
  forget_unread_size(f);
  const std::string& source = f.state->source;
  const std::size_t rule = f.active ? f.rule : first_rule_of(source);
  if (f.passed_over || rule == rules_.size()) return;
  loss::event lost{.subject = source};
  const std::uint64_t last_read = f.state->dates.last;
  if (last_read != 0) lost.from = from_unix_ms(static_cast<std::int64_t>(last_read));
  if (f.left() > 0) {
    std::uint64_t& bytes = losses_.total_of(source, env_.clock.boot()).bytes;
    bytes += f.left();
    lost.values["bytes"] = std::to_string(bytes);
    report("file_deleted", rule, std::move(lost));
  } else if (table_.may_have_grown_unseen(f, wall_ms_of(f.read_to))) {
    report("file_replaced", rule, std::move(lost));
  } else if ((f.written && !f.state->complete) ||
             (f.never_opened && !f.state->was_read() && !f.rotated())) {
    lost.values["reason"] = "it was deleted or truncated before the agent could read it";
    report("file_unseen", rule, std::move(lost));
  }
}

// Returns the number of rules if none matches.
std::size_t file_input::impl::first_rule_of(const std::string& source) const {
  const auto matches = [&source](const active_rule& r) { return rule_matches(r.is, source); };
  return static_cast<std::size_t>(std::ranges::find_if(rules_, matches) - rules_.begin());
}

// Adds a notice line for each deleted file that is no longer expected to reappear, so that a search
// of that time range shows that lines are missing. Also saves which files are known to be gone, so
// that the next run does not assume that they disappeared while the agent was stopped.
env::awaitable<void> file_input::impl::add_loss_notices() {
  for (; !gone_.empty(); gone_.pop_front()) {
    const followed_file* f = table_.find(gone_.front());
    if (f == nullptr || !f->gone || !f->state->was_read()) continue;
    file_state last = *f->state;
    last.booted = 0;
    position at{f->id, to_text(last)};
    co_await note(std::move(at));
  }
  while (!lost_.empty()) {
    const std::string id = std::exchange(lost_.front(), {});
    lost_.pop_front();
    followed_file* f = table_.find(id);
    if (f == nullptr || !f->active) continue;
    if (!may_send(*f) && !f->from->undecided.empty()) continue;  // The topic is unknown.
    const std::string text = "oklog forward: " + std::to_string(f->left()) +
                             " bytes are missing here: " + f->path +
                             " was deleted before they were read";
    const auto written =
        static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(f->modified), 1));
    const std::vector<piece> sentence{{text, 0, written, false}};
    const std::uint64_t stream = stream_of(*f, 0);
    position none;
    (void)co_await sink_->add(stream, sentence, std::move(none));
  }
}

std::optional<source_status> file_input::impl::status_of(const followed_file& f) const {
  const bool still_readable = f.opened && f.left() > 0;
  if (!f.active || (f.gone && f.looked_for && !still_readable)) return std::nullopt;
  // Hide rotated files that no pattern matches and that had nothing to read.
  const bool unread = f.lines_read == 0 && f.behind() == 0;
  if (unread && f.rotated() && !rule_matches(rules_[f.rule].is, f.path)) return std::nullopt;
  source_status s;
  s.name = f.path;
  s.input = rules_[f.rule].is.name;
  s.lines = f.lines_read;
  s.bytes = f.bytes_read;
  s.offset = f.state->offset;
  s.behind = f.passed_over ? 0 : f.behind();
  s.held_back = f.held_back;
  s.format = format_names_of(f);
  s.error = f.trouble.empty() ? origins_.why_it_waits(f) : f.trouble;
  s.is_loss = f.passed_over || f.state->complete;
  return s;
}

std::vector<source_status> file_input::impl::busy_status() const {
  std::vector<source_status> out;
  for (const followed_file* f : table_.awake()) {
    if (auto s = status_of(*f)) out.push_back(std::move(*s));
  }
  return out;
}

std::vector<pattern_number> file_input::impl::unused_patterns() const {
  std::vector<pattern_number> out;
  if (surveyed_version_ != rules_version_) return out;
  std::set<pattern_number> used = used_;
  for (const auto& [id, f] : table_.all()) {
    if (f.active && !f.gone) used.insert({f.rule, f.pattern});
  }
  for (std::size_t r = 0; r < rules_.size(); ++r) {
    for (std::size_t p = 0; p < rules_[r].is.paths.size(); ++p) {
      if (!used.contains({r, p})) out.emplace_back(r, p);
    }
  }
  return out;
}

// Warns only once per pattern, because a pattern without files may be intentional.
void file_input::impl::log_unused_patterns() {
  for (const auto& [r, p] : unused_patterns()) {
    const std::string& pattern = rules_[r].is.paths[p];
    if (!told_unused_.insert(pattern).second) continue;
    env_.log.warn("no files match this path pattern yet", {{"pattern", pattern}});
  }
}

void file_input::impl::report(loss::kind_code code, std::size_t rule, loss::event e) {
  e.topic = rules_[rule].is.topic;
  report_loss(env_, *sink_, code, std::move(e));
}

// Reports each kind of problem only once for a path.
void file_input::impl::report_misread(const followed_file& f, const file_reading& reading) {
  const auto is_new = [&](const char* problem) { return misread_.emplace(f.path, problem).second; };
  if (reading.unclear_dates && is_new("dates")) {
    report("input_dates_ambiguous", f.rule, {.subject = f.path});
  }
  if (reading.unclosed_quote && is_new("quote")) {
    report("input_quote_unclosed", f.rule, {.subject = f.path});
  }
  if (reading.split_line) report("input_line_split", f.rule, {.subject = f.state->source});
  if (reading.cr_lines && is_new("line ends"))
    report("input_cr_lines", f.rule, {.subject = f.path});
}

void file_input::impl::report_skipped(std::size_t rule, const std::string& path,
                                      const std::string& reason) {
  // The loss log writes only one warning every few seconds, but every path should be logged.
  env_.log.info("skipping a path", {{"path", path}, {"why", reason}});
  report("file_skipped", rule, {.subject = path, .values = {{"reason", reason}}});
}

// Logs a skipped path only when it is first skipped.
void file_input::impl::take_skipped(const file_scope& scope, const skipped_paths& found) {
  const skipped_paths before = skipped_;
  skipped_.update(scope, found);
  for (const auto& [path, skipped] : skipped_.all()) {
    if (before.all().contains(path)) continue;
    if (skipped.is_error && (skipped.is_copy || skipped.is_over_limit)) {
      report_skipped(skipped.rule, path, skipped.why);
    } else if (skipped.is_copy) {
      env_.log.warn("skipping a file that may hold missed lines",
                    {{"file", path}, {"why", skipped.why}});
    } else if (skipped.is_error) {
      env_.log.warn("cannot read a path", {{"path", path}, {"why", skipped.why}});
    } else {
      env_.log.info("skipping a path", {{"path", path}, {"why", skipped.why}});
    }
  }
  if (before.with_more().empty() && !skipped_.with_more().empty()) {
    env_.log.warn("too many paths are being skipped to list them all",
                  {{"listed", skipped_.all().size()}});
  }
}

void file_input::impl::add_skipped(std::vector<source_status>& all) const {
  for (const auto& [path, skipped] : skipped_.all()) {
    source_status& s = all.emplace_back();
    s.name = path;
    s.input = rules_[skipped.rule].is.name;
    (skipped.is_error ? s.error : s.note) = "skipped: " + skipped.why;
    s.is_skipped = !skipped.is_error;
    s.is_loss = skipped.is_copy || skipped.is_over_limit;
  }
  for (const std::size_t rule : skipped_.with_more()) {
    source_status& s = all.emplace_back();
    s.name = rules_[rule].is.paths.front();
    s.input = rules_[rule].is.name;
    s.note = "more paths are being skipped than can be listed here";
  }
}

std::vector<source_status> file_input::impl::status() const {
  std::vector<source_status> out;
  for (const auto& [id, f] : table_.all()) {
    if (auto s = status_of(f)) out.push_back(std::move(*s));
  }
  for (const auto& [r, p] : unused_patterns()) {
    source_status s;
    s.name = rules_[r].is.paths[p];
    s.input = rules_[r].is.name;
    s.note = "no file matches this pattern";
    out.push_back(std::move(s));
  }
  origins_.add_status(out);
  for (const outside_path& o : outside_) {
    source_status s;
    s.name = o.path;
    s.input = rules_[o.rule].is.name;
    s.error = leads_outside;
    out.push_back(std::move(s));
  }
  std::sort(out.begin(), out.end(),
            [](const source_status& a, const source_status& b) { return a.name < b.name; });
  // Merge entries with the same name, such as a truncated file and its previous contents.
  for (std::size_t i = out.size(); i > 1; --i) {
    if (out[i - 1].name != out[i - 2].name) continue;
    add_to(out[i - 2], out[i - 1]);
    out.erase(out.begin() + static_cast<std::ptrdiff_t>(i) - 1);
  }
  copies_.add_status(out);
  unfollowed_.add_status(out);
  add_skipped(out);
  add_unknown_formats(out);
  return out;
}

}  // namespace oklog::input
