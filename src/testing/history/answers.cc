#include "testing/history/answers.h"

#include <algorithm>
#include <set>
#include <utility>

#include "oklog/store/context.h"

namespace oklog::history {
namespace {

error wrong(std::string what) {
  return fail(errc::corruption, std::move(what));
}

std::string shown(const sent_line& line) {
  std::string text = "\"" + line.text.substr(0, 40) + "\" (sent " +
                     std::to_string(line.times_sent) + " times, last to n" +
                     std::to_string(line.ingester);
  text += ", topic " + line.topic;
  if (line.kept != promise::none) {
    text += line.kept == promise::on_disk ? ", on disk at " : ", in the page cache at ";
    text += format_duration(line.kept_since);
  }
  for (const auto& r : line.records) {
    text += ", " + format(r.id) + (r.committed ? " committed" : "");
  }
  return text + ")";
}

// Where records must be for the question to ask for them, as far as that is known.
struct wanted_records {
  std::size_t sure = 0;         // are in the range
  std::vector<ulid> committed;  // of these, which the stores have promised to keep
  bool all_known = true;        // every record of the line has been seen
};

wanted_records wanted(const question& q, const answer_claim& says, duration asked,
                      const sent_line& line) {
  wanted_records w;
  const std::int64_t from_ms = says.owes_from_ms(line);
  for (const auto& r : line.records) {
    if (r.id < q.from || r.id > q.to || static_cast<std::int64_t>(r.id.ms()) < from_ms) continue;
    ++w.sure;
    if (line.with_stranger && line.heard_since > asked) continue;
    if (r.committed && *r.committed <= asked) w.committed.push_back(r.id);
  }
  w.all_known = line.records.size() == line.times_sent;
  return w;
}

// How many records of the line can be in range.
std::size_t most_in_range(const question& q, const sent_line& line) {
  if (line.records.size() < line.times_sent) return line.times_sent;
  return static_cast<std::size_t>(
      std::count_if(line.records.begin(), line.records.end(),
                    [&q](const auto& r) { return r.id >= q.from && r.id <= q.to; }));
}

// Whether at least one record of the line must be in range, wherever its records are.
bool surely_in_range(const question& q, const answer_claim& says, const sent_line& line) {
  const bool all_time = q.from == ulid_min && q.to == ulid_max;
  const wanted_records w = wanted(q, says, duration::max(), line);
  // Known ids come first: a node whose clock is far ahead dates lines by the others' clocks.
  const bool too_old = w.all_known && w.sure == 0;
  if (all_time && !too_old && line.not_before_ms >= says.owes_from_ms(line)) return true;
  // All of its records are known, and all are in the range.
  return w.all_known && w.sure == line.times_sent && w.sure > 0;
}

bool before(const question& q, const ulid& a, const ulid& b) {
  return q.descending ? b < a : a < b;
}

}  // namespace

std::int64_t answer_claim::owes_from_ms(const sent_line& line) const {
  const auto kept = kept_from_ms.find(line.topic);
  return kept == kept_from_ms.end() || line.given_up ? since_ms : std::min(since_ms, kept->second);
}

bool answer_claim::owes(const ledger& book, std::uint64_t number, duration asked) const {
  const sent_line& line = book[number];
  const bool is_replicated = std::ranges::any_of(
      line.records, [asked](const auto& r) { return r.committed && *r.committed <= asked; });
  const bool may_be_hidden =
      line.ingester == by_agent ? !unreachable.empty() : unreachable.contains(line.ingester);
  return book.answers_owe(number, asked) && (is_replicated || !may_be_hidden);
}

bool question::wants(const sent_line& line) const {
  if (!topic.empty() && line.topic != topic) return false;
  if (!host.empty() && line.host != host) return false;
  if (!without.empty() && line.text.find(without) != std::string::npos) return false;
  return needle.empty() || (line.text.find(needle) != std::string::npos) != inverted;
}

std::string question::choice() const {
  std::string p;
  if (!topic.empty()) p += "&topic=" + topic;
  if (!host.empty()) p += "&where=host%3D" + host;
  if (!without.empty()) p += "&not=" + without;
  if (inverted) p += "&invert=1";
  if (!field.empty()) return p + "&where=" + field + "%3D" + needle;
  return needle.empty() ? p : p + "&q=" + needle;
}

bool answer_claim::must_hide(const sent_line::record& r, duration asked) const {
  const auto binds = [&](const auto& by) {
    return by.second < asked && (coverage == claim::complete || knew.contains(by.first));
  };
  const auto binds_here = [&](const auto& by) {
    return by.second < asked && knew.contains(by.first);
  };
  return std::ranges::any_of(r.erased, binds) || std::ranges::any_of(r.unconfirmed, binds_here);
}

std::size_t record_end(std::string_view body, std::size_t from) {
  std::size_t end = body.find('\n', from);
  while (end != body.npos && end > 0 && body[end - 1] == ':') end = body.find('\n', end + 1);
  return end;
}

result<std::vector<answer_line>> read_lines(std::string_view body) {
  std::vector<answer_line> lines;
  bool after_gap = false;
  while (!body.empty()) {
    const std::size_t end = record_end(body);
    if (end == body.npos) return wrong("the answer ends in the middle of a line");
    const std::string_view line = body.substr(0, end);
    body.remove_prefix(end + 1);
    if (line == "--") {
      after_gap = true;
      continue;
    }
    if (line.size() <= ulid::text_size) return wrong("a line without an id in the answer");
    TRY_LET(const ulid id, parse_ulid(line.substr(0, ulid::text_size)));
    const bool context = line[ulid::text_size] == '-';
    lines.push_back({id, line.substr(ulid::text_size + 1), context, after_gap});
    after_gap = false;
  }
  return lines;
}

result<> check_sound(const question& q, const std::vector<answer_line>& lines, ledger& book) {
  const ulid* last = nullptr;
  for (const answer_line& l : lines) {
    if (last != nullptr && !before(q, *last, l.id)) {
      return wrong(l.id == *last ? "a record came twice: " + format(l.id)
                                 : "out of order: " + format(*last) + " before " + format(l.id));
    }
    last = &l.id;
    TRY_LET(const std::uint64_t number, book.identify(l.text));
    TRY(book.seen(number, l.id));
    if (!q.wants(book[number])) return wrong(shown(book[number]) + " was not asked for");
    if (l.id < q.from || l.id > q.to) return wrong(shown(book[number]) + " is out of range");
  }
  if (lines.size() > q.limit) return wrong("more lines than the limit");
  return {};
}

result<> check_hidden(const answer_claim& says, duration asked,
                      const std::vector<answer_line>& lines, const ledger& book) {
  for (const answer_line& l : lines) {
    TRY_LET(const std::uint64_t number, book.identify(l.text));
    for (const sent_line::record& r : book[number].records) {
      if (r.id != l.id || !says.must_hide(r, asked)) continue;
      const auto& [erasure, time] = *(r.erased.empty() ? r.unconfirmed : r.erased).begin();
      return wrong("E5: it has " + format(r.id) + " of " + shown(book[number]) + ", erased by " +
                   format(erasure) + " at " + format_duration(time));
    }
  }
  return {};
}

result<> check_complete(const question& q, const answer_claim& says, duration asked,
                        const std::vector<answer_line>& lines, const ledger& book) {
  if (says.coverage != claim::complete) return {};
  std::set<ulid> given;
  std::vector<unsigned> times(book.size(), 0);
  for (const answer_line& l : lines) {
    given.insert(l.id);
    TRY_LET(const std::uint64_t number, book.identify(l.text));
    ++times[number];
  }
  const bool cut = lines.size() >= q.limit;
  const auto beyond = [&](const ulid& id) { return cut && !before(q, id, lines.back().id); };
  for (std::uint64_t n = 0; n < book.size(); ++n) {
    const sent_line& line = book[n];
    if (!q.wants(line)) continue;
    const wanted_records w = wanted(q, says, asked, line);
    for (const ulid& id : w.committed) {
      if (given.contains(id) || beyond(id) || book.may_be_erased(line, id)) continue;
      return wrong("an answer that says it is complete lacks " + format(id) + " of " + shown(line));
    }
    if (book.may_be_dropped(n)) continue;
    if (times[n] > 0 || !surely_in_range(q, says, line) || book.may_be_erased(line)) continue;
    const bool was_owed = line.given_up && std::max(line.kept_since, line.heard_since) <= asked;
    if (was_owed && !says.gives_up && !cut) {
      return wrong("an answer lacks " + shown(line) +
                   ", which was given up, and says nothing of it");
    }
    if (!says.owes(book, n, asked)) continue;
    // With a limit, its place in the order must be known.
    const bool placed = std::none_of(line.records.begin(), line.records.end(),
                                     [&](const auto& r) { return beyond(r.id); });
    if (cut && !(placed && w.all_known)) continue;
    return wrong("an answer that says it is complete lacks " + shown(line));
  }
  return {};
}

result<> check_answer(const question& q, const answer_claim& says, duration asked,
                      const std::string& body, ledger& book) {
  TRY_LET(const auto lines, read_lines(body));
  TRY(check_sound(q, lines, book));
  TRY(check_hidden(says, asked, lines, book));
  return check_complete(q, says, asked, lines, book);
}

result<> check_count(const question& q, const answer_claim& says, duration asked,
                     std::uint64_t count, const ledger& book) {
  std::uint64_t least = 0;
  std::uint64_t most = 0;
  for (std::uint64_t n = 0; n < book.size(); ++n) {
    const sent_line& line = book[n];
    if (!q.wants(line)) continue;
    const auto hidden = [&](const sent_line::record& r) {
      return r.id >= q.from && r.id <= q.to && says.must_hide(r, asked);
    };
    const auto stays = [&](const ulid& id) { return !book.may_be_erased(line, id); };
    most += most_in_range(q, line);
    most -= static_cast<std::uint64_t>(std::ranges::count_if(line.records, hidden));
    const wanted_records w = wanted(q, says, asked, line);
    auto surely = static_cast<std::uint64_t>(std::ranges::count_if(w.committed, stays));
    if (surely == 0 && says.owes(book, n, asked) && surely_in_range(q, says, line)) surely = 1;
    least += surely;
  }
  if (count > most) {
    return wrong("counted " + std::to_string(count) + " records, and only " + std::to_string(most) +
                 " were sent and not erased");
  }
  if (says.coverage == claim::complete && count < least) {
    return wrong("an answer that says it is complete counts " + std::to_string(count) +
                 " records of at least " + std::to_string(least));
  }
  return {};
}

// A clock that is put back begins another stream, also within a connection. One that leaps ahead
// takes the next line out of the reach of context.
bool parted(const sent_line& a, const sent_line& b) {
  const auto in_b = [&b](const auto& r) {
    return std::ranges::any_of(b.records, [&r](const auto& s) {
      const std::uint64_t apart = std::max(r.id.ms(), s.id.ms()) - std::min(r.id.ms(), s.id.ms());
      return s.id.stream() == r.id.stream() && std::cmp_less(apart, context_reach.count());
    });
  };
  return !a.records.empty() && !b.records.empty() &&
         std::none_of(a.records.begin(), a.records.end(), in_b);
}

// Context also comes from other streams, if their labels are equal and name more than a machine.
bool same_source(const sent_line& a, const sent_line& b) {
  return !a.app.empty() && a.app == b.app && a.host == b.host && a.topic == b.topic;
}

// Returns true if `id` may lie between a record of `a` and a record of `b`.
bool may_lie_between(const ulid& id, const sent_line& a, const sent_line& b) {
  if (a.records.empty() || b.records.empty()) return true;
  bool earlier = false;
  bool later = false;
  for (const sent_line* line : {&a, &b}) {
    for (const auto& r : line->records) {
      earlier |= r.id < id;
      later |= id < r.id;
    }
  }
  return earlier && later;
}

result<> check_context(const answer_claim& says, duration asked, std::uint64_t number,
                       const std::vector<answer_line>& lines, const ledger& book) {
  TRY(check_hidden(says, asked, lines, book));
  const std::uint64_t batch = book[number].batch;
  std::set<std::uint64_t> shown_lines;
  std::vector<ulid> of_other_streams;
  for (const answer_line& l : lines) {
    TRY_LET(const std::uint64_t n, book.identify(l.text));
    // All lines of agents have the same batch, but a clock that is set back starts a new stream.
    if (book[n].batch != batch || parted(book[number], book[n])) of_other_streams.push_back(l.id);
    if (book[n].batch != batch && !same_source(book[number], book[n])) {
      return wrong("context of " + shown(book[number]) + " shows another stream's " +
                   shown(book[n]));
    }
    shown_lines.insert(n);
  }
  if (says.coverage != claim::complete || !says.owes(book, number, asked)) return {};
  if (!surely_in_range(question{}, says, book[number])) return {};
  for (const std::uint64_t n : {number - 1, number, number + 1}) {
    if (n >= book.size() || book[n].batch != batch || !says.owes(book, n, asked)) continue;
    if (shown_lines.contains(n) || !surely_in_range(question{}, says, book[n])) continue;
    const auto nearer = [&](const ulid& id) { return may_lie_between(id, book[number], book[n]); };
    if (parted(book[number], book[n]) || std::ranges::any_of(of_other_streams, nearer)) continue;
    return wrong("an answer that says it is complete shows " + shown(book[number]) +
                 " without its neighbour " + shown(book[n]));
  }
  return {};
}

namespace {

// Returns true if a complete result of `q` would have to contain this record if it matched.
bool owes_record(const question& q, const answer_claim& says, duration asked, const ulid& id,
                 const ledger& book) {
  const sent_line& line = *book.line_of(id);
  if (id < q.from || id > q.to || book.may_be_erased(line, id)) return false;
  const wanted_records w = wanted(q, says, asked, line);
  if (std::ranges::count(w.committed, id) > 0) return true;
  return line.times_sent == 1 && w.sure == 1 && says.owes(book, *book.identify(line.text), asked);
}

result<> check_adjacent(const question& q, context_scope scope, const answer_claim& says,
                        duration asked, const ulid& first, const ulid& second, const ledger& book) {
  const std::string pair = format(first) + " and " + format(second) + " are shown as adjacent";
  if (second <= first) return wrong(pair + ", but are out of order");
  const sent_line& line = *book.line_of(first);
  for (const ulid& id : book.records_between(first, second)) {
    const sent_line& other = *book.line_of(id);
    const bool in_stream = id.stream() == first.stream() && other.topic == line.topic;
    const bool by_labels = scope == context_scope::labels && same_source(line, other);
    const bool by_time = scope == context_scope::all && (q.topic.empty() || other.topic == q.topic);
    if (!(in_stream || by_labels || by_time) || !owes_record(q, says, asked, id, book)) continue;
    return wrong(pair + ", but " + shown(other) + " lies between them");
  }
  return {};
}

const std::string& value_of(std::string_view label, const sent_line& line) {
  return label == "topic" ? line.topic : label == "host" ? line.host : line.app;
}

}  // namespace

result<> check_with_context(const question& q, context_scope scope, const answer_claim& says,
                            duration asked, const std::vector<answer_line>& lines, ledger& book) {
  std::vector<answer_line> matches;
  for (const answer_line& l : lines) {
    TRY_LET(const std::uint64_t number, book.identify(l.text));
    TRY(book.seen(number, l.id));
    if (!l.context) matches.push_back(l);
  }
  std::ranges::sort(matches, {}, &answer_line::id);  // The groups of two sources may overlap.
  TRY(check_sound(q, matches, book));
  TRY(check_hidden(says, asked, lines, book));
  TRY(check_complete(q, says, asked, matches, book));
  for (std::size_t i = 1; says.coverage == claim::complete && i < lines.size(); ++i) {
    if (lines[i].after_gap) continue;
    TRY(check_adjacent(q, scope, says, asked, lines[i - 1].id, lines[i].id, book));
  }
  return {};
}

result<> check_values(std::string_view label, const answer_claim& says, duration asked,
                      const std::set<std::string>& values, const ledger& book) {
  if (says.coverage != claim::complete) return {};
  const auto hidden = [&](const sent_line::record& r) { return says.must_hide(r, asked); };
  std::map<std::string, bool> all_erased;
  for (std::uint64_t n = 0; n < book.size(); ++n) {
    const sent_line& line = book[n];
    const std::string& value = value_of(label, line);
    if (value.empty() || line.times_sent == 0) continue;
    all_erased.try_emplace(value, true).first->second &=
        line.records.size() == line.times_sent && std::ranges::all_of(line.records, hidden);
    if (values.contains(value) || !says.owes(book, n, asked)) continue;
    if (!surely_in_range(question{}, says, line)) continue;
    return wrong("a complete list lacks the value \"" + value + "\" of " + shown(line));
  }
  for (const auto& [value, erased] : all_erased) {
    if (!erased || !values.contains(value)) continue;
    return wrong("E5: the list has the value \"" + value + "\", whose lines have all been erased");
  }
  return {};
}

result<> check_coverage_order(std::string_view header, std::string_view summary) {
  const auto rank = [](std::string_view s) { return s == "full" ? 0 : s == "degraded" ? 1 : 2; };
  if (header.empty() || summary.empty() || rank(header) <= rank(summary)) return {};
  return wrong("the coverage improved from " + std::string(header) + " in the header to " +
               std::string(summary) + " in the summary");
}

}  // namespace oklog::history
