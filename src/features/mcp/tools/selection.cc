#include "features/mcp/tools/selection.h"

#include <algorithm>

#include "oklog/query/query.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/search.h"

namespace oklog::mcp {
namespace {

constexpr std::uint64_t default_range_ms = 3'600'000;

constexpr std::string_view search_description =
    "Selects lines; omit it for all lines. All terms must match. `timeout bank`: both words, "
    "anywhere, ignoring case; `\"bank gateway\"`: a phrase; `-health`: exclude; `a OR b`; "
    "parentheses; `/time ?out/`: a regular expression; `time*out`. Conditions on fields (from "
    "JSON, key=value and access logs, labels, topic, level): `topic=api`, `host=web*`, "
    "`status=500,502`, `status!=200`, `status>=500`, `took>250ms`, `level>=warn`, `path~^/api/`, "
    "`ip<<10.0.0.0/8`, `user=*` (exists). Not LogQL or SQL.";

// Formats the bound as a time if the ID is the first or last of its millisecond.
std::string bound_text(const ulid& id, const ulid& edge) {
  return id == edge ? time_text(id.ms()) : format(id);
}

}  // namespace

std::vector<tool_parameter> selection_parameters(const std::vector<tool_parameter>& own) {
  std::vector<tool_parameter> all{
      {"search", search_description},
      {"from",
       "Start of the range: a relative time (`15m`, `now-2h`, `7d`), a time with a zone "
       "(`2026-12-21T14:03:00Z`), or a line ID. Default: an hour before `to`."},
      {"to", "End of the range, in the same format as `from`. Default: `now`."}};
  all.insert(all.end(), own.begin(), own.end());
  return all;
}

std::string time_text(std::uint64_t unix_ms) {
  constexpr std::string_view whole_second = ".000Z";
  std::string text = format_ulid_time(ulid::lowest(unix_ms));
  if (text.ends_with(whole_second)) {
    text.replace(text.size() - whole_second.size(), whole_second.size(), "Z");
  }
  return text;
}

result<selection> selection::read(const arguments& given, wall_time now) {
  selection s;
  const auto search = parse_search(given.text("search"));
  if (!search) return with_context("parsing 'search'", search.error());
  s.search_ = search_text(*search);
  s.to_text_ = given.has("to") ? given.text("to") : "now";
  TRY_LET(s.to_, parse_to(s.to_text_, now));
  if (!given.has("from") && s.to_text_ != "now") {
    return s.starting_at(ulid::lowest(s.to_.ms() - std::min(s.to_.ms(), default_range_ms)));
  }
  s.from_text_ = given.has("from") ? given.text("from") : "1h";
  TRY_LET(s.from_, parse_from(s.from_text_, now));
  // The local clock may be slow, so only the node checks whether `from` is in the future.
  if (s.to_text_ == "now") s.to_ = std::max(s.to_, s.from_);
  if (s.to_ < s.from_) return fail(errc::invalid, "'from' is later than 'to': " + s.range_text());
  return s;
}

std::string selection::range_text() const {
  return "from " + time_text(from_.ms()) + " to " + time_text(to_.ms());
}

std::vector<http::parameter> selection::as_parameters() const {
  std::vector<http::parameter> all{{"from", from_text_}, {"to", to_text_}};
  if (!search_.empty()) all.push_back({"search", search_});
  return all;
}

ordered_json selection::as_arguments(const ordered_json& more) const {
  ordered_json all = ordered_json::object();
  if (!search_.empty()) all["search"] = search_;
  all["from"] = bound_text(from_, ulid::lowest(from_.ms()));
  if (to_text_ != "now") all["to"] = bound_text(to_, ulid::highest(to_.ms()));
  all.update(more);
  return all;
}

selection selection::starting_at(const ulid& from) const {
  selection s = *this;
  s.from_ = from;
  s.to_ = std::max(to_, from);
  s.from_text_ = format(from);
  return s;
}

selection selection::ending_at(const ulid& to) const {
  selection s = *this;
  s.from_ = std::min(from_, to);
  s.to_ = to;
  s.to_text_ = format(to);
  return s;
}

selection selection::with_term(std::string_view term) const {
  selection s = *this;
  s.search_.append(search_.empty() ? "" : " ").append(term);
  return s;
}

selection selection::without_search() const {
  selection s = *this;
  s.search_.clear();
  return s;
}

}  // namespace oklog::mcp
