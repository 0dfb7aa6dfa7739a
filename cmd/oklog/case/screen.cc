#include "cmd/oklog/case/screen.h"

#include "cmd/oklog/human.h"
#include "oklog/http/url.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string copies_text(unsigned copies, unsigned wanted) {
  return std::to_string(std::min(copies, wanted)) + " of " + std::to_string(wanted);
}

std::string case_warnings(const std::vector<std::string>& sentences) {
  std::string out;
  for (const std::string& sentence : sentences) out += wrapped(printable(sentence), "! ");
  return out;
}

// Formats the query parameters for display, as in `q=refused where='status>=500' before=5`.
std::string case_question_text(const std::string& question) {
  const auto parameters = http::parse_query(question);
  if (!parameters) return printable(question);
  std::string out;
  for (const http::parameter& p : *parameters) {
    const char* const quote = p.value.find_first_of(" =<>~") == p.value.npos ? "" : "'";
    out.append(out.empty() ? "" : " ").append(p.name).append("=");
    out.append(quote).append(p.value).append(quote);
  }
  return printable(out);
}

std::string addition_screen(const api::case_addition& a) {
  std::string out = "\n" + format_whole_seconds(a.at) + "  " + printable(a.by) + "  found " +
                    lines_text(a.found) + ", " + with_commas(a.added) + " new; coverage " +
                    printable(a.coverage) + "\n";
  out += "  question: " + case_question_text(a.question) + "\n";
  if (!a.note.empty()) out += wrapped(printable(a.note), "  note: ");
  if (a.since) out += "  lines before " + format_whole_seconds(*a.since) + " had already expired\n";
  for (const std::string& why : a.missing) out += wrapped(printable(why), "  ! ");
  return out;
}

}  // namespace

std::string lines_text(std::uint64_t n) {
  return with_commas(n) + (n == 1 ? " line" : " lines");
}

std::string case_list_screen(const api::case_list& all) {
  if (all.cases.empty()) return "There are no open cases.\n" + case_warnings(all.unheard);
  std::vector<std::vector<std::string>> rows{
      {"CASE", "LINES", "SIZE", "ADDITIONS", "COPIES", "OPENED", "BY"}};
  rows.reserve(all.cases.size() + 1);
  for (const api::case_view& c : all.cases) {
    if (c.additions.empty()) continue;
    const std::size_t partial = partial_additions(c).size();
    std::string additions = std::to_string(c.additions.size());
    if (partial > 0) additions.append(" (").append(std::to_string(partial)).append(" partial)");
    rows.push_back({printable(c.name), with_commas(c.lines), bytes_text(c.bytes), additions,
                    copies_text(c.copies, c.copies_wanted),
                    format_whole_seconds(c.additions.front().at),
                    printable(c.additions.front().by)});
  }
  return columns(rows) + "\nOpen cases use " + bytes_text(all.bytes) + " of " +
         bytes_text(all.bytes_max) + " (-store.cases-max).\n" + case_warnings(all.unheard);
}

std::string case_screen(const api::case_view& c) {
  std::string out = "Case " + printable(c.name) + ": " + lines_text(c.lines) + " from " +
                    format_ulid_time(c.first) + " to " + format_ulid_time(c.last) + ", " +
                    bytes_text(c.bytes) + "\n";
  out += "Copies: " + copies_text(c.copies, c.copies_wanted) + "\n";
  for (const api::case_holder& h : c.holders) {
    out.append("  ").append(printable(h.store)).append(" has ").append(with_commas(h.files));
    out.append(" of ").append(with_commas(c.files)).append(c.files == 1 ? " file\n" : " files\n");
  }
  if (c.files_missing > 0) {
    out += "! Results from this case are partial because no running store has " +
           with_commas(c.files_missing) + " of its files.\n";
  }
  out += case_warnings(c.unheard);
  for (const api::case_addition& a : c.additions) out += addition_screen(a);
  return out;
}

std::string case_added_screen(const std::string& name, const api::case_added& done,
                              bool from_given) {
  const api::case_addition& a = done.addition;
  std::string out = "Added " + lines_text(a.added) + " to the case " + name;
  if (a.found > a.added) out += " (it already had " + with_commas(a.found - a.added) + ")";
  out += ". It now has " + lines_text(done.lines) + ", with " +
         copies_text(done.copies, done.copies_wanted) + " replicas.\n";
  std::vector<std::string> warnings = done.warnings;
  if (a.coverage == "partial") {
    warnings.emplace_back(
        "The search result was partial, so lines may be missing. Fix the cause, then run the same "
        "command again.");
  }
  warnings.insert(warnings.end(), a.missing.begin(), a.missing.end());
  if (a.since && from_given) {
    warnings.push_back("Lines from before " + format_whole_seconds(*a.since) +
                       " had already expired.");
  }
  if (done.copies < done.copies_wanted) {
    warnings.emplace_back(
        "The missing replicas will be created as soon as other stores can accept them.");
  }
  return out + case_warnings(warnings);
}

std::vector<std::string> partial_additions(const api::case_view& c) {
  std::vector<std::string> sentences;
  for (const api::case_addition& a : c.additions) {
    if (a.coverage != "partial") continue;
    sentences.push_back(
        std::string("the lines added at ")
            .append(format_whole_seconds(a.at))
            .append(" came from a partial result, so the case may be missing lines"));
  }
  return sentences;
}

}  // namespace oklog::cmd
