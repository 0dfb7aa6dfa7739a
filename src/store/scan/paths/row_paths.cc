// These access paths produce the matching lines themselves.
#include <algorithm>

#include "oklog/query/search_filter.h"
#include "store/scan/paths/row_finder.h"
#include "store/scan/scan_ids.h"

namespace oklog {

result<std::size_t> row_finder::find_in_block(block_view& view, const matcher& match) {
  TRY_LET(const std::string_view text, view.text());
  if (view.records_are_lines()) return find_in_lines(view, match, text);
  lines_.clear();
  hits_.clear();
  TRY_LET(const batch records, view.records());
  const scan_timer timed = view.time(&query_stats::search_time);
  view.stats.text_bytes += records.bytes();
  match.find(records, hits_);
  return hits_.size();
}

result<std::size_t> row_finder::find_in_lines(block_view& view, const matcher& match,
                                              std::string_view text) {
  // A regular expression can be slow, so the search checks this often whether it was cancelled.
  constexpr std::size_t slice_bytes = std::size_t{32} * 1024;
  lines_.clear();
  hits_.clear();
  const scan_timer timed = view.time(&query_stats::search_time);
  view.stats.text_bytes += text.size();
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    if (view.task.stop) return search_stopped();
    const bool sliced = view.q.regex && text.size() - begin > slice_bytes;
    end = sliced ? text.find('\n', begin + slice_bytes) + 1 : text.size();
    const std::size_t before = lines_.size();
    match.find_in_lines(text.substr(begin, end - begin), lines_);
    for (line_hit& hit : std::span(lines_).subspan(before))
      hit.begin += static_cast<std::uint32_t>(begin);
  }
  return lines_.size();
}

std::vector<text_hit>& row_finder::number_hits(std::string_view text) {
  add_numbers(text, lines_, hits_);
  return hits_;
}

result<path_outcome> row_finder::collect(block_view& view, std::string_view text, bool all) {
  // A sort later fetches its lines by these IDs (rule K67).
  const time_histogram& counts = view.plan.empty;
  if (counts.by_fields() && counts.fields()->sorting()) view.use_exact_ids();
  TRY_LET(const chosen_runs* const runs, view.runs());
  const scan_timer timed = view.time(&query_stats::merge_time);
  const block_choice& choice = runs->choice;
  const line_selection* const selected = view.known_selection();
  const line_verdict* const verdicts =
      selected != nullptr && selected->exact ? selected->verdicts.data() : nullptr;
  bool unlabelled = choice.unlabelled;
  const auto meets_conditions = [&](std::size_t run, const text_hit& hit) {
    if (view.task.stop) return false;
    if (verdicts != nullptr) {
      unlabelled = unlabelled || verdicts[hit.record] == line_verdict::unknown;
      return verdicts[hit.record] == line_verdict::yes;
    }
    const wanted is = view.q.where.decide(choice.asked[run], text.substr(hit.begin, hit.size));
    unlabelled = unlabelled || is == wanted::unknown;
    return is == wanted::yes;
  };
  rows_.clear();
  const auto add = [&](const id_run& run, const ulid& id, const text_hit& hit) {
    const auto number = static_cast<std::size_t>(&run - runs->ids.runs.data());
    if (!choice.runs[number] || !view.wanted.holds(view.task.order.key(id))) return;
    if (choice.asked.empty() || meets_conditions(number, hit))
      rows_.push_back({id, run.topic, hit});
  };
  all ? for_all(runs->ids, text, add) : for_hits(runs->ids, hits_, add);
  return path_outcome{row_batch{text, runs, rows_, all && !view.ref().memory}, unlabelled};
}

namespace {

// Sends a text block as it is stored, without decompressing and compressing it.
class copy_block final : public access_path {
 public:
  static bool suits(const scan_plan& plan) {
    const query& q = plan.q;
    return plan.copies_blocks && q.limit == no_limit && q.match->everything() &&
           !q.where.asks_records();
  }
  // Older nodes and clients can read only plain text blocks (rule K32).
  bool is_eligible(const block_view& view) const override {
    const block_ref& ref = view.ref();
    return !ref.memory && !ref.columnar && !ref.streams && view.block().alone &&
           view.is_wanted_whole();
  }

  result<path_outcome> run(block_view& view) override {
    TRY_LET(const chosen_runs* const all, view.runs());
    const auto& [ids, choice] = *all;
    if (std::ranges::count(choice.runs, false) > 0) return decline(decline_reason::partly_selected);
    if (!view.ref().sorted && !strictly_ascending(ids)) return decline(decline_reason::duplicates);
    const scan_timer timed = view.time(&query_stats::read_time);
    std::string buffer;
    TRY_LET(const std::string_view bytes, read_block(view.ref(), buffer));
    view.stats.bytes_read += view.ref().text_frame_bytes;
    stream_labels shown;
    for (const id_run& run : ids.runs) {
      const std::string& topic = ids.topics[run.topic];
      const labels_ptr* known = choice.labels ? choice.labels->find(topic, run.stream) : nullptr;
      if (known != nullptr) shown.add(topic, run.stream, *known);
    }
    TRY_LET(const encoded_block copy, with_labels(bytes, shown));
    encoded_batch out{{}, copy.header.records};
    view.packer().pack_block(out.wire, copy.bytes);
    return path_outcome{std::move(out)};
  }
};

// Assembles only the lines that the block's columns have selected.
class selected_rows final : public access_path {
 public:
  static bool suits(const scan_plan&) { return true; }
  bool is_eligible(const block_view& view) const override { return view.prefers_columns(); }

