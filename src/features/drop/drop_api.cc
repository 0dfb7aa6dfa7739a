#include "features/drop/drop_api.h"

#include "features/drop/rule_notes.h"
#include "oklog/api/notice_json.h"

namespace oklog::drop {
namespace {

constexpr json_struct answered_taken_json([](auto& f, auto& t) {
  f("lines", t.lines);
  f("bytes", t.bytes);
});

constexpr json_struct answered_counts_json([](auto& f, auto& counts) {
  f("rules", counts, answered_taken_json);
});

std::vector<std::string> saved_format_names(const terms& what) {
  std::vector<std::string> names;
  for (const std::string& definition : what.formats) {
    names.push_back(text_in(parse_json(definition), "name"));
  }
  return names;
}

constexpr json_struct listed_rule_json([](auto& f, auto& r) {
  f("name", r.name);
  f("topics", r.what.topics);
  f("search", r.what.search);
  f("keep_ppm", r.what.keep_ppm);
  f("by", r.what.by);
  f("above", r.what.above);
  f.optional("more", r.what.more);
  f.derived("flags", flags_of(r.what));
  if (!r.what.formats.empty()) f.derived("formats", saved_format_names(r.what));
  f("since", r.since);
  f.optional("author", r.author);
  f("took", r.took, answered_taken_json);
});

constexpr json_struct rule_list_json([](auto& f, auto& l) {
  f("rules", l.rules, listed_rule_json);
  f("missing", l.missing);
});

constexpr json_struct drop_plan_json([](auto& f, auto& p) {
  f.derived("saved", p.since.has_value());
  f.optional("since", p.since);
  answered_taken_json.fields(f, p.would_take);
  f("selected_lines", p.selected_lines);
  f("of_lines", p.of_lines);
  f("examples", p.examples);
  f("objections", p.objections, api::whole_notice_json);
  f("notes", p.notes, api::whole_notice_json);
});

template <class Message, class Codec>
result<Message> parse_drop_message(const Codec& codec, std::string_view text) {
  Message read;
  if (codec.read(parse_json(text), read)) return read;
  return fail(errc::corruption, "the node sent an invalid response about drop rules");
}

}  // namespace

std::string to_json(const rule_list& list) {
  return json_text(rule_list_json.write(list)) + "\n";
}

std::string to_json(const plan& p) {
  return json_text(drop_plan_json.write(p)) + "\n";
}

std::string to_json(const taken_by_rule& counts) {
  return json_text(answered_counts_json.write(counts)) + "\n";
}

result<rule_list> parse_rule_list(std::string_view text) {
  return parse_drop_message<rule_list>(rule_list_json, text);
}

result<plan> parse_plan(std::string_view text) {
  return parse_drop_message<plan>(drop_plan_json, text);
}

result<taken_by_rule> parse_taken(std::string_view text) {
  return parse_drop_message<taken_by_rule>(answered_counts_json, text);
}

}  // namespace oklog::drop
