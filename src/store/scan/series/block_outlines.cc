#include "store/scan/series/block_outlines.h"

#include <type_traits>

#include "oklog/base/bytes.h"

namespace oklog {

using columns::form_fragment;

namespace {

// Appends `value` and adjusts `added`, which has so far counted the value as one byte.
void append_to_outline(std::string_view value, std::string& outline, added_part& added) {
  if (outline.size() < std::size_t{added.begin} + added.size) {
    std::uint32_t& grown = outline.size() < added.begin ? added.begin : added.size;
    grown = static_cast<std::uint32_t>(grown + value.size() - 1);
  }
  outline += value;
}

}  // namespace

result<bool> block_outlines::read(columns::reader& block, const added_parts& added,
                                  std::uint64_t code_limit) {
  // Each form costs about as much as reading this many lines as text.
  constexpr std::size_t lines_per_form = 4;
  constexpr std::size_t forms_always_read = 16;
  const std::size_t forms_max = forms_always_read + block.lines() / lines_per_form;
  TRY_LET(const bool few, read_added_forms(block, added, forms_max, lines_));
  if (!few) return false;
  forms_.clear();
  while (forms_.size() < lines_.all.size()) forms_.push_back(find_form(forms_.size(), block));
  TRY(read_columns(block));
  next_value_.assign(block.columns().size(), 0);
  next_line_ = 0;
  for (std::size_t form = 0; form < forms_.size(); ++form) watch(form, code_limit);
  return true;
}

block_outlines::block_form block_outlines::find_form(std::size_t form,
                                                     const columns::reader& block) {
  const std::vector<form_fragment>& pieces = lines_.all[form];
  const added_part& added = lines_.added[form];
  static_assert(std::has_unique_object_representations_v<added_part>);
  form_key_.assign(reinterpret_cast<const char*>(&added), sizeof added);
  for (const form_fragment& piece : pieces) {
    put_text(form_key_, piece.literal);
    if (piece.column == form_fragment::no_column) break;
    const columns::column_info& column = block.columns()[piece.column];
    form_key_ += static_cast<char>(column.kind);
    put_text(form_key_, column.name);
  }
  const std::uint32_t number = known_forms_.add(form_key_);
  if (number == plans_.size()) {
    plans_.push_back(planner_.plan(pieces, block.columns(), added));
    plan_bytes_ += form_key_.size() + pieces.size() * sizeof(form_plan::place);
  }
  return {number, plans_[number] ? &*plans_[number] : nullptr};
}

// Evaluates each column once, using the combined rules of all positions in which it occurs.
result<> block_outlines::read_columns(columns::reader& block) {
  std::vector<std::optional<value_rule>> rules(block.columns().size());
  for (std::size_t form = 0; form < forms_.size(); ++form) {
    const form_plan* const plan = forms_[form].plan;
    for (std::size_t place = 0; plan != nullptr && place < plan->places.size(); ++place) {
      std::optional<value_rule>& rule = rules[lines_.all[form][place].column];
      if (!rule) rule.emplace();
      rule->add(plan->places[place].rule);
    }
  }
  of_column_.assign(rules.size(), nullptr);
  std::size_t used = 0;
  for (std::uint32_t column = 0; column < rules.size(); ++column) {
    if (!rules[column]) continue;
    if (used == judged_.size()) judged_.emplace_back();
    TRY(judged_[used].read(block, column, *rules[column], judge_));
    if (!judged_[used].is_ignored()) of_column_[column] = &judged_[used++];
  }
  return {};
}

// Forms without a plan are also watched, because their lines consume column values.
void block_outlines::watch(std::size_t number, std::uint64_t code_limit) {
  block_form& form = forms_[number];
  const std::vector<form_fragment>& pieces = lines_.all[number];
  std::uint64_t room = code_limit / forms_.size();
  for (std::uint32_t place = 0; place < pieces.size(); ++place) {
    const std::uint32_t column = pieces[place].column;
    if (column == form_fragment::no_column || of_column_[column] == nullptr) continue;
    form.watched.push_back({place, of_column_[column], &next_value_[column]});
    room /= of_column_[column]->code_limit();
  }
  if (room == 0) form.plan = nullptr;
  for (const watched_position& w : form.watched) {
    if (form.plan != nullptr && form.plan->passed == w.place) form.passed = &w;
  }
}

std::uint64_t block_outlines::move_to(std::uint32_t line) {
  if (forms_.size() == 1) {
    for (const watched_position& w : forms_.front().watched) *w.next += line - next_line_;
    next_line_ = line;
  }
  for (; next_line_ < line; ++next_line_) {
    for (const watched_position& w : forms_[lines_.of_line[next_line_]].watched) ++*w.next;
  }
  form_ = lines_.of_line[next_line_++];
  block_form& form = forms_[form_];
  bool has_outline = form.plan != nullptr;
  std::uint64_t code = 0;
  for (watched_position& w : form.watched) {
    w.value = (*w.next)++;
    const std::uint32_t own = w.values->code(w.value);
    has_outline = has_outline && own != classified_column::whole_line;
    code = code * w.values->code_limit() + own;
  }
  return has_outline ? code * forms_.size() + form_ : no_outline;
}

std::optional<double> block_outlines::passed_number() const {
  const watched_position* const w = forms_[form_].passed;
  if (w == nullptr || !passes_number_ || is_kept(*w, false)) return std::nullopt;
  return w->values->number(w->value);
}

std::optional<std::string_view> block_outlines::passed_text() {
  const block_form& form = forms_[form_];
  if (form.passed == nullptr || passes_number_) return std::nullopt;
  const std::string_view text = form.passed->values->text(form.passed->value);
  return judge_.can_pass(form.plan->passed_rule, text) ? std::optional(text) : std::nullopt;
}

bool block_outlines::is_kept(const watched_position& w, bool passes_text) const {
  if (passes_text && &w == forms_[form_].passed) return false;
  return w.values->code(w.value) != classified_column::replaced;
}

void block_outlines::append_key(std::string& out, bool passes_text) {
  put_varint(out, forms_[form_].number);
  for (const watched_position& w : forms_[form_].watched) {
    if (!is_kept(w, passes_text)) continue;
    put_varint(out, w.place);
    put_text(out, w.values->text(w.value));
  }
}

std::string block_outlines::write(std::string& out, added_part& added, bool passes_text,
                                  bool second_variant) {
  const block_form& form = forms_[form_];
  const std::vector<form_fragment>& pieces = lines_.all[form_];
  auto watched = form.watched.begin();
  std::string passed;
  out.clear();
  added = lines_.added[form_];
  for (std::size_t place = 0; place < pieces.size(); ++place) {
    out += pieces[place].literal;
    if (pieces[place].column == form_fragment::no_column) break;
    const std::array<char, 2>& digits = form.plan->places[place].digits;
    const bool is_watched = watched != form.watched.end() && watched->place == place;
    if (is_watched && is_kept(*watched, passes_text)) {
      append_to_outline(watched->values->text(watched->value), out, added);
    } else if (form.plan->passed == place) {
      passed = second_variant ? std::string(2, digits[1]) : std::string(1, digits[0]);
      append_to_outline(passed, out, added);
    } else {
      out += digits[0];
    }
    if (is_watched) ++watched;
  }
  return passed;
}

}  // namespace oklog
