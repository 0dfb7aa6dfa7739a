#include "cmd/oklog/formats/format_trial.h"

#include <algorithm>
#include <filesystem>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/machine_zones.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/pipe_input.h"
#include "input/file/entry_starts.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/intake/event_time.h"
#include "oklog/query/fields.h"
#include "oklog/query/formats/format_recognizer.h"
#include "oklog/query/formats/service_names.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t trial_bytes_max = std::size_t{16} << 20;
constexpr std::size_t misfits_listed_max = 5;

struct trial_entry {
  std::size_t first_line = 0;
  std::size_t last_line = 0;
  std::string_view text;
  bool fits = false;
  std::string time = {};   // Empty if the entry has no timestamp of its own.
  std::string level = {};  // Empty if the entry has no level.
  std::vector<std::pair<std::string, std::string>> fields = {};
};

// Removes what an agent would not store, and ends every line with a line feed.
std::string normalized_lines(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  std::string lines;
  while (!text.empty()) {
    const std::string_view line = take_until(text, '\n');
    lines.append(line.substr(0, line.size() - (line.ends_with('\r') ? 1 : 0))) += '\n';
  }
  return lines;
}

// Holds the entries of a log, and describes them one at a time.
class trial_reader {
 public:
  // `lines` must outlive the reader. `chosen` may be null.
  trial_reader(env::environment env, std::string_view lines, format_ptr chosen)
      : lines_(lines),
        format_(std::move(chosen)),
        times_(static_cast<std::uint64_t>(unix_ms(env.clock.now())), machine_zones(env)->local()) {
    times_.set_format(format_.get());
    const input::record_starts automatic;
    input::entry_starts{&automatic, format_.get()}.find(lines, ends_);
    std::erase(ends_, 0U);
    ends_.push_back(static_cast<std::uint32_t>(lines.size()));
  }

  bool done() const { return next_ == ends_.size(); }

  trial_entry next() {
    const std::size_t begin = next_ == 0 ? 0 : ends_[next_ - 1];
    const std::string_view text = lines_.substr(begin, ends_[next_++] - begin - 1);
    const std::size_t first_line = ++line_;
    line_ += count_line_feeds(text);
    trial_entry entry{first_line, line_, text, format_ && format_->read(text, parts_)};
    const std::optional<std::uint64_t> ms = times_.own_date(text);
    if (ms) entry.time = format_rfc3339(from_unix_ms(static_cast<std::int64_t>(*ms)));
    const line_level level = parts_.level != line_level::none ? parts_.level : fields_.level(text);
    if (level != line_level::none) entry.level = name(level);
    for (const format_field& field : parts_.fields) {
      if (field.name != "level") entry.fields.emplace_back(field.name, field.value);
    }
    return entry;
  }

 private:
  std::string_view lines_;
  format_ptr format_;
  intake::event_time times_;
  field_reader fields_;
  format_entry parts_;
  std::vector<std::uint32_t> ends_;
  std::size_t next_ = 0;
  std::size_t line_ = 0;
};

ordered_json trial_entry_json(const trial_entry& entry) {
  ordered_json all{{"first_line", entry.first_line},
                   {"last_line", entry.last_line},
                   {"text", entry.text},
                   {"fits", entry.fits}};
  if (!entry.time.empty()) all["time"] = entry.time;
  if (!entry.level.empty()) all["level"] = entry.level;
  all["fields"] = ordered_json::object();
  for (const auto& [field, value] : entry.fields) all["fields"][field] = value;
  return all;
}

std::string trial_entry_screen(const trial_entry& entry, bool has_format) {
  std::string out = entry.first_line == entry.last_line
                        ? "\nLine "
                        : "\nLines " + std::to_string(entry.first_line) + " to ";
  out += std::to_string(entry.last_line);
  out += has_format && !entry.fits ? " (does not fit the format)\n" : "\n";
  for (const std::string_view line : split(entry.text, '\n'))
    out += "  | " + printable(line) + "\n";
  std::vector<std::vector<std::string>> rows{
      {"  time", entry.time.empty() ? "(none, so the previous entry's time applies)" : entry.time},
      {"  level", entry.level.empty() ? "(none)" : entry.level}};
  for (const auto& [field, value] : entry.fields) rows.push_back({"  " + field, excerpt(value)});
  return out + columns(rows);
}

struct trial_totals {
  std::size_t lines = 0;
  std::size_t entries = 0;
  std::size_t misfit_lines = 0;
  std::vector<std::string> first_misfits;  // The line numbers at which such entries begin.

  void add(const trial_entry& entry) {
    lines = entry.last_line;
    ++entries;
    if (entry.fits) return;
    misfit_lines += entry.last_line - entry.first_line + 1;
    if (first_misfits.size() < misfits_listed_max) {
      first_misfits.push_back(std::to_string(entry.first_line));
    }
  }
};

