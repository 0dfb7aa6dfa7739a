#include "cmd/oklog/erase/erase_screen.h"

#include <array>

#include "cmd/oklog/human.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::cmd {
namespace {

using erase_rows = std::vector<std::vector<std::string>>;

constexpr std::size_t listed_question_bytes_max = 60;
constexpr std::size_t listed_nodes_max = 5;

std::string erase_count(std::uint64_t n, const char* noun) {
  return with_commas(n) + " " + noun + (n == 1 ? "" : "s");
}

// "Tuesday, 2026-12-22 15:00 UTC"
std::string weekday_and_time(wall_time time) {
  constexpr std::array<const char*, 7> names{"Sunday",   "Monday", "Tuesday", "Wednesday",
                                             "Thursday", "Friday", "Saturday"};
  const std::chrono::weekday day(std::chrono::floor<std::chrono::days>(time));
  return std::string(names.at(day.c_encoding())) + ", " + hour_text(time);
}

std::string time_of_id(const ulid& id) {
  return hour_text(from_unix_ms(static_cast<std::int64_t>(id.ms())));
}

std::string erase_section(const char* title, const std::vector<std::string>& sentences) {
  if (sentences.empty()) return "";
  std::string out = std::string("\n") + title + "\n";
  for (const std::string& sentence : sentences) out += wrapped(printable(sentence), "  - ");
  return out;
}

std::string table_of_days(const erasure_findings& found) {
  if (found.days.empty()) return "";
  erase_rows rows{{"TOPIC", "DAY (UTC)", "LINES"}};
  for (const lines_of_day& d : found.days) {
    rows.push_back({printable(d.topic), printable(d.day), with_commas(d.lines)});
  }
  if (found.more_days == 0) return columns(rows);
  return columns(rows) + "... and " + erase_count(found.more_days, "more row") + "\n";
}

std::string what_stays(const erasure_findings& found, const std::vector<std::string>& beyond) {
  return erase_section("The search was partial for these reasons:", found.missing) +
         erase_section("Lines that are preserved in cases are not erased:", found.cases) +
         erase_section("The cluster cannot erase:", beyond);
}

std::string files_left(const api::location_receipt& p, const char* noun) {
  std::string text;
  if (p.holding > 0) text = erase_count(p.holding, noun) + " to rewrite";
  if (p.holding > 0 && p.unchecked > 0) text += " and ";
  if (p.unchecked > 0) text += erase_count(p.unchecked, noun) + " to check";
  return text.empty() ? "cannot finish" : "has " + text;
}

// Describes the erasure's status on one node or bucket, as a phrase that follows its name.
std::string what_place_does(const api::location_receipt& p, const char* noun) {
  if (p.state == api::erase_working) return files_left(p, noun);
  if (p.state == api::erase_behind) return "is still synchronizing the list of erased lines";
  if (p.state == api::erase_silent) return "is not responding";
  if (p.state == api::erase_older) return "runs an older version and must be upgraded";
  if (p.state != api::erase_away) return "is " + printable(p.state);
  return p.away_since ? "has been down since " + weekday_and_time(*p.away_since) : "is down";
}

// Summarizes the erasure's progress, starting with a phrase such as "gone from 2 of 3 disks".
std::string progress_of_erasure(const api::erase_receipt& r) {
  std::string text =
      "gone from " + with_commas(r.gone_from) + " of " + erase_count(r.disks, "disk");
  if (r.bucket && r.bucket->gone()) text += ", and from the bucket";
  if (r.bucket && r.bucket->gone() && !r.other_clusters.empty()) {
    text += ", except for the objects of other clusters";
  }
  std::size_t left = 0;
  for (const api::location_receipt& p : r.nodes) {
    if (p.gone() || ++left > listed_nodes_max) continue;
    text.append("; ").append(printable(p.name)).append(" ").append(what_place_does(p, "file"));
  }
  if (left > listed_nodes_max) text += "; and " + with_commas(left - listed_nodes_max) + " more";
  if (r.bucket && !r.bucket->gone()) text += "; the bucket " + what_place_does(*r.bucket, "object");
  return text;
}

// An older node's receipt has only the time at which the admin confirmed the preview.
wall_time confirmation_time(const api::erase_receipt& r) {
  return r.confirmed_at.value_or(r.facts.confirmed);
}

// The request has its own row only if the confirmation is pending or took a noticeable time.
std::string confirmation_rows(const api::erase_receipt& r) {
  const std::string admin = " by " + printable(r.facts.who) + "\n";
  const std::string requested = "requested   " + hour_text(r.facts.confirmed) + admin;
  if (!r.unconfirmed) {
    const std::string confirmed = "confirmed   " + hour_text(confirmation_time(r));
    const bool delayed = confirmation_time(r) - r.facts.confirmed >= std::chrono::minutes(1);
    return delayed ? requested + confirmed + "\n" : confirmed + admin;
  }
  std::string text =
      "because " + r.unconfirmed->reason + ". Other nodes may still return the lines.";
  if (!r.unconfirmed->lacking.empty()) {
    text += " The erasure is not known to have reached " + join_with(r.unconfirmed->lacking, ", ") +
            ".";
  }
  return requested + wrapped(printable(text), "unconfirmed ");
}

std::string question_of_receipt(const api::erase_receipt& r) {
  if (!r.question.empty()) return printable(r.question);
  return r.question_deleted ? "(deleted)"
                            : "(unknown, because only the list of erased lines was restored)";
}

std::string late_lines_of_receipt(const api::erase_receipt& r) {
  if (!r.closed.empty())
    return "are dropped, because this time range of the topic is permanently closed";
  if (r.takes_late_lines)
    return "are also erased if they match and their timestamps are in the range";
  if (r.stopped) return "are kept, because the erasure was stopped with `oklog erase end`";
  if (r.other_reading) {
    return "are kept, as are lines in files that have not been searched yet, because this version "
           "of oklog interprets the query differently from the version that showed the preview. "
           "Lines that were already erased stay erased. Run the erasure again, then run `oklog "
           "erase end " +
           format(r.facts.id) + "`";
  }
  if (r.full)
    return "are kept, because the erasure has reached its limit on the number of lines. Run a new "
           "erasure to remove them";
  if (!r.facts.found.takes_late_lines)
    return "are kept, because the erasure used -once or its query has a negative condition";
  if (r.question_deleted) return "are no longer erased, because the query has been deleted";
  return "are kept, because this node does not have the query or cannot read it";
}

std::vector<std::string> obstacles_of_receipt(const api::erase_receipt& r) {
  std::vector<std::string> all;
  const auto add = [&all](const api::location_receipt& p) {
    for (const std::string& sentence : p.obstacles) all.push_back(p.name + ": " + sentence);
  };
  for (const api::location_receipt& p : r.nodes) add(p);
  if (r.bucket) add(*r.bucket);
  return all;
}

std::string about_lines_with(const char* what, const std::optional<api::other_lines>& others,
                             const std::string& kept_flags) {
  if (!others) return "";
  const std::uint64_t lines = others->lines;
  std::string text = lines > erasure_records_max ? "At least " : "";
  text += erase_count(lines, "other line") + (lines == 1 ? " contains " : " contain ") + what +
          " and would not be erased. The following command includes those lines too. Check its "
          "preview carefully, because the text may be part of a longer value:";
  return "\n" + wrapped(text) + "  oklog erase " + printable(others->question) + kept_flags + "\n";
}

std::string about_other_lines(const api::erase_preview& preview, bool dry_run) {
  const std::string kept = std::string(preview.once ? " -once" : "") + (dry_run ? " -dry-run" : "");
  return about_lines_with("the condition as plain text", preview.others, kept) +
         about_lines_with("a matching value that a log format's field hides (see text.NAME)",
                          preview.hidden, kept) +
         about_lines_with("the text in an escaped or percent-encoded form", preview.spelled, kept) +
         about_lines_with("the value in another place or letter case", preview.with_value, kept);
}

std::string about_later_lines(const api::erase_preview& preview) {
  if (!preview.closed.empty()) {
    return "There are too many matching lines to track individually, so this time range of the "
           "topic will be closed permanently. Any line in the topic with a timestamp in the range "
           "will be dropped, no matter when it arrives. Lines with later timestamps are kept.";
  }
  if (preview.once) {
    return "Lines that arrive later would be kept, and the query would be deleted once all disks "
           "have been processed.";
  }
  const std::string for_secrets =
      " If the query contains a password or another secret, add -once so that it is not kept.";
  if (preview.found.takes_late_lines) {
    return "Matching lines in this time range would also be erased if they arrive later, so every "
           "node keeps the query." +
           for_secrets;
  }
  return "Lines that arrive later would be kept, because the query has a negative condition (-not, "
         "!= or -invert). Every node keeps the query." +
         for_secrets;
}

}  // namespace

