#include "output/elastic_answer.h"

#include <algorithm>
#include <array>
#include <span>

#include "oklog/base/text.h"
#include "oklog/query/field_texts.h"
#include "oklog/query/json_object.h"
#include "oklog/query/terminal.h"

namespace oklog::output {
namespace {

constexpr std::size_t reason_bytes_max = 300;

// A reason can quote a line's names and values, so only its beginning is evidence of its cause.

// These errors have status 400, like a bad document, but the index is at fault. Either no more
// indices can be created (validation_exception), or the index is closed, misnamed or not writable.
constexpr std::array<std::string_view, 4> index_faults{
    "validation_exception", "index_closed_exception", "invalid_index_name_exception",
    "invalid_alias_name_exception"};
// Indices, mappings and pipelines all use this type, so their reasons must tell them apart.
constexpr std::string_view illegal_argument = "illegal_argument_exception";
constexpr std::string_view index_reasons[] = {"no write index", "pipeline with id [",
                                              "alias [",        "Alias [",
                                              "only write ops", "index request targeting"};
constexpr std::string_view mapping_reasons[] = {"Limit of ",           "mapper [",
                                                "Mapper for [",        "can't merge ",
                                                "cannot change field", "Inconsistency of",
                                                "object field ",       "object mapping ",
                                                "field name cannot",   "The number of nested"};
constexpr std::string_view age_or_size_reasons[] = {"Document contains at least one immense term",
                                                    "DocValuesField ", "the document timestamp "};
constexpr std::string_view unparsed_reason = "Failed to parse content to map";
constexpr std::string_view no_message_reasons[] = {
    "field [message] not present", "field [message] doesn't exist", "field [message] is null"};
// Pipelines fail with these types, most of which have status 500. Unlike Elasticsearch, OpenSearch
// does not mark the errors of pipelines in any other way.
constexpr std::string_view pipeline_faults[] = {"fail_processor_exception", "find_match",
                                                "script_exception", "class_cast_exception"};
// An error type with one of these words is caused by the server, however long the error lasts. A
// mapping update that times out is reported as a mapper_exception.
constexpr std::string_view server_fault_words[] = {
    "i_o_", "file",    "engine",    "shard",   "translog", "corrupt",         "closed",
    "node", "cluster", "transport", "timeout", "memory",   "mapper_exception"};
// These Elasticsearch block IDs mark an index as closed, read-only or not writable. Block 12 is not
// listed, because a full disk causes it.
constexpr std::array<std::string_view, 3> retiring_blocks{"FORBIDDEN/4/", "FORBIDDEN/5/",
                                                          "FORBIDDEN/8/"};

struct bulk_error {
  unsigned status = 0;
  std::string_view type;
  std::string_view reason;
  bool names_processor = false;