std::string trial_summary(const format_trial& trial, const format_ptr& chosen,
                          const std::string& service, const trial_totals& totals) {
  std::vector<std::vector<std::string>> rows{{"Format:", chosen ? chosen->name() : "none"}};
  if (chosen && trial.format.empty()) rows.back().back() += " (recognized)";
  if (!service.empty()) rows.push_back({"Service:", printable(service)});
  rows.push_back({"Lines:", with_commas(totals.lines)});
  rows.push_back({"Entries:", with_commas(totals.entries) +
                                  (chosen ? "" : " (with -system or -multiline auto)")});
  if (chosen) {
    rows.push_back({"Lines that do not fit:", with_commas(totals.misfit_lines)});
    if (totals.misfit_lines > 0) {
      rows.back().back() += " (see line " + join_with(totals.first_misfits, ", ") + ")";
    }
  }
  return "\n" + columns(rows);
}

result<format_ptr> require_local_format(const format_trial& trial) {
  result<format_ptr> named = trial.known.require(trial.format);
  if (named) return named;
  const std::string& reason = named.error().what;
  const std::string name = excerpt(trial.format, 64);
  return fail(errc::invalid, reason + (reason.ends_with('?') ? "" : ".") +
                                 " `oklog formats test` does not read the cluster's formats. To "
                                 "use one, run `oklog formats show " +
                                 name + " > " + name + ".yaml` and add -formats " + name + ".yaml");
}

}  // namespace

result<std::string> read_decoded_file(env::environment env, const std::string& path,
                                      std::size_t bytes_max) {
  const reading_end never;
  std::unique_ptr<grep::byte_input> input;
  const auto facts = env.fs.facts_of(path);
  if (path == "-" || (facts && facts->kind == env::file_kind::other)) {
    TRY_LET(input, open_pipe(path == "-" ? "" : path, env.clock, never));
  } else {
    TRY_LET(std::shared_ptr<env::file> file, env.fs.open_given(path));
    input = grep::make_file_input(std::move(file));
  }
  TRY_LET(input, grep::unpack(std::move(input)));
  std::string text(bytes_max, '\0');
  std::size_t size = 0;
  for (std::size_t got = 1; got > 0 && size < bytes_max; size += got) {
    TRY_LET(got, input->read(text.data() + size, bytes_max - size));
  }
  text.resize(size);
  return text;
}

result<int> run_format_trial(env::environment env, const format_trial& trial) {
  format_ptr chosen;
  if (!trial.format.empty() && trial.format != no_format) {
    TRY_LET(chosen, require_local_format(trial));
  }
  TRY_LET(std::string text, read_decoded_file(env, trial.path, trial_bytes_max + 1));
  if (text.size() > trial_bytes_max) {
    text.resize(std::min(text.rfind('\n'), trial_bytes_max));
    (void)say("formats", "only the first 16 MiB of the log are examined", exit_done);
  }
  const std::string lines = normalized_lines(text);
  if (lines.empty()) return fail(errc::invalid, "the log is empty");
  // An agent takes its hints from the absolute path.
  std::error_code ignored;
  const std::string source =
      trial.path == "-"
          ? ""
          : std::filesystem::absolute(trial.path, ignored).lexically_normal().string();
  if (trial.format.empty()) chosen = recognize_format(trial.known, source, lines);
  trial_totals totals;
  if (trial.json) (void)write_out("{\"entries\":[");
  for (trial_reader reader(env, lines, chosen); !reader.done();) {
    const trial_entry entry = reader.next();
    std::string out = trial.json ? "," + json_text(trial_entry_json(entry))
                                 : trial_entry_screen(entry, chosen != nullptr);
    if (totals.entries == 0) out.erase(0, 1);  // The first entry needs no separator.
    if (!write_out(out)) return exit_error;
    totals.add(entry);
  }
  ordered_json summary{{"format", nullptr}, {"lines", totals.lines}};
  if (chosen) summary["format"] = chosen->name();
  const std::string service = service_of_file(source, chosen.get());
  if (!service.empty()) summary["service"] = service;
  summary["lines_not_fitting"] = totals.misfit_lines;
  (void)write_out(trial.json ? "]," + json_text(summary).substr(1) + "\n"
                             : trial_summary(trial, chosen, service, totals));
  if (trial.format == no_format || totals.misfit_lines < totals.lines) return exit_done;
  return say("formats",
             chosen ? "no line fits the format"
                    : "no format was recognized. To try a particular format, add -format NAME, and "
                      "to try your own, add -formats FILE",
             exit_failed);
}

}  // namespace oklog::cmd
