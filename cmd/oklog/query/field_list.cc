#include "cmd/oklog/query/field_list.h"

#include <algorithm>

#include "cmd/oklog/query/found_nothing.h"
#include "cmd/oklog/query/query.h"
#include "cmd/oklog/query/request.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/json.h"
#include "oklog/base/size_text.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t common_values_shown = 5;

// Only a field that every line has is shown as 100%, and none is shown as 0%.
std::string field_share_text(std::uint64_t lines, std::uint64_t total) {
  if (lines >= total) return "100%";
  if (lines * 100 < total) return "<1%";
  return std::to_string(std::min<std::uint64_t>((lines * 100 + total / 2) / total, 99)) + "%";
}

cell_row field_row(const json& field, std::uint64_t total) {
  constexpr std::size_t value_bytes_max = 40;
  constexpr std::size_t values_bytes_target = 48;
  std::string values;
  for (const json& entry : list_in(field, "values")) {
    if (values.size() > values_bytes_target) break;
    const std::string value = excerpt(text_in(entry, "value"), value_bytes_max);
    values += (values.empty() ? "" : ", ") + (value.empty() ? "\"\"" : value) + " (" +
              field_share_text(count_in(entry, "lines"), total) + ")";
  }
  std::string type = text_in(field, "type");
  if (field.contains("unit")) type = text_in(field, "unit") == "seconds" ? "duration" : "size";
  return {text_in(field, "name"), field_share_text(count_in(field, "lines"), total), type, values};
}

// `body` is the response of /store/fields.
bool print_field_list(const query_options& o, std::string_view body, std::string_view position) {
  const json list = parse_json(body);
  const json& sample = member_in(list, "sample");
  const std::uint64_t lines = count_in(sample, "lines");
  std::vector<cell_row> rows{{"field", "lines", "type", "common values"}};
  for (const json& field : list_in(list, "fields")) rows.push_back(field_row(field, lines));
  const bool found = rows.size() > 1;
  if (o.pattern.json()) {
    (void)write_out(body);
  } else if (found) {
    (void)write_out(format_table(rows, look_of(o.table.csv)));
  }
  if (lines > 0 && !found) {
    (void)complain("the matching lines have no fields. To define one, use `oklog query -extract`");
  }
  if (lines >= count_in(sample, "of")) {
    (void)complain("this is a sample of the " + std::string(position) + " " + with_commas(lines) +
                   " matching lines, so other lines may have more fields. For exact counts, use "
                   "`oklog query -top FIELD`");
  }
  if (flag_in(list, "more_fields")) {
    (void)complain("there are too many different fields, so rare ones are not listed");
  }
  return found;
}

class file_sampler final : public grep_sink {
 public:
  file_sampler(const std::vector<named_file>& files, field_sample& sample, coverage& covered)
      : files_(files), sample_(sample), covered_(covered) {}

  void print(std::size_t, searched_piece&) const override {}
  bool take(std::size_t, const searched_piece& found) override {
    for (const line_hit& hit : found.hits) {
      record_view line;
      line.text = found.text.substr(hit.begin, hit.size);
      if (found.labels) line.labels = &found.labels;
      sample_.add(line);
      if (sample_.lines() == sample_lines_max) return false;
    }
    return true;
  }
  bool begin_file(std::size_t) override { return true; }
  bool end_file(std::size_t) override { return true; }
  void trouble(std::size_t file, const std::string& reason) override {
    covered_.add_missing(gap_kind::unreadable, files_[file].name + ": " + reason);
  }
  void warn(std::size_t file, const std::string& warning) override {
    warn_about_file(files_[file], warning);
  }

 private:
  const std::vector<named_file>& files_;
  field_sample& sample_;
  coverage& covered_;
};

http::client_request field_list_request(const query_session& s) {
  std::vector<http::parameter> form{{"from", s.options.from},
                                    {"to", s.options.to},
                                    {"sample", std::to_string(sample_lines_max)},
                                    {"limit", std::to_string(common_values_shown)},
                                    {"summary", "1"}};
  if (s.options.table.internal_labels) form.push_back({"internal", "1"});
  s.options.pattern.append_to(form);
  http::client_request request;
  request.method = http::method::get;
  request.url = s.base + "/store/fields?" + http::format_query(form);
  return request;
}

env::awaitable<int> list_stored_fields(env::environment e, query_options o, std::string base) {
  constexpr std::uint64_t response_bytes_max = std::uint64_t{64} * 1024 * 1024;
  query_session s(e, std::move(o), std::move(base));
  http::client_request request = field_list_request(s);
  auto response = co_await ask(s, std::move(request));
  if (!response) co_return exit_error;
  const auto body = co_await response->read_all(response_bytes_max);
  if (!body) co_return complain("the response was interrupted: " + body.error().what);
  const auto summary = parse_summary(json_text(member_in(parse_json(*body), "coverage")));
  if (!summary) co_return complain("the response does not indicate whether the result is complete");
  const int code = verdict(s, summary->covered, print_field_list(s.options, *body, "newest"));
  if (code == exit_failed) co_await say_why_nothing("fields", s);
  co_return code;
}

}  // namespace

bool print_field_sample(const query_options& o, const field_sample& sample, const coverage& covered,
                        std::string_view position) {
  const std::string body = sample.to_json(covered, sample_lines_max, common_values_shown);
  return print_field_list(o, body, position);
}

env::awaitable<int> list_fields_in_files(env::environment e, const query_options& o,
                                         grep_task task) {
  field_sample sample(o.pattern.formats());
  coverage covered;
  file_sampler sampler(task.files, sample, covered);
  task.wants = piece_wants::hits;
  co_await grep_files(e, task, sampler);
  const bool found = print_field_sample(o, sample, covered, "first");
  for (const std::string& reason : covered.missing) (void)complain(printable(reason));
  if (!covered.missing.empty() && !o.allow_partial) co_return exit_partial;
  if (sample.lines() == 0) co_return co_await say_why_files_have_nothing(e, o);
  co_return found ? exit_done : exit_failed;
}

int run_fields(const std::vector<std::string>& args) {
  query_options o;
  o.table.lists_fields = true;
  std::string output = "text";
  std::vector<std::string> words;
  flags f("fields",
          "Lists the fields of the matching lines, with the share of lines that have each field, "
          "its type and its common values. The exit code is 0 if fields were found, 1 if none "
          "were, 2 on error, and 3 if the result is partial.",
          "[flags] [SEARCH] [FILE...]");
  declare_summary(f, o, "start of the time range, such as 5m, 14:03 or yesterday");
  declare_files(f, o);
  f.add("internal", o.table.internal_labels,
        "also list oklog's own labels, whose names begin with `oklog.`");
  f.add_formats(output, "output format: text, csv or json");
  f.add_positional(words);
  if (auto code = f.parse(args)) return *code;
  if (output != "text" && output != "csv" && output != "json") {
    return f.wrong("o", "must be text, csv or json");
  }
  const auto files = std::find_if_not(words.rbegin(), words.rend(), names_file).base();
  o.files.insert(o.files.end(), files, words.end());
  words.erase(files, words.end());
  add_search_words(o.pattern, words);
  split_patterns(o.pattern);
  apply_search(o.pattern);
  o.from_given = f.given("from");
  if (auto code = check(f, o)) return *code;
  o.table.csv = output == "csv";
  if (output == "json") o.pattern.output = output;
  return o.files.empty() ? search_store(f, o, list_stored_fields) : search_files(f, o);
}

}  // namespace oklog::cmd