std::string erased_lines_text(std::uint64_t lines) {
  return erase_count(lines, "line");
}

std::string erase_preview_screen(const api::erase_preview& preview, bool dry_run) {
  const erasure_findings& found = preview.found;
  std::string out = table_of_days(found);
  if (found.lines > 0) {
    out += erased_lines_text(found.lines) + " would be erased.\n";
  } else {
    out += found.searched_everything ? "No stored lines match.\n"
                                     : "No lines match on the nodes that could be searched.\n";
  }
  if (preview.parts > 0) {
    out += "That includes " + erase_count(preview.parts, "other part") +
           " of long lines, because all parts of a split line are erased together.\n";
  }
  for (const std::string& line : preview.samples) out += "  | " + printable(line) + "\n";
  out += about_other_lines(preview, dry_run) + "\n" + wrapped(about_later_lines(preview));
  return out + what_stays(found, preview.beyond_reach);
}

std::string erase_done_screen(const api::erase_confirmation& done) {
  std::string out = "\nErased " + erased_lines_text(done.lines) + ".";
  if (done.lines > 0) {
    out += done.lines == 1 ? " It no longer appears" : " They no longer appear";
    out += " in query results and will be removed from disk in the background.";
  }
  out += "\n";
  for (const std::string& node : done.untold) {
    out +=
        wrapped(printable(node) +
                    " did not respond, so it may return these lines until it receives the erasure.",
                "! ");
  }
  return out + "To see the receipt, run: oklog erase list " + format(done.id) + "\n";
}