  bool begins_with(std::span<const std::string_view> openings) const {
    return std::ranges::any_of(openings, [&](std::string_view s) { return reason.starts_with(s); });
  }
  bool is_one_of(std::span<const std::string_view> types) const {
    return std::ranges::find(types, type) != types.end();
  }
};

verdict judge(const bulk_error& e) {
  const unsigned status = e.status;
  if (status < 300 || status == 409) return verdict::taken;
  if (status == 429 || status == 408 || status > 500) return verdict::later;
  if (status == 401 || status == 403 || status == 404) return verdict::stuck;
  const bool illegal = e.type == illegal_argument;
  if (e.is_one_of(index_faults) || (illegal && e.begins_with(index_reasons)) ||
      e.reason.starts_with("Pipeline processor configured for non-existent pipeline")) {
    return verdict::stuck;
  }
  if (illegal && e.begins_with(no_message_reasons)) return verdict::needs_text;
  if (e.names_processor || e.is_one_of(pipeline_faults)) return verdict::withheld;
  if (status == 500) return verdict::later;
  if (e.reason.starts_with(unparsed_reason)) return verdict::needs_text;
  const bool of_mapping = e.begins_with(mapping_reasons) || e.begins_with(age_or_size_reasons);
  return illegal && !of_mapping ? verdict::withheld : verdict::refused;
}

// Returns the first name in brackets. Elasticsearch puts a position such as [1:15] before it.
std::string_view field_in(std::string_view reason) {
  if (reason.starts_with('[')) reason.remove_prefix(1);
  take_until(reason, '[');
  return take_until(reason, ']');
}

class bulk_response_parser {
 public:
  result<std::vector<bulk_item>> read(std::string_view body, std::size_t documents) {
    while (!body.empty() && static_cast<unsigned char>(body.back()) <= ' ') body.remove_suffix(1);
    const bool object = body.starts_with('{') && body.ends_with('}') && json_.read(body);
    const std::size_t errors = object ? find(0, json_.end(), "errors") : none;
    const std::size_t items = object ? find(0, json_.end(), "items") : none;
    if (items == none || errors == none || json_[items].kind != json_kind::array) {
      return fail(errc::corruption,
                  "the response to _bulk is not a valid Elasticsearch response: " +
                      excerpt(body, reason_bytes_max));
    }
    std::vector<bulk_item> out;
    const bool diverted = body.contains("\"failure_store\"");
    if (json_.value(json_[errors]) == "false" && !diverted) return out;
    out.reserve(documents);
    for (std::size_t n = items + 1; n < json_[items].next; n = json_[n].next) {
      // {"create":{...}}
      out.push_back(n + 1 < json_[n].next ? item(n + 1) : bulk_item{verdict::later, "no status"});
    }
    if (out.size() == documents) return out;
    return fail(errc::corruption, "Elasticsearch returned a status for " +
                                      std::to_string(out.size()) + " of " +
                                      std::to_string(documents) + " documents");
  }

 private:
  static constexpr std::size_t none = ~std::size_t{0};

  std::size_t find(std::size_t first, std::size_t end, std::string_view name) const {
    for (std::size_t n = first; n < end; n = json_[n].next) {
      if (json_.name(json_[n]) == name) return n;
    }
    return none;
  }
  std::size_t in(std::size_t node, std::string_view name) const {
    return node == none ? none : find(node + 1, json_[node].next, name);
  }
  std::string_view text(std::size_t node) {
    if (node == none || json_[node].holds_others()) return {};
    return texts_.decoded(json_.value(json_[node]));
  }

  bulk_item item(std::size_t node) {
    std::string_view digits = text(in(node, "status"));
    const unsigned status = take_number<unsigned>(digits).value_or(0);
    if (status == 0) return {verdict::later, "no status"};
    if (text(in(node, "failure_store")) == "used") {
      // The response does not show whether a mapping or a pipeline rejected the document.
      return {verdict::withheld, "the data stream put the document in its failure store"};
    }
    const std::size_t error = in(node, "error");
    const std::string_view type = text(in(error, "type"));
    const std::string_view reason = text(in(error, "reason"));
    const bulk_error e{status, type, reason, in(in(error, "header"), "processor_type") != none};
    const verdict what = judge(e);
    if (what == verdict::taken) return {};
    const std::string status_and_type = std::to_string(status).append(" ").append(type);
    std::string why = (status_and_type + ": ").append(reason);
    const std::string_view cause = text(in(in(error, "caused_by"), "reason"));
    if (!cause.empty()) why.append(" (").append(cause).append(")");
    const auto in_reason = [&](std::string_view part) { return reason.contains(part); };
    bulk_item out{what, excerpt(why, reason_bytes_max)};
    out.retired =
        type == "index_closed_exception" ||
        (type == "cluster_block_exception" && std::ranges::any_of(retiring_blocks, in_reason));
    out.age_or_size = status == 413 || e.begins_with(age_or_size_reasons);
    out.misnamed = type == "invalid_index_name_exception";
    const auto in_type = [&](std::string_view part) { return type.contains(part); };
    out.shared = type == "class_cast_exception" ||
                 (type == "parse_exception" && reason.starts_with(unparsed_reason));
    out.internal = status == 500 && what == verdict::later &&
                   std::ranges::none_of(server_fault_words, in_type);
    out.field = field_in(reason);
    out.status = excerpt(status_and_type, reason_bytes_max);
    return out;
  }

  json_object json_;
  field_texts texts_;
};

}  // namespace

result<std::vector<bulk_item>> read_bulk_answer(std::string_view body, std::size_t documents) {
  return bulk_response_parser().read(body, documents);
}

}  // namespace oklog::output