  result<path_outcome> run(block_view& view) override {
    TRY_LET(const chosen_runs* const all, view.runs());
    TRY_LET(const line_selection* const found, view.selection());
    line_selection selected = *found;
    bool unlabelled = all->choice.unlabelled;
    if (selected.is_final()) {
      unlabelled = unlabelled || !std::exchange(selected.unknown, {}).empty();
      const std::uint64_t limit = view.q.limit;
      if (!view.plan.counting && selected.lines.size() > limit && strictly_ascending(all->ids)) {
        const bool down = view.task.order.descending();
        selected.lines = down ? selected.lines.last(limit) : selected.lines.first(limit);
      }
    }
    const std::size_t lines = selected.lines.size() + selected.unknown.size();
    if (lines == 0) return no_matches(unlabelled);
    // The whole text takes little longer than half of it, and it can be cached. After a regular
    // expression, however, many columns are already decoded, and RE2 may not be needed at all.
    if (lines > view.ref().records / 2 && !selected.used_regex)
      return decline(decline_reason::many_lines);
    std::string_view text;
    {
      const scan_timer timed = view.time(&query_stats::decode_time);
      TRY_LET(text, view.columns().assemble(selected.lines, selected.unknown));
    }
    const bool all_match = selected.used_regex && selected.matched;
    TRY_LET(const std::size_t hits,
            finder_.find_in_lines(view, all_match ? any_line_ : *view.q.match, text));
    if (hits == 0) return no_matches(unlabelled);
    view.columns().renumber(finder_.number_hits(text));
    TRY_LET(path_outcome outcome, finder_.collect(view, text, false));
    outcome.unlabelled = outcome.unlabelled || unlabelled;
    return outcome;
  }

 private:
  row_finder finder_;
  const matcher any_line_ = *matcher::make("", false);
};

class row_scan final : public access_path {
 public:
  static bool suits(const scan_plan&) { return true; }
  bool is_eligible(const block_view&) const override { return true; }

  result<path_outcome> run(block_view& view) override {
    const matcher* match = view.q.match.get();
    bool unlabelled = false;
    const line_selection* const selected = view.known_selection();
    if (view.plan.uses(shortcut::required_words) && (selected == nullptr || !selected->exact)) {
      TRY_LET(const chosen_runs* const all, view.runs());
      unlabelled = all->choice.unlabelled;
      if (const matcher* const words = find_required_words(view.q.where, all->choice)) {
        match = words;
        view.stats.profile.note(shortcut::required_words, 1);
      }
    }
    if (view.plan.uses(shortcut::format_words) && match->everything()) {
      TRY_LET(const chosen_runs* const all, view.runs());
      unlabelled = all->choice.unlabelled;
      if (all->choice.format_words != nullptr) match = all->choice.format_words;
    }
    TRY_LET(const std::string_view text, view.text());
    if (!match->everything()) {
      TRY_LET(const std::size_t hits, finder_.find_in_block(view, *match));
      if (hits == 0) return no_matches(unlabelled);
      finder_.number_hits(text);
    }
    TRY_LET(const chosen_runs* const all, view.runs());
    if (!view.ref().memory) {
      TRY(check_lines(all->ids, text));
    }
    return finder_.collect(view, text, match->everything());
  }

 private:
  // A condition can only hold in lines that contain its words, so other lines need not be parsed.
  const matcher* find_required_words(const where_clause& where, const block_choice& choice) {
    if (choice.by_text != 0) {
      if (std::exchange(words_of_, choice.by_text) != choice.by_text)
        words_ = where.finder(words_of_);
      if (words_) return &*words_;
    }
    if (where.search() == nullptr) return nullptr;
    if (std::exchange(search_known_, choice.tests) != choice.tests)
      search_words_ = where.search()->finder(choice.tests);
    return search_words_ ? &*search_words_ : nullptr;
  }

  row_finder finder_;
  where_clause::condition_bits words_of_ = 0;  // The conditions that `words_` was made for.
  std::optional<matcher> words_;
  std::optional<search_state> search_known_;  // The state that `search_words_` was made for.
  std::optional<matcher> search_words_;
};

}  // namespace

const path_type copy_block_path = type_of_path<copy_block>(shortcut::copy_block);
const path_type selected_rows_path = type_of_path<selected_rows>(shortcut::selected_rows);
const path_type row_scan_path = type_of_path<row_scan>(shortcut::row_scan);

}  // namespace oklog
