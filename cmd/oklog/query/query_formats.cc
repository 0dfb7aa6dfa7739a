#include "cmd/oklog/query/query_formats.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "oklog/api/call.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Returns the fields in the text that the search reads.
std::vector<field_name> searched_fields(const query_options& o) {
  std::vector<field_name> fields;
  const extraction extracted = o.pattern.extracted();
  for (const std::string& name : o.table.field_names()) {
    if (!name.empty() && name != ",") fields.emplace_back(name, extracted);
  }
  if (o.table.patterns) fields.emplace_back("level", extracted);
  if (const auto where = o.pattern.conditions()) {
    for (const field_name* const name : where->fields()) fields.push_back(*name);
  }
  std::erase_if(fields, [](const field_name& name) { return !name.asks_text(); });
  return fields;
}

void warn_of_unused_format(const flags& f, const query_options& o) {
  if (!f.typed("format") || o.pattern.format_name == no_format || reads_fields(o)) return;
  (void)say(f.verb().c_str(),
            "warning: -format has no effect, because this search reads no fields. Use it with "
            "-where, -search, -fields, -top, -by or -calc",
            exit_done);
}

// Builds a query for the lines whose format affects the search. Returns nothing if there are none.
std::vector<http::parameter> query_for_formatted_lines(const query_options& o,
                                                       std::string_view label_name) {
  const std::vector<field_name> fields = searched_fields(o);
  std::string names;
  for (const format_ptr& format : builtin_formats()) {
    const label_set labels({{std::string(format_label), format->name()}});
    const auto is_provided = [&labels](const field_name& name) { return name.format_for(&labels); };
    if (std::ranges::any_of(fields, is_provided)) names += "|" + format->name();
  }
  if (names.empty()) return {};
  const std::string has_format =
      "label." + std::string(label_name) + "~^(" + names.substr(1) + ")$";
  std::vector<http::parameter> asked{{"from", o.from}, {"to", o.to},     {"where", has_format},
                                     {"limit", "1"},   {"bucket", "no"}, {"count", "1"}};
  if (o.pattern.ignore_case) asked.push_back({"i", "1"});
  for (const std::string& topic : o.pattern.topics) asked.push_back({"topic", topic});
  for (const std::string& condition : o.pattern.where) {
    const field_name name(split_condition(condition).name, o.pattern.extracted());
    if (!name.may_have_format() && !name.is_computed()) asked.push_back({"where", condition});
  }
  return asked;
}

}  // namespace

bool reads_fields(const query_options& o) {
  return o.table.lists_fields || !searched_fields(o).empty();
}

std::optional<int> check_formats_for_node(const flags& f, const query_options& o) {
  if (f.typed("formats")) {
    return f.wrong("formats",
                   "works only when searching files. To add a format to the cluster, run `oklog "
                   "formats add FILE`");
  }
  if (!o.pattern.format_fields && f.verb() != "changes") warn_of_unused_format(f, o);
  return std::nullopt;
}

std::optional<int> read_formats_for_files(const flags& f, query_options& o, env::filesystem& fs) {
  std::vector<format_ptr> custom;
  for (const std::string& path : o.format_files) {
    auto text = env::read_file(fs, path, custom_formats_max * format_bytes_max);
    if (!text) return f.wrong("formats", text.error().what);
    const auto formats = parse_formats(std::move(*text));
    if (!formats) return f.wrong("formats", excerpt(path) + ": " + formats.error().what);
    std::ranges::copy(*formats, std::back_inserter(custom));
  }
  if (!custom.empty()) {
    auto known = format_set::make(std::move(custom));
    if (!known) return f.wrong("formats", known.error().what);
    o.pattern.known_formats = std::move(*known);
  }
  const std::string& name = o.pattern.format_name;
  if (name.empty() || name == no_format) return std::nullopt;
  if (const auto named = o.pattern.known_formats.require(name); !named) {
    const std::string& reason = named.error().what;
    const std::string file = excerpt(name, 64) + ".yaml";
    return f.wrong("format", reason + (reason.ends_with('?') ? "" : ".") +
                                 " A search of files does not read the cluster's formats. To use "
                                 "one, run `oklog formats show " +
                                 excerpt(name, 64) + " > " + file + "` and add -formats " + file);
  }
  warn_of_unused_format(f, o);
  return std::nullopt;
}

env::awaitable<std::string> check_older_node_formats(query_session& s) {
  for (const std::string_view label_name : format_labels) {
    const std::vector<http::parameter> asked = query_for_formatted_lines(s.options, label_name);
    if (asked.empty()) break;
    const std::string url = s.base + "/store/query?" + http::format_query(asked);
    const auto count = co_await api::call(s.client, api::get_request(url));
    // A node that is too old for this query is also too old to store labels.
    if (count ? trim(*count) == "0" : count.error().code == errc::invalid) continue;
    if (!count) co_return "cannot check whether the lines have a log format: " + count.error().what;
    co_return too_old_for("the log format of these lines") +
        ". To search the lines without their format, add -format none";
  }
  co_return "";
}

}  // namespace oklog::cmd
