#include "features/loki/routes/loki_answer.h"

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/base/json.h"
#include "oklog/base/utf8.h"
#include "oklog/query/json_line.h"

namespace oklog::api::loki {
namespace {

constexpr std::size_t error_bytes_max = 4096;
constexpr std::size_t missing_things_named_max = 20;

// Control characters are replaced because clients print error messages in terminals.
void blank_control_bytes(std::string& text) {
  const auto is_control = [](char c) {
    return (static_cast<unsigned char>(c) < 0x20 && c != '\n' && c != '\t') || c == 0x7f;
  };
  std::ranges::replace_if(text, is_control, '?');
}

std::string hyphenate_timeouts(std::string_view text) {
  const std::string folded = fold_ascii(text);
  const auto stands_at = [&](std::size_t at, std::string_view word) {
    return std::string_view(folded).substr(at).starts_with(word);
  };
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (at >= 4 && stands_at(at - 4, "timeout")) out += '-';
    out += at >= 5 && stands_at(at - 5, "timed out") ? '-' : text[at];
  }
  return out;
}

std::string stats_json(const response_cost& cost) {
  const double seconds = in_seconds(cost.took);
  const auto per_second = [&](std::uint64_t n) {
    return seconds > 0 ? static_cast<std::uint64_t>(static_cast<double>(n) / seconds) : 0;
  };
  ordered_json summary;
  summary["bytesProcessedPerSecond"] = per_second(cost.stats.text_bytes);
  summary["linesProcessedPerSecond"] = per_second(cost.stats.records_matched);
  summary["totalBytesProcessed"] = cost.stats.text_bytes;
  summary["totalLinesProcessed"] = cost.stats.records_matched;
  summary["execTime"] = seconds;
  summary["queueTime"] = 0;
  summary["totalEntriesReturned"] = cost.entries;
  return R"({"summary":)" + json_text(summary) + "}";
}

}  // namespace

std::string error_message(const error& e) {
  std::string text = with_replacements(std::string_view(e.what).substr(0, error_bytes_max));
  if (e.what.size() > error_bytes_max) text += "...";
  blank_control_bytes(text);
  return e.code == errc::timeout ? text : hyphenate_timeouts(text);
}

result_warning partial_warning(const std::string& sentence) {
  result_warning warning(sentence);
  warning.is_partial = true;
  return warning;
}

warning_list warnings_of(const coverage& covered) {
  warning_list warnings;
  for (const coverage_gap& gap : covered.given_up) warnings.emplace_back(gap.text);
  if (covered.since) warnings.push_back(covered.since_sentence());
  if (covered.state != coverage_state::partial) {
    for (const coverage_gap& gap : covered.unreachable_ingesters()) warnings.emplace_back(gap.text);
    return warnings;
  }
  const std::size_t named = std::min(covered.missing.size(), missing_things_named_max);
  warnings.reserve(warnings.size() + named + 1);
  for (std::size_t i = 0; i < named; ++i) warnings.push_back(partial_warning(covered.missing[i]));
  if (named == 0) warnings.push_back(partial_warning("lines may be missing"));
  if (named < covered.missing.size()) {
    warnings.push_back(
        partial_warning("and " + std::to_string(covered.missing.size() - named) + " more"));
  }
  return warnings;
}

result<> check_complete(const asker& by, const warning_list& warnings) {
  if (by.partial == partial_results::allowed) return {};
  std::string missing;
  for (const result_warning& warning : warnings) {
    if (warning.is_partial) missing.append(missing.empty() ? "" : "; ").append(warning.sentence);
  }
  if (missing.empty()) return {};
  // The advice comes first, because long messages are truncated.
  const std::string advice = by.partial == partial_results::refused_by_header
                                 ? "the header " + std::string(partial_header) + " refuses it"
                                 : "--query-tags " + std::string(allow_partial_tag) + " accepts it";
  return fail(errc::unavailable, "the result is partial (" + advice + "): " + missing);
}

void append_warnings(std::string& out, const warning_list& warnings) {
  if (warnings.empty()) return;
  out += R"(,"warnings":[)";
  for (const result_warning& warning : warnings) {
    append_json_text(out, warning.text());
    out += ',';
  }
  out.back() = ']';
}

std::string result_answer(std::string_view result, const response_cost& cost,
                          const warning_list& warnings) {
  std::string out = R"({"status":"success","data":{)";
  out.reserve(result.size() + 512);
  out.append(result).append(R"(,"stats":)").append(stats_json(cost)).append("}");
  append_warnings(out, warnings);
  out += "}\n";
  return out;
}

std::string legacy_answer(std::string_view result, const response_cost& cost,
                          const warning_list& warnings) {
  std::string out = "{";
  out.append(result).append(R"(,"stats":)").append(stats_json(cost));
  append_warnings(out, warnings);
  out += "}\n";
  return out;
}

}  // namespace oklog::api::loki
