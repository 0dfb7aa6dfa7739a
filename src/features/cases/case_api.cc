#include "features/cases/case_api.h"

#include <algorithm>

#include "api/guest_query.h"
#include "api/params.h"
#include "oklog/api/hashed_files_api.h"
#include "oklog/api/route_list.h"
#include "oklog/base/utf8.h"
#include "oklog/document/document.h"
#include "oklog/http/url.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"

namespace oklog::api {
namespace {

constexpr std::string_view cases_prefix = "/-/cases/";

constexpr json_struct case_holder_json([](auto& f, auto& h) {
  f("store", h.store);
  f("files", h.files);
});
constexpr json_struct case_view_json([](auto& f, auto& c) {
  f("name", c.name);
  f("lines", c.lines);
  f("bytes", c.bytes);
  f("files", c.files);
  f("first", c.first);
  f("last", c.last);
  f("copies", c.copies);
  f("copies_wanted", c.copies_wanted);
  f("files_missing", c.files_missing);
  f("holders", c.holders, case_holder_json);
  f.optional("unheard", c.unheard);
  f("additions", c.additions, case_addition_json);
});
constexpr json_struct case_list_json([](auto& f, auto& all) {
  f("cases", all.cases, case_view_json);
  f("bytes", all.bytes);
  f("bytes_max", all.bytes_max);
  f.optional("unheard", all.unheard);
});
constexpr json_struct case_added_json([](auto& f, auto& a) {
  f("addition", a.addition, case_addition_json);
  f("lines", a.lines);
  f("copies", a.copies);
  f("copies_wanted", a.copies_wanted);
  f.optional("warnings", a.warnings);
});
constexpr json_struct export_noted_json([](auto& f, auto& n) {
  f("by", n.by);
  f("in_topic", n.in_topic);
});

template <class Value, class Codec>
result<Value> parse_case_answer(const Codec& codec, std::string_view text) {
  Value value;
  if (codec.read(parse_json(text), value)) return value;
  return fail(errc::corruption, "the node's response is not valid");
}

template <class Value, class Codec>
env::awaitable<result<>> send_case_answer(http::responder& out, const Codec& codec,
                                          const Value& value) {
  return out.send_json(200, json_text(codec.write(value)) + "\n",
                       http::json_headers::utf8_no_store);
}

struct case_path {
  std::string name;
  std::string rest;  // Either empty or starting with '/'.
};

result<case_path> case_path_of(const http::request& r) {
  const std::string_view path = std::string_view(r.path).substr(cases_prefix.size());
  const std::size_t slash = std::min(path.find('/'), path.size());
  TRY(check_case_name(path.substr(0, slash)));
  return case_path{std::string(path.substr(0, slash)), std::string(path.substr(slash))};
}

bool chooses_case_lines(std::string_view parameter) {
  constexpr std::array known{
      "from", "to",    "bucket",  "search", "case",  "q",     "regex",   "i",    "invert",    "and",
      "not",  "topic", "extract", "before", "after", "where", "context", "list", "log_format"};
  return std::find(known.begin(), known.end(), parameter) != known.end();
}

env::awaitable<result<case_request>> read_case_request(const http::request& r,
                                                       question_setting with) {
  if (!r.query.empty())
    co_return bad_request("send the query as a form in the request body, not in the URL");
  CO_TRY_LET(const auto form, http::parse_query(r.body));
  case_request what;
  parameters params;
  std::vector<http::parameter> kept;
  for (const http::parameter& p : form) {
    if (p.name == "note") {
      what.note = p.value;
      continue;
    }
    if (!chooses_case_lines(p.name)) {
      co_return bad_request("'" + excerpt(p.name, 40) +
                            "' is not a valid parameter for adding lines to a case");
    }
    params.emplace_back(p.name, p.value);
    if (p.name != "from" && p.name != "to") kept.push_back(p);
  }
  CO_TRY_LET(what.q, co_await read_listed_query(r, with, std::move(params)));
  kept.push_back({"from", format_ulid_time(what.q.from)});
  kept.push_back({"to", format_ulid_time(what.q.asked_to())});
  what.question = http::format_query(kept);
  if (what.question.size() > case_question_bytes_max) {
    co_return bad_request(
        "the query is longer than 8 KiB. Split it and add the lines in several steps");
  }
  if (what.note.size() > case_note_bytes_max || !valid_utf8(what.note)) {
    co_return bad_request("a note must be UTF-8 text of at most 1,024 bytes");
  }
  co_return what;
}

result<export_note> read_export_note(const http::request& r) {
  export_note note;
  note.manifest = r.param("manifest").value_or("");
  note.signer = r.param("signer").value_or("");
  note.timestamp = r.param("timestamp").value_or("");
  if (!is_hashed_name(note.manifest) || (!note.signer.empty() && !is_hashed_name(note.signer))) {
    return bad_request("'manifest' and 'signer' must be SHA-256 hashes");
  }
  if (!note.timestamp.empty() && !parse_rfc3339(note.timestamp)) {
    return bad_request("'timestamp' must be in RFC 3339 format");
  }
  return note;
}

env::awaitable<result<>> handle_case_list(case_service& service, question_setting,
                                          const http::request&, http::responder& out) {
  const case_list all = co_await service.list();
  co_return co_await send_case_answer(out, case_list_json, all);
}

env::awaitable<result<>> handle_case_read(case_service& service, question_setting,
                                          const http::request& r, http::responder& out) {
  constexpr std::string_view store = "/store/";
  CO_TRY_LET(const case_path path, case_path_of(r));
  if (path.rest.starts_with(store)) {
    co_return co_await service.search(r, path.name, path.rest.substr(store.size()), out);
  }
  if (!path.rest.empty()) co_return fail(errc::not_found, "there is no such route");
  CO_TRY_LET(const case_view view, co_await service.show(path.name));
  co_return co_await send_case_answer(out, case_view_json, view);
}

env::awaitable<result<>> handle_case_change(case_service& service, question_setting with,
                                            const http::request& r, http::responder& out) {
  CO_TRY_LET(const case_path path, case_path_of(r));
  if (path.rest == "/exported") {
    CO_TRY_LET(const export_note note, read_export_note(r));
    CO_TRY_LET(const export_noted noted, service.note_export(r, path.name, note));
    co_return co_await send_case_answer(out, export_noted_json, noted);
  }
  if (!path.rest.empty()) co_return fail(errc::not_found, "there is no such route");
  CO_TRY_LET(case_request what, co_await read_case_request(r, with));
  what.name = path.name;
  CO_TRY_LET(const case_added added, co_await service.add(r, std::move(what), out));
  co_return co_await send_case_answer(out, case_added_json, added);
}

env::awaitable<result<>> handle_case_close(case_service& service, question_setting,
                                           const http::request& r, http::responder& out) {
  CO_TRY_LET(const case_path path, case_path_of(r));
  if (!path.rest.empty()) co_return fail(errc::not_found, "there is no such route");
  const auto additions = number_param<std::uint64_t>(r, "additions");
  if (!additions)
    co_return bad_request(
        "'additions' must be the number of additions that the case currently has");
  CO_TRY_LET(const case_view was, co_await service.close(r, path.name, *additions));
  co_return co_await send_case_answer(out, case_view_json, was);
}

using case_handler = env::awaitable<result<>> (*)(case_service&, question_setting,
                                                  const http::request&, http::responder&);

// Requires access to all topics, because a case may contain lines from any topic.
env::awaitable<result<>> handle_any_case(case_handler handle, case_service& service,
                                         question_setting with, const http::request& r,
                                         http::responder& out) {
  out.set(cases_header, "1");
  if (!r.who->topics.every()) return out.send_error(403, needs_all_topics);
  return handle(service, with, r, out);
}

}  // namespace

std::string to_json(const case_view& view) {
  return json_text(case_view_json.write(view)) + "\n";
}
std::string to_json(const case_list& list) {
  return json_text(case_list_json.write(list)) + "\n";
}
result<case_view> parse_case_view(std::string_view text) {
  return parse_case_answer<case_view>(case_view_json, text);
}
result<case_list> parse_case_list(std::string_view text) {
  return parse_case_answer<case_list>(case_list_json, text);
}
result<case_added> parse_case_added(std::string_view text) {
  return parse_case_answer<case_added>(case_added_json, text);
}
result<export_noted> parse_export_noted(std::string_view text) {
  return parse_case_answer<export_noted>(export_noted_json, text);
}

result<> check_case_name(std::string_view name) {
  if (document::valid_name(name)) return {};
  return bad_request(
      "invalid case name. Use up to 64 letters, digits and the characters . _ - and begin with a "
      "letter or digit");
}

void add_case_routes(http::router& routes, case_service& service, question_setting with) {
  const auto add = [&](http::method m, const char* path, case_handler handle) {
    add_route(routes, m, path, handle_any_case, handle, std::ref(service), with);
  };
  add(http::method::get, "/-/cases", handle_case_list);
  add(http::method::get, "/-/cases/*", handle_case_read);
  add(http::method::post, "/-/cases/*", handle_case_change);
  add(http::method::del, "/-/cases/*", handle_case_close);
}

}  // namespace oklog::api