std::string erase_ended_screen(const api::erase_confirmation& done) {
  std::string text = "The erasure's query has been deleted.";
  if (done.stopped) text = "The erasure has been stopped.";
  if (done.reopened) text = "The closed time range now ends at the current time.";
  text += done.reopened
              ? " New lines with later timestamps are kept."
              : " Erased lines stay erased, but matching lines that arrive later will be stored.";
  if (done.stopped) {
    text +=
        " The query will be deleted once all disks have been searched. To follow the progress, run "
        "`oklog erase list " +
        format(done.id) + "`.";
  }
  std::string out = wrapped(text);
  for (const std::string& node : done.untold) {
    out += wrapped(printable(node) +
                       " did not respond, so it may erase new lines until it is "
                       "reachable again",
                   "! ");
  }
  return out;
}

std::string erase_list_screen(const std::vector<api::erase_receipt>& all) {
  if (all.empty()) return "Nothing has been erased.\n";
  erase_rows rows{{"ID", "CONFIRMED", "BY", "LINES", "QUESTION", "STATE"}};
  for (const api::erase_receipt& r : all) {
    std::string state = progress_of_erasure(r);
    if (!r.facts.found.searched_everything) state += "; the search was partial";
    if (r.stopped) state += "; it was stopped";
    if (r.other_reading) state += "; it no longer erases new matches, so run the erasure again";
    if (!r.facts.found.cases.empty()) state += "; a case may still hold some of the lines";
    rows.push_back({format(r.facts.id),
                    r.unconfirmed ? "unconfirmed" : hour_text(confirmation_time(r)),
                    printable(r.facts.who), with_commas(r.lines),
                    excerpt(question_of_receipt(r), listed_question_bytes_max), std::move(state)});
  }
  return columns(rows) +
         "\nRun `oklog erase list ID` for details, including any data that the cluster cannot "
         "erase.\n";
}

std::string erase_receipt_screen(const api::erase_receipt& r) {
  const erasure_facts& facts = r.facts;
  const std::string from = facts.from.ms() == 0 ? "everything stored" : time_of_id(facts.from);
  std::string lines = with_commas(r.lines);
  if (r.late_lines > 0) {
    lines += ", of which " + with_commas(r.late_lines) +
             (r.facts.found.searched_everything ? " arrived late" : " were found later");
  }
  std::string out = "erasure     " + format(facts.id) + "\n";
  out += confirmation_rows(r);
  out += "question    " + question_of_receipt(r) + "\n";
  out += "range       " + from + " until " + time_of_id(facts.to) + "\n";
  out += "lines       " + lines + "\n";
  out += wrapped(late_lines_of_receipt(r), "late lines  ");
  out += wrapped(progress_of_erasure(r), "state       ");
  if (r.end && r.gone) out += "finished    " + hour_text(r.end->at) + "\n";
  if (!facts.found.days.empty()) out += "\n" + table_of_days(facts.found);
  return out + erase_section("These problems are blocking the erasure:", obstacles_of_receipt(r)) +
         what_stays(facts.found, r.beyond_reach);
}

std::string about_words_to_erase(const std::vector<std::string>& words, bool dry_run) {
  const std::string text = join_with(words, " ");
  const auto command = [dry_run](const char* flag, const std::string& value) {
    return "  oklog erase " + question_flags({{flag, value}}) + (dry_run ? " -dry-run" : "");
  };
  erase_rows rows{{command("q", text), "lines that contain this text anywhere"}};
  const bool is_condition = text.find_first_of("=<>~") != std::string::npos;
  const bool is_number = text.find_first_not_of("0123456789") == std::string::npos;
  if (words.size() > 1) {
    rows.push_back({command("search", text), "lines that contain all of these words"});
  } else if (is_condition) {
    rows.push_back(
        {command("where", text), "lines with a field or label that meets this condition"});
  } else if (valid_topic(text) && !is_number) {
    rows.push_back({command("topic", text), "all lines in this topic"});
  } else {
    rows.push_back({command("where", "user=" + text), "lines in which a field has this value"});
  }
  std::string out =
      "an argument without a flag is ambiguous. Choose what to erase with one of these "
      "commands:\n" +
      columns(rows);
  out.pop_back();
  return out;
}

}  // namespace oklog::cmd
